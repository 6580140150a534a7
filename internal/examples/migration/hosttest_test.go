package main

import (
	"context"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/hosttest"
	"github.com/twmb/franz-go/pkg/kgo"
)

// checked is a server with the methods that package hosttest needs.
type checked struct {
	*front
	other *front
}

func (c checked) LinkConfigs() []string { return []string{"bootstrap.servers", c.address.String()} }

func (c checked) SetCut(cut bool) { c.other.cut.Store(cut) }

func (c checked) CreateTopic(ctx context.Context, topic string) error {
	return c.produce(ctx, topic, 0)
}

func (c checked) SetPartitions(ctx context.Context, topic string, partitions int) error {
	return c.produce(ctx, topic, partitions-1)
}

func (c checked) Produce(ctx context.Context, topic, record string) error {
	return c.ProduceTo(ctx, topic, 0, record)
}

func (c checked) ProduceTo(ctx context.Context, topic string, partition int, record string) error {
	return c.produce(ctx, topic, partition, &kgo.Record{Value: []byte(record), Timestamp: time.Now()})
}

func (c checked) Records(ctx context.Context, topic string) ([]string, error) {
	return c.RecordsOf(ctx, topic, 0)
}

func (c checked) RecordsOf(ctx context.Context, topic string, partition int) (values []string, _ error) {
	if info, err := c.Topic(ctx, topic); err != nil || partition >= info.Partitions {
		return nil, err
	}
	records, err := c.records(topic, partition, kafkasource.Committed)
	for _, r := range records {
		values = append(values, string(r.Value))
	}
	return values, err
}

func (c checked) DeleteTopic(ctx context.Context, topic string) error { return c.delete(ctx, topic) }

func (c checked) Timestamps(_ context.Context, topic string) (stamps []time.Time, _ error) {
	records, err := c.records(topic, 0, kafkasource.Committed)
	for _, r := range records {
		stamps = append(stamps, r.Timestamp)
	}
	return stamps, err
}

func (c checked) StartConsumer(_ context.Context, group, _ string) (stop func(), _ error) {
	return c.join(group), nil
}

var (
	_ hosttest.Consumers   = checked{}
	_ hosttest.Timestamped = checked{}
	_ hosttest.Partitioned = checked{}
	_ hosttest.Deleter     = checked{}
	_ hosttest.Comparer    = checked{}
	_ hosttest.Outages     = checked{}
)

func TestDataPlane(t *testing.T) {
	t.Parallel()
	hosttest.Run(t, func(ctx context.Context, eastLinks, westLinks *store.Cluster) (hosttest.Server, hosttest.Server, error) {
		fronts := map[string]*front{}
		for id, links := range map[string]*store.Cluster{"east": eastLinks, "west": westLinks} {
			s := &server{links: links}
			s.Copier = host.NewCopier(&s.storage, s.sources.Batches)
			s.Bind(links)
			context.AfterFunc(ctx, s.sources.Close)
			var err error
			if fronts[id], err = newFront(ctx, s, id); err != nil {
				return nil, nil, err
			}
		}
		return checked{fronts["east"], fronts["west"]}, checked{fronts["west"], fronts["east"]}, nil
	}, &hosttest.Options{Host: true})
}
