package host_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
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
	synctest.Test(t, func(t *testing.T) {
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
			if _, err := west.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.Pause, nil); !errors.Is(err, fsm.ErrRejected) {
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
	synctest.Test(t, func(t *testing.T) {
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

// withoutDeadline returns the context of a handler, which ends with its request but does not know when.
func withoutDeadline(request context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(request))
	stop := context.AfterFunc(request, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

func TestASlowReadIsCopiedBehindAHandlerWithoutADeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(east, west *copying) {
			west.line.onRead = func(ctx context.Context, r host.ReadRequest, _ func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				ctx, end := withoutDeadline(ctx)
				defer end()
				return east.Source().Read(ctx, r)
			}
		})
		east.setHook(func(ctx context.Context, method, _ string) error {
			return wait(ctx, map[string]time.Duration{"Read": 90 * time.Second}[method])
		})
		east.produce("t", 0, "a", "b")
		west.createMirrors("t")
		time.Sleep(2 * time.Minute)
		west.wantValues("t", "a", "b")
	})
}

func TestAStalledSourceGetsFewDescriptionsAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var calls gauge
		east, west := newCopying(t, func(_, west *copying) {
			west.line.delay = 100 * time.Millisecond
			west.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				calls.add(1)
				defer calls.add(-1)
				return next()
			}
		})
		topics := numberedTopics("t", testsize.Of(150, 1000))
		produce := func() {
			for _, topic := range topics {
				east.produce(topic, 0, "a")
			}
		}
		produce()
		west.createMirrors(topics...)
		time.Sleep(20 * time.Second)
		produce()
		time.Sleep(500 * time.Millisecond)

		until := time.Now().Add(15 * time.Second)
		east.setHook(func(ctx context.Context, _, _ string) error { return wait(ctx, time.Until(until)) })
		time.Sleep(time.Until(until))
		produce()
		time.Sleep(15 * time.Second)

		for _, topic := range topics {
			west.wantValues(topic, "a", "a", "a")
		}
		_, most := calls.read()
		t.Logf("%d descriptions were under way at once", most)
		if most > 41 {
			t.Error("want at most 32 for single topics, and 9 shared ones")
		}
	})
}

// This source omits a slow topic from a shared description, and waits for it in a description of its own.
func TestARecoveredTopicDoesNotWaitForTheTurnsOfHangingOnes(t *testing.T) {
	t.Parallel()
	bothHangs(t, "", func(t *testing.T, isDeaf bool) {
		var h atomic.Pointer[hang]
		var omitsGood atomic.Bool
		east, west := newCopying(t, func(_, west *copying) {
			west.line.delay = 20 * time.Millisecond
			west.line.onDescribe = func(ctx context.Context, r host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				answer, err := next()
				if h.Load() == nil || err != nil {
					return answer, err
				}
				if len(r.Topics) == 1 && r.Topics[0].Name != "good" {
					return answer, h.Load().wait(ctx)
				}
				maps.DeleteFunc(answer.Topics, func(name string, _ host.SourceTopic) bool { return name != "good" || omitsGood.Load() })
				return answer, nil
			}
		})
		bad := numberedTopics("t", 100)
		for _, topic := range append(bad, "good") {
			east.produce(topic, 0, "a")
			west.createMirrors(topic)
		}
		time.Sleep(5 * time.Second)

		omitsGood.Store(true)
		h.Store(newHang(t, isDeaf))
		time.Sleep(8 * time.Second)
		omitsGood.Store(false)
		east.produce("good", 1, "b") // a new partition needs descriptions
		west.awaitEnd("good", 1, 1, 15*time.Second)

		time.Sleep(time.Minute)
		west.wantAlarms(bad...)
		west.alter(link.Promote, "good")
		west.awaitStatus("good", link.MirrorStopped, 5*time.Second)
	})
}

// A chunk waits behind a slow Append while the source removes its records.
func TestAWaitingChunkIsNoLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var holds atomic.Bool
		asked, trimmed := make(chan struct{}), make(chan struct{})
		east, west := newMirrored(t, func(_, west *copying) {
			west.line.onDescribe = func(_ context.Context, r host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				if r.Topics[0].Epochs != nil && holds.CompareAndSwap(true, false) { // only a check asks for epochs
					close(asked)
					<-trimmed
				}
				return next()
			}
		})
		holds.Store(true)
		east.produce("t", 0, "b")
		<-asked
		west.setHook(func(ctx context.Context, method, _ string) error {
			return wait(ctx, map[string]time.Duration{"Append": 900 * time.Millisecond}[method])
		})
		for _, record := range []string{"being appended", "waiting"} {
			east.produce("t", 0, record)
			time.Sleep(200 * time.Millisecond)
		}
		east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Trim(4) })
		close(trimmed)

		time.Sleep(20 * time.Second)
		west.awaitEnd("t", 0, 4, 0)
		if losses := west.mirror("t").Copy.Losses; losses != nil {
			t.Errorf("the topic has the losses %+v", *losses)
		}
		west.wantShown("", 0, true)
	})
}
