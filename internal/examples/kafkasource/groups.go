package kafkasource

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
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

	r := groupRead{listed: listed, errs: map[string]error{}}
	r.readConsumers(ctx, c, consumers)
	r.readShares(ctx, c, shares)
	for i, o := range r.offsets { // before Kafka 2.6 there is no state, and the commit finds out
		r.offsets[i].Active = !slices.Contains([]string{"Empty", "Dead", ""}, listed[o.Group].State)
	}
	return r.offsets, Explain(errors.Join(listErr, r.err()))
}

// listGroups returns the groups of the brokers that answer, and an error for the first other one: it may have more groups.
func (c *Cluster) listGroups(ctx context.Context) (kadm.ListedGroups, error) {
	d, err := c.findLeaders(ctx, nil, false)
	if err != nil {
		return nil, err
	}

	listed, failures := kadm.ListedGroups{}, []string(nil)
	err = d.askBrokers(ctx, func(q *questions) {
		answer, ok := q.ask(kmsg.NewPtrListGroupsRequest()).(*kmsg.ListGroupsResponse)
		d.mu.Lock()
		defer d.mu.Unlock()
		switch failure := fmt.Sprintf("broker %d does not list its groups at %s", q.broker.NodeID, addressOf(q.broker)); {
		case !ok:
			failures = append(failures, failure+"; check it, the network, and its advertised.listeners")
		case answer.ErrorCode != 0:
			failures = append(failures, fmt.Sprint(failure, ": ", kerr.ErrorForCode(answer.ErrorCode)))
		default:
			for _, g := range answer.Groups {
				listed[g.Group] = kadm.ListedGroup{Coordinator: q.broker.NodeID, Group: g.Group, ProtocolType: g.ProtocolType, State: g.GroupState, GroupType: g.GroupType}
			}
		}
	})
	if err == nil && failures != nil {
		err = host.Stalled(link.TaskInternalError, errors.New(slices.Min(failures)))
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
	wanted, queries := map[string][]string{}, map[string]host.TopicQuery{}
	for _, g := range listed {
		if topics := topicsOf(g.Group); len(topics) > 0 && slices.Contains([]string{"", "consumer", "streams"}, g.ProtocolType) {
			wanted[g.Group] = topics
			for _, name := range topics {
				queries[name] = host.TopicQuery{Name: name}
			}
		}
	}
	d, err := c.findLeaders(ctx, slices.Collect(maps.Values(queries)), false)
	if err != nil {
		return nil, err
	}

	r := groupRead{listed: listed, errs: map[string]error{}}
	var groups []kmsg.OffsetFetchRequestGroup
	size := 0
	for group, names := range wanted {
		g := kmsg.NewOffsetFetchRequestGroup()
		g.Group = group
		for _, name := range names {
			switch t := d.topics[name]; {
			case t.err != nil:
				return nil, Explain(t.err)
			case t.Exists:
				asked := kmsg.OffsetFetchRequestGroupTopic{Topic: name, TopicID: t.UUID}
				for p := range int32(t.Partitions) {
					asked.Partitions = append(asked.Partitions, p)
				}
				g.Topics, size = append(g.Topics, asked), size+t.Partitions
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

// hasShareGroups reports whether the brokers know the offsets of share groups.
func (c *Cluster) hasShareGroups(ctx context.Context) (bool, error) {
	answer, err := askAnyBroker(ctx, c, kmsg.NewPtrApiVersionsRequest().RequestWith) // the client adds its name
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(answer.ApiKeys, func(key kmsg.ApiVersionsResponseApiKey) bool {
		return key.ApiKey == kmsg.DescribeShareGroupOffsets.Int16()
	}), kerr.ErrorForCode(answer.ErrorCode)
}

// groupRead collects the offsets of groups, and an error for each group that is not read completely.
type groupRead struct {
	listed  kadm.ListedGroups // nil if the client must find the coordinators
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

// askCoordinators sends each request to its broker if that is known. Otherwise the client finds the coordinators, for which
// it asks any broker, even a silent one. It also does so before Kafka 3.0, which needs a request for each group.
func askCoordinators[Request kmsg.Request](ctx context.Context, c *Cluster, requests map[int32]Request, isKnown bool) (shards []kgo.ResponseShard) {
	answers := make(chan []kgo.ResponseShard)
	for broker, request := range requests {
		go func() {
			if isKnown {
				answer, err := askBroker(ctx, c.Client.Broker(int(broker)), request)
				if err != nil || request.Key() != kmsg.OffsetFetch.Int16() || answer.GetVersion() >= 8 {
					answers <- []kgo.ResponseShard{{Req: request, Resp: answer, Err: err}}
					return
				}
			}
			answers <- c.Client.RequestSharded(ctx, request)
		}()
	}
	for range requests {
		shards = append(shards, <-answers...)
	}
	return shards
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
	requests := map[int32]*kmsg.OffsetFetchRequest{}
	for _, g := range groups {
		broker := r.listed[g.Group].Coordinator
		requests[broker] = cmp.Or(requests[broker], &kmsg.OffsetFetchRequest{RequireStable: true})
		requests[broker].Groups = append(requests[broker].Groups, g)
	}

	for _, shard := range askCoordinators(ctx, c, requests, r.listed != nil) {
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
	requests := map[int32]*kmsg.DescribeShareGroupOffsetsRequest{}
	for _, group := range groups {
		broker := r.listed[group].Coordinator
		if requests[broker] == nil {
			requests[broker] = kmsg.NewPtrDescribeShareGroupOffsetsRequest()
		}
		requests[broker].Groups = append(requests[broker].Groups, kmsg.DescribeShareGroupOffsetsRequestGroup{GroupID: group})
	}

	for _, shard := range askCoordinators(ctx, c, requests, r.listed != nil) {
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
