package doctor

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// guard is the condition that a script checks before a step on a topic, in terms of states. A state is the status of
// the topic on the listed cluster, or NONE if it is no mirror topic of the link. If the other cluster has a mirror
// topic of that name which is not STOPPED, a slash and its status follow, as in STOPPED/ACTIVE. A guard is comparable.
type guard struct {
	// here is the listed cluster, and there the other cluster of the link. The script lists there only if both is set.
	here, there site
	both        bool
	// from has the states in which the step is due, and done those in which it is skipped, or in which a wait ends.
	// Both are patterns of a shell, separated by spaces. In any other state a person must decide.
	from, done string
	// then has the states to wait for after the step's command, if the plan has no separate step for that wait.
	// Otherwise it is empty.
	then    string
	absence absence
	// inVain says how the script recognizes that the step's wait, or the wait after it, will never end.
	inVain signs
	// outage is set if the step is due only while the list of links shows the outage.
	outage bool
}

// signs says how a script recognizes that a wait will never end. The values are options of the shell function wait_for.
type signs string

const (
	// noSigns is for a failover and a deletion, which end even if the topic is FAILED or has a loss.
	noSigns signs = ""
	// byStatus gives up the wait if the topic is FAILED.
	byStatus signs = "failed"
	// byReasons also gives up for a reason that never ends by itself: a loss, or logs that have diverged.
	byReasons signs = "failed reasons"
)

// signsAt returns the [signs] for the wait at or after step i. They depend on the last command up to that step.
func (r *route) signsAt(i int) signs {
	for _, s := range slices.Backward(r.steps[:i+1]) {
		switch {
		case s.Wait, s.Event == fsm.EventResumeLink:
		case s.Event == fsm.EventFailover, s.Event == fsm.EventDeleteTopic:
			return noSigns
		case s.Event == fsm.EventCreate, s.Event == fsm.EventPause, s.Event == fsm.EventResume:
			return byStatus
		default:
			return byReasons
		}
	}
	return byReasons
}

// absence says what a script does about a topic that is missing in the list of mirror topics.
type absence int

const (
	// alwaysListed means that a missing topic can't reach the goal. The script goes on with the others, and fails at
	// its end.
	alwaysListed absence = iota
	// created means that the route creates the topic. It may be listed late, so the script waits for it.
	created
	// deleted means that the route deletes the topic, so a missing topic is done.
	deleted
)

const (
	noMirror = "NONE"
	anyState = "*"
	// anyPending is a shell pattern for every pending status. It can be that loose because a wait follows, which
	// notices a wrong status.
	anyPending = "*PENDING*"
)

// overlays are the statuses that hide ACTIVE and the pending ones while a link does not work.
var overlays = []string{string(link.MirrorLinkPaused), string(link.MirrorLinkFailed), string(link.MirrorSourceUnavailable)}

func isPending(status link.MirrorStatus) bool { return fsm.Category(status) == link.CategoryPending }

// route is the way of one topic to its goal. states[i] is its state before steps[i], as a [guard] spells it, and the
// last state is the goal.
type route struct {
	steps  []fsm.PlanStep
	states []string
	// guards has the guard of each step, without its clusters.
	guards []guard
	both   bool
}

func newRoute(start fsm.TopicPair, steps []fsm.PlanStep) *route {
	r := &route{steps: steps, both: slices.ContainsFunc(steps, func(s fsm.PlanStep) bool { return s.Side == fsm.Peer })}
	r.states = []string{r.state(start.Local.Status, start.Peer.Status)}
	for i := range steps {
		r.states = append(r.states, r.state(steps[i].Local, steps[i].Peer))
	}
	for i := range steps {
		r.guards = append(r.guards, r.guard(i))
	}
	return r
}

func (r *route) state(local, peer link.MirrorStatus) string {
	state := string(local)
	if local == fsm.Absent || local == fsm.Regular {
		state = noMirror
	}
	if r.both && peer != fsm.Absent && !fsm.Writable(peer) {
		state += "/" + string(peer)
	}
	return state
}

// reached returns the states that show that step i has had its effect: all later states of the route, except the
// pending ones on the way.
func (r *route) reached(i int) []string {
	var states []string
	for j := i + 1; j < len(r.states); j++ {
		passes := j < len(r.steps) && strings.Contains(r.states[j], "PENDING")
		if !passes && !slices.Contains(states, r.states[j]) {
			states = append(states, r.states[j])
		}
	}
	return states
}

func (r *route) absence() absence {
	switch {
	case strings.HasPrefix(r.states[0], noMirror):
		return created
	case slices.Contains(r.states, noMirror):
		return deleted
	}
	return alwaysListed
}

func (r *route) endsWithLinkStep() bool {
	return len(r.steps) > 0 && r.steps[len(r.steps)-1].Machine == fsm.Link().Name()
}

// due returns the states in which the action of step i is still to be done.
func (r *route) due(i int) []string {
	listed := r.states[i]
	var more []string
	switch step := &r.steps[i]; {
	case r.both:
	case step.Event == fsm.EventFailover && step.From == fsm.State(link.MirrorFailed):
	case step.Event == fsm.EventFailover:
		more = slices.Concat([]string{string(link.MirrorActive), string(link.MirrorPaused), string(link.MirrorPendingStopped), string(link.MirrorFailed)}, overlays)
	case step.Event == fsm.EventPromote:
		more = []string{string(link.MirrorActive), string(link.MirrorPaused)}
	case listed == string(link.MirrorActive) && (step.Event == fsm.EventPause || step.Event == fsm.EventDeleteTopic):
		more = overlays
	}

	reached := r.reached(i)
	more = slices.DeleteFunc(slices.Clone(more), func(s string) bool { return s == listed || slices.Contains(reached, s) })
	return slices.Sorted(slices.Values(append(more, listed)))
}

// guard returns the states of the guard of step i.
func (r *route) guard(i int) guard {
	reached := r.reached(i)
	g := guard{both: r.both, done: strings.Join(reached, " "), absence: r.absence(), inVain: r.signsAt(i)}
	if r.steps[i].Wait {
		return g
	}

	g.from = strings.Join(r.due(i), " ")
	if i+1 < len(r.steps) && r.steps[i+1].Wait {
		g.done += " " + anyPending
	} else {
		// A second run may find the topic on the way of a later step, whose wait then judges it.
		if slices.ContainsFunc(r.steps[i+1:], func(s fsm.PlanStep) bool { return s.Wait }) && !strings.Contains(g.from, "PENDING") {
			g.done += " " + anyPending
		}
		// Wait for the effect, because an exit code does not show it: the confluent tool succeeds even if its question
		// is answered with no.
		g.then = g.done
	}
	if r.steps[i].Event == fsm.EventCreate {
		g.done = anyState
	}
	return g
}

// withoutState removes one state from a list of states that are separated by spaces.
func withoutState(states string, state link.MirrorStatus) string {
	return strings.Join(slices.DeleteFunc(strings.Fields(states), func(s string) bool { return s == string(state) }), " ")
}
