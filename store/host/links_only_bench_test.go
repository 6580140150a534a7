package host_test

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// manyLinks is east and west in one process, with running hosts of [host.LinksOnly] and many links.
type manyLinks struct {
	clusters map[string]*store.Cluster
	dials    atomic.Int64
	// unseen counts the halves that their host has not taken up yet.
	unseen sync.WaitGroup
	stop   func()
}

func startManyLinks(b *testing.B) *manyLinks {
	ctx, cancel := context.WithCancel(b.Context())
	var running sync.WaitGroup
	m := &manyLinks{clusters: map[string]*store.Cluster{}, stop: func() {
		cancel()
		running.Wait()
	}}

	var seen sync.Map
	options := &host.Options{LinkTasks: func(_ context.Context, l store.Link) error {
		if _, isAgain := seen.LoadOrStore([2]string{l.ClusterID, l.Name}, true); !isAgain {
			m.unseen.Done()
		}
		return nil
	}}
	for _, id := range []string{"east", "west"} {
		h, err := host.New(id, "server-1", memstore.New(nil), host.LinksOnly(m), &store.Options{Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			b.Fatal(err)
		}
		m.clusters[id] = h.Cluster()
		running.Go(func() {
			if err := h.Run(ctx, options); err != nil {
				b.Error(err)
			}
		})
	}
	return m
}

func (m *manyLinks) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	m.dials.Add(1)
	return m.clusters[l.RemoteClusterID], nil
}

// halfOfMany is a request to one of the clusters.
type halfOfMany struct {
	cluster string
	request *link.CreateRequest
}

// forEachSize runs a benchmark for 1000 and for 10 000 links of each kind. A lone half is probed six times a minute.
func forEachSize(b *testing.B, run func(b *testing.B, links int, halves []halfOfMany)) {
	toWest := func(mode string) halfOfMany {
		request := link.NewCreateRequest("link.mode", mode, "bootstrap.servers", "west.example.com:9092", "local.security.protocol", "PLAINTEXT")
		request.SetRemote(request.Mode(), "west")
		return halfOfMany{"east", request}
	}
	inbound := link.NewCreateRequest("connection.mode", "INBOUND")
	inbound.SourceClusterID = "east"

	for _, links := range []int{1000, 10_000} {
		b.Run(fmt.Sprint("pairs=", links), func(b *testing.B) { run(b, links, []halfOfMany{{"west", inbound}, toWest("SOURCE")}) })
		b.Run(fmt.Sprint("lone=", links), func(b *testing.B) { run(b, links, []halfOfMany{toWest("BIDIRECTIONAL")}) })
	}
}

// create creates the halves of each link, and waits until the hosts have taken them up.
func (m *manyLinks) create(b *testing.B, links int, halves []halfOfMany) {
	m.unseen.Add(links * len(halves))
	for i := range links {
		for _, h := range halves {
			if _, err := m.clusters[h.cluster].CreateLink(b.Context(), "link-"+strconv.Itoa(i), h.request, nil); err != nil {
				b.Fatal(err)
			}
		}
	}
	m.unseen.Wait()
}

// BenchmarkLinksOnlyCreation fills empty clusters. The CPU time of a link is for all its halves, with the hosts' work.
func BenchmarkLinksOnlyCreation(b *testing.B) {
	forEachSize(b, func(b *testing.B, links int, halves []halfOfMany) {
		var cpu time.Duration
		for b.Loop() {
			m := startManyLinks(b)
			cpu += testutil.CPUTime(b, func() { m.create(b, links, halves) })
			m.stop()
		}
		b.ReportMetric(float64(cpu.Microseconds())/float64(b.N*links), "cpu-µs/link")
	})
}

// BenchmarkLinksOnlyProbes lets the hosts of both clusters probe for a real minute.
func BenchmarkLinksOnlyProbes(b *testing.B) {
	forEachSize(b, func(b *testing.B, links int, halves []halfOfMany) {
		m := startManyLinks(b)
		defer m.stop()
		m.create(b, links, halves)

		var cpu time.Duration
		m.dials.Store(0)
		for b.Loop() {
			cpu += testutil.CPUTime(b, func() { time.Sleep(time.Minute) })
		}
		b.ReportMetric(float64(cpu.Milliseconds())/float64(b.N), "cpu-ms/minute")
		b.ReportMetric(float64(m.dials.Load())/float64(b.N), "probes/minute")
	})
}
