package readme_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// The steps of internal/docs/LIFECYCLE.md have the writers that its table shows.
func TestLifeOfATopic(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	for _, step := range []struct {
		name                                 string
		run                                  func(*clustertest.T)
		eastWritable, westWritable, sameLogs bool
	}{
		{"mirroring", mirror, true, false, true},
		{"reversal", reverse, false, true, true},
		{"failover", failOver, true, true, false},
		{"restore", restore, true, false, true},
		{"failback", reverse, false, true, true},
	} {
		step.run(w)
		w.Settle()

		east, west := w.Writable("east", "orders"), w.Writable("west", "orders")
		same := w.Prefix("west", "orders", "east", "orders") && w.Prefix("east", "orders", "west", "orders")
		if east != step.eastWritable || west != step.westWritable || same != step.sameLogs {
			t.Fatalf("after the %s: east writable %t, west writable %t, same logs %t", step.name, east, west, same)
		}
	}
}

func mirror(w *clustertest.T) {
	w.Link("dr", "east", "west") // a bidirectional link named dr
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 100)
	w.Mirror("west", "dr", "orders")
	w.Settle()
}

func reverse(w *clustertest.T) {
	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	w.Eventually("west", "orders", link.MirrorStopped)
	w.Eventually("east", "orders", link.MirrorActive)
}

func failOver(w *clustertest.T) {
	w.Cut("east", "west")
	w.Produce("west", "orders", 5)
	w.Alter("east", "dr", "orders", link.Failover)
	w.Eventually("east", "orders", link.MirrorStopped)
	w.Produce("east", "orders", 20)
}

func restore(w *clustertest.T) {
	w.Heal("east", "west")
	w.Settle()
	w.Alter("west", "dr", "orders", link.TruncateAndRestore)
	w.Eventually("west", "orders", link.MirrorActive)
}
