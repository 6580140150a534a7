package host

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// The scheduler logs the errors that work returns. But a call that hangs returns none, and a Fetch goes on while the
// reads of a partition fail. This file logs such hold-ups. It follows the alarms of the [Status], and not the reasons
// in the API, because an open transaction or a quota is a reason on a quiet day.

// holdUpPeriod is the time between two looks at the alarms.
const holdUpPeriod = 5 * time.Second

// holdUp is a trouble that topics of a link share. It has one warning, and one line at its end.
type holdUp struct {
	link  string
	cause pacing.Cause
}

// holdUpLog is the state of [host.logHoldUps].
type holdUpLog struct {
	*host
	warnings pacing.Causes[string] // by link
	// seen has the hold-ups of the last look. One must be seen twice, because the stored reason of a failure outlasts
	// that failure by a moment.
	seen map[holdUp]map[string]error
	// unwarned has the topics of the last look that no warning covers. Their errors may never have the same text twice.
	unwarned map[string]bool
	// warned has the hold-ups whose end is still to be logged.
	warned map[holdUp]*heldTopics
	// absent has the held topics that this process no longer had at the last look. One must be absent twice, because a
	// host that loses the store stops its topics a moment before it shows the outage.
	absent map[string]bool
}

type heldTopics struct {
	example string // the topic in the warning
	topics  map[string]error
}

// logHoldUps returns when ctx is done.
func (h *host) logHoldUps(ctx context.Context) {
	l := holdUpLog{host: h, unwarned: map[string]bool{}, warned: map[holdUp]*heldTopics{}}
	for sleep.For(ctx, holdUpPeriod) == nil {
		found := h.findHoldUps()
		for key, topics := range found {
			if held := l.warned[key]; held != nil {
				maps.Copy(held.topics, topics)
			} else if l.wasSeen(key, topics) {
				l.warn(ctx, key, topics)
			}
		}
		l.remember(found)
		l.logEnds(ctx)
	}
}

// wasSeen reports whether the last look has found a hold-up too, if only with another text.
func (l *holdUpLog) wasSeen(key holdUp, topics map[string]error) bool {
	for topic := range topics {
		if l.unwarned[topic] {
			return true
		}
	}
	return l.seen[key] != nil
}

func (l *holdUpLog) remember(found map[holdUp]map[string]error) {
	l.seen = found
	clear(l.unwarned)
	for _, topics := range found {
		for topic := range topics {
			l.unwarned[topic] = true
		}
	}
	for _, held := range l.warned {
		for topic := range held.topics {
			delete(l.unwarned, topic)
		}
	}
}

// findHoldUps returns the hold-ups that no other warning tells, each with its errors by topic.
func (h *host) findHoldUps() map[holdUp]map[string]error {
	troubled := h.observations.listTroubled()
	if len(troubled) == 0 {
		return nil
	}

	hasFailed := map[string]bool{}
	for _, f := range h.tasks.Status().Failures {
		if !scheduler.IsOfHost(f.Err) && classify(f.Err) != scheduler.Waits {
			hasFailed[f.Topic] = true
		}
	}

	found := map[holdUp]map[string]error{}
	for topic, o := range troubled {
		err := view(o, condition.View.HoldUp)
		if err == nil || errors.Is(err, errAppendFailed) || hasFailed[topic] && !view(o, condition.View.Hangs) {
			continue
		}

		key := holdUp{link: o.linkName.Value(), cause: pacing.CauseOf(err, topic)}
		if found[key] == nil {
			found[key] = map[string]error{}
		}
		found[key][topic] = err
	}
	return found
}

func (l *holdUpLog) warn(ctx context.Context, key holdUp, topics map[string]error) {
	example := slices.Min(slices.Collect(maps.Keys(topics)))
	duty := l.tasks.ActionOf(scheduler.Subject{Kind: subjectTopic, Name: example})
	if duty == nil || !l.warnings.Allow(key.link, key.cause, time.Now()) {
		return
	}

	l.warned[key] = &heldTopics{example: example, topics: topics}
	l.opts.Logger.LogAttrs(ctx, slog.LevelWarn, "mirror topics are held up",
		slog.Any("error", l.redact(duty, topics[example])),
		slog.String("link", key.link), slog.String("topic", example), slog.Int("topics", len(topics)))
}

// logEnds logs the end of each hold-up whose topics have all recovered. Another failure of a topic, its link or the
// store is no recovery, although it hides the hold-up.
func (l *holdUpLog) logEnds(ctx context.Context) {
	wasAbsent := l.absent
	l.absent = nil
	if len(l.warned) == 0 {
		return
	}
	if _, err := seam.Of(l.cluster).WorkOutage(); err != nil {
		return
	}

	fails := map[string]bool{}
	for _, f := range l.tasks.Status().Failures {
		if f.Link == "" { // the store fails
			return
		}
		fails[f.Topic] = true
	}
	l.absent = map[string]bool{}
	hasRecovered := func(topic string, _ error) bool {
		o := l.observations.named(topic)
		if o == nil {
			l.absent[topic] = true
			return !fails[topic] && wasAbsent[topic]
		}
		return !fails[topic] && view(o, condition.View.IsPastHoldUp)
	}

	for key, held := range l.warned {
		maps.DeleteFunc(held.topics, hasRecovered)
		if len(held.topics) == 0 {
			delete(l.warned, key)
			l.warnings.NoteRecovery(key.link)
			l.opts.Logger.LogAttrs(ctx, slog.LevelInfo, "mirror topics are no longer held up",
				slog.String("link", key.link), slog.String("topic", held.example))
		}
	}
}
