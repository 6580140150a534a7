package fsm_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"pgregory.net/rapid"
)

// TestTwoHalves drives both halves with verbs at any time, on both sides, over
// a network that loses, repeats and delays, and checks the invariants S2, S4,
// S5, S6, S7, S9, S10, S11, S21 and S22 after every step. Afterwards a healed
// network brings every pending status to its end (V3, V5, V7), and no half is
// left waiting.
func TestTwoHalves(t *testing.T) {
	policies := map[string]fsm.Policy{
		"reject":  {},
		"checked": {MidReverseFailover: fsm.MidReverseChecked},
		"strict":  {Strict: true},
	}
	for name, policy := range policies {
		for _, deletes := range []bool{false, true} {
			t.Run(map[bool]string{false: name, true: name + " with deletions"}[deletes], func(t *testing.T) {
				rapid.Check(t, func(t *rapid.T) {
					for range 4 { // a run takes a fifth of a millisecond
						twoHalves(t, policy, deletes)
					}
				})
			})
		}
	}
}

// move is one thing that happens in the world; pick chooses among what there
// is to choose from.
type move struct {
	what       string
	side, pick int
	again      bool
}

func drawMoves(t *rapid.T, deletes bool) []move { return moves(deletes).Draw(t, "moves") }

func moves(deletes bool) *rapid.Generator[[]move] {
	what := []string{
		"write", "verb", "verb", "prepare", "duty", "duty", "duty", "deliver", "deliver", "deliver",
		"lose", "net", "group", "settle", "settle", "report", "fail",
	}
	if deletes {
		what = slices.Insert(what, 1, "delete")
	}
	one := rapid.Custom(func(t *rapid.T) move {
		return move{
			what: rapid.SampledFrom(what).Draw(t, "what"), side: rapid.IntRange(0, 1).Draw(t, "side"),
			pick: rapid.IntRange(0, 999).Draw(t, "pick"), again: rapid.Bool().Draw(t, "again"),
		}
	})
	return rapid.SliceOfN(one, 60, 120)
}

// make lets a move happen; one that has nothing to work on does nothing.
func (w *world) make(m move) {
	verbs := []fsm.Event{fsm.EventCreate}
	for _, v := range link.Verbs() {
		verbs = append(verbs, fsm.Event(v))
	}
	switch m.what {
	case "write":
		w.write(m.side)
	case "verb":
		if m.again { // most of the time one that is accepted
			verbs = slices.DeleteFunc(verbs, func(e fsm.Event) bool {
				_, v := fsm.StepMirrorBy(w.table, w.half[m.side], w.event(m.side, e), w.policy)
				return v.Verdict != fsm.Accept
			})
		}
		if len(verbs) > 0 {
			w.do(m.side, verbs[m.pick%len(verbs)])
		}
	case "delete":
		if m.pick%4 != 0 {
			return
		}
		w.do(m.side, fsm.EventDeleteTopic)
		if w.half[1-m.side].Status == fsm.Absent { // or nothing would ever happen again
			w.half[m.side].Status = fsm.Regular
			w.version[m.side]++
		}
	case "prepare":
		e := w.event(m.side, verbs[m.pick%len(verbs)])
		w.post(message{to: m.side, kind: "verb", event: e, version: w.version[m.side]})
	case "duty":
		if duties := fsm.MirrorDuties(w.half[m.side], w.link[m.side]); len(duties) > 0 {
			w.perform(m.side, duties[m.pick%len(duties)])
		}
	case "deliver", "lose":
		if len(w.mail) == 0 {
			return
		}
		k := m.pick % len(w.mail)
		mail := w.mail[k]
		if m.what == "lose" || !m.again {
			w.mail = append(w.mail[:k:k], w.mail[k+1:]...)
		}
		if m.what == "deliver" {
			w.deliver(mail)
		}
	case "report": // whatever the duties say; the facts are true
		name := []fsm.Event{fsm.EventSynchronized, fsm.EventDrained, fsm.EventSourceBack, fsm.EventPartitionsAdded}[m.pick%4]
		w.apply(m.side, fsm.MirrorEvent{Name: name, Facts: w.told(m.side), Offsets: w.ends(m.side)})
	case "fail":
		if m.pick%4 == 0 {
			w.apply(m.side, fsm.MirrorEvent{Name: fsm.EventSourceFailed, Error: link.MirrorUnsupportedMessageFormat})
		}
	case "net":
		w.net = !w.net
	case "group":
		w.group = !w.group
	case "settle":
		w.settle()
	}
}

func twoHalves(t *rapid.T, policy fsm.Policy, deletes bool) {
	w := newWorld(policy)
	if err := w.story(drawMoves(t, deletes)); err != nil {
		t.Fatal(err)
	}
}

