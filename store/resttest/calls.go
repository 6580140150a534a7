package resttest

import (
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/answerfault"
)

// keptCalls is how many calls are kept, shownCalls how many the page shows.
const keptCalls, shownCalls = 1000, 50

// call is a request of a client with its answer.
type call struct {
	At     time.Time `json:"at"`
	Method string    `json:"method"`
	Path   string    `json:"path"`
	Status int       `json:"status"` // 0: no answer
	// Waits is set until the client has its answer.
	Waits bool `json:"waits,omitempty"`
}

// calls has the last calls, the newest first.
type calls struct {
	mu   sync.Mutex
	list []*call
}

// begin adds a call that has no answer yet.
func (c *calls) begin(req *http.Request) *call {
	c.mu.Lock()
	defer c.mu.Unlock()
	one := &call{At: time.Now(), Method: req.Method, Path: req.URL.RequestURI(), Waits: true}
	c.list = slices.Insert(c.list, 0, one)
	for i := len(c.list) - 1; i > 0 && len(c.list) > keptCalls; i-- {
		if !c.list[i].Waits {
			c.list = slices.Delete(c.list, i, i+1)
		}
	}
	return one
}

// forget removes all calls.
func (c *calls) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.list = nil
}

func (c *calls) end(one *call, status int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	one.Status, one.Waits = status, false
}

// last returns the last calls: first those that wait, then the others.
func (c *calls) last() []call {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := make([]call, 0, len(c.list))
	for _, waits := range []bool{true, false} {
		for _, one := range c.list {
			if one.Waits == waits {
				list = append(list, *one)
			}
		}
	}
	return list
}

// statusWriter remembers the status of an answer.
type statusWriter struct {
	http.ResponseWriter
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// logged keeps each call for the page.
func (s *server) logged(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		one, answer := s.calls.begin(req), &statusWriter{ResponseWriter: w}
		defer func() { s.calls.end(one, answer.status) }() // also if the connection is closed
		next.ServeHTTP(answer, req.WithContext(answerfault.With(req.Context())))
	})
}
