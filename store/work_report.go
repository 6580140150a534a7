package store

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// Report reports an event of a mirror topic: fenced, synchronized, drained,
// offsets-agreed, truncated, stalled, source-failed, source-back, partitions-added or
// delete-topic, with the facts that belong to it (fsm.CaughtUp, fsm.Synced,
// fsm.GroupActive and others). [Topics] is asked about a drained topic that comes without
// offsets, and about added partitions. The end of a reversal is rejected while the source topic is longer.
// Repeating a report changes nothing. A fence that is reported without
// its sequence number is assumed to be the current one, so set IfRevision then. The fence of a
// restore should come with the end offsets of the log, for [Cluster.MayResume].
// [Cluster.Deliver] itself reports the events that involve the peer.
//
// The error matches ErrLinkNotFound, ErrMirrorNotFound if the topic is another link's,
// ErrInvalidRequest or fsm.ErrRejected. With fences, the end of a reversal needs an answer of the other cluster, and
// otherwise fails like [Cluster.Deliver].
func (c *Cluster) Report(ctx context.Context, linkName, topic string, e fsm.MirrorEvent, opts *WriteOptions) (Mirror, error) {
	if hostcall.Is(ctx, hostcall.AdoptSequence) {
		return c.adoptSequence(hostcall.Without(ctx), linkName, topic, e.Sequence, opts)
	}

	switch e.Name {
	case fsm.EventFenced, fsm.EventSynchronized, fsm.EventDrained, fsm.EventOffsetsAgreed, fsm.EventTruncated, fsm.EventStalled,
		fsm.EventSourceFailed, fsm.EventSourceBack, fsm.EventPartitionsAdded, fsm.EventDeleteTopic:
	default:
		return Mirror{}, badRequest("%q is not something to report.", string(e.Name))
	}
	if !validOffsets(e.Offsets) || !validTopicID(e.TopicID) {
		return Mirror{}, badRequest("Topic '%s' has an offset or an ID that no topic can have.", topic)
	}
	var m Mirror
	err := c.onTopic(ctx, c.byLinkName(linkName, topic), e, opts, func(a *topicChange) (err error) {
		if e.Name == fsm.EventFenced && e.Sequence == 0 {
			a.event.Sequence = a.after.State.Attempt
		}
		var source PeerTopic
		if e.Name == fsm.EventDrained && c.opts.Policy.AwaitFence {
			if source, err = c.sourceOfReversal(ctx, a); err != nil {
				return err
			}
		}
		if source.isReleased(a) {
			a.event = fsm.MirrorEvent{Name: fsm.EventPeerAbort, Sequence: a.after.State.Attempt}
		}
		// The facts that the local cluster adds to the report.
		ends := a.event.Name == fsm.EventDrained && e.Offsets == nil
		if ends || e.Name == fsm.EventPartitionsAdded {
			var info TopicInfo
			if info, err = c.localTopic(ctx, topic); ends {
				a.event.Offsets = info.EndOffsets
			} else {
				a.after.Partitions = max(a.after.Partitions, info.Partitions)
				a.after.TopicID = cmp.Or(info.ID, a.after.TopicID)
			}
		}
		if a.event.Name == fsm.EventDrained && source.mayHaveMoreThan(a.event.Offsets) {
			a.event.Facts &^= fsm.CaughtUp
		}
		if e.Name == fsm.EventFenced {
			err = c.noteFence(ctx, a)
		}
		if e.TopicID != "" || e.Name == fsm.EventTruncated { // the host may have created a new topic
			a.after.TopicID = e.TopicID
		}
		if err == nil {
			m, err = c.step(ctx, a)
		}
		return err
	})
	return m, err
}

// sourceOfReversal returns the source topic of a reversal that is about to end, and otherwise zero. Without an answer
// the reversal must wait, because that topic may be writable again.
func (c *Cluster) sourceOfReversal(ctx context.Context, a *topicChange) (PeerTopic, error) {
	s := &a.after.State
	if s.Status != link.MirrorPendingStopped || s.Verb != fsm.ReversingToStart && s.Verb != fsm.ReversingToPause {
		return PeerTopic{}, nil
	}
	return c.sourceTopic(ctx, &a.link, &a.after)
}

// isReleased reports whether the source topic of a reverse accepts records again
// although it was fenced, because the other cluster was restored from a backup or has lost its half.
func (t *PeerTopic) isReleased(a *topicChange) bool {
	return t.LinkID == a.link.ID && fsm.Writable(t.Status) || t.isOrdinarySourceOf(&a.after)
}

