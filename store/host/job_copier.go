package host

import (
	"cmp"
	"context"
	"errors"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file has what a host does differently if the data plane is a [Copier]. The Copier registers itself in each job,
// so a server need not set an option for that, even if its data plane wraps the Copier.

// copierCall is what a [Copier] tells the host about its running call of Fetch or Drain. The mutex of [checks] guards
// it.
type copierCall struct {
	// copier is nil if the data plane is not a Copier.
	copier *Copier
	feed   *feed
	// source is the Copier's description of the source topic while its call of [Job.CheckSource] runs, and nil at other
	// times.
	source *SourceTopic
}

func (c *checks) noteCopier(copier *Copier, f *feed) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.copierCall = copierCall{copier: copier, feed: f}
}

func (c *checks) noteSource(source *SourceTopic) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.copierCall.source = source
}

func (c *checks) lastCopierCall() copierCall {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.copierCall
}

// checksGaps reports whether the job's data plane calls [Job.CheckGap].
func (j *Job) checksGaps() bool {
	return j.duty.host.opts.ChecksGaps || j.checks.lastCopierCall().copier != nil
}

// checkMayBeDeleted is for a mirror topic whose log is missing under a [Copier]. It returns nil if that may count as a
// deletion, which ends the mirroring. That would be wrong if another process stores the topic, or if this process has
// started without its volume. A failover must end in the latter case too.
func (j *Job) checkMayBeDeleted(ctx context.Context) error {
	switch hosts, err := j.duty.host.seam.CountHosts(ctx); {
	case err != nil:
		return err
	case hosts > 1:
		return misuse("topic %q is missing in this process, and %d processes call Run; a Copier is for one, so stop the others", j.Mirror.Topic, hosts)
	case j.Duty.Kind != fsm.StopLocally && !j.duty.observed.hasSeen(j.Mirror.TopicID):
		return errLogMissing
	}
	return nil
}

var errLogMissing = Stalled(link.TaskInternalError,
	errors.New("the topic's log is missing on this cluster; bring its volume back, or delete the topic and mirror it anew"))

// noteSeen takes the state that a [Copier] has cached for the job's topic, or nil. It shows which log this process has
// seen.
func (j *Job) noteSeen(cached *topicState) {
	if j.duty != nil && cached != nil && cached.TopicID == j.Mirror.TopicID {
		j.duty.observed.lock()
		defer j.duty.observed.mu.Unlock()
		j.duty.observed.seenID = cached.TopicID
	}
}

// noteLogDeleted notes that the mirror topic once existed, and is missing in the log of a [Copier].
func (j *Job) noteLogDeleted() {
	if j.checks != nil {
		j.checks.mu.Lock()
		defer j.checks.mu.Unlock()
		j.checks.logDeleted = true
	}
}

func (j *Job) isLogDeleted() bool {
	j.checks.mu.Lock()
	defer j.checks.mu.Unlock()
	return j.checks.logDeleted
}

// reportLogDeleted stores the deletion of the mirror topic, and returns [ErrOvertaken] if that succeeds. The host does
// it after the call of the data plane, because a slow store may need more than that call's time limit.
func (j *Job) reportLogDeleted(ctx context.Context) error {
	d := j.duty
	if err := j.attempt.Call(ctx, d.host.opts.storeTimeout(), j.checkMayBeDeleted); err != nil {
		return err
	}
	return cmp.Or(d.report(ctx, j.attempt, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}), ErrOvertaken)
}

// openFeed returns the [feed] that reads the topic's source, and calls open if there is none. The feed stays open until
// no duty copies the topic.
func (o *observation) openFeed(ctx context.Context, open func() *feed) (*feed, error) {
	o.lock()
	defer o.mu.Unlock()

	if err := ctx.Err(); err != nil { // closeFeed may have been called already
		return nil, err
	}
	if o.feed == nil {
		o.feed = open()
	}
	return o.feed, nil
}

// closeFeed stops reading the source of a topic whose duties were canceled. The observation may be nil.
func (o *observation) closeFeed() {
	if o == nil {
		return
	}

	o.mu.Lock()
	defer o.mu.Unlock()
	if o.findings != nil && o.feed != nil {
		o.feed.close()
		o.feed = nil
	}
}
