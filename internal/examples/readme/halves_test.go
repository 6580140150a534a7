package readme_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

func TestOwnHalves(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	west := link.NewCreateRequest("connection.mode", "INBOUND")
	west.SourceClusterID = "east"
	east := link.NewCreateRequest("link.mode", "SOURCE", "bootstrap.servers", w.Address("west"),
		"local.security.protocol", "PLAINTEXT")
	east.DestinationClusterID = "west"

	if _, err := w.Cluster("west").CreateLink(t.Context(), "dr", west, nil); err != nil { // INBOUND first
		t.Fatal(err)
	}
	if _, err := w.Cluster("east").CreateLink(t.Context(), "dr", east, nil); err != nil {
		t.Fatal(err)
	}

	w.CreateTopic("east", "orders", 1) // one partition
	w.Produce("east", "orders", 10)
	w.Mirror("west", "dr", "orders")
	w.Settle() // finish all pending work
	if got := w.EndOffsets("west", "orders"); !slices.Equal(got, []int64{10}) {
		t.Errorf("the mirror topic ends at %v, want [10]", got)
	}
}
