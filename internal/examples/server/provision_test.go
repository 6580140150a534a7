package main

import (
	"context"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestADeclaredLinkIsCreatedChangedAndRemoved(t *testing.T) {
	c := newClient(t)
	r := provision.New(func(_ context.Context, _, method, path string, body []byte) (int, []byte, error) {
		answer := c.send(method, "/kafka/v3"+path, string(body))
		return answer.Code, answer.Body.Bytes(), nil
	})
	declare := func(period string) provision.Link {
		half := func(other string) *link.CreateRequest {
			return link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", other+":9092", "topic.config.sync.ms", period)
		}
		return provision.Link{Name: "dr", Halves: []provision.Half{
			{Cluster: "east", Request: half("west")},
			{Cluster: "west", Request: half("east"), Topics: []string{"orders"}},
		}}
	}
	finish := func(pass func(context.Context, provision.Link) provision.Result, l provision.Link) {
		c.Helper()
		c.until("a pass has no wait", func() bool { return len(pass(t.Context(), l).Waits) == 0 })
	}

	c.produce("east", "one")
	finish(r.Apply, declare("7000"))
	c.has("west", "one")

	finish(r.Apply, declare("9000"))
	for id, b := range c.clusters {
		l, err := b.links.GetLink(t.Context(), "dr")
		c.check(err)
		if period, _ := (&link.CreateRequest{Configs: l.Configs}).Value("topic.config.sync.ms"); period != "9000" {
			t.Errorf("the period on %s is %q, want 9000", id, period)
		}
	}

	c.produce("east", "two")
	c.verb("west", link.Promote)
	finish(r.Remove, declare("9000"))
	for id := range c.clusters {
		if answer := c.send("GET", "/kafka/v3/clusters/"+id+"/links/dr", ""); answer.Code != 404 {
			t.Errorf("after the removal, %s answers %d %s", id, answer.Code, answer.Body)
		}
	}
	c.produce("west", "three")
	c.has("west", "one", "two", "three")
}
