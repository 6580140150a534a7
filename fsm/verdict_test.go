package fsm_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// TestEveryRefusalHasAText: whatever is refused, or does nothing, has a text, and
// every code is used.
func TestEveryRefusalHasAText(t *testing.T) {
	used := map[link.Code]bool{codes.UnknownEvent: true, codes.UnknownState: true}
	for _, table := range tables() {
		for _, s := range table.States() {
			for _, e := range table.Events() {
				for _, f := range valuations(table.Cell(s, e)) {
					v := table.Next(s, e, f)
					used[v.Code] = true
					if (v.Message("orders", "east") == "") != (v.Verdict == fsm.Accept) {
						t.Fatalf("%s, %s, %s: text %q", s, e, f, v.Message("orders", "east"))
					}
				}
			}
		}
	}
	for _, code := range fsm.Codes() {
		if !used[code] {
			t.Errorf("%s is not used", code)
		}
	}
}

// TestPartialCell: where no guard of a cell holds, the event is rejected.
func TestPartialCell(t *testing.T) {
	partial := fsm.NewTable("partial", []fsm.State{"A", "B"}, []fsm.Event{"e", "f"}, []fsm.Row{
		{From: "A", On: "e", Outcome: fsm.Outcome{Guard: fsm.Guard{Need: fsm.Force}, Verdict: fsm.Accept, To: "B"}},
		{From: "A", On: "e", Outcome: fsm.Outcome{Guard: fsm.Guard{Need: fsm.Enabled}, Verdict: fsm.Noop, To: "A"}},
		{From: "B", On: "e", Outcome: fsm.Outcome{Guard: fsm.Guard{Forbid: fsm.Force}, Verdict: fsm.Reject, To: "B"}},
	})
	for _, c := range []struct {
		at   fsm.State
		f    fsm.Facts
		to   fsm.State
		kind fsm.Kind
		code link.Code
	}{
		{"A", fsm.Force | fsm.Enabled, "B", fsm.Accept, ""},
		{"A", fsm.Enabled, "A", fsm.Noop, ""},
		{"A", 0, "A", fsm.Reject, codes.UnknownEvent},
		{"B", 0, "B", fsm.Reject, ""},
		{"B", fsm.Force, "B", fsm.Reject, codes.UnknownEvent},
		{"C", 0, "C", fsm.Reject, codes.UnknownState},
	} {
		if v := partial.Next(c.at, "e", c.f); v.To != c.to || v.Verdict != c.kind || v.Code != c.code {
			t.Errorf("%s under %s: %+v", c.at, c.f, v)
		}
	}
}

// What is refused because a mirror topic passes from one status to another tells
// which it is in, and what it waits for.
func TestPendingTellsWhatItWaitsFor(t *testing.T) {
	seen := 0
	for _, status := range link.MirrorStatuses() {
		for _, r := range fsm.Mirror().Rows() {
			if r.From != fsm.State(status) || r.Code != codes.MirrorPending {
				continue
			}
			seen++
			text := fsm.Verdict{Outcome: r.Outcome}.Message("orders", "east")
			if !strings.HasPrefix(text, "Mirror topic 'orders' is "+string(status)+": ") {
				t.Errorf("%s in %s: %s", r.On, status, text)
			}
		}
	}
	if seen < 20 {
		t.Errorf("%d rows", seen)
	}
}

