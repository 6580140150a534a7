package fsmtest_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestFailureHasOnlyTheFactsThatMatter(t *testing.T) {
	wantComplaint(t, fsm.Mirror(), fsmtest.MirrorTarget(func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
		next, verdict := fsm.StepMirror(s, e, p)
		if e.Name == fsm.EventPause && next.Status == link.MirrorPaused && e.Facts.Has(fsm.RemoteDown) && e.Pause {
			next.Attempt = 77
		}
		return next, verdict
	}), `: {Name: pause, Facts: remote-down, Pause: true} in {Status: `) // the state depends on what is drawn first
}

func TestLongTextIsShownAtItsFirstDifference(t *testing.T) {
	wantComplaint(t, fsm.Task(), fsmtest.TaskTarget(func(s fsm.TaskStatus, e fsm.Event, f fsm.Facts, code link.TaskErrorCode, text string) (fsm.TaskStatus, fsm.Verdict) {
		return fsm.StepTask(s, e, f, code, text[:min(len(text), 255)])
	}), `Message: 000000000000… (500 bytes)} in {State: ACTIVE}: `+
		`the next state has Message "…000000000000 (255 bytes)", want "…000000000000000000000000… (500 bytes)"`)
}
