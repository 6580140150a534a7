package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// broker has the topics of the cluster. It implements [host.Server].
type broker struct {
	links   *store.Cluster
	network *network

	mu   sync.Mutex
	logs map[string]*partition // by topic
}

// partition is the log of a topic.
type partition struct {
	topicID string
	start   int64
	records []string // also those below the start, so that an offset is an index
}

func newBroker(password string) *broker {
	b := &broker{logs: map[string]*partition{}}
	b.network = newNetwork(b, password)
	return b
}

// create returns the log of a topic, and creates it if it is missing. It needs the lock.
func (b *broker) create(topic string) *partition {
	if b.logs[topic] == nil {
		b.logs[topic] = &partition{topicID: rand.Text()}
	}
	return b.logs[topic]
}

// Segment is the end of a topic's log.
type Segment struct {
	Topic   store.TopicInfo
	Records []string
}

func (b *broker) read(topic string, from int64) Segment {
	b.mu.Lock()
	defer b.mu.Unlock()

	p := b.logs[topic]
	if p == nil {
		return Segment{}
	}
	end := int64(len(p.records))
	info := store.TopicInfo{Exists: true, ID: p.topicID, Partitions: 1, StartOffsets: []int64{p.start}, EndOffsets: []int64{end}}
	return Segment{info, p.records[min(max(from, 0), end):]}
}

// consume returns the records of a topic from its start on.
func (b *broker) consume(topic string) []string {
	all := b.read(topic, 0)
	if !all.Topic.Exists {
		return nil
	}
	return all.Records[all.Topic.StartOffsets[0]:]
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
	p := b.create(topic)
	p.records = append(p.records, record)
	return nil
}

// change changes the log of a job if that is still due, and returns its end.
func (b *broker) change(ctx context.Context, job *host.Job, edit func(*partition)) ([]int64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if err := job.Check(ctx); err != nil {
		return nil, err
	}
	p := b.create(job.Mirror.Topic)
	edit(p)
	return []int64{int64(len(p.records))}, nil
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

	start := job.Positions()[0].Start
	if mirror.Topic.Exists && len(source.Records) == 0 && start <= mirror.Topic.StartOffsets[0] {
		return mirror.Topic.EndOffsets, nil
	}
	return b.change(ctx, job, func(p *partition) {
		if len(p.records) == len(mirror.Records) { // else a late Fetch has copied them
			p.records = append(p.records, source.Records...)
		}
		p.start = max(p.start, start)
	})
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
	return b.change(ctx, job, func(*partition) {})
}

func (b *broker) Fence(ctx context.Context, job *host.Job) error {
	_, err := b.change(ctx, job, func(*partition) {}) // a producer that gets the lock after this sees the fence
	return err
}

func (b *broker) Truncate(ctx context.Context, job *host.Job) (id string, err error) {
	if len(job.Duty.Offsets) != 1 {
		return "", fmt.Errorf("the other cluster's topic has %d partitions instead of one", len(job.Duty.Offsets))
	}

	_, err = b.change(ctx, job, func(p *partition) {
		end := min(int64(len(p.records)), job.Duty.Offsets[0])
		p.start, p.records = min(p.start, end), slices.Clone(p.records[:end])
		id = p.topicID
	})
	return id, err
}

func (b *broker) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	return b.network.peerOf(&l), nil
}

// GroupActive reports false: the consumers of this server have no groups.
func (b *broker) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }

// Tasks says that the topics have no configs to copy. A link that switches on another task shows an error.
func (b *broker) Tasks() *host.Tasks {
	return &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}}
}
