package clustertest_test

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// disaster plays an outage with all that follows.
func disaster(t *testing.T) *clustertest.T {
	t.Helper()
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 3)
	w.Produce("east", "orders", 100)
	w.Mirror("west", "dr", "orders")
	w.Step()
	w.Cut("east", "west")
	w.Produce("east", "orders", 7)
	w.Eventually("west", "orders", link.MirrorSourceUnavailable)
	w.Alter("west", "dr", "orders", link.Failover)
	w.Eventually("west", "orders", link.MirrorStopped)
	w.Produce("west", "orders", 20)
	w.Heal("east", "west")
	w.Step()
	w.Alter("east", "dr", "orders", link.TruncateAndRestore)
	w.Eventually("east", "orders", link.MirrorActive)
	w.Step()
	w.Alter("east", "dr", "orders", link.ReverseAndStart)
	w.Eventually("west", "orders", link.MirrorActive)
	return w
}

// The same calls give the same traces, to the byte.
func TestTraces(t *testing.T) {
	first, again := disaster(t).Trace(), disaster(t).Trace()
	for name, text := range map[string]func(*clustertest.Trace) string{
		"disaster.txt": (*clustertest.Trace).Text, "disaster.html": (*clustertest.Trace).HTML,
	} {
		golden.File(t, "store/clustertest/testdata/"+name, text(first))
		if text(first) != text(again) {
			t.Errorf("%s differs the second time", name)
		}
	}
}

// Times are told to the millisecond where that matters.
func TestTimesOfATrace(t *testing.T) {
	w := mirrored(t)
	w.Record(10)
	w.Produce("east", "orders", 1)
	w.Advance(1500 * time.Millisecond)
	w.Produce("east", "orders", 2)
	if text := w.Trace().Text(); !strings.Contains(text, "00:00:01.500  east: produce 2 to orders") {
		t.Errorf("got\n%s", text)
	}
}

// A topic that is deleted becomes nothing, once, whether or not it was a mirror.
func TestDeletedTopicsOfATrace(t *testing.T) {
	w := mirrored(t)
	w.DeleteTopic("east", "orders")
	w.DeleteTopic("west", "orders")
	for _, cluster := range []string{"east", "west"} {
		gone := w.Trace().Select(clustertest.Match{What: clustertest.Becomes, Cluster: cluster, Topic: "orders", When: func(a clustertest.Action) bool { return a.Status == "ABSENT" }})
		if len(gone) != 1 {
			t.Errorf("on %s it went %d times", cluster, len(gone))
		}
	}
}

// A trace has what a cluster warned of, what faults met, and what is in a task's and a
// stop's way; who waits for a status hears what keeps it from coming.
func TestCausesInATrace(t *testing.T) {
	w := mirrored(t, "consumer.ofset.sync.ms", "30000", "acl.sync.enable", "true", "acl.filters", `{"aclFilters":[]}`)
	w.CommitOffsets("east", "app", "orders", 1)
	w.SetGroupActive("east", "app", true)
	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	w.Settle()
	w.Fault(clustertest.Fault{On: clustertest.Match{What: "drain", Topic: "bills"}, Hang: true})
	w.CreateTopic("east", "bills", 1)
	w.Mirror("west", "dr", "bills")
	w.SetReadable("east", "orders", false)
	w.Settle()
	w.Alter("west", "dr", "bills", link.Promote)
	w.Settle()
	text := w.Trace().Text()
	for _, want := range []string{
		"did you mean consumer.offset.sync.ms?", "filter-selects-nothing", "fault: drain bills", "drain orders (CONSUMER_GROUP_IN_USE_ERROR)",
		"sync configs dr (AUTHORIZATION_ERROR)",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in\n%s", want, text)
		}
	}
	w.CreateTopic("east", "notes", 1)
	w.Mirror("west", "dr", "notes")
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "true")
	if err := w.World.Eventually(t.Context(), "west", "notes", link.MirrorActive); err == nil || !strings.Contains(err.Error(), "is LINK_PAUSED, not ACTIVE: its own status is ACTIVE; the link's state hides it") {
		t.Errorf("under a paused link: %v", err)
	}
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "false")
	for topic, row := range map[string]struct {
		want link.MirrorStatus
		why  string
	}{
		"bills": {link.MirrorStopped, "is PENDING_STOPPED, not STOPPED: blocked by a fault"}, "none": {link.MirrorStopped, "is not a mirror topic"},
		"orders": {"STOPED", `status "STOPED"`},
	} {
		if err := w.World.Eventually(t.Context(), "west", topic, row.want); err == nil || !strings.Contains(err.Error(), row.why) {
			t.Errorf("who waits for %s gets %v, want %q", topic, err, row.why)
		}
	}
}

func TestSelect(t *testing.T) {
	trace := disaster(t).Trace()
	got := trace.Select(clustertest.Match{What: string(link.Failover), Cluster: "west", Topic: "orders"})
	if len(got) != 1 || got[0].Actor != "test" || got[0].Link != "dr" || len(trace.Select(clustertest.Match{What: string(link.Promote)})) != 0 {
		t.Errorf("got %v", got)
	}
}

