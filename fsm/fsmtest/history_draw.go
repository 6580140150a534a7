package fsmtest

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// The reasons that events carry: none, known ones, and one of a later version.
var (
	mirrorErrors = []link.MirrorError{"", link.MirrorErrorUnknown, link.MirrorSourceTopicIDChanged, link.MirrorSourceTopicMayBeDeleted, "NEWER_ERROR"}
	linkErrors   = []link.LinkError{"", "", link.LinkTimeout, link.LinkAuthenticationError, "NEWER_ERROR"}
	taskErrors   = []link.TaskErrorCode{"", "", link.TaskInternalError, link.TaskAuthenticationError, link.TaskConsumerGroupInUse, "NEWER_ERROR"}
)

// mirrorInput has the arguments of [fsm.StepMirror] besides the state.
type mirrorInput struct {
	fsm.MirrorEvent
	fsm.Policy
}

func (m *mirrorTarget) firstDifference(t *fsm.Table, s search) error {
	if t != fsm.Mirror() {
		return nil
	}

	steps := stepper[fsm.MirrorState, mirrorInput, mirrorKind]{
		table:   t,
		shown:   func(state fsm.MirrorState) fsm.State { return fsm.State(state.Status) },
		initial: []fsm.MirrorState{{Status: fsm.Absent}, {Status: fsm.Regular}, {Status: "NEWER_STATUS", Sequence: 3}},
		kind:    kindOfMirror,
		draw:    drawMirrorInput,
		want: func(state fsm.MirrorState, in mirrorInput) (fsm.MirrorState, fsm.Verdict) {
			return fsm.StepMirror(state, in.MirrorEvent, in.Policy)
		},
		got: m.stepOnCopies,
	}
	return steps.firstDifference(s)
}

// stepOnCopies calls the function under test with copies of the slices, which it must not modify.
func (m *mirrorTarget) stepOnCopies(state fsm.MirrorState, in mirrorInput) (fsm.MirrorState, fsm.Verdict, error) {
	givenState, givenEvent := state, in.MirrorEvent
	givenState.StopOffsets = slices.Clone(state.StopOffsets)
	givenEvent.Offsets = slices.Clone(in.Offsets)

	next, verdict := m.step(givenState, givenEvent, in.Policy)
	if !slices.Equal(givenState.StopOffsets, state.StopOffsets) || !slices.Equal(givenEvent.Offsets, in.Offsets) {
		return next, verdict, errors.New("the function modifies the offsets of its arguments")
	}
	return next, verdict, nil
}

// mirrorKind is a [fsm.MirrorState] without its data.
type mirrorKind struct {
	status link.MirrorStatus
	verb   fsm.Underway
	cause  fsm.StopCause
	marks  [8]bool
	order  int
}

func kindOfMirror(s fsm.MirrorState) mirrorKind {
	return mirrorKind{
		status: s.Status, verb: s.Verb, cause: s.Cause, order: cmp.Compare(s.Sequence, s.Attempt),
		marks: [...]bool{
			s.Unfenced, s.PeerFenced, s.PeerWaits, s.Transition != "", len(s.StopOffsets) > 0, s.Sequence > 0, s.HighSequence() == math.MaxUint32,
			s.Interrupted(),
		},
	}
}

func drawMirrorInput(s search, state fsm.MirrorState, e fsm.Event, facts fsm.Facts) mirrorInput {
	in := mirrorInput{Policy: PolicyOf(facts)}
	in.AwaitFence = !s.unknown.Has(fsm.Unfenced) && (in.AwaitFence || s.IntN(2) == 0)

	in.Name = e
	in.Facts = facts
	in.ThisStopOnly = e == fsm.EventTruncateAndRestore && !s.unknown.Has(recoveryFacts) && s.IntN(2) == 0
	in.Pause = s.IntN(2) == 0
	in.Error = pick(s, mirrorErrors...)
	in.Transition = pick(s, taskErrors...)
	in.Offsets = pick(s, nil, []int64{0}, []int64{s.Int64N(100)}, []int64{s.Int64N(100), 0, 1<<40 + s.Int64N(100)})

	// Sequence numbers matter by their order, so they are drawn around the stored ones.
	in.Sequence = pick(s, 0, state.Sequence, state.Attempt, state.Attempt, max(state.Sequence, 1)-1, max(state.Attempt, 1)-1,
		state.Sequence+1, state.HighSequence()+1, state.HighSequence()+2+s.Uint32N(300))
	if s.IntN(40) == 0 {
		in.Sequence = math.MaxUint32
	}
	return in
}

