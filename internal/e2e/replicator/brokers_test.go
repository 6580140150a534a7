package replicator

import (
	"context"
	"encoding/binary"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// brokers let kfake ask [Writer]. They learn of each change late.
type brokers struct {
	fake *kfake.Cluster
	// hasty lets hosts report a fence before the brokers know of it.
	hasty bool

	mu      sync.Mutex
	known   kv.Revision
	news    chan struct{} // closed and replaced when known changes
	writers map[string]*atomic.Int64
	links   map[string]string // by mirror topic
	// late returns how late the brokers learn of a change.
	late func(topic string) time.Duration
}

func newBrokers() *brokers {
	return &brokers{
		late: func(string) time.Duration { return 0 },
		news: make(chan struct{}), writers: map[string]*atomic.Int64{}, links: map[string]string{},
	}
}

// setLate may be called while the brokers already follow their store.
func (b *brokers) setLate(late func(topic string) time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.late = late
}

func (b *brokers) delayOf(topic string) time.Duration {
	b.mu.Lock()
	late := b.late
	b.mu.Unlock()
	return late(topic) // it may wait
}

// attach lets the brokers know what they knew before a restart.
func (b *brokers) attach(fake *kfake.Cluster) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fake = fake
	for topic, writer := range b.writers {
		b.guard(topic, writer)
	}
}

// Know implements [Brokers].
func (b *brokers) Know(ctx context.Context, _ string, since kv.Revision) error {
	for !b.hasty {
		b.mu.Lock()
		known, news := b.known, b.news
		b.mu.Unlock()
		if known >= since {
			break
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-news:
		}
	}
	return nil
}

// follow learns what a store says until ctx is done.
func (b *brokers) follow(ctx context.Context, t testing.TB, s *store.Cluster, from kv.Revision) {
	type change struct {
		store.WatchEvent
		known time.Time
	}
	changes := make(chan change, 10_000)
	go func() {
		defer close(changes)
		for e, err := range s.Watch(ctx, from) {
			if err != nil {
				t.Errorf("the brokers no longer learn anything: %v", err)
				return
			}
			changes <- change{e, time.Now().Add(b.delayOf(e.Topic))}
		}
	}()
	for c := range changes {
		time.Sleep(time.Until(c.known))
		b.learn(&c.WatchEvent)
	}
}

// forget makes the brokers confirm no revision until they learn again.
func (b *brokers) forget() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.known = 0
}

func (b *brokers) learn(e *store.WatchEvent) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case e.Kind == store.KindMirror:
		writer := Producers
		if e.NewMirror != nil {
			writer = Writer(e.NewMirror)
		}
		b.links[e.Topic] = e.Link
		b.allow(e.Topic, writer)
	case e.NewLink == nil: // its mirror topics are ordinary ones now
		for topic, l := range b.links {
			if l == e.Link {
				b.allow(topic, Producers)
			}
		}
	}
	b.fake.TopicInfo(e.Topic) // waits for the request that is being handled
	b.known = e.Revision
	close(b.news)
	b.news = make(chan struct{})
}

func (b *brokers) allow(topic string, writer int64) {
	if now := b.writers[topic]; now != nil {
		now.Store(writer)
		return
	}
	now := &atomic.Int64{}
	now.Store(writer)
	b.writers[topic] = now
	b.guard(topic, now)
}

// guard refuses what the present writer of a topic has not written.
func (b *brokers) guard(topic string, now *atomic.Int64) {
	b.fake.Fault(kfake.Fault{
		Keys: []kmsg.Key{kmsg.Produce}, Topic: topic, Err: kerr.PolicyViolation, Count: -1,
		When: func(r kmsg.Request) bool {
			batch := r.(*kmsg.ProduceRequest).Topics[0].Partitions[0].Records
			id := int64(binary.BigEndian.Uint64(batch[43:]))
			if writer := now.Load(); writer != Producers {
				return id != writer
			}
			return id >= MirrorIDs
		},
	})
}
