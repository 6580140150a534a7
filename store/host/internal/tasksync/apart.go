package tasksync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// A read of many topics does not tell which of them hangs. So under a host.Copier, a sync reads configs and end offsets
// in these steps. The second Drain of a last sync begins at step 3.
//
//  1. [apartRead.all] makes one read for all topics, except those that an earlier sync has skipped. It waits
//     [pacing.HangsAfter], or twice as long as their last shared read took. Usually, the procedure ends here.
//  2. [apartRead.together] lets that read go on, and races it with step 3 for each of its topics. If it returns before
//     all of those have ended, its result counts, and they are canceled. The excepted topics get step 3 afterwards.
//  3. [apartRead.alone] reads one topic, and waits aloneWait, or twice as long as its last read alone took. It then
//     leaves the read if the topic was skipped before, or as soon as it [apartRead.holdsUpOthers]. The sync skips the
//     topic.
//  4. A read that was left keeps its time limit, and is not begun again meanwhile. Its result is dropped, but its
//     duration is kept in the topic's [pace]. So the next sync waits long enough, and a slow topic is synced in the
//     end.
//
// These steps must not burden a server that is only slow. While it [apartRead.isOverloaded], each read of step 1 or 3
// gets its whole limit. While maxLeftReads shared reads are left, step 1 is omitted.
//
// So a hanging topic delays the sync of up to 1000 others by these times, depending on where it hangs:
//
//   - in a call of the log that has already lasted [pacing.HangsAfter]: not at all;
//   - in a read of configs or end offsets: 6 seconds for steps 1 and 3, and aloneWait when the read is tried again;
//   - in the Drain of a last sync: aloneWait for each group of as many hanging topics as the host's Concurrency;
//   - in a write, which is divided by topic after its timeout: 11 seconds inside Copier.WriteTask, and 15 outside.

const (
	// aloneWait is the least time that a sync waits for the read of a single topic.
	aloneWait = 2 * time.Second
	// quietSkip is how long the duty of a skipped topic waits without a reason.
	quietSkip = 30 * time.Second
	// maxLeftReads is the greatest number of a link's reads of several topics that outlast their caller's wait.
	maxLeftReads = 32
	// overloadLasts is for how many time limits of a read an overload is remembered.
	overloadLasts = 5
)

type readKind int

const (
	ofSourceConfigs readKind = iota
	ofMirrorConfigs
	ofEnds
	ofDrain
	readKinds
)

// pace is what is known about one kind of read for one topic. It is zero while those reads are quick.
type pace struct {
	// together and alone are the durations of the last read that was answered, with other topics and without.
	together, alone time.Duration
	// left is the last read of this topic alone that was left.
	left shared.Left
	// skipped is when a sync first went on without the topic, and isLate is set if a read has reached its limit since. Both
	// are zero after an answer.
	skipped time.Time
	isLate  bool
}

func (m *Memory) paceOf(kind readKind) (p pace) {
	m.use(func(r *remembered) { p = r.paces[kind] })
	return p
}

func (m *Memory) changePace(kind readKind, change func(pace) pace) {
	m.use(func(r *remembered) {
		switch p := change(r.paces[kind]); {
		case p == pace{left: p.left} && !p.left.IsRunning():
			delete(r.paces, kind)
		case r.paces == nil:
			r.paces = map[readKind]pace{kind: p}
		default:
			r.paces[kind] = p
		}
	})
}

// apartRead is one read of some topics.
type apartRead[T any] struct {
	*topicSync
	attempt *scheduler.Attempt
	kind    readKind
	limit   limit
	// isForSome is set if other topics of the sync wait that don't need this read yet.
	isForSome bool
	// read may outlast the sync, which uses its items again. So it gets only their duties.
	read func(context.Context, []*Duty) (T, error)

	answers sync.Mutex
	// lastAnswer is when a read has last returned, and firstTook how long the first one needed.
	lastAnswer time.Time
	firstTook  time.Duration
}

var errLeft = errors.New("host: nobody waits for the read")

// isOverloaded reports whether reads have lately run out of time while others were still being answered, and have been
// slow since. More reads would make that worse, so each read then gets its whole limit first.
func (r *apartRead[T]) isOverloaded() bool {
	at := r.overloadedAt[r.kind].Load()
	return at != nil && time.Since(*at)/overloadLasts < r.limit.time
}

