package host

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/tasksync"
)

func TestEachKindOfDutyHasAMethod(t *testing.T) {
	for _, kind := range fsm.DutyKinds() {
		if methodFor(kind) == nil {
			t.Errorf("Run does not know %s", kind)
		}
	}
}

func TestUnknownKindOfDutyIsAnError(t *testing.T) {
	d := &duty{Duty: store.Duty{Duty: fsm.Duty{Kind: "compact"}}, host: &host{}, link: &store.Link{}}
	if _, err := d.doKind(t.Context(), &scheduler.Attempt{}); !errors.Is(err, errUnknownDuty) {
		t.Errorf("the error is %v", err)
	}
}

// Only the report of a reversal's drain waits for the other cluster, so only it leaves the lane of its duty.
func TestLaneOfADuty(t *testing.T) {
	for _, c := range []struct {
		kind   fsm.DutyKind
		verb   fsm.Underway
		isDone bool
		want   string
	}{
		{fsm.Drain, fsm.ReversingToStart, true, laneOfReversalReports},
		{fsm.Drain, fsm.ReversingToStart, false, string(fsm.Drain)},
		{fsm.Drain, fsm.Promoting, true, string(fsm.Drain)},
		{fsm.Synchronize, fsm.ReversingToStart, true, string(fsm.Drain)},
		{fsm.StopLocally, fsm.FailingOver, true, string(fsm.StopLocally)},
	} {
		d := &duty{Duty: store.Duty{Duty: fsm.Duty{Kind: c.kind}}, link: &store.Link{}}
		d.mirror.State.Verb = c.verb
		if c.isDone {
			d.unreported.Store(&fsm.MirrorEvent{})
		}
		if got := d.Describe().Lane; got != c.want {
			t.Errorf("%+v: the lane is %s", c, got)
		}
	}
}

// An idle compacted topic is checked four times within the retention of its tombstones.
func TestRecheckOfACompactedTopic(t *testing.T) {
	const long = 400 * holeCheckPeriod
	job := &Job{duty: &duty{observed: &observation{}}, checks: &checks{}}
	job.Mirror.Copy.Compacted, job.Mirror.Copy.TombstoneRetention = true, long
	if got := job.recheckAfter(); got != long/4 {
		t.Errorf("the next check is after %v, want %v", got, long/4)
	}
}

// Once only the report is left, producers may write to the topic, so nothing must copy records into it.
func TestAFetchStandsInOnlyForADrainThatHasYetToCopy(t *testing.T) {
	for _, kind := range []fsm.DutyKind{fsm.Drain, fsm.Synchronize, fsm.Fetch, fsm.StopLocally} {
		for _, unreported := range []*fsm.MirrorEvent{nil, {Name: fsm.EventDrained}} {
			d := &duty{Duty: store.Duty{Duty: fsm.Duty{Kind: kind}}, sync: &tasksync.Duty{}}
			d.unreported.Store(unreported)
			want := (kind == fsm.Drain || kind == fsm.Synchronize) && unreported == nil
			if got := d.StandIn() != nil; got != want {
				t.Errorf("%s with the unreported result %v has a stand-in: %t", kind, unreported, got)
			}
		}
	}
}
