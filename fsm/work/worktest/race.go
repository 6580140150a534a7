package worktest

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxPoints limits the points of the network at which one call is held or dropped.
	maxPoints = 32
	// delays is how often a race is played with a delay, for the windows between local steps.
	delays = 10
	// maxLooks limits the looks at its context after which a call is cancelled.
	maxLooks = 400
)

// race is a call, and what happens while it runs. verify must accept every order of the two.
type race struct {
	call      call
	meanwhile func()
	verify    func(result)
}

// grace is how long the kit keeps up a fault for which a right server may be waiting. It grows with the time that the
// server's calls usually take. If it is too short, a check can only miss something.
func (e *env) grace() time.Duration {
	var usual time.Duration
	if n := len(e.saveTimes); n > 0 {
		usual = slices.Sorted(slices.Values(e.saveTimes))[n/2]
	}
	return min(100*time.Millisecond+100*usual, e.timeout/16)
}

// interleave plays a new race for each point of the network that its call passes, and then some with delays.
func (e *env) interleave(newRace func() race) {
	var took time.Duration
	for point, wasHeld := 1, true; wasHeld && point <= maxPoints; point++ {
		took, wasHeld = e.playHeld(newRace(), point)
	}

	for i := range time.Duration(delays) {
		r := newRace()
		running := r.call.start()
		running.endsWithin(took * i / delays)
		r.meanwhile()
		r.verify(running.wait())
	}
}

// playHeld holds the call at a point of the network. It returns how long the call took to get there, or to end.
func (e *env) playHeld(r race, point int) (took time.Duration, wasHeld bool) {
	reached := make(chan struct{})
	hold, release := context.WithCancel(e.ctx)
	defer release()
	e.network.setFault(func(ctx context.Context, at int) error {
		if at != point {
			return nil
		}
		close(reached)
		select {
		case <-hold.Done():
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})

	began := time.Now()
	running := r.call.start()
	select {
	case <-reached:
		wasHeld = true
		e.note("the network holds its packet %d, counting requests and answers", point)
	case <-running.done:
	}
	took = time.Since(began)
	e.network.setFault(nil)

	timer := time.AfterFunc(e.grace(), release)
	defer timer.Stop()
	r.meanwhile()
	release()
	r.verify(running.wait())
	return took, wasHeld
}

// interruption makes a call, and perhaps lets it fail on its way.
type interruption func(call) result

// dropEach plays a case twice for each point of the network that its call passes: with a drop at that point, and with
// an outage from that point on. The outage ends after a while, because a transport may retry.
func (e *env) dropEach(play func(interruption)) {
	for first, wasHit := 1, true; wasHit && first <= maxPoints; first++ {
		for _, last := range []int{first, math.MaxInt} {
			play(func(c call) result {
				e.note("the network drops packet %d, counting requests and answers; later ones: %v",
					first, last > first)
				end := time.Now().Add(e.grace())
				e.network.setFault(func(_ context.Context, at int) error {
					if at == first || first < at && at <= last && time.Now().Before(end) {
						return errDropped
					}
					return nil
				})
				defer e.network.setFault(nil)

				r := c.once()
				wasHit = e.network.passedPoints() >= first
				return r
			})
		}
	}
}

// cancelEach plays a case again and again, and cancels its call later each time. A client of a database looks at the
// context before each statement, so this stands for a crash between two of them.
func (e *env) cancelEach(play func(interruption)) {
	var took time.Duration
	for looks, wasHit := int64(1), true; wasHit && looks <= maxLooks; looks += 1 + looks/12 {
		play(func(c call) result {
			e.note("the next call is cancelled at look %d at its context", looks)
			ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
			defer cancel()

			counting := &countingContext{Context: ctx, cancel: cancel}
			counting.looksLeft.Store(looks)
			began := time.Now()
			r := c.record(c.invoke(counting))
			took = time.Since(began)
			wasHit = ctx.Err() != nil
			return r
		})
	}

	// The looks at a context that the server has derived, as for a timeout, can't be counted.
	const moments = 2 * delays
	for i := range time.Duration(moments) {
		play(func(c call) result {
			running := c.start()
			if !running.endsWithin(took * i / moments) {
				e.note("the call is cancelled")
				running.cancel()
			}
			return running.wait()
		})
	}
}

// countingContext cancels itself after a number of calls of Done and Err.
type countingContext struct {
	context.Context
	cancel    context.CancelFunc
	looksLeft atomic.Int64
}

func (c *countingContext) Done() <-chan struct{} {
	c.look()
	return c.Context.Done()
}

func (c *countingContext) Err() error {
	c.look()
	return c.Context.Err()
}

func (c *countingContext) look() {
	if c.looksLeft.Add(-1) == 0 {
		c.cancel()
	}
}

// outage is a fault for whose end a call may wait. end may be called several times.
type outage struct{ end func() }

// beginOutage calls Cluster.SetLagging or Cluster.SetOffline.
func (t *topic) beginOutage(state string, set func(context.Context, string, int, bool) error, partition int) outage {
	change := func(isOn bool) {
		t.env.note("%s: partition %d of %s is %s: %v", t.id, partition, t.name, state, isOn)
		query(t.env, adapter, "Set"+state, func(ctx context.Context) (struct{}, error) {
			return struct{}{}, set(ctx, t.name, partition, isOn)
		})
	}
	change(true)

	var once sync.Once
	return outage{end: func() { once.Do(func() { change(false) }) }}
}

// try makes a call during the outage. If the call waits, try cancels it. If it still waits, try ends the outage.
func (o outage) try(c call) result {
	grace := c.env.grace()
	running := c.start()
	if !running.endsWithin(grace) {
		running.cancel()
	}
	if !running.endsWithin(grace) {
		o.end()
	}
	return running.wait()
}

// briefly makes a call that can't succeed, and cancels it if it waits.
func (c call) briefly() result { return outage{end: func() {}}.try(c) }

// disconnected makes a call while the network drops every request. The call may have been answered only if it has
// outlasted the outage.
func (e *env) disconnected(c call) (r result, mayBeAnswered bool) {
	e.note("the network drops every request of the next call")
	e.network.setFault(func(context.Context, int) error { return errDropped })
	defer e.network.setFault(nil)

	r = outage{end: func() {
		mayBeAnswered = true
		e.network.setFault(nil)
	}}.try(c)
	return r, mayBeAnswered
}
