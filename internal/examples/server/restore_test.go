package main

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// Only east's cleaner has run. If the restore emptied the topic, east would copy the expired record back.
func TestARestoreKeepsATopicThatLacksOnlyExpiredRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startClient(t)
		east := c.clusters["east"]
		c.check(east.create(t.Context(), "orders", 1, map[string]string{"retention.ms": "60000"}))
		c.mirror("bidirectional")
		time.Sleep(2 * time.Minute)
		c.produce("east", "two")
		c.has("west", "one", "two")

		c.verb("west", link.Failover)
		c.status("west", link.MirrorStopped)
		c.produce("west", "three")
		c.check(east.clean(t.Context(), "orders", time.Now()))

		c.verb("east", link.TruncateAndRestore)
		c.status("east", link.MirrorActive)
		c.has("east", "two", "three")
	})
}
