package cli

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// writtenExamples are valid documents for the rules whose examples are fragments, which no small edit completes.
var writtenExamples = []struct{ codes, text string }{
	{"malformed-empty malformed-json malformed-truncated malformed-trailing", `{"configs":[{"name":"bootstrap.servers","value":"broker-a.example.com:9092"}]}`},
	{"malformed-terraform unknown-field missing-field", `resource "confluent_cluster_link" "west" {
  link_name = "west"
  link_mode = "DESTINATION"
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
	{"malformed-command stray-argument", `confluent kafka link create west --source-cluster lkc-a1111 --source-api-key KEY --source-api-secret SECRET ` +
		`--config "acl.sync.ms=5000,bootstrap.servers=broker-a.example.com:9092"`},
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
