package hostcall

import (
	"context"
	"sync"
	"time"
)

// Call is a call of a server's code that has not returned, with the id of the cluster that it asks.
type Call struct {
	Name, Cluster string
	Since         time.Time
}

// Work knows the calls for which some work waits, directly or through other work, so that one that hangs can be named.
// It is for calls that topics share, and travels in the context. The zero value is ready.
type Work struct {
	call Call

	mu      sync.Mutex
	awaited map[*Work]struct{}
}

type workKey struct{}

// WithWork returns a context whose calls belong to w.
func WithWork(ctx context.Context, w *Work) context.Context {
	return context.WithValue(ctx, workKey{}, w)
}

// Await notes that the work of ctx, if there is any, waits for other until end is called.
func Await(ctx context.Context, other *Work) (end func()) {
	w, ok := ctx.Value(workKey{}).(*Work)
	if !ok {
		return func() {}
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.awaited == nil {
		w.awaited = map[*Work]struct{}{}
	}
	w.awaited[other] = struct{}{}
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.awaited, other)
	}
}

// Begin is [Await] for a call that begins now.
func Begin(ctx context.Context, name, cluster string) (end func()) {
	if ctx.Value(workKey{}) == nil {
		return func() {}
	}
	return Await(ctx, &Work{call: Call{Name: name, Cluster: cluster, Since: time.Now()}})
}

// Part returns a context for calls that may be left behind. They count for the work of ctx only until end is called.
func Part(ctx context.Context) (_ context.Context, end func()) {
	part := &Work{}
	return WithWork(ctx, part), Await(ctx, part)
}

// Oldest returns the call for which w has waited longest, or the zero value. w may be nil.
func (w *Work) Oldest() Call {
	if w == nil {
		return Call{}
	}
	w.mu.Lock()
	defer w.mu.Unlock()

	oldest := w.call
	for other := range w.awaited {
		if c := other.Oldest(); c.Name != "" && (oldest.Name == "" || c.Since.Before(oldest.Since)) {
			oldest = c
		}
	}
	return oldest
}