// all reads the topics of items, and passes each result to use, one at a time. It skips the topics that hang, and returns
// the worst error of the others.
func (r *apartRead[T]) all(ctx context.Context, items []*item, use func([]*item, T, error)) error {
	if !r.cfg.HasCopier() {
		result, err := r.read(ctx, dutiesOf(items))
		use(items, result, err)
		return err
	}

	var alone []*item
	together, wait := make([]*item, 0, len(items)), pacing.HangsAfter
	isOverloaded := r.isOverloaded()
	if isOverloaded {
		wait = r.limit.time + leavePeriod
	}
	for _, it := range items {
		switch p := it.memory.paceOf(r.kind); {
		case it.isSkipped:
		case p.left.IsRunning(), !p.skipped.IsZero() && !isOverloaded:
			alone = append(alone, it)
		default:
			together, wait = append(together, it), max(wait, 2*p.together)
		}
	}
	if len(together) < 2 || r.leftReads.Load() >= maxLeftReads {
		return r.each(ctx, append(alone, together...), use)
	}
	return shared.Worse(r.together(ctx, together, wait, use), r.each(ctx, alone, use))
}

// together makes one read for all items, and after wait does step 2.
func (r *apartRead[T]) together(ctx context.Context, items []*item, wait time.Duration, use func([]*item, T, error)) (failure error) {
	result, err := r.call(ctx, items, wait, func(returned <-chan struct{}) error {
		racing, stop := context.WithCancel(ctx)
		defer stop()
		r.leftReads.Add(1)
		r.cfg.Go(func() {
			<-returned
			r.leftReads.Add(-1)
			stop()
		})

		failure = r.each(racing, items, use)
		if shared.Left(returned).IsRunning() {
			return errLeft
		}
		return nil
	})
	if errors.Is(err, errLeft) {
		return failure
	}
	use(items, result, err)
	return err
}

// each reads all items at the same time, because any number of them may hang.
func (r *apartRead[T]) each(ctx context.Context, items []*item, use func([]*item, T, error)) (failure error) {
	results, errs := make([]T, len(items)), make([]error, len(items))
	var reading sync.WaitGroup
	for i, it := range items {
		reading.Go(func() { results[i], errs[i] = r.alone(ctx, it) })
	}
	reading.Wait()

	for i, it := range items {
		if !it.isSkipped {
			use(items[i:i+1], results[i], errs[i])
			failure = shared.Worse(failure, errs[i])
		}
	}
	return failure
}

// alone reads one topic, or skips it.
func (r *apartRead[T]) alone(ctx context.Context, it *item) (zero T, _ error) {
	if !r.cfg.HasCopier() {
		return r.read(ctx, []*Duty{it.Duty})
	}
	before := it.memory.paceOf(r.kind)
	if before.left.IsRunning() {
		return zero, r.skip(it)
	}

	topics := r.size()
	wasDone := false // a read gets one period to notice the end of its context
	result, err := r.call(ctx, []*item{it}, max(aloneWait, 2*before.alone), func(returned <-chan struct{}) error {
		if !wasDone {
			wasDone = ctx.Err() != nil
			if wasDone || r.isOverloaded() || before.skipped.IsZero() && !r.holdsUpOthers(topics) {
				return nil
			}
		}

		it.memory.changePace(r.kind, func(p pace) pace {
			p.left = returned
			if p.skipped.IsZero() {
				p.skipped = time.Now()
			}
			return p
		})
		return errLeft
	})
	if errors.Is(err, errLeft) {
		return zero, r.skip(it)
	}
	return result, err
}

