package host_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func TestWaitingForItsTurnIsNoStall(t *testing.T) {
	t.Parallel()
	for name, slowDown := range map[string]func(_, west *copying){
		"a slow line": func(_, west *copying) { west.line.bytesPerSecond, west.line.delay = 16*kB, 70*time.Millisecond },
		"a slow log": func(_, west *copying) {
			west.setHook(func(ctx context.Context, method, _ string) error {
				return wait(ctx, map[string]time.Duration{"Append": 2500 * time.Millisecond}[method])
			})
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newCopying(t, slowDown, "replica.fetch.response.max.bytes", "50000")
			for p := range 40 {
				east.fill("t", p, 2, 40*kB)
			}
			west.createMirrors("t")
			for i := 0; i < 50 && !t.Failed(); i++ {
				time.Sleep(5 * time.Second)
				west.wantShown("", -1, true)
			}
			west.awaitEnd("t", 39, 2, 0)
		})
	}
}

func TestAPartitionThatTheSourceSkipsIsStuckBesideABacklog(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) {
			west.line.delay = time.Second
			west.line.onRead = func(_ context.Context, r host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				answer, err := next()
				answer.Chunks = slices.DeleteFunc(answer.Chunks, func(c host.Chunk) bool { return r.Spans[c.Span].Partition == 0 })
				return answer, err
			}
		}, "replica.fetch.max.bytes", "100")
		for p := range 3 {
			east.fill("t", p, 200, 100)
		}
		west.createMirrors("t")
		time.Sleep(75 * time.Second)
		west.wantShown("UNKNOWN partition 0 has a lag and stays", 200, false)
	})
}

func TestAReversalBehindABacklogCanBeGivenUp(t *testing.T) {
	for _, pauses := range []bool{true, false} {
		bubbleRun(t, fmt.Sprint("pauses=", pauses), func(t *testing.T) {
			east, west := newCopying(t, func(_, west *copying) { west.line.delay = 500 * time.Millisecond }, "replica.fetch.max.bytes", "100")
			east.fill("t", 0, 300, 100)
			west.createMirrors("t")
			time.Sleep(5 * time.Second)
			west.alter(link.ReverseAndStart, "t")
			time.Sleep(58 * time.Second)
			if _, err := west.host.Cluster().AlterMirror(t.Context(), "dr", "t", link.Pause, nil); !errors.Is(err, fsm.ErrRejected) {
				t.Fatalf("an early pause has the error %v", err)
			}

			time.Sleep(12 * time.Second)
			west.wantReason("t", "read-only for more than a minute")
			if pauses {
				west.alter(link.Pause, "t")
				east.await("the source takes writes", 5*time.Second, func() bool { return east.tryProduce("t", 0, "x") == nil })
				return
			}

			shown := west.mirror("t").Revision
			time.Sleep(time.Minute)
			if m := west.mirror("t"); m.Revision != shown || west.health() == nil {
				t.Errorf("the topic was stored again, with the reason %v, or is healthy", m.Reason)
			}
			west.awaitStatus("t", link.MirrorStopped, 40*time.Second)
			west.awaitEnd("t", 0, 300, 0)
		})
	}
}

func TestAPromotionEndsBesideAProducerOnASlowLine(t *testing.T) {
	for name, c := range map[string]struct{ describe, read time.Duration }{
		"descriptions": {6 * time.Second, 70 * time.Millisecond},
		"reads":        {0, 8 * time.Second},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, func(_, west *copying) { west.line.slowDown(c.describe, 0, c.read) })
			go func() {
				for wait(t.Context(), 500*time.Millisecond) == nil && east.tryProduce("t", 0, "x") == nil {
				}
			}()
			time.Sleep(time.Minute)

			acknowledged := east.end("t", 0)
			west.alter(link.Promote, "t")
			west.awaitStatus("t", link.MirrorStopped, time.Minute)
			if got := west.end("t", 0); got < acknowledged {
				t.Errorf("the topic has %d of %d records", got, acknowledged)
			}
		})
	}
}

// slowDown delays the answers. A description needs the time perTopic for each of its topics too.
func (l *line) slowDown(describe, perTopic, read time.Duration) {
	l.onDescribe = func(ctx context.Context, r host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
		answer, err := next()
		return answer, cmp.Or(err, wait(ctx, describe+perTopic*time.Duration(len(r.Topics))))
	}
	l.onRead = func(ctx context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
		answer, err := next()
		return answer, cmp.Or(err, wait(ctx, read))
	}
}

func TestASourceThatIsSlowForEachTopicGetsSmallerDescriptions(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.line.slowDown(0, time.Second, 0) })
		topics := numberedTopics("t", 50)
		for _, topic := range topics {
			east.produce(topic, 0, "a")
		}
		west.createMirrors(topics...)
		time.Sleep(10 * time.Minute)
		for _, topic := range topics {
			west.wantValues(topic, "a")
		}
	})
}
