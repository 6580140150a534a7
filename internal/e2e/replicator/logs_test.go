package replicator

import (
	"crypto/rand"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// newRunningWorld returns two linked clusters with a host each.
func newRunningWorld(t *testing.T, configs ...string) (w *world, east, west *cluster) {
	w = newWorld(t, nil, configs...)
	east, west = w.clusters["east"], w.clusters["west"]
	east.run(east.newHost("host"))
	west.run(west.newHost("host"))
	return w, east, west
}

// produceMany appends n records with a value to partition 0.
func (c *cluster) produceMany(topic string, n int, value func() string, opts ...kgo.Opt) {
	c.w.Helper()
	k, err := connect(slices.Concat(c.options(), opts, []kgo.Opt{kgo.DisableIdempotentWrite(), kgo.MaxBufferedRecords(n), kgo.ProducerLinger(10 * time.Millisecond)})...)
	c.w.check(err)
	defer k.Close()

	records := make([]*kgo.Record, n)
	for i := range records {
		records[i] = &kgo.Record{Topic: topic, Value: []byte(value())}
	}
	c.w.check(k.cl.ProduceSync(c.w.Context(), records...).FirstErr())
}

// spans waits until partition 0 of a topic has this start and this end.
func (c *cluster) spans(topic string, start, end int64) {
	c.w.Helper()
	var t kafkasource.Topic
	c.w.until(func() bool {
		var err error
		t, err = c.client.describe(c.w.Context(), topic)
		return err == nil && t.Exists && t.StartOffsets[0] == start && t.EndOffsets[0] == end
	}, func() string { return topic + " does not get the start and the end of its source" })
}

// reason waits until a mirror topic shows a reason with a text.
func (c *cluster) reason(topic, text string) store.Mirror {
	c.w.Helper()
	var m store.Mirror
	c.w.until(func() bool {
		var err error
		m, err = c.store.FindMirror(c.w.Context(), topic)
		return err == nil && (strings.Contains(m.Reason.ErrorMessage, text) || m.Writable())
	}, func() string { return topic + " shows the reason " + m.Reason.ErrorMessage })
	if m.Writable() {
		c.w.Fatalf("%s is %s", topic, m.Status)
	}
	return m
}

func TestALogThatBeginsLate(t *testing.T) {
	const start = 1_000_001
	w, east, west := newRunningWorld(t)
	east.createTopic("orders", 1)
	east.produceMany("orders", start+3, func() string { return "" })
	w.check(east.fake.DeleteRecords("orders", 0, start))
	west.mirror("orders")
	west.spans("orders", start, start+3)

	// Records that the source erases later go as well, and a topic without records can be promoted.
	w.check(east.fake.DeleteRecords("orders", 0, start+3))
	west.spans("orders", start+3, start+3)
	west.verb("orders", link.Promote)
	west.status("orders", link.MirrorStopped)
}

func TestStartAtLatest(t *testing.T) {
	w, east, west := newRunningWorld(t, "mirror.start.offset.spec", "latest")
	east.createTopic("orders", 1)
	w.check((&ledger{}).produce(east, "orders", 0, 100))
	west.mirror("orders")
	west.spans("orders", 100, 100)

	var l ledger
	w.check(l.produce(east, "orders", 0, 1))
	west.spans("orders", 100, 101)
	l.check(west, "orders")
}

// The link copies max.message.bytes. The source has accepted each record, so its mirror topic must.
func TestSmallMaxMessageBytes(t *testing.T) {
	w, east, west := newRunningWorld(t)
	w.check(east.fake.CreateTopic("orders", 1, map[string]string{"max.message.bytes": "65536"}))
	random := func() (text string) {
		for range 400 {
			text += rand.Text()
		}
		return text
	}
	east.produceMany("orders", 50, random, kgo.ProducerBatchMaxBytes(60_000))
	east.produceMany("orders", 1, func() string { return strings.Repeat("x", 2<<20) }, kgo.ProducerBatchMaxBytes(4<<20), kgo.ProducerBatchCompression(kgo.ZstdCompression()))

	west.mirror("orders")
	w.same("orders")
	west.hasConfig("orders", "max.message.bytes", "65536")
}

func TestAPartitionWithoutALeaderStopsNoOther(t *testing.T) {
	w, east, west := newRunningWorld(t)
	east.createTopic("orders", 2)
	var l ledger
	w.check(l.produce(east, "orders", 0, 10))
	west.mirror("orders")
	w.same("orders")

	east.fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets, kmsg.Fetch}, Topic: "orders", Partitions: []int32{1}, Err: kerr.LeaderNotAvailable, Count: -1})
	west.verb("orders", link.Promote)
	west.reason("orders", "the offsets of partition 1 are unknown")
	w.check(l.produce(east, "orders", 0, 10))
	west.spans("orders", 0, 20)
	west.status("orders", link.MirrorPendingStopped)
}

