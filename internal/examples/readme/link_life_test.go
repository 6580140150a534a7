package readme_test

// These tests do the steps of "Delete a link" in validate/README.md, of "Creating a half again" in
// RECOVERY.md, and of a failback after a forced deletion in OUTAGE.md.

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

var (
	shapes = []validate.Shape{
		validate.DestinationInitiated, validate.SourceInitiated, validate.BidirectionalOutbound, validate.BidirectionalInbound,
	}
	shapesWithInboundHalf = []validate.Shape{validate.SourceInitiated, validate.BidirectionalInbound}
)

// flow is a topic that one cluster mirrors from the other.
type flow struct{ source, destination, topic string }

var (
	orders = flow{"east", "west", "orders"}
	users  = flow{"west", "east", "users"}
)

// linked has two clusters with the link dr. West mirrors orders, and on a bidirectional link east mirrors users.
type linked struct {
	*clustertest.T
	t *testing.T
	// halves has the request of each cluster that stores a half.
	halves map[string]*link.CreateRequest
	flows  []flow
}

func forShapes(t *testing.T, shapes []validate.Shape, test func(*testing.T, *linked)) {
	for _, shape := range shapes {
		t.Run(string(shape), func(t *testing.T) { test(t, newLinked(t, shape, "west", "east")) })
	}
}

// newLinked creates the half of the cluster first, which is the INBOUND one if there is one, and then that of second.
// Each topic has 10 records, which are copied.
func newLinked(t *testing.T, shape validate.Shape, first, second string) *linked {
	w := &linked{T: clustertest.NewT(t, "east", "west"), t: t, halves: map[string]*link.CreateRequest{}, flows: []flow{orders}}
	w.UseKafkaLogs()
	half := func(cluster, other string, configs ...string) {
		if !slices.Contains(configs, "SOURCE") {
			configs = append(configs, "consumer.offset.sync.enable", "true", "consumer.offset.group.filters",
				`{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`)
		}
		request := link.NewCreateRequest(configs...)
		request.SetRemote(request.Mode(), other)
		w.halves[cluster] = request
	}

	switch shape {
	case validate.DestinationInitiated:
		half(first, second, "bootstrap.servers", w.Address(second))
	case validate.SourceInitiated:
		half(first, second, "connection.mode", "INBOUND")
		half(second, first, "link.mode", "SOURCE", "bootstrap.servers", w.Address(first), "local.security.protocol", "PLAINTEXT")
	case validate.BidirectionalOutbound:
		half(first, second, "link.mode", "BIDIRECTIONAL", "bootstrap.servers", w.Address(second))
		half(second, first, "link.mode", "BIDIRECTIONAL", "bootstrap.servers", w.Address(first))
	case validate.BidirectionalInbound:
		half(first, second, "link.mode", "BIDIRECTIONAL", "connection.mode", "INBOUND")
		half(second, first, "link.mode", "BIDIRECTIONAL", "bootstrap.servers", w.Address(first), "local.security.protocol", "PLAINTEXT")
	}
	if got, problems := validate.CheckPair(w.definition(first), w.definition(second)); got != shape || !problems.Valid() {
		t.Fatalf("the halves make the shape %s with %v, want %s", got, problems, shape)
	}
	if slices.Contains(shapesWithInboundHalf, shape) {
		w.CutOneWay(first, second)
	}
	if w.halves[first].Mode() == link.ModeBidirectional {
		w.flows = append(w.flows, users)
	}

	w.createHalves(first, second)
	for _, f := range w.flows {
		w.CreateTopic(f.source, f.topic, 1)
		w.Produce(f.source, f.topic, 10)
		w.Mirror(f.destination, "dr", f.topic)
	}
	w.Settle()
	return w
}

func (w *linked) definition(cluster string) *validate.Definition {
	if w.halves[cluster] == nil {
		return nil
	}
	return &validate.Definition{Request: w.halves[cluster], Options: validate.Options{Name: "dr", LocalCluster: cluster}}
}

func (w *linked) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// createHalves skips a cluster that stores no half, and so does deleteHalves.
func (w *linked) createHalves(clusters ...string) {
	w.t.Helper()
	for _, cluster := range clusters {
		if half := w.halves[cluster]; half != nil {
			_, err := w.Cluster(cluster).CreateLink(w.t.Context(), "dr", half, nil)
			w.must(err)
		}
	}
}

func (w *linked) deleteHalves(clusters ...string) {
	w.t.Helper()
	for _, cluster := range clusters {
		if w.halves[cluster] != nil {
			w.must(w.Cluster(cluster).DeleteLink(w.t.Context(), "dr", nil))
		}
	}
}

