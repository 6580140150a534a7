package host

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"slices"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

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
	// maxUndescribed is how long an idle topic waits for the descriptions of the others before it asks by itself.
	maxUndescribed = 2 * time.Minute
)

// idleWatch is what a [feed] remembers while its topic is idle, that is, while Fetch has copied all records and waits
// for a wake. Reads don't show new partitions, a new start or another cleanup.policy, so the source is asked for a
// description now and then. The time of the next request follows from when the topic became idle, and when it was last
// described.
type idleWatch struct {
	since, describedAt moment
	// description is the [SourceTopic.fingerprint] of the last description of the source that [Job.CheckSource] has
	// accepted. If a later one differs, the topic's Fetch is woken.
	description uint64
	// log is the mirror topic's log at that check.
	log mirrorLog
}

func (w *idleWatch) pause() time.Duration {
	return min(max(w.describedAt.sub(w.since)/2, minIdlePause), maxIdlePause)
}

// watchIdleTopics describes the idle topics until the reader ends. It never waits for the source, so that it can wake the
// topics for which a call hangs.
func (r *linkReader) watchIdleTopics() {
	var isDescribing atomic.Bool
	tick := minIdlePause
	for sleep.For(r.ctx, tick) == nil {
		if isDescribing.Load() {
			r.wakeUnanswered()
			continue
		}

		var due []*feed
		if due, tick = r.dueIdleFeeds(); len(due) > 0 {
			isDescribing.Store(true)
			r.all.start(func() {
				defer isDescribing.Store(false)
				for len(due) > 0 && r.ctx.Err() == nil {
					due = r.describeIdle(due)
				}
			})
		}
	}
}

// wakeUnanswered wakes the idle topics that have waited too long for the source. Their Fetch then shows why.
func (r *linkReader) wakeUnanswered() {
	r.mu.Lock()
	defer r.unlockAndWake()
	now := r.now()
	for f := range r.feeds {
		waitsSince := min(moment(f.answeredAt.Load()), cmp.Or(f.askedSince, now))
		if f.wake != nil && (now.sub(waitsSince) >= condition.WakeAfter || now.sub(f.idle.describedAt) >= maxUndescribed) {
			f.notifyLocked()
		}
	}
}

// dueIdleFeeds returns the feeds of the idle topics to describe now, and the time until it should be called again. A
// topic is due when [idleWatch.pause] has passed since its last description. If one topic is due, those that have
// waited half of their pause join it, so that they share their requests from then on.
func (r *linkReader) dueIdleFeeds() (due []*feed, tick time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()

	now, isAnyDue := r.now(), false
	for f := range r.feeds {
		if waited, pause := now.sub(f.idle.describedAt), f.idle.pause(); f.wake != nil && waited >= pause/2 {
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
//
// It returns the feeds for which the call had no room.
func (r *linkReader) describeIdle(feeds []*feed) (rest []*feed) {
	r.mu.Lock()
	asked, askedAt := make([]*question, min(len(feeds), r.topicsPerCall())), r.now()
	for i := range asked {
		asked[i] = &question{feed: feeds[i], query: TopicQuery{Name: feeds[i].topic}}
		feeds[i].noteQuestion(askedAt)
	}
	r.mu.Unlock()
	r.answer(asked)

	r.mu.Lock()
	defer r.unlockAndWake()
	now := r.now()
	for _, q := range asked {
		f := q.feed
		mayHideCut := !f.hasTerms && f.idle.pause() == maxIdlePause
		f.idle.describedAt = now
		switch {
		case f.wake == nil:
		case q.err != nil || mayHideCut || q.topic.fingerprint() != f.idle.description:
			f.notifyLocked()
		default: // the last check still holds
			f.noteAnswer(now)
		}
	}
	return slices.DeleteFunc(feeds[len(asked):], func(f *feed) bool { return f.wake == nil })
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
