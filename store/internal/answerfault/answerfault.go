// Package answerfault carries the effect of a fault on an answer from the simulator to package resttest.
//
// Inside a cluster, a fault can only fail a step of a request. That does not fail a request which changes nothing, or a
// verb, whose answer has a result for each topic. So the server of the request replaces the answer.
package answerfault

import (
	"context"
	"errors"
	"sync"
	"time"
)

// ErrHTML matches the error of a fault that asks for an HTML page instead of JSON.
var ErrHTML = errors.New("as an HTML page")

// Effect is what faults do to the answer to one request. It is safe for concurrent use.
type Effect struct {
	mu   sync.Mutex
	err  error
	late time.Duration
}

type key struct{}

// With returns the context for a request whose server applies the Effect.
func With(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, &Effect{}) }

// Of returns the Effect of a request, or nil if no server applies one.
func Of(ctx context.Context) *Effect {
	e, _ := ctx.Value(key{}).(*Effect)
	return e
}

// Fail replaces the answer by an error.
func (e *Effect) Fail(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.err = err
}

// Delay lets the client wait for the answer, in real time.
func (e *Effect) Delay(late time.Duration) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.late = late
}

// Get returns the delay, and the error or nil.
func (e *Effect) Get() (late time.Duration, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.late, e.err
}
