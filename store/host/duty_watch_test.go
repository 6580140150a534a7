package host_test

import (
	"context"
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
		west.alter(link.ReverseAndStart)
		time.Sleep(75 * time.Second)
		return west
	}

	bubbleRun(t, "it ends", func(t *testing.T) { reverse(t, nil).wantShown(link.MirrorStopped, "") })
	bubbleRun(t, "it shows the reason when it returns", func(t *testing.T) {
		reverse(t, store.ErrNotYet).wantReasonText("read-only for more than a minute")
	})
}
