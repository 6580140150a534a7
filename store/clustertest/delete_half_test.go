package clustertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

// What validate.Delete says about the other half is what the clusters do.
func TestDeletingTheOutboundHalf(t *testing.T) {
	problems := validate.Delete("dr", &validate.DeleteState{Mode: link.ModeSource, OtherHalf: true})
	if len(problems) != 1 {
		t.Fatalf("got %v, want one problem", problems)
	}
	mirroring := func(t *testing.T) *clustertest.T {
		w := clustertest.NewT(t, "east", "west")
		w.Link("dr", "east", "west", "link.mode", "SOURCE")
		w.CreateTopic("east", "orders", 1)
		w.Produce("east", "orders", 10)
		w.Mirror("west", "dr", "orders")
		w.Settle()
		return w
	}

	t.Run("ends the copying", func(t *testing.T) {
		if !strings.Contains(problems[0].Message, "stops copying") {
			t.Errorf("the message is %q", problems[0].Message)
		}

		w := mirroring(t)
		if err := w.Cluster("east").DeleteLink(t.Context(), "dr", nil); err != nil {
			t.Fatal(err)
		}
		w.Produce("east", "orders", 5)
		w.Alter("west", "dr", "orders", link.Promote)
		w.Advance(time.Hour)
		if ends := w.EndOffsets("west", "orders"); !slices.Equal(ends, []int64{10}) || w.Writable("west", "orders") {
			t.Errorf("the mirror topic ends at %v; want 10, and a promotion that waits", ends)
		}
	})

	t.Run("loses nothing after the steps of the hint", func(t *testing.T) {
		rest := problems[0].Hint
		for _, step := range []string{"Stop the producers", "promote", "STOPPED on both halves", "delete both halves"} {
			var found bool
			if _, rest, found = strings.Cut(rest, step); !found {
				t.Fatalf("the hint %q lacks the step %q at its place", problems[0].Hint, step)
			}
		}

		w := mirroring(t)
		w.Produce("east", "orders", 5)
		w.Alter("west", "dr", "orders", link.Promote)
		w.Settle()
		for _, cluster := range []string{"east", "west"} {
			if err := w.Cluster(cluster).DeleteLink(t.Context(), "dr", nil); err != nil {
				t.Fatal(err)
			}
		}
		if ends := w.EndOffsets("west", "orders"); !slices.Equal(ends, []int64{15}) || !w.Writable("west", "orders") {
			t.Errorf("the topic ends at %v; want 15, and that it is writable", ends)
		}
	})
}
