package controlplane_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func (o operator) row() fsm.Topic {
	row, err := o.DB.LoadTopic(o.t.Context(), orders)
	o.must(err)
	return row
}

func (o operator) records() []map[int64]string {
	partitions, err := o.Broker.Read(o.t.Context(), orders)
	o.must(err)
	return partitions
}

// fill writes some records to each partition.
func (o operator) fill(records int) {
	for p := range o.records() {
		for i := range records {
			o.must(o.Produce(o.t.Context(), orders, p, "key", fmt.Sprint(o.ID, i)))
		}
	}
}

// trim lets retention move the start of each partition.
func (o operator) trim(starts ...int64) {
	for p, start := range starts {
		o.must(o.Broker.DeleteRecords(o.t.Context(), o.row(), p, start))
	}
}

func (o operator) work() error { return o.Worker.Work(o.t.Context(), orders) }

// reach requests a verb, and works just until the topic has a status. So a restored topic has not fetched yet.
func (o operator) reach(verb link.Verb, want link.MirrorStatus, others ...operator) {
	o.t.Helper()
	o.must(requestAt(o.Cluster, dr, orders, verb))
	for i := 0; o.row().State.Status != want || o.row().State.PeerWaits; i++ {
		waits := o.work()
		for _, other := range others {
			waits = errors.Join(waits, other.work())
		}
		if i == 30 {
			o.t.Fatalf("%s does not end on %s: %v", verb, o.ID, waits)
		}
	}
}

// wantRange demands no loss, and that each partition has exactly the offsets from its start to before the end.
func (o operator) wantRange(starts []int64, end int64) {
	o.t.Helper()
	for p, values := range o.records() {
		got := slices.Sorted(maps.Keys(values))
		if int64(len(got)) != end-starts[p] || got[0] != starts[p] || got[len(got)-1] != end-1 {
			o.t.Fatalf("partition %d of %s has the offsets %v, want %d to %d", p, o.ID, got, starts[p], end-1)
		}
	}
	if loss := o.row().Loss; loss != "" {
		o.t.Fatalf("%s shows the loss %q, want none", o.ID, loss)
	}
}

// West dies just after east was restored, so east never fetches.
func TestARestoreKeepsTheRecordsBeforeItsCut(t *testing.T) {
	east, west := sourceAndMirror(t)
	east.fill(99)
	west.must(west.work())
	east.trim(10)
	west.trim(10)
	east.fill(3)
	west.reach(link.Failover, link.MirrorStopped)
	east.reach(link.TruncateAndRestore, link.MirrorActive)

	west.must(west.Broker.Deny(t.Context(), dr, orders))
	east.reach(link.Failover, link.MirrorStopped)
	east.wantRange([]int64{10}, 100)
}

func TestTwoFailbacksOfAnAgedTopic(t *testing.T) {
	eastServer, westServer := newServers()
	east, west := operator{eastServer, t}, operator{westServer, t}
	east.must(east.CreateTopic(t.Context(), orders, 4))
	west.mirror(dr, east)

	for _, c := range []struct {
		cut                    int64
		eastStarts, westStarts []int64
	}{
		{80, []int64{11, 10, 10, 79}, []int64{10, 10, 30, 0}},
		{180, []int64{90, 120, 179, 100}, []int64{110, 119, 179, 100}},
	} {
		east.fill(80)
		west.must(west.work())
		east.trim(c.eastStarts...)
		west.trim(c.westStarts...)
		east.fill(3) // never copied

		west.reach(link.Failover, link.MirrorStopped)
		west.fill(20)
		east.reach(link.TruncateAndRestore, link.MirrorActive)
		east.wantRange(c.eastStarts, c.cut)
		east.must(east.work())
		east.wantRange(c.eastStarts, c.cut+20)

		east.reach(link.ReverseAndStart, link.MirrorStopped, west)
		west.must(west.work())
		east.wantRange(c.eastStarts, c.cut+20)
		west.wantRange(c.westStarts, c.cut+20)
		if got := east.records()[0][c.cut]; got != "west0" {
			t.Errorf("east has %q at the cut, want the first record of west", got)
		}
	}
}

// restoredWithAGap returns a restored topic on east that has lost offset 2, because west starts beyond the cut.
func restoredWithAGap(t *testing.T) (east, west operator) {
	east, west = sourceAndMirror(t)
	east.produce("b")
	west.must(west.work())
	east.trim(1)
	west.finish(link.Failover)
	west.produce("expired", "c")
	west.trim(3)

	east.reach(link.TruncateAndRestore, link.MirrorActive)
	if err := east.work(); err == nil || east.row().Loss != link.LossProved {
		t.Fatalf("Work returns %v and stores the loss %q, want a proved loss", err, east.row().Loss)
	}
	east.must(east.work())
	return east, west
}

func TestASourceThatStartsBeyondTheCutNeedsANewMirrorTopic(t *testing.T) {
	east, west := restoredWithAGap(t)
	_, err := east.Worker.Fire(t.Context(), dr, orders, fsm.MirrorEvent{Name: fsm.EventAcceptLoss}, fsm.Observation{})
	east.must(err)
	if err := requestAt(east.Cluster, dr, orders, link.ReverseAndStart); !errors.Is(err, fsm.ErrRejected) {
		t.Fatalf("the reversal has the error %v, want a rejection", err)
	}

	east.must(east.Worker.DeleteTopic(t.Context(), orders))
	east.mirror(dr, west)
	east.reach(link.ReverseAndStart, link.MirrorStopped, west)
	east.want(link.MirrorStopped, map[int64]string{3: "c"})
}

func TestANewMirrorTopicGetsTheRecordsThatARestoreWouldLack(t *testing.T) {
	east, west := sourceAndMirror(t)
	east.produce("b")
	west.must(west.work())
	east.trim(1)
	west.finish(link.Failover)

	east.must(east.Worker.DeleteTopic(t.Context(), orders))
	east.mirror(dr, west)
	east.reach(link.ReverseAndStart, link.MirrorStopped, west)
	east.want(link.MirrorStopped, map[int64]string{0: "a", 1: "b"})
}

func TestARestoreKeepsAPartitionWithTheGapOfALoss(t *testing.T) {
	east, west := restoredWithAGap(t)
	east.finish(link.Failover)
	west.finish(link.TruncateAndRestore)
	west.finish(link.Failover)

	east.finish(link.TruncateAndRestore)
	east.want(link.MirrorActive, map[int64]string{1: "b", 3: "c"})
}
