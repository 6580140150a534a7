package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// fillSample creates three topics whose logs are like those in production.
func fillSample(ctx context.Context, bootstrap string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	c, err := kafkasource.Connect(kgo.SeedBrokers(bootstrap), kgo.ProducerBatchCompression(kgo.ZstdCompression()),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.UnknownTopicRetries(-1))
	if err != nil {
		return err
	}
	defer c.Close()

	if err := fillCustomers(ctx, c); err != nil {
		return err
	}
	if err := fillOrders(ctx, c); err != nil {
		return err
	}
	if err := fillPayments(ctx, c, bootstrap); err != nil {
		return err
	}
	return awaitCleaning(ctx, c, "customers")
}

func sampleRecords(topic string, n int) []*kgo.Record {
	records := make([]*kgo.Record, n)
	for i := range records {
		records[i] = &kgo.Record{
			Topic: topic, Key: fmt.Appendf(nil, "key-%d", i), Value: fmt.Appendf(nil, `{"topic":%q,"number":%d}`, topic, i),
			Headers: []kgo.RecordHeader{{Key: "content-type", Value: []byte("application/json")}},
		}
	}
	return records
}

// fillOrders leaves logs that don't begin at 0.
func fillOrders(ctx context.Context, c *kafkasource.Cluster) error {
	if _, err := c.Admin.CreateTopic(ctx, 3, 1, nil, "orders"); err != nil {
		return err
	}
	if err := c.Client.ProduceSync(ctx, sampleRecords("orders", 90_000)...).FirstErr(); err != nil {
		return err
	}

	var starts kadm.Offsets
	for p := range int32(3) {
		starts.AddOffset("orders", p, 1000, -1)
	}
	deleted, err := c.Admin.DeleteRecords(ctx, starts)
	return errors.Join(err, deleted.Error())
}

// fillPayments aborts each third transaction. The broker sets the timestamps.
func fillPayments(ctx context.Context, c *kafkasource.Cluster, bootstrap string) error {
	if _, err := c.Admin.CreateTopic(ctx, 2, 1, map[string]*string{"message.timestamp.type": new("LogAppendTime")}, "payments"); err != nil {
		return err
	}
	producer, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.TransactionalID("sample"), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
		kgo.UnknownTopicRetries(-1), kgo.MetadataMinAge(50*time.Millisecond), kgo.RequestRetries(200), kgo.RetryTimeout(time.Minute))
	if err != nil {
		return err
	}
	defer producer.Close()

	for i := range 9 {
		if err := producer.BeginTransaction(); err != nil {
			return err
		}
		if err := producer.ProduceSync(ctx, sampleRecords("payments", 100)...).FirstErr(); err != nil {
			return err
		}
		if err := producer.EndTransaction(ctx, i%3 != 1); err != nil {
			return err
		}
	}
	return nil
}

// fillCustomers writes each key twice, the second time half of them with tombstones.
func fillCustomers(ctx context.Context, c *kafkasource.Cluster) error {
	configs := map[string]*string{"cleanup.policy": new("compact"), "segment.ms": new("1000"), "min.cleanable.dirty.ratio": new("0")}
	if _, err := c.Admin.CreateTopic(ctx, 1, 1, configs, "customers"); err != nil {
		return err
	}

	records := append(sampleRecords("customers", 1000), sampleRecords("customers", 1000)...)
	for i, r := range records {
		r.Timestamp = time.Now().Add(-time.Minute)
		if i >= 1500 {
			r.Value = nil
		}
	}
	if err := c.Client.ProduceSync(ctx, records...).FirstErr(); err != nil {
		return err
	}
	return c.Client.ProduceSync(ctx, sampleRecords("customers", 1)...).FirstErr() // begins a segment, so the old one is cleaned
}

// awaitCleaning returns when the first partition of a topic has a gap.
func awaitCleaning(ctx context.Context, c *kafkasource.Cluster, name string) error {
	for cleaned := false; !cleaned; time.Sleep(100 * time.Millisecond) {
		t, err := c.Describe(ctx, name, nil)
		if err != nil {
			return fmt.Errorf("waiting for the cleaner: %w", err)
		}
		err = c.ReadRanges(ctx, kafkasource.Everything, &t, []kafkasource.Range{{Until: 1}}, func(_ kafkasource.Range, chunk *host.Chunk) error {
			cleaned = chunk.Entries[0].Offset > 0 || chunk.Entries[0].Sparse
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
