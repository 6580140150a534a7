package host_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// storeLog collects the log of a host.
type storeLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *storeLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *storeLog) count(phrase string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(l.text.String(), phrase)
}

// copyingOnLeases returns a server that mirrors the topic t, and is idle.
func copyingOnLeases(t *testing.T) (west *copying, backend faultkv.Leaser, log *storeLog) {
	log = &storeLog{}
	east, west := newCopying(t, func(_, west *copying) {
		backend = faultkv.NewLeaser(west.backend)
		west.backend, west.logger = backend, slog.New(slog.NewTextHandler(log, nil))
	})
	east.produce("t", 0, "a")
	west.createMirrors("t")
	time.Sleep(time.Minute)
	backend.ResetCounts()
	return west, backend, log
}

// Reads and leases go on in all these cases, so the membership notices nothing.
func TestHealthFailsWhileNoChangeCanBeStored(t *testing.T) {
	t.Parallel()
	errNoSpace := errors.New("database space exceeded")
	untilCanceled := func(ctx context.Context, repaired <-chan struct{}) error {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-repaired:
			return nil
		}
	}
	for _, c := range []struct {
		name     string
		commit   func(ctx context.Context, repaired <-chan struct{}) error
		deadline time.Duration // of the request
		redAfter time.Duration
		cause    string
		commits  int // in the two minutes after that
	}{
		{"commits are rejected", func(context.Context, <-chan struct{}) error { return errNoSpace }, time.Hour, 30 * time.Second, "database space exceeded", 12},
		{"a commit hangs", untilCanceled, time.Hour, 40 * time.Second, "has had no answer", 12},
		{"its caller has left", untilCanceled, time.Second, 31 * time.Second, "has had no answer", 12},
		{"commits ignore their contexts", func(_ context.Context, repaired <-chan struct{}) error {
			<-repaired
			return nil
		}, time.Second, 40 * time.Second, "has had no answer", 0},
	} {
		bubbleRun(t, c.name, func(t *testing.T) {
			west, backend, log := copyingOnLeases(t)
			repaired := make(chan struct{})
			repair := sync.OnceFunc(func() {
				backend.Before(faultkv.Commit, nil)
				close(repaired)
			})
			defer repair()
			backend.Before(faultkv.Commit, func(ctx context.Context, _ faultkv.Call) error { return c.commit(ctx, repaired) })
			ctx, cancel := context.WithTimeout(t.Context(), c.deadline)
			defer cancel()
			go west.host.Cluster().AlterMirror(asAdmin(ctx), "dr", "t", link.Failover, nil)

			time.Sleep(c.redAfter - time.Second)
			west.must(west.health())
			time.Sleep(2500 * time.Millisecond)
			backend.ResetCounts()
			for range 24 {
				status := west.host.Monitor().Status()
				if err := status.Err(); err == nil || !strings.Contains(err.Error(), "store") || !strings.Contains(err.Error(), c.cause) {
					t.Fatalf("the health is %v", err)
				}
				if status.Liveness() != nil || status.Mirrors != 1 {
					t.Fatalf("the host does not go on: %+v", status)
				}
				time.Sleep(5 * time.Second)
			}
			if n := backend.Count(faultkv.Commit); n != c.commits {
				t.Errorf("the host tries %d commits in two minutes, want %d", n, c.commits)
			}
			if n := log.count("could not write to the store"); n != min(c.commits, 1) {
				t.Errorf("the log has %d warnings", n)
			}

			repair()
			west.await("the health is green", 11*time.Second, func() bool { return west.health() == nil })
			time.Sleep(time.Minute)
			backend.ResetCounts()
			time.Sleep(3 * time.Minute)
			if n := backend.Count(faultkv.Commit); n > 0 || log.count("has stopped its work") > 0 {
				t.Errorf("the idle host makes %d commits; its log is %s", n, &log.text)
			}
		})
	}
}

func TestOneCommitThatGoesWrongIsNoFailure(t *testing.T) {
	for _, c := range []struct {
		name    string
		err     error
		rewrite int
	}{{"a conflict", kv.ErrConflict, 0}, {"another error", errBackendDown, 1}} {
		bubbleRun(t, c.name, func(t *testing.T) {
			west, backend, _ := copyingOnLeases(t)
			before, err := backend.Get(t.Context(), "c/west/h/h")
			west.must(err)
			backend.Fail(faultkv.Commit, c.err)
			if _, err := west.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.Failover, nil); !errors.Is(err, c.err) {
				t.Fatalf("the request has the error %v", err)
			}
			backend.Fail(faultkv.Commit, nil)
			backend.ResetCounts()

			for range 12 {
				time.Sleep(5 * time.Second)
				west.must(west.health())
			}
			after, err := backend.Get(t.Context(), before.Key)
			west.must(err)
			if n := backend.Count(faultkv.Commit); n != c.rewrite || (after.Revision > before.Revision) != (n > 0) || !bytes.Equal(after.Value, before.Value) {
				t.Errorf("the host makes %d commits, want %d; its record was %+v, and is %+v", n, c.rewrite, before, after)
			}
		})
	}
}

// The write of the host was applied, but its answer was lost. So the next one meets a conflict.
func TestHealthRecoversAfterLostAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		west, backend, _ := copyingOnLeases(t)
		backend.Around(faultkv.Commit, func(_ context.Context, _ faultkv.Call, send func() error) error {
			if err := send(); err != nil {
				return err
			}
			return kv.ErrUnknownOutcome
		})
		if _, err := west.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.Pause, nil); !errors.Is(err, kv.ErrUnknownOutcome) {
			t.Fatalf("the request has the error %v", err)
		}
		west.await("the health is red", 32*time.Second, func() bool { return errors.Is(west.health(), kv.ErrUnknownOutcome) })

		backend.Around(faultkv.Commit, nil)
		west.await("the health is green", 11*time.Second, func() bool { return west.health() == nil })
	})
}
