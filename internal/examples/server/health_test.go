package main

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/host"
)

// serveHealth answers health checks with the link, topic and error of each failure.
func serveHealth(mux *http.ServeMux, monitor *host.Monitor) {
	handle := func(pattern string, fails func(host.Status) bool) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, _ *http.Request) {
			status := monitor.Status()
			if fails(status) {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			if err := json.NewEncoder(w).Encode(status); err != nil {
				slog.Warn("answering a health check", "error", err)
			}
		})
	}
	handle("GET /live", func(s host.Status) bool { return s.Liveness() != nil })
	handle("GET /health", func(s host.Status) bool { return s.Err() != nil || s.Failed+s.TasksInError > 0 })
}

func TestHealthChecksPassOnlyWhileTheHostRuns(t *testing.T) {
	running := newClient(t)
	serveHealth(running.mux, running.clusters["west"].monitor)
	notStarted := &client{T: t, mux: http.NewServeMux()}
	serveHealth(notStarted.mux, &host.Monitor{})

	for _, path := range []string{"/live", "/health"} {
		running.until(path+" passes", func() bool { return running.send("GET", path, "").Code == http.StatusOK })
		if code := notStarted.send("GET", path, "").Code; code != http.StatusServiceUnavailable {
			t.Errorf("%s before Run: %d, want 503", path, code)
		}
	}
}
