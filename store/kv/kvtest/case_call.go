package kvtest

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// namedCall is a call of a backend, of which only the error matters.
type namedCall struct {
	name string
	do   func(ctx context.Context) error
}

// eachKindOfCall writes some records, and returns calls of each kind, also those that a backend can answer without its
// engine. It has made the reads once, so that a cache has them.
func (e *env) eachKindOfCall() []namedCall {
	e.Helper()
	rev := e.must(set("a", "1"), set("b", "1"))
	var calls []namedCall
	add := func(name string, do func(context.Context) error) { calls = append(calls, namedCall{name, do}) }

	for _, key := range []string{"a", "absent"} {
		add(fmt.Sprintf("Get(%q)", key), func(ctx context.Context) error { return errorOf(e.Get(ctx, key)) })
	}
	add("GetAll", func(ctx context.Context) error { return errorOf(kv.GetAll(ctx, e.Backend, []string{"a", "b"})) })
	ranges := []kv.Range{{Limit: 1}, {From: "z", Limit: beyondPage}, {From: "b", To: "b", Limit: 1}}
	if !e.caps.NoSnapshots {
		ranges = append(ranges, kv.Range{Limit: 1, At: e.scan(ranges[0]).At})
	}
	for _, r := range ranges {
		add("Scan("+rangeText(r)+")", func(ctx context.Context) error { return errorOf(e.Scan(ctx, r)) })
	}
	if l, ok := e.grant(longTTL); ok {
		leases := kv.Leases(e.Backend)
		add("Grant", func(ctx context.Context) error { return errorOf(leases.Grant(ctx, longTTL)) })
		add("Renew", func(ctx context.Context) error { return leases.Renew(ctx, l) })
		add("Alive", func(ctx context.Context) error { return errorOf(leases.Alive(ctx, l)) })
	}
	for _, c := range calls {
		if err := c.do(e.ctx); err != nil {
			e.fail("%s returns error %v", c.name, err)
		}
	}

	met := []kv.Condition{{Key: "a", Revision: rev}}
	for _, t := range []kv.Txn{
		{},
		{If: met},
		{Ops: []kv.Op{del("absent")}},
		{If: met, Ops: []kv.Op{set("c", "2")}},
		{Ops: []kv.Op{del("b")}},
		{Ops: []kv.Op{set("a", "2")}},
		{Ops: []kv.Op{set("a", "2"), set("b", "2")}},
		{Ops: numbered(e.MaxOps(), "2")},
	} {
		add("Commit of "+txnText(t), func(ctx context.Context) error { return errorOf(e.Commit(ctx, t)) })
	}
	return calls
}

func errorOf[T any](_ T, err error) error { return err }

func contextDone(e *env) {
	calls := e.eachKindOfCall()
	canceled, cancel := context.WithCancel(e.ctx)
	cancel()
	late, cancel := context.WithDeadline(e.ctx, time.Unix(1, 0))
	defer cancel()
	withCause, cancelWith := context.WithCancelCause(e.ctx)
	cancelWith(errors.New("the cause of the context's end"))

	before := e.all()
	for _, ctx := range []context.Context{canceled, late, withCause} {
		for _, c := range calls {
			err := c.do(ctx)
			e.wantError(err, ctx.Err(), "with a context that is done, %s", c.name)
			if errors.Is(err, kv.ErrUnknownOutcome) {
				e.fail("with a context that was done before, %s returns error %v, want a known outcome", c.name, err)
			}
		}
		e.unchanged(before, "a Commit with a context that is done")
	}
}

// endingContext is canceled when a backend looks at it for the nth time.
type endingContext struct {
	context.Context
	cancel    context.CancelFunc
	looksLeft atomic.Int32
}

func (c *endingContext) look() {
	if c.looksLeft.Add(-1) == 0 {
		c.cancel()
	}
}

func (c *endingContext) Err() error {
	c.look()
	return c.Context.Err()
}

