package fsm_test

import (
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// allScripts returns the scripts of package fsmtest, and two more.
func allScripts() []fs.FS {
	return []fs.FS{fsmtest.Scripts(), fstest.MapFS{
		"promote-from-paused-drains.txt": {Data: []byte(`write L
			do R create
			settle
			do R pause
			write L
			do R promote
			settle
			expect REGULAR:STOPPED`)},
		"no-reverse-without-the-peer.txt": {Data: []byte(`do R create
			set net off
			deny R reverse-and-start-mirror peer-unreachable`)},
	}}
}

func TestScripts(t *testing.T) {
	for _, dir := range allScripts() {
		fsmtest.RunScript(t, dir, script.NewHalves(fsm.Policy{}))
	}
}

// TestPrefixedLinkIsNotReversed is G20.
func TestPrefixedLinkIsNotReversed(t *testing.T) {
	e := fsm.MirrorEvent{Name: fsm.EventReverseAndStart, Facts: fsm.Bidirectional | fsm.Prefixed | fsm.PeerReachable | fsm.PeerWritable}
	s, v := fsm.StepMirror(fsm.MirrorState{Status: link.MirrorActive}, e, fsm.Policy{})
	if s.Status != link.MirrorActive || v.Code != codes.PrefixedLink || v.Row != "T45" {
		t.Errorf("%s, %+v", s.Status, v)
	}
}

// TestPolicyProfiles is what the profiles change, and that the default is the
// zero value.
func TestPolicyProfiles(t *testing.T) {
	pendingPromote := fsm.MirrorState{Status: link.MirrorPendingStopped, Verb: fsm.Promoting}
	for _, c := range []struct {
		state  fsm.MirrorState
		on     fsm.Event
		kind   fsm.Kind // by default
		repeat fsm.Kind // RepeatIsError
		strict fsm.Kind
	}{
		{fsm.MirrorState{Status: link.MirrorPaused}, fsm.EventPause, fsm.Noop, fsm.Reject, fsm.Reject},
		{fsm.MirrorState{Status: link.MirrorActive}, fsm.EventResume, fsm.Noop, fsm.Reject, fsm.Reject},
		{pendingPromote, fsm.EventPromote, fsm.Noop, fsm.Reject, fsm.Reject},
		{pendingPromote, fsm.EventFailover, fsm.Accept, fsm.Accept, fsm.Reject},
		{fsm.MirrorState{Status: link.MirrorFailed}, fsm.EventFailover, fsm.Accept, fsm.Accept, fsm.Reject},
		{fsm.MirrorState{Status: link.MirrorPaused}, fsm.EventFailover, fsm.Accept, fsm.Accept, fsm.Accept},
		{fsm.MirrorState{Status: link.MirrorActive}, fsm.EventPromote, fsm.Accept, fsm.Accept, fsm.Accept},
	} {
		for policy, want := range map[fsm.Policy]fsm.Kind{{}: c.kind, {RepeatIsError: true}: c.repeat, {Strict: true}: c.strict} {
			if _, v := fsm.StepMirror(c.state, fsm.MirrorEvent{Name: c.on}, policy); v.Verdict != want {
				t.Errorf("%s in %s under %+v: %s, want %s", c.on, c.state.Status, policy, v.Verdict, want)
			}
		}
	}
}
