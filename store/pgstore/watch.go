package pgstore

import (
	"context"
	"errors"
	"iter"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Watch implements [kv.Backend]. It reads the changes from a table, so a notification that is lost only delays it
// until the next [Options].Poll. While the server can't be reached, it logs warnings and keeps asking.
func (s *Store) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return s.watches.Follow(ctx, from, func(changes []kv.Change, after kv.Revision) ([]kv.Change, kv.Revision, error) {
		s.startWaking()
		upTo, records, err := s.read(ctx, `clusterlink_watch($1::bytea, $2::bytea, $3::bigint)`, []byte(prefix), rangeEnd(kv.PrefixEnd(prefix)), int64(after))
		if errors.Is(err, errNoAnswer) {
			s.warn("a watch gets no answer, and asks again", err)
			return changes, after, nil
		}

		for _, r := range records {
			changes = append(changes, kv.Change{Key: r.Key, Value: r.Value, Deleted: r.Value == nil, Revision: r.Revision})
		}
		return changes, upTo, err
	})
}

// startWaking starts the goroutines that wake watches after the commits of other processes, once.
func (s *Store) startWaking() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.watched || s.life.Err() != nil {
		return
	}
	s.watched = true

	s.background.Go(func() {
		for sleep(s.life, s.opts.Poll) {
			s.watches.Wake()
		}
	})
	if !s.opts.NoListen {
		s.background.Go(s.keepListening)
	}
}

// keepListening listens for notifications until the store is closed. It warns once for each outage.
func (s *Store) keepListening() {
	for first := true; first || sleep(s.life, longestPause); first = false {
		if listened, err := s.listen(); listened || first {
			s.warn("no notifications arrive; watches poll until the connection is back", err)
		}
	}
}

// listen wakes the watches after each notification, and returns when its connection fails.
func (s *Store) listen() (listened bool, err error) {
	conn, err := s.connectListener()
	if err != nil {
		return false, err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.Background(), longestPause)
		defer cancel()
		_ = conn.Close(ctx) // the connection is closed even if the server does not hear of it
	}()

	// LISTEN also tests a connection that has been quiet: the network may have lost it without a word.
	for {
		ctx, cancel := context.WithTimeout(s.life, s.opts.Timeout)
		_, err := conn.Exec(ctx, "listen "+s.channel)
		cancel()
		if err != nil {
			return listened, err
		}
		listened = true
		if err := s.wakeUntilQuiet(conn); err != nil {
			return true, err
		}
	}
}

// connectListener takes a connection out of the pool, which can open another one in its place.
func (s *Store) connectListener() (*pgx.Conn, error) {
	ctx, cancel := context.WithTimeout(s.life, s.opts.Timeout)
	defer cancel()
	conn, err := s.pool.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return conn.Hijack(), nil
}

// wakeUntilQuiet wakes the watches at once and after each notification. It returns nil if none has come for a while.
func (s *Store) wakeUntilQuiet(conn *pgx.Conn) error {
	for {
		s.watches.Wake()

		ctx, cancel := context.WithTimeout(s.life, s.opts.Timeout)
		_, err := conn.WaitForNotification(ctx)
		quiet := errors.Is(ctx.Err(), context.DeadlineExceeded)
		cancel()
		if quiet {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
