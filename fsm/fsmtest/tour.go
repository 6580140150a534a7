package fsmtest

import (
	"errors"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// Tour returns sequences of events, each from the initial state, that together cover
// every edge that can be reached, including rejections and no-ops. All events that do
// not leave a state are in one sequence, after a shortest way to that state.
func Tour(t *fsm.Table) [][]Edge { return tourOf(t, Edges(t)) }

func tourOf(t *fsm.Table, edges []Edge) [][]Edge {
	ways := shortest(edges, t.Initial())
	var tour [][]Edge
	for _, s := range t.States() {
		way, ok := ways[s]
		if !ok {
			continue
		}
		stays := slices.Clone(way)
		for _, e := range edges {
			if e.From == s && !e.moves() {
				stays = append(stays, e)
			}
		}
		if len(stays) > len(way) {
			tour = append(tour, stays)
		}
		for _, e := range edges {
			if e.From == s && e.moves() {
				tour = append(tour, append(slices.Clone(way), e))
			}
		}
	}
	return slices.DeleteFunc(tour, func(seq []Edge) bool {
		return slices.ContainsFunc(tour, func(other []Edge) bool {
			return len(other) > len(seq) && slices.Equal(other[:len(seq)], seq)
		})
	})
}

// shortest returns a shortest way from a state to every state that can be reached. If it can, a way avoids the rows for
// stores that have lost data, which few targets can arrange.
func shortest(edges []Edge, from fsm.State) map[fsm.State][]Edge {
	leaving := map[fsm.State][]*Edge{}
	for i := range edges {
		if e := &edges[i]; e.moves() {
			leaving[e.From] = append(leaving[e.From], e)
		}
	}

	ways := map[fsm.State][]Edge{from: nil}
	reached := []fsm.State{from}
	for _, avoided := range []fsm.Facts{recoveryFacts, 0} {
		for i := 0; i < len(reached); i++ { // the loop adds to the list
			for _, e := range leaving[reached[i]] {
				if _, known := ways[e.To]; !known && e.Guard.Need&avoided == 0 {
					ways[e.To] = append(slices.Clone(ways[e.From]), *e)
					reached = append(reached, e.To)
				}
			}
		}
	}
	return ways
}

// Run applies every sequence of the [Tour] to a target and reports each difference as an
// error of the test. Events for which the target returns [ErrCannot] are skipped and
// counted; the test fails if that leaves none.
//
// The targets of [MirrorTarget], [LinkTarget] and [TaskTarget] show their whole state. If one passes the tour, Run
// goes on with events that have data, in every kind of state, and compares each next state with the library's.
//
// Three features are optional. Run checks their rows only if the target shows the feature:
//
//   - Waiting for fences: the rows about [fsm.Policy].AwaitFence, and the event [fsm.EventFenced].
//   - Interrupting a restore: the rows that need [fsm.Unconfirmed], [fsm.Interrupted], [fsm.PeerReleased] or
//     [fsm.SourceAhead].
//   - Giving up a reversal: the rows that need [fsm.Stalled] or [fsm.GivenUp].
func Run(tb TB, t *fsm.Table, target Target) {
	tb.Helper()
	edges, unknown, lacking := demanded(t, target)
	played, reported := map[Edge]bool{}, map[Edge]bool{}
	for _, seq := range tourOf(t, edges) {
		err := target.Reset()
		if at, stateErr := target.State(); err != nil || stateErr != nil || at != t.Initial() {
			tb.Errorf("table %q: a reset leads to %s, want %s: %v", t.Name(), at, t.Initial(), errors.Join(err, stateErr))
			return
		}

		for i, s := range seq {
			err := check(target, s)
			cannot := errors.Is(err, ErrCannot)
			if !cannot {
				played[s] = true
			}
			if err == nil {
				continue
			}

			if !cannot && !reported[s] {
				reported[s] = true
				tb.Errorf("table %q: %s%v", t.Name(), after(seq[:i]), err)
			}
			if at, err := target.State(); err != nil || at != s.To {
				break // the following edges begin in another state
			}
		}
	}

	if len(played) == 0 {
		tb.Errorf("table %q: %s", t.Name(), nothingChecked)
	}
	if whole, ok := target.(wholeTarget); ok && len(reported) == 0 {
		if err := whole.firstDifference(t, newSearch(1, drawsOfRun, unknown)); err != nil {
			tb.Errorf("table %q: %v", t.Name(), err)
		}
	}
	if logger, ok := tb.(interface{ Logf(string, ...any) }); ok {
		all := len(Edges(t))
		logger.Logf("table %q: the target played %d of %d steps", t.Name(), len(played), all)
		if len(edges) < all {
			logger.Logf("table %q: the target %s, so %d steps were left out", t.Name(), strings.Join(lacking, " and "), all-len(edges))
		}
	}
}

// drawsOfRun is how often [Run] applies each row to each kind of state.
const drawsOfRun = 10

// option is a part of a table that a target need not have.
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

// demanded returns the edges that a target must follow, the facts that it need not know, and the options that it lacks.
func demanded(t *fsm.Table, target Target) (edges []Edge, unknown fsm.Facts, lacking []string) {
	edges = Edges(t)
	ways := shortest(edges, t.Initial())
	for _, o := range options {
		showing := slices.DeleteFunc(slices.Clone(edges), func(e Edge) bool { return !e.Guard.Need.Has(o.shownBy) })
		has := slices.ContainsFunc(showing, func(e Edge) bool {
			way, ok := ways[e.From]
			return ok && follows(target, append(slices.Clone(way), e))
		})
		if has || len(showing) == 0 {
			continue
		}

		lacking = append(lacking, o.lacking)
		unknown |= o.facts
		for _, e := range showing {
			unknown |= e.Guard.Need &^ fsm.ReverseUnderWay // each target knows that
		}
		edges = slices.DeleteFunc(edges, func(e Edge) bool { return e.Guard.Need&o.facts != 0 || e.On == o.event })
	}
	return edges, unknown, lacking
}

// follows reports whether a target takes all edges of a sequence. Failures are not reported,
// because the tour finds them again.
func follows(target Target, seq []Edge) bool {
	return target.Reset() == nil && !slices.ContainsFunc(seq, func(e Edge) bool { return check(target, e) != nil })
}
