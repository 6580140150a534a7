package kafkasource

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// GroupOffsets is the read of [host.OffsetAdmin]. Kafka lists only the groups that the user may describe, unless the
// user may describe the cluster.
func (c *Cluster) GroupOffsets(ctx context.Context, selects func(group string) bool) ([]host.GroupOffset, error) {
	listed, listErr := c.listGroups(ctx)
	var consumers, shares []string
	for _, g := range listed {
		switch {
		case !selects(g.Group):
		case g.GroupType == "share":
			shares = append(shares, g.Group)
		default:
			consumers = append(consumers, g.Group)
		}
	}

	r := groupRead{errs: map[string]error{}}
	r.readConsumers(ctx, c, consumers)
	r.readShares(ctx, c, shares)
	for i, o := range r.offsets { // before Kafka 2.6 there is no state, and the commit finds out
		r.offsets[i].Active = !slices.Contains([]string{"Empty", "Dead", ""}, listed[o.Group].State)
	}
	return r.offsets, Explain(errors.Join(listErr, r.err()))
}

func (c *Cluster) listGroups(ctx context.Context) (kadm.ListedGroups, error) {
	listed, err := c.Admin.ListGroups(ctx)
	if shards, ok := errors.AsType[*kadm.ShardErrors](err); ok {
		err = fmt.Errorf("listing groups: %w", shards.Errs[0].Err) // ShardErrors hides its causes
	}
	return listed, err
}

// NamedOffsets is for [host.Tasks]. It asks the coordinator of each group, which answers with an error while it moves.
func (c *Cluster) NamedOffsets(ctx context.Context, groups []string) ([]host.GroupOffset, error) {
	r := groupRead{errs: map[string]error{}}
	r.readConsumers(ctx, c, groups)

	found := map[string]bool{}
	for _, o := range r.offsets {
		found[o.Group] = true
	}
	others := slices.DeleteFunc(slices.Clone(groups), func(group string) bool { return found[group] || r.errs[group] != nil })
	if len(others) == 0 {
		return r.offsets, Explain(r.err())
	}

	hasShares, err := c.hasShareGroups(ctx)
	if hasShares {
		r.readShares(ctx, c, others)
	}
	return r.offsets, errors.Join(err, Explain(r.err()))
}

// maxPartitions limits the size of a request for offsets.
const maxPartitions = 50_000

// PartitionOffsets is for [host.Tasks].
func (c *Cluster) PartitionOffsets(ctx context.Context, topicsOf func(group string) []string) ([]host.GroupOffset, error) {
	listed, err := c.listGroups(ctx)
	if err != nil {
		return nil, Explain(err)
	}
	wanted, names := map[string][]string{}, map[string]bool{}
	for _, g := range listed {
		if topics := topicsOf(g.Group); len(topics) > 0 && slices.Contains([]string{"", "consumer", "streams"}, g.ProtocolType) {
			wanted[g.Group] = topics
			for _, name := range topics {
				names[name] = true
			}
		}
	}
	topics, err := c.partitionsOf(ctx, names)
	if err != nil {
		return nil, err
	}

	r := groupRead{errs: map[string]error{}}
	var groups []kmsg.OffsetFetchRequestGroup
	size := 0
	for group, names := range wanted {
		g := kmsg.NewOffsetFetchRequestGroup()
		g.Group = group
		for _, name := range names {
			if t, exists := topics[name]; exists {
				g.Topics, size = append(g.Topics, t), size+len(t.Partitions)
			}
		}
		if len(g.Topics) > 0 {
			groups = append(groups, g)
		}
		if size >= maxPartitions {
			r.fetch(ctx, c, groups)
			groups, size = nil, 0
		}
	}
	r.fetch(ctx, c, groups)
	return r.offsets, Explain(r.err())
}

// partitionsOf returns the topics that exist, in the form of a request for all their partitions.
func (c *Cluster) partitionsOf(ctx context.Context, names map[string]bool) (map[string]kmsg.OffsetFetchRequestGroupTopic, error) {
	if len(names) == 0 {
		return nil, nil
	}
	request := kmsg.NewPtrMetadataRequest()
	for name := range names {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	answer, err := c.metadata(ctx, request)
	if err != nil {
		return nil, err
	}

	topics := map[string]kmsg.OffsetFetchRequestGroupTopic{}
	for _, t := range answer.Topics {
		switch err := kerr.ErrorForCode(t.ErrorCode); {
		case errors.Is(err, kerr.UnknownTopicOrPartition), t.Topic == nil:
			continue
		case err != nil:
			return nil, Explain(fmt.Errorf("describing topic '%s': %w", *t.Topic, err))
		}
		topic := kmsg.OffsetFetchRequestGroupTopic{Topic: *t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, p.Partition)
		}
		topics[*t.Topic] = topic
	}
	return topics, nil
}

