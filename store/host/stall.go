package host

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/internal/secrets"
)

// ErrThrottled is the cause for [Job.ExplainDelay] if a quota of the source slows the copy down.
var ErrThrottled = errors.New("host: the source throttles the link")

// ExplainDelay tells why a partition of the job's topic is copied slowly or not at all, while Fetch or Drain goes on
// with the other partitions. The cause counts for 30 seconds, or until the next call for that partition; nil removes
// it. The API shows it as it does an error of Fetch, so use [Stalled] for a text, and [ErrThrottled] for a quota.
//
// Without a cause, the API shows after 30 seconds that a partition has a lag and does not advance. After a minute that
// is a failure in [Status], unless the partition waits for an open transaction.
func (j *Job) ExplainDelay(partition int, cause error) {
	if j.duty == nil {
		return
	}

	delay := condition.Cause{}
	if cause != nil {
		delay = causeOfDelay(hideSecrets(cause, secrets.Of(j.duty.link.Configs)))
	}
	j.note(condition.Delayed{{Partition: partition, Cause: delay}})
}

// causeOfDelay returns the cause for a result of [hideSecrets].
func causeOfDelay(err error) condition.Cause {
	if errors.Is(err, ErrThrottled) {
		return condition.Cause{Err: err}
	}
	return condition.Cause{Err: err, Reason: reasonOfDelay(err)}
}

// reasonOfDelay returns what the API may show of a cause. Only the text of a [Stalled] error is meant for users.
func reasonOfDelay(cause error) *logcheck.Reason {
	switch stalled, isStalled := errors.AsType[*shared.StalledError](cause); {
	case isStalled:
		return &logcheck.Reason{Code: stalled.Reason, Text: stalled.Text()}
	case errors.Is(cause, store.ErrPeerRefused):
		return &logcheck.Reason{Code: link.TaskAuthenticationError, Text: "the source rejects the login"}
	case errors.Is(cause, store.ErrPeerUnreachable):
		return &logcheck.Reason{Code: link.TaskInternalError, Text: "its leader does not answer"}
	case errors.Is(cause, store.ErrNotYet):
		return &logcheck.Reason{Code: link.TaskUnknownTopicOrPartition, Text: "its leader rejects the reads as outdated"}
	}
	return &logcheck.Reason{Code: link.TaskInternalError, Text: "the reads fail; the server's health check has the error"}
}

// explainStall returns err, the error of a Drain. If that is a plain [store.ErrNotYet] and a partition is stalled, it
// adds the stall as a reason for the API.
func (d *duty) explainStall(err error) error {
	if !errors.Is(err, store.ErrNotYet) || shared.HasReason(err) {
		return err
	}

	reason := view(d.observed, func(v condition.View) *logcheck.Reason {
		return v.StallOfDrain(d.mirror.State.Verb, d.host.opts.Timeout)
	})
	if reason == nil {
		return err
	}
	return fmt.Errorf("%w: %w", stalledBy(reason), err)
}

// watchStall looks for stalled partitions in the background, until stop is called. It lets the API show a reason even
// if a Fetch neither returns nor calls [Job.CheckSource].
func (d *duty) watchStall(ctx context.Context, a *scheduler.Attempt) (stop func()) {
	// held is a lock that the timer's function holds while it runs. It is a channel because that function waits for the
	// store, and waiting for a mutex in stop would halt the virtual time of testing/synctest.
	held := make(chan struct{}, 1)
	isStopped := false

	var timer *time.Timer
	held <- struct{}{}
	defer func() { <-held }()
	timer = time.AfterFunc(condition.EndsPeriod, func() {
		held <- struct{}{}
		defer func() { <-held }()
		if isStopped {
			return
		}

		err := a.CatchPanic(ctx, func() error { return d.lookForStall(ctx) })
		if err = shared.IgnoreOvertaken(err); err != nil && ctx.Err() == nil {
			a.Warn(ctx, "the progress of a copy was not checked", err)
		}
		timer.Reset(condition.EndsPeriod)
	})

	return func() {
		held <- struct{}{}
		defer func() { <-held }()
		isStopped = true
		timer.Stop()
	}
}

func (d *duty) lookForStall(ctx context.Context) error {
	if !view(d.observed, condition.View.NeedsEnds) {
		return nil
	}
	local, err := d.localTopic(ctx)
	if err != nil || local.EndOffsets == nil {
		return err
	}

	d.observed.step(condition.EndsRead{Ends: local.EndOffsets})
	return d.showObstacle(ctx)
}
