package hosttest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

const textStart = "Fetch does not move the start to that of its Positions"

func checkStart(ctx context.Context, p *pair) error {
	source, _ := p.logsOf(mainRoute, "described")
	if err := inOrder(ctx, source.create("a", "b"), source.deleteBefore(1), source.spans("DeleteRecords does not show in Topic", 1, 2)); err != nil {
		return err
	}

	return together(ctx,
		p.logStory("late", "the source begins at offset 2", func(source, mirror log) []step {
			return []step{
				source.create("a", "b", "c", "d"), source.deleteBefore(2),
				mirror.mirrors(from(2, "c", "d")), mirror.spans(textStart, 2, 4), mirror.tellsEndsToTasks,
				mirror.stops(link.Promote, 4),
				mirror.produce("e"),
				mirror.has("a promoted topic does not go on at its end", from(2, "c", "d", "e")),
			}
		}),
		p.logStory("expired", "all records have expired", func(source, mirror log) []step {
			return []step{
				source.create("a", "b"), source.deleteBefore(2),
				mirror.skipFetch, mirror.createMirror, mirror.stops(link.Promote, 2),
				mirror.produce("c"),
				mirror.has("a promoted topic does not go on at its end", from(2, "c")),
			}
		}),
		p.logStory("followed", "the source removes records that were copied", func(source, mirror log) []step {
			return []step{
				source.create("a", "b", "c"), mirror.mirrors(from(0, "a", "b", "c")),
				source.deleteBefore(1), source.produce("d"),
				mirror.gets(textStart, from(1, "b", "c", "d")),
				mirror.pause, source.deleteBefore(3), source.produce("e"), mirror.request(link.Resume),
				mirror.gets("Fetch does not continue after a pause", from(3, "d", "e")),
				mirror.stops(link.Promote, 5),
			}
		}),
		p.logStory("lost", "the source removes records before they are copied", func(source, mirror log) []step {
			return []step{
				source.create("a"), mirror.mirrors(from(0, "a")),
				mirror.pause, source.produce("b", "c", "d"), source.deleteBefore(3), mirror.request(link.Resume),
				mirror.gets("Fetch does not go on at the Next of its Positions", from(3, "d")),
				mirror.showsLoss("CheckSource does not get the source's StartOffsets before the records are skipped"),
				mirror.stops(link.Failover, 4),
			}
		}),
		p.logStory("skipped", "the source removes records between CheckSource and the read", func(source, mirror log) []step {
			return []step{
				source.create("a"), mirror.createWithOwnRetention, mirror.gets("Fetch does not copy the source topic", from(0, "a")),
				mirror.copiesB, mirror.pause, source.produce("c", "d"), mirror.resumeAndMeanwhile(source.deleteBefore(3)),
				mirror.spans("Fetch does not go on, or removes records although its Positions keep them", 0, 4),
				mirror.hasOrShowsLoss(from(0, "a", "b", "c", "d")),
			}
		}),
		p.logStory("cut", "a topic that begins at offset 3 is restored", func(source, mirror log) []step {
			return []step{
				source.create("a", "b", "c", "d", "e"), source.deleteBefore(3),
				mirror.mirrors(from(3, "d", "e")), mirror.stops(link.Failover, 5),
				source.produce("given up 1", "given up 2"), mirror.produce("x"),
				source.isRestored(from(3, "d", "e", "x")),
			}
		}),
		p.logStory("emptied", "a topic that begins after the failover is restored", func(source, mirror log) []step {
			return []step{
				source.create("a", "b"), mirror.mirrors(from(0, "a", "b")), mirror.stops(link.Failover, 2),
				source.produce("given up 1", "given up 2"), source.deleteBefore(3), mirror.produce("x"),
				source.isRestored(from(0, "a", "b", "x")),
			}
		}),
		p.logStory("cut-empty", "a topic that begins at the failover's offset is restored", func(source, mirror log) []step {
			return []step{
				source.create("a", "b"), mirror.mirrors(from(0, "a", "b")), mirror.stops(link.Failover, 2),
				source.produce("given up"), source.deleteBefore(2), mirror.deleteBefore(2), mirror.produce("x"),
				source.isRestored(from(2, "x")),
			}
		}),
		p.logStory("reversed", "a topic that begins at offset 2 is reversed", func(source, mirror log) []step {
			return []step{
				source.create("a", "b", "c"), source.deleteBefore(2), mirror.mirrors(from(2, "c")),
				mirror.skipFetch, source.produce("d"), mirror.stops(link.ReverseAndStart, 4), source.becomes(link.MirrorActive),
				mirror.produce("e"), source.gets("the former source does not become a copy of the other topic", from(2, "c", "d", "e")),
			}
		}),
		p.logStory("apart", "each partition has another start", func(source, mirror log) []step {
			if source.index == 0 {
				return nil
			}
			otherSource, otherMirror := log{topic: source.topic}, log{topic: mirror.topic}
			return []step{
				source.create("a", "b", "c"), otherSource.produce("w", "x", "y", "z"), source.deleteBefore(1), otherSource.deleteBefore(3),
				mirror.mirrors(from(1, "b", "c")), otherMirror.gets("Fetch does not copy the records at their offsets", from(3, "z")),
				mirror.spans(textStart, 1, 3), otherMirror.spans(textStart, 3, 4),
			}
		}),
		named("mirror.start.offset.spec is latest", p.beginsAtLatest),
	)
}

