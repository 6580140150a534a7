package boltstore_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"

	"github.com/clusterlink-go/clusterlink/store/boltstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

var errDisk = errors.New("the disk is full")

// gate holds commits up: each sends itself and goes on when told, before or
// after it reached the file.
type gate struct{ arrived, pass chan struct{} }

func newGate() gate { return gate{make(chan struct{}), make(chan struct{})} }

func (g gate) before(tx *bbolt.Tx) error {
	g.arrived <- struct{}{}
	<-g.pass
	return tx.Commit()
}

func (g gate) after(tx *bbolt.Tx) error {
	err := tx.Commit()
	g.arrived <- struct{}{}
	<-g.pass
	return err
}

// waitFor lets the others run until so many transactions wait.
func waitFor(s *boltstore.Store, n int) {
	for s.Waiting() != n {
		runtime.Gosched()
	}
}

type outcome struct {
	rev kv.Revision
	err error
}

func commit(ctx context.Context, s *boltstore.Store, t kv.Txn) chan outcome {
	done := make(chan outcome, 1)
	go func() {
		rev, err := s.Commit(ctx, t)
		done <- outcome{rev, err}
	}()
	return done
}

// TestGroupCommit: what waits while one transaction is written goes to disk
// together, each transaction judged on its own.
func TestGroupCommit(t *testing.T) {
	const writers = 64
	s := openNew(t, nil)
	g := newGate()
	s.OnCommit(g.before)
	first := commit(t.Context(), s, puts("first", ""))
	<-g.arrived
	var done [writers]chan outcome
	for i := range done {
		txn := puts(fmt.Sprint("key ", i), "mine")
		if i%2 == 1 { // these fight for one key
			txn = puts("contested", fmt.Sprint(i))
			txn.If = []kv.Condition{{Key: "contested"}}
		}
		done[i] = commit(t.Context(), s, txn)
	}
	waitFor(s, writers)
	g.pass <- struct{}{}
	if o := <-first; o.rev != 1 || o.err != nil {
		t.Errorf("the first has %+v", o)
	}
	<-g.arrived
	if n := s.Waiting(); n != 0 {
		t.Errorf("%d transactions have to wait for another sync", n)
	}
	g.pass <- struct{}{}
	revs := map[kv.Revision]int{}
	conflicts, winner := 0, -1
	for i, c := range done {
		o := <-c
		switch {
		case o.err == nil:
			revs[o.rev] = i
			if i%2 == 1 {
				winner = i
			}
		case i%2 == 1 && errors.Is(o.err, kv.ErrConflict):
			conflicts++
		default:
			t.Errorf("writer %d: error %v", i, o.err)
		}
	}
	if conflicts != writers/2-1 || len(revs) != writers/2+1 {
		t.Errorf("%d conflicts and %d revisions", conflicts, len(revs))
	}
	for rev := kv.Revision(2); rev <= writers/2+2; rev++ {
		if _, ok := revs[rev]; !ok {
			t.Errorf("nobody has revision %d", rev)
		}
	}
	if got := value(t, s, "contested"); got != fmt.Sprint(winner) {
		t.Errorf("the winner is %d, the value %q", winner, got)
	}
}

// Each sync takes 20 ms, and each writer 1 ms between its commits. Two groups that took turns would need 20 syncs.
func TestBusyWritersShareEachSync(t *testing.T) {
	for _, writers := range []int{2, 3, 64} {
		t.Run(fmt.Sprint(writers, " writers"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := openNew(t, boltstore.NoSync())
				syncs := 0
				s.OnCommit(func(tx *bbolt.Tx) error {
					syncs++
					time.Sleep(20 * time.Millisecond)
					return tx.Commit()
				})

				var wg sync.WaitGroup
				for i := range writers {
					wg.Go(func() {
						for range 10 {
							if _, err := s.Commit(t.Context(), puts(fmt.Sprint(i), "1")); err != nil {
								t.Error(err)
							}
							time.Sleep(time.Millisecond)
						}
					})
					synctest.Wait() // the first sync has only the first writer
				}
				wg.Wait()
				if syncs != 11 {
					t.Errorf("10 commits of each writer need %d syncs, want 11", syncs)
				}
			})
		})
	}
}