// hasShareGroups reports whether the brokers know the offsets of share groups.
func (c *Cluster) hasShareGroups(ctx context.Context) (bool, error) {
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName, request.ClientSoftwareVersion = "clusterlink", "1"
	answer, err := askAnyBroker(ctx, c, request.RequestWith)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(answer.ApiKeys, func(key kmsg.ApiVersionsResponseApiKey) bool {
		return key.ApiKey == kmsg.DescribeShareGroupOffsets.Int16()
	}), kerr.ErrorForCode(answer.ErrorCode)
}

// groupRead collects the offsets of groups, and an error for each group that is not read completely.
type groupRead struct {
	offsets []host.GroupOffset
	errs    map[string]error
}

// fail notes an error. Kafka answers GROUP_ID_NOT_FOUND for a group of another kind.
func (r *groupRead) fail(group string, err error) {
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		r.errs[group] = err
	}
}

// err names the lowest group with an error, so that the message of a task stays the same.
func (r *groupRead) err() error {
	if len(r.errs) == 0 {
		return nil
	}
	group := slices.Min(slices.Collect(maps.Keys(r.errs)))
	return fmt.Errorf("reading the offsets of group '%s': %w", group, r.errs[group])
}

func (r *groupRead) readConsumers(ctx context.Context, c *Cluster, names []string) {
	groups := make([]kmsg.OffsetFetchRequestGroup, len(names))
	for i, name := range names {
		groups[i] = kmsg.NewOffsetFetchRequestGroup()
		groups[i].Group = name
	}
	r.fetch(ctx, c, groups)
}

// fetch reads stable offsets. A group without topics stands for all its committed offsets.
func (r *groupRead) fetch(ctx context.Context, c *Cluster, groups []kmsg.OffsetFetchRequestGroup) {
	if len(groups) == 0 {
		return
	}
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Groups, request.RequireStable = groups, true

	for _, shard := range c.Client.RequestSharded(ctx, request) {
		if shard.Err != nil {
			for _, g := range shard.Req.(*kmsg.OffsetFetchRequest).Groups {
				r.fail(g.Group, shard.Err)
			}
			continue
		}
		for _, g := range shard.Resp.(*kmsg.OffsetFetchResponse).Groups {
			r.addConsumerGroup(&g)
		}
	}
}

func (r *groupRead) addConsumerGroup(g *kmsg.OffsetFetchResponseGroup) {
	r.fail(g.Group, kerr.ErrorForCode(g.ErrorCode))
	for _, t := range g.Topics {
		for _, p := range t.Partitions {
			pending := p.ErrorCode == kerr.UnstableOffsetCommit.Code
			switch {
			case p.ErrorCode != 0 && !pending:
				r.fail(g.Group, kerr.ErrorForCode(p.ErrorCode))
			case p.Offset >= 0 || pending:
				r.offsets = append(r.offsets, host.GroupOffset{
					Group: g.Group, Topic: t.Topic, Partition: int(p.Partition), Offset: p.Offset, Metadata: *cmp.Or(p.Metadata, new("")), Pending: pending,
				})
			}
		}
	}
}

// readShares does not use package kadm, which drops the answers for all groups after one that is denied.
func (r *groupRead) readShares(ctx context.Context, c *Cluster, groups []string) {
	if len(groups) == 0 {
		return
	}
	request := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
	for _, group := range groups {
		request.Groups = append(request.Groups, kmsg.DescribeShareGroupOffsetsRequestGroup{GroupID: group})
	}

	for _, shard := range c.Client.RequestSharded(ctx, request) {
		if shard.Err != nil {
			for _, g := range shard.Req.(*kmsg.DescribeShareGroupOffsetsRequest).Groups {
				r.fail(g.GroupID, shard.Err)
			}
			continue
		}
		for _, g := range shard.Resp.(*kmsg.DescribeShareGroupOffsetsResponse).Groups {
			r.addShareGroup(&g)
		}
	}
}

func (r *groupRead) addShareGroup(g *kmsg.DescribeShareGroupOffsetsResponseGroup) {
	if g.ErrorCode != kerr.UnsupportedVersion.Code { // otherwise share groups are switched off
		r.fail(g.GroupID, kerr.ErrorForCode(g.ErrorCode))
	}
	for _, t := range g.Topics {
		for _, p := range t.Partitions {
			r.fail(g.GroupID, kerr.ErrorForCode(p.ErrorCode))
			if p.ErrorCode == 0 {
				r.offsets = append(r.offsets, host.GroupOffset{Group: g.GroupID, Topic: t.Topic, Partition: int(p.Partition), Offset: p.StartOffset, Kind: host.ShareGroup})
			}
		}
	}
}
