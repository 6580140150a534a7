package resttest_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// client sends requests to the clusters east and west, which have the link dr.
type client struct {
	t     *testing.T
	world *clustertest.T
	url   string
	login func(*http.Request)
}

func newClient(t *testing.T, opts *resttest.Options) *client {
	t.Helper()
	world := clustertest.NewT(t, "east", "west")
	world.Link("dr", "east", "west")
	server := httptest.NewServer(resttest.Handler(world.World, opts))
	t.Cleanup(server.Close)
	return &client{t: t, world: world, url: server.URL, login: func(*http.Request) {}}
}

// send returns the status and the body of an answer; 0 if there was none.
func (c *client) send(method, path, body string) (int, string) {
	c.t.Helper()
	req, err := http.NewRequestWithContext(c.t.Context(), method, c.url+path, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	c.login(req)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, ""
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		c.t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// expect sends a request and checks its answer.
func (c *client) expect(status int, holds, method, path, body string) {
	c.t.Helper()
	if got, text := c.send(method, path, body); got != status || !strings.Contains(text, holds) {
		c.t.Errorf("%s %s: %d %s, want %d with %s", method, path, got, text, status, holds)
	}
}

const east, west = resttest.Prefix + "/clusters/east", resttest.Prefix + "/clusters/west"

func TestLogins(t *testing.T) {
	c := newClient(t, &resttest.Options{Logins: []resttest.Login{{User: "key", Password: "secret"}, {Cluster: "east", Token: "abc"}}})
	basic := func(user, password string) func(*http.Request) {
		return func(r *http.Request) { r.SetBasicAuth(user, password) }
	}
	bearer := func(token string) func(*http.Request) {
		return func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+token) }
	}
	for _, tt := range []struct {
		name, path string
		login      func(*http.Request)
		status     int
	}{
		{"none", east, func(*http.Request) {}, 401},
		{"user", east, basic("key", "secret"), 200},
		{"wrong password", east, basic("key", "secre"), 401},
		{"token", east, bearer("abc"), 200},
		{"empty token", east, bearer(""), 401},
		{"token of another cluster", west, bearer("abc"), 401},
		{"all clusters without a login", resttest.Prefix + "/clusters", bearer("ab"), 401},
	} {
		c.login = tt.login
		if status, text := c.send("GET", tt.path, ""); status != tt.status {
			t.Errorf("%s: %d %s, want %d", tt.name, status, text, tt.status)
		}
	}
	const authenticate = "/security/1.0/authenticate"
	c.login = basic("key", "secret")
	c.expect(200, `"auth_token":"abc"`, "GET", authenticate, "")
	const all = resttest.Prefix + "/clusters"
	c.expect(200, `"cluster_id":"west"`, "GET", all, "")
	c.login = bearer("abc")
	if _, text := c.send("GET", all, ""); !strings.Contains(text, `"cluster_id":"east"`) || strings.Contains(text, "west") {
		t.Errorf("the login of one cluster lists %s", text)
	}
}

func TestPaths(t *testing.T) {
	c := newClient(t, nil)
	c.expect(200, `"link_name":"dr"`, "GET", east+"/links", "")
	c.expect(200, `"link_name":"dr"`, "GET", east+"/links/", "")
	c.expect(404, `"error_code":404`, "GET", "/nothing", "")
	c.expect(405, `"error_code":405`, "PATCH", east+"/links", "")
	c.expect(200, "/control/step", "GET", "/control/", "")
	c.expect(200, "/control/step", "GET", "/control", "")
	c.expect(404, "GET /control lists", "POST", "/control/stop", "")
	c.expect(405, "GET /control lists", "GET", "/control/step", "")
	c.expect(400, "an empty segment", "GET", east+"/links//configs", "")
	c.expect(404, "40403", "POST", east+"/links/dr/mirrors", `{"source_topic_name":"none"}`) // as Confluent Server 8.3 does
	for _, path := range []string{"/..", east + "/links/../topics", east + "/./links", "/control/../x", east + "/links/%2e%2e/configs"} {
		c.expect(400, `"error_code":400`, "GET", path, "")
	}
	c.expect(404, "cannot be found", "GET", resttest.Prefix+"/clusters/lost/links", "")
	c.expect(413, `"error_code":413`, "POST", east+"/links?link_name=L", strings.Repeat(" ", 2<<20))
}

