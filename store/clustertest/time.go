package clustertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// stepTime is the virtual time of one step: the default of availability.check.ms, so
// that each step probes each link once.
const stepTime = time.Minute

// Actor is the actor, for an Authorizer, of requests by the world itself.
const Actor = "clustertest"

// maxSteps is the greatest number of steps in Settle, far more than any procedure needs.
const maxSteps = 200

// Pace determines when time passes in a world without a call of [World.Step], [World.Advance] or
// [World.Settle]. So a program under test can wait for something, and needs no goroutine that calls
// them. With the zero Pace, time passes only by these calls.
type Pace struct {
	_ struct{}

	// Clock drives the world's time: before each request of a client, and each method that reads or changes
	// the world, it does everything that is due by then; before a method, only if that is a second or more. Within
	// testing/synctest, use time.Now. A world without links and topics starts at the clock's time. Steps move the world
	// ahead of it. New records and [World.Now] follow the clock exactly.
	//
	// Your callbacks, such as [Fault].Do or those of [ClusterOptions], may call the world in the middle of its
	// work. So in a world with callbacks, a method does not wait for work that is under way, even in another goroutine.
	Clock func() time.Time
	// Reads is the number of reads by clients after which the world makes a step. The last of them
	// is answered after the step. 0 means never.
	Reads int
	// AtOnce lets the world settle after each change by a client, before the client gets the answer.
	AtOnce bool
	// Odds is the probability with which a cluster does its duties for a mirror topic in
	// one step, so that some states last longer than others; 0 means always.
	Odds float64
	// Sleep is called if a fault delays a request of a client. It waits, and returns an error if the
	// context is done before. A server needs it if its clients have timeouts. If it is nil, only the
	// world's time passes, and the request has no delay in real time.
	Sleep func(context.Context, time.Duration) error
}

// SetPace sets when time passes by itself.
func (w *World) SetPace(p Pace) error {
	if !isProbability(p.Odds) || p.Reads < 0 {
		return fmt.Errorf("clustertest: SetPace: Reads is %d, want at least 0; Odds is %v, want 0 to 1", p.Reads, p.Odds)
	}
	w.catchUp()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now = w.presentTime() // records may have that time already
	if p.Clock != nil {
		at := p.Clock()
		if !slices.ContainsFunc(w.order, func(n *node) bool { return len(n.halves)+len(n.topics) > 0 }) {
			w.now = at.UTC()
		}
		w.ahead = w.now.Sub(at)
	}
	w.pace = p
	w.hasClock.Store(p.Clock != nil)
	w.reads = 0
	return nil
}

// Now returns the virtual time. Each step is a minute.
func (w *World) Now() time.Time {
	w.catchUp()
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.presentTime()
}

// reachedTime returns the time up to which the world has done its work.
func (w *World) reachedTime() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.now
}

// passTimeBefore lets time pass according to the pace, before a client gets its answer.
func (w *World) passTimeBefore(ctx context.Context, read bool) error {
	stepIsDue := read && w.countRead()
	if w.behindClock() > 0 {
		if err := w.waitAndFollowClock(ctx); err != nil {
			return err
		}
	}
	if !stepIsDue {
		return nil
	}
	_, err := w.Step(ctx)
	return err
}

// countRead counts a client's read, and reports whether a step is due.
func (w *World) countRead() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reads++
	return w.pace.Reads > 0 && w.reads%w.pace.Reads == 0
}

// passTimeAfter lets time pass according to the pace, after a change.
func (w *World) passTimeAfter(ctx context.Context) {
	w.mu.Lock()
	atOnce := w.pace.AtOnce
	w.mu.Unlock()
	if atOnce {
		// Ignore the error: the client's change was made, even if the world does not settle.
		_, _ = w.Settle(ctx)
	}
}

// stepKey is the context key of the running step.
type stepKey struct{}

// stepOf returns the step to which a call belongs, nil if there is none.
func stepOf(ctx context.Context) *stepper {
	s, _ := ctx.Value(stepKey{}).(*stepper)
	return s
}

// Step lets a minute pass: each link is probed, mirror topics that are missing are
// created, each task and each duty is done once, and deadlines are enforced, cluster by cluster
// in the order of their ids. It returns the actions that changed something. A failure because
// of the network or a fault is not an error.
func (w *World) Step(ctx context.Context) ([]Action, error) { return w.Advance(ctx, stepTime) }

// Advance lets this time pass, in steps of at most a minute. With 0, the world does everything that
// is due now. A task or probe runs when its own period is over (availability.check.ms,
// consumer.offset.sync.ms and so on).
func (w *World) Advance(ctx context.Context, d time.Duration) ([]Action, error) {
	if stepOf(ctx) != nil {
		return nil, errors.New("clustertest: Advance, Step and Settle can't be called inside a step")
	}
	if d < 0 {
		return nil, fmt.Errorf("clustertest: time can't pass by %v", d)
	}

	if err := w.stopTime(ctx); err != nil {
		return nil, err
	}
	defer w.stepping.Unlock()
	if err := w.followClock(ctx); err != nil {
		return nil, err
	}
	return w.advance(ctx, d, false)
}

// advance lets time pass. Unless it has passed by the clock, the world moves ahead of the clock. The caller must hold
// w.stepping.
func (w *World) advance(ctx context.Context, d time.Duration, byClock bool) ([]Action, error) {
	var done []Action
	for {
		step := min(d, stepTime)
		d -= step
		actions, err := w.round(ctx, step, byClock)
		if done = append(done, actions...); err != nil || d == 0 {
			return done, err
		}
	}
}

