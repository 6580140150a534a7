package clustertest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// send requests a verb for both topics of worldForMoves, or their "list". It returns the status, or "none".
func send(t *testing.T, w *clustertest.T, verb string) string {
	call := store.Call{Operation: link.OpListMirrors, Cluster: "west", Link: "dr"}
	if verb != "list" {
		call.Operation = link.Operation(verb)
		call.Body = (&link.AlterMirrorsRequest{Names: []string{"a", "b"}}).AppendJSON(nil)
	}
	reply := resttest.Do(w.World, t.Context(), call)
	if errors.Is(reply.Err, clustertest.ErrDropped) {
		return "none"
	}
	return fmt.Sprint(reply.Status)
}

func TestMovesHappenBetweenRequests(t *testing.T) {
	w := worldForMoves(t, "BIDIRECTIONAL")
	history := clustertest.History{
		{Kind: clustertest.MoveProduce, Count: 1},
		{Kind: clustertest.MoveRequests, Count: 2},
		{Kind: clustertest.MoveProduce, Count: 1},
		{Kind: clustertest.MoveFailRequest, Status: 429},
		{Kind: clustertest.MoveFailRequest},
		{Kind: clustertest.MoveProduce, Count: 1},
		{Kind: clustertest.MoveLoseAnswer, Status: 504},
		{Kind: clustertest.MoveLoseAnswer},
		{Kind: clustertest.MoveProduce, Count: 1},
	}
	given := slices.Clone(history)
	w.Play(history)
	if got := w.EndOffsets("east", "a")[0]; got != 2 {
		t.Errorf("the source has %d records after Play, want 2", got)
	}

	// Each answer is followed by the status of topic a, and the records of its source.
	for i, step := range []struct{ request, want string }{
		{"pause", "200 PAUSED 2"},
		{"list", "200 PAUSED 2"},
		{"resume", "429 PAUSED 3"},
		{"resume", "none PAUSED 3"},
		{"list", "200 PAUSED 3"},
		{"resume", "504 ACTIVE 4"},
		{"pause", "none PAUSED 4"},
		{"list", "200 PAUSED 5"},
		{"resume", "200 ACTIVE 5"},
	} {
		answer := send(t, w, step.request)
		got := fmt.Sprint(answer, " ", w.Partitions("west", "a")[0].Status, " ", w.EndOffsets("east", "a")[0])
		if got != step.want {
			t.Errorf("request %d, %s: got %s, want %s", i, step.request, got, step.want)
		}
	}
	if want := "(status 504 after its effect)"; !strings.Contains(w.Trace().Text(), want) {
		t.Errorf("the trace lacks the fault %s", want)
	}
	if !slices.Equal(history, given) {
		t.Errorf("Play has changed its argument to %#v", history)
	}
}

func TestEachOperationIsOneRequest(t *testing.T) {
	bodies := map[link.Operation]string{
		link.OpCreateLink:   `{"source_cluster_id": "east", "configs": [{"name": "bootstrap.servers", "value": "east.example.com:9092"}]}`,
		link.OpCreateMirror: `{"source_topic_name": "c"}`,
		link.OpAlterConfigs: `{"data": [{"name": "consumer.offset.sync.ms", "value": "1000"}]}`,
		link.OpAlterConfig:  `{"value": "1000"}`,
	}
	for _, route := range link.Routes() {
		call := store.Call{
			Operation: route.Operation, Cluster: "west", Link: "dr", Topic: "a", Config: "consumer.offset.sync.ms",
			Query: map[string][]string{"link_name": {"other"}, "force": {"true"}}, Body: []byte(bodies[route.Operation]),
		}
		if _, isVerb := route.Operation.Verb(); isVerb {
			call.Body = []byte(`{"mirror_topic_name_pattern": ".*"}`)
		}

		t.Run(string(route.Operation), func(t *testing.T) {
			w := worldForMoves(t, "BIDIRECTIONAL")
			w.CreateTopic("east", "c", 1)
			w.Play(clustertest.History{
				{Kind: clustertest.MoveFailRequest, Status: 502},
				{Kind: clustertest.MoveRequests, Count: 1},
				{Kind: clustertest.MoveFailRequest, Status: 429},
			})
			var got []int
			for range 3 {
				got = append(got, resttest.Do(w.World, t.Context(), call).Status)
			}
			if got[0] != 502 || got[1] >= 300 || got[2] != 429 {
				t.Errorf("got the statuses %v, want 502, a success and 429", got)
			}
		})
	}
}

func TestWhatEndsOrSparesAHistory(t *testing.T) {
	for name, c := range map[string]struct {
		do   func(*testing.T, *clustertest.T)
		want string
	}{
		"a call of the test": {func(t *testing.T, w *clustertest.T) { _, _ = w.Cluster("east").GetLink(t.Context(), "dr") }, "200"},
		"Mend":               {func(_ *testing.T, w *clustertest.T) { w.Mend() }, "200"},
		"Restore":            {func(_ *testing.T, w *clustertest.T) { w.Restore(w.Snapshot()) }, "200"},
		"another Play":       {func(_ *testing.T, w *clustertest.T) { w.Play(nil) }, "200"},
		"Onlooker": {func(t *testing.T, w *clustertest.T) {
			must(t, errorOf(w.Cluster("west").GetLink(clustertest.Onlooker(t.Context()), "dr")))
		}, "429"},
		"methods of the world": {func(_ *testing.T, w *clustertest.T) {
			w.Produce("east", "a", 1)
			w.Settle()
			w.Eventually("west", "a", link.MirrorActive)
			w.Writable("west", "a")
			w.LinkConfigs("west", "dr")
			w.Check()
		}, "429"},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldForMoves(t, "BIDIRECTIONAL")
			w.Play(clustertest.History{{Kind: clustertest.MoveFailRequest, Status: 429}})
			c.do(t, w)
			if got := send(t, w, "list"); got != c.want {
				t.Errorf("the next request gets %s, want %s", got, c.want)
			}
		})
	}
}

