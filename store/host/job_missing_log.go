package host

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// ErrLogMissing is the error of a [DataPlane] for a topic that is missing although job.Mirror.TopicID is set. Its volume
// may only be away, so the topic stays read-only, the API and the [Monitor] show the error, and the duty is repeated.
// Only [store.Cluster.DeleteTopic] and a failover end such a topic. If Stop returns the error, the failover ends with an
// ordinary topic that has no log. If Truncate returns it for 5 seconds, the restore is interrupted: the topic becomes
// FAILED, and accepts a failover or a new request for the restore.
var ErrLogMissing = hostcall.ErrLogMissing

// checkExists returns an error if the log of the mirror topic is missing or replaced, so that the data plane does not
// create it again. Only a stored topic id shows that the log has existed before. The error is [ErrLogMissing] once that
// has lasted some seconds.
func (j *Job) checkExists(ctx context.Context, mirror store.TopicInfo) error {
	id := j.Mirror.TopicID
	// A log with another id than the stored one may be right: the store may be from a backup, or have the id of a log
	// that was lost and copied again. So it counts only if this process has seen a log with the
	// stored id before.
	isReplacedBy := func(other string) bool {
		return topics.IDsDiffer(other, id) && view(j.duty.observed, condition.View.SeenID) == id
	}
	switch {
	case id != "" && mirror.ID == id:
		j.note(condition.LogFound{}, condition.LogSeen{ID: id})
		return nil
	case id == "", mirror.Exists && !isReplacedBy(mirror.ID):
		j.note(condition.LogFound{})
		return nil
	}

	own, err := j.cluster.PeerTopic(ctx, j.Mirror.LinkID, j.Mirror.Topic)
	hasLog := own.ID != "" || own.EndOffsets != nil // Exists is no help: it is set for every mirror topic in the store
	switch {
	case err != nil:
		return err
	case hasLog && !isReplacedBy(own.ID): // the log exists, and the data plane's description was incomplete
		j.note(condition.LogFound{})
		return nil
	}

	j.note(condition.LogMissed{})
	if !view(j.duty.observed, condition.View.IsLogGone) {
		return fmt.Errorf("%w: the mirror topic is missing", store.ErrNotYet)
	}
	return ErrLogMissing
}

// handleMissingLog follows a call of the data plane that has returned [ErrLogMissing], and returns the error of the
// attempt. It ends the mirroring only for a failover, or if [Copier.Delete] has removed that log. It runs after the call,
// because a slow store may need more than that call's time limit.
func (j *Job) handleMissingLog(ctx context.Context) error {
	d, deletion := j.duty, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}
	c := d.host.copier.Load()
	if c != nil {
		if err := j.attempt.Call(ctx, d.host.opts.storeTimeout(), j.checkOnlyHost); err != nil {
			return err
		}
	}

	switch {
	case c != nil && c.deleted.has(j.Mirror.TopicID):
		report := func(ctx context.Context) error { // Done would take the event for a missing log
			_, err := d.host.seam.Report(ctx, d.Link, d.Topic, deletion, &store.WriteOptions{IfRevision: d.Revision})
			return err
		}
		return cmp.Or(d.reportBy(ctx, j.attempt, deletion.Name, report), ErrOvertaken)
	case d.Kind == fsm.StopLocally:
		j.attempt.Log(ctx, slog.LevelWarn, "a failover ends without the topic's log, so the topic becomes an ordinary one")
		return cmp.Or(d.report(ctx, j.attempt, deletion), ErrOvertaken)
	case d.Kind == fsm.Truncate: // PENDING_RESTORE rejects a failover, so it must not last
		j.note(condition.LogMissed{})
		if view(d.observed, condition.View.IsLogGone) {
			j.note(condition.Truncating(false)) // a repeated restore is judged and logged anew
			interrupt := func(ctx context.Context) error { return d.host.seam.InterruptRestore(ctx, d.Duty) }
			return cmp.Or(d.reportBy(ctx, j.attempt, fsm.EventSourceFailed, interrupt), ErrOvertaken)
		}
	}
	return Stalled(link.TaskInternalError, ErrLogMissing)
}

// checkOnlyHost returns an error if another process may store the topic that a [Copier] lacks.
func (j *Job) checkOnlyHost(ctx context.Context) error {
	hosts, err := j.duty.host.seam.CountHosts(ctx)
	if err == nil && hosts > 1 {
		return misuse("topic %q is missing in this process, and %d processes call Run; a Copier is for one, so stop the others", j.Mirror.Topic, hosts)
	}
	return err
}

// checkRestoreHasLog returns [ErrLogMissing] if the duty looks for the cuts of a fenced topic that has no log. The store would
// find that the other cluster has not mirrored this topic, and blame that cluster.
func (d *duty) checkRestoreHasLog(ctx context.Context) error {
	if d.Kind != fsm.FindTruncationOffsets || d.mirror.State.Unfenced || d.mirror.TopicID == "" {
		return nil
	}
	local, err := d.localTopic(ctx)
	if err == nil && !local.Exists {
		return ErrLogMissing
	}
	return err
}
