package store

import (
	"context"
	"errors"
	"slices"
	"time"
)

// With [Options].StartWithoutKeys, the keyring is called in goroutines. Requests share a call, and it may outlast them.

const (
	// slowKeyTimeout replaces keyTimeout for one call at a time of a missing key, so that a slow keyring can answer.
	slowKeyTimeout = 5 * time.Minute
	// The time between calls doubles with every keyCallsPerDoubling that have not returned, so fewer than 100 pile up in ten
	// years. Under a fixed limit, calls that hang for ever would hide that the keyring is back.
	keyCallsPerDoubling = 4
)

// keyCall is one call of [Keyring].Key.
type keyCall struct {
	began, deadline time.Time
	cancel          context.CancelFunc

	done chan struct{}
	// These are set before done is closed. ctxErr is the error of the call's context at its end.
	err, ctxErr error
}

// joinOrCall returns the newest running call for a key, or starts one if that is due.
func (s *sealer) joinOrCall(ctx context.Context, id string) *keyCall {
	s.mu.Lock()
	defer s.mu.Unlock()
	now, running := realNow(), s.calls[id]
	if n := len(running); n > 0 && now.Sub(running[n-1].began)>>(n/keyCallsPerDoubling) < keyTimeout {
		return running[n-1]
	}

	call := &keyCall{began: now, deadline: now.Add(keyTimeout), done: make(chan struct{})}
	_, isMissing := s.missing[id]
	if isMissing && !slices.ContainsFunc(running, func(c *keyCall) bool { return c.deadline.After(now) }) {
		call.deadline = now.Add(slowKeyTimeout)
	}
	ctx, call.cancel = context.WithDeadline(context.WithoutCancel(ctx), call.deadline)
	s.calls[id] = append(running, call)
	go s.runCall(ctx, id, call)
	return call
}

func (s *sealer) runCall(ctx context.Context, id string, call *keyCall) {
	defer close(call.done)
	defer call.cancel()
	_, call.err = s.load(ctx, id)
	call.ctxErr = ctx.Err()

	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls[id] = slices.DeleteFunc(s.calls[id], func(c *keyCall) bool { return c == call })
	if len(s.calls[id]) == 0 {
		delete(s.calls, id)
	}
	if m, isMissing := s.missing[id]; isMissing && errors.Is(call.err, ErrSealed) {
		m.lastAnswer = call.err
		s.missing[id] = m
	}
}

// cancelCalls cancels the running calls. A request that still waits for one starts another.
func (s *sealer) cancelCalls() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, running := range s.calls {
		for _, call := range running {
			call.cancel()
		}
	}
}
