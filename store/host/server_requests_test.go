package host_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// requestCounter counts requests.
type requestCounter struct{ requests atomic.Int64 }

func (c *requestCounter) Requested(context.Context, link.Operation)       { c.requests.Add(1) }
func (*requestCounter) Applied(context.Context, store.RecordKind, string) {}
func (*requestCounter) Conflicted(context.Context)                        {}

func TestTheHostsOwnCallsAreNoRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		counter := &requestCounter{}
		east, west := newCopying(t, func(east, west *copying) {
			withHookedTasks(east, west)
			west.options = func(o *store.Options) { o.Metrics = counter }
			east.options = west.options
		}, "topic.config.sync.include", "cleanup.policy,max.message.bytes,message.timestamp.type,message.timestamp.difference.max.ms")
		east.produce("t", 0, "a")
		west.createMirrors("t")
		counter.requests.Store(0)
		time.Sleep(time.Minute)

		steps := []struct {
			on   *copying
			verb link.Verb
			want link.MirrorStatus
		}{
			{west, link.Pause, link.MirrorPaused},
			{west, link.Resume, link.MirrorActive},
			{west, link.ReverseAndStart, link.MirrorStopped},
			{east, link.Failover, link.MirrorStopped},
			{west, link.TruncateAndRestore, link.MirrorActive},
			{west, link.Promote, link.MirrorStopped},
		}
		ctx, nothing := t.Context(), func() error { return nil }
		for _, step := range steps {
			_, err := step.on.host.Cluster().AlterMirror(asAdmin(ctx), "dr", "t", step.verb, nil)
			step.on.must(err)
			step.on.awaitStatus("t", step.want, time.Minute)
			time.Sleep(time.Minute)

			isTrimmed := false
			west.must(west.Expire(ctx, "t", func() error {
				isTrimmed = true
				return nil
			}))
			if !isTrimmed {
				t.Errorf("after %s, a topic with its own retention is not trimmed", step.verb)
			}
			west.must(west.Compact(ctx, "t", nothing))
			west.must(west.WriteTask(ctx, "t", nothing))
			west.must(west.Repair(ctx, "t", nothing))
			settle()
		}
		west.must(west.Delete(ctx, "t", nothing))

		if n := counter.requests.Load(); n != int64(len(steps)) {
			t.Errorf("%d requests are counted for %d verbs", n, len(steps))
		}
	})
}
