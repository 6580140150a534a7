package clustertest_test

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// atAnyAddress returns clusters that links reach at any address.
func atAnyAddress(t *testing.T, clusters ...string) *clustertest.T {
	w := clustertest.NewT(t)
	for _, id := range clusters {
		w.AddCluster(id, &clustertest.ClusterOptions{AnyAddress: true})
	}
	return w
}

// createFromBody creates a half of the link dr.
func createFromBody(t *testing.T, w *clustertest.T, cluster, body string) {
	t.Helper()
	call := store.Call{Operation: link.OpCreateLink, Query: map[string][]string{"link_name": {"dr"}}, Body: []byte(body)}
	if reply := w.Cluster(cluster).Do(t.Context(), call); reply.Err != nil {
		t.Fatalf("creating the half on %s: %v", cluster, reply.Err)
	}
}

// exampleBody returns an example of the API's specification.
func exampleBody(t *testing.T, name string) string {
	t.Helper()
	body, err := os.ReadFile("../../validate/testdata/seed/" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

// wantCopied mirrors a new topic with three partitions over the link dr, and demands that a record arrives.
func wantCopied(t *testing.T, w *clustertest.T, from, to, topic string) {
	t.Helper()
	w.CreateTopic(from, topic, 3)
	w.Produce(from, topic, 1)
	mirror := w.Mirror(to, "dr", topic)
	w.Settle()

	if got := w.EndOffsets(to, mirror.Topic); !slices.Equal(got, []int64{1, 0, 0}) {
		t.Errorf("%s on %s ends at %v, want [1 0 0]", mirror.Topic, to, got)
	}
	w.Check()
}

func TestExampleBodiesCopyARecord(t *testing.T) {
	t.Run("destination-initiated", func(t *testing.T) {
		w := atAnyAddress(t, "cluster-1", "cluster-2")
		createFromBody(t, w, "cluster-2", exampleBody(t, "destination_initiated_link"))
		wantCopied(t, w, "cluster-1", "cluster-2", "orders")
	})

	t.Run("bidirectional", func(t *testing.T) {
		w := atAnyAddress(t, "cluster-east", "cluster-west")
		createFromBody(t, w, "cluster-west", exampleBody(t, "bidirectional_link_west"))
		createFromBody(t, w, "cluster-east", exampleBody(t, "bidirectional_link_east"))
		wantCopied(t, w, "cluster-east", "cluster-west", "orders")
		wantCopied(t, w, "cluster-west", "cluster-east", "bills")
	})

	const id = `"destination_cluster_id": "cluster-1",`
	for name, member := range map[string]string{"as it is": id, "with its own id": `"destination_cluster_id": "cluster-2",`, "without an id": ""} {
		t.Run("source-initiated, the INBOUND half "+name, func(t *testing.T) {
			inbound := exampleBody(t, "source_initiated_link_at_destination_cluster")
			if !strings.Contains(inbound, id) {
				t.Fatalf("the example lacks %s", id)
			}

			w := atAnyAddress(t, "cluster-0", "cluster-1", "cluster-2")
			createFromBody(t, w, "cluster-2", strings.Replace(inbound, id, member, 1))
			createFromBody(t, w, "cluster-1", exampleBody(t, "source_initiated_link_at_source_cluster"))
			wantCopied(t, w, "cluster-1", "cluster-2", "orders")
		})
	}
}

// linkWithoutIDs creates halves of dr that name no cluster. East connects to west, whose half is INBOUND.
func linkWithoutIDs(t *testing.T, w *clustertest.T, eastMode, westMode link.Mode, address string) {
	t.Helper()
	createFromBody(t, w, "west", string(link.NewCreateRequest("link.mode", string(westMode), "connection.mode", "INBOUND").AppendJSON(nil)))
	createFromBody(t, w, "east", string(link.NewCreateRequest("link.mode", string(eastMode), "bootstrap.servers", address).AppendJSON(nil)))
}

func TestInboundHalfWithoutID(t *testing.T) {
	copying := func(t *testing.T, world *clustertest.World, eastMode, westMode link.Mode) *clustertest.T {
		w := world.For(t, "central", "east", "west")
		linkWithoutIDs(t, w, eastMode, westMode, w.Address("west"))
		wantCopied(t, w, "east", "west", "orders")
		return w
	}
	oneWay := func(t *testing.T, world *clustertest.World) *clustertest.T {
		return copying(t, world, link.ModeSource, link.ModeDestination)
	}
	wantPromotedWithAll := func(t *testing.T, w *clustertest.T) {
		w.Produce("east", "orders", 6)
		w.Alter("west", "dr", "orders", link.Promote)
		w.Eventually("west", "orders", link.MirrorStopped)
		if got, want := w.EndOffsets("west", "orders"), w.EndOffsets("east", "orders"); !slices.Equal(got, want) {
			t.Errorf("the promoted topic ends at %v, its source at %v", got, want)
		}
		w.Check()
	}

	t.Run("is promoted with Kafka's logs", func(t *testing.T) {
		world := clustertest.New()
		world.UseKafkaLogs()
		wantPromotedWithAll(t, oneWay(t, world))
	})

	t.Run("goes on after a restore of the snapshot", func(t *testing.T) {
		w := clustertest.NewT(t, "central", "east", "west")
		w.Restore(oneWay(t, clustertest.New()).Snapshot())
		wantPromotedWithAll(t, w)
	})

	t.Run("gets its source topic in a new world on the same backend", func(t *testing.T) {
		backend := memstore.New(nil)
		oneWay(t, clustertest.NewOn(backend))
		wantPromotedWithAll(t, clustertest.NewOn(backend).For(t, "west", "east"))
	})

	t.Run("needs the connection of the other half", func(t *testing.T) {
		w := oneWay(t, clustertest.New())
		w.CutOneWay("east", "west")
		w.Eventually("west", "orders", link.MirrorSourceUnavailable)
		w.Heal("east", "west")
		w.CutOneWay("west", "east")
		w.Eventually("west", "orders", link.MirrorActive)
	})

	t.Run("needs the other half, not one of the same name", func(t *testing.T) {
		w := oneWay(t, clustertest.New())
		createFromBody(t, w, "central", string(link.NewCreateRequest("bootstrap.servers", w.Address("east")).AppendJSON(nil)))
		if err := w.Cluster("east").DeleteLink(t.Context(), "dr", nil); err != nil {
			t.Fatal(err)
		}

		w.CreateTopic("central", "bills", 1)
		_, err := w.Cluster("west").CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "bills"}, nil)
		if !errors.Is(err, store.ErrPeerUnreachable) {
			t.Errorf("a new mirror topic: %v, want ErrPeerUnreachable", err)
		}
	})

	t.Run("is reversed", func(t *testing.T) {
		w := copying(t, clustertest.New(), link.ModeBidirectional, link.ModeBidirectional)
		w.Alter("west", "dr", "orders", link.ReverseAndStart)
		w.Eventually("east", "orders", link.MirrorActive)
		w.Alter("east", "dr", "orders", link.ReverseAndStart)
		w.Eventually("west", "orders", link.MirrorActive)
		w.Check()
	})

	t.Run("is found at any address", func(t *testing.T) {
		w := atAnyAddress(t, "central", "east", "west")
		linkWithoutIDs(t, w, link.ModeSource, link.ModeDestination, "kafka.example.net:9092")
		wantCopied(t, w, "east", "west", "orders")
	})

	t.Run("keeps the cluster that has answered", func(t *testing.T) {
		w := oneWay(t, clustertest.New())
		second := link.NewCreateRequest("link.mode", "SOURCE", "bootstrap.servers", w.Address("west"))
		if _, err := w.Cluster("central").CreateLink(t.Context(), "dr", second, nil); !errors.Is(err, store.ErrRemoteInvalid) {
			t.Errorf("a second other half: %v, want ErrRemoteInvalid", err)
		}
	})

	t.Run("with two other halves before an answer fails the check", func(t *testing.T) {
		w := clustertest.NewT(t, "central", "east", "west")
		linkWithoutIDs(t, w, link.ModeSource, link.ModeDestination, w.Address("west"))
		createFromBody(t, w, "central", string(link.NewCreateRequest("link.mode", "SOURCE", "bootstrap.servers", w.Address("west")).AppendJSON(nil)))
		if err := w.World.Check(t.Context()); err == nil || !strings.Contains(err.Error(), "S17") {
			t.Errorf("Check returns %v, want a violation of S17", err)
		}
	})
}
