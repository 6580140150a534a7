package replicator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var errGroupInUse = errors.New("a consumer group is in use")

// syncConfigs copies the topic configs that the link includes.
func (m *mirror) syncConfigs(ctx context.Context) error {
	from, err := m.connectTo(&m.Link)
	if err != nil {
		return err
	}
	there, err := from.topicConfigs(ctx, m.Mirror.SourceTopic)
	here, failed := m.own.topicConfigs(ctx, m.Mirror.Topic)
	if err != nil || failed != nil {
		return errors.Join(err, failed)
	}
	var changes []kadm.AlterConfig
	for _, name := range strings.Split(m.Link.ValueOrDefault("topic.config.sync.include"), ",") {
		name = strings.TrimSpace(name)
		value, set := there[name]
		if old, was := here[name]; set && value != old {
			changes = append(changes, kadm.AlterConfig{Op: kadm.SetConfig, Name: name, Value: &value})
		} else if was && !set {
			changes = append(changes, kadm.AlterConfig{Op: kadm.DeleteConfig, Name: name})
		}
	}
	if len(changes) == 0 {
		return nil
	}
	altered, err := m.own.AlterTopicConfigs(ctx, changes, m.Mirror.Topic)
	if err == nil {
		_, err = altered.On(m.Mirror.Topic, nil)
	}
	return err
}

// topicConfigs returns the configs that were set on a topic itself.
func (k *kafka) topicConfigs(ctx context.Context, topic string) (map[string]string, error) {
	described, err := k.DescribeTopicConfigs(ctx, topic)
	r, failed := described.On(topic, nil)
	configs := map[string]string{}
	for _, c := range r.Configs {
		if c.Source == kmsg.ConfigSourceDynamicTopicConfig {
			configs[c.Key] = c.MaybeValue()
		}
	}
	return configs, cmp.Or(err, failed)
}

// syncOffsets copies the offsets that the selected groups have committed, at most up to the end of the
// mirror topic.
func (m *mirror) syncOffsets(ctx context.Context) error {
	if !strings.EqualFold(m.Link.Value("consumer.offset.sync.enable"), "true") {
		return nil
	}

	const key = "consumer.offset.group.filters"
	filter, err := validate.ParseLocalFilterSet(key, m.Link.Value(key))
	if err != nil {
		return err
	}
	from, err := m.connectTo(&m.Link)
	if err != nil {
		return err
	}
	offsets, err := from.committed(ctx, m.Mirror.SourceTopic, filter.Selects)
	if err != nil {
		return err
	}
	ends, err := m.own.ends(ctx, m.Mirror.Topic)
	if err != nil {
		return err
	}

	if err := m.Check(ctx); err != nil { // brokers accept late offsets
		return err
	}
	err = m.own.commit(ctx, m.Mirror.Topic, offsets, ends)
	r := store.TaskReport{Task: link.TaskConsumerOffsetSync, Event: fsm.EventTaskRecover}
	if errors.Is(err, errGroupInUse) {
		r.Event, r.Error, r.Message = fsm.EventTaskError, link.TaskConsumerGroupInUse, err.Error()
	}
	_, failed := m.Store.ReportTask(ctx, m.Link.Name, r, nil)
	return errors.Join(err, failed)
}

// committed returns the offsets that groups have committed for a topic. A nil selects means all groups.
func (k *kafka) committed(ctx context.Context, topic string, selects func(group string) bool) (map[string]kadm.Offsets, error) {
	groups, err := k.ListGroups(ctx)
	names := slices.DeleteFunc(groups.Groups(), func(name string) bool { return selects != nil && !selects(name) })
	if err != nil || len(names) == 0 {
		return nil, err
	}
	all := map[string]kadm.Offsets{}
	for group, r := range k.FetchManyOffsets(ctx, names...) {
		if r.Err != nil {
			return nil, r.Err
		}
		offsets := r.Fetched.Offsets()
		offsets.KeepFunc(func(o kadm.Offset) bool { return o.Topic == topic && o.At >= 0 })
		if len(offsets) > 0 {
			all[group] = offsets
		}
	}
	return all, nil
}

// commit commits offsets of groups for a topic, at most its end offsets. Kafka rejects this for a group
// with running consumers.
func (k *kafka) commit(ctx context.Context, topic string, groups map[string]kadm.Offsets, ends []int64) error {
	now, err := k.committed(ctx, topic, func(group string) bool { return groups[group] != nil })
	for group, offsets := range groups {
		change := kadm.Offsets{}
		offsets.Each(func(o kadm.Offset) {
			if int(o.Partition) >= len(ends) {
				return
			}
			at := min(o.At, ends[o.Partition])
			if old, ok := now[group].Lookup(topic, o.Partition); !ok || old.At != at {
				change.AddOffset(topic, o.Partition, at, -1)
			}
		})
		if err != nil || len(change) == 0 {
			continue
		}
		err = k.CommitAllOffsets(ctx, group, change)
		if errors.Is(err, kerr.UnknownMemberID) || errors.Is(err, kerr.RebalanceInProgress) || errors.Is(err, kerr.IllegalGeneration) {
			err = host.Stalled(link.TaskConsumerGroupInUse, fmt.Errorf("%w: %s", errGroupInUse, group))
		}
	}
	return err
}

// groupActive reports whether consumers are reading the topic of a job.
func (h *Host) groupActive(ctx context.Context, job *host.Job) (bool, error) {
	offsets, err := h.own.committed(ctx, job.Mirror.Topic, nil)
	if err != nil || len(offsets) == 0 {
		return false, err
	}

	groups, err := h.own.DescribeGroups(ctx, slices.Collect(maps.Keys(offsets))...)
	return slices.ContainsFunc(groups.Sorted(), func(g kadm.DescribedGroup) bool { return len(g.Members) > 0 }), err
}
