package hosttest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// The source of [pair.lateRecord] moves its start to lateStart, and then gets a record at lateOffset.
const lateStart, lateOffset = 1, 3

// lateRecord is a story in which a compacted source gets a record during CheckSource, which must be called again before
// that is copied. The kit does not see those calls. So the source also moves its start, which shows in the Positions.
func (p *pair) lateRecord(name string, copies func(mirror log, change step) step) step {
	return p.logStory(name, "a compacted source gets a record between CheckSource and the read", func(source, mirror log) []step {
		entries := from(0, "a", "b", "c", "d")
		for i := range entries {
			entries[i].Key = entries[i].Record
		}
		change := all(
			source.deleteBefore(lateStart), source.spans("DeleteRecords does not show in Topic", lateStart, lateOffset),
			source.produceEntries(entries[lateOffset]),
		)
		return []step{
			source.createCompacted(24*time.Hour, entries[0]), mirror.mirrors(entries[:1]),
			source.produceEntries(entries[1]), mirror.gets("Fetch does not copy a record that is produced later", entries[:2]),
			mirror.pause, source.produceEntries(entries[2]), copies(mirror, change),
		}
	})
}

// fetchedLate is that story for Fetch. A Copier copies such a record at once, and guards its cleaner instead.
func (p *pair) fetchedLate() step {
	if p.hasCopier() {
		return all()
	}
	return p.lateRecord("fetched-late", log.fetchesOnlyChecked)
}

// fetchesOnlyChecked judges the call of Fetch during which the source changes. Later calls wait for the verdict.
func (l log) fetchesOnlyChecked(change step) step {
	const message = "Fetch does not copy a record that is produced later"
	c := l.calls()
	var job *host.Job
	skipLaterCalls := func(context.Context) error {
		c.locked(func() {
			job = c.jobs[fsm.Fetch]
			c.skips = true
		})
		return nil
	}
	judge := func(ctx context.Context) error {
		isRunning := c.fetching()
		got, err := l.entries(ctx)
		switch {
		case err != nil:
			return err
		case len(got) > 0 && got[len(got)-1].Offset >= lateOffset:
			return l.hasCheckedAgain(job)
		case isRunning:
			return errors.New(message)
		}
		return nil
	}

	return all(
		l.resumeAndMeanwhile(all(skipLaterCalls, change)),
		func(ctx context.Context) error { return l.eventually(ctx, judge) },
		l.allowFetch, l.spans(message, lateStart, lateOffset+1),
	)
}

// drainsOnlyChecked judges each call of Drain for a promotion during which the source changes.
func (l log) drainsOnlyChecked(change step) step {
	observe := func(_ context.Context, job *host.Job) (func(result) error, error) {
		return func(got result) error {
			if l.index < len(got.offsets) && got.offsets[l.index] > lateOffset {
				return l.hasCheckedAgain(job)
			}
			return nil
		}, nil
	}
	return l.observing(observe, l.requestAndMeanwhile(link.Promote, "Drain", change), l.becomes(link.MirrorStopped))
}

// hasCheckedAgain returns a final error if the last CheckSource of a job has got the source from before its change.
func (l log) hasCheckedAgain(job *host.Job) error {
	if at := job.Positions(); l.index < len(at) && at[l.index].Start == 0 {
		return finalError{fmt.Errorf("%s copies beyond the ends that it has given CheckSource: stop there, and call CheckSource again", methodOf(job.Duty.Kind))}
	}
	return nil
}
