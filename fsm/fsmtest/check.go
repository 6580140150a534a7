// Package fsmtest tests control planes that use package fsm, and state machines that imitate it.
//
// # A control plane that uses package fsm
//
//   - [RunControlPlane] checks how it applies and stores events, through an adapter that fires an event and reads the
//     state.
//   - [Histories] draws what happens on two clusters, with slow fences, lost messages and restarts, for a property test
//     with invariants of your own. [HistoryOf] and [HistorySeeds] do the same for a native fuzz test.
//   - [MirrorStates], [MirrorEvents], [HalfStates] and [LinkEvents] are generators of rapid for a single step.
//
// [Testing your code] links to examples. For bodies of requests, see the packages linktest and validatetest.
//
// # A machine of your own
//
// [Run] compares a machine with every row of a table. A step function is checked best, by [MirrorTarget], [LinkTarget] or
// [TaskTarget]: its verdict and every field of the next state must equal the library's, for events with offsets,
// sequence numbers, reasons and times. Implement [Target] only for a machine that takes facts, and [script.Clusters] for
// [RunScript].
//
// [Problems] checks that a table of your own is consistent.
//
// # What Run can't find
//
//   - Of any other [Target] it sees only the status, and whether an event was accepted. So it misses a wrong verb,
//     reason, offset, sequence number or count until that changes a status. This includes a type that wraps one of the
//     three adapters, and an adapter that runs with another table than its own.
//   - Faults that need one special value, such as a certain offset, or state that a step function keeps elsewhere.
//   - A loss of precision below a millisecond: the times of events are whole milliseconds, like those of the API.
//   - Wrong texts, sources and unmet facts of a verdict. Its code and its next status are compared unless they are empty.
//   - Whether a server does the duties of a state, stores it, or is safe for concurrent use; see the kits hosttest and
//     servertest.
//
// [Testing your code]: https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/TESTING.md
package fsmtest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
)

// TB is the part of a test that this package uses; *testing.T and *rapid.T implement it.
type TB interface {
	Helper()
	Errorf(format string, args ...any)
}

var (
	stateName = regexp.MustCompile(`^[A-Za-z_]+$`)
	eventName = regexp.MustCompile(`^[A-Za-z_-]+$`)
)

// Problems lists the mistakes in a table: duplicate or undeclared symbols, names that
// diagrams can't show, rows without confidence or source, cells without a verdict, rows
// that can never apply, states that can't be reached or left. The list is empty if there
// are none.
func Problems(t *fsm.Table) []string {
	c := checker{states: t.States(), events: t.Events()}
	if t.Name() == "" || len(c.states) == 0 || len(c.events) == 0 {
		c.add("no name, no states or no events")
	} else if _, err := fsm.NewMachine(t, "", fsm.Hooks{}); err != nil {
		c.add("%v", err)
	}
	symbols(&c, "state", c.states, stateName)
	symbols(&c, "event", c.events, eventName)
	rows := t.Rows()
	for _, r := range rows {
		c.row(r)
	}
	for _, s := range c.states {
		for _, e := range c.events {
			c.cell(s, e, t.Cell(s, e))
		}
	}
	c.graph(t.Initial(), rows)
	return c.problems
}

type checker struct {
	states   []fsm.State
	events   []fsm.Event
	problems []string
}

func (c *checker) add(format string, args ...any) {
	c.problems = append(c.problems, fmt.Sprintf(format, args...))
}

func symbols[T ~string](c *checker, what string, names []T, drawn *regexp.Regexp) {
	for i, name := range names {
		if !drawn.MatchString(string(name)) {
			c.add("%s %q can't be drawn", what, name)
		}
		if slices.Index(names, name) < i {
			c.add("%s %q is declared twice", what, name)
		}
	}
}

func (c *checker) row(r fsm.Row) {
	add := func(format string, args ...any) {
		c.add("row %s of %s, %s: %s", r.Row, r.From, r.On, fmt.Sprintf(format, args...))
	}
	if !slices.Contains(c.states, r.From) || !slices.Contains(c.states, r.To) {
		add("%s or %s is not a declared state", r.From, r.To)
	}
	if !slices.Contains(c.events, r.On) {
		add("no declared event")
	}
	switch {
	case r.Verdict == fsm.Accept:
		if r.Code != "" || r.Text != "" {
			add("an accept has code %q", r.Code)
		}
	case r.Verdict != fsm.Noop && r.Verdict != fsm.Reject:
		add("verdict %q", r.Verdict)
	case r.To != r.From:
		add("%s and yet it leads to %s", r.Verdict, r.To)
	case r.Code == "":
		add("%s without a code", r.Verdict)
	}
	if r.Row == "" || r.Source == "" || !r.Confidence.Known() {
		add("source %q, confidence %q", r.Source, r.Confidence)
	}
	if !printable(string(r.Code)) || !printable(r.Text) || !printable(string(r.Source)) {
		add("not printable ASCII")
	}
	if r.Guard.Need&r.Guard.Forbid != 0 {
		add("guard %q contradicts itself", r.Guard)
	}
	if slices.Contains((r.Guard.Need | r.Guard.Forbid).Names(), "unnamed") {
		add("guard of facts without a name")
	}
}

// printable reports whether a text is ASCII that every diagram can show.
func printable(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' })
}

func (c *checker) cell(s fsm.State, e fsm.Event, cell []fsm.Outcome) {
	if len(cell) == 0 {
		c.add("%s, %s: no verdict", s, e)
		return
	}
	if cell[len(cell)-1].Guard != (fsm.Guard{}) {
		c.add("%s, %s: no verdict under some facts", s, e)
	}
	for i, o := range cell {
		for _, before := range cell[:i] {
			if o.Guard.Need.Has(before.Guard.Need) && o.Guard.Forbid.Has(before.Guard.Forbid) {
				c.add("%s, %s: guard %q never applies, for %q comes before it", s, e, o.Guard, before.Guard)
			}
		}
	}
}

// graph reports states that can't be reached or left.
func (c *checker) graph(initial fsm.State, rows []fsm.Row) {
	var edges []fsmrow.Edge
	for _, r := range rows {
		edges = append(edges, fsmrow.Edge{Row: r})
	}
	ways := shortest(edges, initial)
	for _, s := range c.states {
		if _, reached := ways[s]; !reached {
			c.add("state %s can't be reached", s)
		}
		if !slices.ContainsFunc(edges, func(e fsmrow.Edge) bool { return e.From == s && e.Moves() }) {
			c.add("state %s can't be left", s)
		}
	}
}
