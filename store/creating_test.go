package store_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// lockedTopics are the topics of a server that creates them for the first record of a producer.
type lockedTopics struct {
	lock    chan struct{} // virtual time does not pass while a goroutine waits for a mutex
	latency time.Duration
	exists  map[string]bool
}

func newLockedTopics(latency time.Duration) *lockedTopics {
	return &lockedTopics{lock: make(chan struct{}, 1), latency: latency, exists: map[string]bool{}}
}

func (l *lockedTopics) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	l.lock <- struct{}{}
	exists := l.exists[name]
	<-l.lock

	time.Sleep(l.latency)
	return store.TopicInfo{Exists: exists, Partitions: 1}, nil
}

// produce reports whether a record was accepted.
func (l *lockedTopics) produce(c *store.Cluster, topic string) bool {
	l.lock <- struct{}{}
	defer func() { <-l.lock }()

	_, err := c.FindMirror(context.Background(), topic)
	time.Sleep(l.latency)
	l.exists[topic] = errors.Is(err, store.ErrMirrorNotFound)
	return l.exists[topic]
}

// Whenever a producer arrives during the creation of a mirror topic, exactly one of them succeeds.
func TestCreateRace(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		topics := newLockedTopics(2 * time.Millisecond)
		changed := func(ctx context.Context, e store.WatchEvent) { _, _ = topics.Topic(ctx, e.Topic) }
		s := newBatchScene(t, 0, store.Options{Topics: topics, Changed: changed})
		s.backend.latency.Store(int64(2 * time.Millisecond))

		producerWins := 0
		const rounds = 60
		for i := range rounds {
			topic := fmt.Sprint("t", i)
			var produced bool
			var producer sync.WaitGroup
			producer.Go(func() {
				time.Sleep(time.Duration(i) * time.Millisecond / 3)
				produced = topics.produce(s.Cluster, topic)
			})
			_, err := s.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
			producer.Wait()

			if produced && !errors.Is(err, store.ErrTopicExists) || !produced && err != nil {
				t.Errorf("round %d: the record was accepted: %t; the mirror topic: %v", i, produced, err)
			}
			if produced {
				producerWins++
			}
		}
		if producerWins == 0 || producerWins == rounds {
			t.Errorf("the producer won %d of %d races", producerWins, rounds)
		}
	})
}

func TestPollingDoesNotPreventACreation(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 0, store.Options{Topics: newLockedTopics(50 * time.Millisecond)})
		var creator sync.WaitGroup
		defer creator.Wait()
		creator.Go(func() {
			if _, err := s.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); err != nil {
				t.Error(err)
			}
		})

		err := store.ErrMirrorNotFound
		for n := 0; n < 10_000 && errors.Is(err, store.ErrMirrorNotFound); n++ {
			time.Sleep(time.Millisecond)
			_, err = s.FindMirror(t.Context(), "T")
		}
		if err != nil {
			t.Error(err)
		}
	})
}

func TestProducerIsRefusedWhileACreationHangs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 0, store.Options{Topics: newLockedTopics(0)})
		s.backend.replaceCommit(hangingCommit)
		ctx, cancel := context.WithCancel(t.Context())
		var creator sync.WaitGroup
		creator.Go(func() { _, _ = s.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil) })
		time.Sleep(time.Second)

		_, err := s.FindMirror(t.Context(), "T")
		if !errors.Is(err, store.ErrNotYet) {
			t.Errorf("got %v, want ErrNotYet", err)
		}
		_, err = s.FindMirror(t.Context(), "other")
		matches(t, err, store.ErrMirrorNotFound)

		cancel()
		creator.Wait()
		_, err = s.FindMirror(t.Context(), "T")
		matches(t, err, store.ErrMirrorNotFound)
	})
}
