package kafkasource

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The methods in this file are the reads of [host.Tasks] for the other cluster of a link, so remote must not be nil.

// SourceTopics is [Cluster.TopicNames].
func (p *Pool) SourceTopics(ctx context.Context, remote *store.Link) ([]string, error) {
	return withCluster(p, remote, func(c *Cluster) ([]string, error) { return c.TopicNames(ctx) })
}

// TopicConfigs is [Cluster.TopicConfigs] for the configs that the link copies.
func (p *Pool) TopicConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
	names := splitList(remote.ValueOrDefault("topic.config.sync.include"))
	return withCluster(p, remote, func(c *Cluster) (map[string]host.TopicConfigs, error) { return c.TopicConfigs(ctx, topics, names...) })
}

// GroupOffsets is [Cluster.GroupOffsets].
func (p *Pool) GroupOffsets(ctx context.Context, remote *store.Link, selects func(group string) bool) ([]host.GroupOffset, error) {
	return withCluster(p, remote, func(c *Cluster) ([]host.GroupOffset, error) { return c.GroupOffsets(ctx, selects) })
}

// NamedOffsets is [Cluster.NamedOffsets].
func (p *Pool) NamedOffsets(ctx context.Context, remote *store.Link, groups []string) ([]host.GroupOffset, error) {
	return withCluster(p, remote, func(c *Cluster) ([]host.GroupOffset, error) { return c.NamedOffsets(ctx, groups) })
}

// PartitionOffsets is [Cluster.PartitionOffsets].
func (p *Pool) PartitionOffsets(ctx context.Context, remote *store.Link, topicsOf func(group string) []string) ([]host.GroupOffset, error) {
	return withCluster(p, remote, func(c *Cluster) ([]host.GroupOffset, error) { return c.PartitionOffsets(ctx, topicsOf) })
}

// ACLs is [Cluster.ACLs].
func (p *Pool) ACLs(ctx context.Context, remote *store.Link) ([]validate.ACL, error) {
	return withCluster(p, remote, func(c *Cluster) ([]validate.ACL, error) { return c.ACLs(ctx) })
}
