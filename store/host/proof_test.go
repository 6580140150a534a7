package host_test

import (
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func (s *logServer) admitsProducers() bool {
	return new(host.Gate).AdmitProducer(s.t.Context(), s.cluster, "t") == nil
}

// hold lets a kind of duty fail with err until release is called.
func (s *logServer) hold(kind fsm.DutyKind, err error) (release func()) {
	s.with(func() {
		s.hook = func(_ context.Context, job *host.Job) error {
			if job.Duty.Kind == kind {
				return err
			}
			return nil
		}
	})
	return func() { s.with(func() { s.hook = nil }) }
}

// A name that both clusters share can lead to a third one, or back to the caller.
func TestOnlyTheOtherClusterReleasesAFence(t *testing.T) {
	for _, answers := range []string{"a stranger", "the cluster itself"} {
		bubbleRun(t, answers, func(t *testing.T) {
			east, west := mirroredLogs(t, nil)
			release := west.hold(fsm.Drain, store.ErrNotYet)
			west.alterAndWait(link.ReverseAndStart)

			wrong := east.cluster
			if answers == "a stranger" {
				var err error
				wrong, err = store.New("north", memstore.New(nil), nil)
				east.must(err)
			}
			east.peer.Store(new(store.Peer(wrong)))
			time.Sleep(time.Minute)
			if east.admitsProducers() {
				t.Fatal("the fence is released")
			}

			east.peer.Store(nil)
			release()
			time.Sleep(2 * time.Minute)
			east.wantShown(link.MirrorActive, "")
		})
	}
}

func TestALostAnswerEndsNoReversalWhoseFenceWasReleased(t *testing.T) {
	for before := range int32(3) {
		bubbleRun(t, strconv.Itoa(int(before)), func(t *testing.T) {
			east, west := mirroredLogs(t, nil)
			release := west.hold(fsm.Drain, store.ErrNotYet)
			west.alterAndWait(link.ReverseAndStart)
			east.must(east.cluster.DeleteLink(asAdmin(t.Context()), "dr", &store.DeleteLinkOptions{Force: true}))

			var questions atomic.Int32
			peer := &fake.Peer{Peer: east.cluster, BeforeTopic: func(context.Context, string) error {
				if questions.Add(1) == before+1 { // this answer is lost
					return store.ErrPeerUnreachable
				}
				return nil
			}}
			west.peer.Store(new(store.Peer(peer)))
			release()
			time.Sleep(time.Minute)
			if !east.admitsProducers() || west.admitsProducers() {
				t.Errorf("east is writable: %v, west: %v", east.admitsProducers(), west.admitsProducers())
			}
		})
	}
}

func TestAReversalShowsWhyTheFenceWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		release := east.hold(fsm.Fence, host.Stalled(link.TaskInvalidRequest, errors.New("a transaction is open")))
		west.alterAndWait(link.ReverseAndStart)
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorPendingSynchronize, "INVALID_REQUEST_ERROR")

		release()
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorStopped, "")
	})
}

func TestANewHostWaitsBeforeItFences(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newBrokers(t)
		east.createLink("dr", "west", "link.mode", "BIDIRECTIONAL")
		west.createLink("dr", "east", append([]string{"link.mode", "BIDIRECTIONAL"}, syncAllGroups...)...)
		west.createMirrors("a")
		east.run()
		west.run()
		_, err := west.cluster.AlterMirror(asAdmin(t.Context()), "dr", "a", link.ReverseAndStart, nil)
		west.must(err)

		const step = 10 * time.Millisecond
		var closed time.Duration
		admits := func(b *broker) bool { return new(host.Gate).AdmitProducer(t.Context(), b.cluster, "a") == nil }
		for range 1000 {
			time.Sleep(step)
			if !admits(east) && !admits(west) {
				closed += step
			}
		}
		if closed > time.Second || !admits(west) {
			t.Errorf("the topic was writable nowhere for %v; west is writable: %v", closed, admits(west))
		}
	})
}

// A mirror topic in a chain can be created before its source has a log.
func TestTheIDOfASourceIsLearntLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogServers(t, nil)
		unknown, err := store.New("east", east.backend, nil)
		east.must(err)
		west.peer.Store(new(store.Peer(unknown)))
		east.produce(0, "a=1")
		west.mirrorAndSettle()
		west.peer.Store(nil)
		west.alterAndWait(link.Failover)

		east.with(func() { east.id = "replaced" })
		if _, err := east.cluster.AlterMirror(asAdmin(t.Context()), "dr", "t", link.TruncateAndRestore, nil); err == nil {
			t.Error("a topic that was never mirrored can be truncated")
		}
	})
}

func TestTheStatusCountsTasksInError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newBrokers(t)
		east.createLink("dr", "west", "link.mode", "BIDIRECTIONAL")
		west.createLink("dr", "east", append([]string{"link.mode", "BIDIRECTIONAL"}, syncAllGroups...)...)
		west.createMirrors("a")
		west.run()
		time.Sleep(time.Minute)
		if n := west.monitor.Status().TasksInError; n != 0 {
			t.Errorf("%d tasks are in error", n)
		}

		east.must(east.cluster.DeleteLink(asAdmin(t.Context()), "dr", nil))
		time.Sleep(2 * time.Minute)
		if n := west.monitor.Status().TasksInError; n != 2 {
			t.Errorf("without the other half, %d tasks are in error, want those of offsets and configs", n)
		}
	})
}
