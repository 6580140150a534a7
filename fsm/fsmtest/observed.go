package fsmtest

import (
	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Observed is an event of a mirror topic before its facts are derived: the two arguments of [fsm.DeriveMirrorEvent] that
// are not stored.
type Observed struct {
	Event fsm.MirrorEvent
	Seen  fsm.Observation
}

// topicName is the name of the source topic in every [Observed].
const topicName = "orders"

// favourable returns an event with the data and the observation under which a topic in state s most likely accepts it.
func favourable(s fsm.MirrorState, name fsm.Event) Observed {
	o := Observed{Event: fsm.MirrorEvent{Name: name}, Seen: fsm.Observation{
		Topic: topicName, SourceTopic: topicName, CaughtUp: true, Synced: true, GroupsIdle: true, PrefixOfPeer: true,
		Peer: fsm.PeerView{
			Answered: true, Half: fsm.HalfConfig{Mode: link.ModeBidirectional}, Readable: true, MirroredThis: true,
			Topic: fsm.MirrorState{Status: fsm.Regular, Attempt: s.HighSequence()},
		},
	}}

	e, peer := &o.Event, &o.Seen.Peer.Topic
	switch name {
	case fsm.EventTruncateAndRestore, fsm.EventOffsetsAgreed:
		*peer = fsm.MirrorState{Status: link.MirrorStopped, Sequence: max(s.Sequence+1, s.Attempt), StopOffsets: []int64{5, 0}}
	case fsm.EventPeerFenced:
		e.Sequence, *peer = s.Attempt, fsm.MirrorState{Status: link.MirrorPendingMirror, Attempt: s.Attempt}
	case fsm.EventPeerReverse:
		e.Sequence = s.HighSequence() + 1
	case fsm.EventFenced, fsm.EventPeerAbort, fsm.EventPeerTold:
		e.Sequence = s.Attempt
	case fsm.EventPeerStopped:
		e.Sequence, e.Offsets = s.Attempt, []int64{9, 3}
	case fsm.EventDrained, fsm.EventLinkDeleted:
		e.Offsets = []int64{7, 1 << 40}
	case fsm.EventStalled:
		e.Transition = link.TaskConsumerGroupInUse
	case fsm.EventSourceFailed:
		e.Error = link.MirrorSourceTopicIDChanged
	}
	return o
}

// variations each change one thing of a favourable event. The first changes nothing.
var variations = []func(*Observed){
	func(*Observed) {},
	func(o *Observed) { o.Event.Sequence++ },
	func(o *Observed) { o.Event.Sequence -= min(o.Event.Sequence, 1) },
	func(o *Observed) { o.Event.Sequence = 0 },
	func(o *Observed) { o.Event.Pause = true },
	func(o *Observed) { o.Event.Offsets = nil },
	func(o *Observed) { o.Seen = fsm.Observation{} },
	func(o *Observed) { o.Seen.Topic = "renamed" },
	func(o *Observed) { o.Seen.CaughtUp = false },
	func(o *Observed) { o.Seen.Synced = false },
	func(o *Observed) { o.Seen.GroupsIdle = false },
	func(o *Observed) { o.Seen.PrefixOfPeer = false },
	func(o *Observed) { o.Event.Sequence, o.Seen.PrefixOfPeer = o.Event.Sequence+1, false },
	func(o *Observed) { o.Seen.Peer = fsm.PeerView{} },
	func(o *Observed) { o.Seen.Peer.Half = fsm.HalfConfig{} },
	func(o *Observed) { o.Seen.Peer.Half.Prefix = "west." },
	func(o *Observed) { o.Seen.Peer.Readable = false },
	func(o *Observed) { o.Seen.Peer.MirroredThis = false },
	func(o *Observed) { o.Seen.Peer.Topic.Status = link.MirrorActive },
	func(o *Observed) { o.Seen.Peer.Topic.Status, o.Seen.Peer.MirrorsAnother = link.MirrorActive, true },
	func(o *Observed) { o.Seen.Peer.Topic.Unfenced = true },
	func(o *Observed) { o.Seen.Peer.Topic.Sequence = 0 },
	func(o *Observed) { o.Seen.Peer.Topic.Attempt += 2 },
	func(o *Observed) { o.Seen.Loss = link.LossProved },
	func(o *Observed) { o.Seen.Loss = link.LossAccepted },
	func(o *Observed) { o.Seen.Diverged = true },
}
