package host_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// compacting is a broker that notes up to which offset it has copied records into a compacted topic a.
type compacting struct {
	host.DataPlane
	broker      *broker
	compactedTo int64
}

func (b *broker) describeWithPolicy(ctx context.Context) store.TopicInfo {
	info, _ := b.Topic(ctx, "a")
	b.with(func() { info.Compacted = info.Exists && b.Named("a").Configs["cleanup.policy"] == "compact" })
	return info
}

func (p *compacting) Fetch(ctx context.Context, job *host.Job) error {
	b := p.broker
	r := b.Read(job, b.other.Logs)
	r.Mirror.Info.Compacted = b.describeWithPolicy(ctx).Compacted
	r.Source.Info.Compacted = b.other.describeWithPolicy(ctx).Compacted
	if err := r.CheckSource(ctx); err != nil {
		return err
	}

	ends, err := b.Copy(ctx, r)
	if err == nil && b.describeWithPolicy(ctx).Compacted {
		b.with(func() { p.compactedTo = ends[0] })
	}
	return err
}

func TestNoRecordIsCompactedThatTheSourceKeeps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newBrokers(t)
		west.createLink("dr", "east", "topic.config.sync.ms", "600000")
		west.createMirrors("a")
		east.setConfig("a", "cleanup.policy", "compact")
		east.produce("a", 12)
		plane := &compacting{DataPlane: west, broker: west}
		west.runWith(plane, west.options())
		time.Sleep(time.Minute)

		west.on(failing("remote configs", errNotAuthorized))
		east.setConfig("a", "cleanup.policy", "delete")
		east.produce("a", 20)
		time.Sleep(time.Minute)
		if m, err := west.cluster.FindMirror(t.Context(), "a"); err != nil || m.Reason.ErrorCode == "" {
			t.Errorf("the topic shows the reason %v, %v", m.Reason, err)
		}

		west.hook.Store(nil)
		time.Sleep(time.Minute)
		end := west.describeWithPolicy(t.Context()).EndOffsets[0]
		west.with(func() {
			if plane.compactedTo != 12 || end != 20 {
				t.Errorf("the log ends at %d and was compacted up to %d, want 20 and 12", end, plane.compactedTo)
			}
		})
	})
}

// uncompactedWith describes the source as not compacted, with this delete.retention.ms.
func uncompactedWith(retention time.Duration) func(east, west *logServer) {
	return func(east, west *logServer) {
		west.opts.ChecksGaps = true
		east.distort = func(source *store.TopicInfo) error {
			source.TombstoneRetention = retention
			return nil
		}
	}
}

func TestAGapShowsACompactionDuringAPause(t *testing.T) {
	for _, c := range []struct {
		name      string
		retention time.Duration
		cleans    bool
		status    link.MirrorStatus
		reason    string
	}{
		{"a long pause", 2 * time.Second, true, link.MirrorPendingStopped, "delete.retention.ms was 2000"},
		{"a short pause", time.Hour, true, link.MirrorStopped, ""},
		{"no gap", 2 * time.Second, false, link.MirrorStopped, ""},
		{"an unknown retention", 0, true, link.MirrorStopped, ""},
	} {
		bubbleRun(t, c.name, func(t *testing.T) {
			east, west := mirroredLogs(t, uncompactedWith(c.retention))
			west.alterAndWait(link.Pause)
			east.produce(0, "a=", "d=1")
			if c.cleans {
				east.with(east.log(0).Compact)
			}
			west.alterAndWait(link.Promote)
			west.wantShown(c.status, c.reason)
		})
	}
}

func TestOldGapsOfAnUncompactedSourceAreNoLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogServers(t, uncompactedWith(2*time.Second))
		east.produce(0, "a=1", "b=1", "c=1", "c=2", "c=3")
		east.with(east.log(0).Compact)
		west.with(func() {
			west.batch = 1
			west.hook = func(context.Context, *host.Job) error {
				time.Sleep(5 * time.Second)
				return nil
			}
		})
		west.mirrorAndSettle()
		time.Sleep(time.Minute)
		west.alterAndWait(link.Promote)
		west.wantShown(link.MirrorStopped, "")
		west.wantLog(0, 0, 5, "a=1", "b=1", "c=3")
	})
}

// The host can't know whether delete.retention.ms was shorter while it did not read the source.
func TestAGapFromAnUnwatchedTimeGetsAWarning(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name             string
		pause            time.Duration
		restarts, cleans bool
		warnings         int
	}{
		{"a pause", time.Minute, false, true, 1},
		{"a restart", 0, true, true, 1},
		{"no gap", time.Minute, false, false, 0},
	} {
		bubbleRun(t, c.name, func(t *testing.T) {
			east, west := mirroredLogs(t, uncompactedWith(time.Hour))
			west.alterAndWait(link.Pause)
			time.Sleep(c.pause)
			east.produce(0, "a=", "d=1")
			if c.cleans {
				east.with(east.log(0).Compact)
			}
			if c.restarts {
				west.must(west.stop())
				west.run()
			}
			west.alterAndWait(link.Resume)

			time.Sleep(2 * time.Minute)
			east.with(func() { // a gap that comes while the source is watched
				east.log(0).End++
			})
			east.produce(0, "e=1")
			west.alterAndWait(link.Promote)
			west.wantShown(link.MirrorStopped, "")
			west.wantWarnings("were not watched", c.warnings)
		})
	}
}
