package store_test

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// definitionServer is the server of the package's Example, as the cluster west.
type definitionServer struct {
	cluster *store.Cluster
	api     http.Handler
}

func newDefinitionServer(t *testing.T) definitionServer {
	east, err := store.New("east", memstore.New(nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	west, err := store.New("west", memstore.New(nil), &store.Options{Dialer: clustersByAddress{"east.example.com:9092": east}})
	if err != nil {
		t.Fatal(err)
	}
	return definitionServer{west, serveDefinitions(west)}
}

// send is a procedure.SendFunc.
func (s definitionServer) send(ctx context.Context, _, method, path string, body []byte) (int, []byte, error) {
	answer := httptest.NewRecorder()
	s.api.ServeHTTP(answer, httptest.NewRequestWithContext(ctx, method, "/kafka/v3"+path, bytes.NewReader(body)))
	return answer.Code, answer.Body.Bytes(), nil
}

func linkFromEast(configs ...string) *link.CreateRequest {
	request := link.NewCreateRequest(append(configs, "bootstrap.servers", "east.example.com:9092")...)
	request.SourceClusterID = "east"
	return request
}

func TestProvisionEndsAgainstTheExample(t *testing.T) {
	s := newDefinitionServer(t)
	p := provision.New(s.send)
	declared := func(period string) provision.Link {
		return provision.Link{Name: "dr", Halves: []provision.Half{{Cluster: "west", Request: linkFromEast("acl.sync.ms", period)}}}
	}

	for _, period := range []string{"9000", "7000"} { // a creation, and a change
		p.Apply(t.Context(), declared(period))
		if result := p.Apply(t.Context(), declared(period)); len(result.Waits) > 0 || len(result.Changes) > 0 {
			t.Fatalf("the second Apply has the waits %v and the changes %v, want none", result.Waits, result.Changes)
		}
		if l, err := s.cluster.GetLink(t.Context(), "dr"); err != nil || l.Value("acl.sync.ms") != period {
			t.Fatalf("acl.sync.ms is %q (%v), want %s", l.Value("acl.sync.ms"), err, period)
		}
	}

	p.Remove(t.Context(), declared("7000"))
	if status, _, _ := s.send(t.Context(), "west", "GET", "/clusters/west/links/dr", nil); status != 404 {
		t.Errorf("after Remove, the link has the status %d, want 404", status)
	}
}

func TestTheExampleRejectsWorkForAHost(t *testing.T) {
	const links = "/clusters/west/links"
	type request struct{ method, path, body string }
	requests := map[string]request{
		"a mirror topic": {"POST", links + "/dr/mirrors", `{"source_topic_name": "orders"}`},
		"a failover":     {"POST", links + "/dr/mirrors:failover", `{"mirror_topic_name_pattern": ".*"}`},
	}
	for _, key := range []string{"acl.sync.enable", "consumer.offset.sync.enable", "auto.create.mirror.topics.enable"} {
		for _, value := range []string{"true", " TRUE "} {
			name := key + "=" + value
			requests["a creation with "+name] = request{"POST", links + "?link_name=other", string(linkFromEast(key, value).AppendJSON(nil))}
			requests["a change to "+name] = request{"PUT", links + "/dr/configs/" + key, `{"value": "` + value + `"}`}
			requests["a batch with "+name] = request{"PUT", links + "/dr/configs:alter", string(link.NewAlterConfigsRequest(link.SetConfig(key, value)).AppendJSON(nil))}
		}
	}

	for name, r := range requests {
		t.Run(name, func(t *testing.T) {
			s := newDefinitionServer(t)
			if _, err := s.cluster.CreateLink(t.Context(), "dr", linkFromEast(), nil); err != nil {
				t.Fatal(err)
			}

			status, answer, _ := s.send(t.Context(), "west", r.method, r.path, []byte(r.body))
			var rejection struct{ Message string }
			if err := json.Unmarshal(answer, &rejection); err != nil || status != 400 || !strings.Contains(rejection.Message, "only keeps definitions") {
				t.Errorf("the answer is %d %s, want the example's rejection", status, answer)
			}
		})
	}
}

// The comment of the Example names all that shows ACTIVE in it.
func TestOnlyTheLinkAndTopicConfigsSyncAreActiveInTheExample(t *testing.T) {
	s := newDefinitionServer(t)
	request := linkFromEast("acl.sync.enable", "false", "consumer.offset.sync.enable", "false")
	if status, answer, _ := s.send(t.Context(), "west", "POST", "/clusters/west/links?link_name=dr", request.AppendJSON(nil)); status != 204 {
		t.Fatalf("the answer is %d %s, want 204", status, answer)
	}

	l, err := s.cluster.GetLink(t.Context(), "dr")
	if err != nil {
		t.Fatal(err)
	}
	active := slices.DeleteFunc(l.TaskList(), func(task link.LinkTask) bool { return task.State != link.TaskActive })
	if l.Displayed() != link.LinkActive || len(active) != 1 || active[0].TaskName != link.TaskTopicConfigsSync {
		t.Errorf("the link is %s, and its active tasks are %v", l.Displayed(), active)
	}
}
