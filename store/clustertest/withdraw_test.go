package clustertest_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// restoreBehindAGroup returns clusters of which east waits to cut 7 of its 107 records.
func restoreBehindAGroup(t *testing.T) *clustertest.T {
	w := failedOverAt100(t)
	w.Append("east", "orders", clustertest.Batch{Partition: 1, Records: 7})
	w.CommitOffsets("east", "billing", "orders", 0, 50)
	w.SetGroupActive("east", "billing", true)
	w.Alter("east", "dr", "orders", link.TruncateAndRestore)
	w.Settle()

	_, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.Failover, nil)
	if !errors.Is(err, &fsm.TransitionError{Code: "mid-restore"}) {
		t.Fatalf("while the restore waits for a group, a failover has the error %v, want mid-restore", err)
	}
	return w
}

func TestAFailoverWithdrawsARestoreWhosePeerIsLost(t *testing.T) {
	for name, lose := range map[string]func(*testing.T, *clustertest.T){
		"a crash":          func(_ *testing.T, w *clustertest.T) { w.Crash("west") },
		"a cut":            func(_ *testing.T, w *clustertest.T) { w.Cut("east", "west") },
		"a rejected login": func(_ *testing.T, w *clustertest.T) { w.SetRefused("east", "west", true) },
		"a deleted topic":  func(_ *testing.T, w *clustertest.T) { w.DeleteTopic("west", "orders") },
		"a replaced topic": func(_ *testing.T, w *clustertest.T) {
			w.DeleteTopic("west", "orders")
			w.CreateTopic("west", "orders", 2)
		},
		"a deleted half": func(t *testing.T, w *clustertest.T) {
			if err := w.Cluster("west").DeleteLink(t.Context(), "dr", nil); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := restoreBehindAGroup(t)
			lose(t, w)
			w.Advance(2 * time.Minute)

			w.Alter("east", "dr", "orders", link.Failover)
			w.Eventually("east", "orders", link.MirrorStopped)
			w.Append("east", "orders", clustertest.Batch{Partition: 1, Records: 1})
			if got := w.EndOffsets("east", "orders"); !slices.Equal(got, []int64{0, 108}) {
				t.Errorf("east ends at %v, want 0 and 108", got)
			}
			w.Mend()
			w.Check()
		})
	}
}

func TestAfterAWithdrawalTheOtherTopicIsMirroredAnew(t *testing.T) {
	w := restoreBehindAGroup(t)
	w.Crash("west")
	w.Advance(2 * time.Minute)
	w.Alter("east", "dr", "orders", link.Failover)
	w.Restart("west")
	w.Settle()
	if !w.Writable("east", "orders") || !w.Writable("west", "orders") {
		t.Fatal("one topic is read-only, want both writable")
	}

	_, err := w.Cluster("west").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, nil)
	if !errors.Is(err, fsm.ErrRejected) {
		t.Fatalf("the restore of west has the error %v, want a rejection", err)
	}

	w.DeleteTopic("west", "orders")
	w.Mirror("west", "dr", "orders")
	w.Settle()
	if got := w.EndOffsets("west", "orders"); !slices.Equal(got, []int64{0, 107}) {
		t.Errorf("west ends at %v, want 0 and 107", got)
	}
	w.Check()
}

func TestARepeatedRestoreKeepsTheRecordsSinceItsWithdrawal(t *testing.T) {
	for name, c := range map[string]struct {
		written  clustertest.Batch
		rejected bool
		want     []int64
	}{
		"nothing was written":   {clustertest.Batch{}, false, []int64{0, 105}},
		"500 records":           {clustertest.Batch{Partition: 1, Records: 500}, true, []int64{0, 607}},
		"in an empty partition": {clustertest.Batch{Records: 1}, true, []int64{1, 107}},
	} {
		t.Run(name, func(t *testing.T) {
			w := restoreBehindAGroup(t)
			w.Crash("west")
			w.Advance(2 * time.Minute)
			w.Alter("east", "dr", "orders", link.Failover)
			w.Eventually("east", "orders", link.MirrorStopped)
			w.SetGroupActive("east", "billing", false)
			if c.written.Records > 0 {
				w.Append("east", "orders", c.written)
			}
			w.Restart("west")
			w.Settle()

			for _, dryRun := range []bool{true, false} {
				_, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: dryRun})
				if (err != nil) != c.rejected || c.rejected && !errors.Is(err, &fsm.TransitionError{Code: "written-again"}) {
					t.Errorf("dry run %v: the restore has the error %v", dryRun, err)
				}
			}
			w.Settle()
			if got := w.EndOffsets("east", "orders"); !slices.Equal(got, c.want) {
				t.Errorf("east ends at %v, want %v", got, c.want)
			}
		})
	}
}
