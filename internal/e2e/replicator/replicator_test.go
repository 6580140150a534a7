package replicator

import (
	"errors"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// An outage from its beginning to its end, with every verb and restarts of the hosts.
func TestOutage(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	east.run(east.newHost("host"))
	restart := west.run(west.newHost("host"))
	var l ledger
	east.createTopic("orders", 2)
	w.check(l.produce(east, "orders", 0, 50))
	west.mirror("orders")
	w.same("orders")

	west.verb("orders", link.Pause)
	w.check(l.produce(east, "orders", 1, 50))
	west.verb("orders", link.Resume)
	restart()
	restart = west.run(west.newHost("host"))
	w.same("orders")

	east.fake.Close()
	west.verb("orders", link.Failover)
	west.status("orders", link.MirrorStopped)
	w.check(l.produce(west, "orders", 0, 50))
	east.up()
	var late ledger
	w.check(late.produce(east, "orders", 0, 5))
	w.check(late.produce(east, "orders", 1, 5))
	east.linkState(link.LinkActive)
	west.linkState(link.LinkActive)
	east.restore("orders")
	w.same("orders")
	if lost, _ := late.compare(east.read("orders")); lost != 10 {
		t.Errorf("of 10 records that only the old source had %d are gone", lost)
	}

	east.verb("orders", link.ReverseAndPause)
	west.status("orders", link.MirrorPaused)
	east.status("orders", link.MirrorStopped)
	w.check(l.produce(east, "orders", 1, 50))
	if err := l.produce(west, "orders", 1, 1); err == nil {
		t.Error("the mirror topic takes records of producers")
	}
	west.verb("orders", link.Resume)
	w.same("orders")

	west.verb("orders", link.ReverseAndStart)
	restart()
	west.run(west.newHost("host"))
	east.status("orders", link.MirrorActive)
	west.status("orders", link.MirrorStopped)
	w.check(l.produce(west, "orders", 0, 50))
	w.same("orders")

	east.verb("orders", link.Promote)
	east.status("orders", link.MirrorStopped)
	w.check(l.produce(east, "orders", 0, 1))
	l.check(east, "orders")

	for _, c := range w.clusters {
		w.check(c.store.DeleteLink(t.Context(), "dr", &store.DeleteLinkOptions{Force: true}))
	}
	if _, err := west.store.FindMirror(t.Context(), "orders"); !errors.Is(err, store.ErrMirrorNotFound) {
		t.Errorf("after the link was deleted: %v", err)
	}
}

// Consumer groups go on where they were, before and after a promotion.
func TestConsumerOffsets(t *testing.T) {
	w := newWorld(t, nil, "consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", "1000",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"shop","patternType":"PREFIXED","filterType":"INCLUDE"}]}`)
	east, west := w.clusters["east"], w.clusters["west"]
	east.run(east.newHost("host"))
	west.run(west.newHost("host"))
	var l ledger
	east.createTopic("orders", 1)
	w.check(l.produce(east, "orders", 0, 100))
	commit := func(c *cluster, group string, at int64) {
		o := kadm.Offsets{}
		o.AddOffset("orders", 0, at, -1)
		w.check(c.client.CommitAllOffsets(t.Context(), group, o))
	}
	has := func(group string, want int64) {
		t.Helper()
		var all map[string]kadm.Offsets
		w.until(func() bool {
			all, _ = west.client.committed(t.Context(), "orders", nil)
			o, _ := all[group].Lookup("orders", 0)
			return o.At == want
		}, func() string { return group + " is not where it was" })
		if all["other"] != nil {
			t.Error("a group that is not selected was copied")
		}
	}
	commit(east, "shop-a", 70)
	commit(east, "other", 70)
	west.mirror("orders")
	has("shop-a", 70)

	member, err := connect(append(west.options(), kgo.ConsumerGroup("shop-a"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
	w.check(err)
	go member.cl.PollFetches(t.Context())
	_, err = west.fake.WaitGroupStable(t.Context(), "shop-a", 1)
	w.check(err)
	commit(east, "shop-a", 90)
	west.verb("orders", link.Promote)
	w.until(func() bool {
		m, err := west.store.FindMirror(t.Context(), "orders")
		return err == nil && m.State.Transition == link.TaskConsumerGroupInUse
	}, func() string { return "the promotion does not say that it waits for a consumer" })
	member.Close()
	west.status("orders", link.MirrorStopped)
	has("shop-a", 90)
}

// Logs with offsets that have no record, and that begin late, are copied with their offsets.
func TestGaps(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	east.run(east.newHost("host"))
	west.run(west.newHost("host"))
	east.createTopic("tx", 1)
	east.transact("tx", kgo.TryCommit, kgo.TryAbort, kgo.TryCommit)
	var l ledger
	east.createTopic("late", 1)
	w.check(l.produce(east, "late", 0, 50))
	w.check(east.fake.DeleteRecords("late", 0, 30))
	for _, topic := range []string{"tx", "late"} {
		west.mirror(topic)
		w.until(func() bool {
			a, _ := east.client.ends(t.Context(), topic)
			b, _ := west.client.ends(t.Context(), topic)
			return slices.Equal(a, b)
		}, func() string { return topic + " is not copied" })
	}
	if got := west.read("tx")[0]; !slices.Equal(got, []string{"committed", "committed"}) {
		t.Errorf("of transactions are copied %q", got)
	}
	if got := west.read("late")[0]; !slices.Equal(got, east.read("late")[0]) || len(got) != 20 {
		t.Errorf("of a log that begins late are copied %q", got)
	}
}

// What happens to a source topic shows in its mirror topic.
func TestSources(t *testing.T) {
	w := newWorld(t, nil, "cluster.link.retry.timeout.ms", "1000")
	east, west := w.clusters["east"], w.clusters["west"]
	west.run(west.newHost("host"))
	var l ledger
	for _, topic := range []string{"gone", "anew", "grows"} {
		w.check(east.fake.CreateTopic(topic, 1, map[string]string{"retention.ms": "86400000"}))
		w.check(l.produce(east, topic, 0, 5))
		west.mirror(topic)
		w.same(topic)
	}
	west.hasConfig("grows", "retention.ms", "86400000")
	_, err := east.client.UpdatePartitions(t.Context(), 2, "grows")
	w.check(err)
	w.check(east.fake.DeleteTopic("gone"))
	w.check(east.fake.DeleteTopic("anew"))
	east.createTopic("anew", 1)
	west.status("gone", link.MirrorFailed)
	west.status("anew", link.MirrorFailed)
	east.client.cl.PurgeTopicsFromProducing("grows")
	w.check(l.produce(east, "grows", 1, 1))
	w.same("grows")
}

func (c *cluster) linkState(want link.LinkState) {
	c.w.Helper()
	c.w.until(func() bool {
		l, err := c.store.GetLink(c.w.Context(), "dr")
		return err == nil && l.Displayed() == want
	}, func() string { return "the link of " + c.id + " does not become " + string(want) })
}
