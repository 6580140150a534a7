package fsmtest_test

import (
	"bytes"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestGeneratorsDrawEveryKind(t *testing.T) {
	const draws = 600
	statuses, shown, verdicts, events := map[fsm.State]int{}, map[link.LinkState]int{}, map[fsm.Kind]int{}, map[fsm.Event]int{}
	for seed := range draws {
		s, half := fsmtest.MirrorStates().Example(seed), fsmtest.HalfStates().Example(seed)
		o := fsmtest.MirrorEvents(s).Example(draws + seed)
		e := fsm.DeriveMirrorEvent(o.Event, s, half, fsm.HalfConfig{Mode: link.ModeBidirectional}, o.Seen)
		_, v := fsm.StepMirror(s, e, fsm.SafePolicy())

		statuses[fsm.State(s.Status)]++
		shown[fsm.DisplayLink(half)]++
		verdicts[v.Verdict]++
		events[e.Name]++
	}

	for _, s := range fsm.Mirror().States() {
		if statuses[s] < draws/100 {
			t.Errorf("%s is in %d of %d draws: %v", s, statuses[s], draws, statuses)
		}
	}
	if len(events) != len(fsm.Mirror().Events()) || len(shown) != 4 {
		t.Errorf("the events are %v, and the states of links %v", events, shown)
	}
	if verdicts[fsm.Accept] < draws/3 || verdicts[fsm.Reject] < draws/20 || verdicts[fsm.Noop] < draws/20 {
		t.Errorf("the verdicts are %v", verdicts)
	}
}

// Most events come with an observation under which they can be accepted, but not all.
func TestAThirdOfTheEventsIsVaried(t *testing.T) {
	const draws = 900
	varied := 0
	for seed := range draws {
		seen := fsmtest.MirrorEvents(fsm.MirrorState{Status: link.MirrorActive}).Example(seed).Seen
		if !seen.CaughtUp || !seen.Synced || !seen.GroupsIdle || !seen.PrefixOfPeer || !seen.Peer.Answered || !seen.Peer.Readable {
			varied++
		}
	}
	// Eight of the 26 variations change one of those members.
	if want := draws / 3 * 8 / 26; varied < want*2/3 || varied > want*3/2 {
		t.Errorf("%d of %d events are varied, want about %d", varied, draws, want)
	}
}

// A saved corpus of a fuzzer keeps its meaning.
func TestHistoryOf(t *testing.T) {
	const want = "0 work, 1 work, 0 produce, 1 work lost-answer, 1 request failover lost-message, 1 link resume"
	if got := fsmtest.HistoryOf([]byte{0, 1, 88, 169, 239, 255}).String(); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if got := len(fsmtest.HistoryOf(make([]byte, 5000))); got != 1000 {
		t.Errorf("%d moves", got)
	}
}

func TestHistorySeedsHaveOnlyKnownMoves(t *testing.T) {
	const notFound = 255 // no seed has this move
	for _, seed := range fsmtest.HistorySeeds() {
		if i := bytes.IndexByte(seed, notFound); i >= 0 {
			t.Errorf("the move after %v is misspelt", fsmtest.HistoryOf(seed[:i]))
		}
	}
}
