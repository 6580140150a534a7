package bench

import (
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
	"github.com/clusterlink-go/clusterlink/link"
)

// walkLength is the number of events of the walk that all machines go.
const walkLength = 4096

// mask takes an iteration to its place in the walk, whose length is a power of two so that
// going round costs nothing else.
const mask = walkLength - 1

// step is one event of a walk in the words of each machine.
type step struct {
	// Edge is for a table: its facts have what the step reads off its state as well.
	fsmrow.Edge
	// event and policy are for fsm.StepMirror.
	event  fsm.MirrorEvent
	policy fsm.Policy
	// arrow names event and target, for machines without guards.
	arrow string
}

func arrow(e fsmrow.Edge) string { return string(e.On) + "→" + string(e.To) }

// walk goes through the mirror machine by events that are accepted, from a topic
// that doesn't exist, and takes every row of the table that accepts anything.
// Same seed, same walk.
func walk(seed uint64, n int) []step {
	rng := rand.New(rand.NewPCG(seed, 0))
	taken := map[fsmrow.Edge]int{}
	s, edges := fsm.MirrorState{Status: fsm.Absent}, edges()
	steps := make([]step, 0, n)
	for len(steps) < n {
		var best []step
		all, least := candidates(s, slices.Clone(edges)), n+1
		for _, c := range all {
			if k := taken[c.Edge]; k < least {
				best, least = nil, k
			}
			if taken[c.Edge] == least {
				best = append(best, c)
			}
		}
		// Mostly the edge that was taken least, else any.
		c := best[rng.IntN(len(best))]
		if rng.IntN(3) == 0 {
			c = all[rng.IntN(len(all))]
		}
		taken[c.Edge]++
		steps = append(steps, c)
		s, _ = fsm.StepMirror(s, c.event, c.policy)
		if s.HighSequence() > 1<<20 { // far from any overflow
			s.Sequence, s.Attempt = 1, 1
		}
	}
	return steps
}

// edges lists every row that accepts an event, with facts under which it does.
var edges = sync.OnceValue(func() []fsmrow.Edge {
	return slices.DeleteFunc(fsmrow.Edges(fsm.Mirror()), func(e fsmrow.Edge) bool { return e.Verdict != fsm.Accept })
})

const favourable = fsm.Bidirectional | fsm.NameMatches | fsm.SourceReadable | fsm.PeerReachable |
	fsm.PeerWritable | fsm.PeerStopped | fsm.CaughtUp | fsm.Synced

// candidates are the accepted events of a state, one for each row.
func candidates(s fsm.MirrorState, rows []fsmrow.Edge) []step {
	var list []step
	for _, name := range fsm.Mirror().Legal(fsm.State(s.Status)) {
		for _, f := range []fsm.Facts{0, fsm.LocalPrefixOfPeer, fsm.Stalled, fsm.Unconfirmed, fsm.PeerReleased, fsm.SourceAhead, fsm.Diverged, fsm.PeerLost, fsm.LossOpen, fsm.LossAccepted} {
			for _, policy := range []fsm.Policy{{}, {MidReverseFailover: fsm.MidReverseChecked}, {MidReverseFailover: fsm.MidReverseUnchecked}} {
				for _, q := range []uint32{s.Attempt, s.HighSequence() + 1} {
					e := fsm.MirrorEvent{Name: name, Facts: favourable | f, Sequence: q, Offsets: offsets[:], Pause: q%2 == 0}
					_, v := fsm.StepMirror(s, e, policy)
					row := fsm.Row{From: fsm.State(s.Status), On: name, Outcome: v.Outcome}
					// Each is taken once.
					if i := slices.IndexFunc(rows, func(e fsmrow.Edge) bool { return e.Row == row }); i >= 0 {
						list = append(list, step{Edge: rows[i], event: e, policy: policy, arrow: arrow(rows[i])})
						rows = slices.Delete(rows, i, i+1)
					}
				}
			}
		}
	}
	return list
}

var offsets = [...]int64{1}

// arrows lists every accepted move of the table: names, sources and targets.
func arrows() (names []string, moves map[string]map[link.MirrorStatus]link.MirrorStatus) {
	moves = map[string]map[link.MirrorStatus]link.MirrorStatus{}
	for _, e := range edges() {
		name := arrow(e)
		if moves[name] == nil {
			moves[name] = map[link.MirrorStatus]link.MirrorStatus{}
			names = append(names, name)
		}
		moves[name][link.MirrorStatus(e.From)] = link.MirrorStatus(e.To)
	}
	return names, moves
}
