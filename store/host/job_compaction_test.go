package host_test

import (
	"context"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/bubble"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// compacting is a broker that notes up to which offset it has copied records into a compacted topic a.
type compacting struct {
	*broker
	compactedTo int64
}

func (b *broker) describeWithPolicy(ctx context.Context) store.TopicInfo {
	info, _ := b.Topic(ctx, "a")
	b.with(func() { info.Compacted = info.Exists && b.Named("a").Configs["cleanup.policy"] == "compact" })
	return info
}

func (b *compacting) Fetch(ctx context.Context, job *host.Job) error {
	r := b.Read(job, b.other.Logs)
	r.Mirror.Info.Compacted = b.describeWithPolicy(ctx).Compacted
	r.Source.Info.Compacted = b.other.describeWithPolicy(ctx).Compacted
	if err := r.CheckSource(ctx); err != nil {
		return err
	}

	ends, err := b.Copy(ctx, r)
	if err == nil && b.describeWithPolicy(ctx).Compacted {
		b.with(func() { b.compactedTo = ends[0] })
	}
	return err
}

func TestNoRecordIsCompactedThatTheSourceKeeps(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		east, west := newBrokers(t)
		west.link("topic.config.sync.ms", "600000")
		west.mirror("a")
		east.setConfig("a", "cleanup.policy", "compact")
		east.produce("a", 12)
		plane := &compacting{broker: west}
		startRun(t, west.cluster, plane, west.options())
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
