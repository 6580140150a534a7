package fsm_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestMachineRemembers(t *testing.T) {
	type fired struct {
		event fsm.Event
		facts fsm.Facts
	}
	const (
		reversible = fsm.Bidirectional | fsm.PeerReachable | fsm.PeerWritable
		copied     = fsm.CaughtUp | fsm.Synced
	)
	failed := fired{fsm.EventProbeFailed, 0}
	for name, c := range map[string]struct {
		table    *fsm.Table
		from, to fsm.State
		events   []fired
	}{
		"a failover":                 {fsm.Mirror(), "ACTIVE", "STOPPED", []fired{{fsm.EventFailover, 0}, {fsm.EventDrained, 0}}},
		"a failover after a promote": {fsm.Mirror(), "ACTIVE", "STOPPED", []fired{{fsm.EventPromote, 0}, {fsm.EventFailover, 0}, {fsm.EventDrained, 0}}},
		"a failover of some stop":    {fsm.Mirror(), "PENDING_STOPPED", "STOPPED", []fired{{fsm.EventFailover, 0}, {fsm.EventDrained, 0}}},
		"a promote with a lag":       {fsm.Mirror(), "ACTIVE", "PENDING_STOPPED", []fired{{fsm.EventPromote, 0}, {fsm.EventDrained, 0}}},
		"a verb that is passed":      {fsm.Mirror(), "PENDING_STOPPED", "STOPPED", []fired{{fsm.EventDrained, fsm.FailoverUnderWay}}},
		"a reverse": {fsm.Mirror(), "ACTIVE", "STOPPED", []fired{
			{fsm.EventReverseAndStart, reversible}, {fsm.EventPeerFenced, fsm.SameAttempt}, {fsm.EventSynchronized, copied}, {fsm.EventDrained, copied},
		}},
		"a reverse that pauses": {fsm.Mirror(), "REGULAR", "PAUSED", []fired{
			{fsm.EventPeerReverse, fsm.FreshRequest | fsm.PauseVariant}, {fsm.EventPeerStopped, fsm.FreshRequest | fsm.SameAttempt},
		}},
		"a fence that it has learnt of": {fsm.Mirror(), "PENDING_SYNCHRONIZE", "PENDING_STOPPED", []fired{{fsm.EventPeerFenced, fsm.SameAttempt}, {fsm.EventSynchronized, fsm.CaughtUp}}},
		"facts of a rejected event":     {fsm.Mirror(), "PENDING_STOPPED", "STOPPED", []fired{{fsm.EventFailover, 0}, {fsm.EventPause, fsm.FailoverUnderWay}, {fsm.EventDrained, 0}}},
		"facts of a no-op":              {fsm.Mirror(), "PENDING_STOPPED", "STOPPED", []fired{{fsm.EventFailover, 0}, {fsm.EventFailover, fsm.FailoverUnderWay}, {fsm.EventDrained, 0}}},
		"a second request that pauses": {fsm.Mirror(), "PENDING_MIRROR", "PAUSED", []fired{
			{fsm.EventPeerReverse, fsm.FreshRequest | fsm.PauseVariant}, {fsm.EventPeerStopped, fsm.FreshRequest | fsm.SameAttempt},
		}},
		"a pause that is repeated as a fact": {fsm.Link(), "ACTIVE", "UNAVAILABLE", []fired{
			{fsm.EventRemoteError, 0}, {fsm.EventPauseLink, 0}, {fsm.EventResumeLink, fsm.LinkIsPaused},
		}},
		"an outage that is told": {fsm.Link(), "PAUSED", "UNAVAILABLE", []fired{{fsm.EventPauseLink, 0}, {fsm.EventResumeLink, fsm.RemoteDown}}},
		"a late abort":           {fsm.Mirror(), "REGULAR", "PENDING_MIRROR", []fired{{fsm.EventPeerReverse, fsm.FreshRequest}, {fsm.EventPeerAbort, 0}}},
		"a pause of a link":      {fsm.Link(), "ACTIVE", "PAUSED", []fired{{fsm.EventPauseLink, 0}, {fsm.EventLinkFailed, 0}, {fsm.EventRepaired, 0}}},
		"an outage of a link":    {fsm.Link(), "ACTIVE", "UNAVAILABLE", []fired{{fsm.EventRemoteError, 0}, {fsm.EventPauseLink, 0}, {fsm.EventResumeLink, 0}}},
		"four failed probes":     {fsm.Link(), "ACTIVE", "ACTIVE", []fired{failed, failed, failed, failed}},
		"five failed probes":     {fsm.Link(), "ACTIVE", "UNAVAILABLE", []fired{failed, failed, failed, failed, failed}},
		"a pause that is told":   {fsm.Link(), "FAILED", "ACTIVE", []fired{{fsm.EventRepaired, fsm.LinkIsPaused}, {fsm.EventResumeLink, 0}}},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t, c.table, c.from, fsm.Hooks{})
			var err error
			for _, e := range c.events {
				_, err = m.Fire(t.Context(), e.event, e.facts)
			}
			if m.State() != c.to {
				t.Errorf("the machine is %s, want %s; last error: %v", m.State(), c.to, err)
			}
		})
	}
}

