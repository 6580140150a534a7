package trace

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
	"github.com/clusterlink-go/clusterlink/link"
)

// known has the states that a link or mirror topic can be in, according to the answers so far.
type known struct {
	table *fsm.Table
	at    []fsm.State
	// alone reports whether an event can happen without a call in the trace.
	alone func(fsm.Event) bool
	// not are the facts (see [fsm.Facts]) that are known to be false.
	not fsm.Facts
	// seen is set if an answer has shown it since it was created: before that, a server may
	// answer that it does not exist (fsm/SOURCES.md T5).
	seen bool
	// prefix is known if the trace has the creation of the link; manual is set if the link
	// creates no mirror topics by itself.
	prefix       string
	born, manual bool
}

func (c *checker) link(at place) *known {
	at.topic = ""
	if c.links[at] == nil {
		c.links[at] = &known{table: fsm.Link(), at: fsm.Link().States(), alone: func(e fsm.Event) bool {
			switch e {
			case fsm.EventCreateLink, fsm.EventDeleteLink, fsm.EventPauseLink, fsm.EventResumeLink:
				return false
			}
			return true
		}}
	}
	return c.links[at]
}

// interrupted is the state of a FAILED topic that is [fsm.MirrorState.Interrupted]. Only that one accepts a restore.
const interrupted fsm.State = "FAILED (interrupted)"

// mirrorTable is [fsm.Mirror], in which that fact is a state.
var mirrorTable = withInterrupted(fsm.Mirror())

func withInterrupted(t *fsm.Table) *fsm.Table {
	const failed = fsm.State(link.MirrorFailed)
	var rows []fsm.Row
	for _, r := range t.Rows() {
		if r.Guard.Need.Has(fsm.Unconfirmed) {
			r.To = interrupted
		}
		if r.From != failed || !r.Guard.Need.Has(fsm.Interrupted) {
			rows = append(rows, r)
		}
		if r.From != failed || r.Guard.Forbid.Has(fsm.Interrupted) {
			continue
		}

		r.From = interrupted
		if r.To == failed {
			r.To = interrupted
		}
		rows = append(rows, r)
	}
	return fsm.NewTable(t.Name(), append(t.States(), interrupted), t.Events(), rows)
}

func (c *checker) mirror(at place) *known {
	if c.mirrors[at] == nil {
		c.mirrors[at] = &known{table: mirrorTable, at: mirrorTable.States(), alone: func(e fsm.Event) bool {
			switch e {
			case fsm.EventPeerReverse: // if the trace covers the other cluster, it has the call
				return len(c.clusters) == 1 || c.reversed[at.topic]
			case fsm.EventCreate: // the link can create it, because of a filter
				return !c.link(at).manual
			case fsm.EventLinkDeleted, fsm.EventDeleteTopic:
				return false
			}
			return !link.Verb(e).Known()
		}}
	}
	return c.mirrors[at]
}

// String lists the states.
func (k *known) String() string {
	names := make([]string, len(k.at))
	for i, s := range k.at {
		names[i] = string(s)
	}
	return strings.Join(names, " or ")
}

// possible returns the possible states, and all states that can follow from them without a request.
func (k *known) possible() []fsm.State {
	list := slices.Clone(k.at)
	add := func(s fsm.State) {
		if !slices.Contains(list, s) {
			list = append(list, s)
		}
	}
	for i := 0; i < len(list); i++ { // the loop adds to the list
		for _, e := range k.table.Events() {
			for _, o := range k.table.Cell(list[i], e) {
				if o.Verdict == fsm.Accept && k.alone(e) && o.Guard.Need&k.not == 0 {
					add(o.To)
				}
			}
		}
		if list[i] == fsm.State(fsm.Absent) && k.table == mirrorTable {
			add(fsm.State(fsm.Regular)) // an ordinary topic may have been created
		}
	}
	return list
}

// answered applies the answer to a requested event. It reports an impossible answer.
func (c *checker) answered(k *known, e fsm.Event, accepted, dry bool) {
	var next []fsm.State
	var against []string
	for _, s := range k.possible() {
		possible := false
		cell := k.table.Cell(s, e)
		for _, o := range cell {
			if (o.Verdict != fsm.Reject) != accepted {
				continue
			}
			possible = true
			if to := o.To; !dry && !slices.Contains(next, to) {
				next = append(next, to)
			}
		}
		switch {
		case !possible:
			against = append(against, string(s)+" by "+fsmrow.Cite(cell, nil))
		case dry:
			next = append(next, s)
		}
	}
	if len(next) == 0 {
		answer := map[bool]string{true: "accepted", false: "rejected"}[accepted]
		c.cannot("%s was %s, which is impossible in %s", e, answer, strings.Join(against, ", nor in "))
		return
	}
	k.at = next
}

// show removes the states that contradict an answer.
func (c *checker) show(k *known, what, shown string, fits func(fsm.State) bool) {
	now := slices.DeleteFunc(k.possible(), func(s fsm.State) bool { return !fits(s) })
	if len(now) > 0 {
		k.at, k.seen = now, true
		return
	}
	var exits []string
	for _, r := range k.table.Rows() {
		if text := string(r.On) + " by " + fsmrow.Cite([]fsm.Outcome{r.Outcome}, nil); r.Verdict == fsm.Accept &&
			r.To != r.From && slices.Contains(k.at, r.From) && !slices.Contains(exits, text) {
			exits = append(exits, text)
		}
	}
	c.cannot("%s: the answer shows %s, but before it was %s, which only these events can change: %s", what, shown, k, strings.Join(exits, ", "))
}
