package store_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A view of a cluster that stays right: all that is there, and then each change since.
func ExampleCluster_Watch() {
	ctx := context.Background()
	// A server gets its Cluster from host.New, which takes the same options, and probes the links.
	cluster, err := store.New("east", memstore.New(nil), nil)
	if err != nil {
		log.Fatal(err)
	}
	request := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092")
	if _, err := cluster.CreateLink(ctx, "from-west", request, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
		log.Fatal(err)
	}

	snapshot, err := cluster.Snapshot(ctx)
	if err != nil {
		log.Fatal(err)
	}
	view := map[string]store.Link{}
	for _, l := range snapshot.Links {
		view[l.Name] = l
	}

	// Meanwhile somebody pauses the link and deletes it.
	ops := store.WithActor(ctx, "ops")
	if _, err := cluster.AlterLinkConfigs(ops, "from-west", pausing(true), nil); err != nil {
		log.Fatal(err)
	}
	if err := cluster.DeleteLink(ops, "from-west", nil); err != nil {
		log.Fatal(err)
	}

	for event, err := range cluster.Watch(ctx, snapshot.Revision) {
		if errors.Is(err, kv.ErrCompacted) {
			break // too far behind: begin anew with a snapshot
		}
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(event.Name, event.Link, "by", event.Actor)
		if event.NewLink != nil {
			view[event.Link] = *event.NewLink
		} else if event.Kind == store.KindLink {
			delete(view, event.Link)
		}
		if len(view) == 0 {
			break // a server goes on until its context is done
		}
	}
	// Output:
	// pause from-west by ops
	// delete from-west by ops
}
