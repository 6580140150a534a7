package controlplane_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
)

func TestARepeatedRequestEndsAnInterruptedCreation(t *testing.T) {
	ctx := t.Context()
	east, west := newServers()
	if _, err := east.Worker.CreateTopic(ctx, orders); err != nil {
		t.Fatal(err)
	}

	if err := errors.Join(east.CreateTopic(ctx, orders, 2), east.Produce(ctx, orders, 1, "key", "a")); err != nil {
		t.Errorf("the repeated request has not created the log: %v", err)
	}
	if err := east.CreateTopic(ctx, orders, 2); !errors.Is(err, fsm.ErrRejected) {
		t.Errorf("a request for the complete topic has the error %v, want a rejection", err)
	}

	request := []byte(`{"source_topic_name": "orders"}`)
	if err := errors.Join(west.CreateLink(dr, linkTo("east")), west.CreateMirror(ctx, dr, request)); err != nil {
		t.Fatal(err)
	}
	if err := west.CreateTopic(ctx, orders, 2); !errors.Is(err, fsm.ErrRejected) || west.Broker.HasLog(orders) {
		t.Errorf("a request for a new mirror topic's name has the error %v, want a rejection and no log", err)
	}
}

// The topic is older than the control plane, so it has a log and no row (D4).
func TestATopicWithoutARowAcceptsProducers(t *testing.T) {
	ctx := t.Context()
	east, _ := newServers()
	err := errors.Join(east.Broker.CreateLog(ctx, fsm.Topic{Name: orders}, 1), east.Produce(ctx, orders, 0, "key", "a"))
	if err != nil {
		t.Fatal(err)
	}
	if partitions, err := east.Broker.Read(ctx, orders); err != nil || partitions[0][0] != "a" {
		t.Errorf("the topic has %v (%v), want the record a", partitions, err)
	}
}

func TestOldGapsAreNoLossInALaterBatch(t *testing.T) {
	ctx := t.Context()
	east, west := newServers()
	err := errors.Join(west.CreateLink(dr, linkTo("east")), east.CreateTopic(ctx, orders, 1))
	for i := range 4 * controlplane.MaxBatch {
		err = errors.Join(err, east.Produce(ctx, orders, 0, fmt.Sprint(i/2), "value"))
	}
	err = errors.Join(err, east.Broker.Compact(ctx, east.Table.Topics[orders]),
		west.CreateMirror(ctx, dr, []byte(`{"source_topic_name": "orders"}`)))
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range []bool{false, true} {
		caughtUp, loss, err := west.Broker.Fetch(ctx, west.Table.Topics[orders])
		if caughtUp != want || loss != "" || err != nil {
			t.Fatalf("Fetch returns %v, %q and %v, want %v and no loss", caughtUp, loss, err, want)
		}
	}
}

func TestATopicNeedsAValidName(t *testing.T) {
	s := controlplane.NewServer("east", nil)
	if err := s.CreateTopic(t.Context(), "a b", 1); err == nil || s.Broker.HasLog("a b") {
		t.Errorf("the creation returns %v, want an error and no log", err)
	}
}
