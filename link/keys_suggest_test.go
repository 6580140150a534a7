package link

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
)

func TestSuggestKey(t *testing.T) {
	for name, want := range map[string]string{
		"boostrap.servers":                "bootstrap.servers",
		"bootstrap.server":                "bootstrap.servers",
		"broker.list":                     "bootstrap.servers",
		"acl.sync.enabled":                "acl.sync.enable",
		"sasl.username":                   "sasl.jaas.config",
		"sasl.password":                   "sasl.jaas.config",
		"sasl.protocol":                   "security.protocol",
		"sasl.mechanisms":                 "sasl.mechanism",
		"mirror.topic.prefix":             "cluster.link.prefix",
		"ssl.ca.location":                 "ssl.truststore.location",
		"topic.config.sync.enable":        "topic.config.sync.ms",
		"Bootstrap.Servers":               "bootstrap.servers",
		"SECURITY.PROTOCOL":               "security.protocol",
		"link_mode":                       "link.mode",
		"sasl-jaas-config":                "sasl.jaas.config",
		"SASL_JAAS_CONFIG":                "sasl.jaas.config",
		" link.mode\t":                    "link.mode",
		"lnk.mode":                        "link.mode",
		"ink.mod":                         "",          // two edits of a short name
		"linc.modes":                      "link.mode", // two edits of one that is long enough
		"consumer.offset.sync.enabeld":    "consumer.offset.sync.enable",
		"consumer.ofset.sync.enabel":      "consumer.offset.sync.enable",
		"consumr.ofset.sync.enabel":       "", // three edits
		"local.sasl.jass.config":          "local.sasl.jaas.config",
		"auto.create.mirror.topic.enable": "auto.create.mirror.topics.enable",
		"autoCreateMirrorTopicsEnable":    "auto.create.mirror.topics.enable",
		"securityProtocol":                "security.protocol",
		"BootstrapServers":                "bootstrap.servers",
		"clientID.x":                      "",
		"SECURITYPROTOCOL":                "security.protocol", // one edit
		"securityProtocl":                 "security.protocol", // two edits
		// Equally near to the claims aud and sub: the first one listed wins.
		"sasl.oauthbearer.assertion.claim.aub": "sasl.oauthbearer.assertion.claim.aud",
		// Known keys, and names of other things, get no suggestion.
		"link.mode":       "",
		"local.listener":  "",
		"link.prefix":     "",
		"cluster_link_id": "",
		"group.id":        "",
		"acks":            "",
		"storeKey":        "",
		"":                "",
		"key":             "",
		strings.Repeat("bootstrap.servers", 1000): "",
	} {
		if got, ok := SuggestKey(name); got != want || ok != (want != "") {
			t.Errorf("SuggestKey(%.40q) = %q, %v, want %q", name, got, ok, want)
		}
	}
}

// A slip must lead from a name that is not a key to a key.
func TestSlips(t *testing.T) {
	for name, key := range slips {
		if _, ok := LookupKey(name); ok {
			t.Errorf("%s: is a key", name)
		}
		if _, ok := LookupKey(key); !ok {
			t.Errorf("%s: leads to %q, which is no key", name, key)
		}
		if name != foldName(name) {
			t.Errorf("%s: can't be found, it is not folded", name)
		}
	}
}

// oneEdit inserts, deletes, replaces or swaps one character of a name.
func oneEdit(t *rapid.T, name string) string {
	c := string(rapid.SampledFrom([]rune("abcdefghijklmnopqrstuvwxyzABC.-_ 0123456789")).Draw(t, "character"))
	i := rapid.IntRange(0, len(name)-2).Draw(t, "place")
	switch rapid.SampledFrom([]string{"insert", "delete", "replace", "swap"}).Draw(t, "edit") {
	case "insert":
		return name[:i] + c + name[i:]
	case "delete":
		return name[:i] + name[i+1:]
	case "replace":
		return name[:i] + c + name[i+1:]
	}
	return name[:i] + name[i+1:i+2] + name[i:i+1] + name[i+2:]
}

// One edit of a key gets a suggestion that is as near as that key. The exception is an edit that makes a common
// mistake, such as sasl.protocol from ssl.protocol: it gets the key that people mean by it.
func TestSuggestKeyOneEdit(t *testing.T) {
	names := keyNames(func(k *Key) bool { return k.Category != CategoryInternal })
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.SampledFrom(names).Draw(t, "name")
		edited := oneEdit(t, name)
		got, ok := SuggestKey(edited)
		if _, known := LookupKey(edited); known {
			if ok {
				t.Fatalf("SuggestKey(%q) = %q for a key", edited, got)
			}
			return
		}
		if meant, common := slips[foldName(edited)]; common && got == meant {
			return
		}
		if !ok || (got != name && spelling.Distance(foldName(strings.TrimSpace(edited)), got, 1) > 1) {
			t.Fatalf("SuggestKey(%q) = %q, %v, want %q", edited, got, ok, name)
		}
		if again, _ := SuggestKey(edited); again != got {
			t.Fatalf("SuggestKey(%q) = %q, then %q", edited, got, again)
		}
	})
}

