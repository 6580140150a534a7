package fsm

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
)

// hasReversibleWay reports whether steps that can be undone lead to a goal. It tries them all, whatever they cost.
func hasReversibleWay(from TopicPair, goal Goal, c Conditions) bool {
	open := []halves{{[2]MirrorState{from.Local, from.Peer}, [2]HalfState{from.LocalLink, from.PeerLink}}}
	seen := map[planKey]bool{}
	for ; len(open) > 0; open = open[1:] {
		pair := open[0]
		if goal.reached(&pair) {
			return true
		}
		if seen[keyOf(&pair)] {
			continue
		}
		seen[keyOf(&pair)] = true

		// Without a goal, a step that can be undone costs less than one to the same pair that can't.
		p := planner{c: c, nodes: []planNode{{pair: pair}}, best: map[planKey]int{}}
		p.expand(0)
		for _, n := range p.nodes[1:] {
			reverses := n.step.Event == EventReverseAndStart || n.step.Event == EventReverseAndPause
			stopIsAsked := goal == GoalWritable || goal == "PENDING_STOPPED" || goal == "STOPPED"
			if !n.step.Irreversible && !(reverses && stopIsAsked) {
				open = append(open, n.pair)
			}
		}
	}
	return false
}

// No plan has an irreversible step if a way without one exists. To begin a reverse is no way to stop a mirror topic.
func TestPlansPreferWhatCanBeUndone(t *testing.T) {
	statuses := []link.MirrorStatus{link.MirrorLinkPaused, link.MirrorLinkFailed, link.MirrorSourceUnavailable}
	for _, s := range Mirror().States() {
		statuses = append(statuses, link.MirrorStatus(s))
	}
	halfStates := rapid.SampledFrom([]HalfState{{Health: Healthy}, {Health: Healthy, Paused: true}, {Health: Unavailable, Paused: true}, {Health: Failed}})

	rapid.Check(t, func(t *rapid.T) {
		from := LikelyPair(rapid.SampledFrom(statuses).Draw(t, "local"), rapid.SampledFrom(append([]link.MirrorStatus{""}, statuses...)).Draw(t, "peer"))
		if rapid.Bool().Draw(t, "other link") {
			from.LocalLink = halfStates.Draw(t, "link")
		}
		goal := rapid.SampledFrom(Goals()).Draw(t, "goal")
		c := Conditions{
			AcceptLoss: rapid.Bool().Draw(t, "accept loss"),
			Never:      rapid.SampledFrom([]Facts{0, 0, 0, PeerReachable, Bidirectional, CaughtUp}).Draw(t, "never"),
			Always:     rapid.SampledFrom([]Facts{0, 0, 0, Prefixed, GroupActive}).Draw(t, "always"),
			Policy:     Policy{MidReverseFailover: MidReverse(rapid.IntRange(0, 2).Draw(t, "mid-reverse")), AwaitFence: rapid.Bool().Draw(t, "await")},
		}
		if !hasReversibleWay(from, goal, c) {
			return
		}

		steps, err := Plan(from, goal, c)
		if err != nil || slices.ContainsFunc(steps, func(s PlanStep) bool { return s.Irreversible }) {
			t.Fatalf("%v, %v", steps, err)
		}
	})
}
