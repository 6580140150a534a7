package host_test

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// wantHealthyFor checks a monitor five times a second.
func wantHealthyFor(t *testing.T, m *host.Monitor, d time.Duration) {
	t.Helper()
	for began := time.Now(); time.Since(began) < d; time.Sleep(200 * time.Millisecond) {
		if err := m.Status().Err(); err != nil {
			t.Fatalf("after %v: %v", time.Since(began), err)
		}
	}
}

// endlessFetch is a server whose Fetch copies once a second until that fails.
type endlessFetch struct{ host.DataPlane }

func (s endlessFetch) Fetch(ctx context.Context, job *host.Job) (err error) {
	for err == nil {
		if err = s.DataPlane.Fetch(ctx, job); err == nil {
			err = sleep.For(ctx, time.Second)
		}
	}
	return err
}

func (s *logServer) failReads(err error) {
	s.with(func() { s.distort = func(*store.TopicInfo) error { return err } })
}

func TestARollingRestartOfTheSourceIsNoAlarm(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fault func(east *logServer, on bool)
		lasts time.Duration
	}{
		"a connection is closed":   {func(s *logServer, on bool) { s.failReads(map[bool]error{true: io.EOF}[on]) }, 1500 * time.Millisecond},
		"a broker does not answer": {func(s *logServer, on bool) { s.failReads(map[bool]error{true: store.ErrPeerUnreachable}[on]) }, 15 * time.Second},
		"a leader is elected":      {func(s *logServer, on bool) { s.with(func() { s.log(1).Leaderless = on }) }, 20 * time.Second},
	} {
		for kind, isEndless := range map[string]bool{"returns": false, "endless": true} {
			bubbleRun(t, name+"/"+kind, func(t *testing.T) {
				east, west := mirroredLogs(t, nil)
				if isEndless {
					west.must(west.stop())
					west.runWith(endlessFetch{west}, &west.opts)
					time.Sleep(10 * time.Second)
				}
				for range testsize.Of(4, 8) {
					east.produce(0, "x=1")
					c.fault(east, true)
					wantHealthyFor(t, west.monitor, c.lasts)
					c.fault(east, false)
					wantHealthyFor(t, west.monitor, 8*time.Second)
				}

				c.fault(east, true)
				time.Sleep(time.Minute)
				if west.monitor.Status().Err() == nil {
					t.Error("a failure of a minute is no alarm")
				}
			})
		}
	}
}

func TestAFailureThatNoRestartExplainsIsAnAlarmAtOnce(t *testing.T) {
	for name, err := range map[string]error{
		"a rejected login": store.ErrPeerRefused,
		"a missing right":  host.Stalled(link.TaskAuthorizationError, errors.New("no right")),
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := mirroredLogs(t, nil)
			east.failReads(err)
			time.Sleep(time.Second)
			if got := west.monitor.Status().Err(); !errors.Is(got, err) {
				t.Errorf("the health is %v", got)
			}
		})
	}
}

func TestTasksThatFailDuringARestartAreNoAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newBrokers(t)
		west.createLink("dr", "east")
		west.createMirrors("a")
		west.run()
		time.Sleep(time.Minute)

		west.on(failing("remote configs", io.EOF))
		wantHealthyFor(t, west.monitor, 20*time.Second)
		time.Sleep(40 * time.Second)
		if err := west.monitor.Status().Err(); !errors.Is(err, io.EOF) {
			t.Errorf("after a minute, the health is %v", err)
		}
	})
}

func TestALongWaitHasAReason(t *testing.T) {
	t.Parallel()
	for kind, c := range map[fsm.DutyKind]struct {
		verb   link.Verb
		status link.MirrorStatus
		reason string
	}{
		fsm.Fetch:       {link.Resume, link.MirrorActive, "the server copies no records"},
		fsm.Drain:       {link.Promote, link.MirrorPendingStopped, "does not copy the last records"},
		fsm.Synchronize: {link.ReverseAndStart, link.MirrorPendingSynchronize, "does not copy the last records"},
		fsm.StopLocally: {link.Failover, link.MirrorPendingStopped, "has not stopped the copying"},
		fsm.Fence:       {link.ReverseAndStart, link.MirrorPendingMirror, "may wait for replicas or an open transaction"},
	} {
		bubbleRun(t, string(kind), func(t *testing.T) {
			var waits atomic.Bool
			hook := func(_ context.Context, job *host.Job) error {
				if waits.Load() && job.Duty.Kind == kind {
					return store.ErrNotYet
				}
				return nil
			}
			east, west := mirroredLogs(t, func(east, west *logServer) { east.hook, west.hook = hook, hook })
			waiter := west
			if kind == fsm.Fence {
				waiter = east
			}
			waits.Store(true)
			west.alterAndWait(c.verb)
			time.Sleep(20 * time.Second)
			for range testsize.Of(10, 30) { // the reason does not come and go
				waiter.wantShown(c.status, c.reason)
				time.Sleep(7 * time.Second)
			}
			if len(west.shown().TransitionErrors) != 1 {
				t.Errorf("the mirror topic shows %+v", west.shown())
			}

			waits.Store(false)
			time.Sleep(time.Minute)
			west.wantShown(map[bool]link.MirrorStatus{true: link.MirrorActive, false: link.MirrorStopped}[kind == fsm.Fetch], "")
		})
	}

	bubbleRun(t, "but not a Drain that copies", func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		west.with(func() {
			west.batch = 1
			west.hook = func(context.Context, *host.Job) error { return store.ErrNotYet }
		})
		for range 500 {
			east.produce(0, "x=1")
		}
		west.alterAndWait(link.Promote)
		time.Sleep(2 * time.Minute)
		if d := west.shown(); d.MirrorStatus != link.MirrorPendingStopped || len(d.TransitionErrors) > 0 {
			t.Errorf("the topic is %s with %+v", d.MirrorStatus, d.TransitionErrors)
		}
	})
}
