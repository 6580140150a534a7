package store_test

import (
	"context"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// remote carries a request to another server and returns the response, as a POST over HTTPS would.
type remote func(ctx context.Context, request []byte) (response []byte, err error)

// Dial implements [store.Dialer]. A real one uses the address and the credentials of the link.
func (send remote) Dial(context.Context, store.Link) (store.Peer, error) {
	return host.NewPeer(send), nil
}

// Two clusters that exchange only bytes. host.NewPeer encodes the calls, and host.ServePeer answers them.
func ExamplePeer() {
	// A server gets its Cluster from host.New, which takes the same options, and probes the links.
	west, err := store.New("west", memstore.New(nil), nil)
	if err != nil {
		log.Fatal(err)
	}
	toWest := remote(func(ctx context.Context, request []byte) ([]byte, error) {
		// This runs in west's server. It must authenticate the caller first: a request can make a topic read-only.
		return host.ServePeer(ctx, west, request)
	})
	east, err := store.New("east", memstore.New(nil), &store.Options{Dialer: toWest})
	if err != nil {
		log.Fatal(err)
	}

	ctx := context.Background()
	created, err := east.CreateLink(ctx, "from-west", link.NewCreateRequest("bootstrap.servers", "west.example.com:9092"), nil)
	if err != nil {
		log.Fatal(err)
	}
	mirror, err := east.CreateMirror(ctx, "from-west", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	fmt.Println(created.RemoteClusterID, mirror.Status, err)
	// Output: west ACTIVE <nil>
}
