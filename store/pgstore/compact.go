package pgstore

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// keepCompacting removes old changes and expired leases until the store is closed. All processes do it; the clock of
// the server decides what is old.
func (s *Store) keepCompacting() {
	for {
		if err := s.compact(s.life, s.opts.History); err != nil {
			s.warn("old changes were not removed", err)
		}
		if !sleep(s.life, max(s.opts.History/4, firstPause)) {
			return
		}
	}
}

// compact removes the changes up to the marked revision if the mark is older than keep, and then marks the newest
// revision. An idle store writes nothing.
func (s *Store) compact(ctx context.Context, keep time.Duration) error {
	err := s.call(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return write(ctx, conn, func(b *pgx.Batch) {
			b.Queue(s.sql(`delete from @schema.clusterlink_leases where expires <= clock_timestamp()`))
			b.Queue(s.sql(`update @schema.clusterlink_head set compacted = marked, marked = revision, marked_at = clock_timestamp()
				where revision > compacted and marked_at <= clock_timestamp() - $1::bigint * interval '1 microsecond'`), keep.Microseconds())
		})
	})

	// Commits don't wait for the deletes, and each delete is short.
	for deleted := true; deleted && err == nil; {
		err = s.call(ctx, func(ctx context.Context, conn *pgx.Conn) error {
			return write(ctx, conn, func(b *pgx.Batch) {
				// Without the index, each part would read the whole table.
				b.Queue(`select set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)`)
				b.Queue(s.sql(`delete from @schema.clusterlink_changes where revision <= least(
					(select compacted from @schema.clusterlink_head), (select min(revision) + 200 from @schema.clusterlink_changes))`,
				)).Exec(func(tag pgconn.CommandTag) error {
					deleted = tag.RowsAffected() > 0
					return nil
				})
			})
		})
	}
	return err
}
