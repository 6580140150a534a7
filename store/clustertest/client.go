package clustertest

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/link"

	"github.com/clusterlink-go/clusterlink/store"
)

// call is a running request of a client to a cluster.
type call struct {
	n      *node
	outer  *call
	action Action
	effect faultEffect
	// err is the error with which the call fails.
	err error
}

type callKey struct{}

type onlookerKey struct{}

// Onlooker returns a context for calls that only observe a cluster, such as the calls
// of a web page: no [Fault] affects them, they don't count for [Pace].Reads, and the [Trace]
// doesn't have them.
func Onlooker(ctx context.Context) context.Context {
	return context.WithValue(ctx, onlookerKey{}, true)
}

// Request handles a client's request that is not an operation of the API, such as one to create an
// ordinary topic. A [Fault] affects it like any other [Request]: if the request fails before its
// effect, do is not called; if it fails afterwards, the effect stays. Only the fields Cluster,
// Topic and Actor of the action are used.
func (w *World) Request(ctx context.Context, a Action, do func(context.Context) error) error {
	w.catchUpFrom(0)
	n, err := w.node(a.Cluster)
	if err != nil {
		return err
	}
	ctx = w.beginRequest(ctx)
	c := &call{n: n, action: Action{Cluster: a.Cluster, Topic: a.Topic, Actor: a.Actor, What: Request}}
	c.effect = w.applyFaultToCall(ctx, c)
	c.wait(ctx)
	if c.err != nil {
		return c.err
	}
	if c.effect.err != nil && !c.effect.after {
		return c.effect.err
	}
	if err := do(ctx); err != nil {
		return err
	}
	return c.effect.err
}

// callOf returns the running call of a context at a cluster, nil if there is none.
func callOf(ctx context.Context, n *node) *call {
	c, _ := ctx.Value(callKey{}).(*call)
	if c == nil || c.n != n {
		return nil
	}
	return c
}

// reads reports whether an operation changes nothing.
func reads(op link.Operation) bool {
	switch op {
	case link.OpGetLink, link.OpListLinks, link.OpListConfigs, link.OpGetConfig, link.OpGetMirror, link.OpListMirrors:
		return true
	}
	return false
}

// Start implements [store.Tracer]. The world uses it to notice the calls of clients.
func (n *node) Start(ctx context.Context, a store.Action) (context.Context, func(error)) {
	end := func(error) {}
	if n.own.Tracer != nil {
		ctx, end = n.own.Tracer.Start(ctx, a)
	}
	w := n.w
	if stepOf(ctx) != nil {
		return ctx, end
	}
	if ctx.Value(onlookerKey{}) != nil {
		w.catchUp()
		return ctx, end
	}
	now := &call{n: n, outer: callOf(ctx, n), action: Action{
		Cluster: n.id, Link: a.Link, Topic: a.Topic, Actor: a.Actor, What: string(a.Operation),
	}}
	ctx = context.WithValue(w.beginRequest(ctx), callKey{}, now)
	if now.outer == nil {
		now.err = w.passTimeBefore(ctx, reads(a.Operation))
	}
	now.effect = w.applyFaultToCall(ctx, now)
	if reads(a.Operation) {
		now.effect.after = false // a read has no effect, so there is no time after it
	}
	now.wait(ctx)
	ctx = now.choosePast(ctx, a.Operation)
	return ctx, func(err error) {
		end(err)
		w.ended(ctx, now, a.Operation, err)
	}
}

// wholeRequest returns the request if the call is one topic of its verb, and otherwise nil.
func (c *call) wholeRequest() *Action {
	if c.outer != nil && c.outer.action.What == c.action.What && c.outer.action.Topic == "" && c.action.Topic != "" {
		return &c.outer.action
	}
	return nil
}

// wait lets time pass while a call is blocked.
func (c *call) wait(ctx context.Context) {
	defer func() { c.err = cmp.Or(c.n.w.checkNotRestored(ctx), c.err) }()
	if c.effect.hang {
		select {
		case <-c.effect.released:
		case <-ctx.Done():
			c.err = ctx.Err()
		}
	}
	if c.effect.delay == 0 || c.err != nil {
		return
	}
	c.n.w.mu.Lock()
	sleep := c.n.w.pace.Sleep
	c.n.w.mu.Unlock()
	if sleep != nil {
		c.err = sleep(ctx, c.effect.delay)
	} else {
		_, c.err = c.n.w.Advance(ctx, c.effect.delay)
	}
}

// choosePast decides which time's state a read shows. Another request about a link that is too
// young to be seen fails (fsm/SOURCES.md T5).
func (c *call) choosePast(ctx context.Context, op link.Operation) context.Context {
	w := c.n.w
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.lag.Read == 0 {
		return ctx
	}
	at := w.now.Add(-w.lag.Read)
	if own := c.n.wrote[c.action.Actor]; w.lag.ReadYourWrites && own.After(at) {
		at = own
	}
	if reads(op) {
		return context.WithValue(ctx, pastKey{}, past{c.n, at})
	}
	if i, ok := c.n.half(c.action.Link); ok && op != link.OpCreateLink && c.n.halves[i].Created.After(at) {
		c.err = &store.Refusal{
			Kind: store.ErrLinkNotFound, Status: 404, Code: 404, Retryable: true,
			Message: "Unable to resolve cluster link information for " + c.action.Link,
		}
	}
	return ctx
}

// Authorize implements [store.Authorizer]. The world uses it to let calls fail.
func (n *node) Authorize(ctx context.Context, a store.Action) error {
	if now := callOf(ctx, n); now != nil {
		err := now.err
		if err == nil && !now.effect.after {
			err = now.effect.err
		}
		if err != nil {
			return refusal(err)
		}
	}
	if n.own.Authorizer != nil {
		if err := n.own.Authorizer.Authorize(ctx, a); err != nil {
			return err
		}
	}
	if a.Operation == link.OpCreateMirror {
		return n.checkSourceWidth(a.Link, a.Topic)
	}
	return nil
}

// refusal converts any error to an answer, because the store hides other errors of an Authorizer.
func refusal(err error) *store.Refusal {
	if r := (*store.Refusal)(nil); errors.As(err, &r) {
		return r
	}
	a := store.APIError(err, link.Edition{})
	return &store.Refusal{Kind: err, Status: a.Status, Code: a.Body.ErrorCode, Message: a.Body.Message, Retryable: a.Retryable}
}

// answerLost returns the error for a call that had its effect, but whose answer was lost. For a
// verb, the answer is lost for all its topics.
func answerLost(ctx context.Context, n *node) error {
	for c := callOf(ctx, n); c != nil; c = c.outer {
		if c.effect.after {
			return c.effect.err
		}
	}
	return nil
}

// ended records the result of a call and lets time pass, if the pace requires it.
func (w *World) ended(ctx context.Context, c *call, op link.Operation, err error) {
	if _, verb := op.Verb(); !verb || c.action.Topic != "" || err != nil { // a verb is recorded for each of its topics instead
		w.recordCall(ctx, c, op, err)
	}
	if err == nil && c.outer == nil && !reads(op) {
		w.passTimeAfter(ctx)
	}
}

func (w *World) recordCall(ctx context.Context, c *call, op link.Operation, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.restoredSince(ctx) {
		return
	}
	if err == nil && !reads(op) {
		if c.n.wrote == nil {
			c.n.wrote = map[string]time.Time{}
		}
		c.n.wrote[c.action.Actor] = w.now
	}
	w.noteCall(ctx, c, err)
}
