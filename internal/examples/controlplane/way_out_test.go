package controlplane_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestThereIsAWayOut(t *testing.T) {
	ways, taken := readWays(t), map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		situation, err := checkWayOut(ways, fsmtest.HistoriesWithLastingFault().Draw(t, "history"))
		if err != nil {
			t.Fatal(err)
		}
		taken[situation]++
	})
	t.Log(taken)
}

// The probes succeed in these histories, so only a stored reason lets an operator end the verb.
func TestAStalledVerbCanBeEnded(t *testing.T) {
	request := func(at int, verb fsm.Event) fsmtest.Move {
		return fsmtest.Move{At: at, Kind: fsmtest.MoveRequest, Event: verb}
	}
	lasting := func(at int, f fsmtest.Fault) fsmtest.Move {
		return fsmtest.Move{At: at, Kind: fsmtest.MoveLastingFault, Fault: f}
	}
	produce, work := fsmtest.Move{Kind: fsmtest.MoveProduce}, fsmtest.Move{At: 1, Kind: fsmtest.MoveWork}
	reverse, failover, restore := request(1, fsm.EventReverseAndStart), request(1, fsm.EventFailover), request(0, fsm.EventTruncateAndRestore)

	ways := readWays(t)
	for want, history := range map[string]fsmtest.History{
		"PENDING_SYNCHRONIZE, fence never confirmed":     {produce, reverse, lasting(0, fsmtest.FaultStuckFence)},
		"PENDING_SYNCHRONIZE, other half deleted":        {produce, reverse, lasting(0, fsmtest.FaultHalfDeleted)},
		"PENDING_SETUP_FOR_RESTORE, other half deleted":  {produce, failover, work, restore, lasting(1, fsmtest.FaultHalfDeleted)},
		"PENDING_SETUP_FOR_RESTORE, other topic deleted": {produce, failover, work, restore, lasting(1, fsmtest.FaultTopicDeleted)},
	} {
		if got, err := checkWayOut(ways, history); err != nil || got != want {
			t.Errorf("%s: the situation is %q, and the error %v", want, got, err)
		}
	}
}

func TestARepeatedRestoreKeepsTheRecordsSinceItsWithdrawal(t *testing.T) {
	request := func(at int, verb fsm.Event) fsmtest.Move {
		return fsmtest.Move{At: at, Kind: fsmtest.MoveRequest, Event: verb}
	}
	withdrawal := fsmtest.History{
		request(1, fsm.EventFailover),
		{At: 1, Kind: fsmtest.MoveWork},
		request(0, fsm.EventTruncateAndRestore),
		{Kind: fsmtest.MoveLink, Event: fsm.EventProbeFailed},
		request(0, fsm.EventFailover),
		{Kind: fsmtest.MoveWork},
	}
	for records, want := range []error{nil, &fsm.TransitionError{Code: "written-again"}} {
		w, err := newWorld()
		if err == nil {
			err = w.playAll(slices.Concat(withdrawal, slices.Repeat(fsmtest.History{{Kind: fsmtest.MoveProduce}}, records)))
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := w.sides[0].request(link.TruncateAndRestore); !errors.Is(err, want) {
			t.Errorf("after %d new records the restore has the error %v, want %v", records, err, want)
		}
	}
}

func TestReversalWaitsIfItsFencedSourceLosesItsHalf(t *testing.T) {
	for _, status := range []link.MirrorStatus{link.MirrorPendingSynchronize, link.MirrorPendingStopped} {
		t.Run(string(status), func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			w, err := newWorld()
			must(err)
			west := w.sides[1]
			must(west.request(link.ReverseAndStart))
			for _, m := range slices.Repeat(roundOfWork(), 10) {
				if west.status() == status && west.state().PeerFenced {
					break
				}
				must(w.play(m))
			}

			must(w.play(fsmtest.Move{Kind: fsmtest.MoveLastingFault, Fault: fsmtest.FaultHalfDeleted}))
			must(w.rest())
			if s := west.state(); s.Status != link.MirrorPendingSynchronize || s.Transition != link.TaskRemoteLinkNotFound {
				t.Errorf("the topic is %s with the reason %q, want it to wait for the half", s.Status, s.Transition)
			}
		})
	}
}

// way is a row of the table "Ways out".
type way struct {
	requests      []string
	leavesRecords bool
}

var faultNames = map[fsmtest.Fault]string{
	fsmtest.FaultDead: "other cluster dead", fsmtest.FaultHalfDeleted: "other half deleted",
	fsmtest.FaultTopicDeleted: "other topic deleted", fsmtest.FaultStuckFence: "fence never confirmed",
}

