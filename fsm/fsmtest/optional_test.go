package fsmtest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// A target that knows diverged logs and losses need not know a lost peer.
func TestTheRowForALostPeerIsOptional(t *testing.T) {
	m := fsm.Mirror()
	own := fsm.NewTable("own", m.States(), m.Events(), slices.DeleteFunc(m.Rows(), func(r fsm.Row) bool { return r.Guard.Need.Has(fsm.PeerLost) }))
	for name, target := range map[string]fsmtest.Target{
		"a table": &ownTable{table: own},
		"a step": fsmtest.MirrorTarget(func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
			return fsm.StepMirrorBy(own, s, e, p)
		}),
	} {
		if name == "a step" && !testsize.Full() {
			continue
		}
		tb := &logged{}
		fsmtest.Run(tb, m, target)
		if len(tb.list) > 0 || !strings.Contains(strings.Join(tb.log, "\n"), "does not know failover under peer-lost, so 1 steps") {
			t.Errorf("%s has the errors %q and the log %q, want only that row left out", name, tb.list, tb.log)
		}
	}
}

func TestTheRowForATopicThatIsWrittenAgainIsOptional(t *testing.T) {
	m := fsm.Mirror()
	own := fsm.NewTable("own", m.States(), m.Events(), slices.DeleteFunc(m.Rows(), func(r fsm.Row) bool { return r.Guard.Need.Has(fsm.WrittenAgain) }))
	tb := &logged{}
	fsmtest.Run(tb, m, &ownTable{table: own})
	if len(tb.list) > 0 || !strings.Contains(strings.Join(tb.log, "\n"), "does not know truncate-and-restore under written-again, so 1 steps") {
		t.Errorf("a table without the row has the errors %q and the log %q, want only that row left out", tb.list, tb.log)
	}
}
