package main

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// broker is a cluster with a single broker. With the methods of its Copier, it implements [host.Server].
type broker struct {
	*host.Copier
	log memlog.Log

	id        string
	links     *store.Cluster
	other     *broker
	monitor   *host.Monitor
	consuming sync.Map // has the groups with running consumers
	acls      sync.Map // has each validate.ACL as a key
}

// newBrokers returns two clusters that can reach each other.
func newBrokers() (east, west *broker) {
	east, west = &broker{id: "east"}, &broker{id: "west"}
	east.other, west.other = west, east
	east.Copier = host.NewCopier(&east.log, east.connect)
	west.Copier = host.NewCopier(&west.log, west.connect)
	return east, west
}

// use sets the store that has the links of this cluster.
func (b *broker) use(links *store.Cluster) {
	b.links = links
	b.Bind(links)
}

// create creates a topic for a client, or adds the partitions that it lacks.
func (b *broker) create(ctx context.Context, topic string, partitions int, configs map[string]string) error {
	return b.Write(ctx, topic, func() error { return b.log.Grow(ctx, topic, partitions, configs) })
}

// produce appends a record of a client. For a mirror topic, the error matches [host.ErrReadOnly].
func (b *broker) produce(ctx context.Context, topic string, partition int, key, value []byte) error {
	return b.WriteShared(ctx, topic, func() error {
		return b.log.WithPartition(topic, partition, func(p *memlog.Partition) { p.Produce(key, value, time.Now()) })
	})
}

// delete deletes a topic, and its mirror topic in the store.
func (b *broker) delete(ctx context.Context, topic string) error {
	return b.Delete(ctx, topic, func() error {
		b.log.Delete(topic)
		return nil
	})
}

// clean applies retention and compaction to a topic, as far as the Copier allows them.
func (b *broker) clean(ctx context.Context, topic string, now time.Time) error {
	expire := func() error { return b.log.WithTopic(topic, func(t *memlog.Topic) { t.Expire(now) }) }
	return errors.Join(b.Expire(ctx, topic, expire), b.compactIfNeeded(ctx, topic, now))
}

// compactIfNeeded calls Compact only if there is a record to remove, because that call can pause a mirror topic.
func (b *broker) compactIfNeeded(ctx context.Context, topic string, now time.Time) error {
	isNeeded := memlog.ByName(&b.log, []string{topic}, func(t *memlog.Topic) bool { return t.NeedsCompaction(now) })
	if !isNeeded[topic] {
		return nil
	}
	return b.Compact(ctx, topic, func() error { return b.log.WithTopic(topic, func(t *memlog.Topic) { t.Compact(now) }) })
}

// commit stores the offset of a consumer group.
func (b *broker) commit(topic string, partition int, group string, offset int64) error {
	return b.log.WithPartition(topic, partition, func(p *memlog.Partition) { p.Commits[group] = offset })
}

// reach returns the other cluster of a link. An INBOUND half has no address: it uses the connection of the other half.
func (b *broker) reach(ctx context.Context, l *store.Link) (*broker, error) {
	connected := strings.Contains(l.Value("bootstrap.servers"), b.other.id+":9092")
	if l.ConnectionMode == link.ConnectionInbound {
		half, err := b.other.links.Half(ctx, l.Name)
		connected = err == nil && half.ID == l.ID
	}
	if !connected {
		return nil, store.ErrPeerUnreachable
	}
	return b.other, nil
}

// connect returns the records of the other cluster, for the Copier.
func (b *broker) connect(ctx context.Context, l *store.Link) (host.Source, error) {
	other, err := b.reach(ctx, l)
	if err != nil {
		return nil, err
	}
	return other.Source(), nil
}

// Dial returns the links of the other cluster, for the store.
func (b *broker) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	other, err := b.reach(ctx, &l)
	if err != nil {
		return nil, err
	}
	return other.links, nil
}
