package clustertest_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// A fault in JSON has the effect that it names on the requests of clients.
func TestFaultsInJSON(t *testing.T) {
	for text, want := range map[string][]int{
		`{"on": {"what": "listKafkaLinks"}, "status": 429}`:            {429, 200},
		`{"On": {"Cluster": "east"}, "Status": 503, "Count": 2}`:       {503, 503, 200},
		`{"status": 500, "skip": 1}`:                                   {200, 500, 200},
		`{"status": 429, "chance": 0.5, "count": -1}`:                  {200, 200, 429, 429, 429},
		`{"on": {"link": "other"}, "status": 429, "count": -1}`:        {200, 200},
		`{"on": {"what": "listKafkaLinks"}, "drop": true, "after": 1}`: nil,
		`{"drop": true}`: {0, 200},
		`{"delay": "30s", "status": 408, "message": "Too late."}`: {408, 200},
		`{"on": {"what": "request"}}`:                             {500, 200},
	} {
		var f clustertest.Fault
		if err := json.Unmarshal([]byte(text), &f); err != nil {
			if want != nil {
				t.Errorf("%s: %v", text, err)
			}
			continue
		}
		w := clustertest.NewT(t, "east")
		var slept time.Duration
		w.SetPace(clustertest.Pace{Sleep: func(_ context.Context, d time.Duration) error { slept += d; return nil }})
		w.Seed(7)
		w.Fault(f)
		var got []int
		for range want {
			reply := w.Cluster("east").Do(t.Context(), store.Call{Operation: link.OpListLinks})
			if errors.Is(reply.Err, clustertest.ErrDropped) {
				reply.Status = 0
			}
			got = append(got, reply.Status)
		}
		if !equal(got, want) {
			t.Errorf("%s: the answers are %v, want %v", text, got, want)
		}
		if slept != f.Delay {
			t.Errorf("%s: a request was delayed by %v, want %v", text, slept, f.Delay)
		}
	}
}

func equal(a, b []int) bool {
	x, _ := json.Marshal(a)
	y, _ := json.Marshal(b)
	return string(x) == string(y)
}

// The answer to a request that was carried out can be lost.
func TestDropTheAnswer(t *testing.T) {
	w := mirrored(t)
	var f clustertest.Fault
	if err := json.Unmarshal([]byte(`{"on": {"what": "deleteKafkaLink"}, "drop": true, "after": true}`), &f); err != nil {
		t.Fatal(err)
	}
	w.DeleteTopic("west", "orders")
	w.Fault(f)
	reply := w.Cluster("west").Do(t.Context(), store.Call{Operation: link.OpDeleteLink, Link: "dr"})
	if !errors.Is(reply.Err, clustertest.ErrDropped) {
		t.Errorf("the answer is %d %s, %v", reply.Status, reply.Body, reply.Err)
	}
	if _, err := w.Cluster("west").GetLink(t.Context(), "dr"); !errors.Is(err, store.ErrLinkNotFound) {
		t.Errorf("the link is there: %v", err)
	}
}

func TestMalformedFaults(t *testing.T) {
	for text, want := range map[string]string{
		`{"chanse": 0.5}`:                        `unknown field "chanse"`,
		`{"delay": 30}`:                          "delay",
		`{"delay": "30"}`:                        "not a text such as 30s",
		`{"status": 200}`:                        "which is no error",
		`{"message": "No."}`:                     "status of a fault is 0",
		`{"status": 429, "drop": true}`:          "several errors",
		`[]`:                                     "a fault",
		`{"on": {"what": "x", "when": "never"}}`: `unknown field "when"`,
	} {
		var f clustertest.Fault
		if err := json.Unmarshal([]byte(text), &f); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

// What is read is written as the same fault.
func FuzzFaultJSON(f *testing.F) {
	for _, text := range []string{
		`{"on":{"what":"createKafkaLink","cluster":"east","from":"west","link":"l","topic":"t","actor":"a"},"count":-1,"skip":2,"chance":0.5,"observe":true}`,
		`{"status":429,"after":true,"delay":"1m30s","hang":true,"twice":true}`, `{"drop":true}`,
		`{"task_error":"CONSUMER_GROUP_IN_USE_ERROR"}`, `{"link_error":"TIMEOUT_ERROR"}`, `{"mirror_error":"SOURCE_TOPIC_ID_CHANGED"}`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var fault, again clustertest.Fault
		if json.Unmarshal([]byte(text), &fault) != nil {
			return
		}
		one, err := json.Marshal(fault)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(one, &again); err != nil {
			t.Fatalf("%s: %v", one, err)
		}
		if two, err := json.Marshal(again); err != nil || string(one) != string(two) {
			t.Errorf("%s became %s, %v", one, two, err)
		}
	})
}

// mirroredWithFault returns a world in which west mirrors the topic orders, and the handle of a fault in JSON.
func mirroredWithFault(t *testing.T, text string) (*clustertest.T, *clustertest.Handle) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Settle()

	var f clustertest.Fault
	if err := json.Unmarshal([]byte(text), &f); err != nil {
		t.Fatal(err)
	}
	return w, w.Fault(f)
}

func TestAFaultWithASenderAffectsRequestsBetweenClusters(t *testing.T) {
	for _, effect := range []string{`"drop": true`, `"status": 503`} {
		t.Run(effect, func(t *testing.T) {
			w, fault := mirroredWithFault(t, `{"on": {"from": "west"}, "count": -1, `+effect+`}`)
			_, err := w.Cluster("west").AlterMirror(t.Context(), "dr", "orders", link.ReverseAndStart, nil) // west asks east
			if err == nil || fault.Hits() == 0 {
				t.Errorf("the reversal returns %v and the fault has %d hits, want an error and a hit", err, fault.Hits())
			}
		})
	}
}

func TestAMirrorErrorWaitsForAFetch(t *testing.T) {
	for _, members := range []string{`"on": {}`, `"on": {"topic": "orders"}`, `"on": {"cluster": "west"}, "count": 2`} {
		t.Run(members, func(t *testing.T) {
			w, _ := mirroredWithFault(t, `{"mirror_error": "UNEXPECTED_TRUNCATION", `+members+`}`)
			w.Eventually("west", "orders", link.MirrorFailed)
		})
	}
}
