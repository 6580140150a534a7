// Package keyhistory checks for package kvtest that the calls on one key are linearizable.
package keyhistory

import (
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Call is a client's operation on one key, with its begin and end.
type Call struct {
	Begin, End int64
	// Commit is set for a Commit on condition that the key is at revision After, which may
	// fail; otherwise it is a Get.
	Commit, Conflict bool
	After            kv.Revision
	// Record is what a Get returned or a Commit wrote; for a delete it has no value.
	Record kv.Record
}

// String returns the times and the result.
func (c Call) String() string {
	switch {
	case c.Conflict:
		return fmt.Sprintf("[%d,%d] Commit after revision %d returns a conflict", c.Begin, c.End, c.After)
	case c.Commit:
		return fmt.Sprintf("[%d,%d] Commit after revision %d returns %s", c.Begin, c.End, c.After, c.result())
	}
	return fmt.Sprintf("[%d,%d] Get returns %s", c.Begin, c.End, c.result())
}

func (c Call) result() string {
	if c.Record.Revision == 0 && c.Record.Value == nil {
		return "no record"
	}
	return fmt.Sprintf("%+q@%d", c.Record.Value, c.Record.Revision)
}

// current returns the revision of a key after a Commit, 0 after a delete.
func (c Call) current() kv.Revision {
	if c.Record.Value == nil {
		return 0
	}
	return c.Record.Revision
}

// fits reports whether the result of a call is possible right after the Commit w, or the call
// is w itself.
func (c Call) fits(w Call) bool {
	switch {
	case c.Conflict:
		return c.After != w.current()
	case c.Commit:
		return c.Record.Revision == w.Record.Revision
	}
	return c.Record.Revision == w.current() && string(c.Record.Value) == string(w.Record.Value)
}

// Linearizable returns an error if the calls on a key are not linearizable: each must have taken
// effect at one moment between its begin and its end. The revisions are the order of the writes,
// and no call may see an older state than the newest one that any client knew when it began.
func Linearizable(calls []Call) error {
	writes := slices.DeleteFunc(slices.Clone(calls), func(c Call) bool { return !c.Commit || c.Conflict })
	slices.SortFunc(writes, func(a, b Call) int { return int(a.Record.Revision) - int(b.Record.Revision) })
	writes = slices.Insert(writes, 0, Call{}) // the key is absent at first
	for i, w := range writes[1:] {
		if before := writes[i]; w.After != before.current() {
			return fmt.Errorf("%s, but before that, the last write was %s", w, before)
		}
	}
	for _, c := range calls {
		var known kv.Revision
		for _, earlier := range calls {
			if earlier.End < c.Begin {
				known = max(known, earlier.Record.Revision)
			}
		}
		if !slices.ContainsFunc(writes, func(w Call) bool { return w.Record.Revision >= known && w.Begin < c.End && c.fits(w) }) {
			return fmt.Errorf("%s, but a client had already seen revision %d", c, known)
		}
	}
	return nil
}
