package controlplane_test

import (
	"context"
	"errors"
	"maps"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/link"
)

// operator drives the topic orders on one server, and ends the test at an error.
type operator struct {
	*controlplane.Server
	t *testing.T
}

// sourceAndMirror returns two servers with the record a.
func sourceAndMirror(t *testing.T) (east, west operator) {
	eastServer, westServer := newServers()
	east, west = operator{eastServer, t}, operator{westServer, t}
	east.must(east.CreateTopic(t.Context(), orders, 1))
	east.produce("a")
	west.mirror(dr, east)
	return east, west
}

func (o operator) must(errs ...error) {
	o.t.Helper()
	if err := errors.Join(errs...); err != nil {
		o.t.Fatalf("%s: %v", o.ID, err)
	}
}

func (o operator) mirror(linkName string, source operator) {
	if !o.Table.Link(linkName).Half.State.Exists() {
		o.must(o.CreateLink(linkName, linkTo(source.ID)), source.CreateLink(linkName, linkTo(o.ID)))
	}
	o.must(o.CreateMirror(o.t.Context(), linkName, []byte(`{"source_topic_name": "orders"}`)))
	o.must(o.Worker.Work(o.t.Context(), orders))
}

// finish requests a verb that needs no work of the other cluster, and takes it to its end.
func (o operator) finish(verb link.Verb) {
	o.must(requestAt(o.Cluster, dr, orders, verb))
	for range 5 {
		o.must(o.Worker.Work(o.t.Context(), orders))
	}
}

func (o operator) produce(values ...string) {
	for _, value := range values {
		o.must(o.Produce(o.t.Context(), orders, 0, "key", value))
	}
}

func (o operator) want(status link.MirrorStatus, records map[int64]string) {
	o.t.Helper()
	partitions, err := o.Broker.Read(o.t.Context(), orders)
	o.must(err)
	if got := o.Table.Topics[orders].State.Status; got != status || !maps.Equal(partitions[0], records) {
		o.t.Errorf("%s is %s with %v, want %s with %v", o.ID, got, partitions[0], status, records)
	}
}

func TestAnInterruptedDeletionLeavesNoOldRecordInANewMirrorTopic(t *testing.T) {
	east, west := sourceAndMirror(t)
	west.finish(link.Failover)
	west.produce("drill")
	east.produce("b", "c")

	_, err := west.Worker.Fire(t.Context(), "", orders, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, fsm.Observation{})
	west.must(err) // and the process dies before it deletes the log
	west.mirror(dr, east)
	west.want(link.MirrorActive, map[int64]string{0: "a", 1: "b", 2: "c"})
}

func TestAThirdMirrorTopicFailsWhenItsSourceIsRestored(t *testing.T) {
	east, west := sourceAndMirror(t)
	east.produce("only east")
	north := operator{controlplane.NewServer("north", east.Serve), t}
	north.mirror("analytics", east)

	west.finish(link.Failover)
	west.produce("b", "c")
	east.finish(link.TruncateAndRestore)
	east.want(link.MirrorActive, map[int64]string{0: "a", 1: "b", 2: "c"})

	err := north.Worker.Work(t.Context(), orders)
	if reason := north.Table.Topics[orders].State.Error; err == nil || reason != link.MirrorUnexpectedTruncation {
		t.Errorf("Work returns %v and stores %q, want an error and an unexpected truncation", err, reason)
	}
	north.want(link.MirrorFailed, map[int64]string{0: "a", 1: "only east"})
}

// lateSync runs a function between the last Fetch and SyncMetadata.
type lateSync struct {
	*controlplane.Broker
	meanwhile func()
}

func (b lateSync) SyncMetadata(ctx context.Context, t fsm.Topic) error {
	b.meanwhile()
	return b.Broker.SyncMetadata(ctx, t)
}

func TestAPromotionLeavesNoConsumerOffsetBeyondTheEnd(t *testing.T) {
	east, west := sourceAndMirror(t)
	west.Cluster = controlplane.New(west.ID, west.Table, lateSync{west.Broker, func() {
		east.produce("b", "c")
		east.must(east.Broker.Commit(t.Context(), east.Table.Topics[orders], "billing", 0, 3))
	}}, west.Peer)

	west.finish(link.Promote)
	west.want(link.MirrorStopped, map[int64]string{0: "a"})
	if offsets, err := west.Broker.Offsets(t.Context(), orders, "billing"); err != nil || offsets[0] != 1 {
		t.Errorf("the consumer is at %v (%v), want the end, 1", offsets, err)
	}
}
