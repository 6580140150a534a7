package main

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/hosttest"
)

func TestDataPlane(t *testing.T) {
	t.Parallel()
	hosttest.Run(t, func(_ context.Context, eastLinks, westLinks *store.Cluster) (hosttest.Server, hosttest.Server, error) {
		east, west := newBrokers()
		east.use(eastLinks)
		west.use(westLinks)
		return checked{east}, checked{west}, nil
	}, &hosttest.Options{Host: true, Quiet: 150 * time.Millisecond})
}

// checked is a broker with the methods by which package hosttest acts as its clients.
type checked struct{ *broker }

var (
	_ hosttest.Partitioned = checked{}
	_ hosttest.Deleter     = checked{}
	_ hosttest.Consumers   = checked{}
	_ hosttest.Compactor   = checked{} // which is a Trimmer too
)

func (b checked) LinkConfigs() []string { return []string{"bootstrap.servers", b.id + ":9092"} }

func (b checked) CreateTopic(ctx context.Context, topic string) error {
	return b.create(ctx, topic, 1, nil)
}

func (b checked) Produce(ctx context.Context, topic, record string) error {
	return b.ProduceTo(ctx, topic, 0, record)
}

func (b checked) Records(ctx context.Context, topic string) ([]string, error) {
	return b.RecordsOf(ctx, topic, 0)
}

func (b checked) SetPartitions(ctx context.Context, topic string, partitions int) error {
	return b.create(ctx, topic, partitions, nil)
}

func (b checked) ProduceTo(ctx context.Context, topic string, partition int, record string) error {
	return b.produce(ctx, topic, partition, nil, []byte(record))
}

func (b checked) RecordsOf(_ context.Context, topic string, partition int) ([]string, error) {
	values, err := b.log.Values(topic, partition)
	return values, unlessMissing(err)
}

// unlessMissing lets the kit read a mirror topic before its first copy.
func unlessMissing(err error) error {
	if errors.Is(err, memlog.ErrNotFound) {
		return nil
	}
	return err
}

func (b checked) DeleteTopic(ctx context.Context, topic string) error { return b.delete(ctx, topic) }

func (b checked) StartConsumer(_ context.Context, group, _ string) (stop func(), _ error) {
	b.consuming.Store(group, true)
	return func() { b.consuming.Delete(group) }, nil
}

func (b checked) DeleteRecords(ctx context.Context, topic string, partition int, before int64) error {
	return b.Write(ctx, topic, func() error { return b.log.Trim(ctx, topic, partition, before) })
}

func (b checked) Entries(_ context.Context, topic string, partition int) (entries []hosttest.Entry, _ error) {
	err := b.log.WithPartition(topic, partition, func(p *memlog.Partition) {
		for _, r := range p.Records {
			entries = append(entries, hosttest.Entry{Offset: r.Offset, Key: string(r.Key), Record: string(r.Value), Tombstone: r.Value == nil})
		}
	})
	return entries, unlessMissing(err)
}

func (b checked) CreateCompacted(ctx context.Context, topic string, tombstones time.Duration) error {
	ms := strconv.FormatInt(tombstones.Milliseconds(), 10)
	return b.create(ctx, topic, 1, map[string]string{"cleanup.policy": "compact,delete", "delete.retention.ms": ms})
}

func (b checked) ProduceEntry(ctx context.Context, topic string, partition int, e hosttest.Entry) error {
	if e.Tombstone {
		return b.produce(ctx, topic, partition, []byte(e.Key), nil)
	}
	return b.produce(ctx, topic, partition, []byte(e.Key), []byte(e.Record))
}

// Compact compacts a topic as if a year had passed, so that all tombstones go. It must not apply retention.
func (b checked) Compact(ctx context.Context, topic string) error {
	return b.Copier.Compact(ctx, topic, func() error {
		return b.log.WithTopic(topic, func(t *memlog.Topic) { t.Compact(time.Now().AddDate(1, 0, 0)) })
	})
}
