package hosttest

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// The stories in this file let the records of several partitions arrive together, so that a Copier passes them to one
// call of a [host.MultiPartitionLog]. Any other log gets them in turn.

// sharedPartitions is the number of partitions in these stories.
const sharedPartitions = 4

const textShared = " does not copy several partitions at once; see Log.AppendPartitions, if the log has it"

// sharedStory is logStory for a server with a Copier and partitions. It does nothing for another one.
func (p *pair) sharedStory(name, title string, steps func(source, mirror log) []step) step {
	if !p.hasCopier() || offers[Partitioned](p, "") != nil {
		return all()
	}
	return p.logStory(name, title, func(source, mirror log) []step {
		return append(steps(source, mirror), mirror.hadNoMisuse)
	})
}

// copiesPartitionsTogether has three rounds. In each, the partitions get different numbers of records, and one gets none.
func copiesPartitionsTogether(source, mirror log) []step {
	want := make([][]string, sharedPartitions)
	produce := func(counts ...int) step {
		return lazily(func() step {
			var steps []step
			for p, count := range counts {
				for range count {
					record := fmt.Sprint(p, "-", len(want[p]))
					want[p] = append(want[p], record)
					steps = append(steps, source.produceTo(p, record))
				}
			}
			return all(steps...)
		})
	}
	return []step{
		source.createTopic, source.setPartitions(sharedPartitions),
		produce(0, 3, 1, 2), mirror.createMirror, mirror.getsLog("Fetch"+textShared, want),
		mirror.pause, produce(2, 0, 3, 1), mirror.request(link.Resume), mirror.getsLog("Fetch"+textShared, want),
		mirror.skipFetch, produce(1, 2, 0, 3), mirror.request(link.Promote), mirror.getsLog("Drain"+textShared, want),
		mirror.becomes(link.MirrorStopped),
	}
}

// copiesMegabytesTogether copies a backlog over which the answers grow to 4 MiB, and with them the calls of a quick
// [host.LargeAppendLog]. Each partition has less than 256 KiB, so that larger calls have several. A slow server gets
// fewer records, and a server may reject them for their size.
func copiesMegabytesTogether(source, mirror log) []step {
	const partitions, recordsEach, recordBytes = 32, 4, 60_000
	want := make([][]string, partitions)
	produce := func(ctx context.Context) error {
		deadline := time.Now().Add(10 * source.Quiet)
		for n := 0; n < partitions*recordsEach && time.Now().Before(deadline); n++ {
			p, record := n/recordsEach, strings.Repeat(fmt.Sprintf("%04d,", n), recordBytes/5)
			if source.append(ctx, p, source.spell(record)) == nil {
				want[p] = append(want[p], record)
			}
		}
		return nil
	}
	return []step{
		source.createTopic, source.setPartitions(partitions), produce, mirror.createMirror,
		mirror.getsLog("Fetch does not copy megabytes at once; see Log.MaxAppendBytes, if the log has it", want),
	}
}

// copiesGapsTogether copies a partition without a gap, one that is only a gap, one that ends with a gap, and one that
// has a gap before each entry.
func copiesGapsTogether(source, mirror log) []step {
	j, k, tombstone := Entry{Key: "j", Record: "a"}, Entry{Key: "k", Record: "b"}, Entry{Key: "k", Tombstone: true}
	produced := [sharedPartitions][]Entry{{j}, {k, tombstone}, {j, k, tombstone}, {k, j, k, k}}
	kept := [sharedPartitions][]Entry{{j}, nil, {j}, {{Offset: 1, Key: "j", Record: "a"}, {Offset: 3, Key: "k", Record: "b"}}}

	steps := []step{source.createCompacted(24 * time.Hour), source.setPartitions(sharedPartitions)}
	for p, entries := range produced {
		steps = append(steps, log{source.topic, p}.produceEntries(entries...))
	}
	steps = append(steps, source.compact, mirror.createMirror)
	for p, entries := range kept {
		copied := log{mirror.topic, p}
		steps = append(steps, copied.spans("Fetch"+textShared, 0, int64(len(produced[p]))), copied.gets("Fetch"+textShared, entries))
	}
	return steps
}

// hadNoMisuse fails if the Copier has found a breach of a contract in a duty for the topic. The records may not show that:
// a log that stores only a part of each call gets the rest in later attempts.
func (t *topic) hadNoMisuse(context.Context) (err error) {
	c := t.calls()
	c.locked(func() { err = c.misuse })
	return err
}
