package readme_test

import (
	"net/http/httptest"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

func TestEvacuate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { checkEvacuate(t, storetest.Histories().Draw(t, "history")) })
}

func checkEvacuate(t clustertest.TB, history clustertest.History) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west", "link.mode", "DESTINATION")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.SetFetchMax(10) // records a minute, so that the mirror topic can lag
	server := httptest.NewServer(resttest.Handler(w.World, nil))
	defer server.Close()
	client := &Client{URL: server.URL + "/kafka/v3/clusters/west", Sleep: func(d time.Duration) { w.Advance(d) }}

	w.Play(history) // makes the first moves; the others happen between the client's requests
	written := w.EndOffsets("east", "orders")[0]
	err := client.Evacuate("dr")

	if err != nil || !w.Writable("west", "orders") {
		t.Fatalf("orders is not writable after Evacuate; error: %v", err)
	}
	if kept := w.EndOffsets("west", "orders")[0]; kept < written && !history.MayLoseRecords() {
		t.Fatalf("%d of %d records are left", kept, written)
	}
}