// The facts of an accepted event name the verb of a stop that the machine has not seen begin.
func TestFactsNameTheVerbOfAStop(t *testing.T) {
	m := newMachine(t, fsm.Mirror(), "PENDING_STOPPED", fsm.Hooks{})
	_, err := m.Fire(t.Context(), fsm.EventDrained, fsm.PromoteUnderWay|fsm.CaughtUp|fsm.Synced)
	if cause := m.MirrorState().Cause; err != nil || cause != fsm.Promoted {
		t.Errorf("the cause of the stop is %v: %v", cause, err)
	}
}

// Once an event has had a fact about the first state, the machine decides like its table until it leaves that state.
func TestAMachineReliesOnTheFactsAboutItsFirstState(t *testing.T) {
	const first = fsm.State(link.MirrorPendingStopped)
	m := newMachine(t, fsm.Mirror(), first, fsm.Hooks{})
	if _, err := m.Fire(t.Context(), fsm.EventFailover, 0); err != nil {
		t.Fatal(err)
	}

	for _, e := range []struct {
		name  fsm.Event
		facts fsm.Facts
	}{
		{fsm.EventDrained, fsm.PauseVariant}, // the failover is not among the facts
		{fsm.EventFailover, fsm.PromoteUnderWay},
		{fsm.EventFailover, 0},
		{fsm.EventDrained, 0},
	} {
		got, _ := m.Fire(t.Context(), e.name, e.facts)
		if want := fsm.Mirror().Next(first, e.name, e.facts); got != want {
			t.Fatalf("%s with %s: the machine says %+v, the table %+v", e.name, e.facts, got, want)
		}
	}
}

func TestTheFactsOfAnEventThatAHookRefusesDoNotCount(t *testing.T) {
	m := newMachine(t, fsm.Mirror(), "PENDING_STOPPED", fsm.Hooks{Before: func(_ context.Context, tr fsm.Transition) error {
		if tr.Event == fsm.EventStalled {
			return errors.New("refused")
		}
		return nil
	}})
	if _, err := m.Fire(t.Context(), fsm.EventStalled, fsm.PromoteUnderWay); !errors.Is(err, fsm.ErrHook) {
		t.Fatalf("the hook has not refused: %v", err)
	}

	for _, e := range []fsm.Event{fsm.EventFailover, fsm.EventDrained} { // it remembers the failover, which ignores the lag
		if _, err := m.Fire(t.Context(), e, 0); err != nil {
			t.Errorf("%s: %v", e, err)
		}
	}
}

// A machine that got only the name of a state learns the rest from the facts.
func TestFactsAreStoredWhereTheyApply(t *testing.T) {
	const withdrawal = fsm.Interrupted | fsm.FailoverUnderWay
	for name, c := range map[string]struct {
		from          fsm.State
		event         fsm.Event
		facts         fsm.Facts
		verb          fsm.Underway
		isInterrupted bool
	}{
		"a failover":                  {"PENDING_STOPPED", fsm.EventStalled, fsm.FailoverUnderWay, fsm.FailingOver, false},
		"the withdrawal of a restore": {"PENDING_STOPPED", fsm.EventStalled, withdrawal, fsm.FailingOver, true},
		"a promotion withdraws none":  {"PENDING_STOPPED", fsm.EventStalled, fsm.Interrupted | fsm.PromoteUnderWay, fsm.Promoting, false},
		"a reverse":                   {"PENDING_STOPPED", fsm.EventStalled, fsm.ReverseUnderWay, fsm.ReversingToStart, false},
		"an interrupted restore":      {"FAILED", fsm.EventPeerTold, fsm.Interrupted | fsm.FreshRequest, fsm.Idle, true},
		"a topic that copies":         {"ACTIVE", fsm.EventPartitionsAdded, withdrawal, fsm.Idle, false},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t, fsm.Mirror(), c.from, fsm.Hooks{})
			_, err := m.Fire(t.Context(), c.event, c.facts)
			if s := m.MirrorState(); err != nil || s.Verb != c.verb || s.Interrupted() != c.isInterrupted || (s.Error != "") != c.isInterrupted {
				t.Errorf("the state is %+v: %v", s, err)
			}
		})
	}
}

