package resttest

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"sync"

	"github.com/clusterlink-go/clusterlink/link"
)

// period is the time between two resets of a server. No request outlives its period.
type period struct {
	ctx context.Context
	end context.CancelFunc
	// running is held for reading while a request is handled.
	running sync.RWMutex
}

func newPeriod() *period {
	p := &period{}
	p.ctx, p.end = context.WithCancel(context.Background())
	return p
}

// untilReset lets a reset interrupt requests. A reset never waits for a slow client: the body is read before the
// request is handled, and the answer is sent afterwards.
func (s *server) untilReset(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		s.resetting.Lock()
		p := s.period
		s.resetting.Unlock()

		body, err := io.ReadAll(io.LimitReader(req.Body, link.MaxBytes+1)) // the handler rejects a longer one
		if err != nil {
			sendJSON(w, http.StatusBadRequest, object{"error_code": http.StatusBadRequest, "message": "The body can't be read: " + err.Error()})
			return
		}
		ctx, cancel := context.WithCancel(req.Context())
		defer cancel()
		defer context.AfterFunc(p.ctx, cancel)()
		req = req.WithContext(ctx)
		req.Body = io.NopCloser(bytes.NewReader(body))

		answer := &heldAnswer{ResponseWriter: w}
		lasted := p.serve(next, answer, req)
		switch {
		case answer.dropped:
		case lasted:
			answer.send()
		default:
			w.Header().Del("Retry-After") // a client that repeats the request would disturb the next test
			sendJSON(w, http.StatusConflict, object{"error_code": http.StatusConflict, "message": "The simulated clusters were reset while the request was running."})
		}
	})
}

// serve handles a request, and reports whether the period still lasts.
func (p *period) serve(h http.Handler, w http.ResponseWriter, req *http.Request) bool {
	p.running.RLock()
	defer p.running.RUnlock()
	if p.ctx.Err() == nil {
		h.ServeHTTP(w, req)
	}
	return p.ctx.Err() == nil
}

// interrupt ends all running requests, and calls change before the next one is handled.
func (s *server) interrupt(change func() error) error {
	s.resetting.Lock()
	defer s.resetting.Unlock()
	old := s.period
	s.period = newPeriod()

	old.end()
	old.running.Lock()
	defer old.running.Unlock()
	return change()
}

// reset returns to the state of a new server, even if the client that asked for it is gone.
func (s *server) reset(ctx context.Context, beginning []byte) error {
	return s.interrupt(func() error {
		s.faults.restart()
		s.calls.forget()
		s.restartClock()
		return s.world.Restore(context.WithoutCancel(ctx), beginning)
	})
}

// restore replaces the state by a client's snapshot.
func (s *server) restore(ctx context.Context, snapshot []byte) error {
	// If the world rejects the snapshot, no request is interrupted.
	if err := s.world.Restore(ctx, snapshot); err != nil {
		return err
	}
	return s.interrupt(func() error {
		s.faults.forget()
		return s.world.Restore(context.WithoutCancel(ctx), snapshot) // undoes what requests did meanwhile
	})
}