// After a sync that hung, a commit waits only a moment for a writer that does not come back.
func TestWaitForOtherWritersIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openNew(t, boltstore.NoSync())
		g := newGate()
		s.OnCommit(g.before)
		first := commit(t.Context(), s, puts("a", "1"))
		<-g.arrived
		second := commit(t.Context(), s, puts("b", "1"))
		time.Sleep(time.Hour)
		s.OnCommit((*bbolt.Tx).Commit)
		g.pass <- struct{}{}
		<-first

		time.Sleep(2 * time.Millisecond)
		synctest.Wait()
		if len(second) == 0 {
			t.Error("the second commit still waits 2 ms after the first")
		}
	})
}

// A user's test may fill a store, and then use it in virtual time. A channel or goroutine that crossed over would crash.
func TestOneStoreInAndOutsideBubbles(t *testing.T) {
	s := openNew(t, boltstore.NoSync())
	write := func(t *testing.T) {
		for _, done := range []chan outcome{commit(t.Context(), s, puts("a", "1")), commit(t.Context(), s, puts("b", "1"))} {
			if o := <-done; o.err != nil {
				t.Error(o.err)
			}
		}
	}
	for range 100 {
		write(t)
		synctest.Test(t, write)
	}
}

// TestBatchIsBounded: so many transactions and bytes share a sync, and the others
// wait for the next.
func TestBatchIsBounded(t *testing.T) {
	for _, tc := range []struct{ writers, size, most int }{{300, 1, 256}, {12, 512 << 10, 8}} {
		s := openNew(t, boltstore.NoSync())
		g := newGate()
		s.OnCommit(g.before)
		done := []chan outcome{commit(t.Context(), s, puts("first", ""))}
		<-g.arrived
		for i := range tc.writers {
			done = append(done, commit(t.Context(), s, puts(fmt.Sprint(i), string(make([]byte, tc.size)))))
		}
		waitFor(s, tc.writers)
		g.pass <- struct{}{}
		<-g.arrived
		if n := s.Waiting(); n != tc.writers-tc.most {
			t.Errorf("of %d transactions of %d bytes %d wait for another sync, want %d", tc.writers, tc.size, n, tc.writers-tc.most)
		}
		g.pass <- struct{}{}
		<-g.arrived
		g.pass <- struct{}{}
		for _, c := range done {
			if o := <-c; o.err != nil {
				t.Error(o.err)
			}
		}
	}
}

