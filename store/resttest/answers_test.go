package resttest_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// withMirrors returns a client of clusters on which west mirrors the topics a, b and c.
func withMirrors(t *testing.T, opts *resttest.Options) *client {
	t.Helper()
	c := newClient(t, opts)
	for _, topic := range []string{"a", "b", "c"} {
		c.world.CreateTopic("east", topic, 2)
		c.world.Mirror("west", "dr", topic)
	}
	return c
}

// skip and count are numbers of requests, however many topics or inner steps a request has.
func TestFaultsCountRequests(t *testing.T) {
	const topics = `{"mirror_topic_names":["a","b","c"]}`
	for _, tt := range []struct{ method, path, body string }{
		{"POST", "/links/dr/mirrors:promote", topics},
		{"POST", "/links/dr/mirrors:pause", `{"mirror_topic_name_pattern":".*"}`},
		{"POST", "/links/dr/mirrors:reverse-and-start-mirror", topics},
		{"POST", "/links/dr/mirrors", `{"source_topic_name":"d"}`},
		{"GET", "/links/dr/mirrors/a", ""},
		{"GET", "/links/dr/mirrors", ""},
		{"GET", "/links", ""},
		{"PUT", "/links/dr/configs/acl.sync.ms", `{"value":"7000"}`},
		{"DELETE", "/links/dr/configs/acl.sync.ms", ""},
		{"DELETE", "/links/dr?force=true", ""},
		{"POST", "/links?link_name=other", `{"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}]}`},
		{"DELETE", "/topics/a", ""},
		{"GET", "/topics/a/configs", ""},
	} {
		t.Run(tt.method+" "+tt.path, func(t *testing.T) {
			c := withMirrors(t, nil)
			c.world.CreateTopic("east", "d", 1)
			c.expect(200, "", "POST", "/control/faults", `{"skip":1,"status":429}`)
			if status, text := c.send(tt.method, west+tt.path, tt.body); status >= 300 || strings.Contains(text, "rate limit") {
				t.Errorf("the first request: %d %s", status, text)
			}
			c.expect(429, "rate limit", tt.method, west+tt.path, tt.body)
		})
	}
}

func TestFaultsOfVerbs(t *testing.T) {
	promote := func(c *client, status int) {
		c.t.Helper()
		c.expect(status, "", "POST", west+"/links/dr/mirrors:promote", `{"mirror_topic_names":["a","b","c"]}`)
	}
	pending := func(c *client, want int) {
		c.t.Helper()
		if _, text := c.send("GET", west+"/links/dr/mirrors", ""); strings.Count(text, `"PENDING_STOPPED"`) != want {
			c.t.Errorf("want %d pending topics: %s", want, text)
		}
	}
	t.Run("a skipped request is applied whole", func(t *testing.T) {
		c := withMirrors(t, nil)
		c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"promote"},"skip":1,"drop":true}`)
		promote(c, 200)
		pending(c, 3)
	})
	t.Run("topics use up neither the count nor the next fault", func(t *testing.T) {
		c := withMirrors(t, nil)
		c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"promote"},"delay":"1ms","count":2}`)
		c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"promote"},"status":503}`)
		promote(c, 200)
		pending(c, 3)
		promote(c, 200)
		promote(c, 503)
	})
	t.Run("a fault of one topic", func(t *testing.T) {
		c := withMirrors(t, nil)
		c.expect(200, "", "POST", "/control/faults", `{"on":{"what":"promote","topic":"b"},"status":503}`)
		promote(c, 200)
		pending(c, 2)
	})
}

func TestRejectedNumbers(t *testing.T) {
	c := withMirrors(t, nil)
	for _, tt := range []struct{ path, body, want string }{
		{"faults", `{"chance":0,"status":500}`, "the chance of a fault is 0"},
		{"faults", `{"Count":0,"status":500}`, "the count of a fault is 0"},
		{"faults", `{"delay":"1000001m"}`, "at most 1000000 minutes"},
		{"advance?by=1000001m", "", "at most 1000000 minutes"},
		{"step?n=1000001", "", "1 to 1000000"},
		{"produce?cluster=east&topic=a&n=1000001", "", "1 to 1000000"},
	} {
		c.expect(400, tt.want, "POST", "/control/"+tt.path, tt.body)
	}
	c.expect(200, `{"faults":[]}`, "GET", "/control/faults", "")

	c.expect(201, "", "POST", east+"/topics", `{"topic_name":"wide","partitions_count":100000}`)
	c.expect(400, "mirror at most 52000", "POST", west+"/links/dr/mirrors", `{"source_topic_name":"wide"}`)
	c.expect(400, "mirror at most 52000", "PATCH", east+"/topics/a", `{"partitions_count":100000}`)
}

// The members are those that the OpenAPI document of Kafka REST v3 requires.
func TestRequiredMembers(t *testing.T) {
	c := withMirrors(t, nil)
	c.expect(200, "", "POST", "/control/group?cluster=east&group=g&topic=a", "")
	for path, names := range map[string]string{
		"":                               "acls broker_configs brokers cluster_id consumer_groups partition_reassignments topics",
		"/topics/a":                      "cluster_id configs is_internal partition_reassignments partitions partitions_count replication_factor topic_name",
		"/topics/a/partitions/0":         "cluster_id partition_id reassignment replicas topic_name",
		"/consumer-groups/g":             "cluster_id consumer_group_id consumers coordinator is_mixed_consumer_group is_simple lag_summary partition_assignor state type",
		"/consumer-groups/g/lag-summary": "cluster_id consumer_group_id max_lag max_lag_client_id max_lag_consumer max_lag_consumer_id max_lag_partition max_lag_partition_id max_lag_topic_name total_lag",
	} {
		_, text := c.send("GET", east+path, "")
		var members map[string]json.RawMessage
		if err := json.Unmarshal([]byte(text), &members); err != nil {
			t.Fatal(err)
		}
		for name := range strings.FieldsSeq("kind metadata " + names) {
			if value := string(members[name]); value == "" || value == "null" {
				t.Errorf("%s lacks %s", path, name)
			}
		}
	}
	c.expect(200, `"max_lag_partition":{"related":"`+c.url+east+`/topics/a/partitions/0"}`, "GET", east+"/consumer-groups/g/lag-summary", "")
}

func TestCreatedStatus(t *testing.T) {
	c := newClient(t, &resttest.Options{Created: true})
	c.world.CreateTopic("east", "a", 1)
	c.expect(201, "", "POST", west+"/links/dr/mirrors", `{"source_topic_name":"a"}`)
	c.expect(400, "", "POST", west+"/links/dr/mirrors", `{"source_topic_name":"a"}`)
	c.expect(201, "", "POST", west+"/links?link_name=other", `{"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}]}`)
	c.expect(204, "", "PUT", west+"/links/other/configs/acl.sync.ms", `{"value":"7000"}`)
}

