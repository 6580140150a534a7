package kvtest

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// concurrentSkew has transactions that each change the key on which the other one has its condition. An engine that
// only locks what it writes, or only rows that exist, accepts both.
func concurrentSkew(e *env) {
	for round := range sized(60, 15) {
		keys := []string{fmt.Sprint("a ", round), fmt.Sprint("b ", round)}
		var rev kv.Revision
		if round%3 > 0 {
			rev = e.must(set(keys[0], "old"), set(keys[1], "old"))
		}

		var txns [2]kv.Txn
		for i := range txns {
			txns[i] = kv.Txn{If: []kv.Condition{{Key: keys[1-i], Revision: rev}}, Ops: []kv.Op{set(keys[i], "new")}}
			if round%3 == 2 {
				txns[i].Ops[0] = del(keys[i])
			}
		}
		if n := len(e.race(txns[:]...)); n != 1 {
			e.fail("of the concurrent Commits %s and %s, %d succeed, want 1", txnText(txns[0]), txnText(txns[1]), n)
		}
	}
}

// race commits transactions at the same time, and returns the revisions of those without a conflict.
func (e *env) race(txns ...kv.Txn) []kv.Revision {
	e.Helper()
	revs := make([]kv.Revision, len(txns))
	var waiting atomic.Int32
	e.parallel(len(txns), func(i int) error {
		for waiting.Add(1); int(waiting.Load()) < len(txns); {
			runtime.Gosched()
		}
		rev, err := e.Commit(e.ctx, txns[i])
		if err == nil {
			revs[i] = rev
		} else if !errors.Is(err, kv.ErrConflict) || len(txns[i].If) == 0 {
			return fmt.Errorf("Commit of %s beside others returns error %w", txnText(txns[i]), err)
		}
		return nil
	})
	return slices.DeleteFunc(revs, func(rev kv.Revision) bool { return rev == 0 })
}

// concurrentDelete deletes one key several times at once. That is one change.
func concurrentDelete(e *env) {
	l := newLedger(e)
	for round := range sized(30, 10) {
		l.put(set("key", ""))
		t := kv.Txn{Ops: []kv.Op{del("key")}}
		want := 4
		if round%2 == 0 {
			t.If, want = []kv.Condition{l.met("key")}, 1
		}

		revs := e.race(t, t, t, t)
		if len(revs) != want {
			e.fail("of 4 concurrent Commits of %s, %d succeed, want %d", txnText(t), len(revs), want)
		}
		l.note(t, slices.Min(revs))
		l.note(t, slices.Max(revs))
	}
	if !e.caps.NoWatch {
		l.markEnds("")
		l.wantLastChanges(l.startWatch("", l.start, quickConsumer))
	}
}

// concurrentCrowd commits more at once than the store does. Only the transactions whose own condition is not met fail.
func concurrentCrowd(e *env) {
	l := newLedger(e)
	data := numbered(crowd, "old")
	l.write(data)

	txns := make([]kv.Txn, crowd)
	for i, op := range data {
		shared := []kv.Op{set("x", op.Key), set("y", op.Key)}
		txns[i] = kv.Txn{If: []kv.Condition{l.met(op.Key)}, Ops: []kv.Op{shared[i%2], set(op.Key, "new"), shared[1-i%2]}}
		if i%5 == 4 {
			txns[i].If[0].Revision = 0
		}
	}
	revs := make([]kv.Revision, crowd)
	e.parallel(crowd, func(i int) (err error) {
		revs[i], err = e.Commit(e.ctx, txns[i])
		isMet := txns[i].If[0].Revision != 0
		if (isMet && err != nil) || (!isMet && !errors.Is(err, kv.ErrConflict)) {
			return fmt.Errorf("beside others, Commit of %s, whose key is at revision %d, returns error %v", txnText(txns[i]), l.met(data[i].Key).Revision, err)
		}
		if !isMet {
			revs[i] = 0
		}
		return nil
	})
	l.noteInOrder(txns, revs)
	l.wantAll()
}

// concurrentLarge has a writer of the largest transactions, whose keys are spread over more than a page. A scan must
// show the state of its At, and a read must not be older than the one before it.
func concurrentLarge(e *env) {
	l := newLedger(e)
	data := numbered(beyondPage, "0")
	l.write(data)
	var spread []kv.Op
	for i, n := 0, min(e.MaxOps(), len(data)); i < n; i++ {
		spread = append(spread, data[i*(len(data)-1)/(n-1)])
	}
	l.put(spread...)
	first, last := spread[0].Key, spread[len(spread)-1].Key

	states := [][]kv.Record{l.sorted()}
	revs := []kv.Revision{l.newest}
	var pages []kv.Page
	var txns []kv.Txn
	all := kv.Range{Limit: beyondPage}
	write := func(round int) error {
		t := kv.Txn{Ops: slices.Clone(spread)}
		for i := range t.Ops {
			t.Ops[i].Value = []byte(strconv.Itoa(round))
			t.Ops[i].Delete = i%4 == 1+round%2 && i < len(t.Ops)-1
		}
		rev, err := e.Commit(e.ctx, t)
		if err != nil {
			return fmt.Errorf("Commit: error %w", err)
		}
		txns, revs = append(txns, t), append(revs, rev)
		return nil
	}
	scan := func() error {
		p, err := e.scanDuringCommits(all)
		if err != nil {
			return fmt.Errorf("Scan: error %w", err)
		}
		if n := len(pages); n < 3 || pages[n-3].At != p.At { // a few of each revision
			pages = append(pages, p)
		}
		return nil
	}
	e.readWhileWriting(sized(20, 6), write, scan, func() error { return e.readInOrder(first, last, first) })

	for i, t := range txns {
		l.note(t, revs[i+1])
		states = append(states, l.sorted())
	}
	for _, p := range pages {
		after, _ := slices.BinarySearch(revs, p.At+1)
		if after == 0 {
			e.fail("a Scan after revision %d is at revision %d", revs[0], p.At)
		}
		r := all
		r.At = p.At
		e.checkPage(r, p, states[after-1])
	}
}

