package controlplane_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestVerbRequests(t *testing.T) { testVerbRequests(t, controlplane.NewServer) }

// verbTopics are on west: two ACTIVE mirror topics, a STOPPED one, one of another link, and an ordinary topic.
var verbTopics = []string{"orders", "orders-eu", "orders-old", "orders-other", "orders-own"}

func testVerbRequests(t *testing.T, newServer newServerFunc) {
	const (
		all       = `{"mirror_topic_name_pattern": ".*"}`
		unchanged = "ACTIVE ACTIVE STOPPED ACTIVE REGULAR"
	)
	for _, c := range []struct {
		name, link  string
		verb        link.Verb
		query, body string
		// want has the result of each topic, or the HTTP status of a rejection.
		want, wantStored string
	}{
		{"names", dr, link.Pause, "", `{"mirror_topic_names": ["orders", "missing", "orders"]}`, "orders PAUSED, missing rejected", "PAUSED ACTIVE STOPPED ACTIVE REGULAR"},
		{"a pattern", dr, link.Failover, "", all, "orders PENDING_STOPPED, orders-eu PENDING_STOPPED, orders-old rejected", "PENDING_STOPPED PENDING_STOPPED STOPPED ACTIVE REGULAR"},
		{"a pattern for whole names", dr, link.Pause, "", `{"mirror_topic_name_pattern": "orders"}`, "orders PAUSED", "PAUSED ACTIVE STOPPED ACTIVE REGULAR"},
		{"a dry run", dr, link.Pause, "validate_only=true", all, "orders PAUSED, orders-eu PAUSED, orders-old rejected", unchanged},
		{"a dry run that asks the other cluster", dr, link.ReverseAndStart, "validate_only=TRUE", `{"mirror_topic_names": ["orders"]}`, "orders PENDING_SYNCHRONIZE", unchanged},
		{"a misspelt dry run", dr, link.Failover, "validateOnly=true", all, "400", unchanged},
		{"a dry run that is no boolean", dr, link.Failover, "validate_only=1", all, "400", unchanged},
		{"a dry run in a malformed query", dr, link.Failover, "validate_only=true;x", all, "400", unchanged},
		{"a dry run in the body", dr, link.Failover, "", `{"mirror_topic_names": ["orders"], "validate_only": true}`, "400", unchanged},
		{"no topics", dr, link.Failover, "", `{}`, "400", unchanged},
		{"a wildcard as the pattern", dr, link.Failover, "", `{"mirror_topic_name_pattern": "*"}`, "400", unchanged},
		{"a restore of an ordinary topic by a pattern", dr, link.TruncateAndRestore, "", `{"mirror_topic_name_pattern": "orders-own"}`, "400", unchanged},
		{"an unknown verb", dr, "delete-topic", "", all, "400", unchanged},
		{"a missing link", "none", link.Failover, "", all, "404", unchanged},
	} {
		t.Run(c.name, func(t *testing.T) {
			west := newServerWithTopics(t, newServer)
			if got := describeResults(west.AlterMirrors(t.Context(), c.link, c.verb, c.query, []byte(c.body))); got != c.want {
				t.Errorf("the answer is %q, want %q", got, c.want)
			}

			var stored []string
			for _, name := range verbTopics {
				topic, err := west.DB.LoadTopic(t.Context(), name)
				if err != nil {
					t.Fatal(err)
				}
				stored = append(stored, string(topic.State.Status))
			}
			if got := strings.Join(stored, " "); got != c.wantStored {
				t.Errorf("%q are %s, want %s", verbTopics, got, c.wantStored)
			}
		})
	}
}

// newServerWithTopics returns west with verbTopics.
func newServerWithTopics(t *testing.T, newServer newServerFunc) *controlplane.Server {
	ctx := t.Context()
	var west *controlplane.Server
	east := controlplane.NewServer("east", func(ctx context.Context, path string, request []byte) ([]byte, error) {
		return west.Serve(ctx, path, request)
	})
	west = newServer("west", east.Serve)

	mirror := func(linkName, topic string) error {
		return errors.Join(east.CreateTopic(ctx, topic, 1), west.CreateMirror(ctx, linkName, fmt.Appendf(nil, `{"source_topic_name": %q}`, topic)))
	}
	err := errors.Join(
		east.CreateLink(dr, linkTo("west")), west.CreateLink(dr, linkTo("east")), west.CreateLink("other", linkTo("east")),
		mirror(dr, "orders"), mirror(dr, "orders-eu"), mirror(dr, "orders-old"), mirror("other", "orders-other"),
		west.CreateTopic(ctx, "orders-own", 1),
		west.Worker.Work(ctx, "orders-old"), requestAt(west.Cluster, dr, "orders-old", link.Failover), west.Worker.Work(ctx, "orders-old"),
	)
	if err != nil {
		t.Fatal(err)
	}
	return west
}

func describeResults(results []controlplane.TopicResult, err error) string {
	if err != nil {
		return describeRejection(err)
	}

	var texts []string
	for _, r := range results {
		switch {
		case r.Err == nil:
			texts = append(texts, fmt.Sprint(r.Name, " ", r.Topic.State.Status))
		case errors.Is(r.Err, fsm.ErrRejected):
			texts = append(texts, r.Name+" rejected")
		default:
			texts = append(texts, r.Err.Error())
		}
	}
	return strings.Join(texts, ", ")
}

// describeRejection returns the HTTP status of an error, or its text if it has none.
func describeRejection(err error) string {
	if invalid, ok := errors.AsType[*validate.Error](err); ok {
		status, _ := invalid.Answer("")
		return fmt.Sprint(status)
	}
	if invalid, ok := errors.AsType[*link.RequestError](err); ok {
		status, _ := invalid.Answer()
		return fmt.Sprint(status)
	}
	if rejected, ok := errors.AsType[*fsm.TransitionError](err); ok {
		status, _ := rejected.Answer("", "")
		return fmt.Sprint(status)
	}
	return err.Error()
}

func TestAMirrorTopicIsRejectedWithWhatTheServerWouldDrop(t *testing.T) {
	for pointer, member := range map[link.Pointer]string{
		"/configs":            `"configs": [{"name": "retention.ms", "value": "-1"}]`,
		"/replication_factor": `"replication_factor": 3`,
	} {
		t.Run(string(pointer[1:]), func(t *testing.T) {
			ctx := t.Context()
			east, west := newServers()
			if err := errors.Join(west.CreateLink(dr, linkTo("east")), east.CreateTopic(ctx, orders, 1)); err != nil {
				t.Fatal(err)
			}

			err := west.CreateMirror(ctx, dr, []byte(`{"source_topic_name": "orders", `+member+`}`))
			if rejected, ok := errors.AsType[*link.RequestError](err); !ok || rejected.Pointer != pointer {
				t.Errorf("the error is %v, want a rejection of %s", err, pointer)
			}
			if linked, err := west.DB.LinkedTopics(ctx); err != nil || slices.Contains(linked, orders) {
				t.Errorf("the mirror topics are %q (%v), want none", linked, err)
			}
			if err := west.CreateMirror(ctx, dr, []byte(`{"source_topic_name": "orders", "configs": []}`)); err != nil {
				t.Errorf("an empty list of configs has the error %v", err)
			}
		})
	}
}
