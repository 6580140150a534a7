//go:build unix

package host_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/validate"
)

// idleTasks answers with what it has prepared, so that its own time and memory are next to none. Each topic has two
// configs, and an offset of one of 100 groups.
type idleTasks struct {
	topics  []string
	configs map[string]map[string]string
	ends    map[string][]int64
	offsets []host.GroupOffset
	calls   atomic.Int64
}

func newIdleTasks(topics []string) *idleTasks {
	s := &idleTasks{topics: topics, configs: map[string]map[string]string{}, ends: map[string][]int64{}}
	for i, topic := range topics {
		s.configs[topic] = map[string]string{"retention.ms": "86400000", "cleanup.policy": "compact"}
		s.ends[topic] = []int64{7}
		s.offsets = append(s.offsets, host.GroupOffset{Group: fmt.Sprint("group-", i%100), Topic: topic, Offset: 7})
	}
	return s
}

func (s *idleTasks) sourceTopics(context.Context, *store.Link) ([]string, error) {
	s.calls.Add(1)
	return s.topics, nil
}

func (s *idleTasks) TopicConfigs(context.Context, *store.Link, []string) (map[string]map[string]string, error) {
	s.calls.Add(1)
	return s.configs, nil
}

func (s *idleTasks) GroupOffsets(context.Context, *store.Link, func(string) bool) ([]host.GroupOffset, error) {
	s.calls.Add(1)
	return s.offsets, nil
}

func (s *idleTasks) EndOffsets(context.Context, []string) (map[string][]int64, error) {
	s.calls.Add(1)
	return s.ends, nil
}

func (s *idleTasks) ACLs(context.Context, *store.Link) ([]validate.ACL, error) {
	s.calls.Add(1)
	return nil, nil
}

func (*idleTasks) AlterTopicConfigs(context.Context, map[string]map[string]*string) error {
	return errNotIdle
}
func (*idleTasks) AlterACLs(_ context.Context, _, _ []validate.ACL) error { return errNotIdle }

// CommitOffsets is called to renew offsets.
func (s *idleTasks) CommitOffsets(context.Context, []host.GroupOffset) error {
	s.calls.Add(1)
	return nil
}

var errNotIdle = errors.New("an idle task writes")

// BenchmarkIdle measures a host with 100 000 mirror topics that get no records, without and with all four
// tasks, beside a loop that only receives the results of Work. The memory is what they add to the store. An iteration
// is one second, so -benchtime 310x includes probes, ticks, garbage collections and a round of each task.
func BenchmarkIdle(b *testing.B) {
	const topics = 100_000
	_, west := newSites(b, slices.Concat(autoCreateAll, syncAllGroups, syncACLsOfAnn)...)
	server := newIdleTasks(numberedTopics("orders-", topics))
	west.createMirrors("dr", server.topics...)
	tasks := &host.Tasks{SourceTopics: server.sourceTopics, Configs: server, Offsets: server, ACLs: server}

	var fetches atomic.Int64
	plane := &fakeplane.Script{Do: func(_ context.Context, job *host.Job) error {
		if job.Duty.Kind != fsm.Fetch {
			b.Errorf("an idle topic has the duty %s", job.Duty.Kind)
		}
		job.Waker()
		fetches.Add(1)
		return nil
	}}

	for _, c := range []struct {
		name string
		run  func(context.Context)
	}{
		{"Run", func(ctx context.Context) { host.Run(ctx, west.cluster, plane, nil) }},
		{"Tasks", func(ctx context.Context) {
			host.Run(ctx, west.cluster, plane, &host.Options{Monitor: &west.monitor, Tasks: tasks})
		}},
		{"Work", func(ctx context.Context) {
			for w := range west.cluster.Work(ctx) {
				fetches.Add(int64(len(w.Duties)))
			}
		}},
	} {
		b.Run(c.name, func(b *testing.B) {
			storeBytes := liveBytes()
			ctx, cancel := context.WithCancel(b.Context())
			var running sync.WaitGroup
			defer running.Wait()
			defer cancel()

			fetches.Store(0)
			running.Go(func() { c.run(ctx) })
			for fetches.Load() < topics {
				time.Sleep(100 * time.Millisecond)
			}
			time.Sleep(5 * time.Second) // the first rounds
			added := liveBytes() - storeBytes

			before := cpuTime(b)
			server.calls.Store(0)
			for b.Loop() {
				time.Sleep(time.Second)
			}
			b.ReportMetric(100*float64(cpuTime(b)-before)/float64(b.Elapsed()), "%core")
			b.ReportMetric(added/1e6, "MB")
			b.ReportMetric(float64(server.calls.Load())/b.Elapsed().Seconds(), "calls/s")
			b.ReportMetric(0, "ns/op")
			if status := west.monitor.Status(); status.Running && status.Err() != nil {
				b.Error(status.Err())
			}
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
