package resttest_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// mirrorWithOffsets lets west mirror the topic orders of east over a link that syncs all groups.
func mirrorWithOffsets(w *clustertest.T) {
	w.Link("synced", "east", "west", "consumer.offset.sync.enable", "true",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 100)
	w.Mirror("west", "synced", "orders")
	w.CommitOffsets("east", "billing", "orders", 10)
}

func TestRequestForAGroupFollowsTheClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := clustertest.NewT(t, "east", "west")
		w.SetPace(clustertest.Pace{Clock: time.Now})
		handler := resttest.Handler(w.World, nil)
		mirrorWithOffsets(w)
		time.Sleep(time.Hour)

		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, httptest.NewRequest("GET", "/kafka/v3/clusters/west/consumer-groups/billing/lags", nil))
		if answer.Code != http.StatusOK {
			t.Errorf("after an hour: %d %s", answer.Code, answer.Body)
		}
	})
}

func TestBacklogTakesTime(t *testing.T) {
	c := newClient(t, nil)
	mirrorWithOffsets(c.world)
	for _, step := range []struct{ most, end string }{{"30", "[30]"}, {"5", "[35]"}, {"0", "[100]"}} {
		c.expect(200, "", "POST", "/control/fetch-max?n="+step.most, "")
		c.world.Step()
		c.expect(200, step.end, "GET", "/control/records?cluster=west&topic=orders", "")
	}
	for _, bad := range []string{"", "-1", "many", "1000001"} {
		c.expect(400, "not a number from 0", "POST", "/control/fetch-max?n="+bad, "")
	}
}
