package hosttest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// This file checks the order in which Fetch describes, checks and appends. The checks blame only on evidence: a round that
// a slow machine or an unusual server keeps from showing anything counts as passed.

// loop is a mirror topic whose Fetch only the kit calls.
type loop struct {
	topic *topic
	// records are those of the source.
	records []string
	// hasEpochs is set if CheckSource gets them.
	hasEpochs bool
}

// loopStory returns steps for a mirror topic that has caught up. It omits them if the server's loop can't be watched,
// or is the library's own.
func (p *pair) loopStory(name string, steps func(*loop, context.Context) error) step {
	_, mirror := p.newTopics(p.east.side, mainRoute, name)
	l := &loop{topic: mirror, records: []string{"a", "b", "c"}}
	return all(
		mirror.mirrorsNew("a", "b"),
		mirror.fetchesAgain, mirror.pause, mirror.skipFetch, mirror.request(link.Resume),
		func(ctx context.Context) error {
			r := &copyRound{}
			if err := inOrder(ctx, l.produces("d"), l.catchesUpIn(r)); err != nil {
				return err
			}
			checked, _ := r.seen()
			if checked == nil || checked.IsOfCopier {
				return nil
			}
			l.hasEpochs = checked.HasEpochs
			return steps(l, ctx)
		},
	)
}

func (l *loop) sourceEnd() int64 { return int64(len(l.records)) }

func (l *loop) produces(record string) step {
	return func(ctx context.Context) error {
		l.records = append(l.records, record)
		return l.topic.peer.produce(record)(ctx)
	}
}

func (l *loop) catchesUpIn(r *copyRound) step {
	return func(ctx context.Context) error {
		_, err := l.topic.play(ctx, r, l.sourceEnd())
		return err
	}
}

// checkLateCopy holds a Fetch in CheckSource, while another one copies the same record.
func checkLateCopy(ctx context.Context, p *pair) error {
	return p.loopStory("late", func(l *loop, ctx context.Context) error {
		held, released := make(chan struct{}), make(chan struct{})
		release := sync.OnceFunc(func() { close(released) })
		late, other := &copyRound{}, &copyRound{}
		late.inSourceCheck = func() {
			close(held)
			<-released
		}
		if err := inOrder(ctx, l.produces("e"), func(ctx context.Context) error { return l.topic.begin(ctx, late) }); err != nil {
			return err
		}
		l.topic.comesTo(late, held)
		if err := l.topic.begin(ctx, other); err != nil {
			release()
			return errors.Join(err, l.topic.end(late))
		}

		l.topic.reaches(ctx, other, l.sourceEnd())
		other.cancel()
		happens(time.After(l.topic.Quiet), other.ended)
		release()
		happens(time.After(3*l.topic.Quiet), late.ended)
		if err := errors.Join(l.topic.end(late), l.topic.end(other)); err != nil {
			return err
		}
		return l.topic.hasOnly("Fetch must append only if the log still ends where its read began, because a late Fetch may have copied the records", l.records...)(ctx)
	})(ctx)
}

const textEachAppend = "without Epochs, Fetch must call CheckSource before each append, because a restore may have cut the source"

// checkEachAppend finds a Fetch without epochs that appends twice after one CheckSource.
func checkEachAppend(ctx context.Context, p *pair) error {
	return p.loopStory("appends", func(l *loop, ctx context.Context) error {
		if l.hasEpochs {
			return nil
		}
		return inOrder(ctx, l.checksBeforeALaterRecord, l.checksBeforeALaterBatch)
	})(ctx)
}

// checksBeforeALaterRecord produces a record when a round has appended the one before.
func (l *loop) checksBeforeALaterRecord(ctx context.Context) error {
	r := &copyRound{}
	if err := inOrder(ctx, l.produces("e"), func(ctx context.Context) error { return l.topic.begin(ctx, r) }); err != nil {
		return err
	}

	var err error
	if l.topic.reaches(ctx, r, l.sourceEnd()) {
		err = l.produces("f")(ctx)
		appended := err == nil && l.topic.reaches(ctx, r, l.sourceEnd())
		if _, checkedAgain := r.seen(); appended && !checkedAgain {
			err = errors.New(textEachAppend + ": it has appended a later record without that call")
		}
	}
	return errors.Join(err, l.topic.end(r))
}

// A backlog has more than twice the records and bytes of the usual batches, which have up to 1000 records or 1 MiB.
const backlogRecords, backlogRecordBytes = 2600, 1 << 10

