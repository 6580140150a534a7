package controlplane

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// Broker stands for your brokers, and implements work.Brokers. Each topic has one partition, in memory.
type Broker struct {
	Table *Table
	Other *Broker // stands for a Kafka client of the other cluster

	mu   sync.Mutex
	logs map[string]topicLog
}

type topicLog struct {
	revision int64
	records  []string
}

// change changes a log, unless the log has seen a later revision of its topic. It returns the ends of the log.
func (b *Broker) change(t fsm.Topic, edit func(records []string) []string) ([]int64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	log := b.logs[t.Name]
	if t.Revision < log.revision {
		return nil, fmt.Errorf("revision %d of topic %q is outdated", t.Revision, t.Name)
	}
	if b.logs == nil {
		b.logs = map[string]topicLog{}
	}
	log = topicLog{revision: t.Revision, records: edit(log.records)}
	b.logs[t.Name] = log
	return []int64{int64(len(log.records))}, nil
}

// Produce appends a producer's record. If the topic is fenced after LoadTopic, change rejects the old revision.
func (b *Broker) Produce(ctx context.Context, topic, record string) error {
	t, err := b.Table.LoadTopic(ctx, topic)
	if err != nil {
		return err
	}
	if !fsm.Writable(t.State.Status) {
		return fmt.Errorf("topic %q is %s, and not writable", topic, t.State.Status)
	}

	_, err = b.change(t, func(records []string) []string { return append(records, record) })
	return err
}

// Records returns the records of a topic.
func (b *Broker) Records(topic string) []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.logs[topic].records)
}

// Fetch finds no loss, because no log removes old records.
func (b *Broker) Fetch(_ context.Context, t fsm.Topic) (caughtUp bool, _ link.LossKind, err error) {
	copied := len(b.Records(t.Name)) // before the source is read, because another Fetch may run beside this one
	source := b.Other.Records(t.Source)
	if len(source) < copied {
		return false, "", work.Failed(link.MirrorUnexpectedTruncation)
	}

	_, err = b.change(t, func(records []string) []string { return append(records, source[min(len(records), len(source)):]...) })
	return err == nil, "", err
}

func (b *Broker) Truncate(_ context.Context, t fsm.Topic, offsets []int64) error {
	_, err := b.change(t, func(records []string) []string { return records[:min(int(offsets[0]), len(records))] })
	return err
}

// A single broker without consumer groups and topic configs only has to note the revision in the other methods.

func (b *Broker) SyncMetadata(_ context.Context, t fsm.Topic) error {
	_, err := b.change(t, unchanged)
	return err
}

func (b *Broker) Describe(_ context.Context, t fsm.Topic) (ends []int64, groupsIdle bool, err error) {
	ends, err = b.change(t, unchanged)
	return ends, true, err
}

func (b *Broker) StopMirroring(_ context.Context, t fsm.Topic) ([]int64, error) {
	return b.change(t, unchanged)
}

func (b *Broker) Fence(_ context.Context, t fsm.Topic) error {
	_, err := b.change(t, unchanged)
	return err
}

func unchanged(records []string) []string { return records }
