package resttest_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

func TestDropWithoutAConnectionToClose(t *testing.T) {
	w := clustertest.NewT(t, "west")
	fault := w.Fault(clustertest.Fault{On: clustertest.Match{What: clustertest.Request}, Err: clustertest.ErrDropped, Count: -1})
	handler := resttest.Handler(w.World, nil)
	server := httptest.NewUnstartedServer(handler)
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()

	for _, path := range []string{"/kafka/v3/clusters/west/links", "/kafka/v3/clusters/west/topics"} {
		if answer, err := server.Client().Get(server.URL + path); err == nil {
			answer.Body.Close()
			t.Errorf("%s: the client got %s over %s, want no answer", path, answer.Status, answer.Proto)
		}

		recorder := httptest.NewRecorder()
		handler.ServeHTTP(recorder, httptest.NewRequest("GET", path, nil))
		if recorder.Code != http.StatusInternalServerError {
			t.Errorf("%s: a recorder got status %d, want 500", path, recorder.Code)
		}
	}
	if fault.Hits() != 4 {
		t.Errorf("%d requests have met the fault, want 4", fault.Hits())
	}
}
