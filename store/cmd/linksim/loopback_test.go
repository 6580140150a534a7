package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOpenControlsAnswerOnlyUnderLoopbackNames(t *testing.T) {
	_, open, stop := start(t)
	defer stop()
	_, guarded, stopGuarded := start(t, "-control-login", "key:secret")
	defer stopGuarded()

	for _, c := range []struct {
		api, path, host, origin string
		want                    int
	}{
		{open, "/control/snapshot", "localhost:8090", "", 200},
		{open, "/control/snapshot", "[::1]", "http://127.0.0.1:3000", 200},
		{open, "/control", "0.0.0.0:8090", "", 200},
		{open, "/", "Sim.Localhost.", "", 200},
		{open, "/kafka/v3/clusters", "kafka.example", "https://page.example", 200},
		{guarded, "/control/snapshot", "kafka.example", "", 200},
		{open, "/control/snapshot", "page.example", "", 403},
		{open, "/%63ontrol/snapshot/", "localhost.example:8090", "", 403},
		{open, "/control", "127.0.0.1.example", "", 403},
		{open, "/", "page.example", "", 403},
		{open, "/control", "localhost", "https://page.example", 403},
		{open, "/control", "localhost", "null", 403},
	} {
		request, err := http.NewRequestWithContext(t.Context(), "GET", strings.TrimSuffix(c.api, "/kafka/v3")+c.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Host = c.host // only the header: the request goes to this test's linksim
		request.SetBasicAuth("key", "secret")
		if c.origin != "" {
			request.Header.Set("Origin", c.origin)
		}

		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		if answer.StatusCode != c.want {
			t.Errorf("%s under the name %s, from the origin %q: status %d, want %d", c.path, c.host, c.origin, answer.StatusCode, c.want)
		}
	}
}

// A client behind a port mapping says localhost, but comes from another address.
func TestAnOpenSnapshotIsOnlyForThisMachine(t *testing.T) {
	handler := controlsOnlyForLoopback(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for path, want := range map[string]int{"/control/snapshot": 403, "/control/cut": 200} {
		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, httptest.NewRequest("GET", "http://localhost:8090"+path, nil)) // from 192.0.2.1
		if answer.Code != want {
			t.Errorf("%s: status %d, want %d", path, answer.Code, want)
		}
	}
}
