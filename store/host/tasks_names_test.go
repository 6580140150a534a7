package host_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestLegalGroupNameInAFilterOfAHost(t *testing.T) {
	for _, group := range []string{"change-metrics", "$Default"} {
		t.Run(group, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				east, west := newBrokers(t)
				west.createLink("dr", "east", "consumer.offset.sync.enable", "true", "consumer.offset.group.filters", `{"groupFilters":[
					{"name":"g","patternType":"LITERAL","filterType":"INCLUDE"},{"name":"`+group+`","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
				west.createMirrors("a")
				east.commit("g", "a", 3)
				east.commit(group, "a", 4)
				west.run()

				west.alter(link.Promote, "a")
				time.Sleep(10 * time.Minute)
				west.wantStatusAndReason("a", link.MirrorStopped, "")
				west.wantOffset("g", "a", 3)
				west.wantOffset(group, "a", 4)
			})
		})
	}
}
