package explore

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"pgregory.net/rapid"
)

// story is one way through a pair with late messages, late verbs and deletions all at once, which has too many states
// to visit each. Every step is checked.
type story struct {
	t          rapid.TB
	pair       *Pair
	invariants []Invariant[PairState]

	now     PairState
	deleted bool      // a topic was deleted at some time
	sent    []Message // all that was ever under way
	trace   Trace[PairState]
}

func newStory(t rapid.TB, policy fsm.Policy) *story {
	p := NewPair(&PairOptions{Policy: policy, Writes: 15, InFlight: MaxMail, Repeat: true, LateVerbs: true, Deletes: true})
	s := &story{t: t, pair: p, now: p.Start()[0]}
	s.invariants = append(PairInvariants(), s.stricterInvariants()...)
	return s
}

// stricterInvariants hold because no link is deleted in a story.
func (s *story) stricterInvariants() []Invariant[PairState] {
	each := func(name, text string, holds func(before, after *PairState, i int) bool) Invariant[PairState] {
		return Invariant[PairState]{
			Rule: Rule{Name: name, Text: text},
			Step: func(b *PairState, _ Event, a *PairState) bool { return holds(b, a, 0) && holds(b, a, 1) },
		}
	}
	return []Invariant[PairState]{
		each("S6", "also after a fork, a fenced topic mirrors only a stopped one", func(b, a *PairState, i int) bool {
			peer := b.Half[1-i].Status
			return b.Half[i].Status != link.MirrorPendingMirror || !a.Live(i) || peer == link.MirrorStopped || peer == fsm.Absent
		}),
		each("S7", "also after a fork, the source stays fenced during a reverse", func(_, a *PairState, i int) bool {
			own, peer := &a.Half[i], &a.Half[1-i]
			if !a.Reversing(i) || own.Status == link.MirrorPendingSynchronize && !own.PeerFenced || peer.Status == fsm.Absent {
				return true
			}
			return peer.Status == link.MirrorPendingMirror && peer.Attempt == own.Attempt
		}),
		each("S13", "a truncation has offsets", func(_, a *PairState, i int) bool {
			return !slices.ContainsFunc(fsm.MirrorDuties(a.Half[i], a.Link[i]), func(d fsm.Duty) bool {
				return d.Kind == fsm.Truncate && len(d.Offsets) == 0
			})
		}),
		each("S21", "a stop has a higher number than the peer's, unless a topic was deleted", func(b, a *PairState, i int) bool {
			stops := b.Half[i].Status != link.MirrorStopped && a.Half[i].Status == link.MirrorStopped
			return !stops || s.deleted || a.Half[i].Sequence > b.Half[1-i].Sequence
		}),
	}
}

func (s *story) fail(what string) {
	s.t.Helper()
	for i := range s.trace.Steps {
		step := &s.trace.Steps[i]
		step.Then = s.pair.Describe(&step.After)
	}
	s.t.Fatalf("%s\n%s", what, s.trace)
}

// advance checks a step and takes it.
func (s *story) advance(e Event, what string, after *PairState) {
	s.trace.Steps = append(s.trace.Steps, Step[PairState]{What: what, After: *after})
	for i := range 2 {
		s.deleted = s.deleted || s.now.Half[i].Status != fsm.Absent && after.Half[i].Status == fsm.Absent
	}
	for _, inv := range s.invariants {
		if inv.State != nil && !inv.State(after) || inv.Step != nil && !inv.Step(&s.now, e, after) {
			s.fail(inv.Name + ": " + inv.Text)
		}
	}

	s.now = *after
	for _, m := range s.now.Mail {
		if m.Kind != 0 && !slices.Contains(s.sent, m) {
			s.sent = append(s.sent, m)
		}
	}
}

// try lets an event happen, and reports whether it could.
func (s *story) try(e Event) bool {
	after := s.now
	if !s.pair.happen(&after, e) {
		return false
	}
	s.advance(e, s.pair.Name(&s.now, e), &after)
	return true
}

// possible lists the events that can happen now.
func (s *story) possible() (events []Event) {
	s.pair.Next(&s.now, func(e Event, _ *PairState) { events = append(events, e) })
	return events
}

// report lets the data plane of cluster i report something that no duty has asked for. Its facts are true.
func (s *story) report(i int, name fsm.Event) {
	after := s.now
	e := fsm.MirrorEvent{Name: name, Facts: s.pair.told(&after, i), Offsets: offsets[after.Log[i].Len()]}
	if name == fsm.EventSourceFailed {
		e = fsm.MirrorEvent{Name: name, Error: link.MirrorUnsupportedMessageFormat}
	}
	s.pair.step(&after, i, e)
	s.advance(FirstOwn, string(name)+" on "+string('0'+byte(i)), &after)
}

