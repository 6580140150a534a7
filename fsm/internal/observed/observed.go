// Package observed has the events and observations that package fsmtest gives a mirror topic.
package observed

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Input is an event with what its caller has observed. It converts to fsmtest.Observed.
type Input struct {
	Event fsm.MirrorEvent
	Seen  fsm.Observation
}

// Topic is the name of the source topic in every [Input].
const Topic = "orders"

// Favourable returns an event with the data and the observation under which a topic in state s most likely accepts it.
func Favourable(s fsm.MirrorState, name fsm.Event) Input {
	o := Input{Event: fsm.MirrorEvent{Name: name}, Seen: fsm.Observation{
		Topic: Topic, SourceTopic: Topic, CaughtUp: true, Synced: true, GroupsIdle: true, PrefixOfPeer: true,
		Peer: fsm.PeerView{
			Answered: true, Half: fsm.HalfConfig{Mode: link.ModeBidirectional}, Readable: true, MirroredThis: true,
			Topic: fsm.MirrorState{Status: fsm.Regular, Attempt: s.HighSequence()},
		},
	}}

	e, peer := &o.Event, &o.Seen.Peer.Topic
	switch name {
	case fsm.EventTruncateAndRestore, fsm.EventOffsetsAgreed:
		*peer = fsm.MirrorState{Status: link.MirrorStopped, Sequence: max(s.Sequence+1, s.Attempt), StopOffsets: []int64{5, 0}}
		o.Seen.EndOffsets = slices.Clone(s.StopOffsets) // the topic has got no record since its stop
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

// Variations each change one thing of a favourable event. The first changes nothing.
var Variations = []func(*Input){
	func(*Input) {},
	func(o *Input) { o.Event.Sequence++ },
	func(o *Input) { o.Event.Sequence -= min(o.Event.Sequence, 1) },
	func(o *Input) { o.Event.Sequence = 0 },
	func(o *Input) { o.Event.Pause = true },
	func(o *Input) { o.Event.Offsets = nil },
	func(o *Input) { o.Seen = fsm.Observation{} },
	func(o *Input) { o.Seen.Topic = "renamed" },
	func(o *Input) { o.Seen.CaughtUp = false },
	func(o *Input) { o.Seen.Synced = false },
	func(o *Input) { o.Seen.GroupsIdle = false },
	func(o *Input) { o.Seen.PrefixOfPeer = false },
	func(o *Input) { o.Event.Sequence, o.Seen.PrefixOfPeer = o.Event.Sequence+1, false },
	func(o *Input) { o.Seen.Peer = fsm.PeerView{} },
	func(o *Input) { o.Seen.Peer.Half = fsm.HalfConfig{} },
	func(o *Input) { o.Seen.Peer.Half.Prefix = "west." },
	func(o *Input) { o.Seen.Peer.Readable = false },
	func(o *Input) { o.Seen.Peer.MirroredThis = false },
	func(o *Input) { o.Seen.Peer.Topic.Status = link.MirrorActive },
	func(o *Input) { o.Seen.Peer.Topic.Status, o.Seen.Peer.MirrorsAnother = link.MirrorActive, true },
	func(o *Input) { o.Seen.Peer.Topic.Unfenced = true },
	func(o *Input) { o.Seen.Peer.Topic.Sequence = 0 },
	func(o *Input) { o.Seen.Peer.Topic.Attempt += 2 },
	func(o *Input) { o.Seen.Loss = link.LossProved },
	func(o *Input) { o.Seen.Loss = link.LossAccepted },
	func(o *Input) { o.Seen.Diverged = true },
	func(o *Input) { o.Seen.EndOffsets = []int64{1 << 50, 1 << 50} },
	func(o *Input) { o.Event.Transition = link.TaskRemoteMirrorNotFound },
}
