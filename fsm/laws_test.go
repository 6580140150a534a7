package fsm_test

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/fsm/internal/observed"
	"github.com/clusterlink-go/clusterlink/link"
)

// A rejected event leaves the whole topic as it is, and its error is a TransitionError with one of fsm.Codes.
func TestARejectionKeepsTheWholeTopic(t *testing.T) {
	known := fsm.Codes()
	checkFire(t, func(f *fired) bool {
		rejected, ok := errors.AsType[*fsm.TransitionError](f.err)
		return f.err == nil || ok && slices.Contains(known, rejected.Code) && reflect.DeepEqual(f.next, f.topic)
	})
}

// The Revision of a topic rises by 1 if another field changes, and otherwise stays the same.
func TestTheRevisionRisesExactlyWithAChange(t *testing.T) {
	checkFire(t, func(f *fired) bool {
		unchanged := f.topic
		unchanged.Revision = f.next.Revision
		if reflect.DeepEqual(f.next, unchanged) {
			return f.next.Revision == f.topic.Revision
		}
		return f.next.Revision == f.topic.Revision+1
	})
}

// No event lowers the greatest sequence number of a topic, not even its deletion.
func TestSequenceNumbersNeverFall(t *testing.T) {
	checkFire(t, func(f *fired) bool { return f.next.State.HighSequence() >= f.topic.State.HighSequence() })
}

// A topic has a verb under way if and only if its status is a pending one.
func TestExactlyThePendingStatusesHaveAVerb(t *testing.T) {
	checkFire(t, func(f *fired) bool { return isPending(f.next.State.Status) == (f.next.State.Verb != fsm.Idle) })
}

// A topic keeps no link, loss, error, reason, cause or stop offsets that its status does not have.
func TestNoFieldOutlivesItsStatus(t *testing.T) {
	checkFire(t, func(f *fired) bool {
		s := f.next.State
		isOrdinary, isStopped := s.Status == fsm.Absent || s.Status == fsm.Regular, s.Status == link.MirrorStopped
		return isOrdinary == (f.next.Link == "") && isOrdinary == (f.next.Source == "") &&
			(f.next.Loss == "" || !isOrdinary && !isStopped) &&
			(s.Error != "") == (s.Status == link.MirrorFailed || s.Interrupted()) &&
			(s.Transition == "" || isPending(s.Status) || s.Interrupted()) &&
			(s.Cause != fsm.NotStopped) == isStopped &&
			(s.StopOffsets == nil || isStopped || s.Status == link.MirrorPendingRestore)
	})
}

// A topic's event that is repeated at once changes nothing, except that link-deleted makes a STOPPED topic REGULAR.
func TestARepeatedEventChangesNothing(t *testing.T) {
	checkFire(t, func(f *fired) bool {
		if f.err != nil {
			return true
		}
		again, _ := f.half.Fire(f.next, f.in.Event, f.in.Seen)
		if f.in.Event.Name == fsm.EventLinkDeleted && f.next.State.Status == link.MirrorStopped {
			return again.State.Status == fsm.Regular
		}
		return reflect.DeepEqual(again, f.next)
	})
}

// The facts that a caller sets on an event make no difference to Half.Fire.
func TestFireIgnoresClaimedFacts(t *testing.T) {
	checkFire(t, func(f *fired) bool {
		e := f.in.Event
		e.Facts = ^fsm.Facts(0)
		next, err := f.half.Fire(f.topic, e, f.in.Seen)
		return reflect.DeepEqual(next, f.next) && reflect.DeepEqual(err, f.err)
	})
}

// Pause, resume, promote and failover get the same status or the same rejection without an answer of the other cluster.
func TestLocalVerbsNeedNoAnswer(t *testing.T) {
	local := []fsm.Event{fsm.EventPause, fsm.EventResume, fsm.EventPromote, fsm.EventFailover}
	checkFire(t, func(f *fired) bool {
		if !slices.Contains(local, f.in.Event.Name) {
			return true
		}
		seen := f.in.Seen
		seen.Peer = fsm.PeerView{}
		next, err := f.half.Fire(f.topic, f.in.Event, seen)
		return next.State.Status == f.next.State.Status && reflect.DeepEqual(err, f.err)
	})
}

// Package encoding/json keeps all of a half, of a topic, and of the view of that topic.
func TestJSONKeepsHalvesTopicsAndViews(t *testing.T) {
	type rows struct {
		Half  fsm.Half
		Topic fsm.Topic
		View  fsm.PeerView
	}
	rapid.Check(t, func(t *rapid.T) {
		half := drawHalf(t)
		topic := drawTopic(t, half)
		want := rows{half, topic, half.View(topic, true, true)}

		var got rows
		text, err := json.Marshal(want)
		if err = errors.Join(err, json.Unmarshal(text, &got)); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%s is read as %+v (%v), want %+v", text, got, err, want)
		}
	})
}

// A rejected event of a link leaves the whole half as it is.
func TestARejectionKeepsTheWholeHalf(t *testing.T) {
	checkFireLink(t, func(f *firedLink) bool { return f.err == nil || errors.Is(f.err, fsm.ErrRejected) && f.next == f.half })
}

