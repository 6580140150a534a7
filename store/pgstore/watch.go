package pgstore

import (
	"context"
	"errors"
	"iter"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Watch implements [kv.Backend]. It reads the changes from a table, so a notification that is lost only delays it
// until the next [Options].Poll. While the server can't be reached, it logs warnings and keeps asking.
//
// The error matches [kv.ErrCompacted] if the database loses a revision that the watch has passed, by the promotion of a
// replica or the loading of a backup. That includes from, if a recent scan or watch of this store returned it.
func (s *Store) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		s.startWaking()
		if err := s.watch(ctx, prefix, from, yield); err != nil && ctx.Err() == nil {
			yield(kv.Change{}, err)
		}
	}
}

// watch returns nil if the consumer has stopped.
func (s *Store) watch(ctx context.Context, prefix string, from kv.Revision, yield func(kv.Change, error) bool) error {
	after, known := from, s.shown.find(from)
	defer func() { s.shown.add(from, known) }()

	for {
		announcements := s.watches.announcements.Load() // before reading: no commit slips in between
		got, err := s.read(ctx, []kv.Revision{known.revision}, `select * from @schema.clusterlink_watch($2::bytea, $3::bytea, $4::bigint)`,
			[]byte(prefix), rangeEnd(kv.PrefixEnd(prefix)), int64(after))
		switch {
		case errors.Is(err, errTimeout):
			s.warn("a watch gets no answer, and asks again", err)
			continue
		case err != nil:
			return err
		case !got.contains(known):
			return errOtherHistory
		}

		known = got.at
		for _, r := range got.records {
			if ctx.Err() != nil || !yield(kv.Change{Key: r.Key, Value: r.Value, Deleted: r.Value == nil, Revision: r.Revision}, nil) {
				return nil
			}
		}
		if known.revision == got.newest {
			known = s.awaitChange(ctx, prefix, known, announcements)
		}
		after = known.revision
	}
}

// startWaking begins to wake watches after commits, once.
func (s *Store) startWaking() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.watched || s.life.Err() != nil {
		return
	}
	s.watched = true

	s.background.Go(s.keepWaking)
	if !s.opts.NoListen {
		s.pool.listener.add(s)
	}
}
