package scale_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// many returns a number of topics, which is smaller in the quick size and under the race detector.
func many(topics int) int {
	if testing.Short() || !testsize.Full() {
		return topics * 3 / 10
	}
	return topics
}

func TestReversalOfAllTopics(t *testing.T) {
	topics := many(*manyTopics)
	inWorld(t, regions(1, topics), func(t *testing.T, w *world) {
		f := w.reverse(1)
		t.Log(f)
		atMost(t, "until all topics are reversed", f.total, 600*time.Millisecond+time.Duration(topics)*350*time.Microsecond)
		atMost(t, "until the first topic is reversed", f.first, time.Second)
		atMost(t, "median time in which a topic is writable nowhere", f.medianGap, 220*time.Millisecond)
		atMost(t, "longest time in which a topic is writable nowhere", f.worstGap, 400*time.Millisecond)
		atMost(t, "calls of the peer for each topic", f.peer, 4.5)
		atMost(t, "commits for each topic", f.commits, 0.8)
		atMost(t, "reads for each topic", f.reads, 2)
	})
}

func TestReversalOfOneTopic(t *testing.T) {
	inWorld(t, regions(1, 1), func(t *testing.T, w *world) {
		f := w.reverse(1)
		t.Log(f)
		atMost(t, "time in which the topic is writable nowhere", f.worstGap, 170*time.Millisecond)
		atMost(t, "calls of the peer", f.peer, 5)
	})
}

func TestReversalOfSeveralLinksWithFourConnections(t *testing.T) {
	s := regions(8, many(250))
	s.connections = 4
	inWorld(t, s, func(t *testing.T, w *world) {
		f := w.reverse(8)
		t.Log(f)
		atMost(t, "until all topics are reversed", f.total, 2*time.Second)
		atMost(t, "longest time in which a topic is writable nowhere", f.worstGap, 600*time.Millisecond)
	})
}

// No request lasts long enough for all topics, so each must go on where the last one ended.
func TestRepeatedRequestGoesOn(t *testing.T) {
	if testing.Short() {
		t.Skip("needs more than one group of topics")
	}
	inWorld(t, regions(1, 1000), func(t *testing.T, w *world) {
		call := store.Call{Operation: link.Operation(link.ReverseAndStart), Link: "link0", Body: []byte(`{"mirror_topic_name_pattern":".*"}`)}
		request := func() (reversed int) {
			ctx, cancel := context.WithTimeout(t.Context(), 240*time.Millisecond)
			defer cancel()
			w.must(w.west.cluster.Do(ctx, call).Err)
			time.Sleep(2 * time.Second)
			return w.east.store.count(link.MirrorActive)
		}
		if first, second := request(), request(); first != 512 || second != 1000 {
			t.Errorf("%d topics are reversed after one request and %d after two, want 512 and 1000", first, second)
		}

		before := w.west.peerCalls.Load()
		request()
		atMost(t, "calls of the peer for topics that have stopped", int(w.west.peerCalls.Load()-before), 0)
	})
}

// narrow has 200 topics, 8 drains at a time, and so a window of 12. Up to 16 more topics make their last report.
func narrow(drain func(*host.Job) error) setting {
	s := regions(1, 200)
	s.concurrency, s.drain = 8, drain
	return s
}

const mostFencedIfNarrow = 12 + 16

func slowDrain(*host.Job) error {
	time.Sleep(time.Second)
	return nil
}

func TestTopicsAreNotFencedLongBeforeTheirDrain(t *testing.T) {
	for _, frontend := range []bool{false, true} {
		t.Run(fmt.Sprint("peer answers before the fence=", frontend), func(t *testing.T) {
			s := narrow(slowDrain)
			s.frontend = frontend
			inWorld(t, s, func(t *testing.T, w *world) {
				f := w.reverse(1)
				t.Log(f)
				atMost(t, "until all topics are reversed", f.total, 55*time.Second) // 400 drains need 50 seconds
				atMost(t, "topics that are writable nowhere", f.mostFenced, mostFencedIfNarrow)
				atMost(t, "longest time in which a topic is writable nowhere", f.worstGap, 5*time.Second)
			})
		})
	}
}