// concurrentGetAllMany gets more keys at once than the store does, in a drawn order. Each transaction of a writer sets
// the same keys from all parts of that list, so their revisions show a part that was read before an earlier one.
func concurrentGetAllMany(e *env) {
	if _, ok := e.Backend.(kv.BatchGetter); !ok {
		return
	}
	var keys []string
	for _, i := range e.rand.Perm(beyondPage) {
		keys = append(keys, fmt.Sprint("key ", i))
	}
	var written []int
	var t kv.Txn
	for i, n := 0, min(e.MaxOps(), len(keys)); i < n; i++ {
		at := i * (len(keys) - 1) / (n - 1)
		written = append(written, at)
		t.Ops = append(t.Ops, set(keys[at], ""))
	}
	e.mustTxn(t)

	write := func(int) error {
		if _, err := e.Commit(e.ctx, t); err != nil {
			return fmt.Errorf("Commit: error %w", err)
		}
		return nil
	}
	read := func() error {
		got, err := kv.GetAll(e.ctx, e.Backend, keys)
		if err != nil {
			return fmt.Errorf("GetAll of %d keys returns error %w", len(keys), err)
		}
		for i, at := range written[1:] {
			if before := written[i]; got[at].Revision < got[before].Revision {
				return fmt.Errorf("GetAll of %d keys returns %s as record %d and the older %s as record %d, though each transaction writes both",
					len(keys), recordText(got[before]), before+1, recordText(got[at]), at+1)
			}
		}
		return nil
	}

	// A quick backend gets more rounds, because fewer commits fall between the parts of its reads.
	end := time.Now().Add(200 * time.Millisecond)
	for i := 0; i < sized(20, 5) && time.Now().Before(end); i++ {
		e.readWhileWriting(sized(20, 6), write, read)
	}
}

// readWhileWriting calls write for each round, and meanwhile each of reads again and again.
func (e *env) readWhileWriting(rounds int, write func(round int) error, reads ...func() error) {
	e.Helper()
	var done atomic.Bool
	e.parallel(1+len(reads), func(i int) error {
		if i == len(reads) {
			defer done.Store(true)
			for round := range rounds {
				if err := write(round); err != nil {
					return err
				}
				runtime.Gosched()
			}
			return nil
		}

		for n := 1; !done.Load(); n++ {
			if err := reads[i](); err != nil {
				return err
			}
			runtime.Gosched()
			if n%8 == 0 {
				time.Sleep(100 * time.Microsecond) // virtual time only passes while nobody runs
			}
		}
		return nil
	})
}

// readInOrder gets keys that are always written together. None may have an older revision than the one before.
func (e *env) readInOrder(keys ...string) error {
	var before kv.Record
	for _, key := range keys {
		r, err := e.Get(e.ctx, key)
		if err != nil {
			return fmt.Errorf("Get: error %w", err)
		}
		if r.Revision < before.Revision {
			return fmt.Errorf("Get returns %s and then %s, though each transaction writes both", recordText(before), recordText(r))
		}
		before = r
	}
	return nil
}

// concurrentWatchBegin begins watches while a writer goes on, as the store does after a scan. None may lose or repeat a
// change where it turns from the history to new commits, and a change that was yielded can be read.
func concurrentWatchBegin(e *env) {
	const watches = 4
	commits := sized(150, 40)
	e.must(set("key", "0"))
	e.parallel(1+watches, func(i int) error {
		if i == watches {
			for n := 1; n <= commits; n++ {
				if _, err := e.Commit(e.ctx, kv.Txn{Ops: []kv.Op{set("key", strconv.Itoa(n))}}); err != nil {
					return fmt.Errorf("Commit: error %w", err)
				}
				runtime.Gosched()
			}
			return nil
		}

		for n, watched := 0, 0; n < commits; {
			p, err := e.Scan(e.ctx, kv.Range{From: "key", To: "kez", Limit: 2})
			if err != nil || len(p.Records) != 1 {
				return fmt.Errorf("Scan returns %s and error %v", recordsText(p.Records), err)
			}
			n, _ = strconv.Atoi(string(p.Records[0].Value)) // another value fails below
			if n < watched {
				return fmt.Errorf("after Watch has yielded value %d, Scan returns %s", watched, recordsText(p.Records))
			}
			if n < commits {
				watched = min(n+3+i, commits)
				if err := e.watchCounter(p.At, n+1, watched); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// watchCounter requires that the changes of "key" after a revision have the values from first to last.
func (e *env) watchCounter(from kv.Revision, first, last int) error {
	var wrong error
	err := e.watch("key", from, func(c kv.Change) bool {
		if string(c.Value) != strconv.Itoa(first) {
			wrong = fmt.Errorf("Watch from the At of a scan, %d, yields %s, want value %d", from, changeText(c), first)
		} else if r, err := e.Get(e.ctx, c.Key); err != nil || r.Revision < c.Revision {
			wrong = fmt.Errorf("after Watch has yielded %s, Get returns %s and error %v", changeText(c), recordText(r), err)
		}
		first++
		return wrong == nil && first <= last
	})
	if err != nil {
		return fmt.Errorf("Watch from the At of a scan, %d, does not yield value %d: %w", from, first, err)
	}
	return wrong
}
