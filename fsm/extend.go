package fsm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// Extension is what [Table.Extend] adds to a table. It is only read.
type Extension struct {
	// Name is the name of the new table; empty keeps that of the old one.
	Name string
	// Rows are tried before those of the table, and declare the states and events that it lacks. Only From and On are
	// required. A row accepts its event unless it has a Verdict, and stays in its state unless it has a To. A rejection
	// without a Code gets "out-of-place", and a no-op "already-so".
	Rows []Row
	// Like has, for a new state, a state of the table whose rows it gets after its own. Where these stay in their
	// state, the copies stay in the new one. If the table lacks that state, the result has no [Machine]: the error
	// names the state, and so does fsmtest.Problems.
	Like map[State]State

	_ struct{}
}

// Extend returns a table with more states, events or rows, and leaves t as it is. An event that has no row in a state is
// rejected there with the code "out-of-place", and a row of t that can't apply any more is removed.
//
// A [Machine] of the result remembers as much as one of t. It is the event that sets the rest of the state: a new event
// changes only the status, so use the verb itself, such as [EventFailover], to enter a pending status. Functions without
// a table, such as [MirrorDuties], don't know the new states: pass them the status that a new one stands for.
func (t *Table) Extend(x Extension) *Table {
	name := cmp.Or(x.Name, t.name)
	states, events := t.States(), t.Events()
	var rows []Row
	add := func(r Row) {
		isHidden := slices.ContainsFunc(rows, func(first Row) bool {
			return first.From == r.From && first.On == r.On && r.Guard.Need.Has(first.Guard.Need) && r.Guard.Forbid.Has(first.Guard.Forbid)
		})
		if !isHidden {
			rows = append(rows, r)
		}
	}

	for _, r := range x.Rows { // one that is hidden stays, so that fsmtest reports it
		r = completeRow(r, name)
		states, events = appendNew(appendNew(states, r.From), r.To), appendNew(events, r.On)
		rows = append(rows, r)
	}
	for _, r := range t.rows {
		add(r)
	}
	mistake := t.mistake
	for _, state := range slices.Sorted(maps.Keys(x.Like)) {
		if mistake == nil && !slices.Contains(t.states, x.Like[state]) {
			mistake = fmt.Errorf("fsm: %q is to be like %q, which is not a state of table %q: want one of %v", state, x.Like[state], t.name, t.states)
		}
		states = appendNew(states, state)
		for _, r := range t.rows {
			if r.From != x.Like[state] {
				continue
			}
			if r.To == r.From {
				r.To = state
			}
			r.From = state
			add(r)
		}
	}
	for _, s := range states {
		for _, e := range events {
			add(completeRow(Row{From: s, On: e, Outcome: Outcome{Verdict: Reject}}, name))
		}
	}

	extended := NewTable(name, states, events, rows)
	extended.isExtension = true
	extended.mistake = mistake
	return extended
}

// completeRow fills in the fields that a row of an [Extension] may lack. The author of a row is its source.
func completeRow(r Row, table string) Row {
	r.Verdict, r.To = cmp.Or(r.Verdict, Accept), cmp.Or(r.To, r.From)
	switch r.Verdict {
	case Reject:
		r.Code = cmp.Or(r.Code, codes.OutOfPlace)
	case Noop:
		r.Code = cmp.Or(r.Code, codes.AlreadySo)
	}
	r.Row = cmp.Or(r.Row, "own")
	r.Confidence = cmp.Or(r.Confidence, link.Documented)
	r.Source = cmp.Or(r.Source, link.Source("table "+table))
	return r
}

func appendNew[T comparable](list []T, value T) []T {
	if slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}

// bases are the tables whose machines remember more than a state, with the events that another table needs to count as
// one of them. These lists never grow, or a table that names its events would stop working.
var bases = []struct {
	table  *Table
	events []Event
}{
	{mirrorTable, []Event{
		EventCreate, EventDeleteTopic, EventPause, EventResume, EventPromote, EventFailover, EventReverseAndStart,
		EventReverseAndPause, EventTruncateAndRestore, EventPeerReverse, EventPeerFenced, EventPeerStopped, EventPeerAbort,
		EventPeerTold, EventFenced, EventSynchronized, EventDrained, EventOffsetsAgreed, EventTruncated, EventStalled,
		EventSourceFailed, EventSourceBack, EventPartitionsAdded, EventLinkDeleted,
	}},
	{linkTable, []Event{
		EventCreateLink, EventDeleteLink, EventPauseLink, EventResumeLink, EventConfigChange,
		EventProbeOK, EventProbeFailed, EventRemoteError, EventLinkFailed, EventRepaired,
	}},
	{taskTable, []Event{EventTaskStart, EventTaskEnable, EventTaskDisable, EventTaskError, EventTaskRecover}},
}

// base returns [Mirror], [Link] or [Task] if t has its states and the events that it needs, and otherwise nil.
func (t *Table) base() *Table {
	for _, base := range bases {
		if t == base.table || containsAll(t.states, base.table.states) && containsAll(t.events, base.events) {
			return base.table
		}
	}
	return nil
}

func containsAll[T comparable](list, values []T) bool {
	return !slices.ContainsFunc(values, func(v T) bool { return !slices.Contains(list, v) })
}