func TestAFaultAffectsTheRequestsThatNoMoveFails(t *testing.T) {
	w := worldForMoves(t, "BIDIRECTIONAL")
	w.Fault(clustertest.Fault{On: clustertest.Match{What: clustertest.Request}, Err: clustertest.HTTPStatus(401)})
	w.Play(clustertest.History{
		{Kind: clustertest.MoveFailRequest, Status: 429}, {Kind: clustertest.MoveRequests, Count: 2}, {Kind: clustertest.MoveFailRequest, Status: 500},
	})
	got := []string{send(t, w, "list"), send(t, w, "list"), send(t, w, "list"), send(t, w, "list")}
	if want := []string{"429", "401", "200", "500"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestConcurrentClientsShareAHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := worldForMoves(t, "BIDIRECTIONAL")
		w.SetPace(clustertest.Pace{Clock: time.Now})
		w.Play(slices.Repeat(clustertest.History{
			{Kind: clustertest.MoveFailRequest, Status: 429}, {Kind: clustertest.MoveProduce, Count: 1}, {Kind: clustertest.MoveWait, Seconds: 1},
		}, 10))

		var failed atomic.Int32
		var clients sync.WaitGroup
		for range 4 {
			clients.Go(func() {
				for range 5 {
					if send(t, w, "list") == "429" {
						failed.Add(1)
					}
					time.Sleep(time.Second)
				}
			})
		}
		clients.Wait()
		if records := w.EndOffsets("east", "a")[0]; failed.Load() != 10 || records != 11 {
			t.Errorf("%d requests have failed, and the source has %d records; want 10 and 11", failed.Load(), records)
		}
	})
}

func TestPlayMakesNoMoveOfAWrongHistory(t *testing.T) {
	w := worldForMoves(t, "BIDIRECTIONAL")
	for m, field := range map[clustertest.Move]string{
		{}:              "Kind",
		{Kind: "puase"}: "Kind",
		clustertest.HistoryOf([]byte{0, 0}, "promot")[0]: "Kind",
		{Kind: clustertest.MovePause, Topic: -1}:         "Topic",
		{Kind: clustertest.MoveWait, Topic: 1}:           "Topic",
		{Kind: clustertest.MoveLoseAnswer, Topic: 1}:     "Topic",
		{Kind: clustertest.MovePause, Count: 1}:          "Count",
		{Kind: clustertest.MoveProduce}:                  "Count",
		{Kind: clustertest.MoveRequests, Count: -1}:      "Count",
		{Kind: clustertest.MoveProduce, Count: 1e9 + 1}:  "Count",
		{Kind: clustertest.MoveCut, Seconds: 1}:          "Seconds",
		{Kind: clustertest.MoveWait, Seconds: -1}:        "Seconds",
		{Kind: clustertest.MoveWait, Seconds: 86401}:     "Seconds",
		{Kind: clustertest.MoveCut, Status: 500}:         "Status",
		{Kind: clustertest.MoveFailRequest, Status: 200}: "Status",
	} {
		err := w.World.Play(t.Context(), clustertest.History{{Kind: clustertest.MovePause}, m})
		if _, reason, _ := strings.Cut(fmt.Sprint(err), "}: "); !strings.Contains(reason, field) {
			t.Errorf("%+v: got %v, want an error about %s", m, err, field)
		}
	}
	if got := describeTopic(t, w, "west", "a"); got != "ACTIVE 1" {
		t.Errorf("a wrong history has made topic a %s", got)
	}
}

// cleanupTB keeps the failure of a test, and lets the test run its cleanups.
type cleanupTB struct {
	*testing.T
	cleanups []func()
	failure  string
}

func (c *cleanupTB) Cleanup(f func()) { c.cleanups = append(c.cleanups, f) }

func (c *cleanupTB) Fatalf(format string, args ...any) { c.failure = fmt.Sprintf(format, args...) }

func TestAMoveThatFailsLaterFailsTheTest(t *testing.T) {
	errDisk := errors.New("the disk is full")
	backend := faultkv.New(memstore.New(nil))
	tb := &cleanupTB{T: t}
	w := clustertest.NewOn(backend).For(tb, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "a", 1)
	w.Mirror("west", "dr", "a")

	ctx, cancel := context.WithCancel(t.Context())
	must(t, w.World.Play(ctx, clustertest.History{{Kind: clustertest.MoveRequests, Count: 1}, {Kind: clustertest.MoveProduce, Count: 1}}))
	cancel() // later moves don't end with Play's context
	send(t, w, "list")
	send(t, w, "list")
	must(t, w.World.Check(t.Context()))

	w.Play(clustertest.History{{Kind: clustertest.MoveRequests, Count: 1}, {Kind: clustertest.MovePause}})
	send(t, w, "list")
	backend.Fail(faultkv.Commit, errDisk)
	send(t, w, "list")
	if err := w.World.Check(t.Context()); !errors.Is(err, errDisk) {
		t.Errorf("Check returns %v, want the error of the move", err)
	}

	for _, cleanup := range slices.Backward(tb.cleanups) {
		cleanup()
	}
	if !strings.Contains(tb.failure, errDisk.Error()) {
		t.Errorf("the test fails with %q, want the error of the move", tb.failure)
	}
}
