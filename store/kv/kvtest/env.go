package kvtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// patience is how long a case waits for something that must happen. It only ends runs that
// would hang; no result depends on its exact value.
const patience = 10 * time.Second

// suite is what the cases of one run share.
type suite struct {
	open func(tb TB) kv.Backend
	caps Caps
	// impatient is set when a case has waited in vain. The run has failed then, and later cases wait less.
	impatient atomic.Bool
	// commits counts the calls of Commit that have returned.
	commits atomic.Uint64
}

func (s *suite) patience() time.Duration {
	if s.impatient.Load() {
		return patience / 10
	}
	return patience
}

// env has the test and the new backend of a case, and methods for its checks.
type env struct {
	TB
	kv.Backend
	*suite
	check check
	ctx   context.Context
	// rand is for the goroutine of the case.
	rand *rand.Rand
	// after has the functions of Caps that the case has called, for a failure.
	after []string
}

func (e *env) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	defer e.commits.Add(1)
	return e.Backend.Commit(ctx, t)
}

func (e *env) compact() {
	e.Helper()
	e.caps.Compact(e.TB, e.Backend)
	e.after = append(e.after, "Compact")
}

func (e *env) reopen() {
	e.Helper()
	e.Backend = e.caps.Reopen(e.TB, e.Backend)
	e.after = append(e.after, "Reopen")
}

func (s *suite) newEnv(tb TB, c check) *env {
	return &env{TB: tb, Backend: s.open(tb), suite: s, check: c, ctx: tb.Context(), rand: rand.New(rand.NewPCG(seed(), 0))}
}

// fail ends the case, with a description of the failure.
func (e *env) fail(format string, args ...any) {
	e.Helper()
	text := fmt.Sprintf(format, args...) + "\n\tthe rule: " + e.check.clause.Rule
	if after := slices.Compact(slices.Clone(e.after)); len(after) > 0 {
		text = "after " + strings.Join(after, ", ") + ": " + text
	}
	if seed() != 0 {
		text += fmt.Sprint("\n\tthe data: -rapid.seed=", seed())
	}
	e.Fatalf("%s", text)
}

// wantError requires that the error of a call matches want.
func (e *env) wantError(err, want error, call string, args ...any) {
	e.Helper()
	if !errors.Is(err, want) {
		e.fail("%s returns error %v, want one that matches %q", fmt.Sprintf(call, args...), err, want)
	}
}

// set and del return operations.
func set(key, value string) kv.Op { return kv.Op{Key: key, Value: []byte(value)} }

func del(key string) kv.Op { return kv.Op{Key: key, Delete: true} }

// must commits operations without conditions and returns the revision.
func (e *env) must(ops ...kv.Op) kv.Revision {
	e.Helper()
	return e.mustTxn(kv.Txn{Ops: ops})
}

// commit is Commit for the goroutine of the case. It fails if the call hangs, for example behind a slow watch.
func (e *env) commit(t kv.Txn) (rev kv.Revision, err error) {
	e.Helper()
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel()
	e.mustEnd("Commit", func() { rev, err = e.Commit(ctx, t) })
	return rev, err
}

func (e *env) mustTxn(t kv.Txn) kv.Revision {
	e.Helper()
	rev, err := e.commit(t)
	if err != nil {
		e.fail("Commit of %s returns error %v", txnText(t), err)
	}
	return rev
}

// mustFail commits a transaction that must fail with an error that matches want, and must change
// nothing.
func (e *env) mustFail(t kv.Txn, want error) {
	e.Helper()
	before := e.all()
	_, err := e.commit(t)
	e.wantError(err, want, "Commit of %s", txnText(t))
	e.unchanged(before, fmt.Sprintf("the rejected Commit of %s", txnText(t)))
}

