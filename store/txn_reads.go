package store

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// sharedReads joins the reads of concurrent calls, if the cluster works in bulk and its backend is a
// [kv.BatchGetter], whose requests are slow. A read only joins a request that is not sent yet, so it
// sees all that was committed before it began.
type sharedReads struct {
	backend *budgeted
	queue   *queue[*sharedRead] // nil for other backends
}

// sharedRead is a read that waits for a request, with its result.
type sharedRead struct {
	keys    []string
	places  []int // of the keys in the request
	records []kv.Record
	err     error
}

func newSharedReads(b *budgeted) *sharedReads {
	r := &sharedReads{backend: b}
	if _, slow := b.Backend.(kv.BatchGetter); slow {
		r.queue = &queue[*sharedRead]{plan: r.plan, limit: maxFlights}
	}
	return r
}

func (r *sharedReads) joins() bool { return r.queue != nil && r.backend.c.worksInBulk() }

// get is [kv.Backend].Get.
func (r *sharedReads) get(ctx context.Context, key string) (kv.Record, error) {
	if !r.joins() {
		return r.backend.Get(ctx, key)
	}
	if r.queue.enter(nil) {
		defer r.queue.leave(nil)
		return r.backend.Get(ctx, key)
	}

	records, err := r.wait(ctx, []string{key})
	if err != nil {
		return kv.Record{}, err
	}
	return records[0], nil
}

// getAll is [kv.GetAll]. Keys that many calls read should come first: then they are read once.
func (r *sharedReads) getAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	if !r.joins() {
		return kv.GetAll(ctx, r.backend, keys)
	}
	if r.queue.enter(nil) {
		defer r.queue.leave(nil)
		return kv.GetAll(ctx, r.backend, keys)
	}
	return r.wait(ctx, keys)
}

func (r *sharedReads) wait(ctx context.Context, keys []string) ([]kv.Record, error) {
	read := &sharedRead{keys: keys}
	if ctx.Err() != nil || r.queue.wait(ctx, read) != answered || ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return read.records, read.err
}

// plan joins the oldest reads. They share a key only if each still gets its keys in its own
// order, on which the promise of [kv.BatchGetter] about revisions depends.
func (r *sharedReads) plan(waiting []*ticket[*sharedRead], _ []*sharedRead) (chosen []*ticket[*sharedRead], send func(context.Context)) {
	var keys []string
	places := map[string]int{}
	for _, t := range waiting {
		read := t.item
		if len(chosen) > 0 && len(keys)+len(read.keys) > r.backend.MaxOps() {
			break
		}
		chosen = append(chosen, t)

		previous := 0
		for _, key := range read.keys {
			place, known := places[key]
			if !known || place < previous {
				place = len(keys)
				places[key] = place
				keys = append(keys, key)
			}
			read.places = append(read.places, place)
			previous = place
		}
	}

	return chosen, func(ctx context.Context) {
		records, err := kv.GetAll(ctx, r.backend, keys)
		for _, t := range chosen {
			t.item.answer(records, err)
		}
	}
}

// answer takes the result of a read from that of its request.
func (r *sharedRead) answer(records []kv.Record, err error) {
	if err != nil {
		r.err = err
		return
	}
	for _, place := range r.places {
		r.records = append(r.records, records[place])
	}
}
