package main

import (
	"context"

	"github.com/clusterlink-go/clusterlink/internal/compat/kafkasource"
	"github.com/clusterlink-go/clusterlink/store/host/hosttest"
)

var _ hosttest.Elector = checked{}

func (c checked) Entries(ctx context.Context, topic string, partition int) (entries []hosttest.Entry, _ error) {
	if info, err := c.Topic(ctx, topic); err != nil || partition >= info.Partitions {
		return nil, err
	}
	records, err := c.records(topic, partition, kafkasource.Committed)
	for _, r := range records {
		entries = append(entries, hosttest.Entry{Offset: r.Offset, Record: string(r.Value)})
	}
	return entries, err
}

func (c checked) DeleteRecords(ctx context.Context, topic string, partition int, before int64) error {
	t := c.lock(topic)
	defer t.Unlock()
	if err := t.gate.AdmitProducer(ctx, c.links, topic); err != nil {
		return err
	}
	t.partitions[partition].advance(before, 0)
	return nil
}

func (c checked) ElectUnclean(_ context.Context, topic string, partition int, end int64) error {
	t := c.lock(topic)
	defer t.Unlock()
	t.partitions[partition].truncate(end)
	t.partitions[partition].leading = false
	return nil
}
