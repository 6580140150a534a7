package host_test

import (
	"context"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// leadBy lets the leader of partition 0 have records beyond the high watermark. For store.UnknownOffset, it does not tell.
func (s *logServer) leadBy(records int64) {
	s.with(func() {
		s.distort = func(info *store.TopicInfo) error {
			info.LeaderEnds = []int64{info.EndOffsets[0] + records, info.EndOffsets[1]}
			if records == store.UnknownOffset {
				info.LeaderEnds[0] = store.UnknownOffset
			}
			return nil
		}
	})
}

const (
	unreplicated = "the leader of partition 0 of the source topic has acknowledged the records before offset 5"
	grown        = "has grown during its promotion"
)

// Below min.insync.replicas, Kafka acknowledges records with acks=1 but holds the high watermark back.
func TestPromotionBelowMinISR(t *testing.T) {
	for verb, waits := range map[link.Verb]link.MirrorStatus{link.Promote: link.MirrorPendingStopped, link.ReverseAndStart: link.MirrorPendingSynchronize} {
		bubbleRun(t, string(verb), func(t *testing.T) {
			east, west := mirroredLogs(t, nil)
			east.leadBy(2)
			time.Sleep(time.Minute)
			west.wantShown(link.MirrorActive, "")
			west.alterAndWait(verb)
			west.wantShown(waits, unreplicated)

			east.produce(0, "d=1", "e=1")
			east.leadBy(0)
			time.Sleep(time.Minute)
			west.wantShown(link.MirrorStopped, "")
			west.wantLog(0, 0, 5, "a=1", "b=1", "c=1", "d=1", "e=1")
			if strings.Contains(west.warnings(), grown) {
				t.Error("replicas that catch up count as a producer")
			}
		})
	}
}

func TestTheTargetOfAPromotion(t *testing.T) {
	bubbleRun(t, "is kept while a producer goes on", func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		east.leadBy(2)
		west.alterAndWait(link.Promote)
		east.produce(0, "d=1")
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorPendingStopped, unreplicated)

		east.produce(0, "e=1")
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorStopped, "")
		if n := strings.Count(west.warnings(), grown); n != 1 {
			t.Errorf("%d warnings of the producer: %s", n, west.warnings())
		}
	})
	bubbleRun(t, "is lowered when a new leader lacks the records", func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		east.leadBy(2)
		west.alterAndWait(link.Promote)
		east.leadBy(0)
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorStopped, "")
	})
	bubbleRun(t, "is the first known end", func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		east.leadBy(store.UnknownOffset)
		west.alterAndWait(link.Promote)
		west.wantShown(link.MirrorPendingStopped, "the offsets of partition 0 are unknown")
		east.leadBy(2)
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorPendingStopped, unreplicated)
	})
	bubbleRun(t, "is found again after a restart", func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		east.leadBy(2)
		west.alterAndWait(link.Promote)
		west.must(west.stop())
		west.run()
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorPendingStopped, unreplicated)
	})
	bubbleRun(t, "is no alarm if the replicas follow soon", func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		east.leadBy(1)
		_, err := west.cluster.AlterMirror(asAdmin(t.Context()), "dr", "t", link.Promote, nil)
		west.must(err)
		time.Sleep(2 * time.Second)
		west.wantShown(link.MirrorPendingStopped, "")
	})
}

func TestAPromotionWarnsOfAProducerWithoutTheEndsOfLeaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		late := []string{"d=late"}
		east, west := mirroredLogs(t, func(east, west *logServer) {
			west.Rechecks = true
			west.hook = func(_ context.Context, job *host.Job) error {
				if job.Duty.Kind == fsm.Drain {
					east.produce(0, late...)
					late = nil
				}
				return nil
			}
		})
		west.must(west.stop())
		east.produce(1, "x=1")
		west.alterAndWait(link.Promote)
		west.run()
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorStopped, "")
		if !strings.Contains(west.warnings(), grown) {
			t.Errorf("the log has no warning: %s", west.warnings())
		}
	})
}

func TestTimestampStartKeepsTransactionWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogServers(t, func(east, west *logServer) {
			west.opts.OffsetsAt = func(context.Context, *host.Job, time.Time) ([]int64, error) { return east.info().EndOffsets, nil }
		}, "mirror.start.offset.spec", "2100-01-01")
		east.produce(0, "old=1", "a=1", "b=1")
		east.with(func() { east.log(0).OpenFrom = 1 })
		west.mirrorAndSettle()

		east.produce(0, "c=1")
		east.with(func() { east.log(0).OpenFrom = 0 })
		west.alterAndWait(link.Promote)
		west.wantLog(0, 1, 4, "a=1", "b=1", "c=1")
	})
}

// promoteBesideOwnCleaner promotes a topic that has "k=old", on a data plane without a Copier. The source has deleted k. During
// each of the next calls of Drain, k gets a new value beyond the described ends, and the cleaner removes the earlier ones.
func promoteBesideOwnCleaner(t *testing.T, checksGaps bool, rewrites *atomic.Int64) (east, west *logServer) {
	east, west = newLogServers(t, func(east, west *logServer) {
		compactedFor(24*time.Hour)(east, west)
		west.opts.ChecksGaps = checksGaps
		west.Check = func(ctx context.Context, r *fakeplane.Round) error {
			if r.Job.Duty.Kind == fsm.Drain && rewrites.Add(-1) >= 0 {
				east.produce(0, "k=new")
				east.with(east.log(0).Compact)
				described := &r.Source.Partitions[0]
				described.Records = slices.DeleteFunc(slices.Clone(described.Records), func(r fakeplane.Record) bool { return r.Key == "k" })
			}
			return west.check(ctx, r)
		}
	})
	east.produce(0, "k=old")
	west.mirrorAndSettle()
	west.alterAndWait(link.Pause)
	east.produce(0, "k=")
	west.alterAndWait(link.Promote)
	return east, west
}

func TestAPromotionWithAnOwnPlaneKeepsNoDeletedKey(t *testing.T) {
	for name, checksGaps := range map[string]bool{"with CheckGap": true, "without CheckGap": false} {
		bubbleRun(t, name, func(t *testing.T) {
			var rewrites atomic.Int64
			rewrites.Store(1)
			_, west := promoteBesideOwnCleaner(t, checksGaps, &rewrites)
			west.wantShown(link.MirrorStopped, "")
			west.wantLog(0, 0, 3, "k=old", "k=new")
		})
		bubbleRun(t, name+", beside a producer", func(t *testing.T) {
			var rewrites atomic.Int64
			rewrites.Store(math.MaxInt64)
			_, west := promoteBesideOwnCleaner(t, checksGaps, &rewrites)
			west.wantShown(link.MirrorPendingStopped, "a deleted key could stay; stop its producers")

			rewrites.Store(0)
			time.Sleep(time.Minute)
			west.wantShown(link.MirrorStopped, "")
			if records := west.Snapshot("t").Partitions[0].Records; records[len(records)-1].Value != "new" {
				t.Errorf("the promoted topic has %+v", records)
			}
		})
	}
}
