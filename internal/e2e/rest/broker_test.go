package rest

import (
	"crypto/tls"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// broker is a cluster with a REST address of its own, as in Confluent Platform.
type broker struct {
	t         *testing.T
	world     *clustertest.World
	id        string
	url       string
	client    *http.Client
	authorize func(*http.Request)
}

const (
	user, password = "mover", "moving-word"
	bearerToken    = "moving-token"
)

// newBroker serves a cluster of the world to clients that log in with basic, bearer, mtls or none.
func newBroker(t *testing.T, world *clustertest.World, id, auth string) *broker {
	t.Helper()
	login := resttest.Login{Cluster: id}
	b := &broker{t: t, world: world, id: id, authorize: func(*http.Request) {}}
	server := httptest.NewUnstartedServer(nil)
	t.Cleanup(server.Close)
	basic := func(r *http.Request) { r.SetBasicAuth(user, password) }
	switch auth {
	case "none": // kcp sends its login all the same
		b.authorize = basic
	case "basic":
		login.User, login.Password = user, password
		b.authorize = basic
	case "bearer":
		login.User, login.Password, login.Token = user, password, bearerToken
	case "mtls":
		server.TLS = &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: certificates().pool}
	default:
		t.Fatalf("unknown login %q", auth)
	}
	server.Config.Handler = resttest.Handler(world, &resttest.Options{Logins: []resttest.Login{login}})
	if auth == "mtls" {
		server.StartTLS()
		b.client = server.Client()
		b.client.Transport.(*http.Transport).TLSClientConfig.Certificates = []tls.Certificate{certificates().client}
	} else {
		server.Start()
		b.client = server.Client()
	}
	b.url = server.URL
	if auth == "bearer" {
		var body struct {
			Token string `json:"auth_token"`
		}
		b.authorize = basic
		b.read("/security/1.0/authenticate", &body)
		b.authorize = func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+body.Token) }
	}
	return b
}

// send sends a request as kcp does and returns the answer.
func (b *broker) send(method, path string, body any) (status int, answer string) {
	b.t.Helper()
	var text io.Reader
	if body != nil {
		data, err := json.Marshal(body)
		if err != nil {
			b.t.Fatal(err)
		}
		text = strings.NewReader(string(data))
	}
	req, err := http.NewRequestWithContext(b.t.Context(), method, b.url+path, text)
	if err != nil {
		b.t.Fatal(err)
	}
	b.authorize(req)
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	resp, err := b.client.Do(req)
	if err != nil {
		b.t.Fatal(err)
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err != nil {
		b.t.Fatal(err)
	}
	return resp.StatusCode, string(data)
}

// read gets data that must be there.
func (b *broker) read(path string, data any) {
	b.t.Helper()
	status, text := b.send("GET", path, nil)
	if err := json.Unmarshal([]byte(text), data); err != nil || status != 200 {
		b.t.Fatalf("GET %s: %d %v %s", path, status, err, text)
	}
}

// post sends a request and reads its answer.
func (b *broker) post(path string, body, data any) {
	b.t.Helper()
	status, text := b.send("POST", path, body)
	if err := json.Unmarshal([]byte(text), data); err != nil || status != 200 {
		b.t.Fatalf("POST %s: %d %v %s", path, status, err, text)
	}
}

// change sends a request that must succeed.
func (b *broker) change(method, path string, body any) {
	b.t.Helper()
	if status, text := b.send(method, path, body); status != 200 && status != 201 && status != 204 {
		b.t.Fatalf("%s %s: %d %s", method, path, status, text)
	}
}

func (b *broker) path(more ...string) string {
	path := prefix + "/clusters/" + url.PathEscape(b.id)
	for _, m := range more {
		path += "/" + url.PathEscape(m)
	}
	return path
}

// discover asks for the id of the cluster. A server of Confluent Platform lists one.
func (b *broker) discover() {
	b.t.Helper()
	var body struct {
		Data []struct {
			ID string `json:"cluster_id"`
		} `json:"data"`
	}
	if b.read(prefix+"/clusters", &body); len(body.Data) != 1 || body.Data[0].ID != b.id {
		b.t.Fatalf("clusters: %+v, want only %s", body.Data, b.id)
	}
}

// hasLink checks that a link is there and well, or that it is not there.
func (b *broker) hasLink(name, source string, want bool) {
	b.t.Helper()
	if !want {
		if status, text := b.send("GET", b.path("links", name), nil); status != 404 {
			b.t.Fatalf("link %s: %d %s, want 404", name, status, text)
		}
		return
	}
	var l struct {
		Name   string `json:"link_name"`
		Source string `json:"source_cluster_id"`
		State  string `json:"link_state"`
		Error  string `json:"link_error"`
	}
	b.read(b.path("links", name), &l)
	if l.Name != name || l.State != "ACTIVE" || l.Error != "" && l.Error != "NO_ERROR" || l.Source != "" && l.Source != source {
		b.t.Fatalf("link %s: %+v", name, l)
	}
}

// configs returns the configs of a link.
func (b *broker) configs(link string) map[string]string {
	b.t.Helper()
	var body struct {
		Data []struct{ Name, Value string } `json:"data"`
	}
	b.read(b.path("links", link, "configs"), &body)
	configs := map[string]string{}
	for _, c := range body.Data {
		configs[c.Name] = c.Value
	}
	return configs
}

// mirrors returns the mirror topics of a link with their statuses; none if there is no such link.
func (b *broker) mirrors(link string) map[string]string {
	b.t.Helper()
	var body struct {
		Data []struct {
			Name   string `json:"mirror_topic_name"`
			Status string `json:"mirror_status"`
		} `json:"data"`
	}
	b.read(b.path("links", link, "mirrors"), &body)
	if body.Data == nil {
		b.t.Fatal("the list of mirror topics is null")
	}
	mirrors := map[string]string{}
	for _, m := range body.Data {
		mirrors[m.Name] = m.Status
	}
	return mirrors
}

// partitions returns the number of partitions of a topic, 0 if there is none.
func (b *broker) partitions(topic string) int {
	b.t.Helper()
	var body struct {
		Partitions int `json:"partitions_count"`
	}
	if status, _ := b.send("GET", b.path("topics", topic), nil); status == 404 {
		return 0
	}
	b.read(b.path("topics", topic), &body)
	return body.Partitions
}

func (b *broker) createTopic(name string, partitions int) {
	b.t.Helper()
	b.change("POST", b.path("topics"), map[string]any{"topic_name": name, "partitions_count": partitions, "replication_factor": 1})
}
