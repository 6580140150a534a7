package main

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// memoryStorage is a storage in the log of the tutorial's server. The zero value is ready.
type memoryStorage struct {
	memlog.Log
	acls sync.Map // has each validate.ACL as a key
}

// IsActive reports true, because no other process can reach this storage.
func (*memoryStorage) IsActive() bool { return true }

func (m *memoryStorage) DeleteTopic(_ context.Context, topic string) error {
	m.Delete(topic)
	return nil
}

func (m *memoryStorage) Produce(_ context.Context, topic string, partition int, key, value []byte) error {
	return m.WithPartition(topic, partition, func(p *memlog.Partition) { p.Produce(key, value, time.Now()) })
}

func (m *memoryStorage) EndOffsets(_ context.Context, topics []string) (map[string][]int64, error) {
	return memlog.ByName(&m.Log, topics, (*memlog.Topic).Ends), nil
}

func (m *memoryStorage) Configs(_ context.Context, topics []string) (map[string]host.TopicConfigs, error) {
	return memlog.ByName(&m.Log, topics, func(t *memlog.Topic) host.TopicConfigs { return host.TopicConfigs{Set: maps.Clone(t.Configs)} }), nil
}

func (m *memoryStorage) AlterConfigs(_ context.Context, topic string, changes map[string]*string) error {
	return m.WithTopic(topic, func(t *memlog.Topic) { t.AlterConfigs(changes) })
}

func (m *memoryStorage) Groups(context.Context) ([]string, error) {
	var groups []string
	for _, o := range m.Offsets(func(string) bool { return true }) {
		groups = append(groups, o.Group)
	}
	slices.Sort(groups)
	return slices.Compact(groups), nil
}

func (m *memoryStorage) GroupOffsets(_ context.Context, groups []string) ([]host.GroupOffset, error) {
	selected := map[string]bool{}
	for _, group := range groups {
		selected[group] = true
	}
	return m.Offsets(func(group string) bool { return selected[group] }), nil
}

func (m *memoryStorage) CommitOffsets(_ context.Context, topic string, offsets []host.GroupOffset) (errs error) {
	for _, o := range offsets {
		errs = errors.Join(errs, m.WithPartition(topic, o.Partition, func(p *memlog.Partition) { p.Commits[o.Group] = o.Offset }))
	}
	return errs
}

func (m *memoryStorage) ACLs(context.Context) (list []validate.ACL, _ error) {
	for acl := range m.acls.Range {
		list = append(list, acl.(validate.ACL))
	}
	return list, nil
}

func (m *memoryStorage) AlterACLs(_ context.Context, create, remove []validate.ACL) error {
	for _, acl := range create {
		m.acls.Store(acl, true)
	}
	for _, acl := range remove {
		m.acls.Delete(acl)
	}
	return nil
}