// TestCommitFails before anything counts: that is certain, and the store lives.
func TestCommitFails(t *testing.T) {
	path := filepath.Join(t.TempDir(), "links.db")
	s := openAt(t, path, nil)
	put(t, s, "a", "1")
	s.OnCommit(func(tx *bbolt.Tx) error { return errors.Join(errDisk, tx.Rollback()) })
	_, err := s.Commit(t.Context(), puts("a", "2"))
	if !errors.Is(err, errDisk) || errors.Is(err, kv.ErrUnknownOutcome) || errors.Is(err, boltstore.ErrFailed) {
		t.Errorf("error %v", err)
	}
	s.OnCommit((*bbolt.Tx).Commit)
	if got, rev := value(t, s, "a"), put(t, s, "b", "1"); got != "1" || rev != 2 {
		t.Errorf("then a is %q and the revision after 1 is %d", got, rev)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if got := value(t, openAt(t, path, nil), "b"); got != "1" {
		t.Errorf("opened again, b is %q", got)
	}
}

// TestCommitUnknown: where the file shows what may not be on disk, the store
// goes no further until it is opened again.
func TestCommitUnknown(t *testing.T) {
	path := filepath.Join(t.TempDir(), "links.db")
	s := openAt(t, path, nil)
	put(t, s, "a", "1")
	s.OnCommit(func(tx *bbolt.Tx) error { return errors.Join(tx.Commit(), errDisk) })
	_, err := s.Commit(t.Context(), puts("a", "2"))
	if !errors.Is(err, errDisk) || !errors.Is(err, kv.ErrUnknownOutcome) {
		t.Errorf("error %v", err)
	}
	s.OnCommit((*bbolt.Tx).Commit)
	_, commitErr := s.Commit(t.Context(), puts("a", "3"))
	_, getErr := s.Get(t.Context(), "a")
	_, scanErr := s.Scan(t.Context(), kv.Range{Limit: 1})
	var watchErr error
	for _, watchErr = range s.Watch(t.Context(), "", 1) {
		break
	}
	for call, err := range map[string]error{"Commit": commitErr, "Get": getErr, "Scan": scanErr, "Watch": watchErr} {
		if !errors.Is(err, boltstore.ErrFailed) || errors.Is(err, kv.ErrUnknownOutcome) {
			t.Errorf("then %s gives error %v", call, err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if got := value(t, openAt(t, path, nil), "a"); got != "2" {
		t.Errorf("opened again, a is %q", got)
	}
}

// TestCommitBehindUnknown: who waits behind a commit that may be lost is told that
// nothing was applied.
func TestCommitBehindUnknown(t *testing.T) {
	s := openNew(t, nil)
	g := newGate()
	s.OnCommit(func(tx *bbolt.Tx) error { return errors.Join(g.before(tx), errDisk) })
	first := commit(t.Context(), s, puts("a", "1"))
	<-g.arrived
	second := commit(t.Context(), s, puts("a", "2"))
	waitFor(s, 1)
	g.pass <- struct{}{}
	if o := <-first; !errors.Is(o.err, kv.ErrUnknownOutcome) {
		t.Errorf("the first has error %v", o.err)
	}
	if o := <-second; !errors.Is(o.err, boltstore.ErrFailed) || errors.Is(o.err, kv.ErrUnknownOutcome) {
		t.Errorf("who waited has error %v", o.err)
	}
}

// TestReadersSeeWhatIsSafe: what is in the file but not yet synced shows
// nowhere.
func TestReadersSeeWhatIsSafe(t *testing.T) {
	s := openNew(t, nil)
	put(t, s, "a", "1", "b", "1", "c", "1")
	g := newGate()
	s.OnCommit(g.after)
	done := commit(t.Context(), s, kv.Txn{Ops: []kv.Op{
		{Key: "a", Value: []byte("2")}, {Key: "aa", Value: []byte("2")}, {Key: "b", Delete: true},
	}})
	<-g.arrived
	w, err := look(t, s, 0)
	if err != nil || w.newest != 1 || fmt.Sprint(w.records) != `map[a:"1"@1 b:"1"@1 c:"1"@1]` || len(w.changes) != 1 {
		t.Errorf("before the sync there is %+v, error %v", w, err)
	}
	for key, want := range map[string]string{"a": "1", "aa": "", "b": "1", "c": "1"} {
		if got := value(t, s, key); got != want {
			t.Errorf("before the sync %s is %q, want %q", key, got, want)
		}
	}
	for _, err := range s.Watch(t.Context(), "", 2) {
		if !errors.Is(err, kv.ErrCompacted) {
			t.Errorf("before the sync Watch from revision 2 gives error %v", err)
		}
		break
	}
	g.pass <- struct{}{}
	<-done
	if w, err := look(t, s, 1); err != nil || w.newest != 2 || fmt.Sprint(w.records) != `map[a:"2"@2 aa:"2"@2 c:"1"@1]` {
		t.Errorf("after it there is %+v, error %v", w, err)
	}
}

// TestReadersWaitForNobody: also not for a commit that hangs.
func TestReadersWaitForNobody(t *testing.T) {
	s := openNew(t, nil)
	put(t, s, "a", "1")
	g := newGate()
	s.OnCommit(g.before)
	done := commit(t.Context(), s, puts("a", "2"))
	<-g.arrived
	read := make(chan string, 1)
	go func() { read <- value(t, s, "a") }()
	select {
	case got := <-read:
		if got != "1" {
			t.Errorf("a is %q while another value is being written", got)
		}
	case <-time.After(10 * time.Second):
		t.Error("a reader waits for a commit")
	}
	g.pass <- struct{}{}
	<-done
}

// TestCloseWhileBusy: who is being written gets the outcome, who waits ErrClosed.
func TestCloseWhileBusy(t *testing.T) {
	s := openNew(t, nil)
	g := newGate()
	s.OnCommit(g.before)
	leader := commit(t.Context(), s, puts("leader", "1"))
	<-g.arrived
	waits := commit(t.Context(), s, puts("waits", "1"))
	waitFor(s, 1)
	var closed sync.WaitGroup
	closed.Go(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	if o := <-waits; !errors.Is(o.err, kv.ErrClosed) {
		t.Errorf("who waited has error %v", o.err)
	}
	g.pass <- struct{}{}
	if o := <-leader; o.err != nil || o.rev != 1 {
		t.Errorf("who was being written has %+v", o)
	}
	closed.Wait()
}