func TestNonLinkKey(t *testing.T) {
	for name, part := range map[string]string{
		"confluent.cluster.link.enable":                            "broker",
		"confluent.cluster.link.metadata.topic.replication.factor": "broker",
		"confluent.cluster.link.metadata.topic.enable":             "broker",
		"confluent.cluster.link.io.max.bytes.per.second":           "broker",
		"confluent.cluster.link.fetch.response.min.bytes":          "broker",
		"confluent.cluster.link.fetch.response.total.bytes":        "broker",
		"confluent.cluster.link.allow.legacy.message.format":       "topic",
		"password.encoder.secret":                                  "broker",
		"schema.registry.url":                                      "Schema Registry",
		"topic.creation.default.partitions":                        "Kafka Connect",
		"tasks.max":                                                "Kafka Connect",
		"connector.class":                                          "Kafka Connect",
		"key.converter":                                            "Kafka Connect",
		"mirror.topic.prefix":                                      "cluster.link.prefix",
		"group.id":                                                 "consumer",
		"auto.offset.reset":                                        "mirror.start.offset.spec",
		"acks":                                                     "producer",
		"key.serializer":                                           "producer",
		"sasl.mechanisms":                                          "rename it to sasl.mechanism",
		"sasl.username":                                            "sasl.jaas.config",
		"source_cluster_id":                                        "beside configs",
	} {
		if reason, ok := NonLinkKey(name); !ok || !strings.Contains(reason, part) {
			t.Errorf("NonLinkKey(%q) = %q, %v, want %q in it", name, reason, ok, part)
		}
	}
	for _, name := range append(keyNames(func(*Key) bool { return true }), "", "unknown", "schema.registry.", "boostrap.servers") {
		if reason, ok := NonLinkKey(name); ok || reason != "" {
			t.Errorf("NonLinkKey(%q) = %q, want none", name, reason)
		}
	}
}

// Every reason is one sentence, and what it tells to write is a key.
func TestNonLinkReasons(t *testing.T) {
	reasons := map[string]string{}
	for name, reason := range foreignNames {
		reasons[name] = reason
		if i := slices.IndexFunc(keyTable, func(k Key) bool {
			return k.Name == name || strings.HasSuffix(name, ".") && strings.HasPrefix(k.Name, name)
		}); i >= 0 {
			t.Errorf("%s: covers the key %s", name, keyTable[i].Name)
		}
	}
	advice := regexp.MustCompile(`(?:write|own is|in|or) ([a-z]+(?:\.[a-z]+)+)`)
	for name, reason := range reasons {
		if !strings.HasPrefix(reason, "It is ") || !strings.HasSuffix(reason, ".") || strings.Contains(reason, ". ") {
			t.Errorf("%s: %q is not one sentence", name, reason)
		}
		for _, m := range advice.FindAllStringSubmatch(reason, -1) {
			if _, ok := LookupKey(m[1]); !ok {
				t.Errorf("%s: advises %q, which is no key", name, m[1])
			}
		}
	}
}

// Two edits are for names that are long enough.
func TestNearestNameEdges(t *testing.T) {
	for _, tc := range []struct{ name, other, want string }{
		{"abcdefghij", "abcdefghkl", "abcdefghkl"},
		{"abcdefghi", "abcdefgkl", ""},
		{"abcdefghi", "abcdefghk", "abcdefghk"},
		{strings.Repeat("a", 64), strings.Repeat("a", 63), strings.Repeat("a", 63)},
		{strings.Repeat("a", 65), strings.Repeat("a", 64), ""},
	} {
		if got := spelling.Nearest(tc.name, tc.other); got != tc.want {
			t.Errorf("spelling.Nearest(%q, %q) = %q, want %q", tc.name, tc.other, got, tc.want)
		}
	}
}

// What is read goes on behind data that is null: it is for others to judge.
func TestNullDataIsPassedOver(t *testing.T) {
	findings := DecodeAlterConfigsRequest([]byte(`{"data":null,"extra":1}`)).Findings()
	for _, f := range findings {
		if f.Pointer == "/extra" {
			return
		}
	}
	t.Errorf("the member behind it was not read: %v", findings)
}
