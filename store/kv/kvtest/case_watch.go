package kvtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// commitExamples commits a few transactions and returns all their changes. The last one writes the
// key "~end", so that follow knows where to stop.
func (e *env) commitExamples() []kv.Change {
	e.Helper()
	var want []kv.Change
	for _, ops := range [][]kv.Op{
		{set("a/1", "one"), set("b/1", "one")},
		{set("a/2", "two")},
		{set("b/2", "x"), set("a/1", "again"), del("absent"), del("a/2"), set("a/0", "")},
		{del("absent")},
		{del("b/1")},
		{set("a/1", "again")},
		{set("a/2", "back"), set("a", "no slash"), set("a0", "after the slash")},
	} {
		rev := e.must(ops...)
		for _, op := range ops {
			if op.Key != "absent" {
				want = append(want, kv.Change{Key: op.Key, Value: op.Value, Deleted: op.Delete, Revision: rev})
			}
		}
	}
	e.must(set("~end", ""))
	return want
}

// watchYields requires that a watch of all keys yields these changes.
func (e *env) watchYields(from kv.Revision, want []kv.Change) {
	e.Helper()
	got := e.follow("", from, "~end")
	if d := changesDifference(got, want); d != "" {
		e.fail("Watch(\"\", %d) yields %s", from, d)
	}
}

func watchAll(e *env) {
	start := e.all().At
	want := e.commitExamples()
	e.watchYields(start, want)
	e.watchYields(start, want) // a second watch yields the same
	if start == 0 {
		e.watchYields(0, want)
	}
}

func watchResume(e *env) {
	e.must(set("before", ""))
	start := e.all().At
	want := e.commitExamples()
	for from := start; from <= want[len(want)-1].Revision; from++ {
		i := slices.IndexFunc(want, func(c kv.Change) bool { return c.Revision > from })
		if i < 0 {
			i = len(want)
		}
		e.watchYields(from, want[i:])
	}
}

func watchPrefix(e *env) {
	start := e.all().At
	all := e.commitExamples()
	for _, prefix := range []string{"a", "a/", "a/1", "b/", "c"} {
		want := slices.DeleteFunc(slices.Clone(all), func(c kv.Change) bool { return !strings.HasPrefix(c.Key, prefix) })
		e.must(set(prefix+"~end", ""))
		// ignore the end marks of the other prefixes, which can be under this prefix
		got := slices.DeleteFunc(e.follow(prefix, start, prefix+"~end"), func(c kv.Change) bool { return strings.HasSuffix(c.Key, "~end") })
		if d := changesDifference(got, want); d != "" {
			e.fail("Watch(%q, %d) yields %s", prefix, start, d)
		}
	}
}

// watchMany reads more changes than a backend is likely to buffer, in transactions that must not
// be split.
func watchMany(e *env) {
	start := e.all().At
	var want []kv.Change
	for i := range 300 {
		ops := []kv.Op{}
		for j := range 1 + i%7 {
			ops = append(ops, set(fmt.Sprintf("k%d", j), fmt.Sprint(i)))
		}
		rev := e.must(ops...)
		for _, op := range ops {
			want = append(want, kv.Change{Key: op.Key, Value: op.Value, Revision: rev})
		}
	}
	e.must(set("~end", ""))
	e.watchYields(start, want)
}

// watchLive writes each change after the watch has yielded the previous one.
func watchLive(e *env) {
	const n = 20
	want := e.must(set("key", "0"))
	seen := 0
	err := e.watch("key", want-1, func(c kv.Change) bool {
		if c.Revision != want || string(c.Value) != fmt.Sprint(seen) {
			e.fail("Watch returns %s, want revision %d with value %d", changeText(c), want, seen)
		}
		if seen++; seen == n {
			return false
		}
		e.must(set("other", "unseen"))
		want = e.must(set("key", fmt.Sprint(seen)))
		return true
	})
	if err != nil {
		e.fail("after %d of %d changes Watch ends: %v", seen, n, err)
	}
}

// watchCancel ends a context between two transactions, and within one.
func watchCancel(e *env) {
	start := e.all().At
	for _, op := range numbered(10, "") {
		e.must(op)
	}
	cancelAtThirdChange(e, start)
	cancelAtThirdChange(e, e.must(numbered(e.MaxOps(), "")...)-1)
}

