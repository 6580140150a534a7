package host

import (
	"cmp"
	"errors"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

// When a broker of the source restarts, it closes its connections, and its partitions and groups move to other brokers.
// Reads then fail for some seconds. This file keeps such failures out of the [Status], so that they cause no alarm.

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

// isInGrace reports whether a failure is recent, and its link is known to have worked. The caller must hold all.mu.
func (all *observations) isInGrace(f *Failure) bool {
	o := cmp.Or(all.byTopic[f.Topic], &observation{})
	return all.copying[f.Link] > 0 && view(o, func(v condition.View) bool { return v.IsInGrace(f.Since) })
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
	all.copying[m.Link]++
}
