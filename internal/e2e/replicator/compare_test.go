package replicator

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestPrefixOfSource(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	h := west.newHost("host")
	request := link.NewCreateRequest(east.configs()...)

	at := func(second int64, key, value string) *kgo.Record {
		return &kgo.Record{Timestamp: time.Unix(1_800_000_000+second, 0), Key: []byte(key), Value: []byte(value)}
	}
	filler := at(0, string(gapKey), "")
	for _, c := range []struct {
		name           string
		source, mirror []*kgo.Record
		sourceStart    int64
		want           bool
	}{
		{"shorter", []*kgo.Record{at(1, "k", "a"), at(2, "k", "b")}, []*kgo.Record{at(1, "k", "a")}, 0, true},
		{"other-value", []*kgo.Record{at(1, "k", "a")}, []*kgo.Record{at(1, "k", "x")}, 0, false},
		{"other-key", []*kgo.Record{at(1, "k", "a")}, []*kgo.Record{at(1, "x", "a")}, 0, false},
		{"other-time", []*kgo.Record{at(1, "k", "a")}, []*kgo.Record{at(2, "k", "a")}, 0, false},
		{"equal-end", []*kgo.Record{at(1, "k", "a"), at(2, "k", "b")}, []*kgo.Record{at(1, "k", "x"), at(2, "k", "b")}, 0, false},
		{"filler", []*kgo.Record{at(1, "k", "aborted")}, []*kgo.Record{filler}, 0, true},
		{"expired", []*kgo.Record{at(1, "k", "a"), at(2, "k", "b")}, []*kgo.Record{at(1, "k", "x")}, 1, true},
	} {
		for on, records := range map[*cluster][]*kgo.Record{east: c.source, west: c.mirror} {
			on.createTopic(c.name, 1)
			for _, r := range records {
				r.Topic = c.name
			}
			w.check(on.client.cl.ProduceSync(t.Context(), records...).FirstErr())
		}
		w.check(east.fake.DeleteRecords(c.name, 0, c.sourceStart))

		job := &host.Job{Link: store.Link{Configs: request.Configs}, Mirror: store.Mirror{Topic: c.name, SourceTopic: c.name}}
		if got, err := h.PrefixOfSource(t.Context(), job); got != c.want || err != nil {
			t.Errorf("%s: the result is %v, %v", c.name, got, err)
		}
	}
}

// The former source has aborted records and markers where its new source has fillers.
func TestTransactionsAreNoOtherRecords(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	east.run(east.newHost("host"))
	west.run(west.newHost("host"))
	east.createTopic("tx", 1)
	east.transact("tx", kgo.TryCommit, kgo.TryAbort)

	west.mirror("tx")
	west.verb("tx", link.ReverseAndStart)
	west.status("tx", link.MirrorStopped)
	east.status("tx", link.MirrorActive, link.MirrorFailed)
	east.verb("tx", link.Promote)
	east.status("tx", link.MirrorStopped, link.MirrorFailed)
	east.status("tx", link.MirrorStopped)
}