func TestAPromotionShowsThatItWaitsForATransaction(t *testing.T) {
	w, east, west := newRunningWorld(t)
	east.createTopic("orders", 1)
	app, err := connect(append(east.options(), kgo.TransactionalID("app"), kgo.TransactionTimeout(10*time.Minute))...)
	w.check(err)
	defer app.Close()
	w.check(app.cl.BeginTransaction())
	w.check(app.cl.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte("open")}).FirstErr())

	west.mirror("orders")
	west.verb("orders", link.Promote)
	if m := west.reason("orders", "a transaction is open in partition 0"); m.State.Transition == link.TaskInternalError {
		t.Errorf("the reason is %s", m.State.Transition)
	}

	w.check(app.cl.EndTransaction(t.Context(), kgo.TryCommit))
	west.status("orders", link.MirrorStopped)
	w.same("orders")
}

// The store of the source still answers, but its brokers are gone.
func TestTheLinkToADeadSourceIsUnavailable(t *testing.T) {
	_, east, west := newRunningWorld(t)
	west.linkState(link.LinkActive)
	east.fake.Close()
	west.linkState(link.LinkUnavailable)
}

// The brokers have no TLS, so a link that asks for it must not send its password, or use the connection of another link.
func TestALinkThatAsksForTLSGetsNoOtherConnection(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	var attempts sync.WaitGroup // each waits for its timeout
	defer attempts.Wait()
	for i, protocol := range []string{"SASL_SSL", "sasl_ssl"} {
		configs := east.configs()
		configs[slices.Index(configs, "security.protocol")+1] = protocol
		r := link.NewCreateRequest(configs...)
		r.SourceClusterID = "east"

		attempts.Go(func() {
			if _, err := west.store.CreateLink(t.Context(), "secure"+strconv.Itoa(i), r, nil); !errors.Is(err, store.ErrPeerUnreachable) {
				t.Errorf("%s: CreateLink returns %v", protocol, err)
			}
		})
	}
}

// The first commit after the topic is created again fails, as it does while the coordinator does not know the topic.
func TestARestoreKeepsOffsetsAndSettings(t *testing.T) {
	w, east, west := newRunningWorld(t)
	_, err := east.client.CreateTopic(t.Context(), 1, 2, map[string]*string{"min.insync.replicas": new("2")}, "orders")
	w.check(err)
	w.check((&ledger{}).produce(east, "orders", 0, 3))
	west.mirror("orders")
	w.same("orders")
	west.verb("orders", link.Failover)
	west.status("orders", link.MirrorStopped)
	w.check((&ledger{}).produce(east, "orders", 0, 2))
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: "orders", At: 2, LeaderEpoch: -1, Metadata: "mine"})
	w.check(east.client.CommitAllOffsets(t.Context(), "billing", offsets))

	east.fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetCommit}, Topic: "orders", Err: kerr.UnknownTopicOrPartition, Count: 1})
	east.restore("orders")
	w.same("orders")

	got, err := east.client.FetchOffsets(t.Context(), "billing")
	w.check(err)
	if o, ok := got.Lookup("orders", 0); !ok || o.At != 2 || o.Metadata != "mine" {
		t.Errorf("the group has the offsets %+v, want 2", got.Offsets())
	}
	east.hasConfig("orders", "min.insync.replicas", "2")
	topics, err := east.client.ListTopics(kadm.WithAuthorizedOps(t.Context()), "orders")
	w.check(err)
	if n := topics["orders"].Partitions.NumReplicas(); n != 2 {
		t.Errorf("the topic has %d replicas", n)
	}
	if saved, err := east.backend.Get(t.Context(), "replicator/east/orders"); err != nil || saved.Revision != 0 {
		t.Errorf("the saved settings are left: %s, %v", saved.Value, err)
	}
}
