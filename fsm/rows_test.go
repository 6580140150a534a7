package fsm_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
)

func TestUndeclaredRowsHaveNoEffect(t *testing.T) {
	accept := fsm.Outcome{Verdict: fsm.Accept, To: "OPEN"}
	rows := []fsm.Row{{From: "SHUT", On: "kick", Outcome: accept}, {From: "AJAR", On: "push", Outcome: accept}}
	table := fsm.NewTable("door", []fsm.State{"SHUT", "OPEN"}, []fsm.Event{"push"}, rows)
	for _, r := range rows {
		if cell := table.Cell(r.From, r.On); len(cell) > 0 {
			t.Errorf("%s in %s has the outcomes %v", r.On, r.From, cell)
		}
	}
	if len(table.Rows()) != len(rows) {
		t.Errorf("the rows are %v", table.Rows())
	}
}
