package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Tasks lets the host do all four tasks.
func (b *broker) Tasks() *host.Tasks {
	tasks := &host.Tasks{SourceTopics: b.sourceTopics, Offsets: b, ACLs: b}
	tasks.SetConfigs(b.topicConfigs, b.alterConfigs)
	return tasks
}

// GroupActive lets a restore wait for the consumers of its topic.
func (b *broker) GroupActive(ctx context.Context, job *host.Job) (bool, error) {
	all, err := b.GroupOffsets(ctx, nil, func(string) bool { return true })
	return slices.ContainsFunc(all, func(o host.GroupOffset) bool { return o.Active && o.Topic == job.Mirror.Topic }), err
}

// clusterOf returns the other cluster of remote, or for nil this one.
func (b *broker) clusterOf(ctx context.Context, remote *store.Link) (*broker, error) {
	if remote == nil {
		return b, nil
	}
	return b.reach(ctx, remote)
}

func (b *broker) sourceTopics(ctx context.Context, remote *store.Link) ([]string, error) {
	of, err := b.clusterOf(ctx, remote)
	if err != nil {
		return nil, err
	}
	return of.log.Names(), nil
}

// GroupOffsets, EndOffsets and CommitOffsets implement [host.OffsetAdmin].
func (b *broker) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) (list []host.GroupOffset, _ error) {
	of, err := b.clusterOf(ctx, remote)
	if err != nil {
		return nil, err
	}

	of.log.Each(func(name string, t *memlog.Topic) {
		for i, p := range t.Partitions {
			for group, offset := range p.Commits {
				if _, active := of.consuming.Load(group); selects(group) {
					list = append(list, host.GroupOffset{Group: group, Topic: name, Partition: i, Offset: offset, Active: active})
				}
			}
		}
	})
	return list, nil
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
			if _, active := b.consuming.Load(o.Group); active {
				return host.Stalled(link.TaskConsumerGroupInUse, fmt.Errorf("group %q is in use", o.Group))
			}
			return b.commit(o.Topic, o.Partition, o.Group, o.Offset)
		}))
	}
	return errs
}

// topicConfigs returns no defaults, because all these brokers have the same.
func (b *broker) topicConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
	of, err := b.clusterOf(ctx, remote)
	if err != nil {
		return nil, err
	}

	configs := map[string]host.TopicConfigs{}
	for _, name := range topics {
		err := of.log.WithTopic(name, func(t *memlog.Topic) { configs[name] = host.TopicConfigs{Set: maps.Clone(t.Configs)} })
		if err != nil && !errors.Is(err, memlog.ErrNotFound) {
			return nil, err
		}
	}
	return configs, nil
}

// alterConfigs stores the configs that a task has copied. A nil value removes its key.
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

// ACLs and AlterACLs implement [host.ACLAdmin].
func (b *broker) ACLs(ctx context.Context, remote *store.Link) (list []validate.ACL, _ error) {
	of, err := b.clusterOf(ctx, remote)
	if err != nil {
		return nil, err
	}
	for acl := range of.acls.Range {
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
