package main

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
)

// The steps of "If the half is INBOUND" in RECOVERY.md work on real hosts too. East mirrors orders, and its promotion
// copies the last records and offsets although west has no half.
func TestBothHalvesCreatedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startClient(t)
		createHalves := func() {
			for _, request := range shapes["bidirectional with an INBOUND half"] {
				c.call("POST", request[0]+"/links?link_name=dr", request[1])
			}
		}
		createHalves()
		c.call("PUT", "east/links/dr/configs/consumer.offset.group.filters",
			`{"value":"{\"groupFilters\":[{\"name\":\"*\",\"patternType\":\"LITERAL\",\"filterType\":\"INCLUDE\"}]}"}`)
		c.call("PUT", "east/links/dr/configs/consumer.offset.sync.enable", `{"value":"true"}`)
		c.produce("west", "one")
		c.call("POST", "east/links/dr/mirrors", `{"source_topic_name":"orders"}`)
		c.has("east", "one")

		c.call("DELETE", "west/links/dr?force=true", "")
		time.Sleep(10 * time.Minute)
		c.produce("west", "two")
		c.check(c.clusters["west"].commit("orders", 0, "billing", 2))

		c.verb("east", link.Promote)
		c.status("east", link.MirrorStopped)
		c.has("east", "one", "two")
		c.check(c.clusters["east"].log.WithPartition("orders", 0, func(p *memlog.Partition) {
			if got := p.Commits["billing"]; got != 2 {
				t.Errorf("the group is at %d on east, want 2", got)
			}
		}))

		c.call("DELETE", "east/links/dr", "")
		createHalves()
		c.check(c.clusters["west"].delete(t.Context(), "orders"))
		c.call("POST", "west/links/dr/mirrors", `{"source_topic_name":"orders"}`)
		c.produce("east", "three")
		c.has("west", "one", "two", "three")
	})
}
