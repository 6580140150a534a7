package drivertest

import (
	"context"
	"errors"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

var errCut = errors.New("the network is cut")

// plane is the database, the brokers and the transport of a worker with one link and one topic. No call is late or
// concurrent, so it checks no revisions.
type plane struct {
	worker   *work.Worker
	other    *plane
	settings settings

	half  fsm.Half
	topic fsm.Topic
	log   topicLog
}

type topicLog struct {
	id, sourceID int
	records      []int
}

func (p *plane) LoadLink(context.Context, string) (fsm.Half, error) { return p.half, nil }

func (p *plane) LoadTopic(context.Context, string) (fsm.Topic, error) { return p.topic, nil }

func (p *plane) TopicsOf(context.Context, string) ([]fsm.Topic, error) {
	if p.topic.Link == "" {
		return nil, nil
	}
	return []fsm.Topic{p.topic}, nil
}

func (p *plane) SaveTopic(_ context.Context, t fsm.Topic) error {
	p.topic = t
	return nil
}

func (p *plane) RemoveLink(context.Context, string) error {
	p.half = fsm.Half{}
	return nil
}

func (p *plane) Fetch(context.Context, fsm.Topic) (bool, link.LossKind, error) {
	copied, source := p.log.records, p.other.log.records
	switch {
	case !p.settings["net"]:
		return false, "", errCut
	case p.other.topic.State.Status == fsm.Absent: // unlike a broker's answer, the row proves the deletion
		return false, "", work.Failed(link.MirrorSourceTopicMayBeDeleted)
	case !p.hasRelatedLog():
		return false, "", work.Failed(link.MirrorSourceTopicIDChanged)
	case len(copied) > len(source) || !slices.Equal(copied, source[:len(copied)]):
		return false, "", work.Failed(link.MirrorUnexpectedTruncation)
	}

	p.log.sourceID = p.other.log.id
	p.log.records = slices.Clone(source)
	return true, "", nil
}

// hasRelatedLog reports whether one of the two topics has mirrored the other.
func (p *plane) hasRelatedLog() bool {
	return p.log.sourceID == p.other.log.id || p.other.log.sourceID == p.log.id
}

func (p *plane) SyncMetadata(context.Context, fsm.Topic) error { return nil }

func (p *plane) Fence(context.Context, fsm.Topic) error { return nil }

func (p *plane) Describe(context.Context, fsm.Topic) ([]int64, bool, error) {
	return p.ends(), !p.settings["group"], nil
}

func (p *plane) StopMirroring(context.Context, fsm.Topic) ([]int64, error) { return p.ends(), nil }

func (p *plane) ends() []int64 { return []int64{int64(len(p.log.records))} }

func (p *plane) Truncate(_ context.Context, _ fsm.Topic, offsets []int64) error {
	p.log.records = p.log.records[:min(len(p.log.records), int(offsets[0]))]
	return nil
}

func (p *plane) deleteLog(context.Context, fsm.Topic) error {
	p.log = topicLog{}
	return nil
}

func (p *plane) View(ctx context.Context, linkName, topic string) (fsm.PeerView, error) {
	if !p.settings["net"] {
		return fsm.PeerView{}, errCut
	}
	return p.other.worker.View(ctx, linkName, topic, true, p.hasRelatedLog())
}

func (p *plane) Send(ctx context.Context, m work.Message) error {
	if !p.settings["net"] {
		return errCut
	}
	return p.other.worker.Receive(ctx, m)
}