// Both clusters must end a reverse with the same sequence number, or a later restore could go the wrong way.
func TestAReverseByFactsEndsWithOneNumber(t *testing.T) {
	mirror := newMachine(t, fsm.Mirror(), "PENDING_STOPPED", fsm.Hooks{})
	_, stopErr := mirror.Fire(t.Context(), fsm.EventDrained, fsm.ReverseUnderWay|fsm.CaughtUp|fsm.Synced)
	source := newMachine(t, fsm.Mirror(), "PENDING_MIRROR", fsm.Hooks{})
	_, startErr := source.Fire(t.Context(), fsm.EventPeerStopped, fsm.SameAttempt|fsm.FreshRequest)
	if err := errors.Join(stopErr, startErr); err != nil {
		t.Fatal(err)
	}

	if stopped, started := mirror.MirrorState().Sequence, source.MirrorState().Sequence; stopped != 1 || started != 1 {
		t.Errorf("the sequence numbers are %d and %d, want 1 for the first reverse", stopped, started)
	}
}

// A caller that passes all true facts of an event gets the verdict of the step function, and the same state.
func TestFactsThatAMachineKnowsChangeNothing(t *testing.T) {
	for _, s := range []fsm.MirrorState{
		{Status: link.MirrorPendingStopped, Verb: fsm.ReversingToPause, Attempt: 3, PeerFenced: true},
		{Status: link.MirrorStopped, Sequence: 1},
		{Status: fsm.Regular, Sequence: 2},
	} {
		for _, name := range fsm.Mirror().Events() {
			m, err := fsm.NewMirrorMachine(s, fsm.Policy{}, fsm.Hooks{})
			if err != nil {
				t.Fatal(err)
			}
			e := fsm.MirrorEvent{Name: name, Facts: fsm.CaughtUp | fsm.Synced, Sequence: s.Attempt}
			next, want := fsm.StepMirror(s, e, fsm.Policy{})
			if got, _ := m.Fire(t.Context(), name, fsm.MirrorFacts(s, e, fsm.Policy{})); got != want || !reflect.DeepEqual(m.MirrorState(), next) {
				t.Errorf("%s in %+v: %+v after %+v\nwant %+v after %+v", name, s, m.MirrorState(), got, next, want)
			}
		}
	}
}

// Without a sequence number, a message counts as the number 0. One fact about its number ends that assumption.
func TestAMessageHasOnlyTheSequenceFactsThatArePassed(t *testing.T) {
	m, err := fsm.NewMirrorMachine(fsm.MirrorState{Status: link.MirrorPendingMirror, Verb: fsm.ReversingToStart, Attempt: 1}, fsm.Policy{}, fsm.Hooks{})
	if err != nil {
		t.Fatal(err)
	}
	if v, _ := m.Fire(t.Context(), fsm.EventPeerStopped, fsm.SameAttempt); v.Verdict != fsm.Noop {
		t.Errorf("a stop without FreshRequest: %+v, want a no-op", v)
	}
}

// Only FAILED can hide a pause, and only PAUSED an outage. In another state, these facts are false and count for nothing.
func TestFactsDoNotOverruleTheDisplayedStateOfALink(t *testing.T) {
	for half, f := range map[fsm.HalfState]fsm.Facts{
		{Health: fsm.Healthy}:              fsm.LinkIsPaused | fsm.RemoteDown,
		{Health: fsm.Unavailable}:          fsm.LinkIsPaused,
		{Health: fsm.Failed, Paused: true}: fsm.RemoteDown,
	} {
		half.Since = time.Unix(1, 0)
		for _, e := range fsm.Link().Events() {
			m, err := fsm.NewLinkMachine(half, fsm.Hooks{})
			if err != nil {
				t.Fatal(err)
			}
			next, want := fsm.StepLink(half, fsm.LinkEvent{Name: e})
			if got, _ := m.Fire(t.Context(), e, f); got != want || m.HalfState() != next {
				t.Errorf("%s with %s in %+v: got %+v, want %+v", e, f, half, m.HalfState(), next)
			}
		}
	}
}

