//go:build unix

package host_test

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
)

// idlePlane has no memory of its own.
type idlePlane struct {
	host.DataPlane
	fetches atomic.Int64
}

func (p *idlePlane) Fetch(_ context.Context, job *host.Job) error {
	job.Waker()
	p.fetches.Add(1)
	return nil
}

// BenchmarkIdle measures a host with 100 000 mirror topics that get no records, beside a loop that only
// receives the results of Work. The memory is what they add to the store. An iteration is one second, so
// -benchtime 130x includes probes, ticks and a garbage collection.
func BenchmarkIdle(b *testing.B) {
	const topics = 100_000
	_, west := newSites(b)
	west.createMirrors("dr", numberedTopics("orders-", topics)...)

	for _, c := range []struct {
		name string
		run  func(context.Context, *idlePlane)
	}{
		{"Run", func(ctx context.Context, plane *idlePlane) { host.Run(ctx, west.cluster, plane, nil) }},
		{"Work", func(ctx context.Context, plane *idlePlane) {
			for w := range west.cluster.Work(ctx) {
				plane.fetches.Add(int64(len(w.Duties)))
			}
		}},
	} {
		b.Run(c.name, func(b *testing.B) {
			storeBytes := liveBytes()
			ctx, cancel := context.WithCancel(b.Context())
			var running sync.WaitGroup
			defer running.Wait()
			defer cancel()

			plane := &idlePlane{}
			running.Go(func() { c.run(ctx, plane) })
			for plane.fetches.Load() < topics {
				time.Sleep(100 * time.Millisecond)
			}
			added := liveBytes() - storeBytes

			before := cpuTime(b)
			for b.Loop() {
				time.Sleep(time.Second)
			}
			b.ReportMetric(100*float64(cpuTime(b)-before)/float64(b.Elapsed()), "%core")
			b.ReportMetric(added/1e6, "MB")
			b.ReportMetric(0, "ns/op")
		})
	}
}

func liveBytes() float64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapInuse + m.StackInuse)
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
