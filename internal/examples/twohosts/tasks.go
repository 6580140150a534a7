package main

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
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

	configs := map[string]host.TopicConfigs{}
	for _, name := range topics {
		err := b.log.WithTopic(name, func(t *memlog.Topic) { configs[name] = host.TopicConfigs{Set: maps.Clone(t.Configs)} })
		if err != nil && !errors.Is(err, memlog.ErrNotFound) {
			return nil, err
		}
	}
	return configs, nil
}

func (b *broker) alterConfigs(ctx context.Context, changes map[string]map[string]*string) (errs error) {
	for name, configs := range changes {
		alter := func(t *memlog.Topic) {
			for key, value := range configs {
				delete(t.Configs, key)
				if value != nil {
					t.Configs[key] = *value
				}
			}
		}
		errs = errors.Join(errs, b.WriteTask(ctx, name, func() error { return b.log.WithTopic(name, alter) }))
	}
	return errs
}

// GroupOffsets needs two calls, because a function can't cross the network. No group of this server is ever active.
func (b *broker) GroupOffsets(ctx context.Context, l *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	if l == nil {
		return b.offsets(selects), nil
	}

	groups, err := call[[]string](ctx, remote{b.network, l}, "Cluster.Groups", struct{}{})
	groups = slices.DeleteFunc(groups, func(group string) bool { return !selects(group) })
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	return call[[]host.GroupOffset](ctx, remote{b.network, l}, "Cluster.Offsets", groups)
}

func (b *broker) offsets(selects func(group string) bool) (list []host.GroupOffset) {
	b.log.Each(func(name string, t *memlog.Topic) {
		for i, p := range t.Partitions {
			for group, offset := range p.Commits {
				if selects(group) {
					list = append(list, host.GroupOffset{Group: group, Topic: name, Partition: i, Offset: offset})
				}
			}
		}
	})
	return list
}

func (b *broker) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	ends := map[string][]int64{}
	for _, name := range topics {
		info, err := b.log.Describe(ctx, name)
		if err != nil {
			return nil, err
		}
		if info.Exists {
			ends[name] = info.EndOffsets
		}
	}
	return ends, nil
}

func (b *broker) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) (errs error) {
	for _, o := range offsets {
		errs = errors.Join(errs, b.WriteTask(ctx, o.Topic, func() error {
			return b.log.WithPartition(o.Topic, o.Partition, func(p *memlog.Partition) { p.Commits[o.Group] = o.Offset })
		}))
	}
	return errs
}

func (b *broker) ACLs(ctx context.Context, l *store.Link) (list []validate.ACL, _ error) {
	if l != nil {
		return call[[]validate.ACL](ctx, remote{b.network, l}, "Cluster.ACLs", struct{}{})
	}
	for acl := range b.acls.Range {
		list = append(list, acl.(validate.ACL))
	}
	return list, nil
}

func (b *broker) AlterACLs(_ context.Context, create, remove []validate.ACL) error {
	for _, acl := range create {
		b.acls.Store(acl, true)
	}
	for _, acl := range remove {
		b.acls.Delete(acl)
	}
	return nil
}
