package clustertest_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// The dry run of a failover shows how many records the failover leaves behind.
func TestDryRunOfAFailoverHasThePresentLag(t *testing.T) {
	for _, tt := range []struct {
		name                string
		kafkaLogs, caughtUp bool
		want                int64
	}{
		{"behind", false, false, 1000},
		{"caught up", false, true, 0},
		{"behind with Kafka's logs", true, false, 1000},
		{"caught up with Kafka's logs", true, true, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			world := clustertest.New()
			if tt.kafkaLogs {
				world.UseKafkaLogs()
			}
			w := world.For(t, "east", "west")
			w.Link("dr", "east", "west")
			w.CreateTopic("east", "orders", 1)
			w.Mirror("west", "dr", "orders")
			w.Settle()
			w.Produce("east", "orders", 1000)
			if tt.caughtUp { // after a client has seen the lag
				if _, err := read[link.MirrorData](t.Context(), w.Cluster("west"), store.Call{Operation: link.OpGetMirror, Link: "dr", Topic: "orders"}); err != nil {
					t.Fatal(err)
				}
				w.Settle()
			}

			for _, validateOnly := range []string{"true", "false"} {
				answer, err := read[link.List[link.AlterMirrorData]](t.Context(), w.Cluster("west"), store.Call{
					Operation: link.Operation(link.Failover), Link: "dr", Body: []byte(`{"mirror_topic_names":["orders"]}`),
					Query: map[string][]string{link.ParamValidateOnly: {validateOnly}},
				})
				if err != nil || len(answer.Data) != 1 {
					t.Fatalf("validate_only=%s: %+v, %v", validateOnly, answer, err)
				}
				if lags := answer.Data[0].MirrorLags; len(lags) != 1 || lags[0].Lag != tt.want {
					t.Errorf("validate_only=%s: the lags are %+v, want %d", validateOnly, lags, tt.want)
				}
			}
		})
	}
}