// mayHaveMoreThan reports whether a fenced source topic is longer than its drained mirror topic, or has a partition
// whose end is unknown. A broker can append a request that it has accepted before the fence.
func (t *PeerTopic) mayHaveMoreThan(ends []int64) bool {
	if t.Status != link.MirrorPendingMirror || ends == nil {
		return false
	}
	for p, end := range t.EndOffsets {
		if end > offsetAt(ends, p) {
			return true
		}
	}
	return t.StartOffsets != nil && t.EndOffsets == nil
}

// ProbeResult is the result of [Cluster.Probe].
type ProbeResult struct {
	// Link is the link after the probe.
	Link Link
	// Event is the event that was reported: fsm.EventProbeOK, fsm.EventProbeFailed or
	// fsm.EventRemoteError.
	Event fsm.Event
}

// Probe checks through the [Dialer] whether the other cluster of a link answers, with the id that the link
// expects, and reports the result like [Cluster.ReportLink]. A host calls it for each link every
// availability.check.ms. For a bidirectional half it also reports to the tasks whether
// the other cluster has the other half: without it, each active task goes into error,
// while data still flows. It is not an error if the other cluster
// does not answer, within [Options].PeerTimeout or three quarters of the time that ctx leaves.
func (c *Cluster) Probe(ctx context.Context, name string) (ProbeResult, error) {
	if q := hostcall.QuestionOf(ctx); q != nil {
		return ProbeResult{}, c.askPeer(ctx, q)
	}

	l, err := c.readLink(ctx, name)
	if err != nil {
		return ProbeResult{}, err
	}
	var result ProbeResult
	e := fsm.LinkEvent{Name: fsm.EventProbeOK}
	both, err := c.probePeer(ctx, &l)
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return ProbeResult{}, ctx.Err()
	case errors.Is(err, ErrPeerRefused):
		e.Name, e.Error = fsm.EventRemoteError, link.LinkAuthenticationError
	case errors.Is(err, errOtherCluster): // the behaviour of the service is undocumented
		e.Name, e.Error = fsm.EventRemoteError, link.LinkErrorUnknown
	default:
		e.Name = fsm.EventProbeFailed
		if l.ConnectionMode == link.ConnectionOutbound { // a half that waits for connections has no error (L9, L29)
			e.Error = link.LinkBootstrapConnectionFailed
		}
	}
	result.Event = e.Name
	if result.Link, err = c.stepLink(ctx, name, e, nil); err == nil && e.Name == fsm.EventProbeOK && l.Mode == link.ModeBidirectional && !l.State.Paused {
		result.Link, err = c.recordOtherHalf(ctx, &l, both, tenure{})
	}
	return result, err
}

// minProbeTime is the time that a context must leave for a probe whose silence counts as a failure.
const minProbeTime = 500 * time.Millisecond

// probePeer ends before the deadline of ctx, so that there is time to store that the peer is silent.
func (c *Cluster) probePeer(ctx context.Context, l *linkRecord) (both bool, err error) {
	deadline, limited := ctx.Deadline()
	if left := deadline.Sub(realNow()); limited && left > minProbeTime {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, left*3/4)
		defer cancel()
	}

	peer, err := c.dial(ctx, l)
	if err != nil {
		return false, err
	}
	defer peer.release()

	if l.RemoteClusterID == "" {
		_, err = peer.ClusterID(ctx) // for the round trip
	} else {
		err = peer.confirmCluster(ctx)
	}
	if err != nil {
		return false, err
	}
	_, both, err = otherHalf(ctx, l, peer)
	return both, err
}

// recordOtherHalf stores in the tasks of l whether the other half exists: without it, each active
// task goes into error (fsm/SOURCES.md K5) until it exists again.
func (c *Cluster) recordOtherHalf(ctx context.Context, l *linkRecord, there bool, t tenure) (Link, error) {
	event := fsm.EventTaskError
	if there {
		event = fsm.EventTaskRecover
	}
	return c.changeLink(ctx, l.Name, event, &WriteOptions{tenure: t}, func(r *linkRecord) error {
		if r.ID != l.ID {
			return noLink(l.Name) // another link has this name now
		}
		for i, t := range r.Tasks {
			switch {
			case !there && t.State == link.TaskActive:
				r.Tasks[i], _ = fsm.StepTask(t, event, 0, link.TaskRemoteLinkNotFound, "")
			case there && t.Error == link.TaskRemoteLinkNotFound:
				r.Tasks[i], _ = fsm.StepTask(t, event, 0, "", "")
			}
		}
		return nil
	})
}
