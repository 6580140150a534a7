package fsm

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// PlanStep is one step of a plan. The zero PlanStep is invalid. It is a comparable
// value.
type PlanStep struct {
	Side Side `json:"side"`
	// Machine is "mirror", or "link" for an event of the link half.
	Machine string `json:"machine"`
	// Event is the action of an operator or, if Wait is set, an event that happens by
	// itself.
	Event Event `json:"event"`
	Wait  bool  `json:"wait"`
	// Irreversible is set for promote, failover, truncate-and-restore and
	// delete-topic.
	Irreversible bool `json:"irreversible"`
	// LosesRecords is set if the step deletes or truncates records that the other cluster may lack. It is set for
	// truncate-and-restore, and for the wait for a truncation that was requested before the plan.
	LosesRecords bool `json:"loses_records,omitempty"`
	// Needs is the condition under which the step is possible.
	Needs Guard `json:"-"`
	// From and To are the states of that machine before and after the step. For a link
	// half they are the states that the API shows.
	From State `json:"from"`
	To   State `json:"to"`
	// Local and Peer are the stored statuses of the two topics afterwards.
	Local link.MirrorStatus `json:"local"`
	Peer  link.MirrorStatus `json:"peer"`
	// Row, Confidence and Source are copied from the [Outcome].
	Row        string          `json:"row,omitempty"`
	Confidence link.Confidence `json:"confidence,omitempty"`
	Source     link.Source     `json:"source,omitempty"`
}

// String returns the step in one line: the actor, the action or the event to wait for,
// the requirements, and whether it is irreversible or loses records.
func (s PlanStep) String() string {
	text := string(s.Side) + ": "
	if s.Wait {
		text += "wait for "
	}
	text += string(s.Event)
	if s.Machine == linkTable.name {
		text += " of the link"
	}
	text += " (" + string(s.From)
	if s.To != s.From {
		text += " to " + string(s.To)
	}
	text += ")"
	if s.Irreversible {
		text += ", can't be undone"
	}
	if s.LosesRecords {
		text += ", loses the records that only this topic has"
	}
	if needs := s.Requirements(); len(needs) > 0 {
		text += "; needs: " + strings.Join(needs, "; ")
	}
	return text
}

// Requirements lists the requirements of the step, one clause each.
func (s PlanStep) Requirements() []string {
	var list []string
	for _, f := range s.Needs.Need.each() {
		clause := f.row().yes
		if f == CaughtUp && s.Event == EventDrained {
			clause += " (after a promote: stop the producers of the source topic)"
		}
		list = append(list, clause)
	}
	for _, f := range s.Needs.Forbid.each() {
		list = append(list, f.row().no)
	}
	if s.Event == EventTruncateAndRestore { // no state shows this after the failover
		list = append(list, "the stopped mirror had not diverged from its source")
	}
	return list
}
