package clustertest_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

func TestAPauseGivesUpAReversal(t *testing.T) {
	for name, obstruct := range map[string]func(*clustertest.T){
		"a consumer group": func(w *clustertest.T) { w.SetGroupActive("east", "billing", true) },
		"a cut network": func(w *clustertest.T) {
			w.Eventually("east", "orders", link.MirrorPendingMirror)
			w.Cut("east", "west")
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.Link("both", "east", "west", "consumer.offset.sync.enable", "true",
				"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
			w.CreateTopic("east", "orders", 1)
			w.Mirror("west", "both", "orders")
			w.Produce("east", "orders", 5)
			w.CommitOffsets("east", "billing", "orders", 3)
			w.Settle()

			w.Alter("west", "both", "orders", link.ReverseAndStart)
			obstruct(w)
			w.Advance(10 * time.Minute)
			w.Alter("west", "both", "orders", link.Pause)
			w.Mend()
			w.Settle()
			w.Produce("east", "orders", 2)
			w.Check()

			w.SetGroupActive("east", "billing", false)
			w.Alter("west", "both", "orders", link.Resume)
			w.Settle()
			w.Alter("west", "both", "orders", link.ReverseAndStart)
			w.Eventually("east", "orders", link.MirrorActive)
			w.Check()
		})
	}
}

func TestTheLoserOfTwoReversalsGivesUp(t *testing.T) {
	w := clustertest.NewT(t, "east", "west", "north")
	w.CreateTopic("east", "orders", 1)
	for _, cluster := range []string{"west", "north"} {
		w.Link(cluster, "east", cluster)
		w.Mirror(cluster, cluster, "orders")
	}
	w.Settle()
	w.Alter("west", "west", "orders", link.ReverseAndStart)
	w.Alter("north", "north", "orders", link.ReverseAndStart)
	w.Eventually("north", "orders", link.MirrorStopped)

	w.Alter("west", "west", "orders", link.Pause)
	w.Alter("west", "west", "orders", link.Resume)
	w.Produce("north", "orders", 5)
	w.Settle()
	w.Check()
	if m, err := w.Cluster("west").FindMirror(t.Context(), "orders"); err != nil || m.Status != link.MirrorActive || m.State.PeerWaits {
		t.Errorf("the loser is %+v, %v", m.State, err)
	}
}

// inEachWorld runs a test in each kind of world, where west mirrors orders of east.
func inEachWorld(t *testing.T, needsKafkaLogs bool, test func(*testing.T, *clustertest.T)) {
	for name, c := range map[string]struct {
		kafkaLogs bool
		host      string
	}{"plain": {}, "Kafka's logs": {kafkaLogs: true}, "hosts": {true, "h"}} {
		if needsKafkaLogs && !c.kafkaLogs {
			continue
		}
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t)
			if c.kafkaLogs {
				w.UseKafkaLogs()
			}
			for _, id := range []string{"west", "east"} {
				w.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{Host: c.host}})
			}
			w.Link("dr", "east", "west")
			w.CreateTopic("east", "orders", 1)
			w.Mirror("west", "dr", "orders")
			w.Produce("east", "orders", 5)
			w.Settle()
			test(t, w)
		})
	}
}

func TestAReversalWaitsIfItsSourceLosesItsHalf(t *testing.T) {
	inEachWorld(t, false, func(t *testing.T, w *clustertest.T) {
		w.Alter("west", "dr", "orders", link.ReverseAndStart)
		w.Eventually("west", "orders", link.MirrorPendingStopped)
		must(t, w.Cluster("east").DeleteLink(t.Context(), "dr", &store.DeleteLinkOptions{Force: true}))
		w.Settle()

		m, err := w.Cluster("west").FindMirror(t.Context(), "orders")
		if err != nil || m.Status != link.MirrorPendingSynchronize || m.State.Transition != link.TaskRemoteLinkNotFound {
			t.Fatalf("west is %+v, %v; want it to wait for the other half", m.State, err)
		}
		w.Produce("east", "orders", 2)
		w.Alter("west", "dr", "orders", link.Pause)
		w.Check()
	})
}

func TestAVerbSaysThatItsSourceIsMissing(t *testing.T) {
	for _, verb := range []link.Verb{link.Promote, link.ReverseAndStart} {
		t.Run(string(verb), func(t *testing.T) {
			inEachWorld(t, verb == link.Promote, func(t *testing.T, w *clustertest.T) {
				w.Alter("west", "dr", "orders", verb)
				w.Eventually("west", "orders", link.MirrorPendingStopped)
				w.DeleteTopic("east", "orders")
				w.Advance(2 * time.Minute)

				m, err := w.Cluster("west").FindMirror(t.Context(), "orders")
				if err != nil || m.Reason.ErrorMessage != `the source topic "orders" is missing` {
					t.Errorf("west is %+v with the reason %+v, %v", m.State, m.Reason, err)
				}
				w.Settle()
				w.Check()
			})
		})
	}
}
