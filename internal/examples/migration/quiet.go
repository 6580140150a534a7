package main

import (
	"context"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Lags don't change during an outage either, and a source that is down gets no records from its running producers. So
// the command asks the source for its ends again and again. Only the pause between two equal answers counts as -quiet,
// and never the wait for an answer.

// maxLookPause is the longest pause between two looks. A shorter outage can go unnoticed.
const maxLookPause = 2 * time.Second

// quietTime is for how long a source topic was seen to have the same sum of ends.
type quietTime struct {
	end    int64
	lasted time.Duration
	// seenAt is the end of the last look that has got an answer. isUnanswered is set if a later one has not.
	seenAt       time.Time
	isUnanswered bool
	// isFresh is set for one step after an answer.
	isFresh bool
}

// look is one request for the ends of topics, which runs in the background.
type look struct {
	topics []*watched
	began  time.Time
	// done is closed when ended and sources are set.
	done    chan struct{}
	ended   time.Time
	sources map[string]*kafkasource.Topic
}

// measureQuiet notes the result of a look that has ended, or begins the next one if that is due.
func (p *promotion) measureQuiet(ctx context.Context, waiting []*watched) {
	for _, w := range waiting {
		w.quiet.isFresh = false
	}

	if p.look != nil {
		select {
		case <-p.look.done:
			p.noteLook(p.look)
			p.look = nil
		default:
		}
	} else if p.quiet > 0 && time.Since(p.lookedAt) >= min(p.quiet/5, maxLookPause) {
		p.look = p.beginLook(ctx, waiting)
	}
}

// beginLook skips the topics that only wait for their backlog. They get another look after it.
func (p *promotion) beginLook(ctx context.Context, waiting []*watched) *look {
	l := &look{began: time.Now(), done: make(chan struct{})}
	var names []string
	for _, w := range waiting {
		if w.mirror.Status != link.MirrorPendingStopped && (w.left() == 0 || !w.isStill(p.quiet)) {
			l.topics, names = append(l.topics, w), append(names, w.name)
		}
	}

	go func() {
		defer close(l.done)
		l.sources = p.describeAll(ctx, names)
		l.ended = time.Now()
	}()
	return l
}

func (p *promotion) noteLook(l *look) {
	isCounting, isAwaited := false, false
	for _, w := range l.topics {
		q, source := &w.quiet, l.sources[w.name]
		q.isUnanswered = source == nil || slices.Contains(source.EndOffsets, store.UnknownOffset)
		if q.isUnanswered {
			continue
		}

		var end int64
		for _, offset := range source.EndOffsets {
			end += offset
		}
		switch {
		case end != q.end, q.seenAt.IsZero():
			q.end, q.lasted = end, 0
		case q.seenAt.Equal(p.lookedAt) && q.lasted < p.quiet:
			q.lasted += l.began.Sub(q.seenAt)
			isCounting = true
			isAwaited = isAwaited || end <= w.end
		}
		q.seenAt, q.isFresh = l.ended, true
	}

	p.lookedAt = l.ended
	if isCounting {
		p.uncounted += l.ended.Sub(l.began)
	}
	if isAwaited {
		p.advancedAt, p.uncounted = p.advancedAt.Add(p.uncounted), 0
	}
}

// isQuietNow reports whether the source has just confirmed that -quiet is over, and that it has no further record.
func (p *promotion) isQuietNow(w *watched) bool {
	return p.quiet == 0 || w.isStill(p.quiet) && w.quiet.isFresh && w.quiet.end <= w.end
}
