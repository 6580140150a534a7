package replicator

import (
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	apache "github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// realSource is an Apache Kafka whose topic orders is mirrored to kfake.
type realSource struct {
	*kafka
	brokers []*apache.Broker
	west    *cluster
}

func newRealSource(t *testing.T, opts *apache.Options) *realSource {
	apache.SkipUnlessDeep(t)
	source := apache.NewForTest(t, opts)
	w := &world{t, map[string]*cluster{}}
	west := w.newCluster("west", nil)
	h := west.newHost("host")
	h.Peers = func(string) store.Peer { return nil }
	west.store = h.Store
	west.startBrokers()
	west.run(h)

	r := link.NewCreateRequest("bootstrap.servers", source.Bootstrap())
	r.SourceClusterID = source.ID()
	_, err := h.Store.CreateLink(t.Context(), "dr", r, nil)
	w.check(err)

	client, err := connect(kgo.SeedBrokers(source.Addresses("CLIENT")...), kgo.DisableIdempotentWrite())
	w.check(err)
	t.Cleanup(client.Close)
	return &realSource{client, source.Brokers(), west}
}

func (s *realSource) produce(key string, value []byte, n int) {
	s.west.w.Helper()
	var records []*kgo.Record
	for range n {
		records = append(records, &kgo.Record{Topic: "orders", Key: []byte(key), Value: value})
	}
	s.west.w.check(s.cl.ProduceSync(s.west.w.Context(), records...).FirstErr())
}

// The mirror topic is paused for longer than delete.retention.ms.
func TestDeepKafkaMissedTombstone(t *testing.T) {
	s := newRealSource(t, nil)
	west, w := s.west, s.west.w
	_, err := s.CreateTopic(t.Context(), 1, 1, map[string]*string{
		"cleanup.policy": new("compact"), "segment.ms": new("100"), "min.cleanable.dirty.ratio": new("0.001"), "delete.retention.ms": new("1000"),
	}, "orders")
	w.check(err)
	s.produce("deleted", []byte("alive"), 1)
	west.mirror("orders")
	west.spans("orders", 0, 1)

	west.verb("orders", link.Pause)
	west.status("orders", link.MirrorPaused)
	time.Sleep(2 * time.Second) // for the last fetch
	s.produce("deleted", nil, 1)
	w.until(func() bool { // segments roll, and the cleaner removes first the record and then its tombstone
		time.Sleep(500 * time.Millisecond)
		s.produce("tick", []byte("x"), 1)
		topic, err := s.describe(t.Context(), "orders")
		w.check(err)
		first, err := s.readSpans(t.Context(), &topic, []kafkasource.Range{{Until: 2}})
		return err == nil && len(first) == 0
	}, func() string { return "the tombstone stays" })

	west.verb("orders", link.Promote)
	west.reason("orders", "may have keys that the compacted source topic has deleted")
}

// A replica that lacks 50 records becomes the leader and gets 300 others, while a new Fetch has read nothing.
func TestDeepKafkaUncleanElectionWhenIdle(t *testing.T) {
	s := newRealSource(t, &apache.Options{Brokers: 2, Settings: []string{
		"unclean.leader.election.enable=true", "broker.session.timeout.ms=4000", "broker.heartbeat.interval.ms=500",
	}})
	west, w := s.west, s.west.w
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Topics = []kmsg.CreateTopicsRequestTopic{{
		Topic: "orders", NumPartitions: -1, ReplicationFactor: -1, ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{0, 1}}},
	}}
	_, err := create.RequestWith(t.Context(), s.cl)
	w.check(err)
	s.produce("k", []byte("common"), 10)
	west.mirror("orders")
	west.spans("orders", 0, 10)

	w.check(s.brokers[1].Stop())
	s.produce("k", []byte("lost"), 50)
	west.spans("orders", 0, 60)
	west.verb("orders", link.Pause)
	west.verb("orders", link.Resume)

	w.check(s.brokers[0].Kill())
	w.check(s.brokers[1].Start(t.Context()))
	s.produce("k", []byte("new"), 300)
	if m := west.status("orders", link.MirrorFailed); m.State.Error != link.MirrorUnexpectedTruncation {
		t.Errorf("the topic has failed with %s", m.State.Error)
	}
	if log := west.read("orders")[0]; len(log) != 60 || slices.Contains(log, "new") {
		t.Errorf("the mirror topic has %q", log)
	}
}
