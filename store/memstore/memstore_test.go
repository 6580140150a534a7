package memstore_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/backendtest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func open(tb kvtest.TB) kv.Backend {
	s := memstore.New(nil)
	tb.Cleanup(func() { s.Close() })
	return s
}

func compact(_ kvtest.TB, b kv.Backend) { b.(*memstore.Store).Compact() }

func TestContract(t *testing.T) {
	t.Parallel() // it mostly waits
	kvtest.Run(t, open, kvtest.Caps{Compact: compact})
}

// TestHistoryLimit: so many changes are kept and no more, for a new watch and
// for one that falls behind.
func TestHistoryLimit(t *testing.T) {
	const limit, n = 10, 100
	s := memstore.New(&memstore.Options{MaxHistory: limit})
	for range n {
		put(t, s, "key", "")
	}
	for from := kv.Revision(0); from < n; from++ {
		c, err := first(t, s, from)
		if from < n-limit {
			if !errors.Is(err, kv.ErrCompacted) {
				t.Errorf("Watch from %d gives revision %d and error %v, want ErrCompacted", from, c.Revision, err)
			}
		} else if err != nil || c.Revision != from+1 {
			t.Errorf("Watch from %d gives revision %d and error %v", from, c.Revision, err)
		}
	}
	var seen []kv.Revision
	for c, err := range s.Watch(t.Context(), "", n-1) {
		if err != nil {
			if !errors.Is(err, kv.ErrCompacted) || len(seen) != 1 {
				t.Errorf("after %v Watch gives error %v", seen, err)
			}
			break
		}
		seen = append(seen, c.Revision)
		for range limit + 1 {
			put(t, s, "key", "")
		}
	}
}

func TestTheDefaultHistoryGrowsWithTheRecords(t *testing.T) {
	for name, tc := range map[string]struct{ records, kept int }{
		"few records":  {records: 1, kept: 16384},
		"many records": {records: 20000, kept: 20000},
	} {
		t.Run(name, func(t *testing.T) {
			const changes = 25000
			s := memstore.New(nil)
			for i := range changes {
				put(t, s, fmt.Sprint(i%tc.records), "")
			}

			lastDropped := kv.Revision(changes - tc.kept)
			if c, err := first(t, s, lastDropped); err != nil || c.Revision != lastDropped+1 {
				t.Errorf("a watch of the last %d changes begins with revision %d and error %v", tc.kept, c.Revision, err)
			}
			if _, err := first(t, s, lastDropped-1); !errors.Is(err, kv.ErrCompacted) {
				t.Errorf("a watch of one more change returns %v, want ErrCompacted", err)
			}
		})
	}
}

// first returns the first change that a watch yields.
func first(t *testing.T, s *memstore.Store, from kv.Revision) (c kv.Change, err error) {
	for c, err = range s.Watch(t.Context(), "", from) {
		break
	}
	return c, err
}

// TestHistoryWhole: the history begins with a whole transaction, and the newest
// is there however long it is. What is gone is never passed over.
func TestHistoryWhole(t *testing.T) {
	s := memstore.New(&memstore.Options{MaxHistory: 5})
	var rev kv.Revision
	for i := range 50 {
		var txn kv.Txn
		for j := range 1 + i%9 {
			txn.Ops = append(txn.Ops, kv.Op{Key: fmt.Sprint(j)})
		}
		var err error
		if rev, err = s.Commit(t.Context(), txn); err != nil {
			t.Fatal(err)
		}
		n := 0
		for c, err := range s.Watch(t.Context(), "", rev-1) {
			if err != nil || c.Revision != rev || c.Key != fmt.Sprint(n) {
				t.Fatalf("after revision %d Watch gives %+v and error %v", rev-1, c, err)
			}
			if n++; n == len(txn.Ops) {
				break
			}
		}
		for from := range rev {
			if c, err := first(t, s, from); c.Revision != from+1 && !errors.Is(err, kv.ErrCompacted) {
				t.Fatalf("at revision %d Watch from %d gives revision %d and error %v", rev, from, c.Revision, err)
			}
		}
	}
}

// countingContext ends when it was asked too often whether it is done.
type countingContext struct {
	context.Context
	asked atomic.Int64
}

func (c *countingContext) Err() error {
	if c.asked.Add(1) > 100 {
		return context.DeadlineExceeded
	}
	return c.Context.Err()
}

