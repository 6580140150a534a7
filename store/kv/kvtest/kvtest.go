// Package kvtest checks that a [kv.Backend] fulfils the contract in the documentation of
// package kv, clause by clause: [Run] in a test, [Check] anywhere else. [Faulty] makes a
// backend fail on demand.
//
// The cases use awkward keys, prefixes and values, every kind of operation at each limit, and more records, bytes,
// revisions and watches than package store asks for at a time. What they draw is the same in each run;
// -rapid.seed=N draws other data, and also repeats the scripts of the case "model" in [Run]. A failure shows the first
// difference. With a backend in memory a run takes about three seconds, mostly to wait. Under -short it is smaller.
//
// The suite accepts a short page that has More and at least one record, and ErrCompacted after a long backlog. It can't find a fault that needs
// a crash, a pause or a lease of more than about a second, or more than about 10 000 records or 5 MB. It takes a lease
// for too long only after 30 seconds.
//
// A race is found by chance, so run the suite on several cores, and now and then with -count=20.
//
// A minor release may make the suite stricter, or add a clause with a new number.
package kvtest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// TB is the part of a test that the suite uses. *testing.T, *testing.B and *rapid.T
// implement it; with *rapid.T, a store that is opened inside a property is closed after each
// check.
type TB interface {
	Helper()
	Name() string
	Cleanup(f func())
	Context() context.Context
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
	Logf(format string, args ...any)
	Skipf(format string, args ...any)
}

// Caps lists the features that a backend does not support, and has functions that some clauses
// need. With the zero value, only the clauses that need a function are skipped.
type Caps struct {
	_ struct{}
	// NoSnapshots: the later pages of a scan can't be read from a snapshot.
	NoSnapshots bool
	// NoWatch: Watch is not supported.
	NoWatch bool
	// SharedRevisions: revisions may skip numbers and need not begin at 1, because other
	// programs use the engine too.
	SharedRevisions bool
	// Compact makes b drop its history of changes, including those of the newest revision: afterwards a Watch from
	// the newest revision works, and one from the revision before returns ErrCompacted. Some engines, such as etcd,
	// keep the changes of the revision to which they compact. There, write a key outside the store, and compact to
	// that revision. Nil skips the cases that need it.
	Compact func(tb TB, b kv.Backend)
	// Reopen closes b and opens the same store again, as after a restart; nil means
	// that the backend is not durable.
	Reopen func(tb TB, b kv.Backend) kv.Backend
	// OpenAgain opens another handle of the store of b, as another process would: with connections of its own and
	// no shared memory. It registers its Close with tb. It passes each connection that it makes through wrap, so
	// that cases can cut it; a backend without connections ignores wrap. Nil means that a store has only one handle.
	OpenAgain func(tb TB, b kv.Backend, wrap func(net.Conn) net.Conn) kv.Backend
	// Fork copies the store of b as it is now, like a backup or a replica that gets no further changes. It returns a
	// handle of the copy, and registers its Close with tb. After promote, b stays open but reaches the copy, and the
	// other handle is no longer used. Nil skips the cases with another history.
	Fork func(tb TB, b kv.Backend) (fork kv.Backend, promote func())
	// SilenceLimit is how long a handle of OpenAgain may need to replace connections on which nothing arrives any
	// more, while new ones work. Choose it generously: only a failure lasts that long. 0 skips the case.
	SilenceLimit time.Duration
	// Skipped gets a line such as "SKIP C20 durable-reopen: not durable" for each case that
	// [Check] does not run; nil prints it to standard error. [Run] skips the subtest
	// instead.
	Skipped func(line string)
}

// Clause is one clause of the contract.
type Clause struct {
	// ID is C1, C2 and so on; it never changes its meaning.
	ID   string
	Name string
	// Rule is the text of the clause, as in the documentation of package kv.
	Rule string
}

// Clauses returns the contract in order; the slice belongs to the caller.
func Clauses() []Clause {
	list := make([]Clause, len(contract))
	for i := range contract {
		list[i] = contract[i].Clause
	}
	return list
}

// Failure reports that a backend does not fulfil a clause. [Check] joins them;
// errors.As finds the first.
type Failure struct {
	Clause Clause
	// Case names the case of the clause that failed.
	Case string
	// Text describes the failure; it may change.
	Text string
}

// Error returns the clause, the case and the text.
func (f *Failure) Error() string {
	return fmt.Sprintf("kvtest: %s %s: %s", f.Clause.ID, f.Case, f.Text)
}

// Run checks each clause in a subtest named like "C7 conflict-unchanged". open returns
// a new, empty backend and registers its Close with tb.
func Run(t *testing.T, open func(tb TB) kv.Backend, caps Caps) {
	t.Helper()
	s := &suite{open: open, caps: caps}
	for _, c := range cases() {
		t.Run(c.String(), func(t *testing.T) { s.do(t, c) })
	}
}

// Check is [Run] without a test: it returns nil, or an error made of a [*Failure]
// for each case that failed. The order is that of the clauses.
func Check(open func(tb TB) kv.Backend, caps Caps) error {
	s := &suite{open: open, caps: caps}
	var errs []error
	for _, c := range cases() {
		errs = append(errs, s.checkAlone(c))
	}
	return errors.Join(errs...)
}

// checkAlone runs a case without a test, and returns its [*Failure] or nil.
func (s *suite) checkAlone(c check) error {
	tb := newRecorder(c.String())
	tb.skipped = s.caps.Skipped
	tb.run(func() { s.do(tb, c) })
	if text := tb.failure(); text != "" {
		return &Failure{Clause: c.clause, Case: c.name, Text: text}
	}
	return nil
}

// check is one case of a clause.
type check struct {
	clause Clause
	name   string
	need   need
	// handles is set if the case needs Caps.OpenAgain.
	handles bool
	run     func(e *env)
}

func (c check) String() string { return c.clause.ID + " " + c.name }

func (s *suite) do(tb TB, c check) {
	tb.Helper()
	if missing := c.need.missing(s.caps); missing != "" {
		tb.Skipf("SKIP %s: %s", c, missing)
	}
	if c.handles && s.caps.OpenAgain == nil {
		tb.Skipf("SKIP %s with several handles: Caps.OpenAgain is nil", c.clause.ID)
	}
	c.run(s.newEnv(tb, c))
}

// need is a set of capabilities that a case requires and not every backend has.
type need int

const (
	watch need = 1 << iota
	snapshots
	compaction
	reopening
	forking
	silence
)

// missing returns a capability that a backend lacks.
func (n need) missing(caps Caps) string {
	switch {
	case n&snapshots != 0 && caps.NoSnapshots:
		return "snapshots are not supported"
	case n&reopening != 0 && caps.Reopen == nil:
		return "not durable"
	case n&compaction != 0 && caps.Compact == nil:
		return "Caps.Compact is nil"
	case n&forking != 0 && caps.Fork == nil:
		return "Caps.Fork is nil"
	case n&silence != 0 && (caps.SilenceLimit == 0 || caps.OpenAgain == nil):
		return "Caps.SilenceLimit or Caps.OpenAgain is not set"
	case n&watch != 0 && caps.NoWatch:
		return "Watch is not supported"
	}
	return ""
}

// cases returns every case in the order of the clauses.
func cases() []check {
	var list []check
	for _, clause := range contract {
		for _, c := range clause.cases {
			c.clause = clause.Clause
			list = append(list, c)
		}
	}
	return list
}
