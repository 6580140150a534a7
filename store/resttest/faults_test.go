package resttest_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

func TestFaults(t *testing.T) {
	c := newClient(t, nil)
	c.expect(200, `"id":"1"`, "POST", "/control/faults", `{"on":{"what":"listKafkaLinks"},"status":429}`)
	c.expect(200, "dr", "GET", "/", "") // the page meets no fault
	c.expect(429, "rate limit", "GET", east+"/links", "")
	c.expect(200, "dr", "GET", east+"/links", "")
	c.expect(200, `"hits":1`, "GET", "/control/faults", "")
	c.expect(200, `"id":"2"`, "POST", "/control/faults", `{"count":-1,"drop":true}`)
	c.expect(0, "", "GET", east+"/links", "")
	c.expect(200, "", "DELETE", "/control/faults/2", "")
	c.expect(200, "dr", "GET", east+"/links", "")
	c.expect(404, "no fault", "DELETE", "/control/faults/2", "")
	c.expect(200, `"id":"3"`, "POST", "/control/faults", `{"chance":1,"status":503}`) // a probability is for all requests
	c.expect(503, "", "GET", east+"/links", "")
	c.expect(503, "", "GET", east+"/links", "")
	c.expect(200, "", "DELETE", "/control/faults", "")
	c.expect(400, "listKafkaLinks", "POST", "/control/faults", `{"on":{"what":"x"}}`)
	c.expect(400, "unknown field", "POST", "/control/faults", `{"statsu":1}`)
}

// Parameters can be in the query, in a form or in JSON. Misspelt ones are errors: a test would not notice them.
func TestParametersOfControls(t *testing.T) {
	c := newClient(t, nil)
	c.expect(200, "{}", "POST", "/control/cut", `{"from":"east","to":"west"}`)
	c.expect(200, "{}", "POST", "/control/heal?from=east", `{"to":"west"}`)
	for want, wrong := range map[string][2]string{
		`no parameter \"m\"; want n`:          {"step?m=3"},
		`no parameter \"x\": this control`:    {"settle?x=1"},
		`parameter \"to\" is missing`:         {"cut?from=east"},
		`parameter \"by\" is missing`:         {"advance"},
		`refused is \"no\", want true`:        {"refuse?from=east&to=west&refused=no"},
		`active is \"0\", want true or false`: {"group?cluster=east&group=G&topic=T&active=0"},
		`no cluster \"est\"`:                  {"records?cluster=est&topic=T"},
		`to is [1], want a text`:              {"cut", `{"from":"east","to":[1]}`},
		`not valid JSON`:                      {"cut", `{"from":`},
	} {
		c.expect(400, want, "POST", "/control/"+wrong[0], wrong[1])
	}
}

// People who write no Go understand what is wrong with a fault.
func TestWrongFaults(t *testing.T) {
	c := newClient(t, nil)
	for body, want := range map[string]string{
		`{"status":"429"}`:    "status is a JSON value of type string, want a whole number",
		`{"hang":"yes"}`:      "hang is a JSON value of type string, want true or false",
		`{"on":"request"}`:    "on is a JSON value of type string, want an object",
		`{"message":"slow"}`:  "needs one, such as 429",
		`[]`:                  "type array, want an object",
		`null`:                "want an object",
		`{`:                   "not valid JSON",
		`{"real_delay":5}`:    `real_delay is 5, want a text such as \"500ms\"`,
		`{"real_delay":"2h"}`: "at most 1h",
	} {
		c.expect(400, want, "POST", "/control/faults", body)
	}
}