// deliverAll lets every message arrive, and also the replies.
func (s *story) deliverAll() {
	for s.now.Mail[0].Kind != 0 {
		if !s.try(event(evDeliver, 0, 0)) {
			s.try(event(evLose, 0, 0))
		}
	}
}

// round lets both hosts do each of their duties once, and delivers the messages.
func (s *story) round() {
	for i := range 2 {
		for _, d := range fsm.MirrorDuties(s.now.Half[i], s.now.Link[i]) {
			s.try(event(evDuty, i, slices.Index(duties[:], d.Kind)))
		}
	}
	s.deliverAll()
}

// settle repeats rounds until nothing changes.
func (s *story) settle() {
	for range 100 {
		before := s.now
		s.round()
		if reflect.DeepEqual(before, s.now) {
			return
		}
	}
	s.fail("the two halves never settle")
}

// play takes steps: "round", "settle", the statuses that must be stored ("REGULAR:ACTIVE"), or the name of an event.
func (s *story) play(steps ...string) {
	s.t.Helper()
	for _, step := range steps {
		switch {
		case step == "round":
			s.round()
		case step == "settle":
			s.settle()
		case strings.Contains(step, ":"):
			if step != string(s.now.Half[0].Status+":"+s.now.Half[1].Status) {
				s.fail("want " + step)
			}
		default:
			events := s.possible()
			k := slices.IndexFunc(events, func(e Event) bool { return s.pair.Name(&s.now, e) == step })
			if k < 0 {
				s.fail(step + " can't happen")
			}
			s.try(events[k])
		}
	}
}

// A restore was decided while the peer was STOPPED, and begins when that is a mirror again and reverses.
func TestRestoreEndsWhenItsSourceReverses(t *testing.T) {
	s := newStory(t, fsm.Policy{})
	s.play("write on 0", "create on 1", "settle", "promote on 1", "settle", "truncate-and-restore on 0 is decided",
		"delete-topic on 1", "create on 1", "reverse-and-start-mirror on 1")
	s.deliverAll()
	s.play("PENDING_SETUP_FOR_RESTORE:PENDING_SYNCHRONIZE", "round", "PENDING_MIRROR:PENDING_SYNCHRONIZE", "settle", "ACTIVE:STOPPED")
}

// After reverses both ways, one that failed, a failover and a restore, another reverse begins. At each of its steps,
// every request and reply that was sent before it arrives once more.
func TestLateMessagesChangeNothing(t *testing.T) {
	s := newStory(t, fsm.Policy{})
	s.play("write on 0", "create on 1", "settle", "REGULAR:ACTIVE",
		"reverse-and-start-mirror on 1", "settle", "ACTIVE:STOPPED",
		"reverse-and-pause-mirror on 0", "settle", "STOPPED:PAUSED", "resume on 1",
		"reverse-and-start-mirror on 1", "round", "PENDING_MIRROR:PENDING_SYNCHRONIZE")
	s.report(1, fsm.EventSourceFailed)
	s.play("PENDING_MIRROR:FAILED", "settle", "REGULAR:FAILED", "failover on 1", "settle", "REGULAR:STOPPED",
		"truncate-and-restore on 0", "settle", "ACTIVE:STOPPED",
		"reverse-and-start-mirror on 0", "settle", "STOPPED:ACTIVE")

	// A host no longer waits for an answer when its topic has moved on, so none arrives late.
	old := slices.DeleteFunc(slices.Clone(s.sent), func(m Message) bool { return m.Kind == Answer })
	for _, kind := range []MessageKind{Ask, TellStopped, TellAborted, ReplyFenced, ReplyTold} {
		if !slices.ContainsFunc(old, func(m Message) bool { return m.Kind == kind }) {
			t.Errorf("no message of kind %d among %v", kind, old)
		}
	}

	s.play("reverse-and-pause-mirror on 1")
	for range 10 {
		for _, m := range old {
			late := s.now
			s.pair.receive(&late, m)
			if !reflect.DeepEqual(late.Half, s.now.Half) {
				t.Errorf("%s changes %s to %s", m, s.pair.Describe(&s.now), s.pair.Describe(&late))
			}
		}
		s.round()
	}
	s.play("PAUSED:STOPPED")
}
