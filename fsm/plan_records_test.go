package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// The model in this file says who has which records. It gets only the legal steps from the planner.

// modelTopic is a state, and whether a topic in it has a record that the other one lacks.
type modelTopic struct {
	MirrorState
	isAhead bool
}

var modelTopics = []modelTopic{
	{MirrorState{Status: Absent}, false},
	{MirrorState{Status: Regular}, true},
	{MirrorState{Status: link.MirrorActive}, false},
	{MirrorState{Status: link.MirrorPaused}, false},
	{MirrorState{Status: link.MirrorPendingStopped, Verb: Promoting}, false},
	{MirrorState{Status: link.MirrorPendingStopped, Verb: FailingOver}, true},
	{MirrorState{Status: link.MirrorPendingStopped}, true},
	{MirrorState{Status: link.MirrorPendingStopped, Verb: ReversingToStart, Attempt: 1, PeerFenced: true}, false},
	{MirrorState{Status: link.MirrorStopped, Sequence: 1}, true},
	{MirrorState{Status: link.MirrorStopped, Sequence: 2}, true},
	{MirrorState{Status: link.MirrorStopped, Attempt: 1, Cause: FailedOver}, true},
	{MirrorState{Status: link.MirrorFailed}, true},
	{MirrorState{Status: link.MirrorFailed, Error: link.MirrorUnexpectedTruncation}, true},
	{MirrorState{Status: link.MirrorFailed, Error: link.MirrorIllegalState, Transition: link.TaskInvalidRequest, Attempt: 1}, true},
	{MirrorState{Status: link.MirrorFailed, Error: link.MirrorSourceTopicIDChanged}, true},
	{MirrorState{Status: link.MirrorFailed, Error: link.MirrorUnsupportedMessageFormat}, false},
	{MirrorState{Status: link.MirrorPendingSynchronize, Verb: ReversingToStart, Attempt: 1}, false},
	{MirrorState{Status: link.MirrorPendingSynchronize, Verb: ReversingToStart, Attempt: 1, Transition: link.TaskInvalidRequest}, false},
	{MirrorState{Status: link.MirrorPendingMirror, Verb: ReversingToStart, Attempt: 1}, true},
	{MirrorState{Status: link.MirrorPendingSetupForRestore, Verb: Restoring}, true},
	{MirrorState{Status: link.MirrorPendingRestore, Verb: Restoring}, true},
}

// modelRecords is a set of records: one that both topics have, one that only each has, one that only each has
// retained, and one that each gets later.
type modelRecords uint8

const (
	common modelRecords = 1 << iota
	localOnly
	peerOnly
	localRetained
	peerRetained
	localLater
	peerLater
	retained = localRetained | peerRetained
	original = common | localOnly | peerOnly | retained
)

// modelLogs has the records of both topics.
type modelLogs struct {
	local, peer modelRecords
	// stopsTooHigh is set if a mirror topic has a record of its own, which its stop offsets count as copied.
	stopsTooHigh bool
}

func (m modelTopic) stopsTooHigh() bool {
	return m.Status == link.MirrorFailed && m.isAhead && !m.Interrupted()
}

func newModelLogs(local, peer modelTopic) modelLogs {
	bothExist := local.Status != Absent && peer.Status != Absent
	isForeign := bothExist && (local.Error == link.MirrorSourceTopicIDChanged || peer.Error == link.MirrorSourceTopicIDChanged)
	of := func(mine, other modelTopic, own, old modelRecords) modelRecords {
		wasCopied := mine.Status == link.MirrorPendingMirror && (other.PeerFenced || other.Sequence == mine.Attempt)
		switch {
		case mine.Status == Absent:
			return 0
		case !bothExist, isForeign:
			return own | old
		case mine.isAhead && !wasCopied:
			return common | own | old
		}
		return common | old
	}
	return modelLogs{of(local, peer, localOnly, localRetained), of(peer, local, peerOnly, peerRetained), bothExist && (local.stopsTooHigh() || peer.stopsTooHigh())}
}

// kept returns the original records that still exist.
func (m modelLogs) kept() modelRecords { return (m.local | m.peer) & original }

