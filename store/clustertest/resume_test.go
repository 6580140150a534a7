package clustertest_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// East has 1000 records, and its restore would keep 10 of them.
func TestARestoreIsResumedUnlessItMustBeConfirmed(t *testing.T) {
	disturbances := map[string]func(*clustertest.T){
		"nothing":    func(*clustertest.T) {},
		"a snapshot": func(w *clustertest.T) { w.Restore(w.Snapshot()) },
		"a restart": func(w *clustertest.T) {
			w.Crash("east")
			w.Restart("east")
		},
	}
	for name, disturb := range disturbances {
		for _, opts := range []store.Options{{}, {Host: "h"}, {ConfirmRestores: true}, {Host: "h", ConfirmRestores: true}} {
			for _, before := range []fsm.DutyKind{fsm.FindTruncationOffsets, fsm.Truncate} {
				t.Run(fmt.Sprintf("%s before %s, name %q, ConfirmRestores %v", name, before, opts.Host, opts.ConfirmRestores), func(t *testing.T) {
					w := clustertest.NewT(t, "west")
					w.AddCluster("east", &clustertest.ClusterOptions{Store: opts})
					w.Link("dr", "east", "west")
					w.CreateTopic("east", "orders", 1)
					w.Produce("east", "orders", 10)
					w.Mirror("west", "dr", "orders")
					w.Settle()
					w.Alter("west", "dr", "orders", link.Failover)
					w.Settle()
					w.Produce("east", "orders", 990)

					w.Fault(clustertest.Fault{On: clustertest.Match{What: string(before)}, Err: clustertest.ErrFault})
					w.Alter("east", "dr", "orders", link.TruncateAndRestore)
					w.Step()
					w.Step()
					disturb(w)
					w.Mend()

					status, ends := link.MirrorActive, []int64{10}
					if opts.ConfirmRestores && name != "nothing" {
						status, ends = link.MirrorFailed, []int64{1000}
					}
					w.Eventually("east", "orders", status)
					if got := w.EndOffsets("east", "orders"); !slices.Equal(got, ends) {
						t.Errorf("the log ends at %v, want %v", got, ends)
					}
				})
			}
		}
	}
}
