package controlplane_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestHistories(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		if err := checkHistory(fsmtest.Histories().Draw(t, "history")); err != nil {
			t.Fatal(err)
		}
	})
}

func FuzzHistories(f *testing.F) {
	for _, seed := range fsmtest.HistorySeeds() {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := checkHistory(fsmtest.HistoryOf(data)); err != nil {
			t.Fatal(err)
		}
	})
}

// checkHistory checks the invariants after each move, and that all work ends once the faults do.
func checkHistory(history fsmtest.History) error {
	w, err := newWorld()
	if err != nil {
		return err
	}
	if err := w.playAll(history); err != nil {
		return err
	}
	return w.settle()
}

func (w *world) playAll(history fsmtest.History) error {
	for i, m := range history {
		if err := errors.Join(w.play(m), w.check()); err != nil {
			return fmt.Errorf("%w\nafter %v", err, history[:i+1])
		}
	}
	return nil
}

// check demands one writer that has every acknowledged record.
func (w *world) check() error {
	for _, s := range w.sides {
		if s == w.abandoned && (s.status() == link.MirrorActive || s.status() == link.MirrorPaused) {
			w.abandoned = nil
		}
		if s.stop != "" && s.status() == link.MirrorStopped {
			s.abandonSource()
		}
	}

	for _, s := range w.sides {
		if !fsm.Writable(s.status()) || s == w.abandoned {
			continue
		}
		if s.other != w.abandoned && (s.other.accepts || fsm.Writable(s.other.status())) {
			return fmt.Errorf("two writers: %s is %s, and %s accepts producers%s", s.ID, s.status(), s.other.ID, s.other.cause())
		}
		for _, record := range w.acknowledged {
			if _, has := slices.BinarySearch(s.log, record); !has {
				return fmt.Errorf("a lost record: %s is %s, but has not copied the acknowledged record %d", s.ID, s.status(), record)
			}
		}
	}
	return w.broken
}

// abandonSource ends a promotion or a failover: only the records that it has copied or owes are still promised.
func (s *side) abandonSource() {
	w := s.world
	copied := slices.DeleteFunc(slices.Clone(w.acknowledged[s.owed:]), func(record int) bool { return !slices.Contains(s.log, record) })
	w.acknowledged = append(w.acknowledged[:s.owed], copied...)
	w.abandoned, s.stop = s.other, ""
}

// cause explains why a topic that is not writable can have new records.
func (s *side) cause() string {
	if s.accepts && !fsm.Writable(s.status()) && !s.state().Unfenced {
		return "; its fence counts as done, but a broker has not confirmed it"
	}
	return ""
}

// roundOfWork lets both clusters work once, on a link that works.
func roundOfWork() fsmtest.History {
	var round fsmtest.History
	for at := range 2 {
		round = append(round,
			fsmtest.Move{At: at, Kind: fsmtest.MoveLink, Event: fsm.EventResumeLink},
			fsmtest.Move{At: at, Kind: fsmtest.MoveLink, Event: fsm.EventProbeOK},
			fsmtest.Move{At: at, Kind: fsmtest.MoveWork},
			fsmtest.Move{At: at, Kind: fsmtest.MoveConfirmFence})
	}
	return round
}

// settle works without faults until no verb is under way, and no other cluster waits for a message.
func (w *world) settle() error {
	isBusy := func(s *side) bool {
		return fsm.Category(s.status()) == link.CategoryPending || s.state().PeerWaits
	}

	for range 10 + w.produced {
		if !slices.ContainsFunc(w.sides[:], isBusy) {
			break
		}
		if err := w.playAll(roundOfWork()); err != nil {
			return fmt.Errorf("%w, when the faults had ended", err)
		}
	}

	east, west := w.sides[0], w.sides[1]
	if isBusy(east) || isBusy(west) || !fsm.Writable(east.status()) && !fsm.Writable(west.status()) {
		return fmt.Errorf("the work does not end: east is %s (%v), and west %s (%v)", east.status(), east.waits, west.status(), west.waits)
	}
	return nil
}

// The histories would show nothing if they rarely came to the end of a verb.
func TestHistoriesReachEveryVerb(t *testing.T) {
	count := func(histories []fsmtest.History) map[string]int {
		reached := map[string]int{}
		for _, history := range histories {
			w, err := newWorld()
			if err != nil {
				t.Fatal(err)
			}
			seen := map[string]bool{}
			for _, m := range history {
				s := w.sides[m.At]
				before := s.state()
				if err := w.play(m); err != nil {
					t.Fatal(err)
				}
				if after := s.status(); after != before.Status {
					seen[fmt.Sprint(before.Verb, " to ", after)] = true
				}
				seen["a record behind a slow fence"] = seen["a record behind a slow fence"] || m.Kind == fsmtest.MoveProduce && before.Unfenced && s.accepts
			}
			for what, was := range seen {
				if was {
					reached[what]++
				}
			}
		}
		return reached
	}

	var drawn, seeds []fsmtest.History
	for seed := range 100 {
		drawn = append(drawn, fsmtest.Histories().Example(seed))
	}
	for _, seed := range fsmtest.HistorySeeds() {
		seeds = append(seeds, fsmtest.HistoryOf(seed))
	}
	byDrawn, bySeeds := count(drawn), count(seeds)
	for what, least := range map[string]int{
		"reversing-to-start to STOPPED": 30, "reversing-to-pause to STOPPED": 5, "reversing-to-start to PAUSED": 2,
		"promoting to STOPPED": 5, "failing-over to STOPPED": 5, "restoring to ACTIVE": 10, "a record behind a slow fence": 30,
	} {
		if byDrawn[what] < least || bySeeds[what] == 0 {
			t.Errorf("%s: in %d of 100 histories and %d seeds, want at least %d and 1", what, byDrawn[what], bySeeds[what], least)
		}
	}
}
