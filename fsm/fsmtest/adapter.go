package fsmtest

import (
	"fmt"
	"iter"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// PolicyOf returns the policy that the facts of an event ask for. A [Target] with a fixed
// policy returns [ErrCannot] if that matters and differs.
func PolicyOf(f fsm.Facts) fsm.Policy {
	names := f.Names()
	p := fsm.Policy{
		Strict:          slices.Contains(names, "strict"),
		RepeatIsError:   slices.Contains(names, "repeat-refused"),
		AwaitFence:      slices.Contains(names, "awaits-fence"),
		CompleteReports: slices.Contains(names, "incomplete-report"),
	}
	switch {
	case slices.Contains(names, "swap-unchecked"):
		p.MidReverseFailover = fsm.MidReverseUnchecked
	case slices.Contains(names, "mid-reverse-failover"):
		p.MidReverseFailover = fsm.MidReverseChecked
	}
	return p
}

// MirrorTarget returns a target for [fsm.Mirror] that calls a function like [fsm.StepMirror].
// Such a function derives some facts itself, so the target changes the verb under way, the
// marks of fences and of an interrupted restore, the sequence numbers and the policy until the demanded row applies.
// After the rows, [Run] compares the whole state that the function returns. That includes a status of a later version,
// in which every event must be rejected.
func MirrorTarget(step func(fsm.MirrorState, fsm.MirrorEvent, fsm.Policy) (fsm.MirrorState, fsm.Verdict)) Target {
	return &mirrorTarget{step: step, state: fsm.MirrorState{Status: fsm.Absent}}
}

type mirrorTarget struct {
	step  func(fsm.MirrorState, fsm.MirrorEvent, fsm.Policy) (fsm.MirrorState, fsm.Verdict)
	state fsm.MirrorState
}

func (m *mirrorTarget) Reset() error {
	m.state = fsm.MirrorState{Status: fsm.Absent}
	return nil
}

func (m *mirrorTarget) State() (fsm.State, error) { return fsm.State(m.state.Status), nil }

func (m *mirrorTarget) Apply(name fsm.Event, f fsm.Facts) (bool, error) {
	want, policy := fsm.Mirror().Next(fsm.State(m.state.Status), name, f), PolicyOf(f)
	for s := range variants(m.state, f) {
		for _, sequence := range []uint32{s.Attempt, s.HighSequence() + 1, 0} {
			e := fsm.MirrorEvent{Name: name, Facts: f, Sequence: sequence}
			if _, v := fsm.StepMirror(s, e, policy); v.Outcome != want.Outcome {
				continue
			}

			next, v := m.step(s, e, policy)
			m.state = next
			return v.Accepted(), nil
		}
	}
	return false, fmt.Errorf("%w: %s contradict each other", ErrCannot, f)
}

// variants yields states with the status of s, and the marks that f names, those most like s first.
func variants(s fsm.MirrorState, f fsm.Facts) iter.Seq[fsm.MirrorState] {
	s.Unfenced = f.Has(fsm.Unfenced)
	s.PeerFenced = f.Has(fsm.PeerFenced)
	if s.Status == link.MirrorActive || s.Status == link.MirrorPaused || s.Status == link.MirrorPendingStopped {
		s.PeerWaits = f.Has(fsm.GivenUp)
	}
	switch wanted := f.Has(fsm.Interrupted); {
	case wanted == s.Interrupted():
	case !wanted:
		s.Error, s.Transition = "", ""
	case s.Status == link.MirrorFailed, s.Status == link.MirrorPendingStopped:
		s.Error, s.Transition = link.MirrorIllegalState, link.TaskInvalidRequest
	}

	verbs := []fsm.Underway{s.Verb}
	switch s.Status {
	case link.MirrorPendingStopped:
		verbs = append(verbs, fsm.Promoting, fsm.FailingOver, fsm.ReversingToStart)
	case link.MirrorPendingMirror:
		verbs = append(verbs, fsm.ReversingToStart, fsm.ReversingToPause)
	}

	return func(yield func(fsm.MirrorState) bool) {
		for _, attempt := range []uint32{s.Attempt, s.HighSequence() + 1} {
			for _, verb := range verbs {
				variant := s
				variant.Attempt = attempt
				variant.Verb = verb
				if !yield(variant) {
					return
				}
			}
		}
	}
}

// LinkTarget returns a target for [fsm.Link] that calls a function like [fsm.StepLink]. It sets
// the parts of the state that the displayed one hides, and the threshold, as the facts say.
func LinkTarget(step func(fsm.HalfState, fsm.LinkEvent) (fsm.HalfState, fsm.Verdict)) Target {
	return &linkTarget{step: step}
}

type linkTarget struct {
	step  func(fsm.HalfState, fsm.LinkEvent) (fsm.HalfState, fsm.Verdict)
	state fsm.HalfState
}

func (l *linkTarget) Reset() error {
	l.state = fsm.HalfState{}
	return nil
}

func (l *linkTarget) State() (fsm.State, error) {
	if !l.state.Exists() {
		return fsm.Link().Initial(), nil
	}
	return fsm.State(fsm.DisplayLink(l.state)), nil
}

func (l *linkTarget) Apply(name fsm.Event, f fsm.Facts) (bool, error) {
	switch fsm.DisplayLink(l.state) {
	case link.LinkFailed:
		l.state.Paused = f.Has(fsm.LinkIsPaused)
	case link.LinkPaused:
		l.state.Health = fsm.Healthy
		if f.Has(fsm.RemoteDown) {
			l.state.Health = fsm.Unavailable
		}
	}
	e := fsm.LinkEvent{Name: name, Facts: f &^ fsm.Threshold, Threshold: l.state.Failures + 2}
	if f.Has(fsm.Threshold) {
		e.Threshold = l.state.Failures + 1
	}

	next, v := l.step(l.state, e)
	l.state = next
	return v.Accepted(), nil
}

// TaskTarget returns a target for [fsm.Task] that calls a function like [fsm.StepTask].
func TaskTarget(step func(fsm.TaskStatus, fsm.Event, fsm.Facts, link.TaskErrorCode, string) (fsm.TaskStatus, fsm.Verdict)) Target {
	return &taskTarget{step: step, state: fsm.TaskStatus{State: link.TaskNotConfigured}}
}

type taskTarget struct {
	step  func(fsm.TaskStatus, fsm.Event, fsm.Facts, link.TaskErrorCode, string) (fsm.TaskStatus, fsm.Verdict)
	state fsm.TaskStatus
}

func (t *taskTarget) Reset() error {
	t.state = fsm.TaskStatus{State: link.TaskNotConfigured}
	return nil
}

func (t *taskTarget) State() (fsm.State, error) { return fsm.State(t.state.State), nil }

func (t *taskTarget) Apply(name fsm.Event, f fsm.Facts) (bool, error) {
	next, v := t.step(t.state, name, f, "", "")
	t.state = next
	return v.Accepted(), nil
}
