package hosttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
)

// checkEnds finds an end that passes a record which Log.Read can't return yet. In a compacted topic, a Copier takes that
// offset for a gap, and never copies the record.
func (p *pair) checkEnds(ctx context.Context) error {
	const title = "while producers race, an end must never pass a record that Log.Read can't return yet"
	err := p.logStory("raced", title, func(source, _ log) []step {
		first := log{topic: source.topic}
		return []step{source.create(), first.isCopiedDuring(func(record string) step { return first.produce(record) })}
	})(ctx)
	if err != nil || offers[Compactor](p, "Compactor") != nil {
		return err
	}

	return p.logStory("raced-keys", title, func(source, _ log) []step {
		produce := func(record string) step { return source.produceEntries(Entry{Key: record, Record: record}) }
		return []step{source.createCompacted(24 * time.Hour), source.isCopiedDuring(produce)}
	})(ctx)
}

// isCopiedDuring lets eight producers write to an empty log, and reads that and its mirror topic until both are equal.
func (l log) isCopiedDuring(produce func(record string) step) step {
	const producers, fewest, most = 8, 64, 2000
	mirror, copied := log{l.peer, l.index}, make(chan struct{})
	isCopy := mirror.unlessFailed("the records are not copied", func(ctx context.Context) error {
		want, wantErr := l.read(ctx, l.index)
		got, err := mirror.read(ctx, l.index)
		if err = errors.Join(wantErr, err); err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("%s %s", mirror.id, difference(got, want))
		}
		return err
	})

	race := func(ctx context.Context) error {
		defer close(copied)
		var count atomic.Int64
		deadline := time.Now().Add(l.Quiet)
		producer := func(ctx context.Context) (err error) {
			for n := count.Add(1); err == nil && (n <= fewest || n <= most && time.Now().Before(deadline)); n = count.Add(1) {
				err = produce(fmt.Sprint(n))(ctx)
			}
			return err
		}
		if err := together(ctx, slices.Repeat([]step{producer}, producers)...); err != nil {
			return err
		}
		return isCopy(ctx)
	}
	return all(produce("a"), mirror.createMirror, isCopy, func(ctx context.Context) error {
		return together(ctx, l.hasNoGap(copied), mirror.hasNoGap(copied), race)
	})
}

// hasNoGap reads up to the end of the log until done is closed. It polls, because a read that waits is woken only when a
// write has returned.
func (l log) hasNoGap(done <-chan struct{}) step {
	return func(ctx context.Context) error {
		source := l.server.(sharing).Source()
		request, err := l.firstRequest(ctx, source, 1<<20)
		for lastNews := time.Now(); err == nil && !happens(time.After(50*time.Microsecond+time.Since(lastNews)/8), done); {
			var answer host.ReadAnswer
			answer, err = source.Read(ctx, request)
			for _, chunk := range answer.Chunks {
				lastNews = time.Now()
				next := &request.Spans[0].From
				for _, e := range chunk.Entries {
					if e.Offset <= *next {
						*next = e.Next()
					}
				}
				if chunk.Outdated || chunk.Reason.ErrorCode != "" || *next < chunk.Next {
					return fmt.Errorf("%s does not return offset %d: %s", l.id, *next, cmp.Or(chunk.Reason.ErrorMessage, "Log.Describe has shown an end beyond it"))
				}
			}
		}
		return err
	}
}
