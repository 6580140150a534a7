package contract

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
)

// Group is the API group of the ClusterLink resources that define cluster links. Other groups
// also have a kind ClusterLink: apps.cpc.platform.confluent.io (blueprints, with names of
// clusters but no addresses) and clusterlink.net (a gateway between Kubernetes clusters).
const Group = "platform.confluent.io"

// ClusterLink returns the fields of the ClusterLink resource of Confluent for Kubernetes 3.3
// (CRD33). The operator's conversion to a request is not public, so the config that a field sets is
// inferred, unless CFKX documents it. The result must not be changed.
func ClusterLink() *Field { return &clusterLink }

var clusterLink = Field{Type: "object", Fields: mustParseFields(`
apiVersion! [platform.confluent.io/v1beta1]
kind [ClusterLink]
metadata
	name
	namespace
	generateName
	labels:map
	annotations:map
	finalizers:any
	ownerReferences:any
	managedFields:any
	uid:any
	resourceVersion:any
	generation:any
	creationTimestamp:any
	deletionTimestamp:any
	deletionGracePeriodSeconds:any
	selfLink:any
status:any
spec
	name ~name
	sourceInitiatedLink
		linkMode! [Source Destination Bidirectional]
		connectionMode [Outbound Inbound]
	sourceKafkaCluster!
` + cluster + `
	destinationKafkaCluster!
` + cluster + `
	mirrorTopics:list
		name! ~name
		sourceTopicName ~name
		state [ACTIVE PAUSE PROMOTE FAILOVER]
		direction [toDestination toSource]
		replicationFactor:integer alone
		configs:map alone
	mirrorTopicOptions
		prefix ~name > cluster.link.prefix
		deleteRemovedMirrorTopics:boolean alone
		autoCreateTopics
			enabled:boolean > auto.create.mirror.topics.enable
			topicFilters:filters > auto.create.mirror.topics.filters
` + indent(nameFilter, "\t\t\t\t") + `
	consumerGroupFilters:filters > consumer.offset.group.filters
` + indent(nameFilter, "\t\t") + `
	aclFilters:filters > acl.filters
		resourceFilter!
			resourceType! [any cluster group topic transcationId delegationToken]
			patternType! [prefixed literal any match]
			name
		accessFilter!
			operation!
			permissionType! [any allow deny]
			principal
			host
		clusterLinkIds:any
	configs:map
`)}

// nameFilter is a filter for topics or groups.
const nameFilter = `
name!
patternType! [PREFIXED LITERAL]
filterType! [INCLUDE EXCLUDE]
`

// TopicTypes is the member that a filter for groups has in a request, but not in the resource.
const TopicTypes = "topicTypes"

// cluster is the block of a cluster. The accepted types of authentication are those since 2.2.1.
var cluster = indent(`
bootstrapEndpoint ~address
clusterID ~text
kafkaRestClassRef
	name! ~text
	namespace
authentication
	type! [plain oauthbearer digest mtls oauth none]
	jaasConfig > sasl.jaas.config
		secretRef! ~secret30
	jaasConfigPassThrough > sasl.jaas.config
		secretRef ~secret30
		directoryPathInContainer ~text
	oauthbearer > sasl.jaas.config
		secretRef ~secret30
		directoryPathInContainer ~text
	sslClientAuthentication:boolean
	oauthSettings
		tokenEndpointUri ~text > sasl.oauthbearer.token.endpoint.url
		jwksEndpointUri ~text > sasl.oauthbearer.jwks.endpoint.url
		expectedIssuer ~text > sasl.oauthbearer.expected.issuer
		audience ~text > sasl.oauthbearer.expected.audience
		subClaimName ~text > sasl.oauthbearer.sub.claim.name
		groupsClaimName ~text alone
		scope ~text alone
		loginConnectTimeoutMs:integer > sasl.login.connect.timeout.ms
		loginReadTimeoutMs:integer > sasl.login.read.timeout.ms
		loginRetryBackoffMs:integer > sasl.login.retry.backoff.ms
		loginRetryBackoffMaxMs:integer > sasl.login.retry.backoff.max.ms
		clientAssertion
			clientId ~text alone
			jwtTokenFile > sasl.oauthbearer.assertion.file
				secretRef ~secret30
				directoryPathInContainer ~text
			localClientAssertion
				audience ~text > sasl.oauthbearer.assertion.claim.aud
				issuer ~text > sasl.oauthbearer.assertion.claim.iss
				subject ~text > sasl.oauthbearer.assertion.claim.sub
				includeJtiClaim:boolean > sasl.oauthbearer.assertion.claim.jti.include
				includeNbfClaim:boolean alone
				tokenLifetime:integer alone
				privateKeyFile > sasl.oauthbearer.assertion.private.key.file
					secretRef ~secret30
					directoryPathInContainer ~text
					encryptedPrivateKey:boolean alone
					includeAssertionTemplate:boolean alone
tls
	enabled!:boolean
	secretRef ~secret63
	directoryPathInContainer ~text
	keyPassword > ssl.key.password
		secretRef! ~secret30
`, "\t\t")

func indent(table, by string) string {
	return by + strings.ReplaceAll(strings.Trim(table, "\n"), "\n", "\n"+by)
}

// FilterLists maps a config with filters to the member of its JSON that contains the list. The list itself is a field of the
// resource.
var FilterLists = map[string]string{
	"consumer.offset.group.filters": "groupFilters", "acl.filters": "aclFilters", "auto.create.mirror.topics.filters": "topicFilters",
}

var (
	filterWord = regexp.MustCompile(`"(?:resourceType|patternType|operation|permissionType|filterType)":"\w+"`)
	capital    = regexp.MustCompile(`([a-z])([A-Z])`)
	small      = regexp.MustCompile(`_[a-z]`)
)

// FilterWords changes the words in the JSON of filters: the values that are not names.
func FilterWords(filters string, change func(word string) string) string {
	return filterWord.ReplaceAllStringFunc(filters, func(member string) string {
		name, word, _ := strings.Cut(member, ":")
		return name + `:"` + change(strings.Trim(word, `"`)) + `"`
	})
}

// SameFilters returns the JSON of filters in one form: without spaces, and with words in capital letters, because their
// case has no meaning.
func SameFilters(filters string) string {
	var b bytes.Buffer
	if json.Compact(&b, []byte(filters)) != nil {
		return filters
	}
	return FilterWords(b.String(), func(word string) string { return strings.ToUpper(APIWord(word)) })
}

// SameWord reports whether two words of filters are spellings of the same one.
func SameWord(a, b string) bool { return strings.EqualFold(APIWord(a), APIWord(b)) }

// APIWord returns a word of the API for one of the resource, which has some in camel case: describeConfigs is
// DESCRIBE_CONFIGS. The resource misspells TRANSACTIONAL_ID.
func APIWord(s string) string {
	if !capital.MatchString(s) {
		return s
	}
	s = strings.ToUpper(capital.ReplaceAllString(s, "${1}_$2"))
	if s == "TRANSACTION_ID" || s == "TRANSCATION_ID" {
		return "TRANSACTIONAL_ID"
	}
	return s
}

// ResourceWord is the opposite of [APIWord].
func ResourceWord(s string) string {
	if strings.EqualFold(s, "TRANSACTIONAL_ID") {
		return "transcationId"
	}
	return small.ReplaceAllStringFunc(strings.ToLower(s), func(s string) string { return strings.ToUpper(s[1:]) })
}
