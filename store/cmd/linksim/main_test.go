package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// start runs the command and returns the address of its API, and what ends it.
func start(t *testing.T, args ...string) (greeting, api string, stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	out, in := io.Pipe()
	done := make(chan error, 1)
	go func() {
		err := run(ctx, append([]string{"-listen", "127.0.0.1:0", "-every", "0"}, args...), in)
		_ = in.CloseWithError(io.EOF)
		done <- err
	}()
	buf := make([]byte, 1<<10)
	for !strings.Contains(greeting, "use heal instead of cut") {
		n, err := out.Read(buf)
		if greeting += string(buf[:n]); err != nil {
			t.Fatalf("%v after %q: %v", err, greeting, <-done)
		}
	}
	go func() { _, _ = io.Copy(io.Discard, out) }()
	return greeting, regexp.MustCompile(`https?://\S+/kafka/v3`).FindString(greeting), func() {
		t.Helper()
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}

func get(t *testing.T, method, url, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.SetBasicAuth("key", "secret")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// Everything survives a restart: links, topics, mirror topics and records.
func TestState(t *testing.T) {
	file := filepath.Join(t.TempDir(), "links.json")
	_, api, stop := start(t, "-state", file)
	control := strings.TrimSuffix(api, "/kafka/v3") + "/control/"
	for _, call := range [][2]string{
		{api + "/clusters/lkc-west/topics", `{"topic_name":"orders"}`},
		{api + "/clusters/lkc-east/links/demo/mirrors", `{"source_topic_name":"orders"}`},
		{control + "produce?cluster=lkc-west&topic=orders&n=5", ""},
		{control + "settle", ""},
	} {
		if status, text := get(t, "POST", call[0], call[1]); status >= 300 {
			t.Fatalf("%s: %d %s", call[0], status, text)
		}
	}
	stop()
	_, api, stop = start(t, "-state", file)
	defer stop()
	control = strings.TrimSuffix(api, "/kafka/v3") + "/control/"
	get(t, "POST", control+"settle", "")
	if status, text := get(t, "GET", api+"/clusters/lkc-east/links/demo/mirrors/orders", ""); status != 200 || !strings.Contains(text, `"mirror_status":"ACTIVE"`) {
		t.Errorf("after a restart: %d %s", status, text)
	}
	if _, text := get(t, "GET", control+"records?cluster=lkc-east&topic=orders", ""); !strings.Contains(text, "[5]") {
		t.Errorf("records after a restart: %s", text)
	}
}

// A killed program has forgotten nothing that it has answered, and a reset returns to the very first state.
func TestStateAfterKill(t *testing.T) {
	file := filepath.Join(t.TempDir(), "links.json")
	_, api, stop := start(t, "-state", file)
	defer stop()
	get(t, "POST", api+"/clusters/lkc-west/topics", `{"topic_name":"orders"}`)
	text, err := os.ReadFile(file) // what a new program would find if this one were killed now
	if err != nil {
		t.Fatal(err)
	}
	copied := filepath.Join(t.TempDir(), "links.json")
	if err := os.WriteFile(copied, text, 0o600); err != nil {
		t.Fatal(err)
	}
	_, api, stopNext := start(t, "-state", copied)
	defer stopNext()
	if status, text := get(t, "GET", api+"/clusters/lkc-west/topics/orders", ""); status != 200 {
		t.Errorf("after a kill: %d %s", status, text)
	}
	get(t, "POST", strings.TrimSuffix(api, "/kafka/v3")+"/control/reset", "")
	if status, text := get(t, "GET", api+"/clusters/lkc-west/topics/orders", ""); status != 404 {
		t.Errorf("after a reset: %d %s", status, text)
	}
	if status, text := get(t, "GET", api+"/clusters/lkc-west/links/demo", ""); status != 200 {
		t.Errorf("after a reset: %d %s", status, text)
	}
}

// A login or token can be for one cluster, and secrets can contain the separators.
func TestLoginsOfClusters(t *testing.T) {
	for args, want := range map[string]resttest.Login{
		"-login a=u:p":       {Cluster: "a", User: "u", Password: "p"},
		"-login u:p=q:r":     {User: "u", Password: "p=q:r"},
		"-token a=T==":       {Cluster: "a", Token: "T=="},
		"-token c2VjcmV0==":  {Token: "c2VjcmV0=="},
		"-token b=T":         {Cluster: "b", Token: "T"},
		"-token other=token": {Token: "other=token"},
	} {
		s, err := parse(append([]string{"-clusters", "a=kafka:9092, b"}, strings.Fields(args)...), io.Discard)
		if err != nil || len(s.logins) != 1 || s.logins[0] != want {
			t.Errorf("%s: %+v, %v, want %+v", args, s, err, want)
		}
	}
}

// Releases without bidirectional links start with one that copies to the first cluster.
func TestOldEdition(t *testing.T) {
	_, api, stop := start(t, "-edition", "platform:7.3")
	defer stop()
	if status, text := get(t, "GET", api+"/clusters/lkc-east/links/demo", ""); status != 200 || !strings.Contains(text, `"source_cluster_id":"lkc-west"`) {
		t.Errorf("%d %s", status, text)
	}
}

func TestLateErrorsAndPages(t *testing.T) {
	_, api, stop := start(t, "-late-errors", "-page-size", "1")
	defer stop()
	control, demo := strings.TrimSuffix(api, "/kafka/v3")+"/control/", api+"/clusters/lkc-east/links/demo"

	if _, text := get(t, "GET", demo+"/configs", ""); !strings.Contains(text, `"next":"`+demo+"/configs?page_token=") {
		t.Errorf("the list of configs is %s, want the address of a second page", text)
	}

	get(t, "POST", control+"reset", "")
	get(t, "POST", control+"refuse?from=lkc-east&to=lkc-west&refused=true", "")
	for _, want := range []string{"NO_ERROR", "AUTHENTICATION_ERROR"} {
		get(t, "POST", control+"step?n=3", "")
		if _, text := get(t, "GET", demo, ""); !strings.Contains(text, `"link_error":"`+want) {
			t.Errorf("the link is %s, want %s", text, want)
		}
	}
}

func TestQuirks(t *testing.T) {
	_, api, stop := start(t, "-quirk", "platform", "-quirk", "respelt-address")
	defer stop()
	_, text := get(t, "GET", api+"/clusters/lkc-west/links/demo/configs", "")
	for _, want := range []string{`"local.listener.name","value":"INTERNAL"`, "PLAINTEXT://"} {
		if !strings.Contains(text, want) {
			t.Errorf("the list of configs lacks %s: %s", want, text)
		}
	}
}

func TestTheQuirksOfPlatformChooseItsEdition(t *testing.T) {
	for args, want := range map[string]string{
		"":                                      "cloud",
		"-quirk cloud":                          "cloud",
		"-quirk own-listener":                   "cloud",
		"-quirk platform":                       "platform",
		"-quirk platform -edition cloud":        "cloud",
		"-edition platform:7.6 -quirk platform": "platform:7.6",
	} {
		if s, err := parse(strings.Fields(args), io.Discard); err != nil || s.edition != want {
			t.Errorf("%q gives %+v, %v; want the edition %s", args, s, err, want)
		}
	}
}

func TestTheQuirksOfPlatformIncludeItsRemoteMode(t *testing.T) {
	for _, edition := range [][]string{nil, {"-edition", "cloud"}} {
		_, api, stop := start(t, append(edition, "-empty", "-quirk", "platform")...)
		body := `{"source_cluster_id":"lkc-west","configs":[{"name":"bootstrap.servers","value":"lkc-west.example.com:9092"}]}`
		if status, text := get(t, "POST", api+"/clusters/lkc-east/links?link_name=dr", body); status/100 != 2 {
			t.Error(status, text)
		}
		_, text := get(t, "GET", api+"/clusters/lkc-east/links/dr/configs", "")
		if want := `"remote.link.connection.mode","value":"INBOUND"`; !strings.Contains(text, want) {
			t.Errorf("with %q, the list of configs lacks %s", edition, want)
		}
		stop()
	}
}

func TestGreeting(t *testing.T) {
	greeting, api, stop := start(t, "-clusters", "a=kafka-a:9092,b", "-empty", "-login", "a=u:p", "-token", "T")
	defer stop()
	for _, want := range []string{"user u, password p (only a)", "bearer token T", "a, bootstrap.servers kafka-a:9092", "b, bootstrap.servers b.example.com:9092", "/control/cut?from=a&to=b"} {
		if !strings.Contains(greeting, want) {
			t.Errorf("%q is not in\n%s", want, greeting)
		}
	}
	if status, _ := get(t, "GET", api+"/clusters", ""); status != 401 {
		t.Errorf("key:secret was accepted: %d", status)
	}
}

// With -tls, a client trusts the server by the file that it wrote, and a certificate is a login.
func TestTLS(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "certs")
	greeting, api, stop := start(t, "-tls", dir)
	defer stop()
	if !strings.Contains(greeting, filepath.Join(dir, "ca.pem")) || !strings.HasPrefix(api, "https://") {
		t.Errorf("it prints\n%s", greeting)
	}
	ca, err := os.ReadFile(filepath.Join(dir, "ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	own, err := tls.LoadX509KeyPair(filepath.Join(dir, "client.pem"), filepath.Join(dir, "client-key.pem"))
	if err != nil {
		t.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(ca)
	for want, certificates := range map[int][]tls.Certificate{200: {own}, 401: nil} {
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trusted, Certificates: certificates}}}
		resp, err := client.Get(api + "/clusters")
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		client.CloseIdleConnections()
		if resp.StatusCode != want {
			t.Errorf("%d with %d certificates, want %d", resp.StatusCode, len(certificates), want)
		}
	}
}

func TestWrongFlags(t *testing.T) {
	for args, says := range map[string]string{
		"-edition clod": "edition", "-login x": "want USER:PASSWORD", "extra": `unexpected argument "extra"`,
		"-clusters a,a": `"a"`, "-state /nowhere/x/y -clusters ": "cluster", "-listen nowhere": "set another address",
		"-quirk clod": "want cloud, platform or one of", "-every -1s": "want 0 or more", "-page-size -1": "want 0 or more", "-listen 127.0.0.1:0 -edition cloud:basic": "-edition cloud:basic", "-token=": "empty", "-listen 127.0.0.1:0 -login zz=u:p": `"zz"`, "-listen 127.0.0.1:0 -state /nowhere/x": "/nowhere/x",
	} {
		if err := run(t.Context(), strings.Split(args, " "), io.Discard); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("linksim %s: %v, want an error with %q", args, err, says)
		}
	}
}
