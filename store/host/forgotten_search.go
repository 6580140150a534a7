package host

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
)

// The first search comes forgottenDelay after the start, when the host has the work of most mirror topics, and skips them.
const forgottenDelay, forgottenPeriod = time.Second, 5 * time.Second

// watchForgottenLogs begins and ends the alarm of forgotten logs while no client writes, until ctx is done.
func (h *host) watchForgottenLogs(ctx context.Context) {
	search := logSearch{host: h}
	for pause := forgottenDelay; sleep.For(ctx, pause) == nil; pause = forgottenPeriod {
		c := h.knownCopier()
		if c == nil || c.cluster.Load() == nil {
			h.unchecked.Clear()
			continue
		}

		for topic := range c.forgotten.since.Range { // one is enough for the alarm
			if isForgotten, err := c.updateForgotten(ctx, topic.(string)); isForgotten || err != nil {
				break
			}
		}
		if err := search.run(ctx, c); err != nil && ctx.Err() == nil {
			h.warnOnce("the search for logs that the store has forgotten has failed, and is repeated", slog.Any("error", h.links.hideSecretsIn(err)))
		}
	}
}

// logSearch finds the [forgottenLogs]. It checks every log after a start, an import or a Bind. It also checks each topic
// whose work has ended, because a database can go back to an older state by itself.
type logSearch struct {
	*host
	// listedAt is topicLocks.binds at the last listing, which is at least 1.
	listedAt int32
	// due has the topics that are left. After an error they wait until retryAt, with a pause that doubles up to an hour.
	due     []string
	pause   time.Duration
	retryAt time.Time
}

// run checks the topics that are due, and returns the first error of the log.
func (s *logSearch) run(ctx context.Context, c *Copier) (first error) {
	for topic := range s.unchecked.Range {
		s.unchecked.Delete(topic)
		s.due, s.retryAt = append(s.due, topic.(string)), time.Time{}
	}
	binds := c.topics.binds.Load()
	if isDone := s.listedAt == binds && len(s.due) == 0; isDone || time.Until(s.retryAt) > 0 {
		return nil
	}

	limited, cancel := context.WithTimeout(ctx, tickTimeout)
	defer cancel()
	if _, err := c.readPast(limited); err != nil {
		return nil // the status shows an outage of the store anyway
	}
	if s.listedAt != binds {
		var all []string
		if all, first = catchPanic(limited, c, func() ([]string, error) { return c.log.Topics(limited) }); first == nil {
			s.listedAt, s.due = binds, all
		}
	}

	slices.Sort(s.due)
	s.due = slices.DeleteFunc(slices.Compact(s.due), func(topic string) (isChecked bool) {
		if ctx.Err() != nil || s.observations.named(topic) != nil { // the store has given the host its work
			return true
		}
		_, err := c.updateForgotten(ctx, topic)
		first = cmp.Or(first, err)
		return err == nil
	})

	s.pause = min(max(2*s.pause, forgottenPeriod), time.Hour)
	if first == nil {
		s.pause, s.due = 0, nil
	}
	s.retryAt = time.Now().Add(s.pause)
	return first
}
