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

// manyLinks is east and west in one process, with hosts of [host.LinksOnly].
type manyLinks struct {
	hosts map[string]*host.Host
	dials atomic.Int64
}

func newManyLinks(b *testing.B) *manyLinks {
	m := &manyLinks{hosts: map[string]*host.Host{}}
	for _, id := range []string{"east", "west"} {
		h, err := host.New(id, "server-1", memstore.New(nil), host.LinksOnly(m), &store.Options{Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			b.Fatal(err)
		}
		m.hosts[id] = h
	}
	return m
}

func (m *manyLinks) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	m.dials.Add(1)
	return m.hosts[l.RemoteClusterID].Cluster(), nil
}

// halfOfMany is a request to one of the clusters.
type halfOfMany struct {
	cluster string
	request *link.CreateRequest
}

// forEachSize runs a benchmark for 1000 and for 10 000 links of each kind. A half without its partner is probed more often.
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

func (m *manyLinks) create(b *testing.B, prefix string, links int, halves []halfOfMany) {
	for i := range links {
		for _, h := range halves {
			if _, err := m.hosts[h.cluster].Cluster().CreateLink(b.Context(), prefix+strconv.Itoa(i), h.request, nil); err != nil {
				b.Fatal(err)
			}
		}
	}
}

// BenchmarkLinksOnlyCreation creates all halves of the last 1000 links. The hosts don't run, because the CPU time of their
// probes would grow with the load of the machine.
func BenchmarkLinksOnlyCreation(b *testing.B) {
	const measured = 1000
	forEachSize(b, func(b *testing.B, links int, halves []halfOfMany) {
		var cpu time.Duration
		for b.Loop() {
			m := newManyLinks(b)
			m.create(b, "old-", links-measured, halves)
			cpu += testutil.CPUTime(b, func() { m.create(b, "new-", measured, halves) })
		}
		b.ReportMetric(float64(cpu.Microseconds())/float64(b.N*measured), "cpu-µs/link")
	})
}

// BenchmarkLinksOnlyProbes lets the hosts of both clusters probe for a real minute, once they have taken up all links.
func BenchmarkLinksOnlyProbes(b *testing.B) {
	forEachSize(b, func(b *testing.B, links int, halves []halfOfMany) {
		m := newManyLinks(b)
		m.create(b, "link-", links, halves)

		var running sync.WaitGroup
		defer running.Wait()
		ctx, stop := context.WithCancel(b.Context())
		defer stop()
		for _, h := range m.hosts {
			running.Go(func() {
				if err := h.Run(ctx, nil); err != nil {
					b.Error(err)
				}
			})
		}
		for _, h := range halves {
			for m.hosts[h.cluster].Monitor().Status().Links < links && !b.Failed() {
				time.Sleep(time.Second)
			}
		}

		var cpu time.Duration
		var probes int64
		for b.Loop() {
			cpu += testutil.CPUTime(b, func() {
				m.dials.Store(0)
				time.Sleep(time.Minute)
				probes += m.dials.Load()
			})
		}
		b.ReportMetric(float64(cpu.Milliseconds())/float64(b.N), "cpu-ms/minute")
		b.ReportMetric(float64(probes)/float64(b.N), "probes/minute")
	})
}
