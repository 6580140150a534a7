package main

import (
	"net/http"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/host"
)

func TestHealthChecksPassOnlyWhileTheHostRuns(t *testing.T) {
	running := newClient(t)
	notStarted := &client{T: t, mux: http.NewServeMux()}
	(&broker{id: "west", monitor: &host.Monitor{}}).serveHealth(notStarted.mux)

	for _, path := range []string{"/live/west", "/health/west"} {
		running.until(path+" passes", func() bool { return running.send("GET", path, "").Code == http.StatusOK })
		if code := notStarted.send("GET", path, "").Code; code != http.StatusServiceUnavailable {
			t.Errorf("%s before Run: %d, want 503", path, code)
		}
	}
}
