package hosttest

import (
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

const textEarlyFence = "the fence is reported early: east accepts a record after Fence has returned"

func checkFence(ctx context.Context, p *pair) error {
	east, west := p.east, p.west
	err := inOrder(ctx,
		p.mirror,
		west.pause,
		west.skipFetch, // it might wait for the producer that is held back, and the reversal for it
		west.request(link.Resume),
	)
	if err != nil {
		return err
	}

	accepted, err := p.reverseDuringProduce(ctx, "c")
	if err != nil {
		return err
	}
	want := []string{"a", "b"}
	if accepted {
		want = append(want, "c")
	}

	return inOrder(ctx,
		west.becomes(link.MirrorStopped),
		west.has("the reversal does not keep the acknowledged records", want...),
		east.becomes(link.MirrorActive),
		west.produce("d"),
		east.gets("the former source does not become a copy of the other topic", append(want, "d")...),
		p.checkSharedWrites,
	)
}

// reverseDuringProduce begins a reversal while the server of east learns nothing from the store, and returns
// when Fence has. A server that asks the store for each record then has a producer that got the answer
// "writable" before the fence. A server that watches the store does not know the fence.
func (p *pair) reverseDuringProduce(ctx context.Context, record string) (accepted bool, err error) {
	east := p.east
	ctx, cancel := context.WithTimeout(ctx, p.Timeout+4*p.Quiet)
	defer cancel()

	unpin, err := east.pin(ctx)
	if err != nil {
		return false, err
	}
	defer unpin()
	late := east.late.beginDelay()
	defer late.end()

	before := east.startProduce(ctx, record)
	select {
	case <-late.readHeld:
	case <-before.done:
	case <-ctx.Done():
		return false, errors.New("east neither accepts a record nor reads the store")
	}

	if err := p.west.request(link.ReverseAndStart)(ctx); err != nil {
		return false, err
	}
	if !happens(ctx.Done(), east.plane.fenceCalled) {
		return false, errors.New("the reversal does not reach the fence")
	}

	// Fence may return now only if the server rejects both records without news from the store.
	if happens(time.After(p.Quiet), east.plane.fenceReturned) {
		after := east.startProduce(ctx, "rejected")
		heldBack := !happens(time.After(p.Quiet), before.done)
		happens(time.After(p.Quiet), after.done)
		late.end()
		if after.accepted(ctx) || heldBack && before.accepted(ctx) {
			return false, errors.New(textEarlyFence)
		}
	}

	late.end()
	if !happens(ctx.Done(), east.plane.fenceReturned) {
		return false, errors.Join(errors.New("no call of Fence succeeds"), east.host.Monitor().Status().Err())
	}
	return before.accepted(ctx), east.rejectsProducers(textEarlyFence)(ctx)
}

// happens reports whether event is closed before the limit.
func happens[T any](limit <-chan T, event <-chan struct{}) bool {
	select {
	case <-event:
	case <-limit:
	}

	select { // on a busy machine, both may be ready
	case <-event:
		return true
	default:
		return false
	}
}

// producer is a call of Produce in the background.
type producer struct {
	done chan struct{}
	err  error
}

func (t *topic) startProduce(ctx context.Context, record string) *producer {
	p := &producer{done: make(chan struct{})}
	go func() {
		defer close(p.done)
		p.err = t.append(ctx, 0, t.spell(record))
	}()
	return p
}

func (p *producer) accepted(ctx context.Context) bool {
	return happens(ctx.Done(), p.done) && p.err == nil
}
