package hosttest

import (
	"context"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

func checkTransactions(ctx context.Context, p *pair) error {
	// story begins with a mirror topic that has a, and a source that has b in an open transaction.
	story := func(name, title string, steps func(source, mirror log, end func(commit bool) step) []step) step {
		return p.logStory(name, title, func(source, mirror log) []step {
			var finish func(context.Context, bool) error
			begin := source.does("BeginTransaction", func(ctx context.Context) (err error) {
				finish, err = source.server.(Transactor).BeginTransaction(ctx, source.name, source.index, source.spell("b"))
				return err
			})
			end := func(commit bool) step {
				return source.does("the end of a transaction", func(ctx context.Context) error { return finish(ctx, commit) })
			}
			return append([]step{source.create("a"), mirror.mirrors(from(0, "a")), begin}, steps(source, mirror, end)...)
		})
	}
	return together(ctx,
		story("committed", "a transaction is open during a promotion", func(source, mirror log, end func(bool) step) []step {
			return []step{
				mirror.request(link.Promote), mirror.awaitDrain, mirror.quiet,
				mirror.stillWaits("CheckSource does not get the StableOffsets"),
				end(true), mirror.becomes(link.MirrorStopped), mirror.isCopyOf(source, "a", "b"), mirror.tellsEndsToTasks,
			}
		}),
		story("aborted", "a transaction is aborted", func(source, mirror log, end func(bool) step) []step {
			return []step{end(false), source.produce("c"), mirror.isCopyOf(source, "a", "c")}
		}),
		story("fenced", "a transaction is open during a reversal", func(source, mirror log, end func(bool) step) []step {
			return []step{
				mirror.request(link.ReverseAndStart), source.becomes(link.MirrorPendingMirror), source.awaitFence, source.quiet, source.isUnfenced,
				end(true), mirror.becomes(link.MirrorStopped), source.becomes(link.MirrorActive),
				mirror.produce("c"), source.isCopyOf(mirror, "a", "b", "c"),
			}
		}),
		story("several", "several transactions are open during a failover", func(source, mirror log, _ func(bool) step) []step {
			return []step{
				source.leavesOpen("c"), source.leavesOpen("d"), mirror.quiet,
				mirror.stopsBy(link.Failover), mirror.stoppedWithin(source),
				mirror.produce("w", "x", "y", "z"),
				named("Stop must abort each", mirror.hasAborted(3), mirror.isCopyOf(mirror, "a", "w", "x", "y", "z")),
			}
		}),
		story("failed-over", "a transaction is open during a failover", func(source, mirror log, end func(bool) step) []step {
			return []step{
				mirror.quiet, mirror.stopsBy(link.Failover), mirror.stoppedWithin(source),
				mirror.produce("x"), named("Stop must abort it", mirror.isCopyOf(mirror, "a", "x")),
				end(true), source.restores, source.isCopyOf(mirror, "a", "x"),
			}
		}),
	)
}

// leavesOpen appends a record in a transaction that never ends.
func (l log) leavesOpen(record string) step {
	return l.does("BeginTransaction", func(ctx context.Context) error {
		_, err := l.server.(Transactor).BeginTransaction(ctx, l.name, l.index, l.spell(record))
		return err
	})
}

// isCopyOf waits until the log has the entries of another, which must be these records. Their offsets depend on the
// markers of the server.
func (l log) isCopyOf(source log, records ...string) step {
	records = l.spellAll(records)
	const message = "a consumer of committed records gets others than from the source"
	return l.unlessFailed(message, func(ctx context.Context) error {
		want, err := source.entries(ctx)
		if err != nil {
			return err
		}

		var got []string
		for _, e := range want {
			got = append(got, e.Record)
		}
		if !slices.Equal(got, records) {
			return fmt.Errorf("for a consumer of committed records, %s %s", source.id, difference(got, records))
		}
		return l.hasExactly(message, want)(ctx)
	})
}

func (l log) stillWaits(message string) step {
	return func(ctx context.Context) error {
		m, err := l.cluster.FindMirror(ctx, l.name)
		if err == nil && m.Status != link.MirrorPendingStopped {
			err = fmt.Errorf("%s: the topic of %s is %s", message, l.id, m.Status)
		}
		return err
	}
}

func (l log) isUnfenced(ctx context.Context) error {
	m, err := l.cluster.FindMirror(ctx, l.name)
	if err == nil && !m.State.Unfenced {
		err = fmt.Errorf("Fence of %s returns before the transaction has ended", l.id)
	}
	return err
}

// stoppedWithin fails if the stop offset is beyond the end of the source, which has not changed since.
func (l log) stoppedWithin(source log) step {
	return func(ctx context.Context) error {
		m, err := l.cluster.FindMirror(ctx, l.name)
		if err != nil {
			return err
		}
		info, err := source.describe(ctx)
		for p := range min(len(m.State.StopOffsets), len(info.EndOffsets)) {
			if stop, end := m.State.StopOffsets[p], info.EndOffsets[p]; stop > end {
				return fmt.Errorf("Stop, or its repetition, has returned %d for a source that ends at %d: return the end from before the markers", stop, end)
			}
		}
		return err
	}
}

// hasAborted fails if a copied transaction is open although the log shows more offsets after its stop than the markers
// of so many transactions need. Before that, the markers may be on their way to the replicas, and it passes.
func (l log) hasAborted(transactions int64) step {
	return func(ctx context.Context) error {
		m, err := l.cluster.FindMirror(ctx, l.name)
		if err != nil || l.index >= len(m.State.StopOffsets) {
			return err
		}
		stop := m.State.StopOffsets[l.index]
		if l.endOrUnknown(ctx) <= stop+transactions {
			return nil
		}

		return l.soon(func(ctx context.Context) error {
			info, err := l.describe(ctx)
			if err != nil || l.index >= len(info.StableOffsets) {
				return nil // the records show it later
			}
			if stable := info.StableOffsets[l.index]; stable >= 0 && stable < stop {
				return fmt.Errorf("the transaction at offset %d of %s is still open, and hides the records of producers", stable, l.id)
			}
			return nil
		})(ctx)
	}
}
