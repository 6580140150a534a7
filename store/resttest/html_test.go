package resttest_test

import (
	"encoding/json"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

func TestAFaultAnswersInHTMLOnlyIfItAsks(t *testing.T) {
	const pause, names = west + "/links/dr/mirrors:pause", `{"mirror_topic_names":["orders"]}`
	const html = "text/html; charset=utf-8"
	for _, tt := range []struct{ name, members, method, path, body, contentType, holds string }{
		{"the default", `"count":1`, "GET", east + "/links", "", "application/json", `"error_code":429`},
		{"a read", `"html":true`, "GET", east + "/links", "", html, "<h1>429 Too Many Requests</h1>"},
		{"ordinary topics", `"html":true`, "GET", east + "/topics", "", html, "rate limit"},
		{"a verb", `"html":true`, "POST", pause, names, html, "rate limit"},
		{"one topic of a verb", `"html":true,"on":{"topic":"orders"}`, "POST", pause, names, html, "rate limit"},
		{"after the effect", `"html":true,"after":true`, "POST", pause, names, html, "rate limit"},
		{"a late answer", `"html":true,"real_delay":"1ms"`, "GET", east + "/links", "", html, "rate limit"},
		{"a message", `"html":true,"message":"<b>"`, "GET", east + "/links", "", html, "<p>&lt;b&gt;</p>"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newClient(t, nil)
			c.world.CreateTopic("east", "orders", 1)
			c.world.Mirror("west", "dr", "orders")
			c.expect(200, "id", "POST", "/control/faults", `{"status":429,`+tt.members+`}`)

			got := httptest.NewRecorder()
			request := httptest.NewRequest(tt.method, tt.path, strings.NewReader(tt.body))
			resttest.Handler(c.world.World, nil).ServeHTTP(got, request)
			if got.Code != 429 || !strings.Contains(got.Body.String(), tt.holds) {
				t.Errorf("the answer is %d %s, want 429 with %s", got.Code, got.Body, tt.holds)
			}
			if h := got.Header(); h.Get("Content-Type") != tt.contentType || h.Get("Retry-After") != "1" {
				t.Errorf("the headers are %v, want %s and Retry-After", h, tt.contentType)
			}
			c.expect(200, "{", tt.method, tt.path, tt.body)
		})
	}
}

func TestHTMLNeedsAStatusAndHasNoErrorCode(t *testing.T) {
	c := newClient(t, nil)
	c.expect(400, "needs one", "POST", "/control/faults", `{"html":true}`)
	c.expect(400, "no error_code", "POST", "/control/faults", `{"html":true,"status":429,"error_code":42901}`)
}

func TestHTMLStatusSurvivesJSON(t *testing.T) {
	text, err := json.Marshal(clustertest.Fault{Err: clustertest.HTMLStatus(502)})
	if err != nil {
		t.Fatal(err)
	}
	c := newClient(t, nil)
	c.expect(200, "id", "POST", "/control/faults", string(text))

	reply := resttest.Do(c.world.World, t.Context(), store.Call{Operation: link.OpListLinks, Cluster: "east"})
	if reply.Status != 502 || !strings.Contains(string(reply.Body), "<h1>502 Bad Gateway</h1>") {
		t.Errorf("the fault %s answers %d %s, want a page with 502", text, reply.Status, reply.Body)
	}
}
