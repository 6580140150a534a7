package store

import (
	"context"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// maxNewFences returns how many fences are being stored at a time: enough for the batches that can be under way.
func maxNewFences(maxBatch int) int {
	const fullBatch = 32
	if maxBatch <= 0 {
		maxBatch = fullBatch
	}
	return 2 * maxFlights * min(maxBatch, fullBatch)
}

// takeTurnToFence reports whether a fence may be stored now. The caller must then release its place in newFences.
func (c *Cluster) takeTurnToFence(ctx context.Context) bool {
	ctx, cancel := withPatience(ctx, pacing.TurnPatience)
	defer cancel()
	return c.newFences.Acquire(ctx) == nil
}

// withPatience limits a wait of a peer's request. It leaves half of the time of ctx for the answer.
func withPatience(ctx context.Context, patience time.Duration) (context.Context, context.CancelFunc) {
	if deadline, limited := ctx.Deadline(); limited {
		patience = min(patience, deadline.Sub(realNow())/2)
	}
	return context.WithTimeout(ctx, patience)
}

// fenceWaiters are the requests of peers that wait for the report of a fence. The view of [hostSeam.Work]
// wakes them, whichever host has reported. The zero value is ready.
type fenceWaiters struct {
	byTopic sync.Map // of workID to *fenceWaiter
}

type fenceWaiter struct {
	attempt  uint32
	reported chan struct{}
}

// add returns a waiter for the fence of a reverse. The caller must call remove.
func (f *fenceWaiters) add(id workID, attempt uint32) (_ *fenceWaiter, remove func()) {
	waiter := &fenceWaiter{attempt: attempt, reported: make(chan struct{})}
	f.byTopic.Store(id, waiter)
	return waiter, func() { f.byTopic.CompareAndDelete(id, waiter) }
}

// notice wakes the waiter of a topic if the new record shows its fence.
func (f *fenceWaiters) notice(id workID, record []byte) {
	found, ok := f.byTopic.Load(id)
	if !ok {
		return
	}

	waiter := found.(*fenceWaiter)
	m, err := decodeMirror(id.topic, record)
	complete := err != nil || m.State.Attempt >= waiter.attempt && !isFencing(&m.State) // the waiter gets the error, too
	if complete && f.byTopic.CompareAndDelete(id, waiter) {
		close(waiter.reported)
	}
}

func isFencing(s *fsm.MirrorState) bool { return s.Status == link.MirrorPendingMirror && s.Unfenced }

// wait reports whether the fence was reported in time.
func (w *fenceWaiter) wait(ctx context.Context) bool {
	ctx, cancel := withPatience(ctx, pacing.FencePatience)
	defer cancel()

	select {
	case <-w.reported:
		return true
	case <-ctx.Done():
		return false
	}
}
