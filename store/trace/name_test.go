package trace_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

func TestSecretInTheNameOfAConfigIsNotRecorded(t *testing.T) {
	for kind, name := range map[string]string{
		"a whole line":   `sasl.jaas.config=PlainLoginModule required username="u" password="plum";`,
		"a long line":    "ssl.key.password=plum" + strings.Repeat(" tree", 200),
		"a colon":        "ssl.key.password: plum",
		"two lines":      "client.id\nplum",
		"only the value": "x7Qplum+9fKz2/LmA0pQ4rT8",
	} {
		t.Run(kind, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.Link("dr", "east", "west")
			w.CreateTopic("east", "orders", 1)
			config := fmt.Sprintf(`{"name":%q,"value":"1"}`, name)

			for _, call := range []store.Call{
				{
					Operation: link.OpCreateLink, Query: map[string][]string{"link_name": {"new"}},
					Body: []byte(`{"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"},` + config + `]}`),
				},
				{Operation: link.OpListConfigs, Link: "new"},
				{Operation: link.OpAlterConfigs, Link: "dr", Body: []byte(`{"data":[` + config + `]}`)},
				{Operation: link.OpAlterConfig, Link: "dr", Config: name, Body: []byte(`{"value":"1"}`)},
				{Operation: link.OpGetConfig, Link: "dr", Config: name},
				{Operation: link.OpCreateMirror, Link: "dr", Body: []byte(`{"source_topic_name":"orders","configs":[` + config + `]}`)},
			} {
				var line strings.Builder
				call.Cluster = "west"
				trace.Record(&line, w.Cluster("west").Do)(t.Context(), call)
				if line.Len() == 0 || strings.Contains(line.String(), "plum") {
					t.Errorf("%s is recorded as %.600s", call.Operation, &line)
				}
			}
		})
	}
}
