package validate

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// keyID identifies a key that rules use.
type keyID uint8

// The keys of the link itself, then those of the connection, which have the same names on the local
// side after "local.".
const (
	kNone keyID = iota
	kLinkMode
	kConnectionMode
	kRemoteMode
	kPrefix
	kGroupPrefix
	kACLSync
	kACLFilters
	kACLSyncMs
	kAutoCreate
	kTopicFilters
	kOffsetSync
	kGroupFilters
	kOffsetSyncMs
	kTopicConfigs
	kTopicConfigsMs
	kStartOffset
	kBootstrap
	kLocalListenerName
	kProviders
	kLinkID
	kPaused
	kControllers
	kRequestTimeout
	kAPITimeout

	kProtocol
	kMechanism
	kJAAS
	kClientHandler
	kLoginHandler
	kLoginClass
	kServiceName
	kTokenURL
	kKeystoreType
	kKeystoreLocation
	kKeystorePassword
	kKeyPassword
	kKeystoreKey
	kKeystoreChain
	kTruststoreType
	kTruststoreLocation
	kTruststorePassword
	kTruststoreCertificates
	kEngine
	kEndpointCheck
	kTLSProtocol
	kTLSEnabled
	kCiphers

	keyCount
)

// keyNames has their names on the remote side.
var keyNames = [keyCount]string{
	kLinkMode:          "link.mode",
	kConnectionMode:    "connection.mode",
	kRemoteMode:        "remote.link.connection.mode",
	kPrefix:            "cluster.link.prefix",
	kGroupPrefix:       "consumer.group.prefix.enable",
	kACLSync:           "acl.sync.enable",
	kACLFilters:        "acl.filters",
	kACLSyncMs:         "acl.sync.ms",
	kAutoCreate:        "auto.create.mirror.topics.enable",
	kTopicFilters:      "auto.create.mirror.topics.filters",
	kOffsetSync:        "consumer.offset.sync.enable",
	kGroupFilters:      "consumer.offset.group.filters",
	kOffsetSyncMs:      "consumer.offset.sync.ms",
	kTopicConfigs:      "topic.config.sync.include",
	kTopicConfigsMs:    "topic.config.sync.ms",
	kStartOffset:       "mirror.start.offset.spec",
	kBootstrap:         "bootstrap.servers",
	kLocalListenerName: "local.listener.name",
	kProviders:         "config.providers",
	kLinkID:            "cluster.link.id",
	kPaused:            "cluster.link.paused",
	kControllers:       "bootstrap.controllers",
	kRequestTimeout:    "request.timeout.ms",
	kAPITimeout:        "default.api.timeout.ms",

	kProtocol:               "security.protocol",
	kMechanism:              "sasl.mechanism",
	kJAAS:                   "sasl.jaas.config",
	kClientHandler:          "sasl.client.callback.handler.class",
	kLoginHandler:           "sasl.login.callback.handler.class",
	kLoginClass:             "sasl.login.class",
	kServiceName:            "sasl.kerberos.service.name",
	kTokenURL:               "sasl.oauthbearer.token.endpoint.url",
	kKeystoreType:           "ssl.keystore.type",
	kKeystoreLocation:       "ssl.keystore.location",
	kKeystorePassword:       "ssl.keystore.password",
	kKeyPassword:            "ssl.key.password",
	kKeystoreKey:            "ssl.keystore.key",
	kKeystoreChain:          "ssl.keystore.certificate.chain",
	kTruststoreType:         "ssl.truststore.type",
	kTruststoreLocation:     "ssl.truststore.location",
	kTruststorePassword:     "ssl.truststore.password",
	kTruststoreCertificates: "ssl.truststore.certificates",
	kEngine:                 "ssl.engine.factory.class",
	kEndpointCheck:          "ssl.endpoint.identification.algorithm",
	kTLSProtocol:            "ssl.protocol",
	kTLSEnabled:             "ssl.enabled.protocols",
	kCiphers:                "ssl.cipher.suites",
}

// side is a side of the connection between the clusters.
type side int

const (
	remoteSide side = iota
	localSide
)

// sides has both.
var sides = [...]side{remoteSide, localSide}

// localPrefix begins the names of connection keys on the local side.
const localPrefix = "local."

// namedSlots is the number of elements of [half.keys] for keys with a keyID. spareSlots follow them, for other keys that
// [checkNeeds] reads.
const namedSlots, spareSlots = int(2*keyCount - kProtocol), 8

// slot returns the index in [half.keys] of a connection key on that side, or of another key.
func (s side) slot(id keyID) int {
	if s == localSide && id >= kProtocol {
		id += keyCount - kProtocol
	}
	return int(id)
}

// name returns the name of a connection key on that side.
func (s side) name(id keyID) string { return s.prefixed(keyNames[id]) }

// prefixed returns the name that a connection key of the remote side has on that side.
func (s side) prefixed(key string) string {
	if s == localSide {
		return localPrefix + key
	}
	return key
}

// grammar says how the value of a key is checked beyond its type.
type grammar uint8

const (
	plainText grammar = iota
	boolean
	integer
	decimal
	modeName
	enumeration
	hintedEnum
	className
	tokenURL
	filterJSON
	jaasText
	pemCertificate
	pemKey
	bootstrapList
	linkPrefix
	startOffset
	topicConfigList
	cipherList
	storePath
	classList
	providerClass
	opaque
)

