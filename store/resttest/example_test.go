package resttest_test

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// A Go test serves simulated clusters to the client that it tests.
func ExampleHandler() {
	world := clustertest.New()
	for _, id := range []string{"east", "west"} {
		if _, err := world.AddCluster(id, nil); err != nil {
			log.Fatal(err)
		}
	}
	if err := world.Link(context.Background(), "dr", "west", "east"); err != nil {
		log.Fatal(err)
	}
	server := httptest.NewServer(resttest.Handler(world, nil))
	defer server.Close()

	resp, err := http.Get(server.URL + resttest.Prefix + "/clusters/east/links/dr")
	if err != nil {
		log.Fatal(err)
	}
	defer resp.Body.Close()
	fmt.Println(resp.Status)
	// Output: 200 OK
}

// The first request meets a rate limit. The second one promotes the topic, but its answer is lost.
func TestExampleOfFaults(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	server := httptest.NewServer(resttest.Handler(w.World, nil))
	defer server.Close()

	promote := clustertest.Match{What: "promote"}
	limited := w.Fault(clustertest.Fault{On: promote, Err: clustertest.HTTPStatus(429)})
	dropped := w.Fault(clustertest.Fault{On: promote, Err: clustertest.ErrDropped, After: true})

	promoteWithRetries(t, server.URL, "west", "dr", "orders") // the client under test
	w.Eventually("west", "orders", link.MirrorStopped)
	if limited.Hits() != 1 || dropped.Hits() != 1 { // a fault that never fires fails no test by itself
		t.Error("the client has not met both faults")
	}
}

// promoteWithRetries expects to need three requests.
func promoteWithRetries(t *testing.T, base, cluster, linkName, topic string) {
	t.Helper()
	c := &client{t: t, url: base, login: func(*http.Request) {}}
	for _, status := range []int{429, 0, 200} {
		c.expect(status, "", "POST", resttest.Prefix+"/clusters/"+cluster+"/links/"+linkName+"/mirrors:promote", `{"mirror_topic_names":["`+topic+`"]}`)
	}
}
