package provision_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
)

// limited is a Provisioner whose creations of mirror topics share one limit, on all links and clusters.
type limited struct {
	*rig
	// left is how many creations may still be sent. The next request of any kind gets refusal.
	left, refusal int
	// broken is a source topic whose creation gets status 500.
	broken string
	// tried lists the source topics whose creation has passed the limit.
	tried []string
}

func newLimited(t *testing.T, shape string, refusal int) *limited {
	l := &limited{rig: newStory(t, shape).settle(), refusal: refusal}
	l.r = provision.New(func(ctx context.Context, _, method, path string, body []byte) (int, []byte, error) {
		if l.left == 0 {
			return l.refusal, []byte("<html>"), nil
		}
		if method == "POST" && strings.HasSuffix(path, "/mirrors") {
			source := link.DecodeCreateMirrorRequest(body).SourceTopicName
			l.left--
			l.tried = append(l.tried, source)
			if source == l.broken {
				return 500, []byte(`{"error_code":500,"message":"Internal Server Error"}`), nil
			}
		}
		status, answer := l.serve(ctx, method, path, body)
		return status, answer, nil
	})
	return l
}

// loop makes a pass for each link under one limit, several times. It returns the topics that were tried in each round.
func (l *limited) loop(rounds, limit int, links ...provision.Link) (tried []string) {
	for range rounds {
		l.left, l.tried = limit, nil
		for _, declared := range links {
			l.r.Apply(l.t.Context(), declared)
		}
		tried = append(tried, strings.Join(l.tried, ""))
	}
	return tried
}

func (l *limited) wantRounds(got []string, want ...string) {
	l.t.Helper()
	if !slices.Equal(got, want) {
		l.t.Fatalf("the rounds have tried %q, want %q", got, want)
	}
}

func letters(text string) []string { return strings.Split(text, "") }

func TestRejectedCreationsTakeTurnsUnderALimit(t *testing.T) {
	for _, refusal := range []int{429, 503} {
		t.Run(fmt.Sprint(refusal), func(t *testing.T) {
			l := newLimited(t, linktest.DestinationInitiated, refusal)
			l.half("west").Topics = letters("abcdez")
			l.w.CreateTopic("east", "z", 1)
			l.wantRounds(l.loop(4, 2, l.declared), "ab", "cd", "ez", "ab")
			l.w.Eventually("west", "z", link.MirrorActive)

			l.w.CreateTopic("east", "b", 1)
			l.half("west").Topics = letters("abcdeyz")
			l.wantRounds(l.loop(5, 2, l.declared), "yc", "de", "ab", "yc", "de")
			l.w.Eventually("west", "b", link.MirrorActive)
		})
	}
}

func TestTheRejectedCreationsOfOneHalfLeaveTheOtherItsTurn(t *testing.T) {
	l := newLimited(t, linktest.BidirectionalOutbound, 429)
	l.half("east").Topics, l.half("west").Topics = letters("abc"), letters("z")
	l.wantRounds(l.loop(2, 2, l.declared), "ab", "cz")
}

func TestACreationThatAlwaysFailsHoldsUpNoOther(t *testing.T) {
	l := newLimited(t, linktest.DestinationInitiated, 429)
	l.half("west").Topics, l.broken = letters("abc"), "b"
	l.wantRounds(l.loop(4, 100, l.declared), "ab", "b", "cab", "b")
}

func TestACreationThatMeetsTheLimitKeepsItsPlace(t *testing.T) {
	g := newStory(t, linktest.DestinationInitiated).settle()
	g.w.CreateTopic("east", "a", 1)
	g.half("west").Topics = letters("ab")
	g.intercept = func(_, method, _ string, next func() (int, []byte)) (int, []byte, error) {
		if method == "POST" {
			return 429, []byte("<html>"), nil
		}
		status, answer := next()
		return status, answer, nil
	}
	for range 2 {
		if waits := g.apply().Waits; len(waits) != 1 || waits[0].Topic != "a" {
			t.Fatalf("got %v, want one wait for a", waits)
		}
	}
}

func TestEachLinkGetsATurnUnderALimit(t *testing.T) {
	l := newLimited(t, linktest.DestinationInitiated, 429)
	var links []provision.Link
	for _, topics := range []string{"ab", "cd", "z"} {
		declared := declare(linktest.DestinationInitiated, "hunter1")
		declared.Name, declared.Halves[0].Topics = topics, letters(topics)
		links = append(links, declared)
	}
	l.wantRounds(l.loop(10, 2, links...), "ab", "ab", "cd", "cd", "ab", "cd", "z", "ab", "cd", "z")
}

func TestAPassThatYieldsKeepsItsWaitsAndCreatesNewTopics(t *testing.T) {
	l := newLimited(t, linktest.DestinationInitiated, 429)
	l.half("west").Topics = letters("a")
	other := declare(linktest.DestinationInitiated, "hunter1")
	other.Name = "other"
	l.wantRounds(l.loop(2, 1, l.declared, other), "a", "a")

	l.w.CreateTopic("east", "b", 1)
	l.half("west").Topics, l.left, l.tried = letters("ab"), 100, nil
	listed := l.r.DryRun().Apply(t.Context(), l.declared).Changes
	result := l.r.Apply(t.Context(), l.declared)
	l.wantRounds(l.tried, "b")
	if len(result.Waits) != 1 || result.Waits[0].Code != "rejected" || result.Waits[0].Topic != "a" || !slices.Equal(listed, result.Changes) {
		t.Errorf("the pass waits for %v, and has sent %q after the dry run %q", result.Waits, result.Changes, listed)
	}
	l.wantRounds(l.loop(2, 100, l.declared), "a", "a")
}

func TestAFailureIsForgotten(t *testing.T) {
	for name, forget := range map[string]func(*limited){
		"with its declaration": func(l *limited) { l.half("west").Topics = nil },
		"when the topic exists": func(l *limited) {
			l.w.CreateTopic("east", "a", 1)
			l.w.Mirror("west", "dr", "a")
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLimited(t, linktest.DestinationInitiated, 429)
			l.half("west").Topics = letters("a")
			l.wantRounds(l.loop(1, 1, l.declared), "a")
			forget(l)
			l.loop(1, 1, l.declared)

			if slices.Contains(l.w.Topics("west"), "a") {
				l.w.DeleteTopic("west", "a")
			}
			l.half("west").Topics = letters("ac")
			l.wantRounds(l.loop(1, 1, l.declared), "a")
		})
	}
}
