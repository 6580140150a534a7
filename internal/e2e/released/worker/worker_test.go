package worker

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
)

// moment is what two clusters had stored and sent at one time.
type moment struct {
	Clusters map[string]*cluster
	Views    map[string]fsm.PeerView
	Messages []struct {
		Message work.Message
		To      string
	}
	// Then has the operator's steps after the troubles have ended, each as a cluster and a request.
	Then    []string
	Answers map[string]string
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func forEachMoment(t *testing.T, test func(t *testing.T, recorded json.RawMessage)) {
	files, err := filepath.Glob("../*/work/*.json")
	must(t, err)
	if len(files) == 0 {
		t.Fatal("no fixture has stories")
	}

	for _, file := range files {
		t.Run(strings.TrimPrefix(filepath.ToSlash(file), "../"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			must(t, err)
			var story []json.RawMessage
			must(t, json.Unmarshal(text, &story))

			for i, recorded := range story {
				t.Run(strconv.Itoa(i), func(t *testing.T) { test(t, recorded) })
			}
		})
	}
}

func open(t *testing.T, recorded json.RawMessage) *moment {
	var m moment
	must(t, json.Unmarshal(recorded, &m))
	m.Clusters["east"].other = m.Clusters["west"]
	m.Clusters["west"].other = m.Clusters["east"]
	return &m
}

// settle lets both workers do all that they can, and describes the outcome.
func (m *moment) settle(t *testing.T) string {
	west, east := m.Clusters["west"], m.Clusters["east"]
	for range 30 {
		for _, c := range []*cluster{west, east} {
			_ = c.worker().Work(t.Context(), c.Name) // an error only says why the topic waits, and the outcome shows that
		}
	}
	return fmt.Sprintf("west: %s; east: %s", describeOutcome(west), describeOutcome(east))
}

func (m *moment) endTroubles(t *testing.T) {
	for _, c := range m.Clusters {
		c.Troubles = nil
		if c.Half.State.Failures > 0 {
			var err error
			c.Half, err = c.Half.FireLink(fsm.LinkEvent{Name: fsm.EventProbeOK}, fsm.LinkObservation{})
			must(t, err)
		}
	}
}

// acceptedRequests tries each request on its own copy of a moment.
func acceptedRequests(t *testing.T, recorded json.RawMessage, cluster string) string {
	var accepted []string
	for _, name := range []string{
		"create", "pause", "resume", "promote", "failover", "reverse-and-start-mirror", "reverse-and-pause-mirror",
		"truncate-and-restore", "accept-loss", "produce",
	} {
		if open(t, recorded).Clusters[cluster].request(t.Context(), name) == nil {
			accepted = append(accepted, name)
		}
	}
	return strings.Join(accepted, " ")
}

// todaysAnswers returns the answers of today's code, with the keys of [moment].Answers.
func todaysAnswers(t *testing.T, recorded json.RawMessage) map[string]string {
	m := open(t, recorded)
	answers := map[string]string{}
	for name, c := range m.Clusters {
		answers[name+" half"] = describeHalf(c.Half)
		answers[name+" topic"] = describeTopic(c.row())
		answers[name+" view"] = describeView(m.Views[name])
		answers[name+" accepts"] = acceptedRequests(t, recorded, name)
	}

	for i, sent := range m.Messages {
		key := fmt.Sprint("message ", i)
		answers[key] = describeMessage(sent.Message)

		late := open(t, recorded)
		err := late.Clusters[sent.To].worker().Receive(t.Context(), sent.Message)
		late.endTroubles(t)
		answers[key+" arrives now, and troubles end"] = fmt.Sprintf("accepted=%t %s", err == nil, late.settle(t))
	}

	answers["1 goes on"] = m.settle(t)
	m.endTroubles(t)
	answers["2 troubles end"] = m.settle(t)
	for i, step := range m.Then {
		name, request, _ := strings.Cut(step, " ")
		err := m.Clusters[name].request(t.Context(), request)
		answers[fmt.Sprint(3+i, " ", step)] = fmt.Sprintf("accepted=%t %s", err == nil, m.settle(t))
	}
	return answers
}

// acceptsAFailoverToday lists the moments in which east's restore shows a reason, and east accepted no request when they were
// recorded. A failover now withdraws such a restore.
var acceptsAFailoverToday = []string{"f3b813fa/work/restore-unfenced.json/0", "f3b813fa/work/restore-withdrawn.json/5"}

func TestAWorkerGoesOnFromReleasedRows(t *testing.T) {
	forEachMoment(t, func(t *testing.T, recorded json.RawMessage) {
		got, want := todaysAnswers(t, recorded), open(t, recorded).Answers
		if _, name, _ := strings.Cut(t.Name(), "/"); slices.Contains(acceptsAFailoverToday, name) {
			want["east accepts"] = "failover"
		}
		if len(got) != len(want) {
			t.Errorf("got %d answers, want %d", len(got), len(want))
		}
		for question, answer := range want {
			if got[question] != answer {
				t.Errorf("%s:\n got %s\nwant %s", question, got[question], answer)
			}
		}
	})
}

// A process of the released version may read these rows, views and messages.
func TestJSONKeepsItsReleasedMembers(t *testing.T) {
	forEachMoment(t, func(t *testing.T, recorded json.RawMessage) {
		var want struct {
			Clusters, Views map[string]json.RawMessage
			Messages        []json.RawMessage
		}
		must(t, json.Unmarshal(recorded, &want))

		m := open(t, recorded)
		for name, c := range m.Clusters {
			checkMembers(t, name, c, want.Clusters[name])

			view, err := c.ownView(t.Context())
			must(t, err)
			checkMembers(t, "the view of "+name, view, want.Views[name])
		}
		for i, sent := range m.Messages {
			checkMembers(t, fmt.Sprint("message ", i), sent, want.Messages[i])
		}
	})
}

// checkMembers checks that the JSON of a value has all the recorded members, with their values. It may have more.
func checkMembers[T any](t *testing.T, path string, value T, recorded json.RawMessage) {
	written, err := json.Marshal(value)
	must(t, err)
	if recorded[0] != '{' {
		if !bytes.Equal(written, recorded) {
			t.Errorf("%s is %s, want %s", path, written, recorded)
		}
		return
	}

	var got, want map[string]json.RawMessage
	must(t, json.Unmarshal(written, &got))
	must(t, json.Unmarshal(recorded, &want))
	for name := range want {
		if got[name] == nil {
			t.Errorf("%s lacks the member %s", path, name)
			continue
		}
		checkMembers(t, path+"."+name, got[name], want[name])
	}
}
