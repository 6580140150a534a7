package hosttest

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestDrawnNamesDifferAndAreValid(t *testing.T) {
	r, seen := rand.New(rand.NewPCG(1, 1)), map[string]bool{}
	for i := range 60 {
		name := drawName(r, "t", i, link.MaxTopicLength)
		if err := link.CheckTopic(name); err != nil || seen[name] {
			t.Errorf("name %d, %s, is invalid or not new: %v", i, name, err)
		}
		seen[name] = true

		if i%6 == 4 && strings.HasSuffix(name, ".4") || i%6 == 5 && len(name) != link.MaxTopicLength {
			t.Errorf("name %d, %s, is too short", i, name)
		}
	}
}

func TestEveryVerbMeetsEveryConditionAndFollowsEveryVerb(t *testing.T) {
	type meeting struct {
		verb      link.Verb
		condition condition
	}
	meetings, sequences := map[meeting]bool{}, map[[2]link.Verb]bool{}
	for _, p := range drawPlans(rand.New(rand.NewPCG(1, 1))) {
		for i, r := range p.rounds {
			meetings[meeting{r.verb, r.condition}] = true
			if i > 0 {
				sequences[[2]link.Verb{p.rounds[i-1].verb, r.verb}] = true
			}
		}
	}
	if len(meetings) != len(endingVerbs)*int(unfetched+1) || len(sequences) != len(endingVerbs)*len(endingVerbs) {
		t.Errorf("the verbs meet the conditions %v, and follow each other as %v", meetings, sequences)
	}
}

func TestBothServersMustOfferAnInterface(t *testing.T) {
	type trimming struct{ Trimmer }
	with, without := &topic{side: &side{server: trimming{}}}, &topic{side: &side{server: struct{ Server }{}}}
	for _, c := range []struct {
		east, west *topic
		want       error
	}{{with, with, nil}, {with, without, errNotOffered}, {without, with, errNotOffered}} {
		if err := offers[Trimmer](&pair{east: c.east, west: c.west}, "Trimmer"); !errors.Is(err, c.want) {
			t.Errorf("the result is %v, want %v", err, c.want)
		}
	}
}

// A server that has failed a check may also fail to stop. That would only hide the cause.
func TestAFailedStopIsReportedOnlyIfNothingElseWas(t *testing.T) {
	stuck := errors.New("stuck")
	stop := func() error { return stuck }
	for s, want := range map[*session]error{
		{stop: stop}: stuck, {stop: stop, failed: true}: nil, {stop: stop, err: errors.New("no port")}: nil, {}: nil,
	} {
		if err := s.close(); !errors.Is(err, want) {
			t.Errorf("the result is %v, want %v", err, want)
		}
	}
}