// round lets time pass and then lets each cluster do its work.
func (w *World) round(ctx context.Context, d time.Duration, byClock bool) ([]Action, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s := &stepper{w: w}
	ctx = context.WithValue(store.WithActor(ctx, Actor), stepKey{}, s)
	w.mu.Lock()
	w.now = w.now.Add(d)
	if byClock {
		s.byClock = d
		w.isCatchingUp = true
	} else {
		w.ahead += d
	}
	nodes := w.order // never changed in place
	w.mu.Unlock()
	if err := w.deliver(ctx); err != nil {
		return nil, fmt.Errorf("clustertest: a late request: %w", err)
	}
	for _, n := range nodes {
		if err := s.turn(ctx, n); err != nil {
			return s.done, fmt.Errorf("clustertest: cluster %q: %w", n.id, err)
		}
	}
	s.cleanLogs()
	return s.done, nil
}

// Settle makes steps until nothing changes any more, nothing waits for a deadline, and no temporary
// fault had an effect. It returns the actions, and an error if the state still changes after 200
// steps.
//
// Nothing must change for the longest period of a task, and a step is one minute. So long periods are slow: a
// consumer.offset.sync.ms of 24 days costs about 35 000 steps, and seconds of CPU. For such a link, as package linktest
// draws them, use [World.Until] or a fixed number of steps.
func (w *World) Settle(ctx context.Context) ([]Action, error) {
	var done []Action
	var quiet time.Duration
	certain := false          // in the last steps, random actions always happen
	defer w.setCertain(false) // also if a callback panics
	for busy := 0; busy < maxSteps; {
		w.setCertain(certain)
		actions, err := w.Step(ctx)
		w.setCertain(false)
		if done = append(done, actions...); err != nil {
			return done, err
		}
		rests, patience, chance := w.atRest()
		switch quiet += stepTime; {
		case len(actions) > 0 || !rests:
			quiet, certain = 0, false
			busy++
		case quiet < patience:
		case certain || !chance:
			return done, nil
		default:
			certain = true
		}
	}
	return done, fmt.Errorf("clustertest: Settle: the clusters still change after %d steps", maxSteps)
}

// setCertain sets whether random actions always happen.
func (w *World) setCertain(toChance bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.certain = toChance
}

// atRest reports whether nothing waits for a deadline or for the end of a fault. patience is how long
// nothing must change until the world counts as settled; chance is set if some actions are random.
func (w *World) atRest() (rests bool, patience time.Duration, chance bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	rests, chance = !w.faultMet, w.pace.Odds > 0
	w.faultMet = false
	for _, n := range w.order {
		rests = rests && (n.down || n.due.IsZero())
		for _, l := range n.asleep {
			rests = rests && l.effect.hang
		}
		for _, h := range n.halves {
			patience = max(patience, h.longestPeriod())
		}
	}
	for _, l := range w.lateRequests {
		rests = rests && l.effect.hang
	}
	for _, f := range w.faults {
		chance = chance || f.Chance > 0
	}
	for _, b := range w.blocked {
		rests = rests && (b.hang || b.isOver(b.since, w.now))
	}
	return rests, patience, chance
}

// Until makes steps until a condition is true; it checks the condition before each step. It returns
// an error if the condition is still false after 200 steps.
func (w *World) Until(ctx context.Context, holds func() bool) error {
	w.catchUp()
	for range maxSteps {
		if holds() {
			return nil
		}
		if _, err := w.Step(ctx); err != nil {
			return err
		}
	}
	return fmt.Errorf("clustertest: Until: the condition is still false after %d steps", maxSteps)
}

// Eventually makes steps until the API shows this status for a mirror topic. If that does not happen,
// the error has the actual status and the reason.
func (w *World) Eventually(ctx context.Context, cluster, topic string, want link.MirrorStatus) error {
	n, err := w.node(cluster)
	if err != nil {
		return err
	}
	if !want.Known() {
		return fmt.Errorf("clustertest: unknown mirror status %q; want one of %v", want, link.MirrorStatuses())
	}
	var m store.Mirror
	var missing error
	err = w.Until(ctx, func() bool {
		m, missing = n.store.FindMirror(context.WithValue(ctx, noFaultKey{}, true), topic)
		return missing == nil && m.Status == want
	})
	switch {
	case err == nil:
		return nil
	case missing != nil:
		return fmt.Errorf("clustertest: topic %q on cluster %q is not %s: %w", topic, cluster, want, missing)
	}
	return fmt.Errorf("clustertest: topic %q on cluster %q is %s, not %s%s", topic, cluster, m.Status, want, w.waitReason(cluster, &m))
}

// waitReason returns the reason why a mirror topic waits or has failed, if known.
func (w *World) waitReason(cluster string, m *store.Mirror) string {
	if code := cmp.Or(string(m.State.Error), string(m.State.Transition)); code != "" {
		return ": " + code
	}
	if m.Status != m.State.Status {
		return fmt.Sprintf(": its own status is %s; the link's state hides it", m.State.Status)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for now := range w.blocked {
		if now.cluster == cluster && now.topic == m.Topic {
			return ": blocked by a fault"
		}
	}
	return ""
}