func (w *linked) deleteWithForce(cluster string) {
	w.t.Helper()
	w.must(w.Cluster(cluster).DeleteLink(w.t.Context(), "dr", &store.DeleteLinkOptions{Force: true}))
}

func (w *linked) half(cluster string) *store.Link {
	w.t.Helper()
	half, err := w.Cluster(cluster).GetLink(w.t.Context(), "dr")
	w.must(err)
	return &half
}

// mirroredBy returns the topics of which a cluster is the destination.
func (w *linked) mirroredBy(cluster string) []flow {
	return slices.DeleteFunc(slices.Clone(w.flows), func(f flow) bool { return f.destination != cluster })
}

// produce writes records to each source topic.
func (w *linked) produce(records int) {
	w.t.Helper()
	for _, f := range w.flows {
		w.Produce(f.source, f.topic, records)
	}
}

// produceFasterThanCopied lets the producers run for three steps. Each source topic then has 100 records, and its mirror
// topic has fewer.
func (w *linked) produceFasterThanCopied() {
	w.t.Helper()
	w.SetFetchMax(10)
	for range 3 {
		w.produce(30)
		w.Step()
	}
}

// stop requests a promotion or a failover of mirror topics, and waits until all are STOPPED.
func (w *linked) stop(verb link.Verb, flows ...flow) {
	w.t.Helper()
	for _, f := range flows {
		w.Alter(f.destination, "dr", f.topic, verb)
	}
	for _, f := range flows {
		w.Eventually(f.destination, f.topic, link.MirrorStopped)
	}
}

// mirrorAgain deletes former mirror topics, and creates them again.
func (w *linked) mirrorAgain(flows ...flow) {
	w.t.Helper()
	for _, f := range flows {
		w.DeleteTopic(f.destination, f.topic)
		w.Mirror(f.destination, "dr", f.topic)
	}
}

func (w *linked) wantRecords(records int64, flows ...flow) {
	w.t.Helper()
	for _, f := range flows {
		if got := w.EndOffsets(f.destination, f.topic); !slices.Equal(got, []int64{records}) {
			w.t.Errorf("%s on %s ends at %v, want %d", f.topic, f.destination, got, records)
		}
	}
}

// wantWorking demands that each half is ACTIVE, and that five more records of each topic arrive behind the others.
func (w *linked) wantWorking(records int64) {
	w.t.Helper()
	w.produce(5)
	w.Advance(10 * time.Minute)
	w.wantRecords(records+5, w.flows...)
	for cluster := range w.halves {
		if got := w.half(cluster).Displayed(); got != link.LinkActive {
			w.t.Errorf("the half on %s is %s, want ACTIVE", cluster, got)
		}
	}
	w.Check()
}

func TestChangeOfAConfig(t *testing.T) {
	forShapes(t, shapes, func(t *testing.T, w *linked) {
		for cluster, half := range w.halves {
			if half.ConnectionMode() == link.ConnectionOutbound {
				address, _ := half.Value("bootstrap.servers")
				w.SetLinkConfig(cluster, "dr", "bootstrap.servers", "second.example.com:9092,"+address)
			}
		}
		w.SetLinkConfig("west", "dr", "consumer.offset.sync.ms", "9000")

		for cluster := range w.halves {
			half := w.half(cluster)
			if isChanged := half.Value("consumer.offset.sync.ms") == "9000"; isChanged != (cluster == "west") {
				t.Errorf("after a change on west, the half on %s has the new value: %t", cluster, isChanged)
			}
		}
		w.wantWorking(10)
	})
}

func TestModesCannotBeChanged(t *testing.T) {
	otherValue := map[string]string{
		"DESTINATION": "BIDIRECTIONAL", "SOURCE": "BIDIRECTIONAL", "BIDIRECTIONAL": "DESTINATION", "INBOUND": "OUTBOUND", "OUTBOUND": "INBOUND",
	}
	forShapes(t, shapes, func(t *testing.T, w *linked) {
		for cluster, half := range w.halves {
			for key, value := range map[string]string{"link.mode": string(half.Mode()), "connection.mode": string(half.ConnectionMode())} {
				change := link.NewAlterConfigsRequest(link.SetConfig(key, otherValue[value]))
				_, err := w.Cluster(cluster).AlterLinkConfigs(t.Context(), "dr", change, nil)
				rejection, ok := errors.AsType[*validate.Error](err)
				if !ok || !slices.ContainsFunc(rejection.Problems(), func(p validate.Problem) bool { return p.Code == "immutable-key" }) {
					t.Errorf("a change of %s on %s gets %v, want immutable-key", key, cluster, err)
				}
			}
		}
	})
}

