package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/compat/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/twmb/franz-go/pkg/kgo"
)

// server is a cluster with a single broker, whose links lead to Apache Kafka. It implements [host.Server].
type server struct {
	host    *host.Host
	links   *store.Cluster
	sources kafkasource.Pool
	topics  sync.Map // of *topic

	consuming sync.Map // has the groups with running consumers
	acls      sync.Map // has each validate.ACL as a key
}

// newServer returns a server that accepts requests. Its links work while run does.
func newServer(clusterID string, logger *slog.Logger) (*server, error) {
	s := &server{}
	h, err := host.New(clusterID, "broker-1", memstore.New(nil), s, &store.Options{Edition: link.Edition{Product: link.Platform}, Logger: logger})
	if err != nil {
		return nil, err
	}
	s.host, s.links = h, h.Cluster()
	return s, nil
}

// run does the work of the links until ctx is done.
func (s *server) run(ctx context.Context) error {
	defer s.sources.Close()
	return s.host.Run(ctx, &host.Options{OffsetsAt: s.sources.OffsetsAt, ChecksGaps: true})
}

// Dial implements [store.Dialer].
func (s *server) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	return s.sources.Dial(ctx, l)
}

// topic has a log for each partition. Its gate knows who writes to it, so an append needs no read of the store.
type topic struct {
	sync.Mutex
	content
}

// content is what the deletion of a topic removes.
type content struct {
	gate       host.Gate
	id         string // empty if it does not exist; shows Run whether a topic was deleted or replaced
	partitions []partition
	configs    map[string]string
	offsets    groupOffsets
	// wasCompacted is for a cleaner, which sets it when it removes a record.
	wasCompacted bool
}

// lock returns a topic, which need not exist, with its lock.
func (s *server) lock(name string) *topic {
	entry, ok := s.topics.Load(name)
	if !ok {
		entry, _ = s.topics.LoadOrStore(name, &topic{})
	}
	t := entry.(*topic)
	t.Lock()
	return t
}

// grow creates the topic if it is missing, and adds the partitions that it lacks.
func (t *topic) grow(partitions int) {
	if t.id == "" {
		id := make([]byte, 16)
		rand.Read(id)
		t.id, t.configs = base64.RawURLEncoding.EncodeToString(id), map[string]string{}
	}
	t.partitions = append(t.partitions, make([]partition, max(partitions-len(t.partitions), 0))...)
}

func (t *topic) describe() store.TopicInfo {
	if t.id == "" {
		return store.TopicInfo{}
	}
	info := store.TopicInfo{Exists: true, ID: t.id, Partitions: len(t.partitions)}
	info.Compacted, info.TombstoneRetention = kafkasource.Compaction(t.configs)
	info.WasCompacted = t.wasCompacted
	for i := range t.partitions {
		p := &t.partitions[i]
		info.StartOffsets, info.EndOffsets = append(info.StartOffsets, p.start), append(info.EndOffsets, p.end)
		info.StableOffsets, info.Epochs = append(info.StableOffsets, p.stable()), append(info.Epochs, p.lastEpoch())
	}
	return info
}

// Topic implements [store.Topics].
func (s *server) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	t := s.lock(name)
	defer t.Unlock()
	return t.describe(), nil
}

// produce asks whether producers may write, and appends records under the same lock. It creates what is missing.
func (s *server) produce(ctx context.Context, name string, partition int, records ...*kgo.Record) error {
	t := s.lock(name)
	defer t.Unlock()
	if err := t.gate.AdmitProducer(ctx, s.links, name); err != nil {
		return err
	}
	t.grow(partition + 1)
	if len(records) == 0 {
		return nil
	}
	return t.partitions[partition].produce(records)
}

// consume returns some records from an offset on, and the offset to go on with, which is from if there are no more.
// The view [kafkasource.Committed] is Kafka's read_committed.
func (s *server) consume(name string, partition int, from int64, view kafkasource.View) (records []*kgo.Record, next int64, _ error) {
	t := s.lock(name)
	if partition < 0 || partition >= len(t.partitions) {
		t.Unlock()
		return nil, 0, fmt.Errorf("topic %q has no partition %d", name, partition)
	}
	from = max(from, t.partitions[partition].start)
	batches, next := t.partitions[partition].read(from, view)
	t.Unlock()

	for _, b := range batches {
		decoded, err := b.Records()
		if err != nil {
			return nil, 0, err
		}
		records = append(records, slices.DeleteFunc(decoded, func(r *kgo.Record) bool { return r.Offset < from })...)
		from = b.Next()
	}
	return records, next, nil
}

// delete deletes a topic, and its mirror topic in the store.
func (s *server) delete(ctx context.Context, name string) error {
	return s.links.DeleteTopic(ctx, name, func(context.Context) error {
		s.withTopic(name, func(t *topic) { t.content = content{} })
		return nil
	})
}
