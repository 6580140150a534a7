package link

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
)

// slipLists maps a key to common wrong names for it. It has only names for which a spelling check finds no key,
// or a wrong one.
var slipLists = map[string]string{
	"bootstrap.servers": `
		broker.list metadata.broker.list bootstrap bootstrap.broker bootstrap.brokers bootstrap.servers.list kafka.brokers
		brokers`,
	"link.mode":                         "cluster.link.mode",
	"connection.mode":                   "link.connection.mode",
	"cluster.link.prefix":               "mirror.topic.prefix cluster.prefix mirror.prefix topic.prefix prefix",
	"consumer.offset.group.filters":     "consumer.group.filters consumer.offset.filters consumer.group.offset.filters",
	"auto.create.mirror.topics.filters": "topic.filters auto.create.topics.filters mirror.topics.filters",
	"topic.config.sync.ms":              "topic.config.sync.enable",
	"security.protocol":                 "sasl.protocol",
	"local.security.protocol":           "local.sasl.protocol",
	"sasl.mechanism":                    "sasl.mechanisms",
	"local.sasl.mechanism":              "local.sasl.mechanisms",
	"sasl.jaas.config": `
		sasl.username sasl.password sasl.kerberos.keytab sasl.kerberos.principal sasl.oauthbearer.client.id
		sasl.oauthbearer.client.secret sasl.jaas jaas.config sasl.user sasl.jaas.username sasl.jaas.password`,
	"local.sasl.jaas.config":                "local.sasl.username local.sasl.password",
	"ssl.truststore.location":               "ssl.ca.location ssl.cafile ssl.truststore.path ssl.truststore.file ssl.truststore",
	"ssl.truststore.certificates":           "ssl.ca.pem ssl.ca ssl.ca.cert ssl.truststore.pem",
	"ssl.keystore.location":                 "ssl.certificate.location ssl.key.location ssl.keystore.path ssl.keystore.file ssl.keystore",
	"ssl.keystore.certificate.chain":        "ssl.certificate.pem ssl.keystore.certificate ssl.keystore.chain",
	"ssl.keystore.key":                      "ssl.key.pem ssl.keystore.pem",
	"ssl.endpoint.identification.algorithm": "enable.ssl.certificate.verification ssl.verify ssl.endpoint.verification",
	"sasl.oauthbearer.token.endpoint.url":   "sasl.oauthbearer.token.endpoint",
	"acl.sync.enable":                       "acl.sync",
	"auto.create.mirror.topics.enable":      "auto.create.mirror.topics",
	"consumer.offset.sync.enable":           "consumer.offset.sync consumer.group.offset.sync.enable",
	"consumer.group.prefix.enable":          "consumer.group.prefix",
	"cluster.link.paused":                   "link.paused paused",
	"cluster.link.id":                       "link.id",
	"num.cluster.link.fetchers":             "num.fetchers",
	"retry.backoff.ms":                      "retry.backoff",
	"reconnect.backoff.ms":                  "reconnect.backoff",
	"mirror.start.offset.spec":              "start.offset",
}

var slips = byName(slipLists)

// maxSuggestName is the length of the longest name for which a key is suggested, in bytes. The
// longest key has 57.
const maxSuggestName = 128

// SuggestKey returns the key that was probably meant by a name which is not a key. It
// tries, in this order: a list of common mistakes; another way to write a key (upper
// case, "_" or "-" for ".", whitespace at the ends, words joined as in
// securityProtocol); a key without its last word; and the key that is nearest in
// spelling, at most two edits away, one for a short name. Of keys that are equally
// near, the first one in the order of [Keys] wins. It returns false for keys, and for
// names that [NonLinkKey] knows unless they are common mistakes.
func SuggestKey(name string) (string, bool) {
	if len(name) > maxSuggestName {
		return "", false
	}
	if _, ok := LookupKey(name); ok {
		return "", false
	}
	written := strings.TrimSpace(name)
	if _, ok := LookupKey(written); ok {
		return written, true
	}
	folded := foldName(written)
	if key, ok := slips[folded]; ok {
		return key, true
	}
	if _, ok := NonLinkKey(written); ok {
		return "", false
	}
	for _, form := range []string{folded, apart(written)} {
		if k, ok := LookupKey(form); ok {
			return k.Name, true
		}
	}
	if key, ok := cutShort(folded); ok {
		return key, true
	}
	if i := spelling.IndexOfNearest(folded, namesOfKeys); i >= 0 {
		return namesOfKeys[i], true
	}
	return "", false
}

// cutShort returns the only key that has one word more than a name.
func cutShort(name string) (string, bool) {
	if !strings.Contains(name, ".") {
		return "", false
	}
	found := ""
	for _, key := range namesOfKeys {
		rest, ok := strings.CutPrefix(key, name+".")
		switch {
		case !ok || strings.Contains(rest, "."):
		case found != "":
			return "", false
		default:
			found = key
		}
	}
	return found, found != ""
}

// foldName removes the differences that people don't notice.
func foldName(name string) string { return marksToDots.Replace(strings.ToLower(name)) }

var marksToDots = strings.NewReplacer("_", ".", "-", ".")

// apart puts dots between words that are joined with capitals and have no other signs
// between them. A short name stays as it is, because it may be anything.
func apart(name string) string {
	if len(name) < spelling.ShortName || strings.ContainsAny(name, "._-") {
		return name
	}
	var b strings.Builder
	for i, r := range name {
		if r >= 'A' && r <= 'Z' && i > 0 {
			b.WriteByte('.')
		}
		b.WriteRune(r)
	}
	return strings.ToLower(b.String())
}