// unchanged requires that the records and the newest revision are as before.
func (e *env) unchanged(before kv.Page, what string) {
	e.Helper()
	after := e.all()
	if d := recordsDifference(after.Records, before.Records); d != "" {
		e.fail("after %s, Scan returns %s", what, d)
	}
	if before.At != after.At && !e.caps.SharedRevisions {
		e.fail("%s changed the newest revision from %d to %d", what, before.At, after.At)
	}
}

// get reads one record.
func (e *env) get(key string) kv.Record {
	e.Helper()
	var r kv.Record
	var err error
	e.mustEnd("Get", func() { r, err = e.Get(e.ctx, key) })
	if err != nil {
		e.fail("Get(%s) returns error %v", quote(key), err)
	}
	return r
}

// wantRecord requires that a record is present.
func (e *env) wantRecord(key, value string, rev kv.Revision) {
	e.Helper()
	e.wantGet(kv.Record{Key: key, Value: []byte(value), Revision: rev})
}

func (e *env) wantGet(want kv.Record) {
	e.Helper()
	if d := recordDifference(e.get(want.Key), want); d != "" {
		e.fail("Get(%s) returns %s", quote(want.Key), d)
	}
}

// wantAbsent requires that a record is absent from Get and Scan.
func (e *env) wantAbsent(key string) {
	e.Helper()
	e.wantGet(kv.Record{Key: key})
	if p := e.scan(kv.Range{From: key, To: key + "\x00", Limit: 2}); len(p.Records) > 0 {
		e.fail("Get returns no record for %s, but Scan returns %s", quote(key), recordsText(p.Records))
	}
}

// scan reads a page, and fills it if it is short. Nothing may be committed meanwhile.
func (e *env) scan(r kv.Range) kv.Page {
	e.Helper()
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel() // a snapshot outlives the context of its first page
	var p kv.Page
	var err error
	e.mustEnd("Scan", func() { p, err = e.scanFull(ctx, r) })
	if err != nil {
		e.fail("Scan(%s) returns error %v", rangeText(r), err)
	}
	return p
}

// scanFull is Scan, but follows More until the page has Limit records. So a case sees the same of a backend with short
// pages as of another.
func (e *env) scanFull(ctx context.Context, r kv.Range) (kv.Page, error) {
	first, err := e.Scan(ctx, r)
	if err != nil {
		return first, err
	}
	return e.fill(ctx, r, first)
}

// scanDuringCommits is scanFull at the snapshot of the first page. Without that snapshot, the page stays short.
func (e *env) scanDuringCommits(r kv.Range) (kv.Page, error) {
	first, err := e.Scan(e.ctx, r)
	if err != nil || e.caps.NoSnapshots {
		return first, err
	}

	r.At = first.At
	full, err := e.fill(e.ctx, r, first)
	if errors.Is(err, kv.ErrCompacted) {
		return first, nil
	}
	return full, err
}

// fill adds the following pages of a range to a short page. It stops where More was wrong, or a page does not advance;
// the case then finds that the records or More differ.
func (e *env) fill(ctx context.Context, r kv.Range, p kv.Page) (kv.Page, error) {
	p.Records = slices.Clip(p.Records) // they may share memory with the backend
	for rest := r; p.More && len(p.Records) < r.Limit && nextRange(rest, p).From > rest.From; {
		rest = nextRange(rest, p)
		rest.Limit = r.Limit - len(p.Records)
		next, err := e.Scan(ctx, rest)
		if err != nil {
			return p, fmt.Errorf("at the later page %s: %w", rangeText(rest), err)
		}
		if len(next.Records) == 0 {
			break
		}

		p.Records, p.More = append(p.Records, next.Records...), next.More
		if r.At != 0 && next.At != r.At {
			p.At = next.At
		}
	}
	return p, nil
}

// all reads every record, as if they were one page.
func (e *env) all() kv.Page {
	e.Helper()
	r := kv.Range{Limit: 10_000}
	all := e.scan(r)
	for p := all; p.More && len(p.Records) > 0 && nextRange(r, p).From > r.From; {
		r = nextRange(r, p)
		p = e.scan(r)
		all.Records = slices.Concat(all.Records, p.Records)
	}
	return all
}

