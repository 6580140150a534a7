package fsm_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

// A mirror topic is failed over only after an approval, which it gets while ACTIVE. Apart from that, an approved one is
// like an ACTIVE one.
func ExampleTable_Extend() {
	notApproved := fsm.Outcome{Verdict: fsm.Reject, Code: "not-approved"}
	table := fsm.Mirror().Extend(fsm.Extension{
		Like: map[fsm.State]fsm.State{"APPROVED": "ACTIVE"},
		Rows: []fsm.Row{
			{From: "ACTIVE", On: fsm.EventFailover, Outcome: notApproved},
			{From: "PAUSED", On: fsm.EventFailover, Outcome: notApproved},
			{From: "FAILED", On: fsm.EventFailover, Outcome: notApproved},
			{From: "PENDING_STOPPED", On: fsm.EventFailover, Outcome: notApproved},
			{From: "ACTIVE", On: "approve", Outcome: fsm.Outcome{To: "APPROVED"}},
			{From: "APPROVED", On: "withdraw", Outcome: fsm.Outcome{To: "ACTIVE"}},
		},
	})
	topic, err := fsm.NewMirrorMachineBy(table, fsm.MirrorState{Status: link.MirrorActive}, fsm.Policy{}, fsm.Hooks{})
	if err != nil {
		fmt.Println(err)
		return
	}

	for _, e := range []fsm.Event{fsm.EventFailover, "approve", fsm.EventFailover, fsm.EventDrained} {
		verdict, _ := topic.FireMirror(context.Background(), fsm.MirrorEvent{Name: e})
		fmt.Println(e, verdict.Verdict, topic.State(), topic.MirrorState().Verb)
	}
	for _, s := range table.States() {
		if table.Next(s, fsm.EventFailover, 0).Verdict == fsm.Accept {
			fmt.Println("a failover begins in", s)
		}
	}
	fmt.Println(len(fsmtest.Problems(table)), "problems")
	// Output:
	// failover reject ACTIVE idle
	// approve accept APPROVED idle
	// failover accept PENDING_STOPPED failing-over
	// drained accept STOPPED idle
	// a failover begins in APPROVED
	// 0 problems
}

// withReview returns a table in which each state can be left for a review, and a function that makes such a detour.
func withReview(base *fsm.Table) (*fsm.Table, func(*fsm.Machine) error) {
	var rows []fsm.Row
	for _, s := range base.States() {
		rows = append(rows,
			fsm.Row{From: s, On: "review", Outcome: fsm.Outcome{To: "REVIEW_" + s}},
			fsm.Row{From: "REVIEW_" + s, On: "release", Outcome: fsm.Outcome{To: s}})
	}
	return base.Extend(fsm.Extension{Name: "reviewed", Rows: rows}), func(m *fsm.Machine) error {
		_, err := m.Fire(context.Background(), "review", 0)
		if err == nil {
			_, err = m.Fire(context.Background(), "release", 0)
		}
		return err
	}
}

// Whatever it is told, a machine has the same whole state after a detour through a new state as one without.
func TestExtendedMachineRemembersLikeAnyOther(t *testing.T) {
	const favourable = fsm.Bidirectional | fsm.SourceReadable | fsm.NameMatches | fsm.PeerReachable | fsm.PeerWritable | fsm.Validated | fsm.Enabled
	whole := func(m *fsm.Machine) []any { return []any{m.State(), m.MirrorState(), m.HalfState(), m.TaskStatus()} }
	for _, base := range []*fsm.Table{fsm.Mirror(), fsm.Link()} {
		table, detour := withReview(base)
		if problems := fsmtest.Problems(table); len(problems) > 0 {
			t.Errorf("table %q: %q", table.Name(), problems)
		}
		t.Run(base.Name(), rapid.MakeCheck(func(rt *rapid.T) {
			plain, extended := newMachine(t, base, "", fsm.Hooks{}), newMachine(t, table, "", fsm.Hooks{})
			for range 20 {
				e := rapid.SampledFrom(base.Legal(plain.State())).Draw(rt, "event")
				f := favourable | rapid.SampledFrom([]fsm.Facts{0, fsm.CaughtUp | fsm.Synced, fsm.SameAttempt, fsm.FreshRequest}).Draw(rt, "facts")
				want, _ := plain.Fire(t.Context(), e, f)
				got, _ := extended.Fire(t.Context(), e, f)
				if err := detour(extended); err != nil || got != want || !reflect.DeepEqual(whole(extended), whole(plain)) {
					rt.Fatalf("%s: %+v after %+v, %v\nwant %+v after %+v", e, whole(extended), got, err, whole(plain), want)
				}
			}
		}))
	}
}

func TestExtendedMachinesContinueFromStoredStates(t *testing.T) {
	links, _ := withReview(fsm.Link())
	half, err := fsm.NewLinkMachineBy(links, "REVIEW_PAUSED", fsm.HalfState{Health: fsm.Unavailable, Paused: true}, fsm.Hooks{})
	for _, e := range []fsm.Event{"release", fsm.EventResumeLink} {
		if err == nil {
			_, err = half.FireLink(t.Context(), fsm.LinkEvent{Name: e})
		}
	}
	if err != nil || half.State() != "UNAVAILABLE" {
		t.Fatalf("the link has forgotten its outage: %v", err)
	}

	tasks, _ := withReview(fsm.Task())
	failed := fsm.TaskStatus{State: link.TaskInError, Error: link.TaskAuthorizationError, Message: "denied"}
	task, err := fsm.NewTaskMachineBy(tasks, failed, fsm.Hooks{})
	for _, e := range []fsm.Event{"review", "release"} {
		if err == nil {
			_, err = task.FireTask(t.Context(), e, 0, "", "")
		}
	}
	if err != nil || task.TaskStatus() != failed {
		t.Fatalf("the task has forgotten its error: %v", err)
	}

	if _, err := fsm.NewMirrorMachineBy(links, fsm.MirrorState{Status: link.MirrorActive}, fsm.Policy{}, fsm.Hooks{}); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("a mirror topic with the table of a link: %v", err)
	}
}

