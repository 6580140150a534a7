package main

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// tasks returns the reads and writes by which Run does the tasks of links.
func (s *server) tasks() *host.Tasks {
	return &host.Tasks{
		SourceTopics: s.sourceTopics,
		Configs:      s, ConfigsWithDefaults: s.configsWithDefaults,
		Offsets: s, NamedOffsets: s.namedOffsets, PartitionOffsets: s.partitionOffsets, GroupKinds: []host.GroupKind{host.ShareGroup},
		ACLs: s,
	}
}

func (s *server) sourceTopics(ctx context.Context, remote *store.Link) ([]string, error) {
	source, err := s.sources.Cluster(remote)
	if err != nil {
		return nil, err
	}
	return source.TopicNames(ctx)
}

// withTopic calls do with the lock of a topic, if that exists.
func (s *server) withTopic(name string, do func(*topic)) {
	t := s.lock(name)
	defer t.Unlock()
	if t.id != "" {
		do(t)
	}
}

// copyTo writes to a topic unless producers may. It asks under their lock, so not even a suspended process is too late.
func (s *server) copyTo(ctx context.Context, name string, write func(*topic) error) error {
	t := s.lock(name)
	defer t.Unlock()
	m, err := s.links.FindMirror(ctx, name)
	if err != nil || m.Writable() || t.id == "" {
		return err
	}
	return write(t)
}
