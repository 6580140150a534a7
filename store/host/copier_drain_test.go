package host_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// promoteBesideCleaner promotes a topic that has "k=old", and lacks the record missed. Right after each of the next
// descriptions, up to a number of rewrites, the source gets a new value of k and compacts the topic. It returns the last
// record of k in the promoted topic.
func promoteBesideCleaner(t *testing.T, missed string, rewrites int64) (last string) {
	var left atomic.Int64
	east, west := newCopying(t, func(east, west *copying) {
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
	west.awaitStatus("t", link.MirrorStopped, 10*time.Second)

	ofKey := slices.DeleteFunc(west.logs.Values("t", 0), func(record string) bool { return !strings.HasPrefix(record, "k=") })
	return ofKey[len(ofKey)-1]
}

func TestPromotionCopiesWhatReplacedAnUncopiedRecord(t *testing.T) {
	for name, missed := range map[string]string{"a tombstone": "k=", "a value": "k=acknowledged"} {
		for _, rewrites := range []int64{1, 2, 3} {
			bubbleRun(t, fmt.Sprintf("%s, replaced %d times", name, rewrites), func(t *testing.T) {
				if got, want := promoteBesideCleaner(t, missed, rewrites), fmt.Sprint("k=new", rewrites); got != want {
					t.Errorf("the promoted topic has %q, want %q", got, want)
				}
			})
		}
	}
}

func TestPromotionEndsAlthoughEachReadHasAGap(t *testing.T) {
	bubble.Test(t, func(t *testing.T) { promoteBesideCleaner(t, "k=", 1_000_000) })
}
