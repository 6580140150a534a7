package provision_test

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"net/http/httptest"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// West is to mirror the topic orders of east.
func Example() {
	send, stop := simulateClusters() // your own function sends a request to a cluster's REST API
	defer stop()
	r := provision.New(send)

	request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092")
	request.SourceClusterID = "east"
	dr := provision.Link{Name: "dr", Halves: []provision.Half{
		{Cluster: "west", Request: request, Topics: []string{"orders"}},
	}}

	for range 2 {
		result := r.Apply(context.Background(), dr)
		for _, change := range result.Changes {
			fmt.Println(change)
		}
		fmt.Println(len(result.Changes), "changes, waits:", result.Err())
	}
	// Output:
	// POST /clusters/west/links?link_name=dr {"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}]}
	// POST /clusters/west/links/dr/mirrors {"source_topic_name":"orders"}
	// 2 changes, waits: <nil>
	// 0 changes, waits: <nil>
}

// simulateClusters returns the REST API of east, which has the topic orders, and of west. Both answer as Confluent Cloud does.
func simulateClusters() (send procedure.SendFunc, stop func()) {
	world := clustertest.New()
	for _, id := range []string{"east", "west"} {
		if _, err := world.AddCluster(id, nil); err != nil {
			log.Fatal(err)
		}
	}
	if err := world.CreateTopic("east", "orders", 1); err != nil {
		log.Fatal(err)
	}

	api := resttest.Handler(world, &resttest.Options{Quirks: resttest.RecordedQuirks(link.Cloud)})
	send = func(ctx context.Context, _, method, path string, body []byte) (int, []byte, error) {
		reply := httptest.NewRecorder()
		api.ServeHTTP(reply, httptest.NewRequestWithContext(ctx, method, resttest.Prefix+path, bytes.NewReader(body)))
		return reply.Code, reply.Body.Bytes(), nil
	}
	return send, world.Close
}
