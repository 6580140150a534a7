package clustertest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func TestCureLetsAReversalEnd(t *testing.T) {
	for name, harm := range map[string]func(w *clustertest.T){
		"paused topic and link in an outage": func(w *clustertest.T) { w.Play(onTopicB("pause cut wait pause-link crash-source")) },
		"other half paused":                  func(w *clustertest.T) { w.SetLinkConfig("east", "dr", "cluster.link.paused", "true") },
		"consumers":                          func(w *clustertest.T) { w.Play(onTopicB("start-consumers")) },
		"fault":                              func(w *clustertest.T) { w.Fault(clustertest.Fault{Count: -1}) },
		"old reads":                          func(w *clustertest.T) { w.SetLag(clustertest.Lag{Read: 24 * time.Hour}) },
		"unreadable source":                  func(w *clustertest.T) { w.SetReadable("east", "b", false) },
		"no leader":                          func(w *clustertest.T) { w.UseKafkaLogs(); w.SetLeader("east", "b", 0, false) },
		"moved address":                      func(w *clustertest.T) { w.MoveAddress(w.Address("east"), "west") },
	} {
		t.Run(name, func(t *testing.T) {
			w := worldForMoves(t, "BIDIRECTIONAL")
			harm(w)
			w.Cure()
			w.Settle()
			w.Alter("west", "dr", "b", link.ReverseAndStart)
			w.Eventually("east", "b", link.MirrorActive)
			w.Check()
		})
	}
}

// The fault only fixes the moment at which another goroutine of a client could bring the crash about.
func TestACrashDuringAStepIsNoError(t *testing.T) {
	for _, what := range []string{clustertest.Probe, clustertest.Read, clustertest.AskTopic, "synchronize", "drain", "wait-for-peer"} {
		for _, cluster := range []string{"east", "west"} {
			for _, host := range []string{"", "host-1"} {
				t.Run(what+" "+cluster+" "+host, func(t *testing.T) {
					w := clustertest.NewT(t)
					for _, id := range []string{"east", "west"} {
						w.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{Host: host}})
					}
					w.Link("dr", "east", "west")
					w.CreateTopic("east", "orders", 1)
					w.Mirror("west", "dr", "orders")
					w.Alter("west", "dr", "orders", link.ReverseAndStart)
					w.Fault(clustertest.Fault{On: clustertest.Match{What: what}, Do: func(context.Context) error { return w.World.Crash(cluster) }})

					w.Advance(10 * time.Minute)
					w.Mend()
					w.Eventually("east", "orders", link.MirrorActive)
					w.Check()
				})
			}
		}
	}
}

func TestAMoveCrashesAClusterWhileAnotherGoroutineSleeps(t *testing.T) {
	w := worldForMoves(t, "BIDIRECTIONAL")
	w.Play(clustertest.History{{Kind: clustertest.MoveRequests, Count: 1}, {Kind: clustertest.MoveCrashSource}})
	send(t, w, "resume")
	w.Fault(clustertest.Fault{On: clustertest.Match{What: clustertest.Probe, Cluster: "east"}, Do: func(context.Context) error {
		done := make(chan struct{})
		go func() {
			defer close(done)
			send(t, w, "resume")
		}()
		<-done
		return nil
	}})

	w.Advance(time.Minute)
	if got := describeTopic(t, w, "east", "a"); got != "crashed" {
		t.Errorf("east's topic is %s, want a crashed cluster", got)
	}
	w.Mend()
	w.Check()
}

func TestAClosedBackendFailsAStep(t *testing.T) {
	db := memstore.New(nil)
	w := clustertest.NewOn(db).For(t, "east", "west")
	w.Link("dr", "east", "west")
	w.Settle()
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := w.World.Step(t.Context()); !errors.Is(err, kv.ErrClosed) {
		t.Errorf("Step returns %v, want kv.ErrClosed", err)
	}
}
