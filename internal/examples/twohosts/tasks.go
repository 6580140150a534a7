package main

import (
	"context"
	"errors"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Each read of a task is for this cluster if its link is nil. Otherwise it calls the other cluster, which makes the same
// read with a nil link. Writes never cross the network.

func (b *broker) newTasks() *host.Tasks {
	tasks := &host.Tasks{SourceTopics: b.sourceTopics, Offsets: b, ACLs: b}
	tasks.SetConfigs(b.topicConfigs, b.alterConfigs)
	return tasks
}

func (b *broker) sourceTopics(ctx context.Context, l *store.Link) ([]string, error) {
	return call[[]string](ctx, remote{b.network, l}, "Cluster.Topics", struct{}{})
}

// topicConfigs returns no defaults, because all these brokers have the same.
func (b *broker) topicConfigs(ctx context.Context, l *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
	if l != nil {
		return call[map[string]host.TopicConfigs](ctx, remote{b.network, l}, "Cluster.Configs", topics)
	}
	return b.log.Configs(ctx, topics)
}

func (b *broker) alterConfigs(ctx context.Context, changes map[string]map[string]*string) (errs error) {
	for name, configs := range changes {
		errs = errors.Join(errs, b.WriteTask(ctx, name, func() error { return b.log.AlterConfigs(ctx, name, configs) }))
	}
	return errs
}

// GroupOffsets needs two calls, because a function can't cross the network. No group of this server is ever active.
func (b *broker) GroupOffsets(ctx context.Context, l *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	groups, err := b.groups(ctx, l)
	groups = slices.DeleteFunc(groups, func(group string) bool { return !selects(group) })
	if err != nil || len(groups) == 0 {
		return nil, err
	}

	if l != nil {
		return call[[]host.GroupOffset](ctx, remote{b.network, l}, "Cluster.Offsets", groups)
	}
	return b.log.GroupOffsets(ctx, groups)
}

func (b *broker) groups(ctx context.Context, l *store.Link) ([]string, error) {
	if l != nil {
		return call[[]string](ctx, remote{b.network, l}, "Cluster.Groups", struct{}{})
	}
	return b.log.Groups(ctx)
}

func (b *broker) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	return b.log.EndOffsets(ctx, topics)
}

// CommitOffsets calls WriteTask once for each topic, because each call can wait for an append.
func (b *broker) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) (errs error) {
	byTopic := map[string][]host.GroupOffset{}
	for _, o := range offsets {
		byTopic[o.Topic] = append(byTopic[o.Topic], o)
	}

	for topic, list := range byTopic {
		errs = errors.Join(errs, b.WriteTask(ctx, topic, func() error { return b.log.CommitOffsets(ctx, topic, list) }))
	}
	return errs
}

func (b *broker) ACLs(ctx context.Context, l *store.Link) ([]validate.ACL, error) {
	if l != nil {
		return call[[]validate.ACL](ctx, remote{b.network, l}, "Cluster.ACLs", struct{}{})
	}
	return b.log.ACLs(ctx)
}

func (b *broker) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	return b.log.AlterACLs(ctx, create, remove)
}
