package reconciler

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// moment is a resource that a release has stored, after an order, a write of the status or a call that changed something.
// Never change the files: users have the same bytes.
type moment struct {
	Resource struct {
		Link, Version string
		// Spec is the order, which was not in a list then.
		Spec   Order
		Status json.RawMessage
	}
	// World is the index of the simulator's snapshot.
	World int
	Apps  map[string]string
	// Dead is set if east does not answer.
	Dead bool
	// Answers has how that release went on "at once" and "after an hour", in the form of [site.describeEnd].
	Answers map[string]string

	snapshot json.RawMessage
}

// forEachMoment runs a subtest for each released resource.
func forEachMoment(t *testing.T, test func(*testing.T, moment)) {
	files, err := filepath.Glob("testdata/7bb8dc0a/*.json")
	if err != nil {
		t.Fatal(err)
	}

	count := 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		story := convert[struct {
			Moments []moment
			Worlds  []json.RawMessage
		}](t, json.RawMessage(text))

		for i, m := range story.Moments {
			count++
			if testsize.OmitsIfShort(count, 4) {
				continue
			}
			m.snapshot = story.Worlds[m.World]
			t.Run(fmt.Sprint(filepath.Base(file), "/", i), func(t *testing.T) { test(t, m) })
		}
	}
	if count != 123 {
		t.Errorf("the files have %d moments, want 123", count)
	}
}

func TestAReleasedStatusKeepsEachMember(t *testing.T) {
	forEachMoment(t, func(t *testing.T, m moment) {
		status := convert[Status](t, m.Resource.Status)
		if diff := cmp.Diff(convert[any](t, m.Resource.Status), convert[any](t, status)); diff != "" {
			t.Errorf("the status (-stored +encoded again):\n%s", diff)
		}
	})
}

func TestAStatusKeepsItsBytes(t *testing.T) {
	const order = `{"ticket":"K7QD-20270110T0518Z","do":"switch-over","from":"east","to":"west","topics":["a"],` +
		`"maxLag":15,"ignoreOffsets":true,"losses":{"a":4},"asIs":["b"]}`
	const text = `{"link":"dr","version":"7","spec":{"order":[` + order + `]},"status":{"ticket":"M2XA-anytime",` +
		`"done":"K7QD-20270110T0518Z","takenDigest":"4b99978cd16864a34e5b0c6165743fdc","checkpoint":"` +
		`H4sIAAAAAAAA/y2OTQvCMAyG/0vOFeo+WtlVGXjw4kFQkVK2bBZdO9rOCeJ/N9tsoTxJeJ/0Ay/0wTgLxZrBw9gaCgijidV95WgEDJ7GPqhZT9x4` +
		`1xGjDpGq6IhHnLnTb/XULWlyBqa1zqNyTRMwBiiiH3ARKTMt2PjTYMatfh8EP+5c6c/78tKSxaOug1q2LKEQse+xVh1p1lLIJMllxunQCNHOfT59` +
		`pTcV4fUKmjzA+PT8A4LPAbq3G4PKV2lCMpFmMhVSZN8f6oMFmgUBAAA="}}`

	r := convert[Resource](t, json.RawMessage(text))
	if again := convert[json.RawMessage](t, r); string(again) != text {
		t.Errorf("the resource is written as %s", again)
	}
	if !r.Status.hasTaken(r.Spec.Order[0]) || !r.Status.offersAnyTime() {
		t.Errorf("the order has the digest %s, or the ticket has a deadline", r.Spec.Order[0].digest())
	}
	if p, err := open(r.Status.Checkpoint); err != nil || p.Spec().MaxLag != 15 {
		t.Errorf("the checkpoint opens as %+v, %v", p, err)
	}

	deadline := time.Date(2027, 1, 10, 5, 18, 0, 0, time.UTC)
	if ticket := r.Status.Done; !isInTime(ticket, deadline) || isInTime(ticket, deadline.Add(time.Second)) {
		t.Errorf("the ticket %s does not end at %v", ticket, deadline)
	}
}

// The end has the last order, whether the ticket was used up, the alerts, the questions, the logs and the applications. So an
// order is taken once, a stored consent is not asked for again, and no other question is skipped.
func TestAReleasedResourceReachesItsEnd(t *testing.T) {
	forEachMoment(t, func(t *testing.T, m moment) {
		for when, delay := range map[string]time.Duration{"at once": 0, "after an hour": time.Hour} {
			t.Run(when, func(t *testing.T) {
				s := newReleasedSite(t, m)
				before := s.stored
				if delay > 0 {
					s.world.Advance(delay)
				}
				s.world.SetGroupActive("west", "stranger", false) // in one story, this consumer has held up a reversal
				s.run(1)
				s.wantFirstPassAfter(before)

				asked := s.agreeToEverything()
				s.world.Settle()
				s.run(1) // no order may be taken again
				if got, want := s.describeEnd(before.Status.Ticket, asked), m.Answers[when]; got != want {
					t.Errorf("got  %s\nwant %s\nThe status says %q", got, want, alerts(s.stored.Status))
				}
			})
		}
	})
}

