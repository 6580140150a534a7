package kvtest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// ledger commits to a new backend and notes what was committed, so it knows the right result of every read.
type ledger struct {
	*env
	records map[string]kv.Record
	changes []kv.Change
	// changedBytes is the size of the values in changes.
	changedBytes  int
	start, newest kv.Revision
	// inOrder caches the result of sorted.
	inOrder []kv.Record
}

func newLedger(e *env) *ledger {
	e.Helper()
	start := e.all().At
	return &ledger{env: e, records: map[string]kv.Record{}, start: start, newest: start}
}

// apply commits a transaction that must be accepted.
func (l *ledger) apply(t kv.Txn) {
	l.Helper()
	l.note(t, l.mustTxn(t))
}

// put is apply without conditions.
func (l *ledger) put(ops ...kv.Op) {
	l.Helper()
	l.apply(kv.Txn{Ops: ops})
}

// applyTogether commits transactions that each change something, all at once. An engine that syncs in groups needs far
// less time for that.
func (l *ledger) applyTogether(txns []kv.Txn) {
	l.Helper()
	revs := make([]kv.Revision, len(txns))
	results := make(chan error, len(txns))
	for i, t := range txns {
		go func() {
			results <- safely(func() (err error) {
				revs[i], err = l.Commit(l.ctx, t)
				return err
			})
		}()
	}
	for range txns {
		if err := l.await("Commit", func() error { return <-results }); err != nil {
			l.fail("one of %d concurrent Commits returns error %v", len(txns), err)
		}
	}
	l.noteInOrder(txns, revs)
}

// noteInOrder enters transactions in the order of their revisions. Revision 0 means that one was rejected.
func (l *ledger) noteInOrder(txns []kv.Txn, revs []kv.Revision) {
	l.Helper()
	for _, rev := range slices.Compact(slices.Sorted(slices.Values(revs))) {
		for i, t := range txns {
			if rev != 0 && revs[i] == rev {
				l.note(t, rev)
			}
		}
	}
}

// note enters a transaction that was accepted, and checks its revision.
func (l *ledger) note(t kv.Txn, rev kv.Revision) {
	l.Helper()
	before := len(l.changes)
	for _, op := range t.Ops {
		_, present := l.records[op.Key]
		switch {
		case !op.Delete:
			l.records[op.Key] = kv.Record{Key: op.Key, Value: op.Value, Revision: rev}
			l.changes = append(l.changes, kv.Change{Key: op.Key, Value: op.Value, Revision: rev})
			l.changedBytes += len(op.Value)
		case present:
			delete(l.records, op.Key)
			l.changes = append(l.changes, kv.Change{Key: op.Key, Deleted: true, Revision: rev})
		}
	}

	want := l.newest
	if len(l.changes) > before {
		want++
		l.inOrder = nil
	}
	if !l.isRevision(rev, want) {
		l.fail("Commit of %s makes %d changes after revision %d, and returns revision %d", txnText(t), len(l.changes)-before, l.newest, rev)
	}
	l.newest = rev
}

// write commits operations in a drawn order, in transactions of several sizes up to the largest.
func (l *ledger) write(ops []kv.Op) {
	l.Helper()
	ops = slices.Clone(ops)
	l.rand.Shuffle(len(ops), func(i, j int) { ops[i], ops[j] = ops[j], ops[i] })

	most := l.MaxOps()
	for i := 0; len(ops) > 0; i++ {
		limit := most
		if first := []int{1, most, 2, most - 1, 1 + l.rand.IntN(most)}; i < len(first) {
			limit = first[i]
		}
		n, size := 0, 0
		for ; n < min(limit, len(ops)); n++ {
			size += len(ops[n].Key) + len(ops[n].Value)
			if size > kv.MaxTxnBytes {
				break
			}
		}
		l.put(ops[:n]...)
		ops = ops[n:]
	}
}

// refuse commits a transaction that must fail. The reads that follow show whether it has changed something.
func (l *ledger) refuse(t kv.Txn, want error, why string) {
	l.Helper()
	if _, err := l.commit(t); !errors.Is(err, want) {
		l.wantError(err, want, "Commit of %s, %s,", txnText(t), why)
	}
}

// record returns what Get must return.
func (l *ledger) record(key string) kv.Record {
	r := l.records[key]
	r.Key = key
	return r
}

// met returns the condition that a key is as it is now.
func (l *ledger) met(key string) kv.Condition {
	return kv.Condition{Key: key, Revision: l.records[key].Revision}
}

func (l *ledger) allMet(keys []string) (conditions []kv.Condition) {
	for _, key := range keys {
		conditions = append(conditions, l.met(key))
	}
	return conditions
}

// sorted returns the records in the order of their keys. Later commits don't change the slice.
func (l *ledger) sorted() []kv.Record {
	if l.inOrder == nil {
		l.inOrder = slices.SortedFunc(maps.Values(l.records), func(a, b kv.Record) int { return strings.Compare(a.Key, b.Key) })
	}
	return l.inOrder
}

