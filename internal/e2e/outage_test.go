package e2e

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// What a test of another module looks like: an outage, from the first record to the way
// back, without a sleep.
func TestOutage(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 3)
	w.Produce("east", "orders", 100)
	w.Mirror("west", "dr", "orders")
	w.Settle()

	w.Cut("east", "west")
	w.Alter("west", "dr", "orders", link.Failover)
	w.Eventually("west", "orders", link.MirrorStopped)
	w.Produce("west", "orders", 20)

	w.Heal("east", "west")
	w.Settle()
	w.Alter("east", "dr", "orders", link.TruncateAndRestore)
	w.Eventually("east", "orders", link.MirrorActive)
	w.Settle()
	w.Alter("east", "dr", "orders", link.ReverseAndStart)
	w.Eventually("west", "orders", link.MirrorActive)
	if w.Settle(); !w.Writable("east", "orders") || !w.Prefix("west", "orders", "east", "orders") {
		t.Error("east is not what it was")
	}
}

// A promotion that never ends, because the link can't log in any more: who waits for
// STOPPED must give up.
func TestStuckPromotion(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Settle()

	w.Fault(clustertest.Fault{On: clustertest.Match{What: "drain"}, Count: -1, Err: clustertest.Code(link.TaskAuthenticationError)})
	w.Alter("west", "dr", "orders", link.Promote)
	w.Advance(24 * time.Hour)
	w.Eventually("west", "orders", link.MirrorPendingStopped)
}

// What was created does not show for ten seconds.
func TestLateRead(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.SetLag(clustertest.Lag{Read: 10 * time.Second})
	w.Link("dr", "east", "west")
	_, err := w.Cluster("west").GetLink(t.Context(), "dr") // fails
	w.Advance(10 * time.Second)

	if store.APIError(err, link.Edition{}).Status != 404 {
		t.Errorf("a link that is just created: %v", err)
	}
	if _, err := w.Cluster("west").GetLink(t.Context(), "dr"); err != nil {
		t.Error(err)
	}
}

// Two halves that are created at once miss each other.
func TestHalvesAtOnce(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.SetLag(clustertest.Lag{Peer: time.Second})
	w.Link("dr", "east", "west")

	east, err := w.Cluster("east").GetLink(t.Context(), "dr")
	west, other := w.Cluster("west").GetLink(t.Context(), "dr")
	if err != nil || other != nil || east.ID == west.ID {
		t.Errorf("ids %s and %s, errors %v and %v", east.ID, west.ID, err, other)
	}
}
