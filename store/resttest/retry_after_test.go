package resttest_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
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

// A verb's rejection is part of an answer with the status 200, so only a Go program sees whether to repeat it.
func TestAVerbIsRetryableOnlyInAnOutage(t *testing.T) {
	for _, tt := range []struct {
		name        string
		fault       func(*clustertest.T)
		isRetryable bool
		message     string
	}{
		{"cut network", func(w *clustertest.T) { w.Cut("east", "west") }, true, "can't be reached"},
		{"rejected login", func(w *clustertest.T) {
			w.SetRefused("west", "east", true)
			w.SetRefused("east", "west", true)
		}, false, "rejects the link's login"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.Link("dr", "east", "west")
			for _, topic := range []string{"mirrored", "stopped"} {
				w.CreateTopic("east", topic, 1)
				w.Mirror("west", "dr", topic)
			}
			w.Settle()
			w.Alter("west", "dr", "stopped", link.Failover)
			w.Settle()

			tt.fault(w)
			_, ofReversal := w.Cluster("west").AlterMirror(t.Context(), "dr", "mirrored", link.ReverseAndStart, nil)
			_, ofRestore := w.Cluster("east").AlterMirror(t.Context(), "dr", "stopped", link.TruncateAndRestore, nil)
			for _, err := range []error{ofReversal, ofRestore} {
				if rejected, ok := errors.AsType[*fsm.TransitionError](err); !ok || rejected.Code != "peer-unreachable" {
					t.Fatalf("the verb gets %v, want peer-unreachable", err)
				}
				answer := store.APIError(err, link.Edition{})
				if answer.Status != 400 || answer.Retryable != tt.isRetryable || !strings.Contains(answer.Body.Message, tt.message) {
					t.Errorf("the answer is %+v, want 400 with Retryable %t and %q", answer, tt.isRetryable, tt.message)
				}
			}
		})
	}
}
