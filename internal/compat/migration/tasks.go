package main

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// tasks returns the reads and writes by which Run does the tasks of links.
func (s *server) tasks() *host.Tasks {
	return &host.Tasks{SourceTopics: s.sourceTopics}
}

func (s *server) sourceTopics(ctx context.Context, remote *store.Link) ([]string, error) {
	source, err := s.sources.Cluster(remote)
	if err != nil {
		return nil, err
	}
	return source.TopicNames(ctx)
}
