package kvtest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// handles is one backend that gives each call to the next of several handles of a store.
type handles struct {
	kv.Backend // the first handle
	all        []kv.Backend
	calls      atomic.Uint64
}

func (h *handles) next() kv.Backend { return h.all[h.calls.Add(1)%uint64(len(h.all))] }

func (h *handles) Get(ctx context.Context, key string) (kv.Record, error) {
	return h.next().Get(ctx, key)
}

func (h *handles) GetAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	return kv.GetAll(ctx, h.next(), keys)
}

func (h *handles) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return h.next().Scan(ctx, r)
}

func (h *handles) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	return h.next().Commit(ctx, t)
}

func (h *handles) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return h.next().Watch(ctx, prefix, from)
}

// another returns the case with another handle of its store, whose connections n can cut.
func (e *env) another(n *network) *env {
	other := *e
	other.Backend = e.caps.OpenAgain(e.TB, e.Backend, n.wrap)
	return &other
}

// onThreeHandles returns a case that runs with its calls spread over three handles.
func onThreeHandles(run func(*env)) func(*env) {
	return func(e *env) {
		all := []kv.Backend{e.Backend, e.another(&network{}).Backend, e.another(&network{}).Backend}
		e.Backend = &handles{Backend: e.Backend, all: all}
		run(e)
	}
}

// concurrentOrder has writers of different keys and a running watch. The watch must yield each commit at its revision:
// a commit that becomes visible after one with a higher revision would be skipped.
func concurrentOrder(e *env) {
	const writers, each = 6, 30
	start := e.must(set("before", ""))
	committed := make([][]kv.Change, writers)
	var watched []kv.Change
	e.parallel(writers+1, func(w int) error {
		if w == writers {
			err := e.watch("", start, func(c kv.Change) bool {
				watched = append(watched, c)
				return len(watched) < writers*each
			})
			if err != nil {
				return fmt.Errorf("after %d of %d changes Watch ends: %w", len(watched), writers*each, err)
			}
			return nil
		}

		last := start
		for i := range each {
			op := set(fmt.Sprint("key ", w, " ", i), "1")
			rev, err := e.Commit(e.ctx, kv.Txn{Ops: []kv.Op{op}})
			if err != nil {
				return fmt.Errorf("Commit: error %w", err)
			}
			if rev <= last {
				return fmt.Errorf("the revision after %d is %d", last, rev)
			}
			last = rev
			committed[w] = append(committed[w], kv.Change{Key: op.Key, Value: op.Value, Revision: rev})
		}
		return nil
	})

	want := slices.Concat(committed...)
	slices.SortFunc(want, func(a, b kv.Change) int { return int(a.Revision) - int(b.Revision) })
	for i := range want[1:] {
		e.wantNext(want[i+1].Revision, want[i].Revision)
	}
	if d := changesDifference(watched, want); d != "" {
		e.fail("Watch beside concurrent Commits yields %s", d)
	}
}

// settleTime lets a watch begin to wait. If it is too short, a case may miss a fault, but it can't fail.
const settleTime = 50 * time.Millisecond

// wakes requires that a waiting watch of other yields a commit of e. before is called just before the commit. It
// returns the error with which the watch ends instead.
func (e *env) wakes(other *env, before func()) error {
	e.Helper()
	start := e.must(set("key", "first"))
	var got kv.Change
	ended := e.idle(func(begun func()) error {
		return other.watch("key", start-1, func(c kv.Change) bool {
			begun()
			got = c
			return c.Revision == start
		})
	})
	time.Sleep(settleTime)
	before()

	want := kv.Change{Key: "key", Value: []byte("second"), Revision: e.must(set("key", "second"))}
	err := <-ended
	if errors.Is(err, errPatience) || errors.Is(err, errEnded) || (err == nil && !sameChange(got, want)) {
		e.fail("a Watch of another handle yields %s and %v, want %s", changeText(got), err, changeText(want))
	}
	return err
}

func handlesWatch(e *env) {
	if err := e.wakes(e.another(&network{}), func() {}); err != nil {
		e.fail("a Watch of another handle returns error %v", err)
	}
}

// handlesNoChange commits nothing through a handle whose last call was before the newest revision.
func handlesNoChange(e *env) {
	other := e.another(&network{})
	met := []kv.Condition{{Key: "own", Revision: other.must(set("own", ""))}}
	absent := []kv.Op{del("absent")}
	for i, t := range []kv.Txn{{}, {Ops: absent}, {If: met}, {If: met, Ops: absent}} {
		newest := e.must(set("key", fmt.Sprint(i)))
		if rev := other.mustTxn(t); !e.isRevision(rev, newest) {
			e.fail("Commit of %s changes nothing and returns revision %d, but the newest, from another handle, is %d", txnText(t), rev, newest)
		}
	}
}

func handlesClose(e *env) {
	other := e.another(&network{})
	rev := other.must(set("a", "1"))
	if err := other.Close(); err != nil {
		e.fail("Close returns error %v", err)
	}
	e.wantRecord("a", "1", rev)
	e.wantNext(e.must(set("a", "2")), rev)
}

// handlesLease uses a lease through another handle, and closes that one. The leases of both must outlive it.
func handlesLease(e *env) {
	l, ok := e.grant(longTTL)
	if !ok {
		return
	}
	other := e.another(&network{})
	if !other.alive(l) {
		e.fail("a new lease of an hour is not alive for another handle")
	}
	other.wantNotGrantedAgain(l)
	granted, _ := other.grant(longTTL)

	other.mustClose()
	time.Sleep(settleTime) // a server may need time to notice the end of a session
	if !e.alive(l) {
		e.fail("a lease of an hour ends when another handle is closed")
	}
	if !e.alive(granted) {
		e.fail("a lease of an hour ends when the handle that granted it is closed")
	}
}
