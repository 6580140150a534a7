package scale_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// latency returns the mean time of a call, if that many callers each make three.
func latency(w *world, callers int, call func(topic string) error) time.Duration {
	topics := w.names["link0"][:callers]
	began := time.Now()
	inParallel(callers, topics, func(topic string) {
		for range 3 {
			if err := call(topic); err != nil {
				w.t.Error(err)
			}
		}
	})
	return time.Since(began) / 3
}

func TestReadsOfBrokersAreShared(t *testing.T) {
	s := regions(1, 1000)
	s.connections = 4
	inWorld(t, s, func(t *testing.T, w *world) {
		check := func(topic string) error {
			job, _ := w.west.jobs.Load(topic)
			return job.(*host.Job).Check(t.Context())
		}
		find := func(s *site) func(string) error {
			return func(topic string) error {
				if _, err := s.cluster.FindMirror(t.Context(), topic); !errors.Is(err, store.ErrMirrorNotFound) {
					return err
				}
				return nil
			}
		}

		atMost(t, "Check alone", latency(w, 1, check), 3*time.Millisecond)
		atMost(t, "Check of 1000 topics at a time", latency(w, 1000, check), 25*time.Millisecond)
		atMost(t, "FindMirror of 1000 ordinary topics at a time", latency(w, 1000, find(w.east)), 25*time.Millisecond)
		w.stop(link.Failover, 1)
		atMost(t, "FindMirror of 1000 STOPPED topics at a time", latency(w, 1000, find(w.west)), 40*time.Millisecond)
	})
}

// Lists are scans, which can't be shared. 2000 at a time would keep two connections busy for 5 seconds.
func TestMembershipOutlastsAFloodOfReads(t *testing.T) {
	s := regions(1, 1)
	s.connections, s.storeTrip = 2, 5*time.Millisecond
	inWorld(t, s, func(t *testing.T, w *world) {
		var readers sync.WaitGroup
		for range 2000 {
			readers.Go(func() {
				if _, err := w.west.cluster.ListLinks(context.Background(), store.PageQuery{}); err != nil {
					t.Error(err)
				}
			})
		}
		readers.Wait()

		time.Sleep(5 * time.Second)
		if fetches, err := w.west.fetches.Load(), w.west.monitor.Status().Err(); fetches != 1 || err != nil {
			t.Errorf("the topic was fetched %d times, and the status has %v", fetches, err)
		}
	})
}

func TestFailoverAndPromotionOfAllTopics(t *testing.T) {
	topics := many(*manyTopics)
	for _, verb := range []link.Verb{link.Failover, link.Promote} {
		for _, s := range []setting{regions(1, topics), regions(topics/10, 10)} {
			inWorld(t, s, func(t *testing.T, w *world) {
				f := w.stop(verb, 64)
				t.Log(verb, f)
				atMost(t, "until all topics are writable", f.total, 100*time.Millisecond+time.Duration(topics)*100*time.Microsecond)
				atMost(t, "until the first topic is writable", f.first, 50*time.Millisecond)
				atMost(t, "commits for each topic", f.commits, 0.25)
				atMost(t, "calls of the peer for each topic", f.peer, 0.01)
			})
		}
	}
}

func TestCreationOfAllTopics(t *testing.T) {
	s := regions(1, many(*manyTopics))
	s.unmirrored = true
	inWorld(t, s, func(t *testing.T, w *world) {
		f := w.createAll(512)
		t.Log(f)
		atMost(t, "until 512 callers have created all topics", f.total, 200*time.Millisecond+time.Duration(s.topics)*230*time.Microsecond)
	})
}