// follow returns the logs after a step, and whether it has destroyed the last copy of a record.
func (m modelLogs) follow(s *PlanStep) (_ modelLogs, destroys bool) {
	mine, theirs, theirStatus := &m.local, m.peer, s.Peer
	if s.Side == Peer {
		mine, theirs, theirStatus = &m.peer, m.local, s.Local
	}
	existed := m.local | m.peer
	switch {
	case s.Event == EventDeleteTopic:
		*mine, m.stopsTooHigh = 0, false
	case s.Event == EventTruncated:
		*mine &= theirs | retained
	case s.Needs.Need.Has(CaughtUp) && !strings.HasSuffix(string(theirStatus), "RESTORE"):
		*mine |= theirs &^ retained
	}
	destroys = existed != m.local|m.peer

	if Writable(s.Local) {
		m.local, m.peer = m.local|localLater, m.peer&^localLater
	}
	if Writable(s.Peer) {
		m.peer, m.local = m.peer|peerLater, m.local&^peerLater
	}
	return m, destroys
}

func (m modelLogs) forbids(s *PlanStep) bool {
	return m.stopsTooHigh && (s.Event == EventTruncateAndRestore || s.Event == EventOffsetsAgreed)
}

// allWays tries every legal step under some conditions, whatever it costs.
type allWays struct {
	c      Conditions
	steps  map[planKey][]planNode
	places map[placeKey]*place
}

type placeKey struct {
	planKey
	modelLogs
}

// place is a pair with its records.
type place struct {
	before []*place
	// keeps has for each goal the sets of records with which it can be reached, a bit for each set.
	keeps [16]uint32
}

// visit returns the place of a pair, after it has followed all steps from there.
func (w *allWays) visit(pair halves, logs modelLogs) *place {
	logs.local, logs.peer = logs.local&original, logs.peer&original
	key := placeKey{keyOf(&pair), logs}
	if known := w.places[key]; known != nil {
		return known
	}
	here := &place{}
	w.places[key] = here
	for i, goal := range Goals() {
		if goal.reached(&pair) {
			here.keeps[i] = 1 << logs.kept()
		}
	}

	if w.steps[key.planKey] == nil {
		p := planner{c: w.c, nodes: []planNode{{pair: pair}}, best: map[planKey]int{}}
		p.expand(0)
		w.steps[key.planKey] = p.nodes[1:]
	}
	for _, n := range w.steps[key.planKey] {
		if !logs.forbids(&n.step) {
			after, _ := logs.follow(&n.step)
			next := w.visit(n.pair, after)
			next.before = append(next.before, here)
			here.inherit(next)
		}
	}
	return here
}

// inherit adds the ways of a place that follows p.
func (p *place) inherit(next *place) {
	old := p.keeps
	for i := range p.keeps {
		p.keeps[i] |= next.keeps[i]
	}
	if p.keeps != old {
		for _, earlier := range p.before {
			earlier.inherit(p)
		}
	}
}

// checkLosses returns what is wrong with a plan, given what the ways to its goal keep.
func checkLosses(steps []PlanStep, logs modelLogs, goal Goal, c Conditions, keeps uint32) error {
	existed := logs.kept()
	for i := range steps {
		s := &steps[i]
		if logs.forbids(s) || c.NoFailover && s.Event == EventFailover || c.NoDeletion && s.Event == EventDeleteTopic {
			return fmt.Errorf("step %d is not allowed", i+1)
		}

		truncation := *s
		truncation.Event = EventTruncated
		_, wouldDestroy := logs.follow(&truncation)
		wasRequested := slices.ContainsFunc(steps[:i], func(r PlanStep) bool { return r.Side == s.Side && r.Event == EventTruncateAndRestore })
		var destroys bool
		logs, destroys = logs.follow(s)
		if want := destroys && (s.Event != EventTruncated || !wasRequested) || s.Event == EventTruncateAndRestore && wouldDestroy; s.LosesRecords != want {
			return fmt.Errorf("step %d loses records: %v", i+1, want)
		}
	}

	kept := logs.kept()
	if goal == GoalGone || goal == Goal(Absent) { // the records of the local topic are meant to go
		kept |= existed & (localOnly | localRetained)
	}
	for other := range original + 1 {
		if keeps&(1<<other) != 0 && other != kept && other&kept == kept {
			return fmt.Errorf("it keeps the records %05b, and another way %05b", kept, other)
		}
	}
	return nil
}

