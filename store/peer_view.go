package store

import (
	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// The answers of the other cluster, as package fsm needs them to derive facts. The states in them are never stored.

func (t *PeerTopic) view() fsm.PeerView {
	v := fsm.PeerView{Answered: true, Readable: t.Exists && t.Readable}
	v.Topic = fsm.MirrorState{Status: t.Status, Sequence: t.Sequence, Attempt: t.HighSequence}
	if t.OtherLink {
		v.Topic.Status = ""
	}
	return v
}

// viewAsSourceOf is the view for the creation of a mirror topic on a cluster.
func (t *PeerTopic) viewAsSourceOf(cluster, topic string) fsm.PeerView {
	// This also applies to another link. Then this cluster's topic was deleted, and the peer's
	// mirror of it has not failed yet (S2).
	mirrorsThis := t.Source == topic && (t.SourceCluster == cluster || t.SourceCluster == "" && !t.OtherLink)

	v := t.view()
	v.MirrorsAnother = !mirrorsThis
	if mirrorsThis {
		v.Topic.Status = "" // a Peer that knows no links may call it an ordinary topic
	}
	return v
}

// viewOfFence is the view for a [PeerReply] with the status PENDING_MIRROR, which a peer sends only after its fence.
func viewOfFence(sequence uint32) fsm.PeerView {
	return fsm.PeerView{Answered: true, Topic: fsm.MirrorState{Status: link.MirrorPendingMirror, Attempt: sequence}}
}
