package fsmtest_test

import (
	"bytes"
	"slices"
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

func TestMirrorStatesReachWhatVerbsLeaveBehind(t *testing.T) {
	drawn := map[string]int{}
	for seed := range 1000 {
		switch s := fsmtest.MirrorStates().Example(seed); {
		case s.Status == link.MirrorStopped:
			drawn[s.Cause.String()]++
		case s.Status == fsm.Absent && s.Sequence > 0:
			drawn["deleted with a number"]++
		case s.Status == link.MirrorFailed && s.Interrupted():
			drawn["interrupted"]++
		}
	}

	t.Log(drawn)
	for kind, least := range map[string]int{"reversed": 5, "link-deleted": 5, "deleted with a number": 5, "interrupted": 1} {
		if drawn[kind] < least {
			t.Errorf("%d of 1000 states are %s, want at least %d", drawn[kind], kind, least)
		}
	}
}

func TestHistoriesMakeLinksUnavailable(t *testing.T) {
	const draws = 100
	unavailable := 0
	for seed := range draws {
		halves := [2]fsm.HalfState{{Health: fsm.Healthy}, {Health: fsm.Healthy}}
		for _, m := range fsmtest.Histories().Example(seed) {
			if m.Kind == fsmtest.MoveLink {
				halves[m.At], _ = fsm.StepLink(halves[m.At], fsm.LinkEvent{Name: m.Event})
			}
			if fsm.DisplayLink(halves[m.At]) == link.LinkUnavailable {
				unavailable++
				break
			}
		}
	}

	t.Logf("%d of %d", unavailable, draws)
	if unavailable < draws/20 {
		t.Errorf("%d of %d histories make a link unavailable, want a twentieth", unavailable, draws)
	}
}

func TestOnlyTheChosenFaultLasts(t *testing.T) {
	for seed := range 10 {
		h := fsmtest.HistoriesWithLastingFault(fsmtest.FaultDead).Example(seed)
		i := slices.IndexFunc(h, func(m fsmtest.Move) bool { return m.Kind == fsmtest.MoveLastingFault })
		if i < 0 || h[i].Fault != fsmtest.FaultDead || slices.ContainsFunc(h[i+1:], func(m fsmtest.Move) bool { return m.At == h[i].At }) {
			t.Errorf("no cluster stays dead in %v", h)
		}
	}

	defer func() {
		if recover() == nil {
			t.Error("a crash is accepted as a lasting fault")
		}
	}()
	fsmtest.HistoriesWithLastingFault(fsmtest.FaultCrash).Example(0) // it has no test to fail, so it panics
}

func TestMovesAfterALastingFault(t *testing.T) {
	h := fsmtest.History{
		{Kind: fsmtest.MoveConfirmFence},
		{Kind: fsmtest.MoveWork},
		{At: 1, Kind: fsmtest.MoveConfirmFence},
		{At: 1, Kind: fsmtest.MoveWork},
		{At: 1, Kind: fsmtest.MoveLink, Event: fsm.EventProbeOK},
	}
	for fault, want := range map[fsmtest.Fault]string{
		fsmtest.FaultDead:        "1 confirm-fence, 1 work lost-message, 1 link probe-failed",
		fsmtest.FaultStuckFence:  "0 work, 1 confirm-fence, 1 work, 1 link probe-succeeded",
		fsmtest.FaultHalfDeleted: h.String(),
	} {
		if got := h.After(fsmtest.Move{Kind: fsmtest.MoveLastingFault, Fault: fault}).String(); got != want {
			t.Errorf("after %s: %s, want %s", fault, got, want)
		}
	}
}