func TestTopics(t *testing.T) {
	c := newClient(t, nil)
	c.expect(201, `"partitions_count":2`, "POST", west+"/topics", `{"topic_name":"orders","partitions_count":2,"configs":[{"name":"retention.ms","value":"5000"}]}`)
	c.expect(200, `"related":"`+c.url+west+`/topics/orders/partitions"`, "GET", west+"/topics/orders", "") // clients follow it
	c.expect(200, `"self":"`+c.url+east+`"`, "GET", resttest.Prefix+"/clusters", "")
	c.expect(200, `"partition_id":1`, "GET", west+"/topics/orders/partitions/1", "")
	c.expect(404, "", "GET", west+"/topics/orders/partitions/2", "")
	c.expect(400, "already exists", "POST", west+"/topics", `{"topic_name":"orders"}`)
	c.expect(400, `"message":"topic name`, "POST", west+"/topics", `{"topic_name":"a b"}`)
	c.expect(400, "non-positive", "POST", west+"/topics", `{"topic_name":"none","partitions_count":0}`)
	c.expect(400, "at most 100000", "POST", west+"/topics", `{"topic_name":"many","partitions_count":2000000000}`)
	c.expect(400, "at most 100000", "PATCH", west+"/topics/orders", `{"partitions_count":2000000000}`)
	c.expect(400, "no name", "POST", west+"/topics/orders/configs:alter", `{"data":[{"value":"1"}]}`)
	c.expect(200, `"value":"5000"`, "GET", west+"/topics/orders/configs/retention.ms", "")
	c.expect(200, `"partitions_count":3`, "PATCH", west+"/topics/orders", `{"partitions_count":3}`)
	c.expect(400, "currently has 3", "PATCH", west+"/topics/orders", `{"partitions_count":2}`)
	c.expect(204, "", "PUT", west+"/topics/orders/configs/retention.ms", `{"value":"6000"}`)
	c.expect(200, `"value":"6000"`, "GET", west+"/topics/orders/configs", "")
	c.expect(204, "", "POST", west+"/topics/orders/configs:alter", `{"data":[{"name":"retention.ms","operation":"DELETE"}]}`)
	c.expect(200, `"value":"604800000"`, "GET", west+"/topics/orders/configs/retention.ms", "")
	c.expect(204, "", "PUT", west+"/topics/orders/configs/retention.ms", `{"value":"7000"}`)
	c.expect(204, "", "POST", west+"/topics/orders/configs:alter", `{"data":[{"name":"retention.ms","value":"8000"}],"validate_only":true}`)
	c.expect(200, `"value":"7000"`, "GET", west+"/topics/orders/configs/retention.ms", "")
	c.expect(204, "", "DELETE", west+"/topics/orders/configs/retention.ms", "")
	c.expect(200, `"is_default":true`, "GET", west+"/topics/orders/configs/retention.ms", "")
	c.expect(404, "no.such", "GET", west+"/topics/orders/configs/no.such", "")
	c.expect(200, `"value":"604800000"`, "GET", west+"/topics/orders/configs/retention.ms", "")
	c.expect(200, `"partitions_count":4`, "POST", west+"/topics", `{"topic_name":"later","partitions_count":4,"validate_only":true}`)
	c.expect(400, "already exists", "POST", west+"/topics", `{"topic_name":"orders","validate_only":true}`)
	c.expect(404, "40403", "GET", west+"/topics/later", "")
	c.expect(200, `"partitions_count":1`, "POST", west+"/topics", `{"topic_name":"usual","partitions_count":-1,"validate_only":true}`)
	c.expect(200, `"partitions_count":100000`, "POST", west+"/topics", `{"topic_name":"most","partitions_count":100000,"validate_only":true}`)
	c.expect(200, `"is_internal":false`, "GET", west+"/topics/orders", "")
	c.expect(200, `"is_read_only":false`, "GET", west+"/topics/orders/configs/retention.ms", "")
	c.expect(200, `"error_code":200`, "POST", west+"/topics/orders/records", `{}`)
	c.expect(204, "", "DELETE", west+"/topics/orders", "")
	c.expect(404, "40403", "GET", west+"/topics/orders", "")
}

// A client with the login of one cluster gets the token of that cluster.
func TestTokenOfCluster(t *testing.T) {
	c := newClient(t, &resttest.Options{Logins: []resttest.Login{
		{Cluster: "west", Token: "W"}, {Cluster: "east", Token: "E"}, {Cluster: "east", User: "e", Password: "p"}, {User: "all", Password: "p"},
	}})
	for user, want := range map[string]string{"e": `"auth_token":"E"`, "all": `"auth_token":"W"`} {
		c.login = func(r *http.Request) { r.SetBasicAuth(user, "p") }
		c.expect(200, want, "GET", "/security/1.0/authenticate", "")
	}
}