// checksBeforeALaterBatch compares what a round copies of a backlog if it ends before its next change of the log, and if
// it may go on.
func (l *loop) checksBeforeALaterBatch(ctx context.Context) error {
	padding := strings.Repeat("x", backlogRecordBytes)
	for i, deadline := 0, time.Now().Add(3*l.topic.Quiet); i < backlogRecords && time.Now().Before(deadline); i++ {
		record := fmt.Sprintf("%04d%s", i, padding)
		if !l.topic.peer.accepts(ctx, func(ctx context.Context) error { return l.topic.peer.append(ctx, 0, l.topic.spell(record)) }) {
			break
		}
		l.records = append(l.records, record)
	}

	batch, isCutShort, err := l.appendsOnce(ctx)
	if err != nil || !isCutShort {
		return err
	}
	r := &copyRound{}
	growth, err := l.topic.play(ctx, r, l.sourceEnd())
	if checked, _ := r.seen(); err == nil && checked != nil && growth > batch+batch/2 {
		err = fmt.Errorf("%s: after one call it has appended %d records, in batches of %d", textEachAppend, growth, batch)
	}
	return err
}

// mostDutyChecks is how often a Fetch may check its duty up to its first append: for the topic, its partitions and
// the positions, each by Job.Check and by a Gate.
const mostDutyChecks = 8

// appendsOnce plays rounds that may check their duty once more each time, until one appends. isCutShort is set if that
// round wanted to change the log again.
func (l *loop) appendsOnce(ctx context.Context) (growth int64, isCutShort bool, err error) {
	for allowed := 1; allowed <= mostDutyChecks; allowed++ {
		var exceeded atomic.Bool
		r := &copyRound{}
		r.inDutyCheck = func(number int) {
			if number > allowed {
				exceeded.Store(true)
				r.cancel()
			}
		}
		growth, err = l.topic.play(ctx, r, l.sourceEnd())
		if err != nil || growth > 0 || !exceeded.Load() {
			return growth, growth > 0 && exceeded.Load(), err
		}
	}
	return 0, false, nil
}

// checkOrderOfDescriptions holds a Fetch before each change of the log in turn, until that is its append.
func checkOrderOfDescriptions(ctx context.Context, p *pair) error {
	return p.loopStory("order", func(l *loop, ctx context.Context) error {
		for number := 1; number <= mostDutyChecks; number++ {
			if isDecided, err := l.describesDuringAnAppend(ctx, number); isDecided || err != nil {
				return err
			}
		}
		return nil
	})(ctx)
}

// describesDuringAnAppend holds a round in one check of its duty, so with the lock of the mirror topic. A second round
// waits for that lock when it describes the mirror topic, and the source gets a record meanwhile. If the second round
// then has the append of the first but not that record, it has described the source first.
func (l *loop) describesDuringAnAppend(ctx context.Context, heldCheck int) (isDecided bool, err error) {
	held, released := make(chan struct{}), make(chan struct{})
	release := sync.OnceFunc(func() { close(released) })
	var gaveUp atomic.Bool
	first := &copyRound{}
	first.inDutyCheck = func(number int) {
		switch {
		case number == heldCheck:
			close(held)
			gaveUp.Store(!happens(time.After(3*l.topic.Quiet), released)) // the source may need the same lock
		case number > heldCheck:
			first.cancel()
		}
	}
	second := &copyRound{}
	second.inSourceCheck = func() { second.cancel() }

	before := l.topic.firstEnd(ctx)
	if err := inOrder(ctx, l.produces(fmt.Sprint("held ", heldCheck)), func(ctx context.Context) error { return l.topic.begin(ctx, first) }); err != nil {
		return false, err
	}
	if !l.topic.comesTo(first, held) {
		release()
		return true, l.topic.end(first)
	}

	if err := l.topic.begin(ctx, second); err != nil {
		release()
		return false, errors.Join(err, l.topic.end(first))
	}
	hasWaited := !happens(time.After(l.topic.Quiet/6), second.ended)
	err = inOrder(ctx, l.produces(fmt.Sprint("meanwhile ", heldCheck)), l.sourceShowsItsEnd)
	release()
	happens(time.After(10*l.topic.Quiet), second.ended)
	if err := errors.Join(err, l.topic.end(second), l.topic.end(first)); err != nil {
		return false, err
	}

	checked, _ := second.seen()
	if checked == nil || !hasWaited || gaveUp.Load() || before < 0 {
		return true, nil
	}
	hasAppend := len(checked.MirrorEnds) > 0 && checked.MirrorEnds[0] > before
	lacksRecord := len(checked.SourceEnds) > 0 && checked.SourceEnds[0] >= 0 && checked.SourceEnds[0] < l.sourceEnd()
	if hasAppend && lacksRecord {
		return true, errors.New("Fetch must describe the mirror topic first and then its source, or the mirror topic can seem to be ahead: " +
			"CheckSource has got a description of the source that is older than that of the mirror topic")
	}
	return l.topic.firstEnd(ctx) != before, nil
}

// sourceShowsItsEnd waits until Topic has the records that were produced.
func (l *loop) sourceShowsItsEnd(ctx context.Context) error {
	return l.topic.peer.eventually(ctx, func(ctx context.Context) error {
		if got := l.topic.peer.firstEnd(ctx); got >= 0 && got < l.sourceEnd() {
			return fmt.Errorf("Topic of %s returns the end offset %d for a log with %d records", l.topic.peer.id, got, l.sourceEnd())
		}
		return nil
	})
}
