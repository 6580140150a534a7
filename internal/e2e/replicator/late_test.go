package replicator

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
)

// A host sleeps with the next record of a mirror topic in its hands. Brokers don't append it whatever
// has happened to the topic meanwhile, also if the log still ends where the record belongs.
func TestLateAppends(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	east.run(east.newHost("host"))
	west.run(west.newHost("host"))
	var l ledger
	east.createTopic("orders", 1)
	w.check(l.produce(east, "orders", 0, 3))
	west.mirror("orders")
	w.same("orders")

	// asleep returns the append of a host of c that falls asleep now.
	asleep := func(c *cluster) (wake func(after string)) {
		h := c.newHost("sleeper")
		m, err := c.store.FindMirror(t.Context(), "orders")
		w.check(err)
		own, err := h.own.describe(t.Context(), "orders")
		w.check(err)
		return func(after string) {
			t.Helper()
			before, next := c.read("orders"), own.EndOffsets[0]
			err := (&mirror{h, &host.Job{Mirror: m}}).send(t.Context(), &own, 0, &next, []*kgo.Record{{Value: []byte("late")}})
			if log := c.read("orders"); !slices.EqualFunc(before, log, slices.Equal) {
				t.Errorf("after %s a late record is appended: %q, %v", after, log, err)
			}
		}
	}

	wake := asleep(west)
	w.check(l.produce(east, "orders", 0, 1))
	w.same("orders")
	wake("the next host has copied more")

	wake = asleep(west)
	west.verb("orders", link.ReverseAndStart)
	west.status("orders", link.MirrorStopped)
	wake("a reverse")
	east.status("orders", link.MirrorActive)
	east.verb("orders", link.ReverseAndStart)
	west.status("orders", link.MirrorActive)
	wake("a reverse there and back")

	wake = asleep(west)
	west.verb("orders", link.Failover)
	west.status("orders", link.MirrorStopped)
	wake("a failover")
	w.check((&ledger{}).produce(east, "orders", 0, 1)) // it is given up
	east.restore("orders")
	w.same("orders")

	wake = asleep(east)
	east.verb("orders", link.Failover)
	east.status("orders", link.MirrorStopped)
	w.check((&ledger{}).produce(west, "orders", 0, 1))
	west.restore("orders")
	west.verb("orders", link.ReverseAndStart)
	east.status("orders", link.MirrorActive)
	wake("a failover and a reverse")
	l.check(west, "orders")
	w.same("orders")
}
