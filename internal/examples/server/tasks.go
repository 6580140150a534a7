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
func (b *broker) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	of, err := b.clusterOf(ctx, remote)
	if err != nil {
		return nil, err
	}

	list := of.log.Offsets(selects)
	for i, o := range list {
		_, list[i].Active = of.consuming.Load(o.Group)
	}
	return list, nil
}

func (b *broker) EndOffsets(_ context.Context, topics []string) (map[string][]int64, error) {
	return memlog.ByName(&b.log, topics, (*memlog.Topic).Ends), nil
}

// CommitOffsets calls WriteTask once for each topic, because each call can wait for an append.
func (b *broker) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) (errs error) {
	byTopic := map[string][]host.GroupOffset{}
	for _, o := range offsets {
		byTopic[o.Topic] = append(byTopic[o.Topic], o)
	}

	for topic, list := range byTopic {
		errs = errors.Join(errs, b.WriteTask(ctx, topic, func() (errs error) {
			for _, o := range list {
				if _, active := b.consuming.Load(o.Group); active {
					errs = errors.Join(errs, host.Stalled(link.TaskConsumerGroupInUse, fmt.Errorf("group %q is in use", o.Group)))
					continue
				}
				errs = errors.Join(errs, b.commit(topic, o.Partition, o.Group, o.Offset))
			}
			return errs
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
	return memlog.ByName(&of.log, topics, func(t *memlog.Topic) host.TopicConfigs { return host.TopicConfigs{Set: maps.Clone(t.Configs)} }), nil
}

// alterConfigs stores the configs that a task has copied.
func (b *broker) alterConfigs(ctx context.Context, changes map[string]map[string]*string) (errs error) {
	for name, configs := range changes {
		alter := func(t *memlog.Topic) { t.AlterConfigs(configs) }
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
