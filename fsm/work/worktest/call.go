package worktest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// call is a call of the user's code with fixed arguments. So it can be made late, twice, or in the background.
type call struct {
	env  *env
	text string
	do   func(context.Context, *result) error
}

// result has the results of any call.
type result struct {
	err        error
	caughtUp   bool
	loss       link.LossKind
	ends       []int64
	groupsIdle bool
	view       fsm.PeerView

	hasModifiedRow, hasTimedOut bool
}

func (c *cluster) call(text string, do func(context.Context, *result) error) call {
	return call{c.env, c.id + ": " + text, do}
}

// invoke is the only method that other goroutines than the test's may call.
func (c call) invoke(ctx context.Context) result {
	var r result
	began := time.Now()
	r.err = c.do(ctx, &r)
	r.caughtUp = r.caughtUp && r.err == nil
	r.hasTimedOut = r.err != nil && time.Since(began) >= c.env.timeout
	return r
}

// record notes a result as a step, and checks what is demanded of every call.
func (c call) record(r result) result {
	c.env.note("%s returns %v", c.text, r)
	if r.hasModifiedRow {
		c.env.fail(repeats, "%s has modified t.State.StopOffsets", c.text)
	}
	return r
}

func (c call) once() result {
	ctx, cancel := context.WithTimeout(c.env.ctx, c.env.timeout)
	defer cancel()
	return c.record(c.invoke(ctx))
}

// must makes a call that can't be repeated, and demands its success.
func (c call) must(demandedBy clause) {
	if r := c.once(); r.err != nil {
		c.env.hasTimedOut = r.hasTimedOut
		c.env.fail(demandedBy, "%s returns %v, want nil", c.text, r)
	}
}

// succeed repeats the call until it returns no error.
func (c call) succeed(demandedBy clause) (r result) {
	c.env.await(demandedBy, func() error {
		r = c.once()
		if r.err != nil {
			return fmt.Errorf("%s returns %v", c.text, r)
		}
		return nil
	})
	return r
}

func (c call) expectError(demandedBy clause, why string) {
	if c.once().err == nil {
		c.env.fail(demandedBy, "%s returns no error, although %s", c.text, why)
	}
}

// running is a call in the background.
type running struct {
	call   call
	cancel context.CancelFunc
	done   chan struct{}
	result result
}

func (c call) start() *running {
	c.env.note("%s begins", c.text)
	ctx, cancel := context.WithTimeout(c.env.ctx, c.env.timeout)
	r := &running{call: c, cancel: cancel, done: make(chan struct{})}
	started := make(chan struct{})
	c.env.background.Go(func() {
		defer close(r.done)
		defer cancel()
		close(started)
		r.result = c.invoke(ctx)
	})
	<-started
	return r
}

func (r *running) endsWithin(limit time.Duration) bool {
	select {
	case <-r.done:
		return true
	case <-time.After(limit):
		return false
	}
}

func (r *running) wait() result {
	<-r.done
	return r.call.record(r.result)
}

// hasFailed reports whether the error is that of [work.Failed], with any reason.
func (r result) hasFailed() bool {
	return errors.As(r.err, reflect.New(reflect.TypeOf(work.Failed(""))).Interface())
}

func (r result) String() string {
	text := "nil"
	switch {
	case r.err != nil:
		text = fmt.Sprintf("the error %q", r.err)
	case r.caughtUp:
		text = "caughtUp"
	case r.ends != nil:
		text = fmt.Sprint("the ends ", r.ends)
	case r.view.Answered:
		text = fmt.Sprintf("the status %q", r.view.Topic.Status)
	}
	if r.loss != "" {
		text += fmt.Sprintf(" and the loss %q", r.loss)
	}
	return text
}
