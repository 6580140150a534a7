package host

import (
	"errors"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// When a broker of the source restarts, it closes its connections, and its partitions and groups move to other brokers.
// Reads then fail for some seconds. This file keeps such failures out of the [Status], so that they cause no alarm.

// restartGrace is how long the [Status] omits a failure that a restart of a broker can cause.
const restartGrace = 30 * time.Second

// mayBeRestart reports whether f is a failure that a restart of a broker of the other cluster can cause.
// [Status].Failures lists the cases.
func mayBeRestart(f *scheduler.Failure) bool {
	readsSource := f.What == string(fsm.Fetch) || f.What == whatAudit || slices.Contains(link.TaskNames(), link.TaskName(f.What))
	stalled, isStalled := errors.AsType[*shared.StalledError](f.Err)
	switch {
	case !readsSource, f.TimesOut, scheduler.IsOfHost(f.Err), errors.Is(f.Err, store.ErrPeerRefused):
		return false
	case isStalled:
		return stalled.Reason == link.TaskUnknownTopicOrPartition
	}
	return !shared.HasReason(f.Err)
}

// alarmsAmong returns the failures that the [Status] shows. It omits recent ones that a restart of a source broker may
// have caused.
func (all *observations) alarmsAmong(failures []scheduler.Failure) (alarms []Failure) {
	all.mu.Lock()
	defer all.mu.Unlock()

	for _, f := range failures {
		alarm := Failure{What: f.What, Link: f.Link, Topic: f.Topic, Since: f.Since, Attempts: f.Attempts, Err: f.Err}
		if !mayBeRestart(&f) || !all.isInGrace(&alarm) {
			alarms = append(alarms, alarm)
		}
	}
	return alarms
}

// isInGrace reports whether a failure is younger than restartGrace, and [Job.CheckSource] has succeeded in this process
// for a topic of its link. A link that has never worked is more likely misconfigured than restarting. The age counts
// from the topic's last progress if that is later. The caller must hold all.mu.
func (all *observations) isInGrace(f *Failure) bool {
	since := f.Since
	if o := all.byTopic[f.Topic]; o != nil {
		if copied := o.lastCopied(); copied.After(since) {
			since = copied
		}
	}
	return all.copying[f.Link] > 0 && time.Since(since) < restartGrace
}

// noteCopying notes that [Job.CheckSource] has succeeded for the topic m, whose observation is o. Its link is then
// known to work, which [observations.isInGrace] requires.
func (all *observations) noteCopying(m *store.Mirror, o *observation) {
	if o.hasCopied.Load() {
		return
	}
	all.mu.Lock()
	defer all.mu.Unlock()

	if all.byTopic[m.Topic] != o || o.hasCopied.Swap(true) {
		return
	}
	if all.copying == nil {
		all.copying = map[string]int{}
	}
	all.copying[o.linkName]++
}

// remove forgets the observation of a topic, and no longer counts the topic in all.copying. The caller must hold
// all.mu.
func (all *observations) remove(topic string) {
	o := all.byTopic[topic]
	delete(all.byTopic, topic)
	if o == nil || !o.hasCopied.Load() {
		return
	}

	all.copying[o.linkName]--
	if all.copying[o.linkName] == 0 {
		delete(all.copying, o.linkName)
	}
}

// advanceSince compares the mirror topic's ends in logs with those that r has from an earlier call of
// [Job.CheckSource]. The result some is true if any partition has advanced. The result each is true if r has lags, and
// every partition has advanced or has reached the end that could be copied then.
func (r *lagReading) advanceSince(logs *logcheck.Logs) (some, each bool) {
	each = r.lags != nil
	for _, lag := range r.lags {
		end, before := topics.OffsetAt(logs.Mirror.EndOffsets, lag.Partition), max(lag.LastSourceFetchOffset, 0)
		some = some || end > before
		each = each && (end > before || end >= r.ends[lag.Partition])
	}
	return some, each
}

// noteAdvance notes whether the mirror topic has advanced since the last call of [Job.CheckSource]; call it before
// setLags. followsCheck is set if the running Fetch or Drain has checked the source before, and there is no [obstacle].
// If every partition has then advanced or is caught up, that Fetch or Drain counts as working although it has not
// returned.
func (o *observation) noteAdvance(logs *logcheck.Logs, followsCheck bool) {
	o.lock()
	defer o.mu.Unlock()

	some, each := o.lags.advanceSince(logs)
	if some {
		o.wait = nil
	}
	if each && followsCheck {
		o.copied = time.Now()
	}
}

func (o *observation) lastCopied() time.Time {
	o.lock()
	defer o.mu.Unlock()
	return o.copied
}
