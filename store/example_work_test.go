package store_test

import (
	"context"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A host that gets its work as it comes. A real one hands each Work to a goroutine, which
// repeats what fails until there is news about the mirror.
func ExampleCluster_Work() {
	west := &broker{topics: map[string][]string{"orders": {"one", "two"}}}
	east := &broker{topics: map[string][]string{}, others: map[string]*broker{"west.example.com:9092": west}}
	for id, b := range map[string]*broker{"east": east, "west": west} {
		var err error
		if b.links, err = store.New(id, memstore.New(nil), &store.Options{Host: "host-1", Dialer: b, Topics: b}); err != nil {
			log.Fatal(err)
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	if _, err := east.links.CreateLink(ctx, "from-west", link.NewCreateRequest("bootstrap.servers", "west.example.com:9092"), nil); err != nil {
		log.Fatal(err)
	}
	if _, err := east.links.CreateMirror(ctx, "from-west", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil); err != nil {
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
		for _, d := range w.Duties {
			switch d.Kind {
			case fsm.Fetch:
				east.topics[topic] = append(east.topics[topic], east.otherEnd(&w.Link).topics[d.SourceTopic][len(east.topics[topic]):]...)
			case fsm.Drain: // nothing is fetched any more, and all is there
				_, err = east.links.Done(ctx, d, fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced})
			}
		}
		fmt.Println(w.Mirror.Status, east.topics[topic], err)
		switch w.Mirror.Status {
		case link.MirrorActive: // somebody promotes it
			_, err = east.links.AlterMirror(ctx, "from-west", topic, link.Promote, nil)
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
