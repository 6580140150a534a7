package host_test

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// unmount takes the log of t away, and returns the function that brings it back.
func (s *copying) unmount() (mount func()) {
	var volume fakeplane.Topic
	s.must(s.edit("t", func(t *fakeplane.Topic) {
		volume = *t
		t.Delete()
	})())
	return func() { s.must(s.edit("t", func(t *fakeplane.Topic) { *t = volume })()) }
}

func (s *copying) missesLog() bool {
	return slices.ContainsFunc(s.host.Monitor().Status().Failures, func(f host.Failure) bool {
		return f.Link == "dr" && f.Topic == "t" && errors.Is(f.Err, host.ErrLogMissing)
	})
}

func TestAMissingLogOfATopicWithoutADutyIsAnAlarm(t *testing.T) {
	// Each returns the server whose topic then has no duty.
	for name, prepare := range map[string]func(east, west *copying) *copying{
		"a paused topic":         func(_, west *copying) *copying { west.complete(link.Pause); return west },
		"a paused link":          func(_, west *copying) *copying { west.alterLink("cluster.link.paused", "true"); return west },
		"a paused former source": func(east, west *copying) *copying { west.complete(link.ReverseAndPause); return east },
	} {
		for when, restarts := range map[string]bool{"under a running server": false, "at the start": true} {
			bubbleRun(t, name+", "+when, func(t *testing.T) {
				s := prepare(newMirrored(t, nil))
				time.Sleep(5 * time.Minute)
				s.must(s.health())
				before := s.mirror("t")

				mount := s.unmount()
				if restarts {
					s.restart()
				}
				s.await("the alarm begins", 40*time.Second, s.missesLog)
				time.Sleep(10 * time.Minute)
				if status := s.host.Monitor().Status(); len(status.Failures) != 1 || !s.missesLog() || status.Liveness() != nil {
					t.Errorf("the failures are %v, and the liveness is %v", status.Failures, status.Liveness())
				}

				mount()
				s.await("the alarm ends", 40*time.Second, func() bool { return s.health() == nil })
				if now := s.mirror("t"); now.Revision != before.Revision {
					t.Errorf("the topic has changed from %+v to %+v", before, now)
				}
			})
		}
	}

	forEachMissingLogRule(t, "an own data plane", func(t *testing.T, _, west *logServer) {
		west.alterAndWait(link.Pause)
		mount := west.unmount()
		time.Sleep(time.Minute)
		if err := west.monitor.Status().Err(); !errors.Is(err, host.ErrLogMissing) {
			t.Errorf("the health is %v", err)
		}
		mount()
		west.wantShown(link.MirrorPaused, "")
	})
}

func TestWhatIsNoAlarmForAPausedTopic(t *testing.T) {
	for name, happen := range map[string]func(east, west *copying){
		"a log that was never created": func(east, west *copying) {
			east.produce("new", 0, "a")
			west.stop()
			west.createMirrors("new")
			west.alter(link.Pause, "new")
			west.start()
		},
		"a deletion": func(_, west *copying) {
			west.unmount()
			time.Sleep(time.Minute)
			west.must(west.Delete(west.t.Context(), "t", func() error { return nil }))
		},
		"a forced deletion of the link": func(_, west *copying) {
			west.unmount()
			time.Sleep(time.Minute)
			west.must(west.host.Cluster().DeleteLink(asAdmin(west.t.Context()), "dr", &store.DeleteLinkOptions{Force: true}))
		},
		"a log that is away for seconds": func(_, west *copying) {
			looked := make(chan struct{}, 1)
			west.setHook(func(context.Context, string, string) error {
				west.setHook(nil)
				looked <- struct{}{}
				return nil
			})
			mount := west.unmount()
			<-looked
			time.Sleep(4 * time.Second)
			mount()
		},
		"a description that panics": func(_, west *copying) {
			west.setHook(func(context.Context, string, string) error { panic("a fault of the log") })
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, nil)
			west.complete(link.Pause)
			happen(east, west)
			for range 120 {
				time.Sleep(time.Second)
				west.must(west.health())
			}
		})
	}
}

func TestPausedTopicsAreDescribedAtALimitedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		topics := numberedTopics("t", 200)
		for _, topic := range topics {
			east.produce(topic, 0, "a")
		}
		west.createMirrors(topics...)
		time.Sleep(10 * time.Second)
		west.alterLink("cluster.link.paused", "true")
		settle()

		var calls atomic.Int64
		west.setHook(func(context.Context, string, string) error { calls.Add(1); return nil })
		var total, most int64
		for range 340 {
			time.Sleep(time.Second)
			n := calls.Swap(0)
			total, most = total+n, max(most, n)
		}
		if total < 1800 || total > 2200 || most > 51 {
			t.Errorf("the log has got %d calls, and %d in one second; want about 10 for each topic, and 50", total, most)
		}
	})
}
