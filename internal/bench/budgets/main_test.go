package main

import (
	"fmt"
	"log"
	"os"
	"strings"
	"testing"
)

func Example() {
	in := strings.NewReader(`
BenchmarkAccepted/move-2      100   2.0 ns/op   0 B/op   0 allocs/op
BenchmarkAccepted/move-2      100   4.0 ns/op   0 B/op   0 allocs/op
BenchmarkAccepted/move-2      100   9.0 ns/op   0 B/op   0 allocs/op
BenchmarkAccepted/looplab-2   100  10.0 ns/op   0 B/op   0 allocs/op
BenchmarkAccepted/looplab-2   100  40.0 ns/op   0 B/op   0 allocs/op
BenchmarkAccepted/looplab-2   100  30.0 ns/op   0 B/op   0 allocs/op
BenchmarkEtcd/many/verb         1  10.0 ns/op   9.0 cpu-ns
BenchmarkEtcd/bare-txn          1  10.0 ns/op   6.0 cpu-ns
PASS`)
	if err := judge(in, os.Stdout); err != nil {
		log.Fatal(err)
	}
	// Output:
	// BenchmarkAccepted/move-2      100   2.0 ns/op   0 B/op   0 allocs/op
	// BenchmarkAccepted/move-2      100   4.0 ns/op   0 B/op   0 allocs/op
	// BenchmarkAccepted/move-2      100   9.0 ns/op   0 B/op   0 allocs/op
	// BenchmarkAccepted/looplab-2   100  10.0 ns/op   0 B/op   0 allocs/op
	// BenchmarkAccepted/looplab-2   100  40.0 ns/op   0 B/op   0 allocs/op
	// BenchmarkAccepted/looplab-2   100  30.0 ns/op   0 B/op   0 allocs/op
	// BenchmarkEtcd/many/verb         1  10.0 ns/op   9.0 cpu-ns
	// BenchmarkEtcd/bare-txn          1  10.0 ns/op   6.0 cpu-ns
	// PASS
	//
	// job             measured                       budget
	// Accepted/move   0 allocs/op                    0
	// Accepted/move   0.2 x Accepted/looplab, ns/op  0.05 MISSED
	// Etcd/many/verb  1.5 x Etcd/bare-txn, cpu-ns    none
}

func TestBudgetsOfBoltstoreNeedASlowSync(t *testing.T) {
	for name, tc := range map[string]struct {
		update, verb int
		want         string
	}{
		"a fast disk": {360_000, 860_000, "none: a sync takes less than 1 ms"},
		"met":         {2_800_000, 3_400_000, "1.3"},
		"missed":      {2_800_000, 4_000_000, "1.3 MISSED"},
	} {
		t.Run(name, func(t *testing.T) {
			in := fmt.Sprintf("BenchmarkBoltstore/bbolt-update-2 1 %d p50-ns\nBenchmarkBoltstore/verb-2 1 %d p50-ns\n", tc.update, tc.verb)
			var out strings.Builder
			if err := judge(strings.NewReader(in), &out); err != nil {
				t.Fatal(err)
			}
			if !strings.HasSuffix(out.String(), "  "+tc.want+"\n") {
				t.Errorf("want the budget %q, but the output is:\n%s", tc.want, &out)
			}
		})
	}
}