// newReleasedSite returns the site of a moment, whose user has moved the order into the list.
func newReleasedSite(t *testing.T, m moment) *site {
	w := clustertest.NewT(t, "east", "west")
	w.Restore(m.snapshot)
	s := &site{t: t, world: w, api: resttest.Handler(w.World, nil), runsOn: maps.Clone(m.Apps)}
	r := m.Resource
	s.stored = Resource{Link: r.Link, Version: r.Version, Spec: specOf(r.Spec), Status: convert[Status](t, r.Status)}
	if m.Dead {
		s.away = "east"
	}
	return s
}

// wantFirstPassAfter checks that the first pass has taken an order with the ticket. Any other order must change neither the
// ticket nor the alerts.
func (s *site) wantFirstPassAfter(before Resource) {
	s.t.Helper()
	old, now := before.Status, s.stored.Status
	hasOrder := len(before.Spec.Order) > 0
	isSameTicket := idOf(now.Ticket) == old.Ticket
	if hasOrder && s.ordered().Ticket == old.Ticket {
		if isSameTicket || now.Taken.Ticket != old.Ticket {
			s.t.Errorf("the order has not used up its ticket: %+v", now)
		}
		return
	}

	if !isSameTicket {
		s.t.Errorf("the ticket %s has become %s without an order", old.Ticket, now.Ticket)
	}
	hasLostProblem := old.Problem != "" && now.Problem == ""
	hasSameAlerts := now.Refusal == old.Refusal && now.Warning == old.Warning && !hasLostProblem
	if hasOrder && !hasSameAlerts {
		s.t.Errorf("the status said %q, and now says %q", alerts(old), alerts(now))
	}
}

// agreeToEverything makes passes until no procedure is stored, and returns the questions that it has answered.
func (s *site) agreeToEverything() (asked map[string]bool) {
	asked = map[string]bool{}
	for range 60 {
		if running := s.stored.Status.Running; running != nil {
			s.agree(running.Waits, asked)
		}
		s.run(1)
		if !s.stored.Status.HasProcedure() {
			break
		}
	}
	return asked
}

// agree orders what the waits ask for, and notes their questions.
func (s *site) agree(waits []Wait, asked map[string]bool) {
	o := Order{Losses: map[string]int64{}}
	for _, w := range waits {
		question := strings.TrimSpace(string(w.Code) + " " + w.Topic)
		switch w.Code {
		case procedure.CodeLosesRecords:
			asked[fmt.Sprint(question, " ", w.Loss)] = true
			o.Do, o.Losses[w.Topic] = AcceptLoss, w.Loss
		case procedure.CodeNotRestored:
			asked[question] = true
			o.Do, o.AsIs = AcceptAsIs, append(o.AsIs, w.Topic)
		case procedure.CodeOutdated:
			asked[question] = true
			o = s.orderOfCheckpoint()
		}
	}
	if o.Do != "" {
		s.order(o)
	}
}

func (s *site) orderOfCheckpoint() Order {
	p, err := open(s.stored.Status.Checkpoint)
	if err != nil {
		s.t.Fatal(err)
	}
	spec := p.Spec()
	return Order{Do: Action(spec.Kind), From: spec.From, To: spec.To, Topics: spec.Topics, MaxLag: spec.MaxLag, IgnoreOffsets: spec.IgnoreOffsets}
}

// describeEnd has an empty list of harm, because [site.Start] fails the test for any.
func (s *site) describeEnd(firstTicket string, asked map[string]bool) string {
	status := s.stored.Status
	ended := "none"
	if r := status.Ended; r != nil {
		ended = fmt.Sprintf("%s %s %s given-up=%t", r.Kind, r.From, r.To, r.GivenUp)
	}

	text := fmt.Sprintf("done=%t ended=(%s) taken=%q same-ticket=%t problem=%t refusal=%t warning=%t asked=%v harm=[] ",
		!status.HasProcedure(), ended, status.Taken.Do, idOf(status.Ticket) == firstTicket,
		status.Problem != "", status.Refusal != "", status.Warning != "", asked)
	for _, cluster := range []string{"east", "west"} {
		for _, topic := range slices.Sorted(maps.Keys(s.runsOn)) {
			text += fmt.Sprintf("%s %s %s %v; ", cluster, topic, s.status(cluster, topic), s.world.EndOffsets(cluster, topic))
		}
	}
	return text + fmt.Sprint("applications ", s.runsOn)
}
