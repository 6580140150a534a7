package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// broker has the topics of the cluster. It implements [host.DataPlane] and [store.Topics].
type broker struct {
	links   *store.Cluster
	network *network

	mu     sync.Mutex
	topics map[string][]string // records
}

// Segment is the end of a topic's log.
type Segment struct {
	Topic   store.TopicInfo
	Records []string
}

func (b *broker) read(topic string, from int64) Segment {
	b.mu.Lock()
	defer b.mu.Unlock()

	records, exists := b.topics[topic]
	if !exists {
		return Segment{}
	}
	end := int64(len(records))
	return Segment{store.TopicInfo{Exists: true, Partitions: 1, EndOffsets: []int64{end}}, records[min(max(from, 0), end):]}
}

func (b *broker) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	return b.read(name, 0).Topic, nil
}

func (b *broker) produce(ctx context.Context, topic, record string) error {
	b.mu.Lock()
	defer b.mu.Unlock()

	m, err := b.links.FindMirror(ctx, topic)
	switch {
	case errors.Is(err, store.ErrMirrorNotFound): // an ordinary topic
	case err != nil:
		return err
	case !m.Writable():
		return errors.New("mirror topics are read-only")
	}
	b.topics[topic] = append(b.topics[topic], record)
	return nil
}

// change changes the log of a job if that is still due, and returns its end.
func (b *broker) change(ctx context.Context, job *host.Job, edit func([]string) []string) ([]int64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if err := job.Check(ctx); err != nil {
		return nil, err
	}
	records := edit(b.topics[job.Mirror.Topic])
	b.topics[job.Mirror.Topic] = records
	return []int64{int64(len(records))}, nil
}

func (b *broker) Fetch(ctx context.Context, job *host.Job) error {
	_, err := b.Drain(ctx, job)
	return err
}

func (b *broker) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	mirror := b.read(job.Mirror.Topic, 0)
	source, err := b.network.fetch(ctx, &job.Link, job.Mirror.SourceTopic, int64(len(mirror.Records)))
	if err != nil {
		return nil, err
	}

	if err := job.CheckSource(ctx, source.Topic, mirror.Topic); err != nil {
		return nil, err
	}
	if mirror.Topic.Exists && len(source.Records) == 0 {
		return mirror.Topic.EndOffsets, nil
	}
	return b.change(ctx, job, func(records []string) []string { return append(records, source.Records...) })
}

// PrefixOfSource compares the whole logs, because their records have neither timestamps nor epochs.
func (b *broker) PrefixOfSource(ctx context.Context, job *host.Job) (bool, error) {
	own := b.read(job.Mirror.Topic, 0).Records
	source, err := b.network.fetch(ctx, &job.Link, job.Mirror.SourceTopic, 0)
	if err != nil {
		return false, err
	}
	return slices.Equal(own, source.Records[:min(len(own), len(source.Records))]), nil
}

func (b *broker) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	return b.change(ctx, job, slices.Clip)
}

func (b *broker) Fence(ctx context.Context, job *host.Job) error {
	_, err := b.change(ctx, job, slices.Clip) // a producer that gets the lock after this sees the fence
	return err
}

func (b *broker) Truncate(ctx context.Context, job *host.Job) (string, error) {
	if len(job.Duty.Offsets) != 1 {
		return "", fmt.Errorf("the other cluster's topic has %d partitions instead of one", len(job.Duty.Offsets))
	}

	_, err := b.change(ctx, job, func(records []string) []string {
		return slices.Clone(records[:min(int64(len(records)), job.Duty.Offsets[0])])
	})
	return "", err
}
