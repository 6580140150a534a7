package kvtest_test

import (
	"errors"
	"net"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// These functions run single cases. The tests of released commits need them too, and get this file by its name.

// failuresOf runs the chosen cases. One that is skipped counts as a failure.
func failuresOf(chooses func(clause, name string) bool, open func(kvtest.TB) kv.Backend, caps kvtest.Caps) (failures []*kvtest.Failure) {
	caps.Skipped = func(line string) {
		head, _, _ := strings.Cut(strings.TrimPrefix(line, "SKIP "), ":")
		if _, name, _ := strings.Cut(head, " "); chooses("", name) {
			failures = append(failures, &kvtest.Failure{Case: name, Text: line})
		}
	}
	err := kvtest.Check(func(tb kvtest.TB) kv.Backend {
		if clause, name, _ := strings.Cut(tb.Name(), " "); !chooses(clause, name) {
			tb.Skipf("not chosen")
		}
		return open(tb)
	}, caps)

	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, err := range joined.Unwrap() {
			failure, _ := errors.AsType[*kvtest.Failure](err)
			failures = append(failures, failure)
		}
	}
	return failures
}

// failedHandleCases runs only the cases that need several handles, and returns the failures by the names of cases.
func failedHandleCases(open func(kvtest.TB) kv.Backend, again func(kvtest.TB, kv.Backend, func(net.Conn) net.Conn) kv.Backend) map[string]string {
	needsHandles := func(_, name string) bool {
		return strings.HasPrefix(name, "handles-") || strings.HasPrefix(name, "cut-")
	}
	failed := map[string]string{}
	for _, f := range failuresOf(needsHandles, open, kvtest.Caps{OpenAgain: again}) {
		failed[f.Case] = f.Text
	}
	return failed
}

// failedCases runs the cases whose names begin with prefix, and returns the names of those that fail.
func failedCases(prefix string, open func(kvtest.TB) kv.Backend, caps kvtest.Caps) (failed []string) {
	for _, f := range failuresOf(func(_, name string) bool { return strings.HasPrefix(name, prefix) }, open, caps) {
		failed = append(failed, f.Case)
	}
	return failed
}

// firstFailure runs the cases of one clause, such as "C7", or the case of one name, until one fails.
func firstFailure(clauseOrCase string, open func(kvtest.TB) kv.Backend, caps kvtest.Caps) error {
	var names []string
	failuresOf(func(clause, name string) bool {
		if clause == clauseOrCase || name == clauseOrCase {
			names = append(names, name)
		}
		return false
	}, open, caps)
	if len(names) == 0 {
		panic("no clause or case " + clauseOrCase + " can run with these Caps")
	}

	for _, wanted := range names {
		if failures := failuresOf(func(_, name string) bool { return name == wanted }, open, caps); len(failures) > 0 {
			return failures[0]
		}
	}
	return nil
}
