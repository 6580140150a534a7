package host_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// The bounds are the calls of commit 850c33f, which neither renewed offsets nor asked for groups by name, plus a fifth.
// Those of the quick size are the calls of today.
func TestTasksCostOfRounds(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it is slow")
	}
	synctest.Test(t, func(t *testing.T) {
		east, west := newBrokers(t)
		groups := testsize.Of(1000, 5000)
		topics := numberedTopics("t", 2*groups)
		commitAll := func(offset int64) {
			for i, topic := range topics {
				east.commit(fmt.Sprint("g", i%groups), topic, offset)
			}
		}
		west.createLink("dr", "east", slices.Concat(syncACLsOfAnn, []string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", `{"groupFilters":[
			{"name":"g","patternType":"PREFIXED","filterType":"INCLUDE"},{"name":"absent","patternType":"LITERAL","filterType":"INCLUDE"}]}`})...)
		west.createMirrors(topics...)
		commitAll(1)
		kafka := west.runLikeKafka()
		time.Sleep(45 * time.Second) // renewals have begun

		for _, c := range []struct {
			name            string
			change          func()
			all, forOffsets int64
		}{
			{"idle", func() {}, testsize.Of[int64](42, 144), testsize.Of[int64](6, 12)},
			{"all offsets change", func() { commitAll(2) }, testsize.Of[int64](59, 244), testsize.Of[int64](23, 112)},
		} {
			west.calls.Store(0)
			kafka.offsetCalls.Store(0)
			c.change()
			time.Sleep(30 * time.Second)

			all, forOffsets := west.calls.Load(), kafka.offsetCalls.Load()
			t.Logf("%s: %d calls in 30 seconds, %d of them for offsets", c.name, all, forOffsets)
			if all*5 > c.all*6 || forOffsets*5 > c.forOffsets*6 {
				t.Errorf("%s: that is over a fifth more than %d and %d", c.name, c.all, c.forOffsets)
			}
		}
		west.wantOffset(fmt.Sprint("g", groups-1), topics[len(topics)-1], 2)
	})
}
