package hosttest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func checkCompaction(ctx context.Context, p *pair) error {
	const day, j, k = 24 * time.Hour, "j\x00", "k\xff"
	entry := func(offset int64, key, record string) Entry { return Entry{Offset: offset, Key: key, Record: record} }
	tombstone := func(offset int64, key string) Entry { return Entry{Offset: offset, Key: key, Tombstone: true} }
	const textEnd = "Fetch does not advance over a gap at the end"

	return together(ctx,
		p.logStory("keys", "records have keys", func(source, mirror log) []step {
			all := []Entry{entry(0, j, "a"), entry(1, k, ""), tombstone(2, j)}
			return []step{source.createCompacted(day, all...), mirror.mirrors(all)}
		}),
		p.logStory("not-compacted", "a topic is not compacted", func(source, _ log) []step {
			return []step{source.create("a"), source.hasTombstoneRetention}
		}),
		p.logStory("awkward-keys", "keys are awkward, and go through each method", func(source, mirror log) []step {
			keys := append(slices.Clone(awkwardRecords), "k", "K", "kk", drawBytes(p.rand("key"), kv.MaxKeyBytes+1))
			var all []Entry
			for _, key := range slices.Concat(keys, keys) {
				at := int64(len(all))
				all = append(all, entry(at, key, "a"), entry(at+1, key, ""), tombstone(at+2, key))
			}
			fetched, drained := all[:len(all)/2], all[len(all)/2:]
			return []step{
				source.createCompacted(day, fetched...), mirror.mirrors(fetched),
				mirror.skipFetch, source.produceEntries(drained...), mirror.stops(link.Promote, int64(len(all))),
				mirror.has("Drain does not copy the records with their keys", all),
				source.produceEntries(entry(0, k, "given up")), source.isRestored(all),
			}
		}),
		p.logStory("wide-gaps", "gaps are wider than a batch", func(source, mirror log) []step {
			var kept []Entry
			var end int64
			addGap := func(ctx context.Context) error {
				key := fmt.Sprint(k, end)
				for n, deadline := 0, time.Now().Add(2*p.Quiet); n < 2 || n < manyRecords && time.Now().Before(deadline); n++ {
					if err := source.produceEntries(entry(end, key, "a"))(ctx); err != nil {
						return err
					}
					end++
				}
				kept = append(kept, entry(end-1, key, "a"))
				return source.compact(ctx)
			}
			return []step{
				source.createCompacted(day), addGap, addGap,
				lazily(func() step { return mirror.mirrors(kept) }), mirror.skipFetch, addGap,
				lazily(func() step {
					return all(mirror.stops(link.Promote, end), mirror.has("Drain does not copy the records at their offsets", kept))
				}),
			}
		}),
		p.logStory("gaps", "the source has gaps", func(source, mirror log) []step {
			kept := []Entry{entry(1, j, "b"), entry(3, k, "d")}
			return []step{
				source.createCompacted(day, entry(0, k, "a"), kept[0], entry(2, k, "c"), kept[1]), source.compact,
				source.has("Compact does not keep the last record of each key", kept), source.wasCompacted,
				mirror.mirrors(kept),
				mirror.pause, source.produceEntries(entry(4, j, "e")), source.compact, mirror.request(link.Resume),
				mirror.gets("Fetch does not continue after a compaction", append(kept, entry(4, j, "e"))),
				mirror.stops(link.Promote, 5),
			}
		}),
		p.logStory("fetched-gap", "the source ends with a gap", func(source, mirror log) []step {
			return []step{
				source.createCompacted(day, entry(0, j, "a"), entry(1, k, "b"), tombstone(2, k)), source.compact,
				mirror.mirrors([]Entry{entry(0, j, "a")}), mirror.spans(textEnd, 0, 3), mirror.tellsEndsToTasks,
				mirror.stops(link.Failover, 3),
			}
		}),
		p.logStory("drained-gap", "the source is only a gap", func(source, mirror log) []step {
			return []step{
				source.createCompacted(day, entry(0, k, "a"), tombstone(1, k)), source.compact,
				mirror.skipFetch, mirror.createMirror, mirror.stops(link.Promote, 2),
				mirror.produceEntries(entry(2, j, "x")),
				mirror.has("a promoted topic does not go on at its end", []Entry{entry(2, j, "x")}),
			}
		}),
		p.logStory("compacted", "a topic is compacted after the failover, and restored", func(source, mirror log) []step {
			all := []Entry{entry(0, j, "a"), entry(1, k, "b")}
			return []step{
				source.createCompacted(day, all...), mirror.mirrors(all), mirror.stops(link.Failover, 2),
				source.produceEntries(entry(2, j, "given up")), source.compact,
				source.isRestored(all),
			}
		}),
		p.restoresWithGaps(0), p.restoresWithGaps(1),
		p.logStory("no-gap", "records come during a long pause", func(source, mirror log) []step {
			if !mirror.server.(Compactor).ChecksGaps() {
				return nil
			}

			retention := p.Quiet.Truncate(time.Millisecond) + time.Millisecond
			records := []string{"a", "b"}
			transact := func(ctx context.Context) error { // a server may reject them, because they have no keys
				_, ok := source.server.(Transactor)
				if ok && source.accepts(ctx, func(ctx context.Context) error { return source.tryTransaction(ctx, "c", true) }) {
					records = append(records, "c")
					return source.transact("aborted", false)(ctx)
				}
				return nil
			}
			return []step{
				source.createCompacted(retention, entry(0, k, "a")), mirror.mirrors([]Entry{entry(0, k, "a")}),
				mirror.pause, source.produceEntries(entry(1, k, "b")), transact, source.produceEntries(entry(0, j, "d")),
				func(ctx context.Context) error { return sleep.For(ctx, 2*retention) },
				mirror.request(link.Resume),
				lazily(func() step { return mirror.isCopyOf(source, append(records, "d")...) }),
				mirror.showsNoLoss("CheckGap is called without a gap; markers and aborted records are none"),
			}
		}),
		p.sharedStory("gaps-together", "several partitions have gaps", copiesGapsTogether),
		p.fetchedLate(),
		p.lateRecord("drained-late", log.drainsOnlyChecked),
		p.missedTombstone("tombstone", "before", entry(0, k, "a"), tombstone(1, k), entry(2, j, "b")),
		p.missedTombstone("inner-tombstone", "between", entry(0, k, "a"), entry(1, j, "b"), tombstone(2, k), entry(3, "l", "c")),
		p.missedTombstone("last-tombstone", "after", entry(0, k, "a"), entry(1, j, "b"), tombstone(2, k)),
		p.missedTombstone("only-tombstone", "without", entry(0, k, "a"), tombstone(1, k)),
	)
}