func TestLikeOfAnUnknownState(t *testing.T) {
	const want = `"APPROVED" is to be like "ACTIV", which is not a state of table "mirror"`
	misspelt := fsm.Mirror().Extend(fsm.Extension{Like: map[fsm.State]fsm.State{"APPROVED": "ACTIV"}})
	for _, table := range []*fsm.Table{misspelt, misspelt.Extend(fsm.Extension{})} {
		_, err := fsm.NewMirrorMachineBy(table, fsm.MirrorState{Status: link.MirrorActive}, fsm.Policy{}, fsm.Hooks{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v", err)
		}
		if problems := fsmtest.Problems(table); !strings.Contains(strings.Join(problems, "\n"), want) {
			t.Errorf("the problems are %q", problems)
		}
	}
}

func TestNewEventOfALinkLeadsToAKnownState(t *testing.T) {
	for _, from := range fsm.Link().States() {
		for _, to := range fsm.Link().States() {
			m := newMachine(t, fsm.Link().Extend(fsm.Extension{Rows: []fsm.Row{{From: from, On: "force", Outcome: fsm.Outcome{To: to}}}}), from, fsm.Hooks{})
			_, err := m.Fire(t.Context(), "force", 0)
			if shown := fsm.State(fsm.DisplayLink(m.HalfState())); err != nil || shown != to && (shown != "" || to != "ABSENT") {
				t.Errorf("from %s to %s: %+v, %v", from, to, m.HalfState(), err)
			}
		}
	}
}

// A table of NewTable remembers the verb, but its callers count probes and recognize late messages themselves.
func TestMachineOfCopiedRows(t *testing.T) {
	copied := func(base *fsm.Table) *fsm.Table {
		return fsm.NewTable("own", append(base.States(), "OWN"), base.Events(), base.Rows())
	}
	failed := fsm.EventProbeFailed
	for name, c := range map[string]struct {
		table    *fsm.Table
		from, to fsm.State
		first    fsm.Facts
		events   []fsm.Event
	}{
		"a failover":    {copied(fsm.Mirror()), "ACTIVE", "STOPPED", 0, []fsm.Event{fsm.EventFailover, fsm.EventDrained}},
		"failed probes": {copied(fsm.Link()), "ACTIVE", "ACTIVE", 0, []fsm.Event{failed, failed, failed, failed, failed}},
		"the threshold": {copied(fsm.Link()), "ACTIVE", "UNAVAILABLE", fsm.Threshold, []fsm.Event{failed}},
		"a late stop":   {copied(fsm.Mirror()), "REGULAR", "PENDING_MIRROR", fsm.FreshRequest, []fsm.Event{fsm.EventPeerReverse, fsm.EventPeerStopped}},
	} {
		t.Run(name, func(t *testing.T) {
			m, facts := newMachine(t, c.table, c.from, fsm.Hooks{}), c.first
			for _, e := range c.events {
				if _, err := m.Fire(t.Context(), e, facts); err != nil {
					t.Fatal(err)
				}
				facts = 0
			}
			if m.State() != c.to {
				t.Errorf("the machine is %s, want %s", m.State(), c.to)
			}
		})
	}
}

func TestMachineOfCopiedRowsAssumesNoSequenceNumber(t *testing.T) {
	base := fsm.Mirror()
	m := newMachine(t, fsm.NewTable("own", base.States(), base.Events(), base.Rows()), "ACTIVE", fsm.Hooks{})
	for _, e := range []fsm.Event{fsm.EventFailover, fsm.EventDrained} {
		if _, err := m.Fire(t.Context(), e, 0); err != nil {
			t.Fatal(err)
		}
	}

	if v, _ := m.Fire(t.Context(), fsm.EventPeerTold, 0); v.Verdict != fsm.Noop {
		t.Errorf("a message without FreshRequest: %+v, want a no-op", v)
	}
}

// A program names the events of its table. Never add one to this list.
func TestOwnTableNeedsNoLaterEvent(t *testing.T) {
	events := []fsm.Event{
		"create", "delete-topic", "pause", "resume", "promote", "failover", "reverse-and-start-mirror", "reverse-and-pause-mirror",
		"truncate-and-restore", "peer-reverse", "peer-fenced", "peer-stopped", "peer-abort", "peer-told", "fenced", "synchronized",
		"drained", "offsets-agreed", "truncated", "stalled", "source-failed", "source-back", "partitions-added", "link-deleted",
	}
	rows := slices.DeleteFunc(fsm.Mirror().Rows(), func(r fsm.Row) bool { return !slices.Contains(events, r.On) })
	table := fsm.NewTable("ours", fsm.Mirror().States(), events, rows)

	m, err := fsm.NewMachine(table, fsm.State(link.MirrorActive), fsm.Hooks{})
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range []fsm.Event{fsm.EventFailover, fsm.EventDrained} { // a failover ends although the topic has a lag
		if _, err := m.Fire(t.Context(), e, 0); err != nil {
			t.Errorf("%s: %v", e, err)
		}
	}

	if _, err := fsm.NewMirrorMachineBy(table, fsm.MirrorState{Status: link.MirrorActive}, fsm.Policy{}, fsm.Hooks{}); err != nil {
		t.Errorf("NewMirrorMachineBy: %v", err)
	}
}