func TestARejectionNamesOnlyItsCauses(t *testing.T) {
	stopping := func(verb fsm.Underway) fsm.MirrorState {
		return fsm.MirrorState{Status: link.MirrorPendingStopped, Verb: verb}
	}
	promoting, failingOver, reversing := stopping(fsm.Promoting), stopping(fsm.FailingOver), stopping(fsm.ReversingToPause)
	synchronizing := fsm.MirrorState{Status: link.MirrorPendingSynchronize, Verb: fsm.ReversingToStart, PeerFenced: true}
	restoring := fsm.MirrorState{Status: link.MirrorPendingSetupForRestore, Verb: fsm.Restoring}
	interrupted, _ := fsm.StepMirror(restoring, fsm.MirrorEvent{Name: fsm.EventSourceFailed, Facts: fsm.Unconfirmed}, fsm.Policy{})
	failed := fsm.MirrorState{Status: link.MirrorFailed}

	// No event has offsets, so the safe policy finds each report incomplete.
	lax, safe, strict := fsm.Policy{}, fsm.SafePolicy(), fsm.Policy{Strict: true}
	const restorable = fsm.Bidirectional | fsm.PeerReachable | fsm.PeerStopped | fsm.PeerAhead

	for _, c := range []struct {
		name   string
		state  fsm.MirrorState
		event  fsm.Event
		facts  fsm.Facts
		policy fsm.Policy
		want   string
	}{
		{"a promotion is behind", promoting, fsm.EventDrained, fsm.Synced, lax, "not caught-up"},
		{"a promotion has a loss", promoting, fsm.EventDrained, fsm.CaughtUp | fsm.Synced | fsm.LossOpen, lax, "loss-open"},
		{"a promotion lacks everything", promoting, fsm.EventDrained, fsm.GroupActive, safe, "not caught-up, not synced, group-active, incomplete-report"},
		{"a promotion is paused", promoting, fsm.EventPause, 0, strict, ""},
		{"a promotion is failed over", promoting, fsm.EventFailover, 0, strict, "strict"},
		{"a failover lacks offsets", failingOver, fsm.EventDrained, fsm.GroupActive | fsm.LossOpen, safe, "incomplete-report"},
		{"a failover is paused", failingOver, fsm.EventPause, 0, safe, ""},
		{"a failover is repeated", failingOver, fsm.EventFailover, 0, strict, "failing-over, repeat-refused"},
		{"a reversal is behind", synchronizing, fsm.EventSynchronized, 0, safe, "not caught-up"},
		{"a reversal lacks the fence", synchronizing, fsm.EventPeerFenced, 0, safe, "same-attempt, incomplete-report"},
		{"a reversal lacks the last sync", reversing, fsm.EventDrained, fsm.CaughtUp, lax, "not synced"},
		{"a reversal with a loss lacks offsets", reversing, fsm.EventDrained, fsm.LossOpen, safe, "incomplete-report"},
		{"a reversal is paused", reversing, fsm.EventPause, 0, safe, "not stalled"},
		{"a reversal is paused, strictly", reversing, fsm.EventPause, fsm.Stalled, strict, "strict"},
		{"a reversal is failed over", reversing, fsm.EventFailover, 0, strict, "not mid-reverse-failover, reversing"},
		{"a restore is failed over", restoring, fsm.EventFailover, 0, safe, "not peer-lost, not diverged"},
		{"a restore is repeated too early", interrupted, fsm.EventTruncateAndRestore, restorable &^ fsm.PeerStopped, safe, "not peer-stopped"},
		{"a failed topic is restored", failed, fsm.EventTruncateAndRestore, restorable, safe, "not interrupted"},
		{"a failed topic is failed over", failed, fsm.EventFailover, 0, strict, "strict"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, v := fsm.StepMirror(c.state, fsm.MirrorEvent{Name: c.event, Facts: c.facts}, c.policy)
			if got := strings.Join(v.Reasons(), ", "); v.Accepted() || got != c.want {
				t.Errorf("%s with the reasons %q, want a rejection with %q", v.Verdict, got, c.want)
			}
		})
	}
}

// Without its causes, an event is accepted, or the state alone rejects it.
func TestARejectionNamesAllItsCauses(t *testing.T) {
	const verbs = fsm.PromoteUnderWay | fsm.FailoverUnderWay | fsm.ReverseUnderWay
	for _, table := range tables() {
		for _, s := range table.States() {
			for _, e := range table.Events() {
				for _, f := range valuations(table.Cell(s, e)) {
					v := table.Next(s, e, f)
					if v.Missing&(f|verbs) != 0 || !f.Has(v.InTheWay) {
						t.Fatalf("%s in %s under %s has the false reasons %q", e, s, f, v.Reasons())
					}

					// A restore has further conditions once it is interrupted, and only one verb is under way.
					if v.Missing == fsm.Interrupted || len((f&verbs).Names()) > 1 {
						continue
					}
					cured := (f | v.Missing) &^ (v.InTheWay &^ verbs)
					if left := table.Next(s, e, cured).Reasons(); len(left) > 0 {
						t.Fatalf("%s in %s under %s has the reasons %q, and without them %q", e, s, f, v.Reasons(), left)
					}
				}
			}
		}
	}
}

func TestARejectionNamesAZeroState(t *testing.T) {
	for _, c := range []struct {
		table *fsm.Table
		event fsm.Event
		want  string
	}{
		{fsm.Mirror(), fsm.EventCreate, "the Status is empty; a topic that does not exist has the Status Absent"},
		{fsm.Task(), fsm.EventTaskStart, "the state is empty"},
	} {
		v := c.table.Next("", c.event, 0)
		message, err := v.Message("orders", "dr"), v.Err(c.table, c.event)
		if message != c.want || !strings.HasSuffix(err.Error(), " in the zero state: unknown-state: "+c.want) {
			t.Errorf("the message is %q and the error %q, want both to say %q", message, err, c.want)
		}
		if got := c.table.Next("BRAND_NEW", c.event, 0).Message("orders", "dr"); got == c.want {
			t.Errorf("an unknown state gets the message of an empty one: %q", got)
		}
	}
}
