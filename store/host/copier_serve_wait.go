package host

import (
	"slices"
	"sync"
	"sync/atomic"
)

// waitingReaders has the calls of ownSource.Read that are under way, so that a write can wake those that wait for
// records. The zero value is ready.
type waitingReaders struct {
	count atomic.Int32 // spares a write the mutex if there is no reader

	mu  sync.Mutex
	all []*waitingReader
}

type waitingReader struct {
	// asked has the topics of the request.
	asked map[string]struct{}
	// changed wakes the reader when a topic is added to topics.
	changed chan struct{}
	// topics has the topics that were changed since the reader last called changesFor. The mutex of waitingReaders
	// guards it.
	topics map[string]bool
}

func (w *waitingReaders) add(spans []Span) *waitingReader {
	beginsSeries := func(i int) bool { return i == 0 || spans[i].Topic != spans[i-1].Topic }
	series := 0
	for i := range spans {
		if beginsSeries(i) {
			series++
		}
	}

	r := &waitingReader{asked: make(map[string]struct{}, series), changed: make(chan struct{}, 1), topics: map[string]bool{}}
	for i := range spans {
		if beginsSeries(i) {
			r.asked[spans[i].Topic] = struct{}{}
		}
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.all = append(w.all, r)
	w.count.Add(1)
	return r
}

func (w *waitingReaders) remove(r *waitingReader) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.all = slices.DeleteFunc(w.all, func(other *waitingReader) bool { return other == r })
	w.count.Add(-1)
}

// notify wakes the reads of other clusters that wait for records of a topic, because it may have changed.
func (w *waitingReaders) notify(topic string) {
	if w.count.Load() == 0 {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range w.all {
		if _, isAsked := r.asked[topic]; isAsked {
			r.topics[topic] = true
			signal(r.changed)
		}
	}
}

// changesFor returns the topics that may have changed since the last call of changesFor for this reader, or since the
// reader was added.
func (w *waitingReaders) changesFor(r *waitingReader) map[string]bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	changed := r.topics
	r.topics = map[string]bool{}
	return changed
}

// signal wakes the receiver of a channel with a buffer of one. It never blocks: a pending signal is enough.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
