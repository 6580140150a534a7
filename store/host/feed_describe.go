package host

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store"
)

const (
	// maxDescribed is the greatest number of topics in one call of Source.Describe.
	maxDescribed = 1000
	// Each list of [questions] usually has one call of Source.Describe under way, so that the topics that ask meanwhile
	// share the next one. Another call begins beside it if the newest has lasted for slowDescription, up to
	// maxDescribing calls at a time. If twice the duration of the last finished call is longer than slowDescription,
	// that time counts instead: a slow source may be overloaded or throttled, and more calls would only make each miss
	// its timeout.
	slowDescription = 500 * time.Millisecond
	maxDescribing   = 4
	// maxGathering limits the pause before a call of Source.Describe that is not Final, in which more topics can join
	// the call. The pause is a sixteenth of the duration of the last call. A new mirror topic needs several
	// descriptions in a row, and asks for each just after the last has arrived. Without the pause, the next call would
	// have begun by then, and the topic would wait for that call and for its own.
	maxGathering = 50 * time.Millisecond
)

// question is one topic's request for a description of its source. Many questions share a call of Source.Describe, but
// only a call that begins after they were asked: an earlier call could miss records that the asker must see.
type question struct {
	query TopicQuery
	// isWanted reports whether the asker still waits.
	isWanted func() bool
	// done is closed when topic or err is set.
	done  chan struct{}
	topic SourceTopic
	err   error
}

// questions has the requests for descriptions that wait for a call of Source.Describe, and the timing of those calls.
// The mutex of the [linkReader] guards the fields.
type questions struct {
	waiting []*question
	// calls is the number of calls of Source.Describe under way, and lastCall the time when the newest began. From them
	// and took, [linkReader.beginCall] decides whether the waiting questions get a call of their own yet.
	calls    int
	lastCall time.Time
	// took is the duration of the last call that has ended.
	took time.Duration
	// timer begins another call if the newest one is slow. It is nil if no call is planned.
	timer *time.Timer
}