// story lets moves happen and then the two halves come to rest; the error is
// the first invariant that does not hold.
func (w *world) story(moves []move) error {
	for _, m := range moves {
		w.make(m)
		w.invariants()
		if len(w.broken) > 0 {
			return fmt.Errorf("after %+v: %q\n0: %+v\n1: %+v", m, w.broken, w.half[0], w.half[1])
		}
	}
	w.rest()
	for i, h := range w.half {
		// A restore from a topic that was deleted waits for its operator.
		if pending(h.Status) && !(w.deleted && h.Verb == fsm.Restoring) || h.PeerWaits {
			w.fail("a half that never comes to rest")
		}
		if len(w.broken) > 0 {
			return fmt.Errorf("healed: %q\n%d: %+v\n%d: %+v", w.broken, i, h, 1-i, w.half[1-i])
		}
	}
	return nil
}

// rest heals everything and lets the two halves come to rest.
func (w *world) rest() {
	w.net, w.group, w.mail = true, false, nil
	w.settle()
}

// TestUncheckedFailoverIsUnsafe replays the known counterexample of variant A:
// the fenced topic follows a peer that failed over short of it, and so becomes
// a mirror that is ahead of its source. The other variants don't.
func TestUncheckedFailoverIsUnsafe(t *testing.T) {
	for _, c := range []struct {
		how  fsm.MidReverse
		want string
	}{
		{fsm.MidReverseUnchecked, "S9: a mirror that is not a prefix of its source"},
		{fsm.MidReverseChecked, ""},
		{fsm.MidReverseReject, ""},
	} {
		w := newWorld(fsm.Policy{MidReverseFailover: c.how})
		w.do(1, fsm.EventCreate)
		w.write(0)
		w.do(1, fsm.EventReverseAndStart)
		for _, d := range fsm.MirrorDuties(w.half[1], w.link[1]) {
			if d.Kind == fsm.AskPeerToReverse {
				w.perform(1, d)
			}
		}
		w.deliver(w.mail[0])
		w.mail = nil
		accepted := w.do(1, fsm.EventFailover).Accepted()
		if accepted != (c.how != fsm.MidReverseReject) {
			t.Errorf("%d: failover accepted: %t", c.how, accepted)
		}
		if accepted {
			w.perform(1, fsm.Duty{Kind: fsm.StopLocally})
			for _, d := range fsm.MirrorDuties(w.half[1], w.link[1]) {
				w.perform(1, d)
			}
			w.deliver(w.mail[0])
		}
		w.invariants()
		got := ""
		if len(w.broken) > 0 {
			got = w.broken[0]
		}
		if got != c.want {
			t.Errorf("%d: %q, want %q", c.how, got, c.want)
		}
	}
}

// TestLateMessages: after reverses both ways, one that failed, a failover and a
// restore, another reverse begins. At each of its steps every message that was
// sent before it arrives once more, and changes nothing.
func TestLateMessages(t *testing.T) {
	w := newWorld(fsm.Policy{})
	play(t, w, `l.write r.create settle REGULAR:ACTIVE
		r.reverse-and-start-mirror settle ACTIVE:STOPPED
		l.reverse-and-pause-mirror settle STOPPED:PAUSED r.resume
		r.reverse-and-start-mirror duty PENDING_MIRROR:PENDING_SYNCHRONIZE
		r.source-failed PENDING_MIRROR:FAILED settle REGULAR:FAILED r.failover settle REGULAR:STOPPED
		l.truncate-and-restore settle ACTIVE:STOPPED
		l.reverse-and-start-mirror settle STOPPED:ACTIVE`)
	old := len(w.sent)
	kinds := map[string]bool{}
	w.do(1, fsm.EventReverseAndPause)
	for round := 0; round < 10; round++ {
		for _, m := range w.sent[:old] {
			late := *w
			late.deliver(m)
			if !reflect.DeepEqual(late.half, w.half) {
				t.Errorf("round %d, %s:%s: %s of %d to %d changes them to\n%+v", round, w.half[0].Status, w.half[1].Status, m.event.Name, m.event.Sequence, m.to, late.half)
			}
			kinds[m.kind+" "+string(m.event.Name)] = true
		}
		w.duties()
	}
	play(t, w, "PAUSED:STOPPED")
	for _, kind := range []string{"request peer-reverse", "request peer-stopped", "request peer-abort", "reply peer-fenced", "reply peer-told", "answer "} {
		if !kinds[kind] {
			t.Errorf("no %s among %v", kind, kinds)
		}
	}
}
