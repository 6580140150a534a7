package pgstore

import (
	"context"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
)

// keepCompacting removes old changes and expired leases until the store is closed. All processes do it; the clock of
// the server decides what is old. It also upgrades the schema if Open could not, or if an old dump was loaded.
func (s *Store) keepCompacting() {
	for {
		if err := s.compact(s.life, s.opts.History); err != nil {
			s.warn("old changes were not removed", err)
		}
		if sleep.For(s.life, max(s.opts.History/4, firstPause)) != nil {
			return
		}
		if err := s.upgradeSchema(s.life); err != nil {
			s.warn("the schema was not checked or upgraded", err)
		}
	}
}

// compact removes the changes up to the marked revision if the mark is older than keep, and then marks the newest
// revision. An idle store writes nothing.
func (s *Store) compact(ctx context.Context, keep time.Duration) error {
	_, err := s.callWrite(ctx, fmt.Sprintf(`delete from @schema.clusterlink_leases where expires <= clock_timestamp();
		update @schema.clusterlink_head set compacted = marked, marked = revision, marked_at = clock_timestamp()
		where revision > compacted and marked_at <= clock_timestamp() - %d * interval '1 microsecond'`, keep.Microseconds()))

	// Commits don't wait for the deletes, and each delete is short. Without the index, each would read the whole table.
	for deleted := int64(1); deleted > 0 && err == nil; {
		deleted, err = s.callWrite(ctx, `set local enable_seqscan = off; set local jit = off;
			delete from @schema.clusterlink_changes where revision <= least(
				(select compacted from @schema.clusterlink_head), (select min(revision) + 200 from @schema.clusterlink_changes))`)
	}
	return err
}
