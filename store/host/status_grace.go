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

// A broker of the source that is restarted closes its connections, and its partitions and groups move. So reads fail
// for seconds, which is no alarm.

// restartGrace is how long the [Status] omits a failure that a restart of a broker can cause.
const restartGrace = 30 * time.Second

// mayBeRestart reports whether a restart of a broker of the other cluster can cause a failure.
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

// alarmsAmong returns the failures of work that are not in their grace.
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

// isInGrace reports whether a failure is young, and its link has copied before. It needs the lock.
func (all *observations) isInGrace(f *Failure) bool {
	since := f.Since
	if o := all.byTopic[f.Topic]; o != nil {
		if copied := o.lastCopied(); copied.After(since) {
			since = copied
		}
	}
	return all.copying[f.Link] > 0 && time.Since(since) < restartGrace
}

// noteCopying notes that the link of a topic has worked in this process.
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

// remove forgets the observation of a topic. It needs the lock.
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

// advanceSince compares the logs with the lags of the check before. It reports whether the mirror topic has got records
// in some partition, and in each one that had some to copy.
func (r *lagReading) advanceSince(logs *logcheck.Logs) (some, each bool) {
	each = r.lags != nil
	for _, lag := range r.lags {
		end, before := topics.OffsetAt(logs.Mirror.EndOffsets, lag.Partition), max(lag.LastSourceFetchOffset, 0)
		some = some || end > before
		each = each && (end > before || end >= r.ends[lag.Partition])
	}
	return some, each
}

// noteAdvance takes logs before their lags are set. followsCheck is set if the same call of the data plane has checked
// the source before, and nothing is in its way: then it works, although it has not returned.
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