// Python's and Java's clients send a login only after an answer asks for it.
func TestAnswersAskForLogin(t *testing.T) {
	c := newClient(t, &resttest.Options{Logins: []resttest.Login{{User: "key", Password: "secret"}}})
	resp, err := http.Get(c.url + east)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if got := resp.Header.Get("WWW-Authenticate"); resp.StatusCode != 401 || !strings.HasPrefix(got, "Basic ") {
		t.Errorf("%d, WWW-Authenticate: %s", resp.StatusCode, got)
	}
}

// A verb that waits says why, on the page too.
func TestWhyItWaits(t *testing.T) {
	c := newClient(t, nil)
	c.expect(201, "", "POST", west+"/topics", `{"topic_name":"orders"}`)
	c.expect(204, "", "POST", east+"/links/dr/mirrors", `{"source_topic_name":"orders"}`)
	c.expect(200, "", "POST", "/control/settle", "")
	c.expect(200, "{}", "POST", "/control/produce?cluster=west&topic=orders&n=7", "")
	c.expect(200, "[7]", "GET", "/control/records?cluster=west&topic=orders", "")
	c.expect(200, "{}", "POST", "/control/cut?from=east&to=west", "")
	c.expect(200, "", "POST", east+"/links/dr/mirrors:promote", `{"mirror_topic_names":["orders"]}`)
	c.expect(200, "probe-failed", "POST", "/control/step?n=2", "")
	for name, source := range map[string]string{"retention.ms": "DYNAMIC_TOPIC_CONFIG", "segment.ms": "DEFAULT_CONFIG"} {
		c.expect(200, `"source":"`+source+`"`, "GET", east+"/topics/orders/configs/"+name, "")
	}
	c.expect(400, `"message":"Cannot append records to read-only mirror topic 'orders'"`, "POST", east+"/topics/orders/records", `{}`)
	c.expect(400, "as many partitions as its source", "PATCH", east+"/topics/orders", `{"partitions_count":9}`)
	const why = "Failed to create a TCP connection"
	c.expect(200, why, "GET", "/", "")
	c.expect(200, why, "GET", "/control/state", "")
	c.expect(200, "{}", "POST", "/control/heal?from=east&to=west", "")
	c.expect(200, "", "POST", "/control/settle", "")
	c.expect(200, `"mirror_status":"STOPPED"`, "GET", east+"/links/dr/mirrors/orders", "")
	for _, wrong := range []string{"step?n=x", "step?n=-1", "cut?from=east&to=wst", "produce?cluster=east&topic=none", "advance?by=soon", "step?n=0", "step?n=99999999999"} {
		c.expect(400, `"message"`, "POST", "/control/"+wrong, "")
	}
}

// A promotion that waits for consumers names them. Their offsets can be read on both clusters.
func TestConsumerGroups(t *testing.T) {
	c := newClient(t, nil)
	c.expect(201, "", "POST", west+"/topics", `{"topic_name":"orders"}`)
	c.expect(204, "", "POST", east+"/links/dr/mirrors", `{"source_topic_name":"orders"}`)
	c.expect(204, "", "PUT", east+"/links/dr/configs/consumer.offset.group.filters", `{"value":"{\"groupFilters\":[{\"name\":\"*\",\"patternType\":\"LITERAL\",\"filterType\":\"INCLUDE\"}]}"}`)
	c.expect(204, "", "PUT", east+"/links/dr/configs/consumer.offset.sync.enable", `{"value":"true"}`)
	c.expect(200, "", "POST", "/control/produce?cluster=west&topic=orders&n=7", "")
	c.expect(200, "", "POST", "/control/group?cluster=west&group=billing&topic=orders", "")
	c.expect(200, "", "POST", "/control/settle", "")
	c.expect(200, `"current_offset":7`, "GET", east+"/consumer-groups/billing/lags", "")
	c.expect(200, `"state":"EMPTY"`, "GET", east+"/consumer-groups", "")
	c.expect(200, `"state":"STABLE"`, "GET", west+"/consumer-groups/billing", "")
	c.expect(200, "", "POST", "/control/produce?cluster=west&topic=orders&n=2", "")
	c.expect(200, `"total_lag":2`, "GET", west+"/consumer-groups/billing/lag-summary", "")
	c.expect(200, `"max_lag":2,`, "GET", west+"/consumer-groups/billing/lag-summary", "")
	c.expect(200, `"is_simple":false`, "GET", west+"/consumer-groups/billing", "")
	c.expect(404, "cannot be found", "GET", west+"/consumer-groups/none/lags", "")
	c.expect(200, "", "POST", "/control/group?cluster=east&group=billing&topic=orders", "")
	c.expect(200, "", "POST", east+"/links/dr/mirrors:promote", `{"mirror_topic_names":["orders"]}`)
	c.expect(200, "It goes on when time passes", "GET", "/control/state", "")
	c.expect(200, "", "POST", "/control/step?n=2", "")
	c.expect(200, "Topic orders of east is PENDING_STOPPED: Consumers of billing are active", "GET", "/", "")
}

