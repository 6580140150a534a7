package fsmtest

import (
	"errors"
	"slices"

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

// shortest returns a shortest way from a state to every state that can be reached.
func shortest(edges []Edge, from fsm.State) map[fsm.State][]Edge {
	ways := map[fsm.State][]Edge{from: nil}
	for open := []fsm.State{from}; len(open) > 0; open = open[1:] {
		for _, e := range edges {
			if _, known := ways[e.To]; !known && e.From == open[0] && e.moves() {
				ways[e.To] = append(slices.Clone(ways[e.From]), e)
				open = append(open, e.To)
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
// Waiting for fences is optional ([fsm.Policy].AwaitFence). The rows about it, and the event
// [fsm.EventFenced], are demanded only of a target that waits in at least one of these rows.
func Run(tb TB, t *fsm.Table, target Target) {
	tb.Helper()
	edges, unknown := demanded(t, target)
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
			logger.Logf("table %q: the target does not wait for fences, so %d steps were left out", t.Name(), all-len(edges))
		}
	}
}

// drawsOfRun is how often [Run] applies each row to each kind of state.
const drawsOfRun = 10

// demanded returns the edges that a target must follow, and the facts that it need not know.
func demanded(t *fsm.Table, target Target) (edges []Edge, unknown fsm.Facts) {
	edges = Edges(t)
	awaitsFence := func(e Edge) bool { return e.Guard.Need.Has(fsm.Unfenced) }
	ways := shortest(edges, t.Initial())
	for _, e := range edges {
		if !awaitsFence(e) {
			continue
		}
		if way, ok := ways[e.From]; ok && follows(target, append(slices.Clone(way), e)) {
			return edges, 0
		}
		unknown |= e.Guard.Need
	}

	if unknown == 0 {
		return edges, 0
	}
	return slices.DeleteFunc(edges, func(e Edge) bool { return awaitsFence(e) || e.On == fsm.EventFenced }), unknown
}

// follows reports whether a target takes all edges of a sequence. Failures are not reported,
// because the tour finds them again.
func follows(target Target, seq []Edge) bool {
	return target.Reset() == nil && !slices.ContainsFunc(seq, func(e Edge) bool { return check(target, e) != nil })
}
