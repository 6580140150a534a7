package hosttest_test

import (
	"context"
	"log"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/hosttest"
)

// broker stands for your server, with the methods of hosttest.Server. internal/docs/SERVER.md has a complete one.
type broker struct {
	hosttest.Server

	links *store.Cluster // tells it whether producers may write
	other *broker        // the source of its mirror topics
}

// In a test, call Run with the same arguments: it has a subtest for each check.
func ExampleCheck() {
	open := func(_ context.Context, eastLinks, westLinks *store.Cluster) (hosttest.Server, hosttest.Server, error) {
		east := &broker{links: eastLinks}
		west := &broker{links: westLinks, other: east}
		east.other = west
		return east, west, nil
	}

	if err := hosttest.Check(context.Background(), open, nil); err != nil {
		log.Fatal(err) // a line for each check that failed
	}
}