// reportsOuterWhitespace reports whether [ruleBlanks] applies to values of this grammar.
func (g grammar) reportsOuterWhitespace() bool {
	switch g {
	case plainText, boolean, integer, decimal, modeName, enumeration, hintedEnum, className, tokenURL, jaasText:
		return true
	}
	return false
}

// spec is a key with what is needed to check its value.
type spec struct {
	key     link.Key
	id      keyID // kNone if no rule uses the key
	side    side
	slot    int // in [half.keys]; 0 if no rule uses the key
	number  uint
	grammar grammar
	remark  *remark
}

var (
	ruleReadOnlyKey = &Rule{
		Code: "read-only-key", Severity: SeverityWarning, Confidence: link.Documented, Source: "KCP internal/manifest/link_configs.go:8-11",
		Title:   "The config is read-only.",
		Why:     "The service ignores the value.",
		Cure:    "Remove it; to set a prefix, use cluster.link.prefix.",
		Example: exampleWith("link.prefix=east."),
	}
	ruleUnlistedKey = &Rule{
		Code: "unlisted-key", Severity: SeverityInfo, Confidence: link.Inferred, Source: "CPCAP 1-800; TFDATA 1-850",
		Title:   "No public listing of a link shows this client config.",
		Why:     "A link may ignore it.",
		Cure:    "Check the listing of the link after creating it.",
		Example: exampleWith("client.id=link-east"),
	}
	ruleLocalListener = &Rule{
		Code: "local-listener", Severity: SeverityInfo, Confidence: link.Documented, Source: "CLI command_link_create.go:61, 322, 359; CPCAP 149",
		Title:   "local.listener is the name that one tool uses.",
		Why:     "Confluent Platform lists this config as local.listener.name.",
		Cure:    "Rename it to local.listener.name, unless that tool wrote it.",
		Example: exampleWith("local.listener=SASL_SSL"),
	}
)

// remark is a problem of a key that doesn't depend on its value.
type remark struct {
	rule       *Rule
	says, hint string
}

func remarkOf(k *link.Key) *remark {
	const ignored = " is read-only: the service ignores its value"
	switch {
	case k.Name == "link.prefix":
		return &remark{ruleReadOnlyKey, ignored, "Rename it to cluster.link.prefix, or remove it if that key is already set."}
	case k.Category == link.CategoryPseudo:
		return &remark{ruleReadOnlyKey, ignored, ruleReadOnlyKey.Cure}
	case k.Category == link.CategoryClientUnlisted || k.Category == link.CategoryOAuthKafka4 || k.Name == "local.bootstrap.servers":
		return &remark{ruleUnlistedKey, " is a config of Kafka clients that no public listing of a link shows", ruleUnlistedKey.Cure}
	case k.Name == "local.listener":
		return &remark{ruleLocalListener, " is the name that one tool uses; Confluent Platform lists local.listener.name", ruleLocalListener.Cure}
	}
	return nil
}

// specs is the table of all keys, in the order of [link.Keys]. It never changes.
var specs = newSpecs()

// specOf has the specs by the names of the keys.
var specOf = func() map[string]*spec {
	byName := make(map[string]*spec, len(specs))
	for i := range specs {
		byName[specs[i].key.Name] = &specs[i]
	}
	return byName
}()

// maxSpecs is greater than the number of keys.
const maxSpecs = 256

func newSpecs() []spec {
	keys := link.Keys()
	list := make([]spec, len(keys))
	spare := namedSlots
	for i, k := range keys {
		s := &list[i]
		*s = spec{key: k, number: uint(i), remark: remarkOf(&k)}
		if id := slices.Index(keyNames[:], k.Name); id > 0 {
			s.id = keyID(id)
		} else if id := slices.Index(keyNames[:], strings.TrimPrefix(k.Name, localPrefix)); id >= int(kProtocol) {
			s.id, s.side = keyID(id), localSide
		}
		s.slot, s.grammar = s.side.slot(s.id), grammarOf(s)
		if s.id == kNone && isInCheckedNeed(k.Name) {
			s.slot = spare
			spare++
		}
	}
	return list
}

func grammarOf(s *spec) grammar {
	switch s.id {
	case kJAAS:
		return jaasText
	case kKeystoreKey:
		return pemKey
	case kKeystoreChain, kTruststoreCertificates:
		return pemCertificate
	case kKeystoreLocation, kTruststoreLocation:
		return storePath
	case kBootstrap:
		return bootstrapList
	case kTokenURL:
		return tokenURL
	case kCiphers:
		return cipherList
	case kPrefix:
		return linkPrefix
	case kStartOffset:
		return startOffset
	case kTopicConfigs:
		return topicConfigList
	case kLinkMode, kConnectionMode:
		return modeName
	case kRemoteMode, kKeystoreType, kTruststoreType:
		// Other values can be valid: Apache Kafka accepts any type of a security provider.
		return hintedEnum
	}
	switch s.key.Name {
	case "config.providers.file.class":
		return providerClass
	case "metric.reporters", "security.providers":
		return classList
	}
	switch s.key.Type {
	case link.TypeBoolean:
		return boolean
	case link.TypeShort, link.TypeInt, link.TypeLong:
		return integer
	case link.TypeDouble:
		return decimal
	case link.TypeJSON:
		return filterJSON
	case link.TypeClass:
		return className
	case link.TypePassword:
		return opaque
	case link.TypeEnum:
		if s.key.OpenValues {
			return hintedEnum
		}
		return enumeration
	}
	if s.key.Sensitive {
		return opaque
	}
	return plainText
}