func cancelAtThirdChange(e *env, start kv.Revision) {
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel()
	wrong := e.await("a Watch that is cancelled at its third change", func() error { return watchUntilCancelled(ctx, cancel, e.Backend, start) })
	if wrong != nil {
		e.fail("%v", wrong)
	}
}

func watchUntilCancelled(ctx context.Context, cancel func(), b kv.Backend, start kv.Revision) error {
	seen := 0
	for c, err := range b.Watch(ctx, "", start) {
		if ctx.Err() != nil {
			return fmt.Errorf("Watch yields %s and error %v after its context was done", changeText(c), err)
		}
		if err != nil {
			return fmt.Errorf("Watch returns error %v", err)
		}
		if seen++; seen == 3 {
			cancel()
		}
	}
	if seen != 3 {
		return fmt.Errorf("Watch ended after %d changes, before its context was done", seen)
	}
	for c, err := range b.Watch(ctx, "", start) {
		return fmt.Errorf("Watch with a context that is done yields %s and error %v", changeText(c), err)
	}
	return nil
}

func watchCancelIdle(e *env) {
	rev := e.must(set("key", ""))
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel()
	idle := e.idle(func(begun func()) error {
		for c, err := range e.Watch(ctx, "", rev-1) {
			if c.Key != "key" || err != nil {
				return fmt.Errorf("yields %s and error %v", changeText(c), err)
			}
			begun() // the caller expects no further change
		}
		return nil
	})
	cancel()
	if err := e.await("ending a Watch whose context is done", func() error { return <-idle }); err != nil {
		e.fail("a Watch without changes: %v", err)
	}
}

// idle starts a watch in a goroutine, and returns when that has called begun. The channel gets
// the error with which the watch ends.
func (e *env) idle(watch func(begun func()) error) <-chan error {
	e.Helper()
	running, ended := make(chan struct{}), make(chan error, 1)
	go func() { ended <- safely(func() error { return watch(sync.OnceFunc(func() { close(running) })) }) }()
	var early error
	e.mustEnd("a Watch of existing records", func() {
		select {
		case <-running:
		case err := <-ended:
			early = errors.Join(errors.New("ends too early"), err)
		}
	})
	if early != nil {
		e.fail("a Watch: %v", early)
	}
	return ended
}

// inTurn watches n changes after revision from. Their values must be 1, 2 and so on.
func (e *env) inTurn(from kv.Revision, n int) error {
	seen := 0
	var wrong error
	err := e.watch("", from, func(c kv.Change) bool {
		seen++
		if string(c.Value) != fmt.Sprint(seen) {
			wrong = fmt.Errorf("Watch returns %s, want value %d", changeText(c), seen)
		}
		return wrong == nil && seen < n
	})
	return errors.Join(wrong, err)
}

// watchSlow blocks the consumer of a watch while others write and watch. Then that watch must
// yield all changes.
func watchSlow(e *env) {
	const n = 500
	start := e.must(set("key", "0"))
	seen := 0
	err := e.watch("", start-1, func(c kv.Change) bool {
		if string(c.Value) != fmt.Sprint(seen) {
			e.fail("Watch returns %s, want value %d", changeText(c), seen)
		}
		if seen == 0 {
			err := e.await("writing and watching while another watch is blocked", func() error {
				for i := range n {
					if _, err := e.Commit(e.ctx, kv.Txn{Ops: []kv.Op{set("key", fmt.Sprint(i+1))}}); err != nil {
						return err
					}
				}
				return e.inTurn(start, n)
			})
			if err != nil {
				e.fail("while a watch is blocked: error %v", err)
			}
		}
		seen++
		return seen <= n
	})
	if err != nil {
		e.fail("after %d of %d changes a slow Watch ends: %v", seen, n+1, err)
	}
}

