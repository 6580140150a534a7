package fsmtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestShortenCutsBetweenCharacters(t *testing.T) {
	text := strings.Repeat("€", 40)
	if got, want := shorten(text, 61), "…"+strings.Repeat("€", 9)+"… (120 bytes)"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func edgeOf(from fsm.State, on fsm.Event, verdict fsm.Kind, to fsm.State, need fsm.Facts) Edge {
	return Edge{fsm.Row{From: from, On: on, Outcome: fsm.Outcome{Guard: fsm.Guard{Need: need}, Verdict: verdict, To: to}}, need}
}

func TestOnlyAnAcceptedChangeOfTheStateMoves(t *testing.T) {
	for e, want := range map[Edge]bool{
		edgeOf("A", "go", fsm.Accept, "B", 0): true,
		edgeOf("A", "go", fsm.Accept, "A", 0): false,
		edgeOf("A", "go", fsm.Reject, "A", 0): false,
	} {
		if e.moves() != want {
			t.Errorf("%v: want %v", e, want)
		}
	}
}

// A way takes a row that few targets have only if no other row leads there.
func TestShortestWaysAvoidRareEdges(t *testing.T) {
	ways := shortest([]Edge{
		edgeOf("A", "jump", fsm.Accept, "C", fsm.Interrupted), edgeOf("A", addedEvents[0], fsm.Accept, "C", 0),
		edgeOf("A", "walk", fsm.Accept, "B", 0), edgeOf("B", "walk", fsm.Accept, "C", 0), edgeOf("C", "jump", fsm.Accept, "D", fsm.Interrupted),
	}, "A")

	var got []fsm.Event
	for _, e := range ways["D"] {
		got = append(got, e.On)
	}
	if want := []fsm.Event{"walk", "walk", "jump"}; !slices.Equal(got, want) {
		t.Errorf("the way is %v, want %v", got, want)
	}
}

// Under its favourable observation, a STOPPED topic is older than its peer, so that it can be restored.
func TestFavourableRestore(t *testing.T) {
	s := fsm.MirrorState{Status: link.MirrorStopped, Sequence: 4, StopOffsets: []int64{1, 1}}
	o := favourable(s, fsm.EventTruncateAndRestore)
	e := fsm.DeriveMirrorEvent(o.Event, s, fsm.HalfState{Health: fsm.Healthy}, fsm.HalfConfig{Mode: link.ModeBidirectional}, o.Seen)
	if _, v := fsm.StepMirror(s, e, fsm.SafePolicy()); v.Verdict != fsm.Accept {
		t.Errorf("the verdict is %+v", v)
	}
}

func TestEachVariationChangesSomethingElse(t *testing.T) {
	seen := map[string]int{}
	for i, change := range variations {
		o := favourable(fsm.MirrorState{Status: link.MirrorActive, Sequence: 4}, fsm.EventTruncateAndRestore)
		o.Event.Sequence, o.Event.Offsets = 4, []int64{1}
		change(&o)

		text := fmt.Sprintf("%#v", o)
		if first, twice := seen[text]; twice {
			t.Errorf("variations %d and %d have the same effect", first, i)
		}
		seen[text] = i
	}
}

func TestStatesThatAreWorthAVisit(t *testing.T) {
	healthy, doubted, paused := fsm.HalfState{Health: fsm.Healthy}, fsm.HalfState{Health: fsm.Healthy, Failures: 1}, fsm.HalfState{Health: fsm.Healthy, Paused: true}
	for _, c := range []struct {
		status link.MirrorStatus
		half   fsm.HalfState
		want   bool
	}{
		{link.MirrorActive, healthy, true},
		{link.MirrorActive, doubted, false},
		{link.MirrorActive, paused, false},
		{link.MirrorPendingSynchronize, doubted, true},
		{link.MirrorPendingSynchronize, paused, false},
		{fsm.Absent, paused, true},
		{fsm.Absent, fsm.HalfState{Health: fsm.Healthy, Paused: true, Failures: 1}, false},
	} {
		if got := isWorthAVisit(planeState{topic: fsm.MirrorState{Status: c.status}, half: c.half}); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestNamesOfInputs(t *testing.T) {
	ofTopic, ofLink := planeInput{Observed: Observed{Event: fsm.MirrorEvent{Name: fsm.EventPause}}}, planeInput{ofLink: fsm.LinkEvent{Name: fsm.EventProbeOK}}
	if got, want := ofTopic.String()+", "+ofLink.String(), "pause, link "+string(fsm.EventProbeOK); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// resetting is a target whose Reset or State may fail, or lead to another state.
type resetting struct {
	at                 fsm.State
	resetErr, stateErr error
}

func (r resetting) Reset() error                           { return r.resetErr }
func (r resetting) State() (fsm.State, error)              { return r.at, r.stateErr }
func (resetting) Apply(fsm.Event, fsm.Facts) (bool, error) { return false, nil }

// firstError keeps the first error of a test.
type firstError struct{ text string }

func (*firstError) Helper() {}

func (f *firstError) Errorf(format string, args ...any) {
	if f.text == "" {
		f.text = fmt.Sprintf(format, args...)
	}
}

func TestRunNeedsAResetThatWorks(t *testing.T) {
	initial, broken := fsm.Task().Initial(), errors.New("broken")
	for _, target := range []resetting{{at: "ELSEWHERE"}, {at: initial, resetErr: broken}, {at: initial, stateErr: broken}} {
		var tb firstError
		Run(&tb, fsm.Task(), target)
		if !strings.Contains(tb.text, "a reset leads to") {
			t.Errorf("%+v: %s", target, tb.text)
		}
	}
}
