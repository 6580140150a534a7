package replicator

import (
	"context"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// kafka is a client's connection to a cluster.
type kafka struct {
	*kadm.Client
	cl      *kgo.Client
	cluster *kafkasource.Cluster
}

func newKafka(c *kafkasource.Cluster, err error) (*kafka, error) {
	if err != nil {
		return nil, err
	}
	return &kafka{c.Admin, c.Client, c}, nil
}

func connect(opts ...kgo.Opt) (*kafka, error) { return newKafka(kafkasource.Connect(opts...)) }

// connectTo returns the connection of a link. The caller must not close it.
func (h *Host) connectTo(l *store.Link) (*kafka, error) { return newKafka(h.sources.Cluster(l)) }

func (k *kafka) describe(ctx context.Context, name string) (kafkasource.Topic, error) {
	return k.cluster.Describe(ctx, name, nil)
}

// ends returns the end offsets of a topic. It fails if one is unknown.
func (k *kafka) ends(ctx context.Context, topic string) ([]int64, error) {
	return offsetsOf(k.ListEndOffsets(kadm.WithAuthorizedOps(ctx), topic)) // otherwise the client may answer from its cache
}

// offsetsOf returns the offsets of one topic, by partition.
func offsetsOf(listed kadm.ListedOffsets, err error) (offsets []int64, _ error) {
	if err == nil {
		err = listed.Error()
	}
	for _, o := range listed.Offsets().Sorted() {
		offsets = append(offsets, o.At)
	}
	return offsets, err
}

// deleteTopic deletes a topic by its id, so that it can't delete a newer topic with the same name.
func (k *kafka) deleteTopic(ctx context.Context, t kafkasource.Topic) error {
	r := kmsg.NewPtrDeleteTopicsRequest()
	r.Topics = []kmsg.DeleteTopicsRequestTopic{{TopicID: t.UUID}}
	answer, err := r.RequestWith(ctx, k.cl)
	if err == nil {
		err = kerr.ErrorForCode(answer.Topics[0].ErrorCode)
	}
	return err
}

// Dial implements [store.Dialer]. A Kafka cluster without a store can only be a source.
func (h *Host) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	source, err := h.sources.Dial(ctx, l)
	if err != nil {
		return nil, err
	}
	id, err := source.ClusterID(ctx)
	if err != nil {
		return nil, err
	}

	if half := h.Peers(id); half != nil {
		return half, nil
	}
	return source, nil
}
