package main

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// writtenExamples are valid documents for the rules whose examples can't be corrected by small changes.
var writtenExamples = []struct{ codes, text string }{
	{"mirror-without-source mirror-topic-name mirror-name-length mirror-renamed mirror-of-internal-topic mirror-prefix-twice " +
		"mirror-replication-factor cloud-mirror-replication mirror-config-of-link mirror-config-synced mirror-config-maybe-synced", `{"source_topic_name": "orders"}`},
	{"mirror-config-twice", `{"source_topic_name": "orders", "configs": [{"name": "segment.ms", "value": "3600000"}]}`},
	{"mirrors-names-and-pattern mirrors-none-chosen mirrors-name-invalid mirrors-name-twice", `{"mirror_topic_names": ["orders"]}`},
	{"mirrors-pattern mirrors-pattern-is-glob", `{"mirror_topic_name_pattern": "orders-.*"}`},
	{"mirrors-name-without-prefix", `{"mirror_topic_names": ["east.orders"]}`},
	{
		"change-nothing change-without-name change-unknown-operation change-twice change-without-value change-without-data change-validated-in-body " +
			"change-undefined-in-request change-of-identity immutable-key immutable-prefix immutable-key-likely cloud-read-only-change",
		`{"data": [{"name": "acl.sync.ms", "value": "60000", "operation": "SET"}]}`,
	},
	{"change-value-ignored change-of-default", `{"data": [{"name": "acl.sync.ms", "operation": "DELETE"}]}`},
	{"source-inbound half-alone cloud-local-missing", `{"destination_cluster_id": "lkc-b2222", "configs": [
  {"name": "link.mode", "value": "SOURCE"},
  {"name": "bootstrap.servers", "value": "broker-b.example.com:9092"},
  {"name": "security.protocol", "value": "SASL_SSL"},
  {"name": "sasl.mechanism", "value": "PLAIN"},
  {"name": "sasl.jaas.config", "value": "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"KEY-B\" password=\"SECRET-B\";"},
  {"name": "local.security.protocol", "value": "SASL_SSL"},
  {"name": "local.sasl.mechanism", "value": "PLAIN"},
  {"name": "local.sasl.jaas.config", "value": "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"KEY-A\" password=\"SECRET-A\";"}
]}`},
	{"credentials-on-inbound", `{"source_cluster_id": "cluster-a", "configs": [{"name": "connection.mode", "value": "INBOUND"}]}`},
	{"key-holds-value key-look-alike", `{"configs": [
  {"name": "bootstrap.servers", "value": "broker-a.example.com:9092"},
  {"name": "acl.sync.ms", "value": "5000"}
]}`},
	{
		"bootstrap-missing-unvalidated malformed-empty malformed-json malformed-truncated malformed-utf8 malformed-trailing",
		`{"configs": [{"name": "bootstrap.servers", "value": "broker-a.example.com:9092"}]}`,
	},
	{"pem-is-path", `{"configs": [
  {"name": "bootstrap.servers", "value": "broker-a.example.com:9092"},
  {"name": "security.protocol", "value": "SSL"},
  {"name": "ssl.truststore.type", "value": "PEM"},
  {"name": "ssl.truststore.location", "value": "/etc/kafka/ca.pem"}
]}`},
	{"malformed-properties backslash-lost", `bootstrap.servers=broker-a.example.com:9092
security.protocol=SSL
ssl.truststore.location=C:\\certs\\trust.jks
ssl.truststore.type=JKS`},
	{"malformed-terraform unknown-field missing-field", `resource "confluent_cluster_link" "west" {
  link_name = "west"
  source_kafka_cluster {
    id                 = "lkc-a1111"
    bootstrap_endpoint = "broker-a.example.com:9092"
    credentials {
      key    = "KEY-A"
      secret = "SECRET-A"
    }
  }
  destination_kafka_cluster {
    id            = "lkc-b2222"
    rest_endpoint = "https://rest-b.example.com"
    credentials {
      key    = "KEY-B"
      secret = "SECRET-B"
    }
  }
}`},
	{"malformed-command stray-argument", "confluent kafka link create west --source-cluster lkc-a1111 --source-bootstrap-server broker-a.example.com:9092 --source-api-key KEY --source-api-secret SECRET --config acl.sync.ms=5000"},
	{"malformed-yaml malformed-no-link", `apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: west
spec:
  destinationKafkaCluster:
    kafkaRestClassRef:
      name: east
  sourceKafkaCluster:
    bootstrapEndpoint: broker-a.example.com:9092
    kafkaRestClassRef:
      name: west`},
	{
		"kafka-mirror-name kafka-mirror-unknown-setting kafka-mirror-setting-twice kafka-mirror-value kafka-mirror-expression kafka-mirror-acl-rule " +
			"kafka-mirror-no-bootstrap kafka-mirror-matches-nothing kafka-mirror-blank-filter",
		"bootstrap.servers=b.example.com:9092\ntopics.include=orders",
	},
	{"kafka-mirror-takes-everything", "bootstrap.servers=b.example.com:9092\ntopics.include=orders\ngroups.include=billing\nacls.include=TOPIC;orders"},
	{"kafka-mirror-glob", "bootstrap.servers=b.example.com:9092\ntopics.include=orders.*"},
}

// written returns a valid document for a rule, empty if there is none.
func written(code link.Code) string {
	for _, e := range writtenExamples {
		if slices.Contains(strings.Fields(e.codes), string(code)) {
			return e.text
		}
	}
	return ""
}
