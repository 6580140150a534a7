// Package mutants makes slightly wrong tables, to test the tests of the state machines.
package mutants

import (
	"fmt"
	"iter"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Of yields tables that differ from t in one row, each with a name for the difference.
// The row is missing, or has another target state, verdict, code, confidence or position in
// its cell, or no guard; or there is an additional row. A test that checks a table must
// fail for each of them.
func Of(t *fsm.Table) iter.Seq2[string, *fsm.Table] {
	return func(yield func(string, *fsm.Table) bool) {
		m := mutator{t: t, states: t.States(), events: t.Events(), rows: t.Rows(), yield: yield}
		for i := range m.rows {
			m.mutateRow(i)
		}
		for _, s := range m.states {
			for _, e := range m.events {
				m.addRow(s, e)
			}
		}
	}
}

type mutator struct {
	t      *fsm.Table
	states []fsm.State
	events []fsm.Event
	rows   []fsm.Row
	yield  func(string, *fsm.Table) bool
	ended  bool
}

// emit yields a table with other rows, unless the consumer has stopped.
func (m *mutator) emit(how string, r fsm.Row, rows []fsm.Row) {
	if !m.ended {
		name := fmt.Sprintf("%s: %s, %s, [%s] %s %s", how, r.From, r.On, r.Guard, r.Verdict, r.To)
		m.ended = !m.yield(name, fsm.NewTable(m.t.Name(), m.states, m.events, rows))
	}
}

func (m *mutator) with(how string, i int, change func(r *fsm.Row)) {
	rows := slices.Clone(m.rows)
	change(&rows[i])
	m.emit(how, m.rows[i], rows)
}

// other returns a declared state that is not s, or s itself if there is none.
func (m *mutator) other(s fsm.State) fsm.State {
	return m.states[(slices.Index(m.states, s)+1)%len(m.states)]
}

func (m *mutator) mutateRow(i int) {
	r := m.rows[i]
	m.emit("drop", r, slices.Delete(slices.Clone(m.rows), i, i+1))
	if r.Verdict == fsm.Accept && m.other(r.To) != r.To {
		m.with("redirect", i, func(r *fsm.Row) { r.To = m.other(r.To) })
	}
	for _, k := range []fsm.Kind{fsm.Accept, fsm.Noop, fsm.Reject} {
		if k == r.Verdict {
			continue
		}
		m.with("flip to "+string(k), i, func(r *fsm.Row) {
			r.Verdict, r.To, r.Code = k, r.From, "mutant"
			if k == fsm.Accept {
				r.Code, r.Text = "", ""
			}
		})
	}
	if r.Guard != (fsm.Guard{}) {
		m.with("unguard", i, func(r *fsm.Row) { r.Guard = fsm.Guard{} })
		m.with("invert guard", i, func(r *fsm.Row) { r.Guard.Need, r.Guard.Forbid = r.Guard.Forbid, r.Guard.Need })
	}
	after := func(n fsm.Row) bool { return n.From == r.From && n.On == r.On }
	if j := slices.IndexFunc(m.rows[i+1:], after); j >= 0 {
		rows := slices.Clone(m.rows)
		rows[i].Guard, rows[i+1+j].Guard = rows[i+1+j].Guard, rows[i].Guard
		m.emit("swap guards", r, rows)
	}
	if r.Code != "" {
		m.with("rename code", i, func(r *fsm.Row) { r.Code += "-mutant" })
	}
	m.with("change confidence", i, func(r *fsm.Row) {
		if r.Confidence = link.Documented; m.rows[i].Confidence == link.Documented {
			r.Confidence = link.Inferred
		}
	})
}

// addRow adds a row with a fact before the others of a cell.
func (m *mutator) addRow(s fsm.State, e fsm.Event) {
	r := fsm.Row{From: s, On: e, Outcome: fsm.Outcome{
		Guard: fsm.Guard{Need: fsm.Force}, Verdict: fsm.Accept, To: m.other(s),
		Row: "mutant", Confidence: link.Inferred, Source: "mutant",
	}}
	m.emit("add", r, slices.Insert(slices.Clone(m.rows), 0, r))
}