// holdsUpOthers reports whether other topics wait for the reads under way, which began when the link had so many topics. A
// server that answers one read after the other is only slow.
func (r *apartRead[T]) holdsUpOthers(topics int) bool {
	r.answers.Lock()
	last, took := r.lastAnswer, r.firstTook
	r.answers.Unlock()
	if !last.IsZero() {
		return time.Since(last) >= max(aloneWait, 2*took)
	}

	if r.isForSome {
		return true
	}
	if r.attempt != r.promptAttempt.Load() { // a round holds up only the topics that have come since
		return r.size() > topics
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	isHeldUp := func(it *item) bool { return !it.isAbandoned.Load() && !r.prompted[it.Topic] }
	return slices.ContainsFunc(r.waiting, isHeldUp) || slices.ContainsFunc(r.first, isHeldUp)
}

// skip removes a topic from the sync, and returns its error.
func (r *apartRead[T]) skip(it *item) error {
	p := it.memory.paceOf(r.kind)
	err := fmt.Errorf("topic %q is skipped while %s has not returned", it.Topic, r.limit.call)
	if p.isLate {
		err = fmt.Errorf("topic %q is skipped: %v", it.Topic, r.limit)
	}
	switch r.kind {
	case ofSourceConfigs:
		err = fmt.Errorf("%w; check the other cluster", err)
	case ofMirrorConfigs, ofEnds:
		err = fmt.Errorf("%w; check this cluster", err)
	}

	if it.done != nil && (p.skipped.IsZero() || time.Since(p.skipped) < quietSkip) {
		it.skip(fmt.Errorf("%w: %w", store.ErrNotYet, err))
	} else {
		it.skip(shared.Stalled(link.TaskInternalError, err))
	}
	return it.err
}

// call makes one read, and notes its pace. If check leaves it, it goes on until the deadline of ctx, or [Engine.Clear].
func (r *apartRead[T]) call(ctx context.Context, items []*item, wait time.Duration, check func(<-chan struct{}) error) (T, error) {
	ctx, end := hostcall.Part(ctx)
	defer end()

	began, duties := time.Now(), dutiesOf(items)
	deadline, ok := ctx.Deadline()
	if !ok {
		deadline = began.Add(r.limit.time)
	}
	own, cancel := context.WithDeadline(context.WithoutCancel(ctx), deadline)
	r.reads.Store(&cancel, nil)
	stop := context.AfterFunc(ctx, func() {
		if !isPastDeadline(ctx) {
			cancel()
		}
	})
	defer stop()

	leaving := shared.Leaving{Go: r.cfg.Go, Check: check, First: wait, Period: leavePeriod}
	return shared.CallOrLeave(leaving, func() (T, error) {
		defer r.reads.Delete(&cancel)
		defer cancel()
		result, err := catchPanic(own, r.attempt, func() (T, error) { return r.read(own, duties) })
		if !errors.Is(own.Err(), context.Canceled) {
			r.notePace(duties, time.Since(began), err, isPastDeadline(own))
		}
		return result, err
	})
}

func (r *apartRead[T]) notePace(duties []*Duty, took time.Duration, err error, isLate bool) {
	isAnswer := !isLate && !r.limit.isMissed(err, took) && !errors.Is(err, shared.ErrOvertaken)
	r.answers.Lock()
	isCrowdedOut := isLate && time.Since(r.lastAnswer) < took/2
	if isAnswer {
		if r.lastAnswer.IsZero() {
			r.firstTook = took
		}
		r.lastAnswer = time.Now()
	}
	r.answers.Unlock()
	if isCrowdedOut || isAnswer && took >= pacing.HangsAfter && r.isOverloaded() {
		r.overloadedAt[r.kind].Store(new(time.Now()))
	}

	took = took.Truncate(time.Second) // a quick topic needs no memory
	for _, d := range duties {
		d.memory.changePace(r.kind, func(p pace) pace {
			switch {
			case !isAnswer:
				p.isLate = !p.skipped.IsZero() && (p.isLate || isLate)
			case len(duties) > 1:
				p = pace{together: took, alone: min(p.alone, took), left: p.left}
			default:
				p = pace{together: p.together, alone: took, left: p.left}
			}
			return p
		})
	}
}

func dutiesOf(items []*item) []*Duty {
	duties := make([]*Duty, len(items))
	for i, it := range items {
		duties[i] = it.Duty
	}
	return duties
}

// namesOf returns the names of the mirror topics, or of their sources unless remote is nil.
func namesOf(duties []*Duty, remote *store.Link) []string {
	names := make([]string, len(duties))
	for i, d := range duties {
		names[i] = d.nameOn(remote)
	}
	return names
}

func (d *Duty) nameOn(remote *store.Link) string {
	if remote != nil {
		return d.SourceTopic
	}
	return d.Topic
}
