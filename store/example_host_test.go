package store_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A real server uses host.New of package store/host in place of the loop in this file.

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
	if _, ok := b.topics[name]; !ok {
		return store.TopicInfo{}, nil
	}
	return store.TopicInfo{Exists: true, Partitions: 1, EndOffsets: b.ends(name)}, nil
}

func (b *broker) ends(topic string) []int64 { return []int64{int64(len(b.topics[topic]))} }

// produce appends a producer's record, if the stored status allows that.
func (b *broker) produce(ctx context.Context, topic, record string) error {
	m, err := b.links.FindMirror(ctx, topic)
	switch {
	case errors.Is(err, store.ErrMirrorNotFound): // an ordinary topic
	case err != nil:
		return err
	case !fsm.Writable(m.State.Status):
		return errors.New("the topic is read-only")
	}
	b.topics[topic] = append(b.topics[topic], record)
	return nil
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
	byTopic := map[string][]store.Duty{}
	for _, duty := range page.Duties {
		byTopic[duty.Topic] = append(byTopic[duty.Topic], duty)
	}
	for topic, duties := range byTopic {
		if err := b.attendTopic(ctx, duties); err != nil {
			log.Printf("%s waits: %v", topic, err) // the next round tries again
		}
	}

	_, err = b.links.Tick(ctx, time.Time{}) // enforces deadlines
	return err
}

// attendTopic does the duties of one topic, and stores why it waits. Without a stored reason, an operator can't give
// up a reversal that is stuck.
func (b *broker) attendTopic(ctx context.Context, duties []store.Duty) (failures error) {
	var reason link.LinkTaskError
	for _, duty := range duties {
		err := b.do(ctx, duty)
		if err == nil || errors.Is(err, kv.ErrConflict) { // after a conflict, the topic has newer duties
			continue
		}
		failures = errors.Join(failures, err)
		// Users of the API see the message, so it omits the error, which may have details of the connection.
		reason = link.LinkTaskError{ErrorCode: link.TaskErrorUnknown, ErrorMessage: "Waiting for " + string(duty.Kind) + "."}
	}
	return errors.Join(failures, b.showReason(ctx, duties[0], reason))
}

// showReason stores a reason. An empty one removes this loop's last reason, but none that Deliver has stored.
func (b *broker) showReason(ctx context.Context, duty store.Duty, reason link.LinkTaskError) error {
	m, err := b.links.FindMirror(ctx, duty.Topic)
	if err == nil && (reason.ErrorCode != "" || m.Reason.ErrorCode == link.TaskErrorUnknown) {
		_, err = b.links.ReportReason(ctx, duty, reason)
	}
	if errors.Is(err, kv.ErrConflict) || errors.Is(err, store.ErrMirrorNotFound) || errors.Is(err, fsm.ErrRejected) {
		return nil // the topic has changed, or its status shows no reasons
	}
	return err
}

// do does one duty. It does the work on the log itself, and leaves the messages between the halves to Deliver.
func (b *broker) do(ctx context.Context, duty store.Duty) error {
	if due, err := b.links.Due(ctx, duty); err != nil || !due {
		return err
	}

	var report fsm.MirrorEvent
	switch duty.Kind {
	case fsm.Fetch:
		return b.fetch(ctx, duty)
	case fsm.Synchronize: // a reversal has fenced the source
		if err := b.fetch(ctx, duty); err != nil {
			return err
		}
		report = fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp}
	case fsm.Drain:
		if err := b.fetch(ctx, duty); err != nil {
			return err
		}
		// A broker with topic configs and consumer groups copies them now, and adds fsm.GroupActive for a group in use.
		report = fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced, Offsets: b.ends(duty.Topic)}
	case fsm.StopLocally: // a failover does not need the other cluster
		report = fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: b.ends(duty.Topic)}
	case fsm.Fence: // produce rejects records already, and no call of it is under way
		if duty.Sequence == 0 {
			return nil // the fence was reported before
		}
		report = fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: duty.Sequence, Offsets: b.ends(duty.Topic)}
	case fsm.Truncate:
		records := b.topics[duty.Topic]
		b.topics[duty.Topic] = records[:min(len(records), int(duty.Offsets[0]))]
		report = fsm.MirrorEvent{Name: fsm.EventTruncated}
	default:
		return b.links.Deliver(ctx, duty)
	}

	_, err := b.links.Done(ctx, duty, report) // changes nothing unless the topic still has the duty's revision
	return err
}

// fetch copies all records that the mirror topic lacks.
func (b *broker) fetch(ctx context.Context, duty store.Duty) error {
	l, err := b.links.GetLink(ctx, duty.Link)
	if err != nil {
		return err
	}
	other := b.otherEnd(&l)
	if other == nil {
		return store.ErrPeerUnreachable
	}

	copied := b.topics[duty.Topic]
	source, exists := other.topics[duty.SourceTopic]
	if !exists || len(source) < len(copied) {
		return errors.New("the source topic is missing, or has lost records")
	}
	b.topics[duty.Topic] = append(copied, source[len(copied):]...)
	return nil
}

// linkedBrokers returns two clusters with the bidirectional link "dr", by which east mirrors the topic "orders".
func linkedBrokers(ctx context.Context) (west, east *broker, err error) {
	west = &broker{topics: map[string][]string{"orders": {"one", "two"}}}
	east = &broker{topics: map[string][]string{}}
	west.others = map[string]*broker{"east.example.com:9092": east}
	east.others = map[string]*broker{"west.example.com:9092": west}
	for id, b := range map[string]*broker{"east": east, "west": west} {
		b.links, err = store.New(id, memstore.New(nil), &store.Options{
			Dialer:          b,
			Topics:          b,
			Host:            "host-1",         // the name of this process
			Policy:          fsm.SafePolicy(), // waits for fences, and rejects incomplete reports
			ConfirmRestores: true,             // an old backup of the store can't truncate a log again
		})
		if err != nil {
			return nil, nil, err
		}
	}

	toEast := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", "east.example.com:9092")
	if _, err := west.links.CreateLink(ctx, "dr", toEast, nil); err != nil {
		return nil, nil, err
	}
	toWest := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", "west.example.com:9092")
	if _, err := east.links.CreateLink(ctx, "dr", toWest, nil); err != nil {
		return nil, nil, err
	}
	_, err = east.links.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	return west, east, err
}

// A real server uses host.New of package store/host, which does all duties and turns every protection on. This
// example shows the least that a loop of your own must do, through a reversal. It runs in one goroutine; see
// [store.Duty] and [store.Cluster.FindMirror] for duties that run beside requests and producers.
func ExampleCluster_Duties() {
	ctx := context.Background()
	west, east, err := linkedBrokers(ctx)
	if err != nil {
		log.Fatal(err)
	}
	work := func() {
		for range 10 { // a server goes on for ever
			if err := errors.Join(east.attend(ctx), west.attend(ctx)); err != nil {
				log.Fatal(err)
			}
		}
	}

	work()
	fmt.Println("east has", east.topics["orders"])

	if _, err := east.links.AlterMirror(ctx, "dr", "orders", link.ReverseAndStart, nil); err != nil {
		log.Fatal(err)
	}
	work()
	fmt.Println("produce to west:", west.produce(ctx, "orders", "three"))
	fmt.Println("produce to east:", east.produce(ctx, "orders", "three"))

	work()
	fmt.Println("west has", west.topics["orders"])
	// Output:
	// east has [one two]
	// produce to west: the topic is read-only
	// produce to east: <nil>
	// west has [one two three]
}
