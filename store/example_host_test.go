package store_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// broker is what a server has beside its [store.Cluster]: topics, of one partition
// here, and a way to other clusters.
type broker struct {
	links  *store.Cluster
	topics map[string][]string // records
	others map[string]*broker  // by address
}

// Dial implements [store.Dialer]. A *store.Cluster in the same process is itself a
// [store.Peer]; for one elsewhere a server brings its own transport.
func (b *broker) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	if other := b.otherEnd(&l); other != nil {
		return other.links, nil
	}
	return nil, store.ErrPeerUnreachable
}

// otherEnd finds who is at the address that a link dials.
func (b *broker) otherEnd(l *store.Link) *broker {
	return b.others[l.Value("bootstrap.servers")]
}

// Topic implements [store.Topics].
func (b *broker) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	records, ok := b.topics[name]
	if !ok {
		return store.TopicInfo{}, nil
	}
	return store.TopicInfo{Exists: true, Partitions: 1, EndOffsets: []int64{int64(len(records))}}, nil
}

// attend is one round of what a server does all the time. It keeps nothing in mind:
// after a crash the cluster tells the same duties again.
func (b *broker) attend(ctx context.Context) error {
	links, err := b.links.ListLinks(ctx, store.PageQuery{}) // and so on with After: links.Next
	if err != nil {
		return err
	}
	for _, l := range links.Links { // every availability.check.ms
		if _, err := b.links.Probe(ctx, l.Name); err != nil {
			return err
		}
	}
	page, err := b.links.Duties(ctx, store.MirrorQuery{}) // and so on with After: page.Next
	if err != nil {
		return err
	}
	for _, duty := range page.Duties {
		if err := b.do(ctx, duty); err != nil {
			log.Printf("%s of %s: %v", duty.Kind, duty.Topic, err) // it stays due
		}
	}
	_, err = b.links.Tick(ctx, time.Time{}) // enforces deadlines
	return err
}

// do does one duty: what is about records itself, and reports it; what is between the
// two halves of a link through Deliver.
func (b *broker) do(ctx context.Context, duty store.Duty) error {
	report := func(e fsm.MirrorEvent) error {
		_, err := b.links.Report(ctx, duty.Link, duty.Topic, e, nil)
		return err
	}
	switch duty.Kind {
	case fsm.Fetch:
		l, err := b.links.GetLink(ctx, duty.Link)
		if err != nil {
			return err
		}
		have := len(b.topics[duty.Topic])
		b.topics[duty.Topic] = append(b.topics[duty.Topic], b.otherEnd(&l).topics[duty.SourceTopic][have:]...)
		return nil
	case fsm.Drain: // all was fetched, and topic configs and consumer offsets copied to the end
		return report(fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced})
	case fsm.StopLocally: // a failover waits for nobody
		return report(fsm.MirrorEvent{Name: fsm.EventDrained})
	case fsm.Synchronize: // a reverse has fenced the source, and nothing is left to fetch
		return report(fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp})
	case fsm.Truncate:
		b.topics[duty.Topic] = b.topics[duty.Topic][:duty.Offsets[0]]
		return report(fsm.MirrorEvent{Name: fsm.EventTruncated})
	case fsm.Fence: // whoever takes a producer's records asks FindMirror first
		return nil
	}
	return b.links.Deliver(ctx, duty)
}

// A server around two clusters: it serves requests, and besides looks after links and
// mirror topics round by round.
func ExampleCluster_Duties() {
	ctx := context.Background()
	west := &broker{topics: map[string][]string{"orders": {"one", "two"}}}
	east := &broker{topics: map[string][]string{}, others: map[string]*broker{"west.example.com:9092": west}}
	for id, b := range map[string]*broker{"east": east, "west": west} {
		var err error
		if b.links, err = store.New(id, memstore.New(nil), &store.Options{Dialer: b, Topics: b}); err != nil {
			log.Fatal(err)
		}
	}
	request := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092")
	if _, err := east.links.CreateLink(ctx, "from-west", request, nil); err != nil {
		log.Fatal(err)
	}
	if _, err := east.links.CreateMirror(ctx, "from-west", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil); err != nil {
		log.Fatal(err)
	}
	show := func() {
		if err := east.attend(ctx); err != nil {
			log.Fatal(err)
		}
		m, err := east.links.GetMirror(ctx, "from-west", "orders")
		fmt.Println(m.Status, east.topics["orders"], err)
	}
	show()
	west.topics["orders"] = append(west.topics["orders"], "three")
	if _, err := east.links.AlterMirror(ctx, "from-west", "orders", link.Promote, nil); err != nil {
		log.Fatal(err)
	}
	show()
	// Output:
	// ACTIVE [one two] <nil>
	// STOPPED [one two three] <nil>
}
