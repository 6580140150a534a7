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
	return memlog.ByName(&b.log, topics, func(t *memlog.Topic) host.TopicConfigs { return host.TopicConfigs{Set: maps.Clone(t.Configs)} }), nil
}

func (b *broker) alterConfigs(ctx context.Context, changes map[string]map[string]*string) (errs error) {
	for name, configs := range changes {
		alter := func(t *memlog.Topic) { t.AlterConfigs(configs) }
		errs = errors.Join(errs, b.WriteTask(ctx, name, func() error { return b.log.WithTopic(name, alter) }))
	}
	return errs
}

// GroupOffsets needs two calls, because a function can't cross the network. No group of this server is ever active.
func (b *broker) GroupOffsets(ctx context.Context, l *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	if l == nil {
		return b.log.Offsets(selects), nil
	}

	groups, err := call[[]string](ctx, remote{b.network, l}, "Cluster.Groups", struct{}{})
	groups = slices.DeleteFunc(groups, func(group string) bool { return !selects(group) })
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	return call[[]host.GroupOffset](ctx, remote{b.network, l}, "Cluster.Offsets", groups)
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
				errs = errors.Join(errs, b.log.WithPartition(topic, o.Partition, func(p *memlog.Partition) { p.Commits[o.Group] = o.Offset }))
			}
			return errs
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
