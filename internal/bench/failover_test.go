package bench

import (
	"context"
	"flag"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/boltstore"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

var failoverTopics = flag.String("topics", "200", "numbers of mirror topics for FailoverAll and ReverseAll, with commas between them")

// failoverBackend opens an empty backend, and closes it when b ends.
type failoverBackend struct {
	name string
	open func(b *testing.B) kv.Backend
}

// failoverBackends are those of FailoverAll. To add one, append to it in the init function of another file.
var failoverBackends = []failoverBackend{
	{"memstore", func(*testing.B) kv.Backend { return memstore.New(nil) }},
	{"bolt", func(b *testing.B) kv.Backend {
		file, err := boltstore.Open(filepath.Join(b.TempDir(), "store"), nil)
		must(b, err)
		b.Cleanup(func() { must(b, file.Close()) })
		return file
	}},
	{"etcd", func(b *testing.B) kv.Backend {
		etcd, err := etcdstore.Open(startEtcd(b), nil)
		must(b, err)
		b.Cleanup(func() { must(b, etcd.Close()) })
		return etcd
	}},
}

// failoverWay is a way to fail all topics over. measure does that once, and returns its cost.
type failoverWay struct {
	name    string
	measure func(b *testing.B, on failoverBackend, topics int) expense
}

var failoverWays = []failoverWay{{"bare", writeBare}}

// expense is elapsed time, and the CPU time of the process meanwhile.
type expense struct{ elapsed, computed time.Duration }

func expenseOf(do func()) expense {
	runtime.GC()
	begin, before := time.Now(), cpuTime()
	do()
	return expense{time.Since(begin), cpuTime() - before}
}

// BenchmarkFailoverAll measures the time from the request to fail over all mirror topics of a link
// until all are writable. Each iteration fills a new store, so use -benchtime=1x.
func BenchmarkFailoverAll(b *testing.B) {
	for _, on := range failoverBackends {
		for size := range strings.SplitSeq(*failoverTopics, ",") {
			topics, err := strconv.Atoi(size)
			must(b, err)

			for _, way := range failoverWays {
				b.Run(on.name+"/"+size+"/"+way.name, func(b *testing.B) {
					var sum expense
					for range b.N {
						one := way.measure(b, on, topics)
						sum.elapsed += one.elapsed
						sum.computed += one.computed
					}
					b.ReportMetric(float64(sum.elapsed)/float64(b.N), "ns/op")
					b.ReportMetric(float64(sum.computed)/float64(b.N), computed)
				})
			}
		}
	}
}

// recording is a backend that keeps the operations on mirror topics and their index.
type recording struct {
	kv.Backend
	ops []kv.Op
}

func (r *recording) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	for _, op := range t.Ops {
		if strings.HasPrefix(op.Key, "c/east/m/") || strings.HasPrefix(op.Key, "c/east/s/") {
			r.ops = append(r.ops, op)
		}
	}
	return r.Backend.Commit(ctx, t)
}

// fill copies a link with ACTIVE mirror topics to a backend. It returns the store in memory
// where they were created.
func fill(b *testing.B, to kv.Backend, topics int) kv.Backend {
	from := memstore.New(nil)
	c := open(b, from)
	_, err := c.CreateLink(b.Context(), linkName, newLink(), nil)
	must(b, err)
	for i := range topics {
		_, err := c.CreateMirror(b.Context(), linkName, &link.CreateMirrorRequest{SourceTopicName: topicName(i)}, nil)
		must(b, err)
	}

	page, err := from.Scan(b.Context(), kv.Range{Limit: 3*topics + 100})
	must(b, err)
	ops := make([]kv.Op, len(page.Records))
	for i, rec := range page.Records {
		ops[i] = kv.Op{Key: rec.Key, Value: rec.Value}
	}
	commitFull(b, to, ops)
	return from
}

// commitFull commits operations in transactions of the greatest size, one after the other.
func commitFull(b *testing.B, to kv.Backend, ops []kv.Op) {
	for len(ops) > 0 {
		n := min(len(ops), to.MaxOps())
		_, err := to.Commit(b.Context(), kv.Txn{Ops: ops[:n]})
		must(b, err)
		ops = ops[n:]
	}
}