func TestWindowHoldsThroughAnOutageOfThePeer(t *testing.T) {
	for name, c := range map[string]struct {
		fault  func(*site) *atomic.Bool
		lasts  time.Duration
		reason link.TaskErrorCode // of the last topic
	}{
		"down, and the link stays ACTIVE":    {func(s *site) *atomic.Bool { return &s.down }, 30 * time.Second, link.TaskInternalError},
		"down until the link is UNAVAILABLE": {func(s *site) *atomic.Bool { return &s.down }, 7 * time.Minute, link.TaskInternalError},
		"its answers are lost":               {func(s *site) *atomic.Bool { return &s.mute }, 50 * time.Second, ""},
	} {
		if c.lasts > time.Minute && !testsize.Full() {
			continue
		}
		t.Run(name, func(t *testing.T) {
			s := narrow(slowDrain)
			s.topics, s.frontend = 100, true
			inWorld(t, s, func(t *testing.T, w *world) {
				f := w.measureReversal(func() {
					w.request(w.west, link.ReverseAndStart, 1)
					time.Sleep(5 * time.Second)
					c.fault(w.east).Store(true)
					time.Sleep(c.lasts)

					m, err := w.west.cluster.FindMirror(t.Context(), w.names["link0"][99])
					if err != nil || m.State.Transition != c.reason {
						t.Errorf("the last topic shows the reason %q, want %q; %v", m.State.Transition, c.reason, err)
					}
					c.fault(w.east).Store(false)
				})
				t.Log(f)
				atMost(t, "until all topics are reversed", f.total, c.lasts+2*time.Minute)
				atMost(t, "topics that are writable nowhere", f.mostFenced, mostFencedIfNarrow)

				// No reversal ends without an answer, so the fenced topics ask for news every 15 seconds, with four reads.
				asking := float64(f.mostFenced) * c.lasts.Seconds() / 15 * 4 / float64(s.topics)
				atMost(t, "reads for each topic, besides those", f.reads-asking, 60)
			})
		})
	}
}

// The first 20 topics, more than the window has places, can't be drained.
func TestStuckTopicsLeaveTheWindow(t *testing.T) {
	for name, c := range map[string]struct {
		err   error
		after time.Duration
	}{
		"with a reason":    {host.Stalled(link.TaskConsumerGroupInUse, nil), 10 * time.Second},
		"without a reason": {store.ErrNotYet, 3 * time.Minute},
	} {
		if c.after > time.Minute && !testsize.Full() {
			continue
		}
		t.Run(name, func(t *testing.T) {
			var repaired atomic.Bool
			s := narrow(func(job *host.Job) error {
				if job.Mirror.Topic < "link0-topic-000020" && !repaired.Load() {
					return c.err
				}
				return nil
			})
			inWorld(t, s, func(t *testing.T, w *world) {
				w.measureReversal(func() {
					w.request(w.west, link.ReverseAndStart, 1)
					time.Sleep(c.after)
					if got := w.east.store.count(link.MirrorActive); got != 180 {
						t.Errorf("%d topics are reversed, want 180", got)
					}
					repaired.Store(true)
				})
			})
		})
	}
}

func TestStuckLinkDelaysNoOtherReversal(t *testing.T) {
	s := narrow(func(job *host.Job) error {
		if job.Link.Name != "link0" {
			return store.ErrNotYet
		}
		return nil
	})
	s.links, s.topics = 10, 20
	inWorld(t, s, func(t *testing.T, w *world) {
		w.request(w.west, link.ReverseAndStart, 10)
		time.Sleep(2 * time.Second)
		if got := w.east.store.count(link.MirrorActive); got != 20 {
			t.Errorf("%d topics are reversed, want 20", got)
		}
		atMost(t, "fenced topics of the other links", w.east.store.count(link.MirrorPendingMirror)-20, 9*12)
	})
}

func TestRestoreOfAllTopics(t *testing.T) {
	topics := *manyTopics // also with -short: few topics don't fill the batches
	inWorld(t, regions(1, topics), func(t *testing.T, w *world) {
		w.stop(link.Failover, 1)
		f := w.restore()
		t.Log(f)
		atMost(t, "until all topics are restored", f.total, 400*time.Millisecond+time.Duration(topics)*500*time.Microsecond)
		atMost(t, "calls of the peer for each topic", f.peer, 2.5)
		atMost(t, "commits for each topic", f.commits, 0.6)
		atMost(t, "reads for each topic", f.reads, 1.5)
	})
}