// mayCostThePeer has the goals for which a plan may remove records of the peer.
var mayCostThePeer = []Goal{GoalMirror, GoalSource, "ACTIVE", "PAUSED"}

// checkSacrifice returns an error if a plan destroys records for a goal that is not worth them. The deletion of the link,
// which is not among the steps, leads to REGULAR with all records.
func checkSacrifice(steps []PlanStep, logs modelLogs, goal Goal) error {
	isRestoring := true // unless the plan asks for it, a truncation was requested before
	for i := range steps {
		s := &steps[i]
		isRestoring = isRestoring && (s.Side != Peer || s.Event != EventTruncateAndRestore)
		var destroys bool
		logs, destroys = logs.follow(s)
		costsThePeer := s.Side == Peer && (s.Event == EventDeleteTopic || !isRestoring)
		if destroys && (goal == "REGULAR" || costsThePeer && !slices.Contains(mayCostThePeer, goal)) {
			return fmt.Errorf("step %d destroys records for a status", i+1)
		}
	}
	return nil
}

// checkRefusal returns an error unless a goal to which legal steps lead may have no plan: for REGULAR if the error names
// the harmless way, and otherwise if the way that keeps the most records is such a sacrifice.
func checkRefusal(refusal error, from halves, logs modelLogs, goal Goal, c Conditions, keeps uint32) error {
	if goal == "REGULAR" && (strings.Contains(refusal.Error(), "deleting") || strings.Contains(refusal.Error(), "create it")) {
		return nil
	}

	p := planner{c: c}
	best, _ := p.search(from, goal)
	if checkSacrifice(best, logs, goal) == nil {
		return refusal
	}
	return checkLosses(best, logs, goal, c, keeps)
}

// checkNewSource returns an error if a plan that makes a mirror topic the source loses records of it, but another way does not.
func checkNewSource(steps []PlanStep, logs modelLogs, keeps uint32) error {
	wanted := logs.local
	for i := range steps {
		logs, _ = logs.follow(&steps[i])
	}
	for other := range original + 1 {
		if keeps&(1<<other) != 0 && other&wanted == wanted && logs.kept()&wanted != wanted {
			return fmt.Errorf("it keeps the records %05b, and another way all of the new source: %05b", logs.kept(), other)
		}
	}
	return nil
}

func (m modelTopic) isMirror() bool {
	return m.Status != Absent && !Writable(m.Status) && m.Verb != Restoring && m.Status != link.MirrorPendingMirror
}

// survivors returns which of the records that only one topic had exist after the steps.
func (m modelLogs) survivors(steps []PlanStep) modelRecords {
	for i := range steps {
		m, _ = m.follow(&steps[i])
	}
	return m.kept() & (localOnly | peerOnly)
}

// pairAfter returns the pair that a step of a plan leads to.
func pairAfter(pair halves, s *PlanStep) halves {
	p := planner{c: Conditions{AcceptLoss: true}, nodes: []planNode{{pair: pair}}, best: map[planKey]int{}}
	p.expand(0)
	return p.nodes[slices.IndexFunc(p.nodes, func(n planNode) bool { return n.step.Side == s.Side && n.step.Event == s.Event })].pair
}

