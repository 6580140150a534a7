package store_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// The store does not demand complete reports, but makes them for a program that does.
func TestVerbsEndUnderTheSafePolicy(t *testing.T) {
	w := clustertest.NewT(t)
	for _, id := range []string{"east", "west"} {
		if _, err := w.World.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{Policy: fsm.SafePolicy()}}); err != nil {
			t.Fatal(err)
		}
	}
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Settle()

	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	w.Eventually("east", "orders", link.MirrorActive)
	w.Alter("east", "dr", "orders", link.Failover)
	w.Eventually("east", "orders", link.MirrorStopped)
	w.Alter("west", "dr", "orders", link.TruncateAndRestore)
	w.Eventually("west", "orders", link.MirrorActive)
}
