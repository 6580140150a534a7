package work_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// The other cluster is dead, so a promotion waits and says why. A failover then makes the topic writable.
//
// The three types have only what these two verbs call. The package's comment links a whole control plane.
func Example() {
	ctx := context.Background()
	db := &oneRow{
		half: fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(nil), State: fsm.HalfState{Health: fsm.Healthy}},
		topic: fsm.Topic{
			Name: "orders", Link: "dr", Source: "orders", Revision: 1,
			State: fsm.MirrorState{Status: link.MirrorActive},
		},
	}
	worker := work.New(db, cutOffBrokers{ends: []int64{42, 17}}, unusedPeer{})

	for _, verb := range []link.Verb{link.Promote, link.Failover} {
		// In the handler of your API:
		topic, err := worker.Request(ctx, "dr", "orders", verb)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(verb, "is accepted:", topic.State.Status)

		// In your loop, again and again:
		if err := worker.Work(ctx, "orders"); err != nil {
			fmt.Println(verb, "waits:", db.topic.State.Transition)
		}
	}
	fmt.Println(db.topic.State.Status, "at", db.topic.State.StopOffsets)
	// Output:
	// promote is accepted: PENDING_STOPPED
	// promote waits: INTERNAL_ERROR
	// failover is accepted: PENDING_STOPPED
	// STOPPED at [42 17]
}

// oneRow is a database with one link and one topic.
type oneRow struct {
	work.Database
	half  fsm.Half
	topic fsm.Topic
}

func (db *oneRow) LoadLink(context.Context, string) (fsm.Half, error) { return db.half, nil }

func (db *oneRow) LoadTopic(context.Context, string) (fsm.Topic, error) { return db.topic, nil }

func (db *oneRow) SaveTopic(_ context.Context, t fsm.Topic) error {
	if t.Revision != db.topic.Revision+1 {
		return work.ErrConflict
	}
	db.topic = t
	return nil
}

// cutOffBrokers have copied some records, and no longer reach the source.
type cutOffBrokers struct {
	work.Brokers
	ends []int64
}

func (cutOffBrokers) Fetch(context.Context, fsm.Topic) (caughtUp bool, loss link.LossKind, err error) {
	return false, "", errors.New("the source does not answer")
}

func (b cutOffBrokers) StopMirroring(context.Context, fsm.Topic) ([]int64, error) { return b.ends, nil }

type unusedPeer struct{ work.Peer }
