package main

import (
	"bytes"
	"context"
	"errors"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// broker has the topics of the cluster. With the methods of its Copier, it implements [host.Server].
type broker struct {
	*host.Copier
	log storage

	links   *store.Cluster
	network *network
	tasks   *host.Tasks
}

func newBroker(log storage, password string) *broker {
	b := &broker{log: log}
	b.network = newNetwork(b, password)
	b.Copier = host.NewCopier(log, b.connect)
	b.tasks = b.newTasks()
	return b
}

// use sets the store that has the links of this cluster.
func (b *broker) use(links *store.Cluster) {
	b.links = links
	b.Bind(links)
}

// run does the work of the links, and applies retention, until ctx is done or the host fails.
func (b *broker) run(ctx context.Context, h *host.Host) error {
	ctx, cancel := context.WithCancel(ctx)
	var retention sync.WaitGroup
	retention.Go(func() { b.applyRetention(ctx) })

	err := h.Run(ctx, &host.Options{LinkTasks: b.network.offerConnection})
	cancel()
	retention.Wait()
	return err
}

// create creates a topic for a client, or adds the partitions that it lacks. Then it sets the configs.
func (b *broker) create(ctx context.Context, topic string, partitions int, configs map[string]*string) error {
	return b.Write(ctx, topic, func() error {
		if err := b.log.Grow(ctx, topic, partitions, nil); err != nil || len(configs) == 0 {
			return err
		}
		return b.log.AlterConfigs(ctx, topic, configs)
	})
}

// produce appends a record of a client. For a mirror topic, the error matches [host.ErrReadOnly].
func (b *broker) produce(ctx context.Context, topic string, partition int, key, value []byte) error {
	return b.WriteShared(ctx, topic, func() error { return b.log.Produce(ctx, topic, partition, key, value) })
}

// pageBytes is about how much of a partition a consumer's request has in memory.
const pageBytes = 1 << 20

var errRecordsRemoved = errors.New("records were removed while the partition was read")

// readPages calls use for each page of a partition's records, and never for an empty page. It stops after the page that
// reaches the present end, because producers can be faster than use.
//
// The pages are no snapshot: retention, a restore or a new topic can come between two of them. So each read begins with
// the last record of the one before, which must be unchanged.
func (b *broker) readPages(ctx context.Context, topic string, partition int, use func([]memlog.Record) error) error {
	ends, err := b.log.EndOffsets(ctx, []string{topic})
	if err != nil {
		return err
	}
	var end int64 // for a missing partition, Read returns the error
	if partition >= 0 && partition < len(ends[topic]) {
		end = ends[topic][partition]
	}

	entries, err := b.log.Read(ctx, topic, partition, 0, pageBytes)
	for err == nil && len(entries) > 0 {
		records := make([]memlog.Record, len(entries))
		for i, e := range entries {
			records[i], err = memlog.Decode(e)
			if err != nil {
				return err
			}
		}
		if err := use(records); err != nil {
			return err
		}

		last := entries[len(entries)-1]
		if last.Offset+1 >= end {
			return nil
		}
		entries, err = b.readAfter(ctx, topic, partition, last)
	}
	return err
}

// readAfter returns the page that follows an entry, or errRecordsRemoved if the partition no longer has that entry.
func (b *broker) readAfter(ctx context.Context, topic string, partition int, last host.Entry) ([]host.Entry, error) {
	entries, err := b.log.Read(ctx, topic, partition, last.Offset, len(last.Data)+pageBytes)
	if err != nil {
		return nil, err
	}
	if len(entries) == 0 || entries[0].Offset != last.Offset || !bytes.Equal(entries[0].Data, last.Data) {
		return nil, errRecordsRemoved
	}
	return entries[1:], nil
}

// delete deletes a topic, and its mirror topic in the store.
func (b *broker) delete(ctx context.Context, topic string) error {
	return b.Delete(ctx, topic, func() error { return b.log.DeleteTopic(ctx, topic) })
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
