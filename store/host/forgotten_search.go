package host

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
)

// The first search comes forgottenDelay after the start, when the host has the work of most mirror topics, and skips them.
const forgottenDelay, forgottenPeriod = time.Second, 5 * time.Second

// logSearch has the logs that may be [forgottenLogs]: every log after a start, an import or a Bind, and each topic whose
// work has ended, because a database can go back to an older state by itself. The zero value is ready.
type logSearch struct {
	mu      sync.Mutex
	pending map[string]bool

	// Only [host.watchForgottenLogs] uses the other fields.

	// listedAt is topicLocks.binds at the last listing, which is at least 1.
	listedAt int32
	// failed has the topics whose check is repeated at retryAt. The pause doubles up to an hour.
	failed  []string
	pause   time.Duration
	retryAt time.Time
}

func (s *logSearch) add(topic string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.pending == nil {
		s.pending = map[string]bool{}
	}
	s.pending[topic] = true
}

// take returns the added topics, and forgets them.
func (s *logSearch) take() []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	topics := slices.Collect(maps.Keys(s.pending))
	s.pending = nil
	return topics
}

// watchForgottenLogs begins and ends the alarm of forgotten logs while no client writes, until ctx is done.
func (h *host) watchForgottenLogs(ctx context.Context) {
	for pause := forgottenDelay; sleep.For(ctx, pause) == nil; pause = forgottenPeriod {
		c := h.knownCopier()
		if c == nil || c.cluster.Load() == nil {
			h.logSearch.take()
			continue
		}

		for _, topic := range c.forgotten.topics() { // one is enough for the alarm
			if isForgotten, err := c.updateForgotten(ctx, topic); isForgotten || err != nil {
				break
			}
		}
		if err := h.searchLogs(ctx, c); err != nil && ctx.Err() == nil {
			h.warnOnce("the search for logs that the store has forgotten has failed, and is repeated", slog.Any("error", h.links.hideSecretsIn(err)))
		}
	}
}

// searchLogs checks the topics that are due, and returns the first error of the log.
func (h *host) searchLogs(ctx context.Context, c *Copier) (first error) {
	s, binds := &h.logSearch, c.topics.binds.Load()
	topics := s.take()
	hasMore := s.listedAt != binds || len(s.failed) > 0
	if isDue := hasMore && time.Until(s.retryAt) <= 0; !isDue && len(topics) == 0 {
		return nil
	}

	limited, cancel := context.WithTimeout(ctx, tickTimeout)
	defer cancel()
	if _, err := c.readPast(limited); err != nil { // the status shows an outage of the store anyway
		for _, topic := range topics {
			s.add(topic)
		}
		return nil
	}
	if s.listedAt != binds {
		var all []string
		if all, first = catchPanic(limited, c, func() ([]string, error) { return c.log.Topics(limited) }); first == nil {
			s.listedAt, s.failed, topics = binds, nil, all
		}
	}

	topics, s.failed = slices.Concat(topics, s.failed), nil
	slices.Sort(topics)
	for _, topic := range slices.Compact(topics) {
		if ctx.Err() != nil || h.observations.named(topic) != nil { // the store has given the host its work
			continue
		}
		if _, err := c.updateForgotten(ctx, topic); err != nil {
			s.failed, first = append(s.failed, topic), cmp.Or(first, err)
		}
	}

	s.pause = min(max(2*s.pause, forgottenPeriod), time.Hour)
	if first == nil {
		s.pause = 0
	}
	s.retryAt = time.Now().Add(s.pause)
	return first
}