// ask requests a description of a source topic, and returns at once. The question is answered in the background, unless
// ctx is done before its call begins. isFinal is for the questions on which a verb relies, such as those of a Drain.
// They get calls of their own, with [DescribeRequest].Final, so that they don't wait behind those of Fetch.
func (r *linkReader) ask(ctx context.Context, query TopicQuery, isFinal bool) *question {
	q := &question{query: query, isWanted: func() bool { return ctx.Err() == nil }, done: make(chan struct{})}
	all := &r.routine
	if isFinal {
		all = &r.final
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	all.waiting = append(all.waiting, q)
	r.beginCall(all)
	return q
}

// describe requests a description of a source topic like ask, and waits for it.
func (r *linkReader) describe(ctx context.Context, query TopicQuery, isFinal bool) (*SourceTopic, error) {
	return r.await(ctx, r.ask(ctx, query, isFinal))
}

func (r *linkReader) await(ctx context.Context, q *question) (*SourceTopic, error) {
	select {
	case <-q.done:
		return &q.topic, q.err
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-r.ctx.Done():
		return nil, ErrOvertaken
	}
}

// beginCall begins a call of Source.Describe for the waiting questions, or postpones it while earlier calls are under
// way. The caller must hold the mutex.
func (r *linkReader) beginCall(all *questions) {
	if len(all.waiting) == 0 || all.calls == maxDescribing || r.ctx.Err() != nil {
		return
	}
	if wait := time.Until(all.lastCall.Add(max(slowDescription, 2*all.took))); all.calls > 0 && wait > 0 {
		if all.timer == nil {
			all.timer = time.AfterFunc(wait, func() {
				r.mu.Lock()
				defer r.mu.Unlock()
				all.timer = nil
				r.beginCall(all)
			})
		}
		return
	}

	var gathering time.Duration
	if all == &r.routine && len(all.waiting) < maxDescribed {
		gathering = min(all.took/16, maxGathering)
	}
	all.calls++
	began := time.Now().Add(gathering)
	all.lastCall = began
	r.all.start(func() {
		time.Sleep(gathering)
		r.answerWaiting(all)

		r.mu.Lock()
		defer r.mu.Unlock()
		all.calls--
		all.took = time.Since(began)
		r.beginCall(all)
	})
}

// answerWaiting answers the oldest questions with one call of Source.Describe. A second question about the same topic
// waits for the next call, because an answer has one description for each name.
func (r *linkReader) answerWaiting(all *questions) {
	var asked, repeated []*question
	request := DescribeRequest{Final: all == &r.final}
	names := map[string]bool{}

	r.mu.Lock()
	for len(all.waiting) > 0 && len(asked) < maxDescribed {
		q := all.waiting[0]
		all.waiting[0], all.waiting = nil, all.waiting[1:]
		switch {
		case !q.isWanted():
		case names[q.query.Name]:
			repeated = append(repeated, q)
		default:
			names[q.query.Name] = true
			asked, request.Topics = append(asked, q), append(request.Topics, q.query)
		}
	}
	all.waiting = append(all.waiting, repeated...)
	r.beginCall(all)
	r.mu.Unlock()
	if len(asked) == 0 {
		return
	}

	answer, err := r.callDescribe(request)
	for _, q := range asked {
		q.err = err
		if err == nil {
			q.topic, q.err = answer.topic(q.query.Name)
		}
		close(q.done)
	}
}

func (r *linkReader) callDescribe(request DescribeRequest) (answer DescribeAnswer, err error) {
	r.mu.Lock()
	l, timeout := r.link, r.limits.describeTimeout
	r.mu.Unlock()

	err = r.call(r.ctx, l, timeout, func(ctx context.Context, source Source) (err error) {
		answer, err = source.Describe(ctx, request)
		return err
	})
	switch {
	case err != nil:
	case answer.ClusterID == "":
		err = misuse("Source.Describe has not named its cluster; set DescribeAnswer.ClusterID")
	case l.RemoteClusterID != "" && answer.ClusterID != l.RemoteClusterID:
		err = errOtherCluster
	}
	return answer, err
}

// topic returns the description of a topic, or why there is none.
func (a *DescribeAnswer) topic(name string) (SourceTopic, error) {
	t, ok := a.Topics[name]
	switch {
	case !ok:
		return SourceTopic{}, fmt.Errorf("%w: the source has not described topic %q", store.ErrNotYet, name)
	case t.Reason.ErrorCode != "":
		return SourceTopic{}, stalledByReason(&t.Reason)
	case t.Exists && t.Leaders != nil && len(t.Leaders) != t.Partitions:
		return SourceTopic{}, misuse("the source topic %q has %d partitions and %d leaders; set SourceTopic.Leaders for each partition", name, t.Partitions, len(t.Leaders))
	}
	return t, checkDescription("the source topic", name, &t.TopicInfo)
}

// Reading a source shows new records, and a deleted or truncated log. Only a description shows new partitions, a new
// start or another cleanup.policy. So idle topics are described from time to time, and a topic's Fetch is called again
// if its description has changed.

const (
	// A topic is described again after half the time for which it has been idle, within these limits.
	minIdlePause, maxIdlePause = 500 * time.Millisecond, 20 * time.Second
	// watchIdleTopics looks for topics to describe at an interval of idleTickPerTopic times the number of the link's
	// feeds, but between minIdlePause and maxIdleTick. The interval grows with the number of topics so that a large
	// link does not flood its source with descriptions.
	idleTickPerTopic, maxIdleTick = 5 * time.Millisecond, 10 * time.Second
)

// idleWatch is what a [feed] remembers while its topic is idle, that is, while Fetch has copied all records and waits
// for a wake. Reads don't show new partitions, a new start or another cleanup.policy, so the source is asked for a
// description now and then. The time of the next request follows from when the topic became idle, and when it was last
// described.
type idleWatch struct {
	since, describedAt time.Time
	// description is the [SourceTopic.fingerprint] of the last description of the source that [Job.CheckSource] has
	// accepted. If a later one differs, the topic's Fetch is woken.
	description uint64
}

func (w *idleWatch) pause() time.Duration {
	return min(max(w.describedAt.Sub(w.since)/2, minIdlePause), maxIdlePause)
}

// watchIdleTopics describes the idle topics until the reader ends.
func (r *linkReader) watchIdleTopics() {
	tick := minIdlePause
	for sleep.For(r.ctx, tick) == nil {
		var due []*feed
		due, tick = r.dueIdleFeeds()
		for feeds := range slices.Chunk(due, maxDescribed) {
			r.describeIdle(feeds)
		}
	}
}

// dueIdleFeeds returns the feeds of the idle topics to describe now, and the time until it should be called again. A
// topic is due when [idleWatch.pause] has passed since its last description. If one topic is due, those that have
// waited half of their pause join it, so that they share their requests from then on.
func (r *linkReader) dueIdleFeeds() (due []*feed, tick time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()

	now, isAnyDue := time.Now(), false
	for f := range r.feeds {
		if waited, pause := now.Sub(f.idle.describedAt), f.idle.pause(); f.wake != nil && waited >= pause/2 {
			due = append(due, f)
			isAnyDue = isAnyDue || waited >= pause
		}
	}
	if !isAnyDue {
		due = nil
	}
	return due, min(max(time.Duration(len(r.feeds))*idleTickPerTopic, minIdlePause), maxIdleTick)
}

// describeIdle describes the sources of idle topics in one call, and wakes the topics whose source has changed or can't
// be described. Their Fetch then describes the source again, and reports any error. If a source has no Leaders, its
// description can look the same after a truncation. So once such a topic's pause has grown to maxIdlePause, it is woken
// each time, and its Fetch can compare the records.
func (r *linkReader) describeIdle(feeds []*feed) {
	request := DescribeRequest{Topics: make([]TopicQuery, len(feeds))}
	for i, f := range feeds {
		request.Topics[i].Name = f.topic
	}
	answer, failure := r.callDescribe(request)

	var wakes []func()
	r.mu.Lock()
	now := time.Now()
	for _, f := range feeds {
		topic, err := answer.topic(f.topic)
		mayHideCut := !f.hasTerms && f.idle.pause() == maxIdlePause
		f.idle.describedAt = now
		if f.wake != nil && (failure != nil || err != nil || mayHideCut || topic.fingerprint() != f.idle.description) {
			wakes = append(wakes, f.notifyLocked())
		}
	}
	r.mu.Unlock()

	for _, wake := range wakes {
		wake()
	}
}

var fingerprintSeed = maphash.MakeSeed()

// fingerprint returns a hash of a description, to detect a change of the source. It omits Epochs and OffsetsSince,
// which depend on the request.
func (t *SourceTopic) fingerprint() uint64 {
	text := fmt.Appendf(make([]byte, 0, 256), "%s %t %d", t.ID, t.Compacted, t.TombstoneRetention)
	for _, list := range [...][]int64{t.StartOffsets, t.StableOffsets, t.EndOffsets, t.LeaderEnds} {
		text = binary.AppendVarint(text, int64(len(list)))
		for _, offset := range list {
			text = binary.AppendVarint(text, offset)
		}
	}
	for _, leader := range t.Leaders {
		text = binary.AppendVarint(binary.AppendVarint(text, int64(leader.Broker)), leader.Term)
	}
	return maphash.Bytes(fingerprintSeed, text)
}
