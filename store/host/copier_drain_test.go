package host_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// promoteBesideCleaner requests the promotion of a topic that has "k=old", and lacks the record missed. Right after each of
// the next descriptions, the source gets a new value of k and compacts the topic. left counts these rewrites down.
func promoteBesideCleaner(t *testing.T, missed string, rewrites int64) (east, west *copying, left *atomic.Int64) {
	left = new(atomic.Int64)
	east, west = newCopying(t, func(east, west *copying) {
		west.line.delay = 50 * time.Millisecond
		west.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
			answer, err := next()
			if n := left.Add(-1); n >= 0 {
				east.produce("t", 0, fmt.Sprint("k=new", rewrites-n))
				east.compact("t")
			}
			return answer, err
		}
	})
	east.produce("t", 0, "k=old")
	east.change("t", func(t *fakeplane.Topic) { t.Tombstones = 24 * time.Hour })
	west.createMirrors("t")
	west.awaitEnd("t", 0, 1, time.Minute)
	time.Sleep(time.Minute) // virtual time, until the topic is idle

	west.alter(link.Pause, "t")
	time.Sleep(time.Second) // the host stops reading the source
	east.produce("t", 0, missed, "other=1")
	left.Store(rewrites)
	west.alter(link.Promote, "t")
	return east, west, left
}

func (s *copying) lastOfKey() string {
	ofKey := slices.DeleteFunc(s.logs.Values("t", 0), func(record string) bool { return !strings.HasPrefix(record, "k=") })
	return ofKey[len(ofKey)-1]
}

func TestPromotionCopiesWhatReplacedAnUncopiedRecord(t *testing.T) {
	for name, missed := range map[string]string{"a tombstone": "k=", "a value": "k=acknowledged"} {
		for _, rewrites := range []int64{1, 2, 3, 4, 12} {
			bubbleRun(t, fmt.Sprintf("%s, replaced %d times", name, rewrites), func(t *testing.T) {
				_, west, _ := promoteBesideCleaner(t, missed, rewrites)
				west.awaitStatus("t", link.MirrorStopped, time.Duration(max(10, 3*rewrites))*time.Second)
				if got, want := west.lastOfKey(), fmt.Sprint("k=new", rewrites); got != want {
					t.Errorf("the promoted topic has %q, want %q", got, want)
				}
			})
		}
	}
}

func TestPromotionOfACompactedTopicWaitsWhileEachReadHasAGap(t *testing.T) {
	for _, end := range []string{"the producers stop", "a failover"} {
		bubbleRun(t, end, func(t *testing.T) {
			east, west, left := promoteBesideCleaner(t, "k=", 1_000_000)
			time.Sleep(2 * time.Minute)
			west.awaitStatus("t", link.MirrorPendingStopped, 0)
			west.wantReason("t", "a deleted key could stay; stop its producers")

			if end == "a failover" {
				west.alter(link.Failover, "t")
				west.awaitStatus("t", link.MirrorStopped, time.Second)
				return
			}
			left.Store(0)
			west.awaitStatus("t", link.MirrorStopped, 10*time.Second)
			if got, want := west.lastOfKey(), east.lastOfKey(); got != want {
				t.Errorf("the promoted topic has %q, want %q", got, want)
			}
		})
	}
}

// The source can't tell the markers from compacted records, so each read has a gap.
func TestPromotionOfAnUncompactedTopicEndsBesideATransactionalProducer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isProducing atomic.Bool
		east, west := newMirrored(t, func(east, west *copying) {
			west.line.delay = 50 * time.Millisecond
			east.logs.Describe = func(_ *fakeplane.Topic, info *store.TopicInfo) { info.WasCompacted = true }
			west.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				if isProducing.Load() {
					east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].End++ })
					east.produce("t", 0, "b")
				}
				return next()
			}
		})
		west.alter(link.Pause, "t")
		settle()
		east.produce("t", 0, "b")
		isProducing.Store(true)
		west.alter(link.Promote, "t")
		west.awaitStatus("t", link.MirrorStopped, 10*time.Second)
	})
}

// A Drain that waits for its turn alternates with a Fetch, and each read outlasts both.
func TestVerbsOfManyTopicsEndWithSlowReads(t *testing.T) {
	for _, verb := range []link.Verb{link.Promote, link.ReverseAndStart} {
		bubbleRun(t, string(verb), func(t *testing.T) {
			east, west := newCopying(t, func(_, west *copying) {
				west.runOptions = &host.Options{Concurrency: 1}
				west.line.onRead = func(ctx context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
					answer, err := next()
					if err != nil || len(answer.Chunks) == 0 {
						return answer, err
					}
					return answer, wait(ctx, 12*time.Second)
				}
			})
			topics := []string{"a", "b", "c"}
			for _, topic := range topics {
				east.produce(topic, 0, "1", "2")
			}
			west.createMirrors(topics...)
			time.Sleep(time.Second)
			for _, topic := range topics {
				west.alter(verb, topic)
			}
			for _, topic := range topics {
				west.awaitStatus(topic, link.MirrorStopped, time.Minute)
				west.awaitEnd(topic, 0, 2, 0)
			}
		})
	}
}

func TestAnOutrunPromotionKeepsItsReasonDuringSlowReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west, _ := promoteBesideCleaner(t, "k=", 1_000_000)
		west.other.setHook(func(ctx context.Context, method, _ string) error {
			return wait(ctx, map[string]time.Duration{"Read": 8 * time.Second}[method])
		})
		time.Sleep(2 * time.Minute)
		for i := 0; i < 30 && !t.Failed(); i++ {
			time.Sleep(time.Second)
			west.wantReason("t", "stop its producers")
		}
	})
}