func (c *endingContext) Done() <-chan struct{} {
	c.look()
	return c.Context.Done()
}

// contextEnding ends the context during a Commit: each time that the backend looks at it, and after several durations.
// The result must be true, or say that the outcome is unknown.
func contextEnding(e *env) {
	const looks, durations = 8, 8
	results := make([]error, looks+durations)
	for i := range results {
		ctx, cancel := context.WithCancel(e.ctx)
		ending := &endingContext{Context: ctx, cancel: cancel}
		if i < looks {
			ending.looksLeft.Store(int32(i + 1))
		} else {
			defer time.AfterFunc(20*time.Microsecond<<(i-looks), cancel).Stop()
		}
		_, results[i] = e.Commit(ending, kv.Txn{Ops: []kv.Op{set(fmt.Sprint("a ", i), "1"), set(fmt.Sprint("b ", i), "1")}})
		cancel()
	}
	time.Sleep(settleTime) // for a commit that goes on after its call
	e.must(set("later", ""))

	written := map[string]bool{}
	for _, r := range e.all().Records {
		written[r.Key] = true
	}
	for i, err := range results {
		applied := written[fmt.Sprint("a ", i)]
		switch {
		case applied != written[fmt.Sprint("b ", i)]:
			e.fail("a Commit whose context ends meanwhile is applied in part")
		case errors.Is(err, kv.ErrUnknownOutcome):
		case applied && err != nil:
			e.fail("a Commit whose context ends meanwhile is applied, but its error does not match ErrUnknownOutcome: %v", err)
		case !applied:
			e.wantError(err, context.Canceled, "a Commit whose context ends meanwhile is not applied, and")
		}
	}
}

func closeCalls(e *env) {
	calls := e.eachKindOfCall()
	newest := e.all().At
	for range 3 {
		e.mustClose()
		for _, c := range calls {
			e.wantError(c.do(e.ctx), kv.ErrClosed, "after Close, %s", c.name)
		}
		if e.caps.NoWatch {
			continue
		}
		for _, from := range []kv.Revision{0, newest} {
			err := e.watch("", from, func(kv.Change) bool { return false })
			e.wantError(err, kv.ErrClosed, "after Close, a new Watch from revision %d", from)
		}
	}
}

func (e *env) mustClose() {
	e.Helper()
	if err := e.await("Close", e.Close); err != nil {
		e.fail("Close returns error %v", err)
	}
}

// closeWatch closes the store while some watches wait for changes, and the consumer of another one handles a change.
func closeWatch(e *env) {
	l := newLedger(e)
	l.put(set("a", "1"))
	idle := l.startWatches([]string{"", "", "a", "a"}, l.start, quickConsumer)
	l.wantChangesOf(idle)
	idle = append(idle, l.startWatch("nothing", l.newest, quickConsumer))
	time.Sleep(settleTime)

	busy := e.watch("", l.start, func(kv.Change) bool {
		e.mustClose()
		return true
	})
	e.wantError(busy, kv.ErrClosed, "after Close, a Watch whose consumer handles a change")
	for _, f := range idle {
		_, err := f.receive()
		e.wantError(err, kv.ErrClosed, "after Close, %s, which waits for changes,", f)
	}
}

// closeBusy closes the store during calls. They may fail in any way, but must end.
func closeBusy(e *env) {
	const callers = 4
	var calls atomic.Int32
	e.parallel(callers, func(i int) error {
		for range 10 {
			key := fmt.Sprint("key ", i)
			_, _ = e.Commit(e.ctx, kv.Txn{Ops: []kv.Op{set(key, "")}})
			_, _ = e.Get(e.ctx, key)
			_, _ = e.Scan(e.ctx, kv.Range{Limit: 1})
			if calls.Add(1) == 5*callers {
				return e.Close()
			}
		}
		return nil
	})
	e.wantError(errorOf(e.Get(e.ctx, "a")), kv.ErrClosed, "after Close, Get")
}