// After each accepted event, a link is paused if and only if its Config says so.
func TestTheTwoPauseFlagsAgree(t *testing.T) {
	checkFireLink(t, func(f *firedLink) bool { return f.err != nil || f.next.State.Paused == f.next.Config.Paused })
}

// A deleted link keeps nothing but its name.
func TestADeletedLinkKeepsOnlyItsName(t *testing.T) {
	checkFireLink(t, func(f *firedLink) bool {
		return f.err != nil || f.event.Name != fsm.EventDeleteLink || f.next == fsm.Half{Name: f.half.Name}
	})
}

// The facts that a caller sets on an event make no difference to Half.FireLink.
func TestFireLinkIgnoresClaimedFacts(t *testing.T) {
	checkFireLink(t, func(f *firedLink) bool {
		e := f.event
		e.Facts = ^fsm.Facts(0)
		next, err := f.half.FireLink(e, f.seen)
		return next == f.next && reflect.DeepEqual(err, f.err)
	})
}

func isPending(status link.MirrorStatus) bool { return strings.HasPrefix(string(status), "PENDING_") }

// fired is a call of Half.Fire with its results.
type fired struct {
	half  fsm.Half
	topic fsm.Topic
	in    fsmtest.Observed
	next  fsm.Topic
	err   error
}

// checkFire demands a law of each event in a drawn topic: once with a drawn observation, and with every event under a
// favourable one. A mirror topic gets each kind of loss in turn, because a loss changes the effect of only a few events.
func checkFire(t *testing.T, holds func(*fired) bool) {
	events := fsm.Mirror().Events()
	rapid.Check(t, func(t *rapid.T) {
		half := drawHalf(t)
		topic := drawTopic(t, half)
		inputs := rapid.SliceOfN(fsmtest.MirrorEvents(topic.State), 3, 3).Draw(t, "events")
		for _, event := range events {
			inputs = append(inputs, fsmtest.Observed(observed.Favourable(topic.State, event)))
		}

		losses := []link.LossKind{topic.Loss}
		if fsm.Fetching(topic.State.Status) {
			losses = []link.LossKind{"", link.LossProved, link.LossAccepted}
		}
		for _, topic.Loss = range losses {
			for _, in := range inputs {
				f := fired{half: half, topic: topic, in: in}
				f.topic.State.StopOffsets = slices.Clone(topic.State.StopOffsets) // so that a change in place shows
				f.next, f.err = half.Fire(topic, in.Event, in.Seen)
				if !holds(&f) {
					t.Fatalf("the law does not hold for %+v\nhalf: %+v\nbefore: %+v\nafter:  %+v\nerror: %v", in, half, topic, f.next, f.err)
				}
			}
		}
	})
}

// drawTopic draws a topic of a half after some events. A fetch may find a loss between them.
func drawTopic(t *rapid.T, half fsm.Half) fsm.Topic {
	topic := ordersIn(fsmtest.MirrorStates().Draw(t, "state"))
	for range rapid.IntRange(0, 4).Draw(t, "earlier events") {
		if fsm.Fetching(topic.State.Status) {
			topic.Loss = rapid.SampledFrom([]link.LossKind{topic.Loss, link.LossProved, link.LossSuspected, link.LossPassed}).Draw(t, "loss")
		}
		in := fsmtest.MirrorEvents(topic.State).Draw(t, "earlier event")
		topic, _ = half.Fire(topic, in.Event, in.Seen) // a rejection is a part of the history
	}
	return topic
}

func drawHalf(t *rapid.T) fsm.Half {
	half := twoWayHalf()
	half.State = rapid.OneOf(rapid.Just(working), fsmtest.HalfStates()).Draw(t, "half")
	half.Config.Paused = half.State.Paused
	return half
}

// firedLink is a call of Half.FireLink with its results.
type firedLink struct {
	half  fsm.Half
	event fsm.LinkEvent
	seen  fsm.LinkObservation
	next  fsm.Half
	err   error
}

// checkFireLink demands a law of every event in a drawn half, which may not exist yet.
func checkFireLink(t *testing.T, holds func(*firedLink) bool) {
	rapid.Check(t, func(t *rapid.T) {
		half, event := drawHalf(t), fsmtest.LinkEvents().Draw(t, "event")
		if rapid.IntRange(0, 3).Draw(t, "absent") == 3 {
			half.State = fsm.HalfState{}
		}
		seen := fsm.LinkObservation{
			Validated: rapid.Bool().Draw(t, "validated"), Unused: rapid.Bool().Draw(t, "unused"), Force: rapid.Bool().Draw(t, "force"),
			NewAddress: rapid.Bool().Draw(t, "new address"),
		}
		newPaused := rapid.Bool().Draw(t, "new cluster.link.paused")

		for _, event.Name = range fsm.Link().Events() {
			f := firedLink{half: half, event: event, seen: seen}
			if event.Name == fsm.EventConfigChange {
				f.half.Config.Paused = newPaused
			}
			f.next, f.err = f.half.FireLink(event, seen)
			if !holds(&f) {
				t.Fatalf("the law does not hold for %+v with %+v\nbefore: %+v\nafter:  %+v\nerror: %v", event, seen, f.half, f.next, f.err)
			}
		}
	})
}
