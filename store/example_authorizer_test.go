package store_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// readers may look at everything, and others may do everything.
type readers map[string]bool

// Authorize implements [store.Authorizer].
func (r readers) Authorize(_ context.Context, a store.Action) error {
	switch a.Operation {
	case link.OpListLinks, link.OpGetLink, link.OpListConfigs, link.OpGetConfig, link.OpListMirrors, link.OpGetMirror:
		return nil
	}
	if r[a.Actor] {
		return errors.New("may only read") // the caller sees the API's own text
	}
	return nil
}

// Who asks is in the context, from the login to the Authorizer and to those who watch.
func ExampleAuthorizer() {
	// A server gets its Cluster from host.New, which takes the same options, and probes the links.
	cluster, err := store.New("east", memstore.New(nil), &store.Options{Authorizer: readers{"audit": true}})
	if err != nil {
		log.Fatal(err)
	}
	for _, user := range []string{"audit", "ops"} {
		ctx := store.WithActor(context.Background(), user)
		request := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092")
		_, err := cluster.CreateLink(ctx, "from-west", request, &store.CreateLinkOptions{SkipRemote: true})
		if err != nil {
			answer := store.APIError(err, link.Edition{})
			fmt.Println(user, answer.Status, answer.Body.Message)
			continue
		}
		fmt.Println(user, "created a link")
	}
	// Output:
	// audit 401 Not authorized: the authenticated user didn't have the right access to the resource
	// ops created a link
}
