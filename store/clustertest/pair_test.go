package clustertest_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// Every link that package linktest draws can be made, and copies.
func TestPairs(t *testing.T) {
	testsize.Checks(t, 15)
	testsize.Soak(t, 1000)
	rapid.Check(t, func(t *rapid.T) {
		pair := linktest.Pair().Draw(t, "pair")
		w := clustertest.NewT(t)
		requests, clusters := []*link.CreateRequest{pair.A, pair.B}, []string{pair.ClusterA, pair.ClusterB}
		for i, id := range clusters {
			address := ""
			if other := requests[1-i]; other != nil {
				address, _ = other.Value("bootstrap.servers")
			}
			w.AddCluster(id, &clustertest.ClusterOptions{Address: address})
		}
		if pair.B != nil && pair.B.ConnectionMode() == link.ConnectionInbound { // who waits comes first
			slices.Reverse(requests)
			slices.Reverse(clusters)
		}
		id := ""
		for i, req := range requests {
			if req == nil {
				continue
			}
			if req.ClusterLinkID != "" {
				req.ClusterLinkID = id
			}
			created, err := w.Cluster(clusters[i]).CreateLink(t.Context(), pair.Name, req, nil)
			if err != nil {
				t.Fatal(err)
			}
			id = created.ID.String()
		}
		source, host := pair.ClusterB, pair.ClusterA
		if pair.Shape == linktest.SourceInitiated {
			source, host = host, source
		}
		w.CreateTopic(source, "orders", 1)
		w.Produce(source, "orders", 3)
		w.SetLinkConfig(host, pair.Name, "cluster.link.paused", "false")
		mirror := w.Mirror(host, pair.Name, "orders")
		w.Settle()
		if got := w.EndOffsets(host, mirror.Topic); !slices.Equal(got, []int64{3}) {
			t.Errorf("the mirror ends at %v", got)
		}
		w.Check()
	})
}
