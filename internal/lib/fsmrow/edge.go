package fsmrow

import (
	"github.com/clusterlink-go/clusterlink/fsm"
)

// Edge is one row of a table, with facts under which it applies. It is a comparable value.
type Edge struct {
	fsm.Row
	// Facts meet the guard of this row and of no row before it.
	Facts fsm.Facts
}

// Edges lists every row of a table that can apply, including rejections and no-ops, in the
// order of states, events and guards.
func Edges(t *fsm.Table) []Edge {
	var edges []Edge
	events := t.Events()
	for _, s := range t.States() {
		for _, e := range events {
			cell := t.Cell(s, e)
			for i, o := range cell {
				if f, ok := Witness(cell, i, o.Guard.Need); ok {
					edges = append(edges, Edge{Row: fsm.Row{From: s, On: e, Outcome: o}, Facts: f})
				}
			}
		}
	}
	return edges
}

// Witness adds facts to f until no guard before the i-th of a cell is met. It reports whether the i-th then applies.
func Witness(cell []fsm.Outcome, i int, f fsm.Facts) (fsm.Facts, bool) {
	if !cell[i].Guard.Holds(f) {
		return 0, false
	}
	for _, before := range cell[:i] {
		if !before.Guard.Holds(f) {
			continue
		}
		for _, one := range fsm.AllFacts() {
			if before.Guard.Forbid.Has(one) {
				if g, ok := Witness(cell, i, f|one); ok {
					return g, true
				}
			}
		}
		return 0, false
	}
	return f, true
}

// Moves reports whether the row changes the state.
func (e Edge) Moves() bool { return e.Verdict == fsm.Accept && e.To != e.From }
