package controlplane

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

const (
	// The pauses between two rounds of a loop.
	fastPause = 50 * time.Millisecond
	slowPause = time.Second
	// callsPerLoop limits the calls of Work that one loop makes at once, and also within one fastPause.
	callsPerLoop = 64
	// callTimeout ends a query or a call of Work that hangs. Give your brokers and your transport shorter timeouts, so
	// that Work has time left to store why a verb waits.
	callTimeout = 30 * time.Second
)

// Loop calls Work for the topics of one cluster, and logs what an operator must know.
type Loop struct {
	worker *work.Worker
	db     Queries
	behind func() []string
	alarms *alarms
}

// NewLoop returns a Loop. behind returns the topics whose last successful Fetch was not caught up.
func NewLoop(worker *work.Worker, db Queries, behind func() []string, log *slog.Logger) *Loop {
	return &Loop{worker: worker, db: db, behind: behind, alarms: newAlarms(log)}
}

// Run works until ctx is done, and then waits for its calls. Each loop has its own goroutines, so a verb never waits
// for idle topics, or for topics that catch up. But a call that hangs blocks its topic and one of the callsPerLoop in
// its own loop until it times out, so a failover can wait for promotions that hang.
func (l *Loop) Run(ctx context.Context) {
	var loops sync.WaitGroup
	loops.Go(func() { l.repeat(ctx, "verbs", fastPause, l.db.TopicsWithVerb) })
	loops.Go(func() { l.repeat(ctx, "behind", fastPause, l.topicsBehind) })
	loops.Go(func() { l.repeat(ctx, "all", slowPause, l.allTopics) })
	loops.Go(func() { l.repeat(ctx, "retries", slowPause, l.topicsToRetry) })
	loops.Wait()
}

func (l *Loop) topicsBehind(ctx context.Context) ([]string, error) {
	return l.db.ActiveAmong(ctx, l.behind())
}

// allTopics includes the topics with an alarm, so that the alarm of a deleted or stopped topic ends.
func (l *Loop) allTopics(ctx context.Context) ([]string, error) {
	topics, err := l.db.LinkedTopics(ctx)
	return append(topics, l.alarms.topics()...), err
}

// topicsToRetry lets an error that lasts be logged without waiting for the next round of all topics.
func (l *Loop) topicsToRetry(context.Context) ([]string, error) { return l.alarms.unconfirmed(), nil }

// listFunc returns the topics of one round.
type listFunc func(context.Context) ([]string, error)

// repeat runs one loop. A round does not wait for its last calls, and the next round skips their topics. Two loops may
// work on one topic at once, which the revisions make harmless.
func (l *Loop) repeat(ctx context.Context, name string, pause time.Duration, list listFunc) {
	var calls sync.WaitGroup
	defer calls.Wait()
	var running sync.Map
	slots := make(chan struct{}, callsPerLoop)

	for ctx.Err() == nil {
		for _, topic := range l.listRound(ctx, name, list) {
			if _, isRunning := running.LoadOrStore(topic, true); isRunning {
				continue
			}
			select {
			case slots <- struct{}{}:
			case <-ctx.Done():
				return
			}

			calls.Go(func() {
				began := time.Now()
				l.workOn(ctx, topic)
				running.Delete(topic)
				sleep(ctx, fastPause-time.Since(began)) // calls that fail at once must not flood the database
				<-slots
			})
		}
		sleep(ctx, pause)
	}
}

// listRound sorts the topics, so that each has the same place in every round, and waits for one round at most.
func (l *Loop) listRound(ctx context.Context, name string, list listFunc) []string {
	began := time.Now()
	queryCtx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	topics, err := list(queryCtx)
	if ctx.Err() != nil {
		return nil
	}
	l.alarms.noteResult(subject{loop: name}, "", began, err)

	slices.Sort(topics)
	return slices.Compact(topics)
}

// workOn calls Work once, and passes the result and the stored row to the alarms.
func (l *Loop) workOn(ctx context.Context, topic string) {
	began := time.Now()
	workCtx, cancelWork := context.WithTimeout(ctx, callTimeout)
	defer cancelWork()
	workErr := l.worker.Work(workCtx, topic)

	queryCtx, cancelQuery := context.WithTimeout(ctx, callTimeout)
	defer cancelQuery()
	row, half, queryErr := l.db.TopicWithLink(queryCtx, topic)
	if ctx.Err() != nil { // a shutdown is no fault
		return
	}
	if queryErr == nil {
		l.alarms.noteRow(topic, row)
	}
	l.alarms.noteResult(subject{topic: topic}, row.Link, began, errors.Join(workErr, queryErr, linkError(row, half)))
}

// linkError returns an error if a topic is not copied because its link is down. Work returns nil for such an ACTIVE
// topic, so the outage would seem to end when a probe notices it.
func linkError(t fsm.Topic, half fsm.Half) error {
	state := fsm.DisplayLink(half.State)
	if t.State.Status == link.MirrorActive && (state == link.LinkUnavailable || state == link.LinkFailed) {
		return fmt.Errorf("the link is %s", state)
	}
	return nil
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
