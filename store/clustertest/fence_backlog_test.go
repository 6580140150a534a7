package clustertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

func TestAReversalBehindABacklogCanBeGivenUpAfterAMinute(t *testing.T) {
	w := clustertest.NewT(t)
	w.AddCluster("east", nil)
	w.AddCluster("west", nil)
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Settle()
	w.SetFetchMax(1)
	w.Produce("east", "orders", 100_000)

	reasonAfter := func(d time.Duration) string {
		w.Advance(d)
		m, err := w.Cluster("west").FindMirror(t.Context(), "orders")
		must(t, err)
		return m.Reason.ErrorMessage
	}
	reverse := func() {
		w.Alter("west", "dr", "orders", link.ReverseAndStart)
		w.Until(func() bool { return !w.Writable("east", "orders") })
		if reason := reasonAfter(50 * time.Second); reason != "" {
			t.Errorf("after 50 seconds, the reason is %q, want none", reason)
		}
		if reason := reasonAfter(20 * time.Second); !strings.Contains(reason, "read-only for more than a minute") {
			t.Errorf("after 70 seconds, the reason is %q, want the long fence", reason)
		}
	}

	reverse()
	w.Restore(w.Snapshot())
	w.Step()
	w.Alter("west", "dr", "orders", link.Pause)
	w.Until(func() bool { return w.Writable("east", "orders") })
	w.Alter("west", "dr", "orders", link.Resume)

	reverse()
	w.SetFetchMax(0)
	w.Eventually("west", "orders", link.MirrorStopped)
}