func (l *linkTarget) firstDifference(t *fsm.Table, s search) error {
	if t != fsm.Link() {
		return nil
	}

	steps := stepper[fsm.HalfState, fsm.LinkEvent, string]{
		table:   t,
		shown:   func(h fsm.HalfState) fsm.State { return cmp.Or(fsm.State(fsm.DisplayLink(h)), t.Initial()) },
		initial: []fsm.HalfState{{}},
		kind: func(h fsm.HalfState) string {
			return fmt.Sprint(h.Health, h.Paused, h.Failures, h.Error != "", h.Since.IsZero())
		},
		draw: drawLinkEvent,
		want: fsm.StepLink,
		got: func(state fsm.HalfState, e fsm.LinkEvent) (fsm.HalfState, fsm.Verdict, error) {
			next, verdict := l.step(state, e)
			next.Since = next.Since.UTC()
			if next.Error == link.LinkNoError { // it means the same
				next.Error = ""
			}
			return next, verdict, nil
		},
	}
	return steps.firstDifference(s)
}

func drawLinkEvent(s search, _ fsm.HalfState, e fsm.Event, facts fsm.Facts) fsm.LinkEvent {
	event := fsm.LinkEvent{
		Name:      e,
		Facts:     facts,
		Error:     pick(s, linkErrors...),
		Threshold: pick(s, 0, 0, -1, 1, 2, 3, 5, 8),
		At:        time.Unix(1_800_000_000+s.Int64N(1_000_000), 1_000_000*s.Int64N(1000)).UTC(),
	}
	if s.IntN(4) > 0 { // mostly the count of failures decides
		event.Facts &^= fsm.Threshold
	}
	return event
}

// taskInput has the arguments of [fsm.StepTask] besides the state.
type taskInput struct {
	Name    fsm.Event
	Facts   fsm.Facts
	Code    link.TaskErrorCode
	Message string
}

func (t *taskTarget) firstDifference(table *fsm.Table, s search) error {
	if table != fsm.Task() {
		return nil
	}

	steps := stepper[fsm.TaskStatus, taskInput, string]{
		table:   table,
		shown:   func(state fsm.TaskStatus) fsm.State { return fsm.State(state.State) },
		initial: []fsm.TaskStatus{{State: link.TaskNotConfigured}, {State: "NEWER_STATE"}},
		kind:    func(state fsm.TaskStatus) string { return fmt.Sprint(state.State, state.Error, state.Message != "") },
		draw: func(s search, _ fsm.TaskStatus, e fsm.Event, facts fsm.Facts) taskInput {
			message := pick(s, "", "first reason", " Second Reason,\nwith \"two\" lines. ", fmt.Sprintf("%0500d", 3))
			return taskInput{e, facts, pick(s, taskErrors...), message}
		},
		want: func(state fsm.TaskStatus, in taskInput) (fsm.TaskStatus, fsm.Verdict) {
			return fsm.StepTask(state, in.Name, in.Facts, in.Code, in.Message)
		},
		got: t.stepWithAnyWording,
	}
	return steps.firstDifference(s)
}

// stepWithAnyWording calls the function under test. The message about missing filters may have any wording.
func (t *taskTarget) stepWithAnyWording(state fsm.TaskStatus, in taskInput) (fsm.TaskStatus, fsm.Verdict, error) {
	next, verdict := t.step(state, in.Name, in.Facts, in.Code, in.Message)

	want, wanted := fsm.StepTask(state, in.Name, in.Facts, in.Code, in.Message)
	if wanted.Verdict == fsm.Accept && in.Name != fsm.EventTaskError && want.Message != "" && next.Message != "" {
		next.Message = want.Message
	}
	return next, verdict, nil
}