func requestFailover(b *testing.B, c *store.Cluster) {
	call := store.Call{Operation: link.Operation(link.Failover), Link: linkName, Body: []byte(`{"mirror_topic_name_pattern":".*"}`)}
	must(b, c.Do(b.Context(), call).Err)
}

var stoppedAt = fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{1000}}

// writeBare only writes the records of mirror topics and of their index that a failover writes.
// It reads nothing, and has no conditions, counters, notes or watch.
func writeBare(b *testing.B, on failoverBackend, topics int) expense {
	backend := on.open(b)
	r := &recording{Backend: fill(b, backend, topics)}
	c := open(b, r)
	requestFailover(b, c)
	requested := len(r.ops)
	for i := range topics {
		_, err := seam.Of(c).Report(b.Context(), linkName, topicName(i), stoppedAt, nil)
		must(b, err)
	}
	must(b, r.Close())

	return expenseOf(func() {
		commitFull(b, backend, r.ops[:requested])
		commitFull(b, backend, r.ops[requested:])
	})
}

// hostSetup is what the process of the cluster east is made of.
type hostSetup struct {
	backend kv.Backend
	dialer  store.Dialer
	metrics store.Metrics
	// fetching is called when the host begins to fetch a topic.
	fetching func()
}

// openHost opens the cluster east. run does its work until the context is done.
type openHost func(*testing.B, hostSetup) (c *store.Cluster, run func(context.Context) error)

// stops is a [store.Metrics] that closes all when the last topic has stopped.
type stops struct {
	left atomic.Int64
	all  chan struct{}
}

func (*stops) Requested(context.Context, link.Operation) {}
func (*stops) Conflicted(context.Context)                {}
func (s *stops) Applied(_ context.Context, _ store.RecordKind, event string) {
	if event == string(fsm.EventDrained) && s.left.Add(-1) == 0 {
		close(s.all)
	}
}

// hostedBy measures a failover in a process whose host is fetching all topics. It also reports what the host's first
// start has cost until then.
func hostedBy(openEast openHost) func(*testing.B, failoverBackend, int) expense {
	return func(b *testing.B, on failoverBackend, topics int) expense {
		backend := on.open(b)
		must(b, fill(b, backend, topics).Close())
		west, err := store.New("west", memstore.New(nil), nil)
		must(b, err)
		stopped := &stops{all: make(chan struct{})}
		stopped.left.Store(int64(topics))
		var fetching atomic.Int64
		c, run := openEast(b, hostSetup{backend, dialer{west}, stopped, func() { fetching.Add(1) }})

		ctx, cancel := context.WithCancel(b.Context())
		defer cancel()
		ended := make(chan error, 1)
		start := expenseOf(func() {
			go func() { ended <- run(ctx) }()
			for fetching.Load() < int64(topics) && len(ended) == 0 {
				time.Sleep(10 * time.Millisecond)
			}
		})
		b.ReportMetric(float64(start.elapsed), "start-ns")
		b.ReportMetric(float64(start.computed), "start-cpu-ns")

		spent := expenseOf(func() {
			requestFailover(b, c)
			awaitStops(b, c, stopped, ended)
		})
		cancel()
		must(b, <-ended)
		checkWritable(b, c, topics)
		return spent
	}
}

// awaitStops also asks the store now and then, because a commit with an unknown outcome is not counted.
func awaitStops(b *testing.B, c *store.Cluster, stopped *stops, hostEnded <-chan error) {
	for {
		select {
		case <-stopped.all:
			return
		case err := <-hostEnded:
			b.Fatalf("the host has ended: %v", err)
		case <-time.After(time.Second):
		}

		pending, err := c.ListMirrors(b.Context(), store.MirrorQuery{Link: linkName, Status: link.MirrorPendingStopped, Limit: 1})
		must(b, err)
		if len(pending.Mirrors) == 0 {
			return
		}
	}
}

func checkWritable(b *testing.B, c *store.Cluster, topics int) {
	all, err := c.ListMirrors(b.Context(), store.MirrorQuery{Link: linkName, Limit: topics})
	must(b, err)
	writable := 0
	for i := range all.Mirrors {
		if all.Mirrors[i].Writable() {
			writable++
		}
	}
	if writable != topics {
		b.Fatalf("%d of %d topics are writable", writable, topics)
	}
}
