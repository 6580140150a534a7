package fsm

import (
	"context"

	"github.com/clusterlink-go/clusterlink/link"
)

// wholeState is all that a [Machine] remembers. Only the field of its table is used.
type wholeState struct {
	mirror MirrorState
	half   HalfState
	task   TaskStatus
}

// NewMirrorMachine returns a machine of [Mirror] in a stored state. The error is a [*TransitionError]
// if the table does not have the status.
func NewMirrorMachine(s MirrorState, p Policy, hooks Hooks) (*Machine, error) {
	m, err := newMachine(mirrorTable, State(s.Status), wholeState{mirror: s}, hooks)
	if err != nil {
		return nil, err
	}
	m.policy = p
	return m, nil
}

// NewLinkMachine returns a machine of [Link] in a stored state. The error is a [*TransitionError] if
// the table does not have the state that the API shows for it.
func NewLinkMachine(s HalfState, hooks Hooks) (*Machine, error) {
	return newMachine(linkTable, linkState(s), wholeState{half: s}, hooks)
}

// NewTaskMachine returns a machine of [Task] in a stored status. The error is a [*TransitionError] if
// the table does not have its state.
func NewTaskMachine(s TaskStatus, hooks Hooks) (*Machine, error) {
	return newMachine(taskTable, State(s.State), wholeState{task: s}, hooks)
}

// MirrorState returns the whole state of a machine of [Mirror], and the zero value for another one. In Enter
// and After hooks it is the new state.
func (m *Machine) MirrorState() MirrorState { return m.load().mirror }

// HalfState is like [Machine.MirrorState], for a machine of [Link].
func (m *Machine) HalfState() HalfState { return m.load().half }

// TaskStatus is like [Machine.MirrorState], for a machine of [Task].
func (m *Machine) TaskStatus() TaskStatus { return m.load().task }

// FireMirror is like [Machine.Fire], and decides exactly like [StepMirror]. A machine of another table than
// [Mirror] rejects the event as unknown.
func (m *Machine) FireMirror(ctx context.Context, e MirrorEvent) (Verdict, error) {
	return m.fire(ctx, mirrorTable, e.Name, func(s wholeState) (next wholeState, v Verdict) {
		next.mirror, v = StepMirror(s.mirror, e, m.policy)
		return next, v
	})
}

// FireLink is like [Machine.FireMirror], for [StepLink] and [Link].
func (m *Machine) FireLink(ctx context.Context, e LinkEvent) (Verdict, error) {
	return m.fire(ctx, linkTable, e.Name, func(s wholeState) (next wholeState, v Verdict) {
		next.half, v = StepLink(s.half, e)
		return next, v
	})
}

// FireTask is like [Machine.FireMirror], for [StepTask] and [Task].
func (m *Machine) FireTask(ctx context.Context, e Event, f Facts, code link.TaskErrorCode, message string) (Verdict, error) {
	return m.fire(ctx, taskTable, e, func(s wholeState) (next wholeState, v Verdict) {
		next.task, v = StepTask(s.task, e, f, code, message)
		return next, v
	})
}

// namedState returns the whole state as far as it follows from the name of a state of t.
func namedState(t *Table, name State) (s wholeState) {
	switch t {
	case mirrorTable:
		s.mirror.Status = link.MirrorStatus(name)
		if name != pendingStopped && name != stopped { // several verbs lead to these
			s.mirror = LikelyState(s.mirror.Status)
		}
	case linkTable:
		s.half = namedHalves[name]
	case taskTable:
		s.task.State = link.TaskState(name)
	}
	return s
}

var namedHalves = map[State]HalfState{
	linkActive:      {Health: Healthy},
	linkPaused:      {Health: Healthy, Paused: true},
	linkUnavailable: {Health: Unavailable},
	linkFailed:      {Health: Failed},
}

// Facts that the step functions derive, and callers of [Machine.Fire] may pass.
const (
	verbFacts     = PromoteUnderWay | FailoverUnderWay | ReverseUnderWay
	sequenceFacts = SameAttempt | FreshRequest
	derivedFacts  = verbFacts | sequenceFacts | PauseVariant | PeerFenced | Unfenced | LinkIsPaused | RemoteDown
)

// stepByFacts is the step function of [Machine.Fire].
func (m *Machine) stepByFacts(s wholeState, e Event, f Facts) (next wholeState, v Verdict) {
	if m.nameOnly && f&derivedFacts != 0 {
		m.callerRemembers = true
	}
	if m.nameOnly && m.callerRemembers {
		s = namedState(m.table, m.State())
	}

	switch m.table {
	case mirrorTable:
		next.mirror, v = m.stepMirrorByFacts(s.mirror, e, f)
	case linkTable:
		next.half, v = StepLink(halfWith(s.half, f), LinkEvent{Name: e, Facts: f})
	case taskTable:
		next.task, v = StepTask(s.task, e, f, "", "")
	default:
		v = m.table.Next(m.State(), e, f)
	}
	return next, v
}

// stepMirrorByFacts is [StepMirror] for an event whose facts also stand for its data.
func (m *Machine) stepMirrorByFacts(s MirrorState, name Event, f Facts) (MirrorState, Verdict) {
	s = mirrorWith(s, f)
	e := MirrorEvent{Name: name, Facts: f, Pause: f.Has(PauseVariant)}
	switch {
	case name != EventPeerReverse && name != EventPeerStopped: // only these store their number
	case f.Has(SameAttempt):
		e.Sequence = s.Attempt
	case f.Has(FreshRequest):
		e.Sequence = following(s.HighSequence())
	}

	remembered := mirrorFacts(&s, &e)
	if m.nameOnly || f&sequenceFacts != 0 {
		remembered &^= sequenceFacts
	}
	v := mirrorTable.Next(State(s.Status), name, f|remembered|m.policy.facts())
	if v.Verdict == Accept {
		moveMirror(&s, &e, link.MirrorStatus(v.To), m.policy.AwaitFence)
	}
	return s, v
}

// mirrorWith returns s with the verb that the facts name, where its status does not tell it.
func mirrorWith(s MirrorState, f Facts) MirrorState {
	switch {
	case s.Status != link.MirrorPendingStopped:
	case f.Has(FailoverUnderWay):
		s.Verb = FailingOver
	case f.Has(PromoteUnderWay):
		s.Verb = Promoting
	case f.Has(ReverseUnderWay) && !s.Verb.reversing():
		s.Verb = ReversingToStart
		s.Attempt = following(s.HighSequence())
	}
	return s
}

// halfWith returns s with the facts that its displayed state hides.
func halfWith(s HalfState, f Facts) HalfState {
	if f.Has(LinkIsPaused) && s.Health == Failed {
		s.Paused = true
	}
	if f.Has(RemoteDown) && s.Paused && s.Health == Healthy {
		s.Health = Unavailable
	}
	return s
}
