package controlplane_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestThereIsAWayOut(t *testing.T) {
	taken := map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		situation, err := checkWayOut(fsmtest.HistoriesWithLastingFault().Draw(t, "history"))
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

	for want, history := range map[string]fsmtest.History{
		"PENDING_SYNCHRONIZE, fence never confirmed":     {produce, reverse, lasting(0, fsmtest.FaultStuckFence)},
		"PENDING_SYNCHRONIZE, other half deleted":        {produce, reverse, lasting(0, fsmtest.FaultHalfDeleted)},
		"PENDING_SETUP_FOR_RESTORE, other half deleted":  {produce, failover, work, restore, lasting(1, fsmtest.FaultHalfDeleted)},
		"PENDING_SETUP_FOR_RESTORE, other topic deleted": {produce, failover, work, restore, lasting(1, fsmtest.FaultTopicDeleted)},
	} {
		if got, err := checkWayOut(history); err != nil || got != want {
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
	requests      string
	leavesRecords bool
}

var faultNames = map[fsmtest.Fault]string{
	fsmtest.FaultDead: "other cluster dead", fsmtest.FaultHalfDeleted: "other half deleted",
	fsmtest.FaultTopicDeleted: "other topic deleted", fsmtest.FaultStuckFence: "fence never confirmed",
}

// ways is the table "Ways out" of fsm/STATES.md, by status and fault.
var ways = map[string]way{
	"PENDING_MIRROR, fence never confirmed":              {"pause on the other cluster", false},
	"PENDING_MIRROR, other cluster dead":                 {"delete the link with force", true},
	"PENDING_MIRROR, other half deleted":                 {"none needed", false},
	"PENDING_MIRROR, other topic deleted":                {"none needed", false},
	"PENDING_RESTORE, fence never confirmed":             {"none needed", false},
	"PENDING_RESTORE, other cluster dead":                {"wait, then failover", true},
	"PENDING_RESTORE, other half deleted":                {"wait, then failover", true},
	"PENDING_RESTORE, other topic deleted":               {"wait, then failover", false},
	"PENDING_SETUP_FOR_RESTORE, fence never confirmed":   {"none needed", false},
	"PENDING_SETUP_FOR_RESTORE, other cluster dead":      {"failover", true},
	"PENDING_SETUP_FOR_RESTORE, other half deleted":      {"failover", true},
	"PENDING_SETUP_FOR_RESTORE, other topic deleted":     {"failover", false},
	"PENDING_STOPPED (failover), fence never confirmed":  {"none needed", false},
	"PENDING_STOPPED (failover), other cluster dead":     {"none needed", false},
	"PENDING_STOPPED (failover), other half deleted":     {"none needed", false},
	"PENDING_STOPPED (failover), other topic deleted":    {"none needed", false},
	"PENDING_STOPPED (promotion), fence never confirmed": {"none needed", false},
	"PENDING_STOPPED (promotion), other cluster dead":    {"failover", true},
	"PENDING_STOPPED (promotion), other half deleted":    {"failover", true},
	"PENDING_STOPPED (promotion), other topic deleted":   {"failover", false},
	"PENDING_STOPPED (reversal), fence never confirmed":  {"none needed", false},
	"PENDING_STOPPED (reversal), other cluster dead":     {"pause, then failover", true},
	"PENDING_STOPPED (reversal), other half deleted":     {"pause, then failover", true},
	"PENDING_STOPPED (reversal), other topic deleted":    {"pause, then failover", false},
	"PENDING_SYNCHRONIZE, fence never confirmed":         {"pause", false},
	"PENDING_SYNCHRONIZE, other cluster dead":            {"pause, then failover", true},
	"PENDING_SYNCHRONIZE, other half deleted":            {"pause, then failover", true},
	"PENDING_SYNCHRONIZE, other topic deleted":           {"pause, then failover", false},

	"ACTIVE, other cluster dead":    {"failover", true},
	"ACTIVE, other half deleted":    {"failover", true},
	"ACTIVE, other topic deleted":   {"failover", true},
	"ACTIVE, fence never confirmed": {"failover", true},

	"PAUSED, other cluster dead":    {"failover", true},
	"PAUSED, other half deleted":    {"failover", true},
	"PAUSED, other topic deleted":   {"failover", true},
	"PAUSED, fence never confirmed": {"failover", true},
}

// checkWayOut plays a history with a lasting fault, and then does what the table says. It returns the row that it used.
func checkWayOut(history fsmtest.History) (situation string, _ error) {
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
	for request := range strings.SplitSeq(row.requests, ", then ") {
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
		s.accepts, s.stop, s.other.owed = false, "", 0
		return s.Worker.DeleteTopic(context.Background(), orders)
	}
	return nil
}
