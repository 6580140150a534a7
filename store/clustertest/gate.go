package clustertest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Values of What in a [Match] for requests to a cluster's backend.
const (
	// Read is a read of one record, or of a range.
	Read = "read"
	// Commit is a transaction.
	Commit = "commit"
)

// gate wraps the backend of a cluster, to simulate crashes, old records and failures.
type gate struct {
	kv.Backend // the world's
	n          *node
}

var _ kv.Backend = (*gate)(nil)

// noFaultKey is the context key of the world's own reads, which no fault affects.
type noFaultKey struct{}

// errCrashed is the error of a crashed cluster's backend. It is that of a fault, because a cluster can crash in the middle
// of its work. A backend that is really closed fails that work.
var errCrashed error = &faultError{kv.ErrClosed}

// beforeAccess is called before each use of the backend.
func (g *gate) beforeAccess(ctx context.Context, what string) (faultEffect, error) {
	if g.n.isDown() {
		return faultEffect{}, errCrashed
	}
	if ctx.Value(noFaultKey{}) != nil {
		return faultEffect{}, nil
	}
	b := g.n.w.applyFault(ctx, &Action{Cluster: g.n.id, What: what}, nil)
	if b.err != nil && !b.after {
		return b, &faultError{b.err}
	}
	return b, ctx.Err()
}

func (g *gate) Get(ctx context.Context, key string) (kv.Record, error) {
	if _, err := g.beforeAccess(ctx, Read); err != nil {
		return kv.Record{}, err
	}
	return g.getOldOrCurrent(ctx, key, g.past(ctx))
}

// getOldOrCurrent returns the old version of a record, if there is one, and otherwise the record
// itself.
func (g *gate) getOldOrCurrent(ctx context.Context, key string, old map[string]kv.Record) (kv.Record, error) {
	if rec, was := old[key]; was {
		return rec, nil
	}
	g.n.w.using.RLock()
	defer g.n.w.using.RUnlock()
	return g.Backend.Get(ctx, key)
}

func (g *gate) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if _, err := g.beforeAccess(ctx, Read); err != nil {
		return kv.Page{}, err
	}
	old := g.past(ctx)
	g.n.w.using.RLock()
	defer g.n.w.using.RUnlock()
	if len(old) > 0 {
		return g.scanPast(ctx, r, old)
	}
	return g.Backend.Scan(ctx, r)
}

func (g *gate) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	b, err := g.beforeAccess(ctx, Commit)
	if err != nil {
		return 0, err
	}
	if old := g.past(ctx); old != nil && len(t.Ops) == 0 {
		return 0, g.checkOldConditions(ctx, t.If, old)
	}
	rev, err := g.n.commit(ctx, t)
	if err != nil || len(t.Ops) == 0 {
		return rev, err
	}
	if b.err == nil { // otherwise the answer of the whole call is lost
		b.err = answerLost(ctx, g.n)
	}
	if b.err != nil {
		g.n.markStale()
		return 0, &faultError{fmt.Errorf("%w: %w", kv.ErrUnknownOutcome, b.err)}
	}
	return rev, nil
}

// checkOldConditions checks conditions against the past state.
func (g *gate) checkOldConditions(ctx context.Context, conditions []kv.Condition, old map[string]kv.Record) error {
	for _, c := range conditions {
		rec, err := g.getOldOrCurrent(ctx, c.Key, old)
		if err != nil {
			return err
		}
		if rec.Revision != c.Revision {
			return fmt.Errorf("%w: key %q is at revision %d, not %d", kv.ErrConflict, c.Key, rec.Revision, c.Revision)
		}
	}
	return nil
}

// Close does nothing: the backend is the world's.
func (g *gate) Close() error { return nil }

// markStale makes the next access to the cluster reload the view of its store.
func (n *node) markStale() {
	n.w.mu.Lock()
	defer n.w.mu.Unlock()
	n.stale = true
}

// oldRecord is a record as it was until a time.
type oldRecord struct {
	kv.Record
	until time.Time
}

// commit writes t and, if clients can see the past, keeps the old records.
func (n *node) commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	w := n.w
	w.using.RLock()
	defer w.using.RUnlock()
	if err := w.checkNotRestored(ctx); err != nil {
		return 0, err
	}
	w.mu.Lock()
	keep := max(w.lag.Read, w.lag.Peer)
	w.mu.Unlock()
	if keep == 0 && n.own.Host == "" || len(t.Ops) == 0 {
		return w.backend.Commit(ctx, t)
	}
	n.writing.Lock() // no other commit may come between the read and the write
	defer n.writing.Unlock()
	old := make([]oldRecord, len(t.Ops))
	for i, op := range t.Ops {
		if keep == 0 {
			break
		}
		rec, err := w.backend.Get(ctx, op.Key)
		if err != nil {
			return 0, err
		}
		old[i].Record = rec
	}
	rev, err := w.backend.Commit(ctx, t)
	if err != nil {
		return rev, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	n.followCommit(&t, rev)
	if keep == 0 {
		return rev, nil
	}
	n.history = slices.DeleteFunc(n.history, func(b oldRecord) bool { return !b.until.After(w.now.Add(-keep)) })
	for i := range old {
		old[i].until = w.now
	}
	n.history = append(n.history, old...)
	return rev, nil
}

// since returns the records that changed after a time, with their content at that time.
func (n *node) since(at time.Time) map[string]kv.Record {
	n.w.mu.Lock()
	defer n.w.mu.Unlock()
	old := map[string]kv.Record{}
	for _, b := range n.history {
		if _, earlier := old[b.Key]; !earlier && b.until.After(at) {
			old[b.Key] = b.Record
		}
	}
	return old
}

// scanPast reads a page with old versions of some records.
func (g *gate) scanPast(ctx context.Context, r kv.Range, old map[string]kv.Record) (kv.Page, error) {
	// A page of this length still has enough records after any change.
	page, err := g.Backend.Scan(ctx, kv.Range{From: r.From, To: r.To, Limit: r.Limit + len(old) + 1, At: r.At})
	if err != nil {
		return kv.Page{}, err
	}
	var all kv.Page
	if page.More { // otherwise the backend does not keep the snapshot
		all.At = page.At
	}
	for _, rec := range page.Records {
		if _, changed := old[rec.Key]; !changed {
			all.Records = append(all.Records, rec)
		}
	}
	for _, rec := range old {
		if rec.Revision != 0 && rec.Key >= r.From && (r.To == "" || rec.Key < r.To) {
			all.Records = append(all.Records, rec)
		}
	}
	slices.SortFunc(all.Records, func(a, b kv.Record) int { return strings.Compare(a.Key, b.Key) })
	if len(all.Records) > r.Limit {
		all.Records, all.More = all.Records[:r.Limit], true
	}
	return all, nil
}

// past is a cluster as it was at a time.
type past struct {
	n  *node
	at time.Time
}

type pastKey struct{}

// past returns the old records that a call sees, nil if it sees the present.
func (g *gate) past(ctx context.Context) map[string]kv.Record {
	if p, ok := ctx.Value(pastKey{}).(past); ok && p.n == g.n {
		return g.n.since(p.at)
	}
	return nil
}
