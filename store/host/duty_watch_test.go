package host_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func TestAPauseFreesTheSourceWhileTheMirrorTopicsLogHangs(t *testing.T) {
	bothHangs(t, "Append", func(t *testing.T, isDeaf bool) {
		east, west := newMirrored(t, nil)
		h := newHang(t, isDeaf)
		defer h.end() // before the second process stops
		west.setHook(h.in("Append"))
		west.stop() // the request needs the topic's lock
		east.produce("t", 0, "b")
		west.alter(link.ReverseAndStart, "t")
		west.start()
		time.Sleep(90 * time.Second)
		if east.tryProduce("t", 0, "rejected") == nil {
			t.Fatal("the source is not fenced")
		}

		west.alter(link.Pause, "t")
		west.await("the source admits producers", 5*time.Second, func() bool { return east.tryProduce("t", 0, "c") == nil })
		west.alter(link.Resume, "t")
		time.Sleep(10 * time.Second)
		if waiting := h.waiting.Load(); waiting != 1 {
			t.Errorf("%d appends wait, want one", waiting)
		}

		h.end()
		time.Sleep(20 * time.Second)
		west.wantValues("t", "a", "b", "c")
		west.wantShown("", 0, true)
	})
}

func TestAReversalCanBeGivenUpWhileNoHostOfTheSourceWorks(t *testing.T) {
	bubbleRun(t, "the source's Run has ended", func(t *testing.T) {
		east, west := newMirrored(t, nil)
		east.stop()
		west.alter(link.ReverseAndStart, "t")
		time.Sleep(55 * time.Second)
		if m := west.mirror("t"); m.Status != link.MirrorPendingSynchronize || m.State.Transition != "" {
			t.Errorf("the topic is %s with the reason %q, want a pending one without a reason", m.Status, m.State.Transition)
		}

		for _, wait := range []time.Duration{10 * time.Second, 5 * time.Minute} {
			time.Sleep(wait)
			if text := west.mirror("t").Reason.ErrorMessage; !strings.Contains(text, "the other cluster does not confirm that") {
				t.Errorf("the reason is %q", text)
			}
			if west.host.Monitor().Status().Err() == nil {
				t.Error("the health is green")
			}
		}
		west.alter(link.Pause, "t")
		east.runAgain()
		west.await("the source admits producers", 5*time.Second, func() bool { return east.tryProduce("t", 0, "b") == nil })
	})

	bubbleRun(t, "it begins again", func(t *testing.T) {
		east, west := newMirrored(t, nil)
		east.stop()
		west.alter(link.ReverseAndStart, "t")
		time.Sleep(2 * time.Minute)
		east.runAgain()
		west.await("the reversal has ended", 30*time.Second, func() bool { return west.tryProduce("t", 0, "b") == nil })
	})
}

func TestALongFenceCancelsNoDrainOfAServersOwnPlane(t *testing.T) {
	// reverse lets the first Drain return result after 70 seconds, and later ones not at all.
	reverse := func(t *testing.T, result error) *logServer {
		_, west := mirroredLogs(t, func(_, west *logServer) { west.opts.Timeout = 5 * time.Minute })
		var drains atomic.Int32
		west.with(func() {
			west.hook = func(ctx context.Context, job *host.Job) error {
				if job.Duty.Kind != fsm.Drain {
					return nil
				}
				if drains.Add(1) > 1 {
					<-ctx.Done()
					return ctx.Err()
				}
				if err := wait(ctx, 70*time.Second); err != nil {
					t.Errorf("the Drain was canceled: %v", err)
				}
				return result
			}
		})
		west.alterAndWait(link.ReverseAndStart)
		time.Sleep(75 * time.Second)
		return west
	}

	bubbleRun(t, "it ends", func(t *testing.T) { reverse(t, nil).wantShown(link.MirrorStopped, "") })
	bubbleRun(t, "it shows the reason when it returns", func(t *testing.T) {
		reverse(t, store.ErrNotYet).wantReasonText("read-only for more than a minute")
	})
}
