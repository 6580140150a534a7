package clustertest_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// A config that Kafka does not know may be a secret.
func TestTraceHidesUnknownTopicConfigs(t *testing.T) {
	w := clustertest.NewT(t, "west")
	w.Record(100)
	w.CreateTopic("west", "orders", 1)
	w.SetTopicConfig("west", "orders", "retention.ms", "5000")
	w.SetTopicConfig("west", "orders", "my.token", "hunter2")

	trace := w.Trace().Text()
	if !strings.Contains(trace, "retention.ms=5000") || !strings.Contains(trace, "my.token=[redacted]") || strings.Contains(trace, "hunter2") {
		t.Error(trace)
	}
}

// With the logs of Kafka, a log that has lost its first records is still a prefix of its copy, but not of another log.
func TestPrefixOfKafkaLogs(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.UseKafkaLogs()
	w.Link("dr", "east", "west")
	w.CreateTopic("west", "orders", 1)
	w.CreateTopic("west", "wide", 2)
	w.CreateTopic("east", "other", 1)
	w.Produce("west", "orders", 5)
	w.Produce("east", "other", 5)
	w.Mirror("east", "dr", "orders")
	w.Settle()
	w.DeleteRecords("west", "orders", 0, 5)

	for _, c := range []struct {
		clusterA, a, clusterB, b string
		want                     bool
	}{
		{"west", "orders", "east", "orders", true},
		{"east", "orders", "west", "orders", true},
		{"east", "other", "east", "orders", false},
		{"west", "wide", "west", "orders", false},
	} {
		if got := w.Prefix(c.clusterA, c.a, c.clusterB, c.b); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