// mayBeCompacted reports whether err is an ErrCompacted that must be accepted: the contract does not say how much history
// a backend keeps, so the suite only demands a little.
func (l *ledger) mayBeCompacted(err error) bool {
	isLong := len(l.changes) > 500 || l.changedBytes > kv.MaxTxnBytes/4
	if !isLong || !errors.Is(err, kv.ErrCompacted) {
		return false
	}
	l.Logf("the rest is not checked, because the backend does not keep %d changes with %d bytes: %v", len(l.changes), l.changedBytes, err)
	return true
}

// wantGets checks Get of each key.
func (l *ledger) wantGets(keys []string) {
	l.Helper()
	for _, key := range keys {
		l.wantGet(l.record(key))
	}
}

// wantBatch checks GetAll.
func (l *ledger) wantBatch(keys []string) {
	l.Helper()
	passed := slices.Clone(keys)
	got, err := kv.GetAll(l.ctx, l.Backend, passed)
	if err != nil {
		l.fail("GetAll of %d keys returns error %v", len(keys), err)
	}
	if !slices.Equal(passed, keys) {
		l.fail("GetAll modifies the slice of its keys")
	}

	want := make([]kv.Record, len(keys))
	for i, key := range keys {
		want[i] = l.record(key)
	}
	if d := recordsDifference(got, want); d != "" {
		l.fail("GetAll returns %s", d)
	}
}

// wantConditionsMet requires that conditions on the present state of the keys are accepted.
func (l *ledger) wantConditionsMet(keys []string) {
	l.Helper()
	for part := range slices.Chunk(keys, min(l.MaxOps(), kv.MaxTxnBytes/kv.MaxKeyBytes)) {
		t := kv.Txn{If: l.allMet(part)}
		rev, err := l.commit(t)
		if err != nil {
			for _, c := range t.If { // one of them alone makes a better message
				l.apply(kv.Txn{If: []kv.Condition{c}})
			}
			l.fail("Commit with %d conditions that are all met returns error %v", len(t.If), err)
		}
		l.note(t, rev)
	}
}

// wantAll checks a scan of all records, in the largest pages of the store.
func (l *ledger) wantAll() {
	l.Helper()
	l.wantPages(kv.Range{Limit: beyondPage})
}

// wantPages checks each page of a range at the newest revision.
func (l *ledger) wantPages(r kv.Range) {
	l.Helper()
	for more := true; more; {
		p := l.wantFirstPage(r)
		r, more = nextRange(r, p), p.More
	}
}

// wantFirstPage checks one page at the newest revision.
func (l *ledger) wantFirstPage(r kv.Range) kv.Page {
	l.Helper()
	p := l.scan(r)
	l.checkPage(r, p, l.sorted())
	if !l.isRevision(p.At, l.newest) {
		l.fail("Scan(%s) is at revision %d, the newest is %d", rangeText(r), p.At, l.newest)
	}
	return p
}

// checkPage compares the result of a scan with the sorted records of its revision. A page with More may be short.
func (e *env) checkPage(r kv.Range, p kv.Page, records []kv.Record) {
	e.Helper()
	records = inRange(records, r)
	want := records[:min(len(records), r.Limit)]
	if p.More && len(p.Records) > 0 {
		want = want[:min(len(want), len(p.Records))]
	}

	if d := recordsDifference(p.Records, want); d != "" {
		e.fail("Scan(%s) with More %v returns %s", rangeText(r), p.More, d)
	}
	if left := len(records) - len(want); p.More != (left > 0) {
		e.fail("Scan(%s) returns %d records and More %v, but the range has %d more", rangeText(r), len(want), p.More, left)
	}
	if r.At != 0 && p.At != r.At {
		e.fail("Scan(%s) returns a page with At %d", rangeText(r), p.At)
	}
}

// wantPageOrCompacted checks a page of a snapshot that need not be kept.
func (e *env) wantPageOrCompacted(r kv.Range, records []kv.Record) {
	e.Helper()
	p, err := e.scanFull(e.ctx, r)
	switch {
	case err == nil:
		e.checkPage(r, p, records)
	case !errors.Is(err, kv.ErrCompacted):
		e.fail("Scan(%s) returns error %v, want the snapshot or ErrCompacted", rangeText(r), err)
	}
}

// inRange returns the part of sorted records that a range has.
func inRange(records []kv.Record, r kv.Range) []kv.Record {
	if r.To != "" {
		records = records[:sort.Search(len(records), func(i int) bool { return records[i].Key >= r.To })]
	}
	return records[sort.Search(len(records), func(i int) bool { return records[i].Key >= r.From }):]
}

// nextRange returns the rest of a range after a page.
func nextRange(r kv.Range, p kv.Page) kv.Range {
	if n := len(p.Records); n > 0 {
		r.From = p.Records[n-1].Key + "\x00"
	}
	return r
}

// markEnds writes a key under each prefix. A watch that has yielded it can't have anything left from before.
func (l *ledger) markEnds(prefixes ...string) {
	l.Helper()
	var keys []string
	for _, prefix := range prefixes {
		key := prefix + "~end"
		keys = append(keys, key[:min(len(key), kv.MaxKeyBytes)])
	}
	slices.Sort(keys)

	var ops []kv.Op
	for _, key := range slices.Compact(keys) {
		ops = append(ops, set(key, fmt.Sprint(len(l.changes))))
	}
	for part := range slices.Chunk(ops, l.MaxOps()) {
		l.put(part...)
	}
}
