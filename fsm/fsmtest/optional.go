package fsmtest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// option is a feature of a table that a target need not have.
type option struct {
	// lacking says of a target that it does not have the option.
	lacking string
	// A target has the option if it follows a row that needs shownBy.
	shownBy fsm.Facts
	// The rows that need one of facts, and those of event, belong to the option.
	facts fsm.Facts
	event fsm.Event
}

var options = []option{
	{lacking: "does not wait for fences", shownBy: fsm.Unfenced, facts: fsm.Unfenced, event: fsm.EventFenced},
	{lacking: "does not interrupt restores", shownBy: fsm.Unconfirmed, facts: recoveryFacts},
	{lacking: "gives up no reverse", shownBy: fsm.Stalled, facts: fsm.Stalled | fsm.GivenUp},
}

// recoveryFacts guard the rows for stores that have lost data.
const recoveryFacts = fsm.Unconfirmed | fsm.Interrupted | fsm.PeerReleased | fsm.SourceAhead

// The facts and events that a target may be asked about without having shown that it knows them. These lists never grow,
// so whatever package fsm adds is optional, and a target that has passed goes on passing.
const basicFacts fsm.Facts = 1<<15 - 1 | (1<<13-1)<<16 | (1<<5-1)<<32 | (1<<3-1)<<40 | (1<<5-1)<<48

var basicEvents = []fsm.Event{
	"create", "delete-topic", "pause", "resume", "promote", "failover", "reverse-and-start-mirror", "reverse-and-pause-mirror",
	"truncate-and-restore", "peer-reverse", "peer-fenced", "peer-stopped", "peer-abort", "peer-told", "fenced", "synchronized",
	"drained", "offsets-agreed", "truncated", "stalled", "source-failed", "source-back", "partitions-added", "link-deleted",
	"delete", "alter-configs", "probe-succeeded", "probe-failed", "remote-error", "failed", "repaired",
	"start", "enable", "disable", "error", "recovered",
}

// addedFacts and addedEvents are the other facts and events of package fsm. Those of a user's table are not among them.
var (
	addedFacts  = union(allFacts) &^ basicFacts
	addedEvents = slices.DeleteFunc(slices.Concat(fsm.Mirror().Events(), fsm.Link().Events(), fsm.Task().Events()),
		func(e fsm.Event) bool { return slices.Contains(basicEvents, e) })
)

func union(facts []fsm.Facts) (all fsm.Facts) {
	for _, f := range facts {
		all |= f
	}
	return all
}

// isRare reports whether few targets can take an edge, so that a way to a state avoids it.
func (e Edge) isRare() bool {
	return e.Guard.Need&recoveryFacts != 0 || e.Facts&addedFacts != 0 || slices.Contains(addedEvents, e.On)
}

// demands are the parts of a table that a target is checked against.
type demands struct {
	edges []Edge
	// lacking says which options the target does not have, and unknown has their facts.
	lacking []string
	unknown fsm.Facts
	// known has, for each event, the added facts that the target has shown to know.
	known map[fsm.Event]fsm.Facts
	// skipped are the events that the target does not know.
	skipped []fsm.Event
}

// unknownWith returns the facts that the target must not get with an event.
func (d *demands) unknownWith(e fsm.Event) fsm.Facts { return d.unknown | addedFacts&^d.known[e] }

// demanded finds out which optional parts of a table a target has.
func demanded(t *fsm.Table, target Target) *demands {
	d := &demands{edges: Edges(t), known: map[fsm.Event]fsm.Facts{}}
	p := prober{target, shortest(d.edges, t.Initial())}

	d.tryOptions(p)
	for _, e := range t.Events() {
		if slices.Contains(addedEvents, e) {
			d.tryAddedEvent(e, p)
		}
		for _, fact := range allFacts {
			if addedFacts.Has(fact) {
				d.tryAddedFact(t, e, fact, p)
			}
		}
	}
	return d
}

