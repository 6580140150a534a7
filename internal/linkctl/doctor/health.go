package doctor

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// health is the state of a link according to a listing.
type health struct {
	// state is PAUSED, UNAVAILABLE or FAILED if anything in the listing shows it, ACTIVE if the
	// link is listed without such a sign, and otherwise empty. It is UNAVAILABLE from the first
	// sign on, while the API shows that only after five minutes.
	state link.LinkState
	// why describes the sign.
	why string
	// refused is set if the other cluster answers, but rejects the credentials.
	refused bool
	// inLinkList is set if the link's own state or error shows an outage.
	inLinkList bool
	// inMirrorList is set if the status of a mirror topic shows an outage.
	inMirrorList bool
	// other is the other cluster, empty if it is unknown.
	other identity.Cluster
	// oneWay is set if the link's configs show that it is not bidirectional.
	oneWay bool
	// prefixed is set if a mirror topic has another name than its source topic.
	prefixed bool
	// mirrors is the number of its listed mirror topics.
	mirrors int
	// topicNames has the link's topic_names. It is nil if the listing does not show them.
	topicNames map[string]bool
}

// healths returns the health of each link that a listing names.
func healths(l *listing.Listing) map[string]*health {
	all := map[string]*health{}
	of := func(name string) *health {
		if all[name] == nil {
			all[name] = &health{}
		}
		return all[name]
	}
	for i := range l.Links {
		if d := &l.Links[i]; d.LinkName != "" {
			*of(d.LinkName) = linkHealth(d, l.LocalCluster)
		}
	}
	unfetched := map[string]bool{} // links that can't read the source of any mirror topic any more
	for i := range l.Mirrors {
		d := &l.Mirrors[i]
		h := of(d.LinkName)
		h.mirrors++
		h.prefixed = h.prefixed || d.SourceTopicName != "" && d.SourceTopicName != d.MirrorTopicName
		switch d.MirrorStatus {
		case link.MirrorSourceUnavailable:
			h.worsen(link.LinkUnavailable, "mirror topics are SOURCE_UNAVAILABLE")
			h.inMirrorList = true
		case link.MirrorLinkFailed:
			h.worsen(link.LinkFailed, "mirror topics are LINK_FAILED")
			h.inMirrorList = true
		case link.MirrorLinkPaused:
			h.worsen(link.LinkPaused, "mirror topics are LINK_PAUSED")
		case link.MirrorActive, link.MirrorPendingStopped:
			before, seen := unfetched[d.LinkName]
			unfetched[d.LinkName] = (before || !seen) && lostSight(d.MirrorLags)
		}
		h.transitions(d.TransitionErrors)
	}
	for name, lost := range unfetched {
		if lost {
			all[name].worsen(link.LinkUnavailable, "the lag can't be read any more")
		}
	}
	for i := range l.Configs {
		if d := &l.Configs[i]; all[d.LinkName] != nil && isOneWay(d) {
			all[d.LinkName].oneWay = true
		}
	}
	if len(all) == 1 { // so tasks and errors without a link's name belong to it
		for _, h := range all {
			h.tasks(l.Tasks)
			h.transitions(l.TransitionErrors)
		}
	}
	return all
}

// lostSight reports whether the source was fetched before, and can't be read now.
func lostSight(lags []link.MirrorLag) bool {
	return len(lags) > 0 && !slices.ContainsFunc(lags, func(lag link.MirrorLag) bool {
		return !lag.Unknown && lag.Lag >= 0 || lag.LastSourceFetchOffset < 0
	})
}

func linkHealth(d *link.LinkData, local string) health {
	h := health{state: link.LinkActive, other: otherCluster(d, local)}
	if d.TopicNames != nil {
		h.topicNames = make(map[string]bool, len(d.TopicNames))
		for _, name := range d.TopicNames {
			h.topicNames[name] = true
		}
	}
	switch {
	case d.LinkState == link.LinkFailed, d.LinkState == link.LinkPaused, d.LinkState == link.LinkUnavailable:
		h.worsen(d.LinkState, "the link is "+string(d.LinkState))
	case d.LinkState == "", d.LinkState == link.LinkUnknown:
		h.state = ""
	}
	if !d.LinkError.Healthy() {
		h.worsen(link.LinkUnavailable, "the link reports "+string(d.LinkError))
		h.refused = d.LinkError == link.LinkAuthenticationError
	}
	h.inLinkList = h.isBroken()
	h.tasks(d.Tasks)
	return h
}

// otherCluster returns the other cluster of a listed link. It is unknown if the listing names both clusters, and not
// which one it is of.
func otherCluster(d *link.LinkData, local string) identity.Cluster {
	if d.RemoteClusterID != "" && d.RemoteClusterID != local {
		return identity.Cluster(d.RemoteClusterID)
	}
	ids := slices.DeleteFunc([]string{d.SourceClusterID, d.DestinationClusterID}, func(id string) bool { return id == "" || id == local })
	ids = slices.Compact(ids)
	if len(ids) != 1 {
		return ""
	}
	return identity.Cluster(ids[0])
}

func isOneWay(d *link.LinkConfigData) bool {
	return d.Name == "link.mode" && d.Value != nil && !strings.EqualFold(*d.Value, string(link.ModeBidirectional))
}

func (h *health) isBroken() bool {
	return h.state == link.LinkUnavailable || h.state == link.LinkFailed
}

// inCloud reports whether a listing has the id of a cluster of Confluent Cloud.
func inCloud(l *listing.Listing) bool { return strings.HasPrefix(l.LocalCluster, "lkc-") }

// isPlatform reports whether the commands for the cluster of a listing are those of Kafka's own tools.
func isPlatform(l *listing.Listing) bool { return l.FromKafkaTools() && !inCloud(l) }

// tasks adds the evidence from the tasks of the link.
func (h *health) tasks(tasks []link.LinkTask) {
	for i := range tasks {
		t := &tasks[i]
		switch t.State {
		case link.TaskLinkUnavailable:
			h.worsen(link.LinkUnavailable, "its tasks are LINK_UNAVAILABLE")
		case link.TaskLinkFailed:
			h.worsen(link.LinkFailed, "its tasks are LINK_FAILED")
		case link.TaskLinkPaused:
			h.worsen(link.LinkPaused, "its tasks are LINK_PAUSED")
		}
		h.transitions(t.Errors)
	}
}

// transitions adds the evidence from errors of tasks or mirror topics: without a login
// nothing can be copied.
func (h *health) transitions(errors []link.LinkTaskError) {
	if slices.ContainsFunc(errors, func(e link.LinkTaskError) bool { return e.ErrorCode == link.TaskAuthenticationError }) {
		h.worsen(link.LinkUnavailable, "the other cluster rejects its credentials")
		h.refused = true
	}
}

// worsen records a sign, unless a worse state is known. FAILED is worse than UNAVAILABLE, which is
// worse than PAUSED.
func (h *health) worsen(state link.LinkState, why string) {
	order := []link.LinkState{link.LinkPaused, link.LinkUnavailable, link.LinkFailed}
	if slices.Index(order, state) > slices.Index(order, h.state) {
		h.state, h.why = state, why
	}
}

// half returns the health as the state of a link half.
func (h *health) half() fsm.HalfState {
	s := fsm.HalfState{Health: fsm.Healthy}
	switch h.state {
	case link.LinkPaused:
		s.Paused = true
	case link.LinkUnavailable:
		s.Health = fsm.Unavailable
	case link.LinkFailed:
		s.Health = fsm.Failed
	}
	return s
}
