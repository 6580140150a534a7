package clustertest_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// failedOverAt100 returns clusters of which west has stopped at offset 100 of partition 1, and has got 5 more records.
func failedOverAt100(t *testing.T) *clustertest.T {
	w := clustertest.NewT(t, "east", "west")
	w.UseKafkaLogs()
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 2)
	w.Append("east", "orders", clustertest.Batch{Partition: 1, Records: 100})
	w.Mirror("west", "dr", "orders")
	w.Settle()
	w.Alter("west", "dr", "orders", link.Failover)
	w.Eventually("west", "orders", link.MirrorStopped)
	w.Append("west", "orders", clustertest.Batch{Partition: 1, Records: 5})
	return w
}

// loseTail lets partition 1 lose its records from an offset on, and get others.
func loseTail(w *clustertest.T, cluster string, from int64, others int) {
	w.ElectUnclean(cluster, "orders", 1, from)
	if others > 0 {
		w.Append(cluster, "orders", clustertest.Batch{Partition: 1, Records: others})
	}
}

func TestRequestOfARestoreChecksEndsAndEpochs(t *testing.T) {
	for name, c := range map[string]struct {
		cluster  string
		from     int64
		others   int
		rejected bool
	}{
		"the source has fewer records of its own": {"east", 60, 30, true},
		"the source has more":                     {"east", 60, 450, true},
		"only its last record below the cut":      {"east", 99, 1, true},
		"the stopped topic has lost records":      {"west", 60, 0, true},
		"it has got others":                       {"west", 60, 70, true},
		"the source has only lost records":        {"east", 60, 0, false},
		"an election at the cut":                  {"east", 100, 7, false},
		"the stopped topic has lost only its own": {"west", 100, 3, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := failedOverAt100(t)
			loseTail(w, c.cluster, c.from, c.others)
			for _, dryRun := range []bool{true, false} {
				_, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: dryRun})
				if (err != nil) != c.rejected || c.rejected && !strings.Contains(err.Error(), "the logs have diverged: partition 1 ") {
					t.Fatalf("dry run %v: %v", dryRun, err)
				}
			}

			w.Settle()
			if w.Writable("east", "orders") != c.rejected || !c.rejected && !w.Prefix("west", "orders", "east", "orders") {
				t.Errorf("east is %+v", w.Partitions("east", "orders"))
			}
		})
	}
}

// Both logs end in epochs that fit one history, so only their records show the difference.
func TestRestoreWaitsIfRecordsDiffer(t *testing.T) {
	w := failedOverAt100(t)
	loseTail(w, "west", 60, 70)
	loseTail(w, "east", 90, 0)
	w.Alter("east", "dr", "orders", link.TruncateAndRestore)
	w.Settle()

	m, err := w.Cluster("east").GetMirror(t.Context(), "dr", "orders")
	if err != nil || m.Status != link.MirrorPendingSetupForRestore || !strings.Contains(m.Reason.ErrorMessage, "partition 1 has another record at offset 60") {
		t.Fatalf("%s %v: %v", m.Status, m.Reason, err)
	}
	w.Alter("east", "dr", "orders", link.Failover)
	w.Eventually("east", "orders", link.MirrorStopped)
	if ends := w.EndOffsets("east", "orders"); ends[1] != 90 || !w.Writable("east", "orders") {
		t.Errorf("east ends at %v", ends)
	}
	w.Check()
}

func TestDryRunWithoutACountIsRejected(t *testing.T) {
	w := failedOverAt100(t)
	w.SetLeader("east", "orders", 1, false)
	if _, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true}); !errors.Is(err, store.ErrNotYet) {
		t.Error(err)
	}
}

// The restored topic must begin at the start of the other one, so it loses the records below its cut too.
func TestCountHasTheRecordsBeforeAGap(t *testing.T) {
	w := failedOverAt100(t)
	w.DeleteRecords("west", "orders", 1, 103)
	result, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, nil)
	w.Settle()
	if start := w.Partitions("east", "orders")[1].Start; err != nil || result.Truncated[1].MessagesTruncated != 100 || start != 103 {
		t.Errorf("it counts %+v, and the log starts at %d: %v", result.Truncated, start, err)
	}
}

// The start of the other log decides whether the records below the cut go too.
func TestNoCountWithoutTheStartOfTheOtherLog(t *testing.T) {
	w := failedOverAt100(t)
	w.DeleteRecords("west", "orders", 1, 103)
	w.SetLeader("west", "orders", 1, false)
	east := w.Cluster("east")
	if _, err := east.AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true}); !errors.Is(err, store.ErrNotYet) {
		t.Errorf("the dry run: %v", err)
	}
	if result, err := east.AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, nil); err != nil || result.Truncated != nil {
		t.Errorf("the request counts %+v: %v", result.Truncated, err)
	}
}

// Retention has left the stopped topic no record below the cut, so only a later one shows the difference.
func TestRestoreChecksTheFirstRecordThatIsLeft(t *testing.T) {
	for name, c := range map[string]struct {
		start, lostFrom int64
		rejected        bool
	}{
		"the start is at the cut":        {100, 60, true},
		"the start is beyond the cut":    {103, 60, true},
		"other records only after a cut": {100, 100, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := failedOverAt100(t)
			w.DeleteRecords("west", "orders", 1, c.start)
			loseTail(w, "east", c.lostFrom, 50)
			for _, dryRun := range []bool{true, false} {
				_, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: dryRun})
				if (err != nil) != c.rejected || c.rejected && !strings.Contains(err.Error(), "the logs have diverged: partition 1 ") {
					t.Fatalf("dry run %v: %v", dryRun, err)
				}
			}

			w.Settle()
			if end := w.EndOffsets("east", "orders")[1]; c.rejected && end != 110 || !c.rejected && end != 105 {
				t.Errorf("east ends at %d", end)
			}
		})
	}
}

// A start that moves while the restore waits has the effect that it would have afterwards: the topic follows it.
func TestRestoredTopicFollowsAStartThatMovesAfterTheCount(t *testing.T) {
	for name, waits := range map[string]bool{"while the restore waits": true, "after the restore": false} {
		t.Run(name, func(t *testing.T) {
			w := failedOverAt100(t)
			w.Alter("east", "dr", "orders", link.TruncateAndRestore)
			if !waits {
				w.Settle()
			}
			w.DeleteRecords("west", "orders", 1, 103)
			w.Settle()
			if start, end := w.Partitions("east", "orders")[1].Start, w.EndOffsets("east", "orders")[1]; start != 103 || end != 105 {
				t.Errorf("east has the offsets %d to %d", start, end)
			}
		})
	}
}