func (d *demands) edgesWhere(keep func(Edge) bool) []Edge {
	var edges []Edge
	for _, e := range d.edges {
		if keep(e) {
			edges = append(edges, e)
		}
	}
	return edges
}

func (d *demands) leaveOut(lacking string, belongs func(Edge) bool) {
	d.lacking = append(d.lacking, lacking)
	d.edges = slices.DeleteFunc(d.edges, belongs)
}

func (d *demands) tryOptions(p prober) {
	for _, o := range options {
		showing := d.edgesWhere(func(e Edge) bool { return e.Guard.Need.Has(o.shownBy) && e.Facts&addedFacts == 0 })
		if len(showing) == 0 || p.followsAny(showing) {
			continue
		}

		d.unknown |= o.facts
		for _, e := range showing {
			d.unknown |= e.Guard.Need &^ fsm.ReverseUnderWay // each target knows that
		}
		if o.event != "" {
			d.skipped = append(d.skipped, o.event)
		}
		d.leaveOut(o.lacking, func(e Edge) bool { return e.Guard.Need&o.facts != 0 || e.On == o.event })
	}
}

// tryAddedEvent keeps the rows of an event if the target accepts it where the table does. A rejection shows nothing: that
// is also the answer to an unknown event.
func (d *demands) tryAddedEvent(event fsm.Event, p prober) {
	if p.followsAll(d.edgesWhere(func(e Edge) bool { return e.On == event && e.Verdict == fsm.Accept })) {
		return
	}
	d.skipped = append(d.skipped, event)
	d.leaveOut(fmt.Sprintf("does not know the event %s", event), func(e Edge) bool { return e.On == event })
}

// tryAddedFact keeps the rows of an event that need a fact if the fact changes the target's answer as it does the table's.
// One such answer can be chance, so all count. Each event is tried, because an older target may pass facts on
// to package fsm for some events only.
func (d *demands) tryAddedFact(t *fsm.Table, event fsm.Event, fact fsm.Facts, p prober) {
	belongs := func(e Edge) bool { return e.On == event && e.Facts.Has(fact) }
	rows := d.edgesWhere(belongs)
	if len(rows) == 0 {
		return
	}

	var telling []Edge
	for _, e := range d.edgesWhere(func(e Edge) bool { return e.On == event }) {
		with, without := t.Next(e.From, event, e.Facts|fact), t.Next(e.From, event, e.Facts&^fact)
		if with.To != without.To || with.Accepted() != without.Accepted() {
			telling = append(telling, Edge{fsm.Row{From: e.From, On: event, Outcome: with.Outcome}, e.Facts | fact})
		}
	}
	switch {
	case p.followsAll(telling):
		d.known[event] |= fact
	case len(telling) == 0 && p.followsAll(rows): // it changes only data, so nothing shows whether the target knows it
	default:
		d.leaveOut(fmt.Sprintf("does not know %s under %s", event, fact), belongs)
	}
}

// prober tries edges on a target. Failures are not reported, because the tour finds them again.
type prober struct {
	target Target
	ways   map[fsm.State][]Edge
}

// take brings the target to an edge and applies it. The error is [ErrCannot] if the target does not get there.
func (p prober) take(e Edge) error {
	way, ok := p.ways[e.From]
	if !ok || p.target.Reset() != nil || slices.ContainsFunc(way, func(e Edge) bool { return check(p.target, e) != nil }) {
		return ErrCannot
	}
	return check(p.target, e)
}

func (p prober) followsAny(edges []Edge) bool {
	return slices.ContainsFunc(edges, func(e Edge) bool { return p.take(e) == nil })
}

// followsAll reports whether the target follows each edge that it can take, and can take one.
func (p prober) followsAll(edges []Edge) bool {
	tookOne := false
	for _, e := range edges {
		switch err := p.take(e); {
		case err == nil:
			tookOne = true
		case !errors.Is(err, ErrCannot):
			return false
		}
	}
	return tookOne
}