// A link that does not sync or create topics says why.
func TestPageShowsTasks(t *testing.T) {
	c := newClient(t, nil)
	c.expect(204, "", "PUT", east+"/links/dr/configs/auto.create.mirror.topics.enable", `{"value":"true"}`)
	c.expect(200, "Link dr of east has an error in AutoCreateMirror: auto.create.mirror.topics.enable is true but", "GET", "/", "")
	c.expect(200, "", "DELETE", west+"/links/dr", "")
	c.expect(200, "", "POST", "/control/step?n=2", "")
	c.expect(200, "TopicConfigsSync: The remote cluster has no cluster link 'dr'.", "GET", "/control/state", "")
}

// The page says if the clusters' clock stands still, which keeps most tests waiting.
func TestPageShowsThatTimeStands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		world := clustertest.NewT(t, "east", "west")
		handler := resttest.Handler(world.World, nil)
		page := func() string {
			w := httptest.NewRecorder()
			handler.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
			return w.Body.String()
		}
		const still = "for 60 s already"
		if text := page(); strings.Contains(text, "already") {
			t.Errorf("at first: %s", text)
		}
		time.Sleep(time.Minute) // of virtual time
		if text := page(); !strings.Contains(text, still) {
			t.Errorf("no %q in %s", still, text)
		}
		world.Step()
		if text := page(); strings.Contains(text, "already") {
			t.Errorf("after a step: %s", text)
		}
	})
}

func TestSnapshots(t *testing.T) {
	c := newClient(t, nil)
	c.expect(201, "", "POST", west+"/topics", `{"topic_name":"orders"}`)
	status, snapshot := c.send("GET", "/control/snapshot", "")
	if status != 200 {
		t.Fatal(status, snapshot)
	}
	c.expect(200, "", "POST", "/control/reset", "")
	c.expect(404, "", "GET", west+"/topics/orders", "")
	if _, calls := c.send("GET", "/control/calls", ""); strings.Count(calls, `"method"`) != 1 || !strings.Contains(calls, `"path":"/kafka/v3/clusters/west/topics/orders","status":404`) {
		t.Errorf("calls since the reset: %s", calls)
	}
	c.expect(200, "", "PUT", "/control/snapshot", snapshot)
	c.expect(200, "orders", "GET", west+"/topics/orders", "")
	c.expect(400, "snapshot", "PUT", "/control/snapshot", "{")
}

// Names of users stay text on the page.
func TestPageEscapes(t *testing.T) {
	c := newClient(t, nil)
	c.send("GET", east+"/links/%3Cscript%3Ealert(1)%3C%2Fscript%3E?q=<img>", "")
	status, page := c.send("GET", "/", "")
	if status != 200 || strings.Contains(page, "<img>") || strings.Contains(page, "<script>alert") {
		t.Errorf("%d %s", status, page)
	}
	if !strings.Contains(page, "%3Cscript%3E") {
		t.Error("the call is not on the page")
	}
}

// An unknown config of a topic may be a secret.
func TestUnknownTopicConfigIsHidden(t *testing.T) {
	c := newClient(t, nil)
	const topics = resttest.Prefix + "/clusters/east/topics"
	c.expect(201, "orders", "POST", topics, `{"topic_name":"orders","configs":[{"name":"retention.ms","value":"77"},{"name":"my.password","value":"Zq-secret"}]}`)
	for _, path := range []string{topics + "/orders/configs", topics + "/orders/configs/my.password"} {
		if _, text := c.send("GET", path, ""); !strings.Contains(text, `"is_sensitive":true`) || strings.Contains(text, "Zq") {
			t.Errorf("%s: %s", path, text)
		}
	}
	c.expect(200, `"value":"77"`, "GET", topics+"/orders/configs/retention.ms", "")
}

func TestAMalformedQueryLosesNoDryRun(t *testing.T) {
	c := newClient(t, nil)
	for _, query := range []string{"force=true&amp;validate_only=true", "force=true;validate_only=true", "validate_only=true%"} {
		c.expect(400, "The query can't be read", "DELETE", west+"/links/dr?"+query, "")
	}
	c.expect(200, `"link_name":"dr"`, "GET", west+"/links/dr", "")
}
