package readme_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

func TestFailoverInAnOutage(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 3) // three partitions
	w.Produce("east", "orders", 100)
	w.Mirror("west", "dr", "orders")
	w.Settle() // finish all pending work

	w.Cut("east", "west") // the network fails
	w.Alter("west", "dr", "orders", link.Failover)
	w.Eventually("west", "orders", link.MirrorStopped)
	if !w.Writable("west", "orders") {
		t.Error("west rejects producers after the failover")
	}
}
