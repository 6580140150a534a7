package store

import (
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func (r *listingReader) addMirrors() error {
	for _, topic := range r.link.TopicNames {
		if r.mirrors[topic] == nil {
			source := strings.TrimPrefix(topic, r.rec.Prefix)
			r.note(ImportUnknown, topic, "mirror_status", "", "only the link's topic_names have the mirror topic")
			r.note(ImportInferred, topic, "source_topic_name", source, "it follows from the name and the link's prefix")
			r.mirrors[topic] = &link.MirrorData{MirrorTopicName: topic, SourceTopicName: source, MirrorStatus: link.MirrorUnknown}
		}
	}
	if r.rec.Mode == link.ModeSource && len(r.mirrors) > 0 {
		return badRequest("Cluster link '%s' of the listings is a SOURCE half and has mirror topics.", r.rec.Name)
	}
	for _, topic := range slices.Sorted(maps.Keys(r.mirrors)) {
		r.doc.mirrors = append(r.doc.mirrors, r.mirror(r.mirrors[topic]))
	}
	return nil
}

func (r *listingReader) mirror(d *link.MirrorData) *mirrorRecord {
	m := &mirrorRecord{Mirror: Mirror{Link: r.rec.Name, Topic: d.MirrorTopicName, SourceTopic: d.SourceTopicName, Partitions: d.NumPartitions, StateTime: timeOf(d.StateTimeMS)}}
	if m.SourceTopic == "" {
		m.SourceTopic = m.Topic
		r.note(ImportInferred, m.Topic, "source_topic_name", m.Topic, "no source is listed")
	}
	m.State = fsm.LikelyState(r.storedStatus(d))
	s, underway := &m.State, link.Verb("")
	switch s.Status {
	case link.MirrorPendingStopped:
		underway = link.Promote
		if d.MirrorTopicError == link.MirrorIllegalState { // only the withdrawal of a restore shows this error
			s.Verb, s.Error, underway = fsm.FailingOver, link.MirrorIllegalState, link.Failover
		}
	case link.MirrorPendingSynchronize, link.MirrorPendingMirror:
		// Both halves begin with the first attempt, so that they match if both are imported.
		underway = link.ReverseAndStart
		s.PeerWaits = s.Status == link.MirrorPendingSynchronize
	case link.MirrorStopped:
		s.Cause = 0
		r.note(ImportUnknown, m.Topic, "stop", "", "listings don't show why the mirror topic stopped, nor at which offsets")
	}
	if underway != "" {
		r.note(ImportInferred, m.Topic, "verb", string(underway), "listings do not show which verb is under way")
	}
	if s.Status == link.MirrorFailed {
		s.Error = d.MirrorTopicError
		if s.Error == "" || s.Error == link.MirrorNoError || s.Error == link.MirrorErrorNotSet {
			s.Error = link.MirrorErrorUnknown
			r.note(ImportUnknown, m.Topic, "mirror_topic_error", "", "the listing does not show why the mirror topic failed")
		}
	}
	for i, e := range d.TransitionErrors {
		if i == 0 {
			s.Transition = e.ErrorCode
			continue
		}
		r.note(ImportDropped, m.Topic, "mirror_state_transition_errors", string(e.ErrorCode), "one error only is kept")
	}
	return m
}

// storedStatus returns the status to store for a displayed one.
func (r *listingReader) storedStatus(d *link.MirrorData) link.MirrorStatus {
	status := d.MirrorStatus
	if upper := link.MirrorStatus(strings.ToUpper(string(status))); upper.Known() {
		status = upper // the first specification had them in lower case
	}
	switch {
	case status == "":
		r.note(ImportUnknown, d.MirrorTopicName, "mirror_status", "", "no status is listed")
		return link.MirrorUnknown
	case status.Overlay():
		r.note(ImportInferred, d.MirrorTopicName, "mirror_status", string(link.MirrorActive), string(status)+" shows the state of the link, so the topic's own status is unknown")
		return link.MirrorActive
	case status == link.MirrorPendingRestore:
		r.note(ImportInferred, d.MirrorTopicName, "mirror_status", string(link.MirrorPendingSetupForRestore),
			"PENDING_RESTORE has offsets that no listing shows; the step before it finds them")
		return link.MirrorPendingSetupForRestore
	}
	return status
}
