package store_test

import (
	"context"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/link"
)

// A real server uses host.New of package store/host, which has this loop. The loop gets its work as it comes, and does
// it with the broker of the example of [store.Cluster.Duties]. Work yields no duty twice, so a complete loop hands each
// Work to a goroutine, which repeats its duties until there is a newer Work for the topic.
func ExampleCluster_Work() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	_, east, err := linkedBrokers(ctx)
	if err != nil {
		log.Fatal(err)
	}

	for w, err := range east.links.Work(ctx) {
		if err != nil {
			log.Fatal(err)
		}
		topic := w.Mirror.Topic
		if topic == "" || w.Stop {
			continue // the link's own work, and what is no longer this host's
		}
		if len(w.Duties) > 0 {
			err = east.attendTopic(ctx, w.Duties)
		}
		fmt.Println(w.Mirror.Status, east.topics[topic], err)
		switch w.Mirror.Status {
		case link.MirrorActive: // somebody promotes it
			_, err = east.links.AlterMirror(ctx, "dr", topic, link.Promote, nil)
		case link.MirrorStopped:
			stop()
		}
		if err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// ACTIVE [one two] <nil>
	// PENDING_STOPPED [one two] <nil>
	// STOPPED [one two] <nil>
}
