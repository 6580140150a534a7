package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"pgregory.net/rapid"
)

// wander takes random steps. Then the network heals, the group stops, and both halves must come to rest.
func (s *story) wander(t *rapid.T, deletes bool) {
	const settle, report = Class(0), ^Class(0)
	classes := []Class{Operator, Operator, Operator, HostDuty, HostDuty, HostDuty, Delivery, Delivery, Loss, Environment, Environment, settle, settle, report}
	reports := []fsm.Event{fsm.EventSynchronized, fsm.EventDrained, fsm.EventSourceBack, fsm.EventPartitionsAdded, fsm.EventSourceFailed}

	rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
	for range rapid.IntRange(20, 120).Draw(t, "steps") {
		switch class := classes[rng.IntN(len(classes))]; class {
		case settle:
			s.settle()
		case report:
			s.report(rng.IntN(2), reports[rng.IntN(len(reports))])
		default:
			events := slices.DeleteFunc(s.possible(), func(e Event) bool {
				kind, _, k := e.split()
				repeatsVerb := kind == evAgain && s.now.Mail[k].Kind == Command
				return e.Class() != class || repeatsVerb || deleting(e) && (!deletes || rng.IntN(4) != 0)
			})
			if len(events) > 0 {
				s.try(events[rng.IntN(len(events))])
			}
		}
	}

	s.now.Net, s.now.Group, s.now.Mail = true, false, [MaxMail]Message{}
	s.settle()
	for _, h := range s.now.Half {
		waitsForOperator := s.deleted && h.Verb == fsm.Restoring // from a topic that was deleted
		if fsm.Category(h.Status) == link.CategoryPending && !waitsForOperator || h.PeerWaits {
			s.fail("a half never comes to rest")
		}
	}
}

func TestLongStories(t *testing.T) {
	testsize.Soak(t, 5000)
	for name, policy := range map[string]fsm.Policy{"B": {}, "C": {MidReverseFailover: fsm.MidReverseChecked}, "strict": {Strict: true}} {
		for _, deletes := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/deletions=%t", name, deletes), rapid.MakeCheck(func(t *rapid.T) {
				for range testsize.Of(1, 4) {
					newStory(t, policy).wander(t, deletes)
				}
			}))
		}
	}
}

// From wherever two halves came to rest, what a plan tells the operators to do is accepted, what it waits for happens
// by itself, and the goal is reached.
func TestPlansAreCarriedOut(t *testing.T) {
	testsize.Soak(t, 5000)
	goals, done := fsm.Goals()[:4], map[fsm.Goal]bool{}
	rapid.Check(t, func(t *rapid.T) {
		for range 5 {
			s := newStory(t, fsm.Policy{})
			s.wander(t, rapid.Bool().Draw(t, "deletions"))
			goal := rapid.SampledFrom(goals).Draw(t, "goal")
			if s.carryOut(goal) {
				done[goal] = true
			}
		}
	})
	for _, goal := range goals {
		if !done[goal] {
			t.Errorf("no plan to %s was carried out", goal)
		}
	}
}

// carryOut follows the plan for a goal, and reports whether that had steps.
func (s *story) carryOut(goal fsm.Goal) bool {
	plan := func() ([]fsm.PlanStep, error) {
		return fsm.Plan(fsm.TopicPair{Local: s.now.Half[0], Peer: s.now.Half[1]}, goal, fsm.Conditions{AcceptLoss: true})
	}
	steps, err := plan()
	if err != nil && s.deleted {
		return false
	}
	if err != nil {
		s.fail(err.Error())
	}
	if s.now.Replaced != [2]bool{} { // a plan knows nothing of the ids of topics
		return false
	}

	for _, step := range steps {
		if step.Wait {
			continue
		}
		s.settle()

		// Unlike the operators of a Pair, a plan may delete the last topic.
		side, after := slices.Index([]fsm.Side{fsm.Local, fsm.Peer}, step.Side), s.now
		known := s.pair.command(&after, side, step.Event)
		v := s.pair.step(&after, side, fsm.MirrorEvent{Name: step.Event, Facts: known.Facts | fsm.NameMatches, Sequence: known.Sequence})
		if v.Verdict != fsm.Accept {
			s.fail(fmt.Sprintf("%s: %s (%s), in the plan %v", step, v.Verdict, v.Code, steps))
		}
		s.advance(event(evVerb, side, slices.Index(verbs[:], step.Event)), step.String(), &after)
	}

	s.settle()
	if left, err := plan(); err != nil || len(left) > 0 {
		s.fail(fmt.Sprintf("%s is not reached by %v: %v", goal, steps, err))
	}
	return len(steps) > 0
}
