package bench

import (
	"flag"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// How much there is in the large stores. README.md has the sizes of its figures.
var (
	manyMirrors = flag.Int("mirrors", 2*fewMirrors, "mirrors in the large stores, in memory and on etcd")
	fileMirrors = flag.Int("file-mirrors", fewMirrors, "mirrors in the store in a file")
	manyFiles   = flag.Int("files", 20, "files that linkctl reads")
)

// What a benchmark reports beside its time.
const (
	// computed is what the process computes for one job, on all cores: it tells more
	// than the time where neighbours want the machine, and less where a job waits.
	computed = "cpu-ns"
	// middle is the median time of one job, from its caller's side. It tells more than
	// the mean where the disk now and then takes long.
	middle = "p50-ns"
)

// repeat measures one job after another; do is the i-th.
func repeat(b *testing.B, do func(i int) error) {
	b.Helper()
	b.ReportAllocs()
	start := cpuTime()
	for i := 0; b.Loop(); i++ {
		if err := do(i); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64((cpuTime()-start).Nanoseconds())/float64(b.N), computed)
}

// measure is repeat as a benchmark of its own within b.
func measure(b *testing.B, name string, do func(i int) error) {
	b.Run(name, func(b *testing.B) { repeat(b, do) })
}

// crowd measures the jobs of so many writers at once; do is the i-th job.
func crowd(b *testing.B, writers int, do func(i int) error) {
	b.Helper()
	took := make([]time.Duration, b.N)
	var next atomic.Int64
	var wg sync.WaitGroup
	b.ReportAllocs()
	b.ResetTimer()
	for range writers {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < b.N; i = int(next.Add(1)) - 1 {
				start := time.Now()
				if err := do(i); err != nil {
					b.Error(err)
					return
				}
				took[i] = time.Since(start)
			}
		})
	}
	wg.Wait()
	b.StopTimer()
	slices.Sort(took)
	b.ReportMetric(float64(took[b.N/2].Nanoseconds()), middle)
}

// once reports something that is measured once and not a time of b.
func once(b *testing.B, name string, value float64, unit string) {
	b.Run(name, func(b *testing.B) {
		if value <= 0 {
			b.Fatalf("%s: %v %s", name, value, unit)
		}
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(value, unit)
	})
}

func must(b testing.TB, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// TestBenchmarks: each benchmark does what it measures.
func TestBenchmarks(t *testing.T) {
	if testing.Short() {
		t.Skip("starts etcd")
	}
	const benchtime = "test.benchtime"
	was := flag.Lookup(benchtime).Value.String()
	if err := flag.Set(benchtime, "1x"); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = flag.Set(benchtime, was) }()
	for name, benchmark := range map[string]func(*testing.B){
		"Accepted": BenchmarkAccepted, "Refused": BenchmarkRefused, "Instance": BenchmarkInstance,
		"Body": BenchmarkBody, "CleanBody": BenchmarkCleanBody, "RealBody": BenchmarkRealBody, "Pair": BenchmarkPair, "Graph": BenchmarkGraph,
		"Links": BenchmarkLinks, "World": BenchmarkWorld, "Files": BenchmarkFiles, "Memstore": BenchmarkMemstore,
		"Deletion": BenchmarkDeletion, "Boltstore": BenchmarkBoltstore, "Etcd": BenchmarkEtcd, "FailoverAll": BenchmarkFailoverAll,
	} {
		testing.Benchmark(func(b *testing.B) {
			defer func() {
				if b.Failed() {
					t.Errorf("%s fails", name)
				}
			}()
			benchmark(b)
		})
	}
}
