package controlplane

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// This file has what brokers do without any link: for producers, consumers, administrators and their own upkeep.

// Produce appends a producer's record. t is the row that the broker has read, perhaps from a cache. If the topic has
// been fenced since, change rejects the old revision (B4).
func (b *Broker) Produce(_ context.Context, t fsm.Topic, partition int, key, value string) error {
	if err := checkWritable(t); err != nil {
		return err
	}
	return b.changePartition(t, partition, func(p *Partition) {
		p.Records = append(p.Records, Record{Offset: p.End, Key: key, Value: value})
		p.HasBegun = true
		p.setEnd(p.End + 1)
	})
}

// Commit stores a consumer offset. It raises the log's revision, so that no late SyncMetadata overwrites it (B5).
func (b *Broker) Commit(_ context.Context, t fsm.Topic, group string, partition int, offset int64) error {
	return b.changePartition(t, partition, func(p *Partition) { p.Offsets[group] = offset })
}

// SetGroupActive notes whether a consumer group of a topic has a member.
func (b *Broker) SetGroupActive(_ context.Context, topic, group string, isActive bool) error {
	b.mu.Lock()
	defer b.mu.Unlock()

	groups := slices.DeleteFunc(b.activeGroups[topic], func(g string) bool { return g == group })
	if isActive {
		groups = append(groups, group)
	}
	b.activeGroups[topic] = groups
	return nil
}

// Read returns the values of the replicated records, by partition and offset. A missing log has no partition.
func (b *Broker) Read(_ context.Context, topic string) ([]map[int64]string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	var partitions []map[int64]string
	for _, p := range b.log(topic).Partitions {
		values := map[int64]string{}
		for _, r := range p.between(0, p.HighWatermark) {
			values[r.Offset] = r.Value
		}
		partitions = append(partitions, values)
	}
	return partitions, nil
}

// Offsets returns the consumer offsets of a group, by partition.
func (b *Broker) Offsets(_ context.Context, topic, group string) (map[int]int64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	offsets := map[int]int64{}
	for i, p := range b.log(topic).Partitions {
		if offset, ok := p.Offsets[group]; ok {
			offsets[i] = offset
		}
	}
	return offsets, nil
}

// Configs returns the configs of a topic.
func (b *Broker) Configs(_ context.Context, topic string) (map[string]string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.log(topic).Configs), nil
}

// SetConfig sets a config of a topic.
func (b *Broker) SetConfig(_ context.Context, t fsm.Topic, key, value string) error {
	return b.changeExisting(t, func(log *Log) { log.Configs[key] = value })
}

// AddPartition adds a partition to a writable topic. A mirror topic gets its partitions from its source.
func (b *Broker) AddPartition(_ context.Context, t fsm.Topic) error {
	if err := checkWritable(t); err != nil {
		return err
	}
	return b.changeExisting(t, func(log *Log) { log.grow(len(log.Partitions) + 1) })
}

// Deny forbids a link to read a topic.
func (b *Broker) Deny(_ context.Context, linkName, topic string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.Denied[linkName] = append(b.Denied[linkName], topic)
	return nil
}

// DeleteRecords removes the replicated records before an offset, as retention does.
func (b *Broker) DeleteRecords(_ context.Context, t fsm.Topic, partition int, before int64) error {
	return b.changePartition(t, partition, func(p *Partition) {
		p.Start = max(p.Start, min(before, p.HighWatermark))
		p.Records = p.between(p.Start, p.End)
	})
}

// Compact removes the records that a later one has replaced, and the tombstones.
func (b *Broker) Compact(_ context.Context, t fsm.Topic) error {
	return b.changeExisting(t, func(log *Log) {
		for _, p := range log.Partitions {
			p.compact()
		}
	})
}

// SetHealth stands for your replication, which finds out that brokers are slow, gone or back.
func (b *Broker) SetHealth(topic string, partition int, health Health) error {
	b.mu.Lock()
	defer b.mu.Unlock()

	return editPartition(b.log(topic), partition, func(p *Partition) {
		p.health = health
		p.setEnd(p.End) // replicas that are back catch up
	})
}

func (b *Broker) changeExisting(t fsm.Topic, edit func(*Log)) error {
	return b.change(t, func(log *Log) error {
		if !log.exists() {
			return errNoLog
		}
		edit(log)
		return nil
	})
}

func (b *Broker) changePartition(t fsm.Topic, partition int, edit func(*Partition)) error {
	return b.change(t, func(log *Log) error { return editPartition(log, partition, edit) })
}

func editPartition(log *Log, partition int, edit func(*Partition)) error {
	if partition < 0 || partition >= len(log.Partitions) {
		return fmt.Errorf("the topic has no partition %d", partition)
	}
	edit(log.Partitions[partition])
	return nil
}

func checkWritable(t fsm.Topic) error {
	if !fsm.Writable(t.State.Status) {
		return fmt.Errorf("topic %q is %s, and not writable", t.Name, t.State.Status)
	}
	return nil
}
