package linktest_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
)

// examples returns 1000 draws.
func examples[T any](g *rapid.Generator[T]) []T {
	list := make([]T, 1000)
	for seed := range list {
		list[seed] = g.Example(seed)
	}
	return list
}

// tally counts what draws look like.
func tally[T any](draws []T, kind func(T) string) map[string]int {
	counts := map[string]int{}
	for _, v := range draws {
		counts[kind(v)]++
	}
	return counts
}

func TestDistribution(t *testing.T) {
	if testing.Short() {
		t.Skip("draws many requests")
	}

	modes := func(r *link.CreateRequest) string { return string(r.Mode()) + "+" + string(r.ConnectionMode()) }
	has := func(key string) func(*link.CreateRequest) string {
		return func(r *link.CreateRequest) string {
			if r.Lookup(key) != nil {
				return "with"
			}
			return "without"
		}
	}
	value := func(key string) func(*link.CreateRequest) string {
		return func(r *link.CreateRequest) string { v, _ := r.Value(key); return v }
	}
	requests := examples(linktest.CreateRequest())
	for _, tc := range []struct {
		name string
		got  map[string]int
		want string
	}{
		{"mode", tally(examples(linktest.Mode()), func(m link.Mode) string { return string(m) }), "DESTINATION SOURCE BIDIRECTIONAL"},
		{"connection", tally(examples(linktest.ConnectionMode()), func(m link.ConnectionMode) string { return string(m) }), "OUTBOUND INBOUND"},
		{"shape", tally(examples(linktest.Pair()), func(p linktest.Halves) string { return p.Shape }), strings.Join(linktest.Shapes(), " ")},
		{
			"half", tally(requests, modes),
			"DESTINATION+OUTBOUND DESTINATION+INBOUND SOURCE+OUTBOUND BIDIRECTIONAL+OUTBOUND BIDIRECTIONAL+INBOUND",
		},
		{"link.mode given", tally(requests, has("link.mode")), "with without"},
		{"prefix", tally(requests, has("cluster.link.prefix")), "with without"},
		{"acl sync", tally(requests, has("acl.sync.enable")), "with without"},
		{"offset sync", tally(requests, has("consumer.offset.sync.enable")), "with without"},
		{"protocol", tally(requests, value("security.protocol")), "SASL_SSL SASL_PLAINTEXT SSL PLAINTEXT"},
		{"mechanism", tally(requests, value("sasl.mechanism")), "PLAIN SCRAM-SHA-256 SCRAM-SHA-512"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for want := range strings.FieldsSeq(tc.want) {
				if tc.got[want] < 20 {
					t.Errorf("%s appears %d times in 1000 draws: %v", want, tc.got[want], tc.got)
				}
			}
		})
	}
}

func TestNamesAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		if err := link.CheckName(linktest.Name().Draw(t, "name")); err != nil {
			t.Error(err)
		}
		if err := link.CheckTopic(linktest.Topic().Draw(t, "topic")); err != nil {
			t.Error(err)
		}
		if err := link.CheckClusterID(linktest.ClusterID().Draw(t, "cluster")); err != nil {
			t.Error(err)
		}
		if linktest.ID().Draw(t, "id").IsZero() {
			t.Error("zero id")
		}
	})
}

// Each half has the modes that its shape says, knows the other cluster by the
// member that its mode says, and no name twice.
func TestPairsFit(t *testing.T) {
	type half struct {
		mode link.Mode
		conn link.ConnectionMode
	}
	want := map[string][2]half{
		linktest.DestinationInitiated:  {{link.ModeDestination, link.ConnectionOutbound}},
		linktest.SourceInitiated:       {{link.ModeSource, link.ConnectionOutbound}, {link.ModeDestination, link.ConnectionInbound}},
		linktest.BidirectionalOutbound: {{link.ModeBidirectional, link.ConnectionOutbound}, {link.ModeBidirectional, link.ConnectionOutbound}},
		linktest.BidirectionalInbound:  {{link.ModeBidirectional, link.ConnectionOutbound}, {link.ModeBidirectional, link.ConnectionInbound}},
	}
	remote := func(r *link.CreateRequest) string {
		return map[link.Mode]string{
			link.ModeDestination: r.SourceClusterID, link.ModeSource: r.DestinationClusterID, link.ModeBidirectional: r.RemoteClusterID,
		}[r.Mode()]
	}
	rapid.Check(t, func(t *rapid.T) {
		p := linktest.Pair().Draw(t, "pair")
		requests, others := []*link.CreateRequest{p.A, p.B}, []string{p.ClusterB, p.ClusterA}
		for i, r := range requests {
			w := want[p.Shape][i]
			if r == nil {
				if w != (half{}) {
					t.Fatalf("%s: half %d is missing", p.Shape, i)
				}
				continue
			}
			if got := (half{r.Mode(), r.ConnectionMode()}); got != w {
				t.Errorf("%s: half %d is %v", p.Shape, i, got)
			}
			if remote(r) != others[i] {
				t.Errorf("%s: half %d knows %q, want %q", p.Shape, i, remote(r), others[i])
			}
			if _, dials := r.Value("bootstrap.servers"); dials != (w.conn == link.ConnectionOutbound) {
				t.Errorf("%s: half %d: bootstrap.servers %v", p.Shape, i, dials)
			}
			seen := map[string]bool{}
			for k, c := range r.Configs {
				if seen[c.Name] || c.Index != k {
					t.Errorf("%s: twice, or index %d at %d", c.Name, c.Index, k)
				}
				seen[c.Name] = true
				key, ok := link.LookupKey(c.Name)
				if !ok || !slices.Contains(key.Modes, w.mode) || !slices.Contains(key.Connections, w.conn) {
					t.Errorf("%s has no effect on %v", c.Name, w)
				}
			}
		}
		if p.ClusterA == p.ClusterB || p.Name == "" {
			t.Errorf("pair %+v", p)
		}
	})
}
