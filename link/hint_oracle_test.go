package link

import (
	"maps"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
)

// The wrong names are spelt as people write them. Each list is complete.
func TestOracleOfWrongMembers(t *testing.T) {
	const path, query, needless = "goes in the path", "goes in the query", "always creates"
	for object, c := range map[string]struct {
		members *members
		hints   map[string]string // the right member or a part of the hint, and the wrong names
	}{
		"a link": {&createMembers, map[string]string{
			query: "link_name name validate_only validate_link", path: "cluster_id", `"configs"`: "config configuration configurations",
			`"source_cluster_id"`: "source_cluster", `"destination_cluster_id"`: "destinationCluster", `"remote_cluster_id"`: "remote-cluster",
			`"cluster_link_id"`: "link_id",
		}},
		"a mirror topic": {&mirrorMembers, map[string]string{
			path: "link_name", needless: "validate_only", `"source_topic_name"`: "topic topic_name source source_topic name",
			`"mirror_topic_name"`: "mirror mirror_topic", `"replication_factor"`: "replication replicas RF", `"configs"`: "config topic_configs",
		}},
		"a verb": {&verbMembers, map[string]string{
			path: "link_name", query: "validate_only include_partition_level_truncation_data",
			`"mirror_topic_names"`:        "topics topic_names names mirror_topics mirrors",
			`"mirror_topic_name_pattern"`: "pattern topic_name_pattern mirror_topic_pattern",
		}},
		"changes":   {&alterMembers, map[string]string{path: "link_name", `"data"`: "configs config changes entries"}},
		"an update": {&updateMembers, map[string]string{path: "name config_name link_name", `"value"`: "val"}},
		"a config":  {&configMembers, map[string]string{`"name"`: "key config", `"value"`: "val"}},
		"a change":  {&changeMembers, map[string]string{`"name"`: "key config", `"value"`: "val", `"operation"`: "op"}},
	} {
		unlisted := maps.Clone(c.members.slips)
		for want, names := range c.hints {
			for name := range strings.FieldsSeq(names) {
				if unlisted[spelling.Fold(name)] == "" {
					t.Errorf("%s in %s has no hint of its own", name, object)
				}
				delete(unlisted, spelling.Fold(name))
				if got, _ := c.members.suggest(name); !strings.Contains(got, want) {
					t.Errorf("%s in %s gets the hint %q, want %s", name, object, got, want)
				}
			}
		}
		if len(unlisted) > 0 {
			t.Errorf("%s has further hints: %v", object, unlisted)
		}
	}
}

func TestOracleOfShapes(t *testing.T) {
	found := DecodeCreateRequest([]byte(`{"configs":[5]}`)).Findings()
	if want := `an object {"name":…,"value":…}`; len(found) != 1 || !strings.HasSuffix(found[0].Detail, want) {
		t.Errorf("the findings are %v, want one with %s", found, want)
	}

	var d LinkData
	err := readResponse([]byte(`{"link_name":5}`), &d)
	if want := "/link_name: is not a string"; err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("the error is %v, want %s", err, want)
	}
}

// Tests of linkctl check that these values are valid.
func TestOracleOfExamples(t *testing.T) {
	want := map[string]string{
		"acl.filters":                        aclFilter,
		"auto.create.mirror.topics.filters":  topicFilter,
		"consumer.offset.group.filters":      groupFilter,
		"bootstrap.servers":                  "broker-1.example.com:9092,broker-2.example.com:9092",
		"cluster.link.prefix":                "west.",
		"config.providers":                   "file",
		"sasl.client.callback.handler.class": "software.amazon.msk.auth.iam.IAMClientCallbackHandler",
		"sasl.jaas.config":                   `org.apache.kafka.common.security.plain.PlainLoginModule required username="KEY" password="SECRET";`,
		"sasl.kerberos.service.name":         "kafka",
		"ssl.keystore.location":              "/etc/kafka/secrets/keystore.p12",
		"ssl.truststore.location":            "/etc/kafka/secrets/truststore.p12",

		"sasl.oauthbearer.client.credentials.client.id": "kafka-link",
		"sasl.oauthbearer.scope":                        "kafka",
		"sasl.oauthbearer.token.endpoint.url":           "https://idp.example.com/oauth2/token",
	}
	for name, example := range want {
		if key, ok := LookupKey(name); !ok || key.Example() != example {
			t.Errorf("%s has not the example %q", name, example)
		}
	}
}
