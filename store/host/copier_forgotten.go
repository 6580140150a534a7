package host

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

// forgottenLogs has the copied logs that a [Copier]'s store does not know, because it is empty, or older than their mirror
// topics. They stay read-only until the store has the topic again, or has deleted a link since. The zero value is ready.
type forgottenLogs struct {
	// past is nil until the store was read after the last [Copier.Bind].
	past atomic.Pointer[storePast]
	// since has by topic the time.Time at which its alarm began.
	since sync.Map
}

// storePast is the result of [seam.Store].ReadPast.
type storePast struct {
	hasHadLink bool
	releasedAt int64
}

// releases reports whether the past, which may be nil, explains why no link has a copied log. If the log does not tell
// when its mirror topic began, any link does. So it is for a time in the future, which no deletion could reach.
func (p *storePast) releases(state *topicState) bool {
	switch {
	case p == nil:
		return false
	case state.MirroredAt <= 0, state.MirroredAt > time.Now().UnixMilli():
		return p.hasHadLink
	}
	return p.releasedAt >= state.MirroredAt
}

// whatStore is the [Failure].What of forgotten logs.
const whatStore = "store"

// addTo adds one failure for all forgotten logs, which names the first.
func (f *forgottenLogs) addTo(status *Status) {
	failure, first, count := Failure{What: whatStore, Attempts: 1}, "", 0
	for key, since := range f.since.Range {
		count++
		if topic := key.(string); first == "" || topic < first {
			first, failure.Since = topic, since.(time.Time)
		}
	}
	if count == 0 {
		return
	}

	failure.Err = errForgotten(first)
	if count > 1 {
		failure.Err = fmt.Errorf("%w (%d such topics)", failure.Err, count)
	}
	status.Failures = append(status.Failures, failure)
}

func errForgotten(topic string) error {
	return fmt.Errorf("the log of %q was a mirror topic, but the store has never had a link with it; bring the newest store back, or delete the topic "+
		"and mirror it again; to make all such topics writable instead, create any link with validate_link=false, and delete it", topic)
}

// readPast reads the store's past again.
func (c *Copier) readPast(ctx context.Context) (*storePast, error) {
	hasHadLink, releasedAt, err := seam.Of(c.cluster.Load()).ReadPast(ctx)
	if err != nil {
		return nil, err
	}
	past := &storePast{hasHadLink: hasHadLink, releasedAt: releasedAt}
	c.forgotten.past.Store(past)
	return past, nil
}

// isReleased reports whether clients may write to a copied log. The caller must just have found that no link has it.
func (c *Copier) isReleased(ctx context.Context, state *topicState) (bool, error) {
	if c.forgotten.past.Load().releases(state) {
		return true, nil
	}
	past, err := c.readPast(ctx)
	return past.releases(state), err
}

// checkStoreKnows is for a topic whose [Gate] has admitted a client. It takes that back, and returns an error that matches
// [ErrReadOnly], if the store has forgotten the log.
func (c *Copier) checkStoreKnows(ctx context.Context, t *localTopic, state *topicState) error {
	if !t.gate.isOrdinary() || !state.Copying {
		return nil
	}

	isReleased, err := c.isReleased(ctx, state)
	if isReleased {
		c.forgotten.since.Delete(t.name)
		return nil
	}
	t.gate = Gate{}
	if err != nil {
		return err
	}
	c.forgotten.since.LoadOrStore(t.name, time.Now())
	return fmt.Errorf("%w: %w", ErrReadOnly, errForgotten(t.name))
}

// updateForgotten begins or ends the alarm of one log, and reports whether the store has forgotten it. Unlike
// [Copier.checkStoreKnows], it does not hold the topic's lock while it reads the store.
func (c *Copier) updateForgotten(ctx context.Context, topic string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, condition.ServedHangAfter)
	defer cancel()

	isForgotten, err := catchPanic(ctx, c, func() (bool, error) { return c.isForgotten(ctx, topic) })
	if isForgotten {
		c.forgotten.since.LoadOrStore(topic, time.Now())
	} else if err == nil {
		c.forgotten.since.Delete(topic)
	}
	return isForgotten, err
}

func (c *Copier) isForgotten(ctx context.Context, topic string) (bool, error) {
	t := c.topics.use(topic)
	defer c.topics.release(t)

	info, err := c.awaitTopic(ctx, topic)
	state := t.state.Load()
	isCopy := info.Exists && state != nil && state.Copying
	if !isCopy || c.forgotten.past.Load().releases(state) {
		return false, err
	}

	switch isOrdinary, err := checkWritable(ctx, c.cluster.Load(), topic); {
	case errors.Is(err, ErrReadOnly):
		return false, nil
	case !isOrdinary:
		return false, err
	}
	isReleased, err := c.isReleased(ctx, state)
	return err == nil && !isReleased && c.isKnownToExist(t), err // a deletion of the topic also removes its record
}
