package controlplane_test

import (
	"errors"
	"fmt"
	"log"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/link"
)

// A reversal waits for a slow broker, survives a restart, and keeps the record that this broker acknowledges.
func Example() {
	w, err := newWorld() // west mirrors the topic of east
	if err != nil {
		log.Fatal(err)
	}
	east, west := w.sides[0], w.sides[1]
	play := func(kind fsmtest.MoveKind, at ...int) {
		for _, i := range at {
			if err := w.play(fsmtest.Move{At: i, Kind: kind}); err != nil {
				log.Fatal(err)
			}
		}
		fmt.Println(kind, east.status(), east.log, west.status(), west.log)
	}

	play(fsmtest.MoveProduce, 0)
	if err := requestAt(west.Cluster, dr, orders, link.ReverseAndStart); err != nil {
		log.Fatal(err)
	}
	play(fsmtest.MoveWork, 1, 0, 1)
	fmt.Println(west.waits)
	play(fsmtest.MoveProduce, 0)
	play(fsmtest.MoveRestart, 0, 1)
	play(fsmtest.MoveConfirmFence, 0)
	play(fsmtest.MoveWork, 0, 1, 1, 1, 1)
	// Output:
	// produce REGULAR [1] ACTIVE []
	// work PENDING_MIRROR [1] PENDING_SYNCHRONIZE [1]
	// the other cluster has not yet confirmed that the source topic is read-only
	// produce PENDING_MIRROR [1 2] PENDING_SYNCHRONIZE [1]
	// restart PENDING_MIRROR [1 2] PENDING_SYNCHRONIZE [1]
	// confirm-fence PENDING_MIRROR [1 2] PENDING_SYNCHRONIZE [1]
	// work ACTIVE [1 2] STOPPED [1 2]
}

func TestLinksKeepTheirOwnTopics(t *testing.T) {
	w, err := newWorld()
	if err != nil {
		t.Fatal(err)
	}
	west := w.sides[1]
	prefixed := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092", "cluster.link.prefix", "east.")
	prefixed.SourceClusterID = "east"

	for _, step := range []struct {
		name     string
		do       func() error
		accepted bool
	}{
		{"a second link", func() error { return west.CreateLink("copy", prefixed.AppendJSON(nil)) }, true},
		{"its mirror topic", func() error { return west.CreateMirror(t.Context(), "copy", []byte(`{"source_topic_name": "orders"}`)) }, true},
		{"a missing source", func() error { return west.CreateMirror(t.Context(), "copy", []byte(`{"source_topic_name": "other"}`)) }, false},
		{"a malformed request", func() error { return west.CreateMirror(t.Context(), "copy", []byte(`{"source_topic_name": "a b"}`)) }, false},
		{"a missing link", func() error { return west.CreateMirror(t.Context(), "none", []byte(`{"source_topic_name": "orders"}`)) }, false},
		{"a verb over the wrong link", func() error { return requestAt(west.Cluster, dr, "east.orders", link.Failover) }, false},
		{"a report as a verb", func() error { return requestAt(west.Cluster, "copy", "east.orders", "delete-topic") }, false},
		{"deleting a link in use", func() error { return west.Worker.DeleteLink(t.Context(), "copy", false) }, false},
		{"a failover", func() error { return requestAt(west.Cluster, "copy", "east.orders", link.Failover) }, true},
		{"its duty", func() error { return west.Worker.Work(t.Context(), "east.orders") }, true},
		{"deleting the link", func() error { return west.Worker.DeleteLink(t.Context(), "copy", false) }, true},
	} {
		if err := step.do(); (err == nil) != step.accepted {
			t.Fatalf("%s: the error is %v", step.name, err)
		}
	}
	_, err = west.Worker.CreateTopic(t.Context(), "east.orders")
	if got := west.Table.Topics["east.orders"].State.Status; got != fsm.Regular || west.status() != link.MirrorActive || err == nil {
		t.Errorf("the topics are %s and %s, want REGULAR and ACTIVE", got, west.status())
	}
}

func TestADeletedTopicBelongsToNoLink(t *testing.T) {
	w, err := newWorld()
	if err != nil {
		t.Fatal(err)
	}
	west := w.sides[1]
	west.Table.Topics[orders] = fsm.Topic{Name: orders, Link: "former", State: fsm.MirrorState{Status: fsm.Absent, Sequence: 3}}

	err = west.CreateMirror(t.Context(), dr, []byte(`{"source_topic_name": "orders"}`))
	if got := west.state(); err != nil || got.Status != link.MirrorActive || got.Sequence != 3 {
		t.Errorf("the topic is %s with the sequence number %d (%v), want ACTIVE with 3", got.Status, got.Sequence, err)
	}
}

// A topic was migrated to west and promoted. A third cluster now mirrors it over another link. That is no cycle.
func TestAPromotedTopicCanBeMirroredByAThirdCluster(t *testing.T) {
	w, err := newWorld()
	if err != nil {
		t.Fatal(err)
	}
	west := w.sides[1]
	if err := errors.Join(requestAt(west.Cluster, dr, orders, link.Promote), west.Worker.Work(t.Context(), orders)); err != nil || !fsm.Writable(west.status()) {
		t.Fatal(west.status(), err)
	}

	westServer := &controlplane.Server{Cluster: west.Cluster, Broker: controlplane.NewBroker(nil)}
	north := controlplane.NewServer("north", westServer.Serve)
	request := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092")
	request.SourceClusterID = "west"
	if err := errors.Join(north.CreateLink("copy", request.AppendJSON(nil)), north.CreateMirror(t.Context(), "copy", []byte(`{"source_topic_name": "orders"}`))); err != nil {
		t.Error(err)
	}
}

func TestAFailoverDoesNotAskTheOtherCluster(t *testing.T) {
	w, err := newWorld()
	if err != nil {
		t.Fatal(err)
	}
	west := w.sides[1]
	peer := &silentPeer{}
	west.Cluster = controlplane.New(west.ID, west.Table, west, peer)

	for _, verb := range []link.Verb{link.Pause, link.Resume, link.Promote, link.Failover} {
		if err := requestAt(west.Cluster, dr, orders, verb); err != nil || peer.calls > 0 {
			t.Fatalf("%s has the error %v after %d calls, want neither", verb, err, peer.calls)
		}
	}
}

// One lost answer must not tell a client or a reconciler that the source topic does not exist.
func TestNoAnswerIsNotAMissingSourceTopic(t *testing.T) {
	c := newCluster("west")
	if err := c.CreateLink(dr, linkTo("east")); err != nil {
		t.Fatal(err)
	}

	err := c.CreateMirror(t.Context(), dr, []byte(`{"source_topic_name": "orders"}`))
	rejection, ok := errors.AsType[*fsm.TransitionError](err)
	if !ok || rejection.Code != "peer-unreachable" || !rejection.Retryable() || !errors.Is(err, errNoAnswer) {
		t.Fatalf("the error is %v, want a retryable peer-unreachable with the transport's error", err)
	}
	if status, body := rejection.Answer(orders, dr); status == 404 {
		t.Errorf("status %d, %q; want an answer about the connection", status, body.Message)
	}
}
