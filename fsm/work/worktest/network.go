package worktest

import (
	"context"
	"errors"
	"sync"
)

var errDropped = errors.New("worktest: the call to the other cluster was dropped")

// network carries the calls between the clusters. Each call passes two points: one before its request, and one after
// its answer.
type network struct {
	mu     sync.Mutex
	points int
	fault  fault
}

// fault is called at each point, with the point's number from 1. It may wait, and its error ends the call.
type fault func(ctx context.Context, point int) error

// call is the user's [Network].
func (n *network) call(ctx context.Context, roundTrip func() error) error {
	if err := n.pass(ctx); err != nil {
		return err
	}
	answerErr := roundTrip()
	if err := n.pass(ctx); err != nil {
		return err
	}
	return answerErr
}

func (n *network) pass(ctx context.Context) error {
	n.mu.Lock()
	n.points++
	point, fault := n.points, n.fault
	n.mu.Unlock()

	if fault == nil {
		return nil
	}
	return fault(ctx, point)
}

// setFault replaces the fault, which may be nil, and counts the points anew.
func (n *network) setFault(f fault) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.fault = f
	n.points = 0
}

func (n *network) passedPoints() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.points
}
