package main

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// broker has the topics of the cluster. With the methods of its Copier, it implements [host.Server].
type broker struct {
	*host.Copier
	log memlog.Log

	links   *store.Cluster
	network *network
}

func newBroker(password string) *broker {
	b := &broker{}
	b.network = newNetwork(b, password)
	b.Copier = host.NewCopier(&b.log, b.connect)
	return b
}

// use sets the store that has the links of this cluster.
func (b *broker) use(links *store.Cluster) {
	b.links = links
	b.Bind(links)
}

// produce appends records of a client to a topic, which it creates if it is missing.
func (b *broker) produce(ctx context.Context, topic string, records ...string) error {
	return b.Write(ctx, topic, func() error {
		if err := b.log.Grow(ctx, topic, 1, nil); err != nil {
			return err
		}
		return b.log.WithPartition(topic, 0, func(p *memlog.Partition) {
			for _, record := range records {
				p.Produce(nil, []byte(record), time.Now())
			}
		})
	})
}

// connect returns the records of the other cluster, for the Copier.
func (b *broker) connect(_ context.Context, l *store.Link) (host.Source, error) {
	return remote{b.network, l}, nil
}

// Dial returns the links of the other cluster, for the store.
func (b *broker) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	return host.NewPeer(remote{b.network, &l}.peer), nil
}

// GroupActive reports false: the consumers of this server have no groups.
func (b *broker) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }

// Tasks says that the topics have no configs to copy. A link that switches on another task shows an error.
func (b *broker) Tasks() *host.Tasks {
	return &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}}
}
