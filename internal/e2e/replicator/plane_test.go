package replicator

import (
	"cmp"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/hosttest"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// checked is a host with the methods that package hosttest needs.
type checked struct {
	*Host
	cluster *cluster
}

func (c checked) LinkConfigs() []string { return c.cluster.configs() }

func (c checked) CreateTopic(_ context.Context, topic string) error {
	return c.cluster.fake.CreateTopic(topic, 1, nil)
}

func (c checked) SetPartitions(ctx context.Context, topic string, partitions int) error {
	updated, err := c.own.UpdatePartitions(ctx, partitions, topic)
	return cmp.Or(err, updated.Error())
}

func (c checked) DeleteTopic(ctx context.Context, topic string) error {
	t, err := c.own.describe(ctx, topic)
	if err != nil {
		return err
	}
	return c.Store.DeleteTopic(ctx, topic, func(ctx context.Context) error { return c.own.deleteTopic(ctx, t) })
}

func (c checked) Produce(ctx context.Context, topic, record string) error {
	return c.ProduceTo(ctx, topic, 0, record)
}

// ProduceTo sends the request itself and always awaits the answer, because an error must mean that nothing was appended.
// The client's producer can fail a record that is already on its way.
func (c checked) ProduceTo(ctx context.Context, topic string, partition int, record string) error {
	p := c.cluster.fake.PartitionInfo(topic, int32(partition))
	if p == nil {
		return kerr.UnknownTopicOrPartition
	}
	batch, err := encode([]*kgo.Record{{Value: []byte(record), Timestamp: time.Now()}}, Producers, 0)
	if err != nil {
		return err
	}

	request := kmsg.NewPtrProduceRequest()
	request.Topics = []kmsg.ProduceRequestTopic{{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: p.Partition, Records: batch}}}}
	answer, err := request.RequestWith(context.WithoutCancel(ctx), c.cluster.client.cl.Broker(int(p.Leader)))
	if err != nil {
		c.cluster.log.Warn("a record may have been appended without an answer", "topic", topic, "error", err)
		return err
	}
	return kerr.ErrorForCode(answer.Topics[0].Partitions[0].ErrorCode)
}

func (c checked) Records(ctx context.Context, topic string) ([]string, error) {
	return c.RecordsOf(ctx, topic, 0)
}

// RecordsOf sends fetch requests itself, because a consumer for each call would take most of the test's time.
func (c checked) RecordsOf(ctx context.Context, topic string, partition int) (records []string, _ error) {
	t, p := c.cluster.fake.TopicInfo(topic), c.cluster.fake.PartitionInfo(topic, int32(partition))
	for t != nil && p != nil && int64(len(records)) < p.HighWatermark {
		from := kmsg.NewFetchRequestTopicPartition()
		from.Partition, from.FetchOffset, from.PartitionMaxBytes = p.Partition, int64(len(records)), 1<<20
		request := kmsg.NewPtrFetchRequest()
		request.Topics = []kmsg.FetchRequestTopic{{Topic: topic, TopicID: t.TopicID, Partitions: []kmsg.FetchRequestTopicPartition{from}}}
		answer, err := request.RequestWith(ctx, c.own.cl.Broker(int(p.Leader)))
		if err != nil {
			return nil, err
		}

		opts := kgo.ProcessFetchPartitionOpts{Offset: from.FetchOffset, Topic: topic, Partition: p.Partition}
		fetched, _ := kgo.ProcessFetchPartition(opts, &answer.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
		if fetched.Err != nil {
			return nil, fetched.Err
		}
		for _, r := range fetched.Records {
			records = append(records, string(r.Value))
		}
	}
	return records, nil
}

func (c checked) StartConsumer(ctx context.Context, group, topic string) (stop func(), _ error) {
	member, err := connect(append(c.cluster.options(), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit())...)
	if err != nil {
		return nil, err
	}
	if _, err := c.cluster.fake.WaitGroupStable(ctx, group, 1); err != nil {
		member.Close()
		return nil, err
	}
	return member.Close, nil
}

var (
	_ hosttest.Partitioned = checked{}
	_ hosttest.Deleter     = checked{}
	_ hosttest.Comparer    = checked{}
	_ hosttest.Consumers   = checked{}
)

func openChecked(t *testing.T, hasty bool) hosttest.Open {
	return func(ctx context.Context, east, west *store.Cluster) (hosttest.Server, hosttest.Server, error) {
		w := &world{T: t}
		open := func(id string, links *store.Cluster) checked {
			c := w.newCluster(id, nil)
			c.brokers.hasty = hasty
			from, err := links.Revision(ctx)
			w.check(err)
			go c.brokers.follow(ctx, t, links, from)

			// The client waits as long as the kit. With many topics on a busy machine, kfake can exceed the default of 10 s.
			h := c.hostWith(Options{Name: "host", Backend: c.backend, Client: []kgo.Opt{kgo.RequestTimeoutOverhead(30 * time.Second)}})
			h.Store = links
			return checked{h, c}
		}
		return open("east", east), open("west", west), nil
	}
}

// It is not parallel: a reversal makes all of its requests within the kit's timeout, and each would wait for the
// goroutines of another test.
func TestDataPlane(t *testing.T) {
	hosttest.Run(t, openChecked(t, false), &hosttest.Options{Host: true})
}

func TestKitFindsEarlyFence(t *testing.T) {
	if testing.Short() {
		t.Skip("it repeats TestDataPlane")
	}
	t.Parallel()
	err := hosttest.Check(t.Context(), openChecked(t, true), nil)
	if err == nil || !strings.Contains(err.Error(), "fence: the fence is reported early") {
		t.Errorf("the result is %v", err)
	}
}

// A producer creates the topic before the brokers know that it is a mirror topic.
func TestForeignRecordFailsTheMirror(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	var l ledger
	east.createTopic("orders", 1)
	w.check(l.produce(east, "orders", 0, 2))

	func() {
		west.brokers.mu.Lock() // they learn nothing meanwhile
		defer west.brokers.mu.Unlock()
		west.mirror("orders")
		west.createTopic("orders", 1)
		w.check(l.produce(west, "orders", 0, 1))
	}()

	west.run(west.newHost("host"))
	west.status("orders", link.MirrorFailed)
}

// Earlier hosts copied records without storing the id of the mirror topic, and old exports lack it.
func TestMirrorWithoutIDGoesOn(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	east.createTopic("orders", 1)
	w.check((&ledger{}).produce(east, "orders", 0, 3))
	west.mirror("orders")

	h := west.newHost("host")
	m, err := west.store.FindMirror(t.Context(), "orders")
	w.check(err)
	w.check(west.brokers.Know(t.Context(), "orders", m.Revision))
	west.createTopic("orders", 1)
	own, err := h.own.describe(t.Context(), "orders")
	w.check(err)
	source, err := east.client.describe(t.Context(), "orders")
	w.check(err)
	first, err := east.client.readSpans(t.Context(), &source, []kafkasource.Range{{Until: 1}})
	w.check(err)
	w.check((&mirror{h, &host.Job{Mirror: m}}).send(t.Context(), &own, 0, new(int64), first))

	west.run(h)
	w.same("orders")
}
