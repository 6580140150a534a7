package validate

import (
	"slices"
	"strconv"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/link"
)

func BenchmarkCreate(b *testing.B) {
	for _, name := range cleanSeeds {
		req := cleanSeed(b, name)
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				Create(req, nil)
			}
		})
	}
}

func BenchmarkBody(b *testing.B) {
	data := seedBody(b, "bidirectional_link_east")
	b.SetBytes(int64(len(data)))
	b.ReportAllocs()
	for b.Loop() {
		checkBody(data, nil)
	}
}

// cpuTimed runs a benchmark, and reports its CPU time too, which other load on the machine changes less.
func cpuTimed(b *testing.B, do func()) {
	b.ReportAllocs()
	used := testutil.CPUTime(b, func() {
		for b.Loop() {
			do()
		}
	})
	b.ReportMetric(float64(used.Nanoseconds())/float64(b.N), "cpu-ns/op")
}

// BenchmarkDraft compares Create with Cluster.Create and Draft.Admit, for the requests of the API's specification.
func BenchmarkDraft(b *testing.B) {
	for _, name := range cleanSeeds {
		req, cluster := cleanSeed(b, name), Cluster{ID: "local"}
		seen := Observation{RemoteClusterID: req.Remote(cluster.ID)}
		if req.Mode() == link.ModeSource {
			seen.RemoteHalf = Identity{Name: "dr", ID: link.ID{2}, Mode: link.ModeDestination, ConnectionMode: link.ConnectionInbound}
			if id, err := link.ParseID(req.ClusterLinkID); err == nil {
				seen.RemoteHalf.ID = id
			}
		}

		b.Run(name+"/Create", func(b *testing.B) {
			opts := &Options{Name: "dr", NameGiven: true, LocalCluster: cluster.ID, Literal: true}
			cpuTimed(b, func() { Create(req, opts) })
		})
		b.Run(name+"/Create and Admit", func(b *testing.B) {
			cpuTimed(b, func() {
				draft, _ := cluster.Create(req, link.Query{LinkName: "dr"}, link.ID{1}) // Admit repeats the error
				if _, err := draft.Admit(nil, seen); err != nil {
					b.Fatal(err)
				}
			})
		})
	}
}

func BenchmarkAdmit(b *testing.B) {
	req := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092", "cluster.link.prefix", "p-new.")
	draft, _ := Cluster{ID: "west"}.Create(req, link.Query{LinkName: "link-new"}, link.ID{1}) // Admit repeats the error
	for _, count := range []int{1000, 10_000} {
		links := make([]Identity, count)
		for i := range links {
			links[i] = Identity{Name: "link-" + strconv.Itoa(i), ID: link.ID{2, byte(i), byte(i >> 8)}, Prefix: "p-" + strconv.Itoa(i)}
		}
		b.Run(strconv.Itoa(count)+" links", func(b *testing.B) {
			cpuTimed(b, func() {
				if _, err := draft.Admit(slices.Values(links), Observation{RemoteClusterID: "east"}); err != nil {
					b.Fatal(err)
				}
			})
		})
	}
}

func BenchmarkKeysFor(b *testing.B) {
	cpuTimed(b, func() {
		if _, err := KeysFor(link.ModeBidirectional, link.ConnectionOutbound, link.Edition{Product: link.Cloud}); err != nil {
			b.Fatal(err)
		}
	})
}
