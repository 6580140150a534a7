package boltstore_test

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"

	"github.com/clusterlink-go/clusterlink/store/boltstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// TestContextInFlight: who waits in the queue is certain that nothing happened,
// who is being written is not.
func TestContextInFlight(t *testing.T) {
	s := openNew(t, nil)
	g := newGate()
	s.OnCommit(g.before)
	leader := commit(t.Context(), s, puts("leader", "1"))
	<-g.arrived
	inFlight, cancelInFlight := context.WithCancel(t.Context())
	followers := []chan outcome{commit(inFlight, s, puts("a", "1")), commit(inFlight, s, puts("b", "1"))}
	waitFor(s, 2)
	g.pass <- struct{}{}
	<-leader
	<-g.arrived // both are being written
	queued, cancelQueued := context.WithCancel(t.Context())
	late := commit(queued, s, puts("late", "1"))
	waitFor(s, 1)
	cancelQueued()
	if o := <-late; !errors.Is(o.err, context.Canceled) || errors.Is(o.err, kv.ErrUnknownOutcome) {
		t.Errorf("who waited has error %v", o.err)
	}
	cancelInFlight()
	for _, follower := range followers {
		if o := <-follower; !errors.Is(o.err, context.Canceled) || !errors.Is(o.err, kv.ErrUnknownOutcome) {
			t.Errorf("who left in the middle has error %v", o.err)
		}
	}
	s.OnCommit((*bbolt.Tx).Commit)
	g.pass <- struct{}{}
	put(t, s, "next", "1") // takes along what still waits
	if a, b, late := value(t, s, "a"), value(t, s, "b"), value(t, s, "late"); a != "1" || b != "1" || late != "" {
		t.Errorf("a is %q, b is %q, late is %q", a, b, late)
	}
}

// A caller leaves although its own sync blocks, but Close waits for that sync.
func TestLoneCommitEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "store")
		s, err := boltstore.Open(path, nil)
		if err != nil {
			t.Fatal(err)
		}
		g := newGate()
		s.OnCommit(g.before)
		ctx, cancel := context.WithCancel(t.Context())
		done := commit(ctx, s, puts("a", "1"))
		<-g.arrived
		cancel()
		time.Sleep(250 * time.Millisecond)
		synctest.Wait()
		if len(done) == 0 {
			t.Error("Commit does not return after its context is done")
		} else if o := <-done; !errors.Is(o.err, context.Canceled) || !errors.Is(o.err, kv.ErrUnknownOutcome) {
			t.Errorf("the error is %v", o.err)
		}

		closed := make(chan error, 1)
		go func() { closed <- s.Close() }()
		synctest.Wait()
		if len(closed) > 0 {
			t.Error("Close does not wait for the sync")
		}
		g.pass <- struct{}{}
		if err := <-closed; err != nil {
			t.Fatal(err)
		}

		if s, err = boltstore.Open(path, nil); err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		if got := value(t, s, "a"); got != "1" {
			t.Errorf("a is %q", got)
		}
	})
}

func TestCommitThatIsCanceledInAQuickSyncHasItsResult(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openNew(t, nil)
		ctx, cancel := context.WithCancel(t.Context())
		s.OnCommit(func(tx *bbolt.Tx) error {
			cancel()
			time.Sleep(200 * time.Millisecond)
			return tx.Commit()
		})
		if rev, err := s.Commit(ctx, puts("a", "1")); rev != 1 || err != nil {
			t.Errorf("revision %d, error %v", rev, err)
		}
	})
}

// TestContextOfValues: a caller that left may use its slices again.
func TestContextOfValues(t *testing.T) {
	s := openNew(t, nil)
	g := newGate()
	s.OnCommit(g.before)
	leader := commit(t.Context(), s, puts("leader", "1"))
	<-g.arrived
	ctx, cancel := context.WithCancel(t.Context())
	txn := puts("a", "right")
	done := commit(ctx, s, txn)
	waitFor(s, 1)
	txn.Ops[0].Key = "wrong"
	copy(txn.Ops[0].Value, "wrong")
	g.pass <- struct{}{}
	<-leader
	<-g.arrived
	cancel()
	s.OnCommit((*bbolt.Tx).Commit)
	g.pass <- struct{}{}
	<-done
	put(t, s, "next", "1") // waits for the sync, however slow
	if got := value(t, s, "a"); got != "right" {
		t.Errorf("a is %q", got)
	}
}

// lateContext is done when it is asked for the second time, and tells nobody.
type lateContext struct {
	context.Context
	asked *bool
}

func (c lateContext) Err() error {
	if *c.asked {
		return context.DeadlineExceeded
	}
	*c.asked = true
	return nil
}

// TestContextWhenItsTurnComes: what is too late by then is not applied.
func TestContextWhenItsTurnComes(t *testing.T) {
	s := openNew(t, nil)
	if rev, err := s.Commit(lateContext{t.Context(), new(bool)}, puts("a", "1")); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("revision %d, error %v", rev, err)
	}
	if got := value(t, s, "a"); got != "" {
		t.Errorf("a is %q", got)
	}
}

// closingContext closes a store while somebody looks whether it is done.
type closingContext struct {
	context.Context
	s *boltstore.Store
}

func (c closingContext) Err() error { return errors.Join(c.s.Close(), c.Context.Err()) }

// TestCloseInBetween: who comes as the store is closed is told so.
func TestCloseInBetween(t *testing.T) {
	s := openNew(t, nil)
	if rev, err := s.Commit(closingContext{t.Context(), s}, puts("a", "1")); !errors.Is(err, kv.ErrClosed) {
		t.Errorf("revision %d, error %v", rev, err)
	}
}
