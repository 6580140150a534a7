package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// CreateMirror learns from [Topics] that a topic does not exist, and commits the mirror later. A
// producer that is admitted between the two would create the topic with a record that its source
// doesn't have. So within a process, FindMirror knows of these attempts:
//
//   - Before the commit, FindMirror interrupts the attempt. That asks Topics again, which waits for the
//     host's lock, and so finds the producer's topic.
//   - During the commit, FindMirror waits for its end, and finds the mirror.
//   - An attempt that is interrupted again and again closes the topic and asks Topics for the last time, so
//     that a caller who polls can't prevent the creation. FindMirror waits only briefly for that answer,
//     because its caller may have the lock that Topics needs.

const (
	// maxQuestions is how often an attempt repeats its question to Topics in one way.
	maxQuestions = 3
	// topicsPatience is how long the calls of FindMirror wait for Topics, all together, and
	// commitPatience how long they wait for the commit.
	topicsPatience = 100 * time.Millisecond
	commitPatience = 2 * time.Second
)

// errBecomingMirror is the error of a FindMirror that has waited in vain.
var errBecomingMirror = fmt.Errorf("%w: the topic is becoming a mirror topic", ErrNotYet)

// withinTopics is the key that marks the context of [Topics], which admits no producer.
type withinTopics struct{}

// creations are the attempts to create mirror topics that are under way. The zero value is ready.
type creations struct {
	count   atomic.Int64 // saves producers the lock
	mu      sync.Mutex
	byTopic map[string][]*creation
}

// creation is one attempt to create a mirror topic. The lock of creations guards its fields.
type creation struct {
	topic       string
	interrupted bool
	// asking and committing are the phases in which FindMirror waits, each nil before it begins.
	asking, committing *creationPhase
	// admitted is the number of calls of FindMirror that pass without waiting for Topics.
	admitted int
}

// creationPhase is a part of an attempt for which FindMirror waits.
type creationPhase struct {
	patience  time.Duration
	waitUntil time.Time // zero until a call waits
	ended     chan struct{}
}

// excludeProducers prepares the commit of an attempt: the topic does not exist, and no producer is admitted
// until the attempt ends. It returns a conflict if a producer has created the topic.
func (c *Cluster) excludeProducers(ctx context.Context, cr *creation) error {
	for range maxQuestions {
		if c.creations.beginCommit(cr) {
			return nil
		}
		if err := c.checkNoTopic(ctx, cr.topic); err != nil {
			return err
		}
	}

	c.creations.closeTopic(cr, 0)
	err := c.checkNoTopic(ctx, cr.topic)
	for i := 0; i < maxQuestions && errors.Is(err, errBecomingMirror); i++ {
		// Topics calls FindMirror without its context, and fails if that fails. So if one call is admitted
		// and Topics answers, the call was not that of a producer.
		c.creations.closeTopic(cr, 1)
		err = c.checkNoTopic(ctx, cr.topic)
	}
	if err != nil {
		return err
	}
	c.creations.beginCommit(cr)
	return nil
}

func (c *Cluster) checkNoTopic(ctx context.Context, topic string) error {
	info, err := c.localTopic(ctx, topic)
	if err == nil && info.Exists {
		return fmt.Errorf("%w: a producer has created topic %q meanwhile", kv.ErrConflict, topic)
	}
	return err
}

// begin announces an attempt. The caller must end it.
func (cs *creations) begin(topic string) *creation {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	if cs.byTopic == nil {
		cs.byTopic = map[string][]*creation{}
	}
	cr := &creation{topic: topic}
	cs.byTopic[topic] = append(cs.byTopic[topic], cr)
	cs.count.Add(1)
	return cr
}

// closeTopic ends the interruptions of an attempt: from now on FindMirror waits, except for some calls.
func (cs *creations) closeTopic(cr *creation, admitted int) {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	cr.interrupted = false
	cr.admitted = admitted
	if cr.asking == nil {
		cr.asking = &creationPhase{patience: topicsPatience, ended: make(chan struct{})}
	}
}

// beginCommit makes FindMirror wait for the end of an attempt. If that was interrupted, it only
// clears the interruption, and returns false.
func (cs *creations) beginCommit(cr *creation) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	if cr.interrupted {
		cr.interrupted = false
		return false
	}
	if cr.asking != nil {
		close(cr.asking.ended)
	}
	cr.committing = &creationPhase{patience: commitPatience, ended: make(chan struct{})}
	return true
}

// end ends an attempt, unless it is nil or has ended.
func (cs *creations) end(cr *creation) {
	if cr == nil {
		return
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()

	attempts := cs.byTopic[cr.topic]
	i := slices.Index(attempts, cr)
	if i < 0 {
		return
	}
	cs.byTopic[cr.topic] = slices.Delete(attempts, i, i+1)
	if len(attempts) == 1 {
		delete(cs.byTopic, cr.topic)
	}
	cs.count.Add(-1)
	if phase := cmp.Or(cr.committing, cr.asking); phase != nil {
		close(phase.ended)
	}
}

// settle returns nil when each attempt for a topic that has begun is over or interrupted.
func (cs *creations) settle(ctx context.Context, topic string) error {
	if cs.count.Load() == 0 || ctx.Value(withinTopics{}) != nil {
		return nil
	}

	// The attempts that begin later find the caller's topic, because Topics waits for its lock.
	for _, cr := range cs.attempts(topic) {
		asking := cs.interrupt(cr)
		if err := asking.await(ctx); err != nil {
			return err
		}
		if err := cs.commitOf(cr).await(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (cs *creations) attempts(topic string) []*creation {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	return slices.Clone(cs.byTopic[topic])
}

// interrupt interrupts an attempt. If that has closed the topic, it returns the phase to wait for instead.
func (cs *creations) interrupt(cr *creation) *creationPhase {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	switch {
	case cr.committing != nil:
	case cr.asking == nil:
		cr.interrupted = true
	case cr.admitted > 0:
		cr.admitted--
	default:
		return cr.asking.startWaiting()
	}
	return nil
}

// commitOf returns the commit of an attempt, nil if it has not begun.
func (cs *creations) commitOf(cr *creation) *creationPhase {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	if cr.committing == nil {
		return nil
	}
	return cr.committing.startWaiting()
}

// startWaiting sets the deadline of the phase, unless an earlier call has. The caller has the lock of creations.
func (p *creationPhase) startWaiting() *creationPhase {
	if p.waitUntil.IsZero() {
		p.waitUntil = realNow().Add(p.patience)
	}
	return p
}

// await waits for the end of the phase, which may be nil.
func (p *creationPhase) await(ctx context.Context) error {
	if p == nil {
		return nil
	}
	patient, cancel := context.WithDeadline(ctx, p.waitUntil)
	defer cancel()

	select {
	case <-p.ended:
		return nil
	case <-patient.Done():
		return cmp.Or(ctx.Err(), errBecomingMirror)
	}
}
