package resttest_test

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// useToken sends a request whose answer has a token, and lets the client use that.
func (c *client) useToken(path, body string) string {
	c.t.Helper()
	var answer struct{ Token string }
	status, text := c.send("POST", path, body)
	if err := json.Unmarshal([]byte(text), &answer); err != nil || status != 200 {
		c.t.Fatalf("%s: %d %s", path, status, text)
	}
	c.login = func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+answer.Token) }
	return answer.Token
}

// These are the requests of confluent login, and of a command about mirror topics.
func TestCloudLogin(t *testing.T) {
	c := newClient(t, &resttest.Options{Logins: []resttest.Login{{User: "all", Password: "a"}, {Cluster: "east", User: "key", Password: "secret"}}})
	c.expect(401, "", "POST", "/api/sessions", `{"email":"key","password":"a"}`)
	c.expect(401, "", "POST", "/api/sessions", `{}`)
	c.expect(401, "", "GET", "/api/me", "")
	c.expect(401, "", "POST", "/confluent.cloud/api/access_tokens", "{}")

	token := c.useToken("/api/sessions", `{"email":"key","password":"secret"}`)
	var claims struct{ Exp int64 }
	text, err := base64.RawURLEncoding.DecodeString(strings.Split(token, ".")[1])
	if err != nil || json.Unmarshal(text, &claims) != nil || claims.Exp < time.Now().Add(time.Hour).Unix() {
		t.Errorf("the claims of the token are %s: %v", text, err)
	}

	c.expect(200, `"accounts":[{"id":"env-simulated"`, "GET", "/api/me", "")
	c.expect(200, `"http_endpoint":"`+c.url+`"`, "GET", "/api/cmk/v2/clusters/east?environment=env-simulated", "")
	c.useToken("/confluent.cloud/api/access_tokens", "{}")
	c.world.Fault(clustertest.Fault{On: clustertest.Match{Actor: "key"}, Err: clustertest.HTTPStatus(429), Count: 2})
	c.expect(429, "", "GET", east+"/links", "")
	c.expect(429, "", "GET", east+"/topics", "")
	c.expect(200, `"link_name":"dr"`, "GET", east+"/links", "")
	c.expect(401, "", "GET", west+"/links", "")
	c.expect(404, "", "POST", "/api/cli/v1/usage", "{}") // the command would repeat it after a 5xx
	c.expect(200, "", "DELETE", "/api/sessions", "{}")
}

func TestCloudLoginOfAnOpenServer(t *testing.T) {
	c := newClient(t, nil)
	c.useToken("/api/sessions", `{"email":"any","password":"any"}`)
	c.expect(200, "organization", "GET", "/api/me", "")
}

// The confluent command prints a row for each lag, and so nothing for a topic without one.
func TestUnknownLags(t *testing.T) {
	const orders = east + "/links/dr/mirrors/orders"
	c := newClient(t, nil)
	c.world.UseKafkaLogs()
	c.mirrorOrders()
	if err := c.world.World.SetLeader("west", "orders", 0, false); err != nil {
		t.Fatal(err)
	}
	const first, second = `{"partition":0,"lag":-1,"last_source_fetch_offset":-1}`, `{"partition":1,"lag":0,"last_source_fetch_offset":15}`
	c.expect(200, `"mirror_lags":[`+second+`]`, "GET", orders, "")
	c.world.ListUnknownLags()
	c.expect(200, `"mirror_lags":[`+first+`,`+second+`]`, "GET", orders, "")

	c.world.ElectUnclean("west", "orders", 1, 5)
	c.world.Eventually("east", "orders", link.MirrorFailed)
	c.expect(200, first+`,{"partition":1,"lag":-1,"last_source_fetch_offset":-1}],"mirror_status":"FAILED"`, "GET", orders, "")
}
