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
	mu sync.Mutex
	// first begins a list. The calls that were given up come first, so that a producer's write visits no running call.
	first *call
}

// purpose says who waits for a call.
type purpose uint8

const (
	forDuties       purpose = iota // the call has the topic's lock, or a duty makes it
	forTopic                       // [Copier.Topic]
	forDescriptions                // Describe of [ownSource]
	forReads                       // Read of [ownSource]
	forSpans                       // a whole [ownSource.readSpan], which makes up to three calls of the log
)

// callKey is the same for a call and its repetitions.
type callKey struct {
	name    string
	purpose purpose
	// reads is 1 plus the partition that another cluster reads by the call, or 0. from is the offset of that read: old
	// records may be on a slower storage than new ones.
	reads int32
	from  int64
}

func (k callKey) named(name string) callKey {
	k.name = name
	return k
}

type call struct {
	callKey
	// since is when the call began, or an earlier one with its key that was given up.
	since time.Time
	// givenUp is when a slow call has failed because its context was done. It then counts for [condition.HangLasts].
	givenUp time.Time
	// next is the next call of the list, and at the pointer of the list to this one.
	next *call
	at   **call
}

func (c *call) insert(at **call) {
	c.next, c.at = *at, at
	if c.next != nil {
		c.next.at = &c.next
	}
	*at = c
}

// remove leaves c.next, so that a loop over the list can go on.
func (c *call) remove() {
	*c.at = c.next
	if c.next != nil {
		c.next.at = c.at
	}
}

func (c *call) isForgotten(now time.Time) bool {
	return !c.givenUp.IsZero() && now.Sub(c.givenUp) >= condition.HangLasts
}

// slowAfter is how long a call may last before it counts as slow.
const slowAfter = time.Second

var errStillRunning = errors.New("an earlier call has not returned")

// do makes a call for which the topic's duties may wait.
func (all *calls) do(ctx context.Context, name string, f func() error) error {
	_, err := callFor(ctx, all, callKey{name: name}, func() (none struct{}, _ error) { return none, f() })
	return err
}

// callFor makes a call with a result. No lock limits the calls that are not forDuties, so these return errStillRunning
// instead while one with the same key is slow.
func callFor[T any](ctx context.Context, all *calls, key callKey, f func() (T, error)) (zero T, err error) {
	c := all.begin(key)
	if c == nil {
		return zero, errStillRunning
	}
	defer func() { all.end(c, err != nil && ctx.Err() != nil) }()
	return f()
}

func (all *calls) begin(key callKey) *call {
	all.mu.Lock()
	defer all.mu.Unlock()

	now := time.Now()
	for c := all.first; c != nil && key.purpose != forDuties; c = c.next {
		if c.callKey == key && c.givenUp.IsZero() && now.Sub(c.since) >= slowAfter {
			return nil
		}
	}

	begun, at := &call{callKey: key, since: now}, &all.first
	for c := all.first; c != nil && !c.givenUp.IsZero(); c = c.next {
		switch {
		case c.isForgotten(now):
			c.remove()
		case c.callKey == key:
			begun.since = c.since
			c.remove()
		default:
			at = &c.next
		}
	}
	begun.insert(at)
	return begun
}

func (all *calls) end(ended *call, isGivenUp bool) {
	all.mu.Lock()
	defer all.mu.Unlock()

	ended.remove()
	if isGivenUp && time.Since(ended.since) >= slowAfter {
		ended.givenUp = time.Now()
		ended.insert(&all.first)
	}
}

func (all *calls) isEmpty() bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.first == nil
}

// oldest returns the oldest selected call, or the zero value.
func (all *calls) oldest(selects func(*call) bool) (oldest condition.Call) {
	all.mu.Lock()
	defer all.mu.Unlock()

	now := time.Now()
	for c := all.first; c != nil; c = c.next {
		if c.isForgotten(now) {
			c.remove()
		} else if selects(c) {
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
	soon := time.Now().Add(condition.HangLasts / 2)
	counts := func(c *call) bool { return (c.purpose == forDuties || c.purpose == forTopic) && !c.isForgotten(soon) }
	return hasLasted(all.oldest(counts), blockedAfter)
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

// oldestCall returns the topic's oldest call with one of the purposes.
func (c *Copier) oldestCall(topic string, purposes ...purpose) condition.Call {
	return c.oldestCallOf(topic, func(c *call) bool { return slices.Contains(purposes, c.purpose) })
}

// oldestCallOf is [calls.oldest] for a topic, with the id of this cluster.
func (c *Copier) oldestCallOf(topic string, selects func(*call) bool) condition.Call {
	t := c.topics.use(topic)
	defer c.topics.release(t)

	oldest := t.calls.oldest(selects)
	if cluster := c.cluster.Load(); cluster != nil {
		oldest.Cluster, _ = cluster.ClusterID(context.Background()) // it fails only for its context
	}
	return oldest
}
