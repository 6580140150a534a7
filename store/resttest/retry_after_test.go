package resttest_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// A client should repeat a request that has failed in an outage, but not one whose login is rejected.
func TestRetryAfterInAnOutage(t *testing.T) {
	requests := map[string]struct{ path, body string }{
		"link":         {"/links?link_name=second", `{"configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}]}`},
		"mirror topic": {"/links/dr/mirrors", `{"source_topic_name":"orders"}`},
	}
	for _, tt := range []struct {
		name       string
		fault      func(*clustertest.T)
		status     int
		retryAfter string
	}{
		{"cut network", func(w *clustertest.T) { w.Cut("east", "west") }, 400, "1"},
		{"crashed cluster", func(w *clustertest.T) { w.Crash("east") }, 400, "1"},
		{"rejected login", func(w *clustertest.T) { w.SetRefused("west", "east", true) }, 401, ""},
	} {
		for creates, request := range requests {
			t.Run(tt.name+"/"+creates, func(t *testing.T) {
				w := clustertest.NewT(t, "east", "west")
				w.Link("dr", "east", "west")
				w.CreateTopic("east", "orders", 1)
				handler := resttest.Handler(w.World, nil)
				post := func() *httptest.ResponseRecorder {
					answer := httptest.NewRecorder()
					handler.ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodPost, west+request.path, strings.NewReader(request.body)))
					return answer
				}

				tt.fault(w)
				if got := post(); got.Code != tt.status || got.Header().Get("Retry-After") != tt.retryAfter {
					t.Errorf("status %d with the headers %v, want %d with Retry-After %q", got.Code, got.Header(), tt.status, tt.retryAfter)
				}
				w.Mend()
				if got := post(); got.Code != http.StatusNoContent {
					t.Errorf("the same request after the fault: %d %s", got.Code, got.Body)
				}
			})
		}
	}
}
