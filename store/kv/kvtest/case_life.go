package kvtest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// parallel runs f in n goroutines and fails with the first error. f must not end the test.
func (e *env) parallel(n int, f func(i int) error) {
	e.Helper()
	errs := make([]error, n)
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() { errs[i] = safely(func() error { return f(i) }) })
	}
	e.mustEnd("one of several concurrent calls", wg.Wait)
	if err := cmp.Or(errs...); err != nil {
		e.fail("%v", err)
	}
}

// concurrentCounter increments a counter with compare-and-set loops; the sum shows whether
// updates were lost.
func concurrentCounter(e *env) { incrementFor(e, 0) }

// longCounter gives a quick backend more rounds, because a gap between its check and its write can last only nanoseconds.
func longCounter(e *env) { incrementFor(e, 300*time.Millisecond) }

func incrementFor(e *env, d time.Duration) {
	const writers, fewest = 8, 40
	most, end := sized(10_000, 500), time.Now().Add(d) // virtual time does not pass meanwhile
	var added atomic.Int64
	e.parallel(writers, func(int) error {
		var least kv.Revision // the counter is known to have this revision or a later one
		for done := 0; done < fewest || done < most && time.Now().Before(end); {
			r, err := e.Get(e.ctx, "counter")
			if err != nil {
				return fmt.Errorf("Get: error %w", err)
			}
			if r.Revision < least {
				return fmt.Errorf("Get returns %s, but by the result of an earlier Commit its revision is at least %d", recordText(r), least)
			}
			least = r.Revision + 1

			n, _ := strconv.Atoi(string(r.Value)) // an absent record counts as 0
			rev, err := e.Commit(e.ctx, kv.Txn{
				If:  []kv.Condition{{Key: "counter", Revision: r.Revision}},
				Ops: []kv.Op{set("counter", strconv.Itoa(n+1))},
			})
			switch {
			case errors.Is(err, kv.ErrConflict):
			case err != nil:
				return fmt.Errorf("Commit: error %w", err)
			case rev <= r.Revision:
				return fmt.Errorf("the revision after %d is %d", r.Revision, rev)
			default:
				done++
				added.Add(1)
			}
		}
		return nil
	})
	if got := string(e.get("counter").Value); got != fmt.Sprint(added.Load()) {
		e.fail("%d goroutines added %d in all, each by a Commit with a condition, but the sum is %s", writers, added.Load(), got)
	}
}

// concurrentCreate lets many goroutines create the same key: only one must succeed.
func concurrentCreate(e *env) {
	const writers, rounds = 8, 40
	var mu sync.Mutex
	won := map[string][]int{}
	revs := map[kv.Revision]bool{}
	e.parallel(writers, func(i int) error {
		for round := range rounds {
			key := fmt.Sprint("key ", round)
			rev, err := e.Commit(e.ctx, kv.Txn{If: []kv.Condition{{Key: key}}, Ops: []kv.Op{set(key, strconv.Itoa(i))}})
			if errors.Is(err, kv.ErrConflict) {
				continue
			}
			if err != nil {
				return fmt.Errorf("Commit: error %w", err)
			}
			mu.Lock()
			won[key] = append(won[key], i)
			twice := revs[rev]
			revs[rev] = true
			mu.Unlock()
			if twice {
				return fmt.Errorf("two transactions have revision %d", rev)
			}
		}
		return nil
	})
	for round := range rounds {
		key := fmt.Sprint("key ", round)
		if got := string(e.get(key).Value); len(won[key]) != 1 || got != strconv.Itoa(won[key][0]) {
			e.fail("the goroutines %v all succeeded in creating %q, which now has the value of %s", won[key], key, got)
		}
	}
}

// concurrentAtomic has writers that set three keys to the same value, and readers that check
// that the three never differ.
func concurrentAtomic(e *env) {
	const writers, rounds = 3, 60
	keys := []string{"a", "m", "z"}
	e.parallel(2*writers, func(i int) error {
		for round := range rounds {
			if i < writers {
				value := fmt.Sprint(i, " ", round)
				var t kv.Txn
				for _, key := range keys {
					t.Ops = append(t.Ops, set(key, value))
				}
				if _, err := e.Commit(e.ctx, t); err != nil {
					return fmt.Errorf("Commit: error %w", err)
				}
				continue
			}
			p, err := e.scanDuringCommits(kv.Range{Limit: 9})
			if err != nil {
				return fmt.Errorf("Scan: error %w", err)
			}
			if n := len(p.Records); n != 0 && n != len(keys) && !p.More {
				return fmt.Errorf("Scan returns %s, only a part of a transaction", recordsText(p.Records))
			}
			same := func(a, b kv.Record) bool { return string(a.Value) == string(b.Value) && a.Revision == b.Revision }
			if len(slices.CompactFunc(slices.Clone(p.Records), same)) > 1 {
				return fmt.Errorf("Scan returns %s, from two transactions", recordsText(p.Records))
			}
		}
		return nil
	})
}

// concurrentGetAll has a writer that increments two counters, always the first one before the
// second. Readers get the second counter first, so the first one must never be smaller.
func concurrentGetAll(e *env) {
	const readers, rounds = 2, 60
	var done atomic.Int32
	e.parallel(1+readers, func(i int) error {
		if i == readers {
			for n, begin := 1, time.Now(); done.Load() < readers && time.Since(begin) < patience; n++ {
				for _, key := range []string{"first", "second"} {
					if _, err := e.Commit(e.ctx, kv.Txn{Ops: []kv.Op{set(key, strconv.Itoa(n))}}); err != nil {
						return fmt.Errorf("Commit: error %w", err)
					}
				}
			}
			return nil
		}
		defer done.Add(1)
		for range rounds {
			got, err := kv.GetAll(e.ctx, e.Backend, []string{"second", "first"})
			if err != nil || len(got) != 2 {
				return fmt.Errorf("GetAll returns %s and error %w", recordsText(got), err)
			}
			second, _ := strconv.Atoi(string(got[0].Value)) // an absent record counts as 0
			if first, _ := strconv.Atoi(string(got[1].Value)); first < second {
				return fmt.Errorf("GetAll returns %s: the last record is older than the one before it", recordsText(got))
			}
		}
		return nil
	})
}

func durableReopen(e *env) {
	e.must(set("a", "1"), set("b", "1"), set("c", ""))
	start := e.must(set("b", "2"), set("d", "1"))
	e.must(del("d"))
	before := e.all()
	e.reopen()
	e.unchanged(before, "the restart")
	e.wantAbsent("d")
	rev := e.mustTxn(kv.Txn{
		If:  []kv.Condition{{Key: "b", Revision: start}, {Key: "d"}},
		Ops: []kv.Op{set("d", "2")},
	})
	e.wantNext(rev, before.At)
	if e.caps.NoWatch {
		return
	}
	var got []kv.Change
	err := e.watch("d", start, func(c kv.Change) bool {
		got = append(got, c)
		return false
	})
	if errors.Is(err, kv.ErrCompacted) { // the backend dropped the history, and says so
		return
	}
	if err != nil || len(got) != 1 || got[0].Key != "d" || !got[0].Deleted {
		e.fail("Watch from an earlier revision returns %s and error %v, want the delete of %q", changesText(got), err, "d")
	}
}
