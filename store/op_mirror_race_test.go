package store_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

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
	synctest.Test(t, func(t *testing.T) {
		topics := newLockedTopics(2 * time.Millisecond)
		changed := func(ctx context.Context, e store.WatchEvent) { _, _ = topics.Topic(ctx, e.Topic) }
		s := newBatchScene(t, 0, store.Options{Topics: topics, Changed: changed})
		s.backend.setLatency(2 * time.Millisecond)

		producerWins := 0
		const rounds = 60
		for i := range rounds {
			topic := fmt.Sprint("t", i)
			var produced bool
			var producer sync.WaitGroup
			producer.Go(func() {
				time.Sleep(time.Duration(i) * time.Millisecond / 3)
				produced = topics.produce(s.cluster, topic)
			})
			_, err := s.cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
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
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 0, store.Options{Topics: newLockedTopics(50 * time.Millisecond)})
		var creator sync.WaitGroup
		defer creator.Wait()
		creator.Go(func() {
			if _, err := s.cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); err != nil {
				t.Error(err)
			}
		})

		err := store.ErrMirrorNotFound
		for n := 0; n < 10_000 && errors.Is(err, store.ErrMirrorNotFound); n++ {
			time.Sleep(time.Millisecond)
			_, err = s.cluster.FindMirror(t.Context(), "T")
		}
		if err != nil {
			t.Error(err)
		}
	})
}

func TestProducerIsRefusedWhileACreationHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBatchScene(t, 0, store.Options{Topics: newLockedTopics(0)})
		s.backend.replaceTopicCommits(hangingCommit)
		ctx, cancel := context.WithCancel(t.Context())
		var creator sync.WaitGroup
		creator.Go(func() { _, _ = s.cluster.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil) })
		time.Sleep(time.Second)

		_, err := s.cluster.FindMirror(t.Context(), "T")
		if !errors.Is(err, store.ErrNotYet) {
			t.Errorf("got %v, want ErrNotYet", err)
		}
		_, err = s.cluster.FindMirror(t.Context(), "other")
		matches(t, err, store.ErrMirrorNotFound)

		cancel()
		creator.Wait()
		_, err = s.cluster.FindMirror(t.Context(), "T")
		matches(t, err, store.ErrMirrorNotFound)
	})
}

type topicsFunc func(context.Context, string) (store.TopicInfo, error)

func (f topicsFunc) Topic(ctx context.Context, name string) (store.TopicInfo, error) {
	return f(ctx, name)
}

// A host whose mirror topics are known only to the store looks them up there.
func TestTopicsMayCallFindMirror(t *testing.T) {
	for name, c := range map[string]struct {
		context func(context.Context) context.Context
		waits   time.Duration
	}{
		"with its context":    {context.WithoutCancel, 0},
		"without its context": {func(context.Context) context.Context { return context.Background() }, 100 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var cluster *store.Cluster
				cluster = withSlowPeer(t, 0, topicsFunc(func(ctx context.Context, name string) (store.TopicInfo, error) {
					_, err := cluster.FindMirror(c.context(ctx), name)
					if errors.Is(err, store.ErrMirrorNotFound) {
						return store.TopicInfo{}, nil
					}
					return store.TopicInfo{Exists: err == nil}, err
				}))

				begin := time.Now()
				_, err := cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
				if waited := time.Since(begin); err != nil || waited != c.waits {
					t.Errorf("after %v: %v", waited, err)
				}
			})
		})
	}
}

// withSlowPeer returns a cluster with the link L to a cluster that is reached after some time.
func withSlowPeer(t *testing.T, latency time.Duration, topics store.Topics) *store.Cluster {
	t.Helper()
	b, err := store.New("b", newBackend(), nil)
	if err != nil {
		t.Fatal(err)
	}
	a, err := store.New("a", newBackend(), &store.Options{Topics: topics, Dialer: dialFunc(func(store.Link) (store.Peer, error) {
		time.Sleep(latency)
		return b, nil
	})})
	if err == nil {
		_, err = a.CreateLink(t.Context(), "L", fromB(), &store.CreateLinkOptions{SkipRemote: true})
	}
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// Clients keep asking for a topic that does not exist yet, under the lock that Topics takes, and at some time a
// producer comes. The clients neither prevent the creation nor keep the lock, and the race stays closed.
func TestClientsOfAComingMirror(t *testing.T) {
	producerWins := 0
	const rounds = 120
	for round := range rounds {
		synctest.Test(t, func(t *testing.T) {
			topics := newLockedTopics(time.Duration(round%4) * 5 * time.Millisecond)
			c := withSlowPeer(t, 40*time.Millisecond, topics)

			ctx, stop := context.WithCancel(t.Context())
			var others sync.WaitGroup
			var longest time.Duration
			for client := range 1 + round%3 {
				others.Go(func() {
					for ctx.Err() == nil {
						topics.lock <- struct{}{}
						begin := time.Now()
						_, _ = c.FindMirror(ctx, "T")
						longest = max(longest, time.Since(begin))
						time.Sleep(2 * time.Millisecond)
						<-topics.lock
						time.Sleep(time.Duration(client+round%7) * time.Millisecond)
					}
				})
			}
			var produced bool
			others.Go(func() {
				time.Sleep(time.Duration(round) * time.Millisecond)
				produced = topics.produce(c, "T")
			})
			_, err := c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
			stop()
			others.Wait()

			if produced && !errors.Is(err, store.ErrTopicExists) || !produced && err != nil {
				t.Errorf("round %d: the record was accepted: %t; the mirror topic: %v", round, produced, err)
			}
			if longest > 100*time.Millisecond {
				t.Errorf("round %d: FindMirror kept the lock for %v", round, longest)
			}
			if produced {
				producerWins++
			}
		})
	}
	if producerWins == 0 || producerWins == rounds {
		t.Errorf("the producer won %d of %d races", producerWins, rounds)
	}
}
