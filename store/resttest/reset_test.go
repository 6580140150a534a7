package resttest_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// A request of the last test has no effect after a reset, and no status that makes a client repeat it.
func TestResetEndsRunningRequests(t *testing.T) {
	for _, tt := range []struct{ name, fault, path, body string }{
		{"a topic that hangs", `{"hang":true}`, west + "/topics", `{"topic_name":"old"}`},
		{"a config that hangs", `{"hang":true}`, west + "/links/dr/configs:alter", `{"data":[{"name":"acl.sync.ms","value":"7000"}]}`},
		{"a long delay", `{"delay":"1000000m"}`, west + "/topics", `{"topic_name":"old"}`},
		{"a late answer", `{"real_delay":"1h","status":503,"after":true}`, west + "/topics", `{"topic_name":"old"}`},
		{"many steps", `{"on":{"what":"probe"},"observe":true}`, "/control/step?n=1000000", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newClient(t, nil)
			_, beginning := c.send("GET", "/control/snapshot", "")
			c.expect(200, "", "POST", "/control/faults", tt.fault)
			method := "POST"
			if strings.HasSuffix(tt.path, ":alter") {
				method = "PUT"
			}
			var held sync.WaitGroup
			held.Go(func() { c.expect(409, "were reset", method, tt.path, tt.body) })
			for text := ""; !strings.Contains(text, `"hits":1`); {
				_, text = c.send("GET", "/control/faults", "")
			}

			c.expect(200, "", "POST", "/control/reset", "")
			held.Wait()
			c.expect(200, beginning, "GET", "/control/snapshot", "")
			c.expect(200, `{"calls":[]}`, "GET", "/control/calls", "")
			c.expect(200, `"id":"1"`, "POST", "/control/faults", `{"status":429}`)
		})
	}
}

// A reset does not wait for a client that is still sending, and that request has no effect either.
func TestResetDuringUpload(t *testing.T) {
	c := newClient(t, nil)
	conn, err := net.Dial("tcp", strings.TrimPrefix(c.url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	const body = `{"topic_name":"old"}`
	answers := bufio.NewReader(conn)
	expect := func(status int) {
		t.Helper()
		resp, err := http.ReadResponse(answers, nil)
		if err != nil || resp.StatusCode != status {
			t.Fatalf("%v, %v, want status %d", resp, err, status)
		}
		resp.Body.Close()
	}

	fmt.Fprintf(conn, "POST %s/topics HTTP/1.1\r\nHost: sim\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n", west, len(body))
	expect(100)
	c.expect(200, "", "POST", "/control/reset", "")
	fmt.Fprint(conn, body)
	expect(409)
	c.expect(404, "", "GET", west+"/topics/old", "")
}

func TestMalformedSnapshotKeepsFaults(t *testing.T) {
	c := newClient(t, nil)
	c.expect(200, "", "POST", "/control/faults", `{"status":429}`)
	c.expect(400, "snapshot", "PUT", "/control/snapshot", "{}")
	c.expect(200, "", "DELETE", "/control/faults/1", "")
}

// countdown is a context that is cancelled when it has been asked for its state often enough.
type countdown struct {
	context.Context
	cancel context.CancelFunc
	left   atomic.Int64
}

func (c *countdown) Value(key any) any {
	if c.left.Add(-1) < 0 {
		c.cancel()
	}
	return c.Context.Value(key)
}

// Whichever requests and controls are running or were cancelled, a server equals a new one after a reset.
func TestResetEqualsNewServer(t *testing.T) {
	testsize.Soak(t, 5000)
	send := func(ctx context.Context, h http.Handler, request string) string {
		parts := strings.SplitN(request+" ", " ", 3)
		answer := httptest.NewRecorder()
		h.ServeHTTP(answer, httptest.NewRequestWithContext(ctx, parts[0], parts[1], strings.NewReader(parts[2])))
		return fmt.Sprintln(request, answer.Code, answer.Body)
	}
	newServer := func(t clustertest.TB) (*clustertest.T, http.Handler) {
		w := clustertest.NewT(t, "east", "west")
		w.Link("dr", "east", "west")
		w.CreateTopic("east", "orders", 2)
		w.Mirror("west", "dr", "orders")
		return w, resttest.Handler(w.World, nil)
	}
	realTime := regexp.MustCompile(`"still_seconds":\d+`)
	describe := func(ctx context.Context, h http.Handler) (text string) {
		for _, request := range []string{
			"GET /control/state", "GET /control/snapshot", `POST /control/faults {"status":429}`, "GET " + west + "/links",
			"POST /control/settle", "GET " + west + "/links/dr/mirrors", "GET /control/snapshot",
		} {
			text += send(ctx, h, request)
		}
		return realTime.ReplaceAllString(text, "")
	}
	first, h := newServer(t)
	requests := rapid.SampledFrom([]string{
		"POST /control/step?n=3", "POST /control/settle", "POST /control/advance?by=1h", "POST /control/reset",
		"POST /control/produce?cluster=east&topic=orders&n=5", "POST /control/group?cluster=east&group=g&topic=orders",
		"GET /control/records?cluster=east&topic=orders", "POST /control/cut?from=east&to=west", "POST /control/heal?from=east&to=west",
		"POST /control/refuse?from=west&to=east", "GET /control/faults", "DELETE /control/faults", "DELETE /control/faults/1",
		`POST /control/faults {"hang":true,"count":-1}`, `POST /control/faults {"real_delay":"1h"}`, `POST /control/faults {"delay":"5m"}`,
		"GET /", "GET /control/state", "GET /control/calls", "GET /control/snapshot", "PUT /control/snapshot " + string(first.Snapshot()),
		"POST " + west + `/topics {"topic_name":"other"}`, "DELETE " + west + "/topics/orders", "DELETE " + west + "/links/dr?force=true",
		"POST " + west + `/links/dr/mirrors:reverse-and-start-mirror {"mirror_topic_names":["orders"]}`,
	})
	want := describe(t.Context(), h)

	rapid.Check(t, func(t *rapid.T) {
		w, h := newServer(t)
		if left := rapid.Int64Range(-10, 10).Draw(t, "calls of When before it panics"); left > 0 {
			w.Fault(clustertest.Fault{On: clustertest.Match{When: func(clustertest.Action) bool {
				if left--; left == 0 {
					panic(http.ErrAbortHandler)
				}
				return false
			}}})
		}
		clients, disconnect := context.WithCancel(t.Context())
		defer disconnect()
		var running sync.WaitGroup
		for _, request := range rapid.SliceOfN(requests, 1, 8).Draw(t, "requests") {
			ctx := &countdown{}
			ctx.Context, ctx.cancel = context.WithCancel(clients)
			ctx.left.Store(rapid.Int64Range(0, 300).Draw(t, "checks"))
			running.Go(func() {
				defer func() {
					if p := recover(); p != nil && p != http.ErrAbortHandler { //nolint:errorlint // as net/http does
						panic(p)
					}
				}()
				send(ctx, h, request)
			})
			runtime.Gosched()
		}
		disconnect()
		running.Wait()

		send(clients, h, "POST /control/reset") // even if its client is gone
		if got := describe(t.Context(), h); got != want {
			t.Fatalf("after a reset:\n%s\na new server:\n%s", got, want)
		}
	})
}