func TestChangeToAnotherKindOfLink(t *testing.T) {
	forShapes(t, shapes, func(t *testing.T, w *linked) {
		w.stop(link.Promote, w.flows...)
		w.deleteHalves("east", "west")

		w.halves = map[string]*link.CreateRequest{
			"west": link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "connection.mode", "INBOUND"),
			"east": link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", w.Address("west"), "local.security.protocol", "PLAINTEXT"),
		}
		w.createHalves("west", "east")
		_, err := w.Cluster("west").CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
		if !errors.Is(err, store.ErrTopicExists) {
			t.Fatalf("mirroring into the former mirror topic gets %v, want ErrTopicExists", err)
		}

		w.mirrorAgain(w.flows...)
		w.wantWorking(10)
	})
}

func TestDeletionLosesNoRecord(t *testing.T) {
	for _, order := range [][]string{{"west", "east"}, {"east", "west"}} {
		t.Run(order[0]+" first", func(t *testing.T) {
			forShapes(t, shapes, func(t *testing.T, w *linked) {
				w.produceFasterThanCopied()
				w.stop(link.Promote, w.flows...)
				w.deleteHalves(order...)

				w.wantRecords(100, w.flows...)
				for _, f := range w.flows {
					if !w.Prefix(f.source, f.topic, f.destination, f.topic) || !w.Writable(f.destination, f.topic) {
						t.Errorf("%s on %s is no writable copy of its source", f.topic, f.destination)
					}
				}
			})
		})
	}
}

