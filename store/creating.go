package store

import (
	"cmp"
	"context"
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
//   - Before the commit, FindMirror interrupts the attempt. The next one asks Topics again, which waits
//     for the host's lock, and so finds the producer's topic.
//   - During the commit, FindMirror waits for its end, and finds the mirror.
//
// FindMirror can't wait for every attempt, because its caller has the lock that Topics needs.

const (
	// maxInterruptions is how often a creation begins again. After that, FindMirror waits for the
	// whole attempt, so that a caller who polls can't prevent the creation.
	maxInterruptions = 3
	// creationPatience is how long the calls of FindMirror wait for one attempt, all together.
	creationPatience = 2 * time.Second
)

// creations are the attempts to create mirror topics that are under way. The zero value is ready.
type creations struct {
	count   atomic.Int64 // saves producers the lock
	mu      sync.Mutex
	byTopic map[string][]*creation
}

// creation is one attempt to create a mirror topic. The lock of creations guards its fields
// until it has ended.
type creation struct {
	topic string
	// A protected attempt can't be interrupted.
	protected, interrupted bool
	waitUntil              time.Time // zero until a call waits
	ended                  chan struct{}
}

// begin announces an attempt. The caller must end it.
func (cs *creations) begin(topic string, protected bool) *creation {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	if cs.byTopic == nil {
		cs.byTopic = map[string][]*creation{}
	}
	cr := &creation{topic: topic, protected: protected, ended: make(chan struct{})}
	cs.byTopic[topic] = append(cs.byTopic[topic], cr)
	cs.count.Add(1)
	return cr
}

// protect prepares the commit of an attempt. It returns a conflict if that was interrupted.
func (cs *creations) protect(cr *creation) error {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	if cr.interrupted {
		return fmt.Errorf("%w: a producer may have created topic %q meanwhile", kv.ErrConflict, cr.topic)
	}
	cr.protected = true
	return nil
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
	close(cr.ended)
}

// settle returns nil when each attempt for a topic that has begun is over or interrupted.
func (cs *creations) settle(ctx context.Context, topic string) error {
	if cs.count.Load() == 0 {
		return nil
	}
	for _, cr := range cs.interrupt(topic) {
		if err := cr.await(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (cr *creation) await(ctx context.Context) error {
	patient, cancel := context.WithDeadline(ctx, cr.waitUntil)
	defer cancel()

	select {
	case <-cr.ended:
		return nil
	case <-patient.Done():
		return cmp.Or(ctx.Err(), fmt.Errorf("%w: topic %q is becoming a mirror topic", ErrNotYet, escapeInvisible(cr.topic)))
	}
}

// interrupt interrupts the attempts for a topic, and returns those that are protected.
func (cs *creations) interrupt(topic string) (protected []*creation) {
	cs.mu.Lock()
	defer cs.mu.Unlock()

	for _, cr := range cs.byTopic[topic] {
		if !cr.protected {
			cr.interrupted = true
			continue
		}
		if cr.waitUntil.IsZero() {
			cr.waitUntil = ticks().Add(creationPatience)
		}
		protected = append(protected, cr)
	}
	return protected
}
