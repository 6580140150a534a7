package memstore_test

import (
	"context"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func Example() {
	backend := memstore.New(nil)
	defer backend.Close()

	// A server gets its Cluster from host.New, which takes the same options, and probes the links.
	cluster, err := store.New("east", backend, nil)
	if err != nil {
		log.Fatal(err)
	}

	request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "connection.mode", "INBOUND")
	request.RemoteClusterID = "west"
	if _, err := cluster.CreateLink(context.Background(), "dr", request, nil); err != nil {
		log.Fatal(err)
	}

	created, err := cluster.GetLink(context.Background(), "dr")
	fmt.Println(created.Name, created.RemoteClusterID, err)
	// Output: dr west <nil>
}