// Otherwise a new source topic would get a mirror topic, which keeps the link in use.
func TestDeletionAfterTheCreationOfMirrorTopicsIsTurnedOff(t *testing.T) {
	forShapes(t, shapes, func(_ *testing.T, w *linked) {
		w.SetLinkConfig("west", "dr", "auto.create.mirror.topics.filters", `{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
		w.SetLinkConfig("west", "dr", "auto.create.mirror.topics.enable", "true")
		w.Settle()

		w.SetLinkConfig("west", "dr", "auto.create.mirror.topics.enable", "false")
		w.stop(link.Promote, w.flows...)
		w.CreateTopic("east", "new", 1)
		w.Advance(time.Hour)
		w.deleteHalves("east", "west")
	})
}

func TestShortcutsOfTheDeletionLoseRecords(t *testing.T) {
	for name, shortcut := range map[string]func(*linked){
		"a failover":        func(w *linked) { w.stop(link.Failover, orders) },
		"a forced deletion": func(w *linked) { w.deleteWithForce("west") },
		"running producers": func(w *linked) {
			w.Alter("west", "dr", "orders", link.Promote)
			w.Until(func() bool {
				w.produce(1)
				return w.Writable("west", "orders")
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			forShapes(t, shapes, func(t *testing.T, w *linked) {
				w.produceFasterThanCopied()
				shortcut(w)
				w.Settle()

				if copied, all := w.EndOffsets("west", "orders"), w.EndOffsets("east", "orders"); copied[0] >= all[0] {
					t.Errorf("west has %v of %v records, want fewer", copied, all)
				}
			})
		})
	}
}

// The deletion of east's half is accepted although west still mirrors orders.
func TestOutboundHalfCreatedAgainLetsAPromotionFinish(t *testing.T) {
	forShapes(t, shapesWithInboundHalf, func(t *testing.T, w *linked) {
		w.stop(link.Promote, w.mirroredBy("east")...)
		w.deleteHalves("east")
		w.produce(5)
		w.Alter("west", "dr", "orders", link.Promote)
		w.Advance(time.Hour)
		w.wantRecords(10, orders)
		if w.Writable("west", "orders") {
			t.Fatal("the promotion has ended without the other half")
		}

		w.createHalves("east")
		w.Eventually("west", "orders", link.MirrorStopped)
		w.wantRecords(15, orders)
		w.deleteHalves("east", "west")
	})
}

// Only the mirror topics of the deleted half are copied again.
func TestOutboundHalfCreatedAgain(t *testing.T) {
	for shape, clusters := range map[validate.Shape][]string{
		validate.DestinationInitiated:  {"west"},
		validate.SourceInitiated:       {"east"},
		validate.BidirectionalOutbound: {"east", "west"},
		validate.BidirectionalInbound:  {"east"},
	} {
		for _, cluster := range clusters {
			t.Run(string(shape)+"/"+cluster, func(t *testing.T) {
				w := newLinked(t, shape, "west", "east")
				w.deleteWithForce(cluster)
				w.produce(5)
				w.Advance(time.Hour)

				w.createHalves(cluster)
				w.mirrorAgain(w.mirroredBy(cluster)...)
				w.wantWorking(15)
			})
		}
	}
}

func TestInboundHalfCreatedAgainAloneStaysUnavailable(t *testing.T) {
	forShapes(t, shapesWithInboundHalf, func(t *testing.T, w *linked) {
		w.deleteWithForce("west")
		w.createHalves("west")
		w.Advance(time.Hour)

		west, east := w.half("west"), w.half("east")
		if west.ID == east.ID || west.Displayed() != link.LinkUnavailable || east.Displayed() != link.LinkActive {
			t.Errorf("west has the id %s and is %s, east has %s and is %s; want two ids, UNAVAILABLE and ACTIVE",
				west.ID, west.Displayed(), east.ID, east.Displayed())
		}
	})
}

func TestBothHalvesCreatedAgain(t *testing.T) {
	for name, existsAgain := range map[string]bool{"the INBOUND half is missing": false, "it has a new id": true} {
		t.Run(name, func(t *testing.T) {
			forShapes(t, shapesWithInboundHalf, func(_ *testing.T, w *linked) {
				w.deleteWithForce("west")
				if existsAgain {
					w.createHalves("west")
				}
				w.produce(5)
				w.Advance(time.Hour)

				w.stop(link.Promote, w.mirroredBy("east")...)
				w.deleteHalves("east")
				if !existsAgain {
					w.createHalves("west")
				}
				w.createHalves("east")
				w.Until(func() bool { return w.half("west").Displayed() == link.LinkActive })
				w.mirrorAgain(w.flows...)
				w.wantWorking(15)
			})
		})
	}
}

func TestInboundHalfWithTheOtherHalfsID(t *testing.T) {
	t.Run("source-initiated", func(t *testing.T) {
		w := newLinked(t, validate.SourceInitiated, "west", "east")
		w.deleteWithForce("west")
		w.createHalves("west") // a first attempt, which gets a new id
		w.produce(5)
		w.Advance(time.Hour)

		w.deleteHalves("west")
		w.halves["west"].ClusterLinkID = w.half("east").ID.String()
		w.createHalves("west")
		w.mirrorAgain(orders)
		w.wantWorking(15)
	})

	t.Run("a bidirectional half rejects it", func(t *testing.T) {
		w := newLinked(t, validate.BidirectionalInbound, "west", "east")
		w.deleteWithForce("west")

		w.halves["west"].ClusterLinkID = w.half("east").ID.String()
		_, err := w.Cluster("west").CreateLink(t.Context(), "dr", w.halves["west"], nil)
		if rejection, ok := errors.AsType[*validate.Error](err); !ok || rejection.Problems()[0].Pointer != "/cluster_link_id" {
			t.Errorf("got %v, want an error at /cluster_link_id", err)
		}
	})
}

// interruptedFailback returns a link of which one half is INBOUND, after steps 1 to 4 of "If lkc-east fails during the
// failback". West has deleted its half during the reversal of orders, and has written 5 more records.
func interruptedFailback(t *testing.T, inbound, outbound string) *linked {
	w := newLinked(t, validate.BidirectionalInbound, inbound, outbound)
	w.stop(link.Failover, orders)
	w.Alter("east", "dr", "orders", link.TruncateAndRestore)
	w.Eventually("east", "orders", link.MirrorActive)
	w.Settle()
	w.Alter("east", "dr", "orders", link.ReverseAndStart)
	w.Eventually("west", "orders", link.MirrorPendingMirror)
	w.Crash("east")
	w.Advance(10 * time.Minute)

	w.deleteWithForce("west")
	w.Produce("west", "orders", 5)
	w.CommitOffsets("west", "billing", "orders", 12)

	w.Restart("east")
	w.Advance(10 * time.Minute)
	w.Alter("east", "dr", "orders", link.Pause)
	w.Alter("east", "dr", "orders", link.Resume)
	return w
}

func (w *linked) wantFailedBack() {
	w.t.Helper()
	w.Eventually("west", "orders", link.MirrorActive)
	if got := w.Offsets("east", "billing", "orders"); !slices.Equal(got, []int64{12}) {
		w.t.Errorf("the group is at %v on east, want 12", got)
	}

	w.Produce("east", "orders", 5)
	w.Settle()
	w.wantRecords(20, orders)
}

func TestFailbackAfterTheInboundHalfWasDeleted(t *testing.T) {
	w := interruptedFailback(t, "west", "east")
	w.stop(link.Promote, flow{"west", "east", "orders"}, users)
	w.deleteHalves("east")
	w.createHalves("west", "east")
	w.mirrorAgain(w.flows...)
	w.wantFailedBack()
}

func TestFailbackAfterTheOnlyOutboundHalfWasDeleted(t *testing.T) {
	w := interruptedFailback(t, "east", "west")
	w.Advance(time.Hour)
	w.Eventually("east", "orders", link.MirrorSourceUnavailable)

	w.createHalves("west")
	w.Eventually("east", "orders", link.MirrorActive)
	w.Alter("east", "dr", "orders", link.ReverseAndStart)
	w.wantFailedBack()
}
