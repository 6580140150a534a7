package replicator

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// GroupOffsets, EndOffsets and CommitOffsets implement [host.OffsetAdmin].
func (h *Host) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	return read(h, remote, func(c *kafkasource.Cluster) ([]host.GroupOffset, error) { return c.GroupOffsets(ctx, selects) })
}

func (h *Host) namedOffsets(ctx context.Context, remote *store.Link, groups []string) ([]host.GroupOffset, error) {
	return read(h, remote, func(c *kafkasource.Cluster) ([]host.GroupOffset, error) { return c.NamedOffsets(ctx, groups) })
}

func (h *Host) partitionOffsets(ctx context.Context, remote *store.Link, topicsOf func(string) []string) ([]host.GroupOffset, error) {
	return read(h, remote, func(c *kafkasource.Cluster) ([]host.GroupOffset, error) { return c.PartitionOffsets(ctx, topicsOf) })
}

func (h *Host) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	listed, errs := h.own.ListEndOffsets(ctx, topics...)
	all := map[string][]int64{}
	for topic, partitions := range listed {
		ends, err := offsetsOf(kadm.ListedOffsets{topic: partitions}, nil)
		if err == nil {
			all[topic] = ends
		}
		if !errors.Is(err, kerr.UnknownTopicOrPartition) {
			errs = errors.Join(errs, err)
		}
	}
	return all, errs
}

func (h *Host) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) error {
	byGroup := map[string]kadm.Offsets{}
	for _, o := range offsets {
		all := byGroup[o.Group]
		all.Add(kadm.Offset{Topic: o.Topic, Partition: int32(o.Partition), At: o.Offset, LeaderEpoch: -1, Metadata: o.Metadata})
		byGroup[o.Group] = all
	}

	errs := make([]error, len(byGroup))
	var commits sync.WaitGroup
	for i, group := range slices.Sorted(maps.Keys(byGroup)) {
		commits.Go(func() { errs[i] = inUse(group, h.own.CommitAllOffsets(ctx, group, byGroup[group])) })
	}
	commits.Wait()
	return errors.Join(errs...)
}

// inUse explains the errors by which Kafka rejects offsets for a group with running consumers.
func inUse(group string, err error) error {
	if errors.Is(err, kerr.UnknownMemberID) || errors.Is(err, kerr.RebalanceInProgress) || errors.Is(err, kerr.IllegalGeneration) {
		return host.Stalled(link.TaskConsumerGroupInUse, fmt.Errorf("consumer group '%s' is in use", group))
	}
	return err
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
		if err := errors.Join(r.Err, r.Fetched.Error()); err != nil {
			return nil, err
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
				change.Add(kadm.Offset{Topic: topic, Partition: o.Partition, At: at, LeaderEpoch: -1, Metadata: o.Metadata})
			}
		})
		if err != nil || len(change) == 0 {
			continue
		}
		err = inUse(group, k.CommitAllOffsets(ctx, group, change))
	}
	return err
}

// GroupActive reports whether a group of any kind is reading the topic of a job. It uses the states in the list of groups,
// because DescribeGroups shows only members of the classic protocol.
func (h *Host) GroupActive(ctx context.Context, job *host.Job) (bool, error) {
	offsets, err := h.GroupOffsets(ctx, nil, func(string) bool { return true })
	return slices.ContainsFunc(offsets, func(o host.GroupOffset) bool { return o.Topic == job.Mirror.Topic && (o.Active || o.Pending) }), err
}