// The page is whole whatever happened, and shows names as they are.
func TestPageOfAnything(t *testing.T) {
	for seed := range uint64(20) {
		w := fleet(t, seed, nil)
		w.Record(150)
		must(t, w.Walk(t.Context(), 400, nil))
		page := w.Trace().HTML()
		drawing := page[strings.Index(page, "<main>") : strings.Index(page, "</main>")+len("</main>")]
		for d := xml.NewDecoder(strings.NewReader(drawing)); ; {
			_, err := d.Token()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		if strings.Contains(page, "%!") {
			t.Errorf("seed %d: something was drawn nowhere", seed)
		}
	}
}

// What is kept is bounded, and tells how everything stood before it.
func TestRecordIsBounded(t *testing.T) {
	w := disaster(t)
	w.Record(0)
	if got := w.Trace().Actions; len(got) != 0 {
		t.Errorf("nothing is to be kept, and there is %v", got)
	}
	w.Record(3)
	for range 10 {
		w.Produce("east", "orders", 1)
	}
	text := w.Trace().Text()
	if strings.Count(text, "produce") != 1 || !strings.Contains(text, "×3") || !strings.Contains(text, "west orders ACTIVE") {
		t.Errorf("got\n%s", text)
	}
}

// Topics to which the same happened are one, with how many more there are.
func TestFold(t *testing.T) {
	at := func(minute int, what, topic string) clustertest.Action {
		return clustertest.Action{At: time.Unix(int64(60*minute), 0), Cluster: "east", What: what, Topic: topic}
	}
	trace := &clustertest.Trace{Actions: []clustertest.Action{
		at(0, "cut", ""), at(1, "mirror", "a"), at(1, "mirror", "b"), at(1, "mirror", "c"), at(1, "mirror", "d"), at(2, "promote", "b"), at(3, "late", "d"),
	}}
	var got []string
	for _, a := range trace.Fold().Actions {
		got = append(got, a.What+" "+a.Topic)
	}
	if want := []string{"cut ", "mirror a +1", "mirror b", "mirror d", "promote b", "late d"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// failedTB is a test that has failed, and keeps its log.
type failedTB struct {
	*testing.T
	log string
}

func (*failedTB) Failed() bool                      { return true }
func (f *failedTB) Logf(format string, args ...any) { f.log += fmt.Sprintf(format, args...) }

func TestATestKeepsMoreActionsThanItLogs(t *testing.T) {
	for _, c := range []struct {
		name                      string
		record, actions, wantKept int
		wantLogged                string
	}{
		{"all are kept", 0, 1000, 1000, "×200"},
		{"the limit", 0, 100_001, 100_000, "×200"},
		{"Record sets both numbers", 500, 1000, 500, "×500"},
	} {
		var tb failedTB
		t.Run(c.name, func(t *testing.T) {
			tb.T = t
			w := clustertest.NewT(&tb, "east")
			w.CreateTopic("east", "orders", 1)
			if c.record > 0 {
				w.Record(c.record)
			}
			for range c.actions {
				w.Produce("east", "orders", 1)
			}
			if got := len(w.Trace().Select(clustertest.Match{What: "produce 1 to"})); got != c.wantKept {
				t.Errorf("Select finds %d actions, want %d", got, c.wantKept)
			}
		})
		if tb.T != nil && !slices.Contains(strings.Fields(tb.log), c.wantLogged) {
			t.Errorf("%s: the log lacks %s:\n%s", c.name, c.wantLogged, tb.log)
		}
	}
}

func TestSelectFindsAFailoverBeforeManyReversals(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	verb := link.Failover
	for i := range 21 {
		topic := fmt.Sprint("t", i)
		w.CreateTopic("east", topic, 1)
		w.Mirror("west", "dr", topic)
		w.Alter("west", "dr", topic, verb)
		verb = link.ReverseAndStart
	}
	w.Settle()

	if got := len(w.Trace().Select(clustertest.Match{What: "failover"})); got != 1 {
		t.Errorf("Select finds %d failovers, want 1", got)
	}
}

func TestARequestHasItsActorAndTheStatusAfterwards(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west", "link.mode", "DESTINATION", "cluster.link.prefix", "east.")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Alter("west", "dr", "east.orders", link.Pause)
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "true")
	for _, call := range []store.Call{
		{Operation: link.OpAlterConfigs, Link: "dr", Body: []byte(`{"data":[{"name":"cluster.link.paused","value":"false"}]}`)},
		{Operation: link.Operation(link.Resume), Link: "dr", Body: []byte(`{"mirror_topic_names":["east.orders","none"]}`)},
		{Operation: link.OpGetLink, Link: "none"},
		{Operation: link.OpListLinks},
	} {
		w.Cluster("west").Do(t.Context(), call)
	}

	var got []string
	for _, a := range w.Trace().Select(clustertest.Match{What: clustertest.Request}) {
		got = append(got, a.Actor+" "+a.Status)
	}
	want := []string{"test ACTIVE", "test ACTIVE", "test PAUSED", "test PAUSED", "client ACTIVE", "client ACTIVE", "client ABSENT", "client ABSENT", "client "}
	if !slices.Equal(got, want) {
		t.Errorf("got the requests %q, want %q", got, want)
	}
}