func TestAuthorizationHeaders(t *testing.T) {
	c := newClient(t, &resttest.Options{
		Logins:       []resttest.Login{{Cluster: "west", User: "b", Password: "s"}, {Cluster: "east", Token: "EAST"}, {Token: "ALL"}},
		ControlLogin: &resttest.Login{User: "admin", Password: "s"},
	})
	const ofWest, ofAdmin = "Basic Yjpz", "basic YWRtaW46cw=="
	const authenticate = "/security/1.0/authenticate"
	for _, tt := range []struct {
		name, header, path string
		status             int
		holds              string
	}{
		{"no token of other clusters", ofWest, authenticate, 404, "no login with a token"},
		{"a token gets itself", "Bearer EAST", authenticate, 200, `"EAST"`},
		{"a token for all gets itself", "Bearer ALL", authenticate, 200, `"ALL"`},
		{"no scheme", "EAST", east, 401, ""},
		{"another scheme", "Token EAST", east, 401, ""},
		{"lower case", "bearer EAST", east, 200, ""},
		{"two spaces", "BEARER  EAST", east, 200, ""},
		{"controls without a login", "", "/control/snapshot", 401, "their own login"},
		{"the list of controls", "", "/control", 401, ""},
		{"the page", "", "/", 401, ""},
		{"controls with a client's login", "Bearer ALL", "/control/snapshot", 401, ""},
		{"controls with their login", ofAdmin, "/control/snapshot", 200, "Clusters"},
		{"the API with that login", ofAdmin, east, 401, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := *c
			c.t = t
			c.login = func(r *http.Request) { r.Header.Set("Authorization", tt.header) }
			c.expect(tt.status, tt.holds, "GET", tt.path, "")
		})
	}
}

// Clients in Python send these values.
func TestValuesOfOtherTypes(t *testing.T) {
	c := newClient(t, nil)
	const orders = east + "/topics/orders"
	c.expect(201, "", "POST", east+"/topics", `{"topic_name":"orders","configs":[{"name":"retention.ms","value":60000}]}`)
	c.expect(200, `"value":"60000"`, "GET", orders+"/configs/retention.ms", "")
	c.expect(204, "", "PUT", orders+"/configs/preallocate", `{"value":true}`)
	c.expect(400, "deserialize", "PUT", orders+"/configs/retention.ms", `{"value":[1]}`)
	c.expect(400, "deserialize", "POST", orders+"/configs:alter", `null`)
	c.expect(200, "", "POST", "/control/group?cluster=east&group=G&topic=orders&active=True", "")
}

func TestAnUnreadableTopicNamesTheMemberAndItsType(t *testing.T) {
	c := newClient(t, nil)
	for body, want := range map[string]string{
		`{"topic_name":7}`:           `at topic_name, expected a string"`,
		`{"partitions_count":"two"}`: `at partitions_count, expected an integer within its limits"`,
		`{"validate_only":"yes"}`:    `at validate_only, expected true or false"`,
		`{"configs":{}}`:             `at configs, expected an array"`,
		`{"configs":[7]}`:            `expected an object"`,
		`[]`:                         `the body must be a JSON object"`,
	} {
		c.expect(400, want, "POST", west+"/topics", body)
	}
}