// A new event changes only the status. If it stays in its state or leads to a new one, the half is as it was.
func TestANewEventKeepsTheHalfOfALink(t *testing.T) {
	const review fsm.Event = "review"
	for _, c := range []struct {
		from, to fsm.State
		half     fsm.HalfState
		facts    fsm.Facts
	}{
		{"ABSENT", "ABSENT", fsm.HalfState{Paused: true, Since: time.Unix(1, 0)}, 0},
		{"FAILED", "IN_REVIEW", fsm.HalfState{Health: fsm.Failed, Paused: true}, fsm.RemoteDown},
		{"ACTIVE", "IN_REVIEW", fsm.HalfState{Health: fsm.Healthy}, fsm.RemoteDown},
	} {
		table := fsm.Link().Extend(fsm.Extension{Rows: []fsm.Row{{From: c.from, On: review, Outcome: fsm.Outcome{To: c.to}}}})
		m, err := fsm.NewLinkMachineBy(table, c.from, c.half, fsm.Hooks{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := m.Fire(t.Context(), review, c.facts); err != nil || m.State() != c.to || m.HalfState() != c.half {
			t.Errorf("from %s with %+v: got %s with %+v, %v", c.from, c.half, m.State(), m.HalfState(), err)
		}
	}
}

func TestHooksSeeTheWholeState(t *testing.T) {
	var m *fsm.Machine
	var verbs []fsm.Underway
	m, err := fsm.NewMirrorMachine(fsm.MirrorState{Status: link.MirrorActive}, fsm.Policy{}, fsm.Hooks{
		Leave: func(context.Context, fsm.Transition) error {
			verbs = append(verbs, m.MirrorState().Verb)
			return nil
		},
		Enter: func(context.Context, fsm.Transition) {
			verbs = append(verbs, m.MirrorState().Verb)
			panic("too late")
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	_, err = m.Fire(t.Context(), fsm.EventFailover, 0)
	verbs = append(verbs, m.MirrorState().Verb)
	if !errors.Is(err, fsm.ErrHook) || !reflect.DeepEqual(verbs, []fsm.Underway{fsm.Idle, fsm.FailingOver, fsm.FailingOver}) {
		t.Errorf("%v, verbs %v", err, verbs)
	}
}

// The failover of a topic that is being promoted changes its state, but not its status.
func TestMovedIsAboutTheWholeState(t *testing.T) {
	for name, c := range map[string]struct {
		hooks fsm.Hooks
		event fsm.Event
		moved bool
	}{
		"before a failover":   {fsm.Hooks{Before: func(context.Context, fsm.Transition) error { panic("refused") }}, fsm.EventFailover, false},
		"after a failover":    {fsm.Hooks{After: func(context.Context, fsm.Transition) { panic("not stored") }}, fsm.EventFailover, true},
		"after a mere report": {fsm.Hooks{After: func(context.Context, fsm.Transition) { panic("not stored") }}, fsm.EventPartitionsAdded, false},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := fsm.NewMirrorMachine(fsm.MirrorState{Status: link.MirrorPendingStopped, Verb: fsm.Promoting}, fsm.Policy{}, c.hooks)
			if err != nil {
				t.Fatal(err)
			}
			_, err = m.FireMirror(t.Context(), fsm.MirrorEvent{Name: c.event})
			if failed, ok := errors.AsType[*fsm.HookError](err); !ok || failed.Moved != c.moved {
				t.Errorf("got %#v, want Moved to be %v", err, c.moved)
			}
		})
	}
}

func TestAMachineOfAnotherTableMovesByItsName(t *testing.T) {
	push := fsm.Row{From: "SHUT", On: "push", Outcome: fsm.Outcome{Verdict: fsm.Accept, To: "OPEN"}}
	door := fsm.NewTable("door", []fsm.State{"SHUT", "OPEN"}, []fsm.Event{"push"}, []fsm.Row{push})
	m := newMachine(t, door, "SHUT", fsm.Hooks{After: func(context.Context, fsm.Transition) { panic("not stored") }})

	_, err := m.Fire(t.Context(), "push", 0)
	if failed, ok := errors.AsType[*fsm.HookError](err); !ok || !failed.Moved {
		t.Errorf("got %#v, want Moved to be true", err)
	}
}

func TestAMachineGuessesNoVerbWhereSeveralArePossible(t *testing.T) {
	for status, want := range map[link.MirrorStatus]fsm.MirrorState{
		link.MirrorPendingStopped:     {Status: link.MirrorPendingStopped},
		link.MirrorStopped:            {Status: link.MirrorStopped},
		link.MirrorPendingSynchronize: fsm.LikelyState(link.MirrorPendingSynchronize),
	} {
		if got := newMachine(t, fsm.Mirror(), fsm.State(status), fsm.Hooks{}).MirrorState(); !reflect.DeepEqual(got, want) {
			t.Errorf("a machine in %s has the state %+v, want %+v", status, got, want)
		}
	}
}

func TestVerbAndCauseAreWordsExceptInJSON(t *testing.T) {
	values := []any{fsm.Idle, fsm.FailingOver, fsm.Restoring, fsm.Underway(9), fsm.NotStopped, fsm.FailedOver, fsm.LinkDeleted, fsm.LinkDeleted + 1}
	if got, want := fmt.Sprint(values), "[idle failing-over restoring 9 not-stopped failed-over link-deleted 5]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got, err := json.Marshal(values); err != nil || string(got) != "[0,2,5,9,0,2,4,5]" {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestMachineRejectsWhatIsNotOfItsTable(t *testing.T) {
	m := newMachine(t, fsm.Link(), "ACTIVE", fsm.Hooks{})
	v, err := m.FireMirror(t.Context(), fsm.MirrorEvent{Name: fsm.EventPause})
	if v.Code != "unknown-event" || !errors.Is(err, fsm.ErrRejected) || m.State() != "ACTIVE" {
		t.Errorf("%s, %v in %s", v.Code, err, m.State())
	}
	if _, err := fsm.NewMirrorMachine(fsm.MirrorState{}, fsm.Policy{}, fsm.Hooks{}); !errors.Is(err, fsm.ErrRejected) {
		t.Errorf("a mirror topic without a status: %v", err)
	}
	if _, err := fsm.NewTaskMachine(fsm.TaskStatus{}, fsm.Hooks{}); !errors.Is(err, fsm.ErrRejected) {
		t.Errorf("a task without a state: %v", err)
	}
}

// stepped is a table with the two ways to apply its events to a state of type S.
type stepped[S any] struct {
	table   *fsm.Table
	initial S
	restore func(S, fsm.Hooks) (*fsm.Machine, error)
	state   func(*fsm.Machine) S
	// both applies an event to a state and to a machine. If plain is set, the event has no data, and goes to Fire.
	both func(s S, m *fsm.Machine, e fsm.Event, f fsm.Facts, plain bool) (next S, want, got fsm.Verdict)
}

// agree sends drawn events to both. A hook refuses some, and the machine is sometimes replaced by one that is made
// from its state.
func (x stepped[S]) agree(t *rapid.T) {
	refuses := false
	var hooks fsm.Hooks
	if rapid.Bool().Draw(t, "hooks") {
		hooks.Before = func(context.Context, fsm.Transition) error {
			if refuses {
				return errors.New("refused")
			}
			return nil
		}
	}
	favourable := fsm.Bidirectional | fsm.SourceReadable | fsm.NameMatches | fsm.PeerReachable | fsm.PeerStopped | fsm.PeerWritable |
		fsm.CaughtUp | fsm.Synced | fsm.Validated | fsm.Filtered | fsm.Enabled
	turned := rapid.SampledFrom([]fsm.Facts{
		0, 0, 0, 0, favourable, fsm.CaughtUp, fsm.PeerAhead, fsm.GroupActive, fsm.LocalPrefixOfPeer, fsm.Threshold, fsm.LiveMirrors, fsm.Filtered,
	})

	s := x.initial
	m, err := x.restore(s, hooks)
	for range 40 {
		if err != nil {
			t.Fatal(err)
		}
		e := rapid.SampledFrom(append(x.table.Legal(m.State()), x.table.Events()...)).Draw(t, "event")
		refuses = hooks.Before != nil && rapid.IntRange(0, 9).Draw(t, "refusal") == 9
		next, want, got := x.both(s, m, e, favourable^turned.Draw(t, "facts"), rapid.Bool().Draw(t, "plain"))
		if !refuses {
			s = next
		}
		if got != want || !reflect.DeepEqual(x.state(m), s) || !refuses && m.State() != want.To {
			t.Fatalf("%s: the machine is %s, %+v after %+v\nthe step function has %+v after %+v", e, m.State(), x.state(m), got, s, want)
		}
		if rapid.IntRange(0, 9).Draw(t, "restart") == 9 {
			m, err = x.restore(x.state(m), hooks)
		}
	}
}

// A Machine and the step function agree on each verdict and on the whole state, after any events.
func TestMachineAgreesWithStepFunctions(t *testing.T) {
	ctx := t.Context()
	t.Run("mirror", rapid.MakeCheck(func(t *rapid.T) {
		policy := fsm.Policy{
			MidReverseFailover: fsm.MidReverse(rapid.IntRange(0, 2).Draw(t, "mid-reverse")),
			AwaitFence:         rapid.Bool().Draw(t, "await"), Strict: rapid.Bool().Draw(t, "strict"),
		}
		stepped[fsm.MirrorState]{
			table: fsm.Mirror(), state: (*fsm.Machine).MirrorState,
			initial: fsm.LikelyState(link.MirrorStatus(rapid.SampledFrom(fsm.Mirror().States()).Draw(t, "status"))),
			restore: func(s fsm.MirrorState, h fsm.Hooks) (*fsm.Machine, error) { return fsm.NewMirrorMachine(s, policy, h) },
			both: func(s fsm.MirrorState, m *fsm.Machine, name fsm.Event, f fsm.Facts, plain bool) (next fsm.MirrorState, want, got fsm.Verdict) {
				e := fsm.MirrorEvent{Name: name, Facts: f}
				if plain {
					got, _ = m.Fire(ctx, name, f)
				} else {
					e.Sequence = s.Attempt + rapid.Uint32Range(0, 2).Draw(t, "ahead")
					e.Pause, e.Offsets = rapid.Bool().Draw(t, "pause"), []int64{7}
					e.Error, e.Transition = "SOME_ERROR", link.TaskErrorUnknown
					got, _ = m.FireMirror(ctx, e)
				}
				next, want = fsm.StepMirror(s, e, policy)
				return next, want, got
			},
		}.agree(t)
	}))
	t.Run("link", rapid.MakeCheck(func(t *rapid.T) {
		stepped[fsm.HalfState]{
			table: fsm.Link(), restore: fsm.NewLinkMachine, state: (*fsm.Machine).HalfState,
			both: func(s fsm.HalfState, m *fsm.Machine, name fsm.Event, f fsm.Facts, plain bool) (next fsm.HalfState, want, got fsm.Verdict) {
				e := fsm.LinkEvent{Name: name, Facts: f}
				if plain {
					got, _ = m.Fire(ctx, name, f)
				} else {
					e.Error, e.Threshold, e.At = "SOME_ERROR", 2, time.Unix(rapid.Int64Range(1, 9).Draw(t, "time"), 0)
					got, _ = m.FireLink(ctx, e)
				}
				next, want = fsm.StepLink(s, e)
				return next, want, got
			},
		}.agree(t)
	}))
	t.Run("task", rapid.MakeCheck(func(t *rapid.T) {
		stepped[fsm.TaskStatus]{
			table: fsm.Task(), restore: fsm.NewTaskMachine, state: (*fsm.Machine).TaskStatus,
			initial: fsm.TaskStatus{State: link.TaskNotConfigured},
			both: func(s fsm.TaskStatus, m *fsm.Machine, name fsm.Event, f fsm.Facts, plain bool) (next fsm.TaskStatus, want, got fsm.Verdict) {
				if plain {
					got, _ = m.Fire(ctx, name, f)
					next, want = fsm.StepTask(s, name, f, "", "")
				} else {
					got, _ = m.FireTask(ctx, name, f, "SOME_ERROR", "why")
					next, want = fsm.StepTask(s, name, f, "SOME_ERROR", "why")
				}
				return next, want, got
			},
		}.agree(t)
	}))
}