// The names of operations in the API's specification work, too.
func TestFaultsOfOperations(t *testing.T) {
	c := newClient(t, nil)
	for operation, want := range map[string]string{
		"updateKafkaMirrorTopicsPromote":                  `"what":"promote"`,
		"updateKafkaMirrorTopicsReverseAndPauseMirror":    `"what":"reverse-and-pause-mirror"`,
		"updateKafkaMirrorTopicsTruncateAndRestoreMirror": `"what":"truncate-and-restore"`,
		"listKafkaMirrorTopicsUnderLink":                  `"what":"listKafkaMirrorTopics"`,
		"updateKafkaLinkConfigBatch":                      `"what":"updateKafkaLinkConfigBatch"`,
	} {
		c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"`+operation+`"},"status":429}`)
		c.expect(200, want, "GET", "/control/faults", "")
		c.expect(200, "", "DELETE", "/control/faults", "")
	}
}

// Without an action, a fault waits for a request: the clusters' own work does not use it up.
func TestFaultsWaitForRequests(t *testing.T) {
	c := newClient(t, nil)
	c.expect(200, "", "POST", "/control/faults", `{"delay":"1h","on":{"cluster":"east"}}`)
	c.expect(200, "", "POST", "/control/step?n=5", "")
	c.expect(200, `"hits":0`, "GET", "/control/faults", "")
	c.expect(200, "dr", "GET", east+"/links", "")
	c.expect(200, `"hits":1`, "GET", "/control/faults", "")
}

// With after, a request has its effect, but its client does not learn of it, whatever the request changes.
func TestFaultsAfterTheEffect(t *testing.T) {
	for _, fault := range []string{`"drop":true`, `"status":503`} {
		c := newClient(t, nil)
		want := 0
		if strings.Contains(fault, "503") {
			want = 503
		}
		c.expect(201, "", "POST", west+"/topics", `{"topic_name":"orders"}`)
		for _, call := range [][4]string{
			{"createKafkaMirrorTopic", "POST", "/mirrors", `{"source_topic_name":"orders"}`},
			{"updateKafkaLinkConfig", "PUT", "/configs/acl.sync.ms", `{"value":"5000"}`}, // the default: nothing changes
			{"promote", "POST", "/mirrors:promote", `{"mirror_topic_names":["orders"]}`},
		} {
			c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"`+call[0]+`"},"after":true,`+fault+`}`)
			c.expect(want, "", call[1], east+"/links/dr"+call[2], call[3])
		}
		c.expect(200, "PENDING_STOPPED", "GET", east+"/links/dr/mirrors/orders", "")
		c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"failover","topic":"orders"},"drop":true}`)
		c.expect(0, "", "POST", east+"/links/dr/mirrors:failover", `{"mirror_topic_names":["orders"]}`)
	}
}

// With a real delay, a request has its effect, but its client waits, as one sees on the page.
func TestRealDelay(t *testing.T) {
	c := newClient(t, nil)
	c.expect(201, "", "POST", west+"/topics", `{"topic_name":"orders"}`)
	c.expect(200, "", "POST", "/control/faults", `{"real_delay":"1h","on":{"what":"createKafkaMirrorTopic"}}`)
	c.expect(200, `"real_delay":"1h"`, "GET", "/control/faults", "")
	ctx, giveUp := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		req, err := http.NewRequestWithContext(ctx, "POST", c.url+east+"/links/dr/mirrors", strings.NewReader(`{"source_topic_name":"orders"}`))
		if err == nil {
			_, err = http.DefaultClient.Do(req) //nolint:bodyclose // there is no answer
		}
		done <- err
	}()
	for status := 0; status != 200; {
		status, _ = c.send("GET", east+"/topics/orders", "")
	}
	c.expect(200, `"waits":true`, "GET", "/control/state", "")
	c.expect(200, "no answer yet", "GET", "/", "")
	giveUp()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Errorf("the client got %v", err)
	}
}

// Requests about ordinary topics meet faults too.
func TestFaultsOfTopics(t *testing.T) {
	c := newClient(t, nil)
	const orders = `{"topic_name":"orders"}`
	c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"request","topic":"orders"},"status":429,"count":2}`)
	c.expect(200, "", "GET", east+"/topics", "")
	c.expect(429, "rate limit", "POST", east+"/topics", orders)
	c.expect(429, "rate limit", "GET", east+"/topics/orders", "")
	c.expect(404, "", "GET", east+"/topics/orders", "")
	c.expect(200, "", "POST", "/control/faults", `{"on":{"cluster":"east"},"drop":true,"after":true}`)
	c.expect(0, "", "POST", east+"/topics", orders)
	c.expect(200, "orders", "GET", east+"/topics/orders", "")
	c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"request"},"delay":"1h"}`)
	before := c.world.Now()
	c.expect(200, "orders", "GET", east+"/topics/orders", "")
	if passed := c.world.Now().Sub(before); passed < time.Hour {
		t.Errorf("%v passed", passed)
	}
	c.expect(413, `"error_code":413`, "POST", east+"/topics", strings.Repeat(" ", 2<<20))
}

// A fault that is added in Go has the effect of its JSON form.
func TestFaultsInGoAndJSON(t *testing.T) {
	const promote, body = east + "/links/dr/mirrors:promote", `{"mirror_topic_names":["orders"]}`
	on, onTopic := clustertest.Match{What: "promote"}, clustertest.Match{What: "promote", Topic: "orders"}
	for _, tt := range []struct {
		json     string
		fault    clustertest.Fault
		status   int // 0 for no answer
		retry    string
		promoted bool
	}{
		{`"drop":true,"after":true`, clustertest.Fault{On: on, Err: clustertest.ErrDropped, After: true}, 0, "", true},
		{`"drop":true`, clustertest.Fault{On: on, Err: clustertest.ErrDropped}, 0, "", false},
		{`"drop":true,"on":{"topic":"orders"}`, clustertest.Fault{On: onTopic, Err: clustertest.ErrDropped}, 0, "", false},
		{`"status":503,"after":true`, clustertest.Fault{On: on, Err: clustertest.HTTPStatus(503), After: true}, 503, "1", true},
		{`"status":429`, clustertest.Fault{On: on, Err: clustertest.HTTPStatus(429)}, 429, "1", false},
		{`"after":true`, clustertest.Fault{On: on, After: true}, 500, "", true},
		{`"after":true,"delay":"1s"`, clustertest.Fault{On: on, After: true, Delay: time.Second}, 500, "", true},
	} {
		t.Run(tt.json, func(t *testing.T) {
			var bodies []string
			for _, add := range []func(*client){
				func(c *client) { c.world.Fault(tt.fault) },
				func(c *client) { c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"promote"},`+tt.json+`}`) },
			} {
				c := newClient(t, nil)
				c.mirrorOrders()
				add(c)

				status, retry, text := 0, "", []byte{}
				if resp, err := http.Post(c.url+promote, "application/json", strings.NewReader(body)); err == nil {
					status, retry = resp.StatusCode, resp.Header.Get("Retry-After")
					text, _ = io.ReadAll(resp.Body)
					resp.Body.Close()
				}
				c.world.Settle()
				if promoted := c.world.Writable("east", "orders"); status != tt.status || retry != tt.retry || promoted != tt.promoted {
					t.Errorf("status %d, Retry-After %q, promoted %v: %s", status, retry, promoted, text)
				}
				bodies = append(bodies, string(text))
			}
			if bodies[0] != bodies[1] {
				t.Errorf("in Go the answer is %s, with JSON %s", bodies[0], bodies[1])
			}
		})
	}
}

func (c *client) mirrorOrders() {
	c.world.CreateTopic("west", "orders", 2)
	c.world.Produce("west", "orders", 30)
	c.world.Mirror("east", "dr", "orders")
	c.world.Settle()
}

func TestDoLosesTheAnswerOfAVerb(t *testing.T) {
	c := newClient(t, nil)
	c.mirrorOrders()
	c.world.Fault(clustertest.Fault{On: clustertest.Match{What: "promote"}, Err: clustertest.ErrDropped, After: true})

	reply := resttest.Do(c.world.World, t.Context(), store.Call{
		Operation: link.Operation(link.Promote), Cluster: "east", Link: "dr", Body: []byte(`{"mirror_topic_names":["orders"]}`),
	})
	if !errors.Is(reply.Err, clustertest.ErrDropped) {
		t.Errorf("status %d, error %v", reply.Status, reply.Err)
	}
	c.world.Eventually("east", "orders", link.MirrorStopped)
}

func TestStatusOfAFaultIsAnError(t *testing.T) {
	if _, err := clustertest.New().Fault(clustertest.Fault{Err: clustertest.HTTPStatus(200)}); err == nil {
		t.Error("a fault with the status 200 is accepted")
	}
}
