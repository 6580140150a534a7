package provision_test

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"net/http/httptest"

	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// West is to mirror the topic orders of east. Both clusters are simulated, and answer as Confluent Cloud does.
func Example() {
	ctx := context.Background()
	world := clustertest.New()
	defer world.Close()
	for _, id := range []string{"east", "west"} {
		if _, err := world.AddCluster(id, nil); err != nil {
			log.Fatal(err)
		}
	}
	if err := world.CreateTopic("east", "orders", 1); err != nil {
		log.Fatal(err)
	}
	api := resttest.Handler(world, &resttest.Options{Quirks: resttest.RecordedQuirks(link.Cloud)})

	// Your function sends the request to the REST API of the cluster.
	r := provision.New(func(ctx context.Context, cluster, method, path string, body []byte) (int, []byte, error) {
		reply := httptest.NewRecorder()
		api.ServeHTTP(reply, httptest.NewRequestWithContext(ctx, method, resttest.Prefix+path, bytes.NewReader(body)))
		return reply.Code, reply.Body.Bytes(), nil
	})

	request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092", "security.protocol", "SSL")
	request.SourceClusterID = "east"
	dr := provision.Link{Name: "dr", Halves: []provision.Half{{Cluster: "west", Request: request, Topics: []string{"orders"}}}}

	result := r.Apply(ctx, dr)
	for _, change := range result.Changes {
		fmt.Println(change)
	}
	fmt.Println("waits:", result.Err())
	fmt.Println("changes of the next pass:", len(r.Apply(ctx, dr).Changes))
	fmt.Println(r.Remove(ctx, dr).Err())
	// Output:
	// POST /clusters/west/links?link_name=dr {"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"},{"name":"security.protocol","value":"SSL"}]}
	// POST /clusters/west/links/dr/mirrors {"source_topic_name":"orders"}
	// waits: <nil>
	// changes of the next pass: 0
	// link dr: cluster west: topic orders: the mirror topic is ACTIVE; stop its producers on east, and promote it (live-mirrors)
}
