package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// client sends requests to a broker without links.
type client struct {
	*testing.T
	broker *broker
}

func (c client) expect(method, path, body string, status int, answer string) {
	c.Helper()
	w := httptest.NewRecorder()
	routes("east", c.broker).ServeHTTP(w, httptest.NewRequest(method, "/topics/"+path, strings.NewReader(body)))
	if w.Code != status || !strings.Contains(w.Body.String(), answer) {
		c.Errorf("%s %s %s returns %d %s, want %d %s", method, path, body, w.Code, w.Body, status, answer)
	}
}

func TestAMalformedQueryLosesNoDryRun(t *testing.T) {
	links, err := store.New("east", memstore.New(nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	b := newBroker(&memoryStorage{}, "password")
	b.use(links)

	const inbound = `{"source_cluster_id":"west","configs":[{"name":"connection.mode","value":"INBOUND"}]}`
	w := httptest.NewRecorder()
	routes("east", b).ServeHTTP(w, httptest.NewRequest("POST", "/kafka/v3/clusters/east/links?link_name=dr&amp;validate_only=true", strings.NewReader(inbound)))
	if w.Code != http.StatusBadRequest {
		t.Errorf("status %d, want 400: %s", w.Code, w.Body)
	}
}

func TestBothStoragesServeClients(t *testing.T) {
	t.Parallel()
	test := func(t *testing.T, log storage) {
		links, err := store.New("east", memstore.New(nil), nil)
		if err != nil {
			t.Fatal(err)
		}
		b := newBroker(log, "password")
		b.use(links)
		t.Run("topics", func(t *testing.T) { testTopics(client{t, b}) })
		t.Run("retention", func(t *testing.T) { testRetention(client{t, b}) })
		t.Run("pages", func(t *testing.T) { testPages(t, log) })
	}

	t.Run("memory", func(t *testing.T) { test(t, &memoryStorage{}) })
	t.Run("PostgreSQL", func(t *testing.T) {
		log, _, err := openLog(t.Context(), postgres.NewForTest(t, "fsync=off"))
		if err != nil {
			t.Fatal(err)
		}
		test(t, log)
	})
}

func testTopics(c client) {
	c.expect("GET", "orders", "", http.StatusNotFound, "no such topic")
	c.expect("POST", "orders/it's%00", "", http.StatusOK, "")
	c.expect("POST", "orders/two?partition=2", "", http.StatusNotFound, "orders-2")
	c.expect("PUT", "orders", `{"partitions":3}`, http.StatusOK, "")
	c.expect("POST", "orders/two?partition=2", "", http.StatusOK, "")
	c.expect("GET", "orders", "", http.StatusOK, `["it's\u0000"]`)
	c.expect("GET", "orders?partition=2", "", http.StatusOK, `["two"]`)

	c.expect("GET", "orders?partition=-1", "", http.StatusNotFound, "")
	c.expect("GET", "orders?partition=last", "", http.StatusBadRequest, "set partition")
	c.expect("PUT", "a%20b", `{}`, http.StatusBadRequest, "")
	c.expect("POST", "a%00/one", "", http.StatusBadRequest, "")
	for _, body := range []string{`{"partitions":0}`, `{"partitions":10001}`, `{"config":{}}`, `{`} {
		c.expect("PUT", "orders", body, http.StatusBadRequest, "")
	}

	c.expect("DELETE", "orders", "", http.StatusOK, "")
	c.expect("GET", "orders", "", http.StatusNotFound, "")
	c.expect("POST", "orders/again", "", http.StatusOK, "")
	c.expect("GET", "orders", "", http.StatusOK, `["again"]`)
}

func testRetention(c client) {
	const trimmed, kept = `["new"]`, `["old","new"]`
	topics := map[string]struct{ configs, want string }{
		"an-hour":        {`"retention.ms":"3600000"`, trimmed},
		"both-policies":  {`"retention.ms":"3600000","cleanup.policy":"compact, delete"`, trimmed},
		"zero":           {`"retention.ms":"0"`, "null"},
		"only-compacted": {`"retention.ms":"0","cleanup.policy":"compact"`, kept},
		"no-policy":      {`"retention.ms":"0","cleanup.policy":""`, kept},
		"not-set":        {`"retention.bytes":"1"`, kept},
		"unlimited":      {`"retention.ms":"-1"`, kept},
		"largest":        {`"retention.ms":"9223372036854775807"`, kept},
		"no-number":      {`"retention.ms":"soon"`, kept},
	}
	for name, topic := range topics {
		c.expect("PUT", name, `{"partitions":2,"configs":{`+topic.configs+`}}`, http.StatusOK, "")
		c.expect("POST", name+"/old?partition=1", "", http.StatusOK, "")
	}
	time.Sleep(2 * time.Millisecond)
	between := time.Now()
	for name := range topics {
		c.expect("POST", name+"/new?partition=1", "", http.StatusOK, "")
	}

	if err := c.broker.expireAll(c.Context(), between.Add(time.Hour)); err != nil {
		c.Fatal(err)
	}
	for name, topic := range topics {
		c.expect("GET", name+"?partition=1", "", http.StatusOK, topic.want)
	}
}
