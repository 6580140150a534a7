package host_test

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestStatusWhileRunWaitsForACallThatHangs(t *testing.T) {
	for _, c := range []struct {
		name string
		end  func(west *copying, backend faultkv.Leaser)
		want error
	}{
		{"the backend has failed", func(_ *copying, b faultkv.Leaser) { b.Fail(faultkv.Requests, kv.ErrFailed) }, kv.ErrFailed},
		{"the backend was closed", func(west *copying, b faultkv.Leaser) { west.must(b.Close()) }, kv.ErrClosed},
		{"another process has the name", takeNameOf, kv.ErrConflict},
		{"a stop without an error", func(west *copying, _ faultkv.Leaser) { go west.stop() }, nil},
	} {
		bubbleRun(t, c.name, func(t *testing.T) {
			var backend faultkv.Leaser
			east, west := newCopying(t, func(east, west *copying) {
				withHookedTasks(east, west)
				backend = faultkv.NewLeaser(west.backend)
				west.backend = backend
			}, syncAllGroups...)
			east.fill("t", 0, 3, 100)
			west.createMirrors("t")
			time.Sleep(20 * time.Second)
			hang := newHang(t, true)
			west.setHook(hang.in("WriteTask"))
			east.commitGroups("t", 1, 1)
			time.Sleep(time.Minute)

			c.end(west, backend)
			time.Sleep(10 * time.Second)
			status := west.host.Monitor().Status()
			if !status.Running || status.Ended != nil {
				t.Fatalf("Run has not returned, but the status is %+v", status)
			}
			if !errors.Is(status.Err(), c.want) || !errors.Is(status.Liveness(), c.want) {
				t.Errorf("the error is %v and the liveness %v, want %v", status.Err(), status.Liveness(), c.want)
			}
			wantSameAfterJSON(t, status)

			hang.end()
			settle()
			if status := west.host.Monitor().Status(); status.Running || !errors.Is(status.Ended, c.want) {
				t.Errorf("after the call has returned, the status is %+v", status)
			}
		})
	}
}

// takeNameOf begins the work of a second process with the name of s.
func takeNameOf(s *copying, backend faultkv.Leaser) {
	later, err := store.New(s.id, backend, &store.Options{Host: "h", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	go func() {
		for range seam.Of(later).Work(s.t.Context(), nil) {
		}
	}()
}