// createWithOwnRetention creates a mirror topic whose start stays, so that it shows which records were copied.
func (l log) createWithOwnRetention(ctx context.Context) error {
	configs := link.NewCreateRequest("retention.ms", "-1").Configs
	return l.createMirrorBy(ctx, &link.CreateMirrorRequest{SourceTopicName: l.peer.name, Configs: configs})
}

func (l log) hasOrShowsLoss(all []Entry) step {
	return func(ctx context.Context) error {
		if got, err := l.entries(ctx); err != nil || slices.Equal(got, l.spellEntries(all)) {
			return err
		}
		return l.showsLoss("Fetch skips records by itself, so the loss is not shown")(ctx)
	}
}

func (p *pair) beginsAtLatest(ctx context.Context) error {
	r := p.ownRoute("latest")
	r.spec = "latest"
	source, mirror := p.logsOf(r, "latest")
	return inOrder(ctx,
		p.creates(r),
		source.create("a", "b"), mirror.createMirror, mirror.spans(textStart, 2, 2), mirror.tellsEndsToTasks,
		source.produce("c"),
		mirror.gets("Fetch does not copy a record that is produced later", from(2, "c")),
		mirror.stops(link.Promote, 3),
	)
}

func checkTimestamp(ctx context.Context, p *pair) error {
	if err := offersTimestamps(ctx, p); err != nil {
		return err
	}

	r := p.ownRoute("timestamp")
	source, mirror := p.logsOf(r, "timestamp")
	idleSource, idleMirror := p.logsOf(r, "idle")
	if err := inOrder(ctx, source.create("a", "b"), idleSource.create("a")); err != nil {
		return err
	}

	since := time.Now().Truncate(time.Second).Add(time.Second)
	r.spec = since.UTC().Format(time.RFC3339)
	if err := errors.Join(p.createLink(ctx, r), sleep.For(ctx, time.Until(since))); err != nil {
		return err
	}
	return together(ctx,
		named("OffsetsAt must return the offset of the first record since the time",
			source.produce("c"), mirror.createMirror, mirror.isToBeginAt(2),
			mirror.gets("Fetch does not copy the records at their offsets", from(2, "c")), mirror.stops(link.Promote, 3)),
		named("OffsetsAt must return the end of a partition without a record since the time",
			idleMirror.createMirror, idleMirror.isToBeginAt(1), idleMirror.spans(textStart, 1, 1)),
	)
}

// isToBeginAt waits until Run has stored the result of OffsetsAt.
func (l log) isToBeginAt(offset int64) step {
	return l.awaitsMirror(func(m store.Mirror) error {
		switch first := m.Copy.FirstOffsets; {
		case l.index >= len(first):
			return errors.New("no first offset is stored")
		case first[l.index] != offset:
			return finalError{fmt.Errorf("it gives %d instead of %d", first[l.index], offset)}
		}
		return nil
	})
}