// watchRevisions has a backlog of more revisions than the store has records in a page. Few are under one prefix. At the
// end, the backlog of one watch is compacted.
func watchRevisions(e *env) {
	l := newLedger(e)
	l.put(set("rare", ""))
	slow := l.startWatches([]string{"", "", "rare"}, l.start, slowConsumer)
	l.wantChangesOf(slow)

	for round := range sized(beyondPage, 260)/crowd + 1 {
		txns := make([]kv.Txn, crowd)
		for i, op := range numbered(crowd, fmt.Sprint(round)) {
			if (round+i)%6 == 5 {
				op = del(op.Key)
			}
			txns[i].Ops = []kv.Op{op, set("a key with many versions", op.Key)}
		}
		l.applyTogether(txns)
	}
	l.markEnds("rare")
	l.wantFirstPage(kv.Range{Limit: 2})

	followers := append(slow[1:], l.startWatch("rare", l.start, quickConsumer))
	for _, n := range []kv.Revision{0, 9, 99, 255, 999} { // before a revision gets another digit or byte
		if l.start+n < l.newest {
			followers = append(followers, l.startWatch("", l.start+n, quickConsumer))
		}
	}
	l.wantLastChanges(followers...)

	if e.caps.Compact != nil {
		e.compact()
	}
	l.markEnds("")
	slow[0].wantChangesOrCompacted()
}

// watchAgain uses one sequence several times, also after its consumer has stopped within a transaction.
func watchAgain(e *env) {
	l := newLedger(e)
	ctx, cancel := context.WithTimeout(e.ctx, 3*patience)
	defer cancel()
	l.put(set("before", ""))
	changes := e.Watch(ctx, "", l.newest)
	l.put(set("b", "1"), set("a", "1"), del("before"))
	l.put(del("a"))

	for use, n := range []int{2, 1, 4} {
		var got []kv.Change
		var failure error
		e.mustEnd("a Watch whose consumer stops", func() {
			for c, err := range changes {
				got, failure = append(got, c), err
				if err != nil || len(got) == n {
					break
				}
			}
		})
		if failure != nil {
			e.fail("use %d of one sequence of Watch returns error %v", use+1, failure)
		}
		if d := changesDifference(got, l.changes[1:1+n]); d != "" {
			e.fail("use %d of one sequence of Watch yields %s", use+1, d)
		}
	}
}

// watchQuiet commits each kind of change after pauses of several durations. Meanwhile one consumer is blocked, and other
// watches end. Records and snapshots must not change with time either.
func watchQuiet(e *env) {
	l := newLedger(e)
	l.put(set("a", ""), set("key", ""))
	second := kv.Range{From: "key", Limit: 2, At: l.wantFirstPage(kv.Range{Limit: 1}).At}
	paged := l.sorted()
	slow := l.startWatch("", l.start, slowConsumer)
	followers := l.startWatches([]string{"key", "key", ""}, l.newest, quickConsumer)

	for i, op := range []kv.Op{set("key", "1"), del("key"), {Key: "key"}, {Key: "key"}, del("key")} {
		ending := l.startWatch("key", l.newest, quickConsumer)
		time.Sleep([]time.Duration{0, time.Millisecond, settleTime, 0, sized(1050*time.Millisecond, settleTime)}[i])
		ending.stop()
		l.put(op)
		l.wantChangesOf(followers)
	}
	slow.wantChanges()
	l.wantAll()
	if !e.caps.NoSnapshots {
		e.wantPageOrCompacted(second, paged)
	}
}

// watchDeadline ends a watch by the deadline of its context.
func watchDeadline(e *env) {
	rev := e.must(set("key", ""))
	for _, timeout := range []time.Duration{-time.Second, time.Millisecond, settleTime} {
		ctx, cancel := context.WithTimeout(e.ctx, timeout)
		defer cancel()
		wrong := e.await("a Watch whose deadline has passed", func() error {
			for c, err := range e.Watch(ctx, "", rev) {
				return fmt.Errorf("yields %s and error %v", changeText(c), err)
			}
			return nil
		})
		if wrong != nil {
			e.fail("a Watch without changes and with a timeout of %v %v", timeout, wrong)
		}
	}
}

// watchCrowd blocks the consumers of many watches. That must not use up what calls and other watches need.
func watchCrowd(e *env) {
	l := newLedger(e)
	l.put(set("a", "1"), set("b", "1"))
	slow := l.startWatches(make([]string, crowd), l.start, slowConsumer)
	l.wantChangesOf(slow)
	quick := l.startWatch("", l.start, quickConsumer)
	for _, op := range []kv.Op{set("a", "2"), del("b"), set("c", "")} {
		l.put(op)
		quick.wantChanges()
	}
	l.wantAll()
	l.wantLastChanges(slow...)
}