// TestWatchSleeps: a watch with nothing to tell takes no time.
func TestWatchSleeps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := memstore.New(nil)
		ctx, cancel := context.WithCancel(t.Context())
		counting := &countingContext{Context: ctx}
		ended := false
		go func() {
			for range s.Watch(counting, "", 0) {
				t.Error("a watch of nothing yields something")
			}
			ended = true
		}()
		synctest.Wait()
		if ended {
			t.Error("an idle watch asks again and again whether its context is done")
		}
		cancel()
	})
}

// TestPageCost: a page costs what is on it, however many records come after it or
// after the range.
func TestPageCost(t *testing.T) {
	fastest := func(s *memstore.Store, r kv.Range) time.Duration {
		best := time.Hour
		for range 100 {
			start := time.Now()
			page(t, s, r)
			best = min(best, time.Since(start))
		}
		return best
	}
	small, large := memstore.New(nil), memstore.New(nil)
	for i := range 20_000 {
		put(t, large, fmt.Sprintf("%05d", i), "")
		if i < 10 {
			put(t, small, fmt.Sprintf("%05d", i), "")
		}
	}
	for _, r := range []kv.Range{{To: "00005", Limit: 9}, {Limit: 5}} {
		if a, b := fastest(small, r), fastest(large, r); b > 20*a+10*time.Microsecond {
			t.Errorf("%+v takes %s of 10 records, %s of 20 000", r, a, b)
		}
	}
}

// TestSnapshotsDropped: the snapshot that was read longest ago goes first.
// The memory of the history does not grow with the number of changes.
func TestHistoryMemory(t *testing.T) {
	const changes = 20_000
	s := memstore.New(&memstore.Options{MaxHistory: 10})
	before := heap()
	for range changes {
		put(t, s, "key", "")
	}
	if grown := int64(heap()) - int64(before); grown > 10*changes {
		t.Errorf("%d changes keep %d bytes", changes, grown)
	}
	put(t, s, "key", "") // the store is in use until here
}

func TestClosedStoreHasNoLiveLease(t *testing.T) {
	s := memstore.New(nil)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if alive, err := s.Alive(t.Context(), "1"); alive || !errors.Is(err, kv.ErrClosed) {
		t.Errorf("alive: %v, error: %v", alive, err)
	}
}

func TestSnapshotsDropped(t *testing.T) {
	s := memstore.New(&memstore.Options{MaxSnapshots: 2})
	put(t, s, "a", "")
	put(t, s, "b", "")
	first := page(t, s, kv.Range{Limit: 1})
	put(t, s, "b", "2")
	second := page(t, s, kv.Range{Limit: 1})
	put(t, s, "b", "3")
	page(t, s, kv.Range{From: "b", Limit: 1, At: first.At}) // used again
	page(t, s, kv.Range{Limit: 1})                          // a third one
	put(t, s, "b", "4")
	page(t, s, kv.Range{From: "b", Limit: 1, At: first.At})
	if _, err := s.Scan(t.Context(), kv.Range{From: "b", Limit: 1, At: second.At}); !errors.Is(err, kv.ErrCompacted) {
		t.Errorf("the snapshot read longest ago gives error %v", err)
	}
}

// TestParallel runs every method at once, for the race detector, and checks what
// a watch and paged scans saw.
func TestParallel(t *testing.T) {
	const writers, each = 4, 300
	s := memstore.New(&memstore.Options{MaxSnapshots: 1 << 20}) // none is dropped
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var work, reads sync.WaitGroup
	var conflicts atomic.Int64
	for w := range writers {
		work.Go(func() {
			for i := range each {
				key := fmt.Sprint("key ", (w+i)%20)
				r, err := s.Get(ctx, key)
				if err != nil {
					t.Error(err)
					return
				}
				_, err = s.Commit(ctx, kv.Txn{
					If:  []kv.Condition{{Key: key, Revision: r.Revision}},
					Ops: []kv.Op{{Key: key, Value: fmt.Append(nil, i)}, {Key: fmt.Sprint("log ", w, " ", i), Value: []byte(key)}},
				})
				if errors.Is(err, kv.ErrConflict) {
					conflicts.Add(1)
				} else if err != nil {
					t.Error(err)
				}
			}
		})
		reads.Go(func() {
			for ctx.Err() == nil {
				scanAll(ctx, t, s)
				runtime.Gosched()
			}
		})
		reads.Go(func() {
			last := kv.Revision(0)
			for c, err := range s.Watch(ctx, "key ", 0) {
				if err != nil || c.Revision != last+1 {
					t.Errorf("after revision %d Watch gives %d and error %v", last, c.Revision, err)
					return
				}
				last = c.Revision
			}
		})
	}
	work.Wait()
	cancel()
	reads.Wait()
	p := page(t, s, kv.Range{Limit: 1})
	if want := kv.Revision(writers*each) - kv.Revision(conflicts.Load()); p.At != want {
		t.Errorf("%d conflicts in %d commits, but the newest revision is %d", conflicts.Load(), writers*each, p.At)
	}
}

