package resttest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// waiting returns the sentences of the page about what does not go on.
func (c *client) waiting() []string {
	c.t.Helper()
	var state struct{ Waiting []string }
	_, text := c.send("GET", "/control/state", "")
	if err := json.Unmarshal([]byte(text), &state); err != nil {
		c.t.Fatal(err)
	}
	return state.Waiting
}

func TestOnlyWhatWaitsIsExplained(t *testing.T) {
	c := newClient(t, nil)
	c.world.Link("second", "east", "west")
	c.world.CreateTopic("west", "orders", 1)
	c.world.Mirror("east", "dr", "orders")
	c.world.Settle()
	if got := c.waiting(); len(got) > 0 {
		t.Errorf("healthy clusters: %q", got)
	}

	c.world.CutOneWay("east", "west")
	c.world.Settle()
	got := slices.DeleteFunc(c.waiting(), func(s string) bool { return !strings.HasPrefix(s, "east does not reach west: ") })
	if len(got) != 1 {
		t.Errorf("two links with one outage: %q", c.waiting())
	}
}

// An ACTIVE topic that copies nothing is explained too.
func TestActiveTopicWithAReason(t *testing.T) {
	c := newClient(t, nil)
	c.world.UseKafkaLogs()
	c.world.CreateTopic("west", "orders", 1)
	c.world.Mirror("east", "dr", "orders")
	c.world.Settle()

	c.world.Produce("west", "orders", 9)
	c.world.DeleteRecords("west", "orders", 0, 5)
	c.world.Settle()
	if got := c.waiting(); len(got) != 1 || !strings.HasPrefix(got[0], "Topic orders of east is ACTIVE: ") {
		t.Errorf("%q", got)
	}
}

func TestTheLastThousandCallsAreKept(t *testing.T) {
	const kept, made = 1000, 1003
	h := resttest.Handler(clustertest.NewT(t, "east").World, nil)
	get := func(path string) []byte {
		answer := httptest.NewRecorder()
		h.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil))
		return answer.Body.Bytes()
	}
	for i := range made {
		get(fmt.Sprint(east, "?n=", i))
	}

	var answer struct{ Calls []struct{ Path string } }
	if err := json.Unmarshal(get("/control/calls"), &answer); err != nil || len(answer.Calls) != kept {
		t.Fatalf("%d calls: %v", len(answer.Calls), err)
	}
	newest, oldest := answer.Calls[0].Path, answer.Calls[kept-1].Path
	if newest != fmt.Sprint(east, "?n=", made-1) || oldest != fmt.Sprint(east, "?n=", made-kept) {
		t.Errorf("the calls are from %s to %s", oldest, newest)
	}
}

func TestConsumersOfTheOtherClusterAreNotSaidToBeHere(t *testing.T) {
	c := newClient(t, nil)
	mirrorWithOffsets(c.world)
	c.world.SetGroupActive("east", "billing", true)
	c.world.Settle()
	c.world.Alter("west", "synced", "orders", link.ReverseAndStart)
	c.world.Settle()

	got := strings.Join(c.waiting(), "\n")
	if !strings.Contains(got, "Topic orders of west is PENDING") || strings.Contains(got, "Consumers of  ") {
		t.Errorf("the page says:\n%s", got)
	}
}

func TestPageShowsWhoCanWriteDuringAReversal(t *testing.T) {
	c := newClient(t, nil)
	wantWritable := func(when string, want ...string) {
		t.Helper()
		c.world.Settle()
		_, page := c.send("GET", "/", "")
		var got []string
		for section := range strings.SplitSeq(page, "<h2>") {
			if cluster, _, _ := strings.Cut(section, "<"); strings.Contains(section, ">writable<") {
				got = append(got, cluster)
			}
		}
		if !slices.Equal(got, want) || strings.Contains(page, "It goes on") {
			t.Errorf("%s, the topic is shown as writable on %q, want %q and no promise:\n%s", when, got, want, page)
		}
	}

	mirrorWithOffsets(c.world)
	c.world.SetGroupActive("east", "billing", true)
	wantWritable("before the reversal", "east")
	c.world.Alter("west", "synced", "orders", link.ReverseAndStart)
	wantWritable("while a consumer blocks the reversal")
	c.world.SetGroupActive("east", "billing", false)
	wantWritable("after the reversal", "west")
}