// wantPage requires that a page has these records, given as alternating keys and values.
func (e *env) wantPage(r kv.Range, more bool, keyValues ...string) kv.Page {
	e.Helper()
	p := e.scan(r)
	var got, want []string
	for _, rec := range p.Records {
		got = append(got, quote(rec.Key)+"="+quote(rec.Value))
	}
	for pair := range slices.Chunk(keyValues, 2) {
		want = append(want, quote(pair[0])+"="+quote(pair[1]))
	}

	if d := textsDifference("record", got, want); d != "" {
		e.fail("Scan(%s) returns %s", rangeText(r), d)
	}
	if p.More != more {
		e.fail("Scan(%s) returns %d records and More %v, want More %v", rangeText(r), len(got), p.More, more)
	}
	return p
}

// follow watches until the change of the key last, and returns the changes before it.
func (e *env) follow(prefix string, from kv.Revision, last string) []kv.Change {
	e.Helper()
	var got []kv.Change
	err := e.watch(prefix, from, func(c kv.Change) bool {
		if c.Key == last {
			return false
		}
		got = append(got, c)
		return true
	})
	if err != nil {
		e.fail("Watch(%s, %d) does not yield the change of %s, after %d others: %v", quote(prefix), from, quote(last), len(got), err)
	}
	return got
}

// errPatience is the timeout of the suite, not an error of the backend.
var errPatience = errors.New("kvtest stopped waiting: no further change in time")

// watch calls f with each change until f returns false; then it returns nil. Otherwise it returns
// the error of the watch, or errPatience if no change comes in time. The time that f needs does not
// count, because f may commit hundreds of transactions to a slow disk.
func (e *env) watch(prefix string, from kv.Revision, f func(kv.Change) bool) error {
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel()
	deadline := time.Now().Add(e.patience())
	timer := time.AfterFunc(e.patience(), cancel)
	defer timer.Stop()

	for c, err := range e.Watch(ctx, prefix, from) {
		if err != nil {
			return err
		}

		timer.Stop()
		left := time.Until(deadline)
		if !f(c) {
			return nil
		}
		deadline = time.Now().Add(left)
		timer.Reset(left)
	}
	if ctx.Err() == nil {
		return errEnded
	}
	e.impatient.Store(true)
	return errPatience
}

// mustEnd runs f, and fails if it hangs: neither f nor any Commit returns for a long time. f must not end the test.
func (e *env) mustEnd(what string, f func()) {
	e.Helper()
	done := make(chan error, 1)
	go func() {
		done <- safely(func() error {
			f()
			return nil
		})
	}()

	for {
		before := e.commits.Load()
		select {
		case err := <-done:
			if err != nil {
				e.fail("%v", err)
			}
			return
		case <-time.After(3 * e.patience()): // the backend may have to connect again
		}
		if e.commits.Load() == before {
			e.impatient.Store(true)
			e.fail("%s does not end", what)
		}
	}
}

// await is mustEnd for a function with an error, which it returns.
func (e *env) await(what string, f func() error) (err error) {
	e.Helper()
	e.mustEnd(what, func() { err = f() })
	return err
}

// safely turns a panic into an error, because a caller can't recover it in another
// goroutine.
func safely(f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return f()
}

// wantNext requires that got is a valid revision after newest.
func (e *env) wantNext(got, newest kv.Revision) {
	e.Helper()
	if !e.isRevision(got, newest+1) {
		e.fail("the revision after %d is %d", newest, got)
	}
}

// isRevision reports whether got is want, or a later revision that other programs may have caused.
func (e *env) isRevision(got, want kv.Revision) bool {
	return got == want || (got > want && e.caps.SharedRevisions)
}
