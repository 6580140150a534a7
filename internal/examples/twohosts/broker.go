package main

import (
	"context"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// broker has the topics of the cluster. With the methods of its Copier, it implements [host.Server].
type broker struct {
	*host.Copier
	log  memlog.Log
	acls sync.Map // has each validate.ACL as a key

	links   *store.Cluster
	network *network
	tasks   *host.Tasks
}

func newBroker(password string) *broker {
	b := &broker{}
	b.network = newNetwork(b, password)
	b.Copier = host.NewCopier(&b.log, b.connect)
	b.tasks = b.newTasks()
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

// GroupActive reports false: the groups of this server have offsets, but no members.
func (b *broker) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }

// Tasks lets the host do all four tasks.
func (b *broker) Tasks() *host.Tasks { return b.tasks }