// scanAll reads the store in pages and checks that they are one snapshot: each
// log record came with a write to one of the keys.
func scanAll(ctx context.Context, t *testing.T, s *memstore.Store) {
	newest := kv.Revision(0)
	logs := 0
	r := kv.Range{Limit: 50}
	for {
		p, err := s.Scan(ctx, r)
		if err != nil {
			if ctx.Err() == nil {
				t.Errorf("Scan gives error %v", err)
			}
			return
		}
		for _, rec := range p.Records {
			newest = max(newest, rec.Revision)
			if rec.Key[0] == 'l' {
				logs++
			}
		}
		if !p.More {
			if p.At != newest || kv.Revision(logs) != p.At {
				t.Errorf("at revision %d there are %d log records, the newest of %d", p.At, logs, newest)
			}
			return
		}
		r.From, r.At = p.Records[len(p.Records)-1].Key+"\x00", p.At
	}
}

func TestGetAllocates(t *testing.T) {
	s := memstore.New(nil)
	put(t, s, "key", "value")
	ctx := t.Context()
	for _, key := range []string{"key", "absent"} {
		if n := testing.AllocsPerRun(100, func() { _, _ = s.Get(ctx, key) }); n != 0 {
			t.Errorf("Get(%q) allocates %v times", key, n)
		}
	}
}

// TestAppend: readers that append to one value don't meet in its spare bytes.
func TestAppend(t *testing.T) {
	s := memstore.New(nil)
	put(t, s, "key", "value")
	var got [2][]byte
	for i := range got {
		r, err := s.Get(t.Context(), "key")
		if err != nil {
			t.Fatal(err)
		}
		got[i] = append(r.Value, byte('0'+i))
	}
	if string(got[0]) != "value0" || string(got[1]) != "value1" {
		t.Errorf("two readers appended 0 and 1 and have %q", got)
	}
}

// TestRecordMemory holds many small records to their budget: the names and
// values, and not much more.
func TestRecordMemory(t *testing.T) {
	const n, value, budget = 100_000, 100, 120
	s := memstore.New(&memstore.Options{MaxHistory: 1})
	key := func(i int) string { return fmt.Sprintf("mirror/%016d", i*7919%n) }
	before := heap()
	for i := range n {
		put(t, s, key(i), string(make([]byte, value)))
	}
	got := int64(heap()-before)/n - int64(len(key(0))) - value
	runtime.KeepAlive(s)
	t.Logf("%d bytes a record beyond its key and value", got)
	if got > budget {
		t.Errorf("%d bytes a record beyond its key and value, at most %d", got, budget)
	}
}

func heap() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

func BenchmarkStore(b *testing.B) { backendtest.Bench(b, open) }

func put(t *testing.T, s kv.Backend, key, value string) {
	t.Helper()
	if _, err := s.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: key, Value: []byte(value)}}}); err != nil {
		t.Fatal(err)
	}
}

func page(t *testing.T, s kv.Backend, r kv.Range) kv.Page {
	t.Helper()
	p, err := s.Scan(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestLeaseEndsWithItsTTL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := memstore.New(nil)
		lease, err := s.Grant(t.Context(), time.Minute)
		if err != nil {
			t.Fatal(err)
		}

		for _, c := range []struct {
			wait  time.Duration
			alive bool
		}{{time.Minute - 1, true}, {1, false}} {
			time.Sleep(c.wait)
			alive, err := s.Alive(t.Context(), lease)
			if alive != c.alive || err != nil {
				t.Errorf("after a further %v, alive is %v: %v", c.wait, alive, err)
			}
		}
	})
}
