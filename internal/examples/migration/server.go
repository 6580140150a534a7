package main

import (
	"context"
	"log/slog"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/twmb/franz-go/pkg/kgo"
)

// server is a cluster with a single broker, whose links lead to Apache Kafka. It implements [host.Server].
type server struct {
	*host.Copier
	storage storage
	sources kafkasource.Pool

	host  *host.Host
	links *store.Cluster

	consuming sync.Map // has the groups with running consumers
	acls      sync.Map // has each validate.ACL as a key
}

// newServer returns a server that accepts requests. Its links work while run does.
func newServer(clusterID string, logger *slog.Logger) (*server, error) {
	s := &server{}
	s.Copier = host.NewCopier(&s.storage, s.sources.Batches)
	h, err := host.New(clusterID, "broker-1", memstore.New(nil), s, &store.Options{Edition: link.Edition{Product: link.Platform}, Logger: logger})
	if err != nil {
		return nil, err
	}

	s.host, s.links = h, h.Cluster()
	s.Bind(s.links)
	return s, nil
}

// run does the work of the links until ctx is done.
func (s *server) run(ctx context.Context) error {
	defer s.sources.Close()
	return s.host.Run(ctx, nil)
}

// Dial implements [store.Dialer].
func (s *server) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	return s.sources.Dial(ctx, l)
}

// produce appends records, unless the topic is a mirror topic. It creates what is missing.
func (s *server) produce(ctx context.Context, name string, index int, records ...*kgo.Record) error {
	return s.Write(ctx, name, func() error {
		if err := s.storage.Grow(ctx, name, index+1, nil); err != nil || len(records) == 0 {
			return err
		}
		return s.storage.withPartition(name, index, func(p *partition) error { return p.produce(records) })
	})
}

// consume returns some records from an offset on, and the offset to go on with, which is from if there are no more.
// The view [kafkasource.Committed] is Kafka's read_committed.
func (s *server) consume(name string, index int, from int64, view kafkasource.View) (records []*kgo.Record, next int64, _ error) {
	var batches []kafkasource.Batch
	err := s.storage.withPartition(name, index, func(p *partition) error {
		from = max(from, p.start)
		batches, next = p.read(from, view)
		return nil
	})
	if err != nil {
		return nil, 0, err
	}

	for _, b := range batches {
		decoded, err := b.Records()
		if err != nil {
			return nil, 0, err
		}
		records = append(records, slices.DeleteFunc(decoded, func(r *kgo.Record) bool { return r.Offset < from })...)
	}
	return records, next, nil
}

// delete deletes a topic, and its mirror topic in the store.
func (s *server) delete(ctx context.Context, name string) error {
	return s.Delete(ctx, name, func() error { return s.storage.delete(name) })
}
