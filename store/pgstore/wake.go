package pgstore

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// waitingWatches has the watches of a store that have read all changes. After a commit, one query shows which of them
// it concerns. The others move on to the newest revision without a query of their own.
type waitingWatches struct {
	// announcements counts the signs of a commit, and due has a value while one was not looked into.
	announcements atomic.Uint64
	due           chan struct{}

	mu sync.Mutex
	// positions has for each watch how far its prefix has no changes.
	positions map[*waitingWatch]position
}

type waitingWatch struct {
	prefix string
	woken  chan struct{} // has room for one value
}

func newWaitingWatches() *waitingWatches {
	return &waitingWatches{due: make(chan struct{}, 1), positions: map[*waitingWatch]position{}}
}

// announce reports that there may be a new commit.
func (w *waitingWatches) announce() {
	w.announcements.Add(1)
	signal(w.due)
}

// signal leaves a value in a channel, unless it has one.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// awaitChange waits until a watch must read again, and returns from where. announcements is their number before the
// watch last read.
func (s *Store) awaitChange(ctx context.Context, prefix string, at position, announcements uint64) position {
	w, watch := s.watches, &waitingWatch{prefix: prefix, woken: make(chan struct{}, 1)}
	w.mu.Lock()
	w.positions[watch] = at
	w.mu.Unlock()
	if w.announcements.Load() != announcements {
		signal(w.due)
	}

	select {
	case <-watch.woken:
	case <-ctx.Done():
	case <-s.life.Done():
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	at = w.positions[watch]
	delete(w.positions, watch)
	return at
}

// advance moves a watch, unless it has stopped waiting.
func (w *waitingWatches) advance(watch *waitingWatch, to position) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if at, waits := w.positions[watch]; waits && at.revision < to.revision {
		w.positions[watch] = to
	}
}

// keepWaking wakes watches after each announcement and each Options.Poll, until the store is closed.
func (s *Store) keepWaking() {
	poll := time.NewTicker(s.opts.Poll)
	defer poll.Stop()
	for {
		select {
		case <-s.watches.due:
			s.wakeConcerned()
		case <-poll.C:
			s.watches.announce()
		case <-s.life.Done():
			return
		}
	}
}

// wakeConcerned wakes the watches that have new changes or are in another history, and advances the others.
func (s *Store) wakeConcerned() {
	s.watches.mu.Lock()
	waiting := maps.Clone(s.watches.positions)
	s.watches.mu.Unlock()
	maps.DeleteFunc(waiting, func(watch *waitingWatch, _ position) bool { return len(watch.woken) > 0 })

	wakeAll := func() {
		for watch := range waiting {
			signal(watch.woken)
		}
	}
	if len(waiting) <= 1 { // its own query costs no more
		wakeAll()
		return
	}

	got, err := s.readChangedPrefixes(waiting)
	if err != nil { // each watch gets the error itself, if it lasts
		wakeAll()
		return
	}

	lastChange := map[string]kv.Revision{} // of each prefix of a key
	for _, r := range got.records {
		for length := range len(r.Key) + 1 {
			lastChange[r.Key[:length]] = max(lastChange[r.Key[:length]], r.Revision)
		}
	}
	for watch, at := range waiting {
		if lastChange[watch.prefix] > at.revision || !got.contains(at) {
			signal(watch.woken)
		} else {
			s.watches.advance(watch, got.at)
		}
	}
	if got.at.revision < got.newest {
		signal(s.watches.due)
	}
}

// readChangedPrefixes reads the changes after the earliest of some watches. Its records have only the beginnings of
// keys, as long as the longest prefix, each with the revision of its last change.
func (s *Store) readChangedPrefixes(waiting map[*waitingWatch]position) (reading, error) {
	var revisions []kv.Revision
	longest := 0
	for watch, at := range waiting {
		revisions = append(revisions, at.revision)
		longest = max(longest, len(watch.prefix))
	}
	slices.Sort(revisions)

	return s.read(s.life, slices.Compact(revisions), `
		select substring(key for $2::integer), max(revision), case when key is null then value end
		from @schema.clusterlink_watch('', $3::bytea, $4::bigint) group by 1, 3 order by 1 nulls first`,
		longest, rangeEnd(""), int64(revisions[0]))
}
