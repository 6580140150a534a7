package hosttest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// sharing is a server that embeds a [host.Copier]. Its own producers may use Write or WriteShared.
type sharing interface {
	WriteShared(ctx context.Context, topic string, write func() error) error
	Source() host.Source
}

// checkSharedWrites reverses and reads topics of a server with a Copier while several writes are under way.
func (p *pair) checkSharedWrites(ctx context.Context) error {
	if _, ok := p.east.server.(sharing); !ok {
		return nil
	}

	story := func(name string, reverse func(*topic, context.Context) error) step {
		source, mirror := p.newTopics(p.east.side, mainRoute, name)
		return all(mirror.mirrorsNew("a"), func(ctx context.Context) error { return reverse(source, ctx) })
	}
	if err := together(ctx, story("slow", (*topic).reverseDuringSharedWrite), story("racing", (*topic).reverseDuringProducers)); err != nil {
		return err
	}
	return p.checkEnds(ctx)
}

// reverseDuringSharedWrite stays inside WriteShared, like a producer with a slow sync, until Fence has had time to return.
func (t *topic) reverseDuringSharedWrite(ctx context.Context) error {
	unpin, err := t.pin(ctx)
	defer unpin()
	if err != nil {
		return err
	}

	called, returned := make(chan struct{}), make(chan struct{})
	noteCall, noteReturn := sync.OnceFunc(func() { close(called) }), sync.OnceFunc(func() { close(returned) })
	observe := func(_ context.Context, job *host.Job) (func(result) error, error) {
		if job.Duty.Kind != fsm.Fence {
			return nil, nil
		}
		noteCall()
		return func(result) error {
			noteReturn()
			return nil
		}, nil
	}

	writeSlowly := func(ctx context.Context) error {
		return t.server.(sharing).WriteShared(ctx, t.name, func() error {
			defer unpin()
			ctx, cancel := context.WithTimeout(ctx, t.Timeout)
			defer cancel()

			switch err := t.peer.request(link.ReverseAndStart)(ctx); {
			case err != nil:
				return err
			case !happens(ctx.Done(), called):
				return errors.New("the reversal does not reach the fence")
			case happens(time.After(t.Quiet), returned):
				return errors.New("Fence returns while a call of WriteShared is under way")
			}
			return nil
		})
	}
	return t.observing(observe, writeSlowly, t.peer.becomes(link.MirrorStopped), t.becomes(link.MirrorActive))(ctx)
}

// reverseDuringProducers lets several producers write from just before the first call of Fence until they are rejected.
func (t *topic) reverseDuringProducers(ctx context.Context) error {
	const producers, recordsOfEach = 8, 25
	producing, cancel := context.WithTimeout(ctx, 2*t.Timeout)
	defer cancel()

	fencing, busy := make(chan struct{}), make(chan struct{})
	noteFence, noteBusy := sync.OnceFunc(func() { close(fencing) }), sync.OnceFunc(func() { close(busy) })
	acknowledged := make([][]string, producers)
	var running sync.WaitGroup
	for n := range producers {
		running.Go(func() {
			for i := 0; i < recordsOfEach && happens(producing.Done(), fencing); i++ {
				record := t.spell(fmt.Sprint(n, "-", i))
				err := t.append(producing, 0, record)
				noteBusy()
				if err != nil {
					return
				}
				acknowledged[n] = append(acknowledged[n], record)
			}
		})
	}

	observe := func(_ context.Context, job *host.Job) (func(result) error, error) {
		if job.Duty.Kind == fsm.Fence {
			noteFence()
			happens(time.After(t.Quiet), busy)
		}
		return nil, nil
	}
	if err := t.observing(observe, t.peer.request(link.ReverseAndStart), t.peer.becomes(link.MirrorStopped))(ctx); err != nil {
		return err
	}
	running.Wait()

	got, err := t.peer.read(ctx, 0)
	if err != nil {
		return fmt.Errorf("the records of %s can't be read: %w", t.peer.id, err)
	}
	want := append(slices.Concat(acknowledged...), t.spell("a"))
	got, want = slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))
	if !slices.Equal(got, want) {
		return fmt.Errorf("the reversal does not keep the acknowledged records of concurrent producers: %s %s", t.peer.id, difference(got, want))
	}
	return t.becomes(link.MirrorActive)(ctx)
}
