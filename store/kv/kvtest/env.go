package kvtest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// patience is how long a case waits for something that must happen. It only ends runs that
// would hang; no result depends on its exact value.
const patience = 10 * time.Second

// env has the test and the new backend of a case, and methods for its checks.
type env struct {
	TB
	kv.Backend
	check check
	open  func(tb TB) kv.Backend
	caps  Caps
	ctx   context.Context
}

// fail ends the case, with a description of the failure.
func (e *env) fail(format string, args ...any) {
	e.Helper()
	e.Fatalf("%s\n\tthe rule: %s", fmt.Sprintf(format, args...), e.check.clause.Rule)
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

func (e *env) mustTxn(t kv.Txn) kv.Revision {
	e.Helper()
	rev, err := e.Commit(e.ctx, t)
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
	rev, err := e.Commit(e.ctx, t)
	e.wantError(err, want, "Commit of %s (revision %d)", txnText(t), rev)
	e.unchanged(before, fmt.Sprintf("the rejected Commit of %s", txnText(t)))
}

// unchanged requires that the records and the newest revision are as before.
func (e *env) unchanged(before kv.Page, what string) {
	e.Helper()
	after := e.all()
	if !slices.EqualFunc(before.Records, after.Records, sameRecord) {
		e.fail("%s changed the records from %s to %s", what, recordsText(before.Records), recordsText(after.Records))
	}
	if before.At != after.At && !e.caps.SharedRevisions {
		e.fail("%s changed the newest revision from %d to %d", what, before.At, after.At)
	}
}

// get reads one record.
func (e *env) get(key string) kv.Record {
	e.Helper()
	r, err := e.Get(e.ctx, key)
	if err != nil {
		e.fail("Get(%.40q) returns error %v", key, err)
	}
	return r
}

// wantRecord requires that a record is present.
func (e *env) wantRecord(key, value string, rev kv.Revision) {
	e.Helper()
	want := kv.Record{Key: key, Value: []byte(value), Revision: rev}
	if got := e.get(key); !sameRecord(got, want) {
		e.fail("Get(%.40q) returns %s, want %s", key, recordText(got), recordText(want))
	}
}

// wantAbsent requires that a record is absent from Get and Scan.
func (e *env) wantAbsent(key string) {
	e.Helper()
	if got := e.get(key); got.Revision != 0 || got.Value != nil || got.Key != key {
		e.fail("Get(%.40q) returns %s, want it absent: its key, a nil value and revision 0", key, recordText(got))
	}
	if p := e.scan(kv.Range{From: key, To: key + "\x00", Limit: 2}); len(p.Records) > 0 {
		e.fail("Get returns no record for %.40q, but Scan returns %s", key, recordsText(p.Records))
	}
}

// scan reads one page.
func (e *env) scan(r kv.Range) kv.Page {
	e.Helper()
	p, err := e.Scan(e.ctx, r)
	if err != nil {
		e.fail("Scan(%+v) returns error %v", r, err)
	}
	return p
}

// all reads every record of a small store in one page.
func (e *env) all() kv.Page {
	e.Helper()
	return e.scan(kv.Range{Limit: 10_000})
}

// wantPage requires that a page has these records, given as alternating keys and values.
func (e *env) wantPage(r kv.Range, more bool, keyValues ...string) kv.Page {
	e.Helper()
	p := e.scan(r)
	var got []string
	for _, rec := range p.Records {
		got = append(got, rec.Key, string(rec.Value))
	}
	if !slices.Equal(got, keyValues) || p.More != more {
		e.fail("Scan(%+v) returns keys and values %.60q with More %v, want %.60q with More %v", r, got, p.More, keyValues, more)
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
		e.fail("Watch(%q, %d) returns error %v after %s", prefix, from, err, changesText(got))
	}
	return got
}

var errPatience = errors.New("no further change in time")

// watch calls f with each change until f returns false; then it returns nil. Otherwise it returns
// the error of the watch, or errPatience if no change comes in time. The time that f needs does not
// count, because f may commit hundreds of transactions to a slow disk.
func (e *env) watch(prefix string, from kv.Revision, f func(kv.Change) bool) error {
	ctx, cancel := context.WithCancel(e.ctx)
	defer cancel()
	deadline := time.Now().Add(patience)
	timer := time.AfterFunc(patience, cancel)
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
	return errPatience
}

// mustEnd runs f, and fails if f does not return in time. f must not end the test.
func (e *env) mustEnd(what string, f func()) {
	e.Helper()
	done := make(chan error, 1)
	go func() {
		done <- safely(func() error {
			f()
			return nil
		})
	}()
	select {
	case err := <-done:
		if err != nil {
			e.fail("%s: %v", what, err)
		}
	case <-time.After(patience):
		e.fail("%s does not end", what)
	}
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
	if got != newest+1 && (!e.caps.SharedRevisions || got <= newest) {
		e.fail("the revision after %d is %d", newest, got)
	}
}

func sameRecord(a, b kv.Record) bool {
	return a.Key == b.Key && a.Revision == b.Revision && bytes.Equal(a.Value, b.Value)
}

func sameChange(a, b kv.Change) bool {
	return a.Key == b.Key && a.Revision == b.Revision && a.Deleted == b.Deleted && bytes.Equal(a.Value, b.Value)
}

func recordText(r kv.Record) string {
	return fmt.Sprintf("%.40q=%.40q@%d", r.Key, r.Value, r.Revision)
}

func recordsText(rs []kv.Record) string { return listText(rs, recordText) }

func changeText(c kv.Change) string {
	if c.Deleted {
		return fmt.Sprintf("del %.40q@%d", c.Key, c.Revision)
	}
	return fmt.Sprintf("%.40q=%.40q@%d", c.Key, c.Value, c.Revision)
}

func changesText(cs []kv.Change) string { return listText(cs, changeText) }

func txnText(t kv.Txn) string {
	ops := listText(t.Ops, func(op kv.Op) string {
		if op.Delete {
			return fmt.Sprintf("del %.40q", op.Key)
		}
		return fmt.Sprintf("%.40q=%.40q", op.Key, op.Value)
	})
	if len(t.If) == 0 {
		return ops
	}
	return ops + " if " + listText(t.If, func(c kv.Condition) string { return fmt.Sprintf("%.40q@%d", c.Key, c.Revision) })
}

// listText returns the first few items as text.
func listText[T any](list []T, text func(T) string) string {
	var b bytes.Buffer
	b.WriteByte('[')
	for i, v := range list {
		if i > 0 {
			b.WriteString(", ")
		}
		if i == 12 {
			fmt.Fprintf(&b, "… %d in all", len(list))
			break
		}
		b.WriteString(text(v))
	}
	b.WriteByte(']')
	return b.String()
}