// If a plan must choose whose records survive, a new plan after any of its steps keeps those too.
func TestPlanningAgainKeepsTheSameRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("plans from every pair, in one goroutine")
	}
	works := HalfState{Health: Healthy}
	for _, local := range modelTopics {
		for _, peer := range modelTopics {
			for _, goal := range []Goal{GoalMirror, GoalSource} {
				pair := halves{[2]MirrorState{local.MirrorState, peer.MirrorState}, [2]HalfState{works, works}}
				plan := func() ([]PlanStep, error) {
					return Plan(TopicPair{Local: pair.topic[0], Peer: pair.topic[1]}, goal, Conditions{AcceptLoss: true})
				}
				first, err := plan()
				if err != nil {
					continue // TestPlansKeepTheRecordsThatCanBeKept judges that
				}

				logs := newModelLogs(local, peer)
				want := logs.survivors(first)
				if want == logs.survivors(nil) {
					continue
				}
				for i := range first {
					pair = pairAfter(pair, &first[i])
					logs, _ = logs.follow(&first[i])
					if rest, err := plan(); err != nil || logs.survivors(rest)&want != want {
						t.Errorf("%v and %v to %s, after step %d: %v\nfirst %v\nthen %v", local, peer, goal, i+1, err, first, rest)
						break
					}
				}
			}
		}
	}
}

var quickWorlds = []string{"favourable", "unreachable", "one way", "no failover", "no deletion"}

// From every pair of states to every goal, no way keeps more records than the plan, and its steps say what they lose.
func TestPlansKeepTheRecordsThatCanBeKept(t *testing.T) {
	if testing.Short() {
		t.Skip("plans from every pair, in one goroutine")
	}
	works, down := HalfState{Health: Healthy}, HalfState{Health: Unavailable}
	for name, world := range map[string]struct {
		c    Conditions
		half HalfState
	}{
		"favourable":          {Conditions{}, works},
		"an active group":     {Conditions{Always: GroupActive}, works},
		"never caught up":     {Conditions{Never: CaughtUp}, works},
		"unreachable":         {Conditions{Never: PeerReachable}, down},
		"one way":             {Conditions{Never: Bidirectional}, works},
		"the source half":     {Conditions{Never: Bidirectional, Always: SourceHalf}, works},
		"a prefix":            {Conditions{Always: Prefixed}, works},
		"strict":              {Conditions{Policy: Policy{Strict: true}}, works},
		"failover in reverse": {Conditions{Policy: Policy{MidReverseFailover: MidReverseChecked, AwaitFence: true}}, works},
		"a paused link":       {Conditions{}, HalfState{Health: Healthy, Paused: true}},
		"an outage":           {Conditions{}, down},
		"no failover":         {Conditions{NoFailover: true}, down},
		"no deletion":         {Conditions{NoDeletion: true}, works},
	} {
		if !testsize.Full() && !slices.Contains(quickWorlds, name) {
			continue
		}
		world.c.AcceptLoss = true
		goals := testsize.Of(Goals()[:4], Goals())
		if name == "favourable" {
			goals = append(goals, Goal(Regular), Goal(pendingSetup)) // a plan to the latter ends before its truncation
		}
		t.Run(name, func(t *testing.T) {
			ways := allWays{world.c, map[planKey][]planNode{}, map[placeKey]*place{}}
			for l, local := range modelTopics {
				for p, peer := range modelTopics {
					if !testsize.Includes(l+p, 4) {
						continue
					}
					logs := newModelLogs(local, peer)
					from := TopicPair{Local: local.MirrorState, Peer: peer.MirrorState, LocalLink: world.half, PeerLink: works}
					pair := halves{[2]MirrorState{from.Local, from.Peer}, [2]HalfState{world.half, works}}
					start := ways.visit(pair, logs)
					for i, goal := range Goals() {
						if start.keeps[i] == 0 || !slices.Contains(goals, goal) {
							continue
						}
						steps, err := Plan(from, goal, world.c)
						if err != nil && checkRefusal(err, pair, logs, goal, world.c, start.keeps[i]) == nil {
							continue
						}
						if err == nil {
							err = checkSacrifice(steps, logs, goal)
						}
						if err == nil {
							err = checkLosses(steps, logs, goal, world.c, start.keeps[i])
						}
						if err == nil && goal == GoalSource && local.isMirror() {
							err = checkNewSource(steps, logs, start.keeps[i])
						}
						if err != nil {
							t.Fatalf("%+v\n%+v\nto %s: %v\n%v", from.Local, from.Peer, goal, err, steps)
						}
					}
				}
			}
		})
	}
}