// restoresWithGaps is a story in which a restore cuts a log at the start of the other one, and the offsets of the cut records
// become gaps. Elsewhere, copies overwrite the records that a cut has left. The reversal makes the topic with the gaps
// the one that CreateCompacted has made, because a server need not copy configs.
func (p *pair) restoresWithGaps(start int64) step {
	return p.logStory(fmt.Sprint("cut-", start), "a cut must remove the records, or they come back in the gaps of a compacted source", func(source, mirror log) []step {
		k, j := Entry{Key: "k", Record: "a"}, Entry{Offset: 2, Key: "j", Record: "b"}
		return []step{
			source.createCompacted(24*time.Hour, k, k, j), mirror.createMirror, mirror.spans("Fetch does not copy the source topic", 0, 3),
			mirror.stops(link.ReverseAndStart, 3), source.becomes(link.MirrorActive), source.stops(link.Failover, 3),
			mirror.produceEntries(k), mirror.deleteBefore(start), source.produceEntries(k, k), source.deleteBefore(start), source.compact,
			mirror.isRestored([]Entry{j, {Offset: 4, Key: "k", Record: "a"}}),
		}
	})
}

// missedTombstone is a story in which the source gets entries during a pause, and removes their tombstone. where is the
// place of the gap among the other new records.
func (p *pair) missedTombstone(name, where string, copied Entry, missed ...Entry) step {
	return p.logStory(name, "a tombstone comes and goes during a pause, "+where+" new records", func(source, mirror log) []step {
		retention, pause := p.Quiet.Truncate(time.Millisecond)+time.Millisecond, 11*time.Second
		if mirror.server.(Compactor).ChecksGaps() {
			pause = 2 * retention
		}
		return []step{
			source.createCompacted(retention, copied), mirror.mirrors([]Entry{copied}),
			mirror.pause, source.produceEntries(missed...), source.compact,
			func(ctx context.Context) error { return sleep.For(ctx, pause) },
			mirror.request(link.Resume), mirror.spans("Fetch does not advance over a gap", 0, int64(1+len(missed))),
			mirror.showsLoss("no loss is shown: Fetch does not call CheckGap, or CheckSource does not get Compacted and TombstoneRetention"),
		}
	})
}

// createCompacted creates the topic with entries, and checks its description.
func (l log) createCompacted(tombstones time.Duration, entries ...Entry) step {
	create := func(ctx context.Context) error { return l.server.(Compactor).CreateCompacted(ctx, l.name, tombstones) }
	isDescribed := func(ctx context.Context) error {
		info, err := l.describe(ctx)
		if err == nil && (!info.Compacted || info.TombstoneRetention != tombstones) {
			err = fmt.Errorf("Topic of %s returns Compacted %t and the TombstoneRetention %v for a compacted topic with %v", l.id, info.Compacted, info.TombstoneRetention, tombstones)
		}
		return err
	}
	return all(l.does("CreateCompacted", create), l.grow, isDescribed, l.produceEntries(entries...))
}

// wasCompacted checks the description of a log from which Compact has removed a record.
func (l log) wasCompacted(ctx context.Context) error {
	return l.soon(func(ctx context.Context) error {
		info, err := l.describe(ctx)
		if err == nil && !info.WasCompacted {
			err = fmt.Errorf("Topic of %s must set WasCompacted once compaction has removed a record, or a restore can lose keys after compaction is switched off", l.id)
		}
		return err
	})(ctx)
}

func (l log) hasTombstoneRetention(ctx context.Context) error {
	info, err := l.describe(ctx)
	if err == nil && !info.Compacted && info.TombstoneRetention <= 0 {
		err = fmt.Errorf("Topic of %s must set TombstoneRetention also for a topic that is not compacted, or a tombstone that a passing compaction removes is missed without notice", l.id)
	}
	return err
}

func (l log) produceEntries(entries ...Entry) step {
	return func(ctx context.Context) error {
		for _, e := range l.spellEntries(entries) {
			produce := func(ctx context.Context) error { return l.server.(Compactor).ProduceEntry(ctx, l.name, l.index, e) }
			if err := l.writes("ProduceEntry", produce)(ctx); err != nil {
				return err
			}
		}
		return nil
	}
}

func (l log) compact(ctx context.Context) error {
	return l.does("Compact", func(ctx context.Context) error { return l.server.(Compactor).Compact(ctx, l.name) })(ctx)
}