// readWays reads the table from the manual, by status and fault.
func readWays(t *testing.T) map[string]way {
	page, err := os.ReadFile("../../../fsm/STATES.md")
	if err != nil {
		t.Fatal(err)
	}

	ways := map[string]way{}
	for line := range strings.Lines(string(page)) {
		if cells := strings.Split(strings.Trim(line, "| \n"), " | "); len(cells) == 4 && strings.HasPrefix(cells[0], "PENDING_") {
			ways[cells[0]+", "+cells[1]] = way{strings.Split(cells[2], ", then "), strings.Contains(cells[3], "records left behind")}
		}
	}
	for _, fault := range faultNames { // the text above the table
		ways["ACTIVE, "+fault] = way{[]string{"failover"}, true}
		ways["PAUSED, "+fault] = way{[]string{"failover"}, true}
	}
	return ways
}

// checkWayOut plays a history with a lasting fault, and then does what the table says. It returns the row that it used.
func checkWayOut(ways map[string]way, history fsmtest.History) (situation string, _ error) {
	w, err := newWorld()
	if err != nil {
		return "", err
	}
	if err := w.playAll(history); err != nil {
		return "", err
	}
	if err := w.rest(); err != nil || w.writer() != nil {
		return "no request", err
	}

	s := w.sides[1-w.lasting.At]
	situation = s.situation()
	row, own, acknowledged := ways[situation], slices.Clone(s.log), slices.Clone(w.acknowledged)
	for _, request := range row.requests {
		if err := s.follow(request); err != nil {
			return situation, fmt.Errorf("no way out of %s: %w", situation, err)
		}
		if err := w.rest(); err != nil {
			return situation, err
		}
	}

	writer := w.writer()
	switch {
	case writer == nil:
		return situation, fmt.Errorf("no way out of %s: after %q the topic is %s (%v)", situation, row.requests, s.status(), s.waits)
	case slices.ContainsFunc(own, s.lacks), !row.leavesRecords && slices.ContainsFunc(acknowledged, writer.lacks):
		return situation, fmt.Errorf("a lost record on the way out of %s: %s had %v, %v were acknowledged, and %s has %v", situation, s.ID, own, acknowledged, writer.ID, writer.log)
	}
	return situation, nil
}

func (s *side) lacks(record int) bool { return !slices.Contains(s.log, record) }

// rest works under the lasting fault, for long enough to copy every record.
func (w *world) rest() error {
	return w.playAll(slices.Repeat(roundOfWork().After(w.lasting), 10+w.produced))
}

// writer returns the surviving cluster if its topic is writable. If only a fence is stuck, the other one will do.
func (w *world) writer() *side {
	switch hit := w.sides[w.lasting.At]; {
	case fsm.Writable(hit.other.status()):
		return hit.other
	case fsm.Writable(hit.status()) && w.lasting.Fault == fsmtest.FaultStuckFence:
		return hit
	}
	return nil
}

// situation returns the first two cells of the row for the surviving cluster.
func (s *side) situation() string {
	status := string(s.status())
	if s.status() == link.MirrorPendingStopped {
		verbs := map[fsm.Underway]string{fsm.Promoting: "promotion", fsm.FailingOver: "failover"}
		status += " (" + cmp.Or(verbs[s.state().Verb], "reversal") + ")"
	}
	return status + ", " + faultNames[s.world.lasting.Fault]
}

// follow makes a request of the table.
func (s *side) follow(request string) error {
	if verb, isThere := strings.CutSuffix(request, " on the other cluster"); isThere {
		return s.other.follow(verb)
	}

	switch request {
	case "none needed", "wait":
		return nil
	case "delete the link with force":
		s.owed = 0
		s.abandonSource()
		return s.Worker.DeleteLink(context.Background(), dr, true)
	}

	err := s.request(link.Verb(request))
	if err != nil && s.state().Transition == "" {
		return fmt.Errorf("%w; the topic shows no reason why it waits: report fsm.EventStalled", err)
	}
	return err
}

// suffer begins a lasting fault, and gives up the promises that the fault itself breaks. The later moves of the history
// show that a cluster is dead, or a fence stuck.
func (s *side) suffer(fault fsmtest.Fault) error {
	w := s.world
	switch fault {
	case fsmtest.FaultHalfDeleted: // force makes a second writer
		if !fsm.Writable(s.status()) {
			w.abandoned, s.stop = s, ""
		} else if s.other.status() == link.MirrorPendingMirror {
			w.abandoned = s.other
		}
		return s.Worker.DeleteLink(context.Background(), dr, true)
	case fsmtest.FaultTopicDeleted:
		w.acknowledged = slices.DeleteFunc(w.acknowledged, s.other.lacks)
		s.log, s.accepts, s.stop, s.other.owed = nil, false, "", 0
		_, err := s.Worker.Fire(context.Background(), dr, orders, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, fsm.Observation{})
		return err
	}
	return nil
}
