package host

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

// calls has the calls of the server's code that are under way for one topic, so that one that hangs can be named without
// the topic's lock. The zero value is ready.
type calls struct {
	mu    sync.Mutex
	first *call
}

// purpose says who waits for a call.
type purpose uint8

const (
	forDuties       purpose = iota // the call has the topic's lock, or a duty makes it
	forTopic                       // [Copier.Topic]
	forDescriptions                // Describe of [ownSource]
	forReads                       // Read of [ownSource]
)

// callKey is the same for a call and its repetitions.
type callKey struct {
	name    string
	purpose purpose
	// reads is 1 plus the partition that another cluster reads by the call, or 0.
	reads int32
}

type call struct {
	callKey
	// since is when the call began, or an earlier one with its key that was given up.
	since time.Time
	// givenUp is when a slow call has failed because its context was done. It then counts for [condition.HangLasts].
	givenUp time.Time
	next    *call
}

func (c *call) isForgotten(now time.Time) bool {
	return !c.givenUp.IsZero() && now.Sub(c.givenUp) >= condition.HangLasts
}

// slowAfter is how long a call may last before it counts as slow.
const slowAfter = time.Second

var errStillRunning = errors.New("an earlier call has not returned")

// do makes a call for which the topic's duties may wait.
func (all *calls) do(ctx context.Context, name string, f func() error) error {
	return all.doAs(ctx, callKey{name: name}, f)
}

// doAs makes a call. No lock limits the calls that are not forDuties, so these return errStillRunning instead while one
// with the same key is slow.
func (all *calls) doAs(ctx context.Context, key callKey, f func() error) (err error) {
	c := all.begin(key)
	if c == nil {
		return errStillRunning
	}
	defer func() { all.end(c, err != nil && ctx.Err() != nil) }()
	return f()
}

func (all *calls) begin(key callKey) *call {
	all.mu.Lock()
	defer all.mu.Unlock()

	now := time.Now()
	begun := &call{callKey: key, since: now}
	for c := all.first; c != nil; c = c.next {
		switch {
		case c.callKey != key, c.isForgotten(now):
		case !c.givenUp.IsZero():
			begun.since = c.since
		case key.purpose != forDuties && now.Sub(c.since) >= slowAfter:
			return nil
		}
	}

	all.remove(func(c *call) bool { return c.isForgotten(now) || c.callKey == key && !c.givenUp.IsZero() })
	begun.next, all.first = all.first, begun
	return begun
}

func (all *calls) end(ended *call, isGivenUp bool) {
	all.mu.Lock()
	defer all.mu.Unlock()

	if isGivenUp {
		ended.givenUp = time.Now()
	}
	if !isGivenUp || ended.givenUp.Sub(ended.since) < slowAfter {
		all.remove(func(c *call) bool { return c == ended })
	}
}

// remove needs all.mu.
func (all *calls) remove(selects func(*call) bool) {
	for at := &all.first; *at != nil; {
		if selects(*at) {
			*at = (*at).next
		} else {
			at = &(*at).next
		}
	}
}

func (all *calls) isEmpty() bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.first == nil
}

// oldest returns the oldest call with one of the purposes, or the zero value.
func (all *calls) oldest(purposes ...purpose) (oldest condition.Call) {
	all.mu.Lock()
	defer all.mu.Unlock()

	now := time.Now()
	all.remove(func(c *call) bool { return c.isForgotten(now) })
	for c := all.first; c != nil; c = c.next {
		if slices.Contains(purposes, c.purpose) {
			oldest = older(oldest, condition.Call{Name: c.name, Since: c.since})
		}
	}
	return oldest
}

// blockedAfter is how long a call of this cluster may last before the work that topics share goes on without its topic.
const blockedAfter = 4 * time.Second

// block reports whether a call of this cluster has lasted blockedAfter. One that was given up counts only for half as long
// as it is remembered, so that its repetition keeps its age.
func (all *calls) block() bool {
	all.mu.Lock()
	defer all.mu.Unlock()

	now := time.Now()
	for c := all.first; c != nil; c = c.next {
		isOwn := c.purpose == forDuties || c.purpose == forTopic
		if isOwn && now.Sub(c.since) >= blockedAfter && !c.isForgotten(now.Add(condition.HangLasts/2)) {
			return true
		}
	}
	return false
}

// older returns the call that began first, and a if both began together. A zero time means no call.
func older(a, b condition.Call) condition.Call {
	if !b.Since.IsZero() && (a.Since.IsZero() || b.Since.Before(a.Since)) {
		return b
	}
	return a
}

func hasLasted(c condition.Call, d time.Duration) bool {
	return c.Name != "" && time.Since(c.Since) >= d
}

// oldestCall is [calls.oldest] for a topic, with the id of this cluster.
func (c *Copier) oldestCall(topic string, purposes ...purpose) condition.Call {
	t := c.topics.use(topic)
	defer c.topics.release(t)

	oldest := t.calls.oldest(purposes...)
	if cluster := c.cluster.Load(); cluster != nil {
		oldest.Cluster, _ = cluster.ClusterID(context.Background()) // it fails only for its context
	}
	return oldest
}

// callFor is [calls.doAs] for a call with a result.
func callFor[T any](ctx context.Context, all *calls, key callKey, f func() (T, error)) (result T, err error) {
	err = all.doAs(ctx, key, func() (err error) {
		result, err = f()
		return err
	})
	return result, err
}

func (k callKey) named(name string) callKey {
	k.name = name
	return k
}
