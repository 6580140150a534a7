package main

import (
	"context"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/compat/kafkasource"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (f *front) findCoordinator(r *kmsg.FindCoordinatorRequest, a *kmsg.FindCoordinatorResponse) {
	for _, key := range r.CoordinatorKeys {
		a.Coordinators = append(a.Coordinators, kmsg.FindCoordinatorResponseCoordinator{Key: key, Host: "127.0.0.1", Port: int32(f.address.Port)})
	}
}

func (f *front) listGroups(ctx context.Context, a *kmsg.ListGroupsResponse) error {
	offsets, err := f.GroupOffsets(ctx, nil, func(string) bool { return true })
	for _, o := range offsets {
		group := kmsg.ListGroupsResponseGroup{Group: o.Group, ProtocolType: "consumer", GroupState: "Empty"}
		if o.Kind == host.ShareGroup {
			group.ProtocolType, group.GroupType = "share", "share"
		}
		if o.Active {
			group.GroupState = "Stable"
		}
		if !slices.ContainsFunc(a.Groups, func(g kmsg.ListGroupsResponseGroup) bool { return g.Group == o.Group }) {
			a.Groups = append(a.Groups, group)
		}
	}
	return err
}

func (f *front) fetchOffsets(ctx context.Context, r *kmsg.OffsetFetchRequest, a *kmsg.OffsetFetchResponse) error {
	for _, asked := range r.Groups {
		offsets, err := f.GroupOffsets(ctx, nil, func(group string) bool { return group == asked.Group })
		if err != nil {
			return err
		}
		offsets = slices.DeleteFunc(offsets, func(o host.GroupOffset) bool {
			isAsked := asked.Topics == nil || slices.ContainsFunc(asked.Topics, func(t kmsg.OffsetFetchRequestGroupTopic) bool { return t.Topic == o.Topic })
			return !isAsked || o.Kind == host.ShareGroup
		})

		group := kmsg.OffsetFetchResponseGroup{Group: asked.Group}
		for _, o := range offsets {
			group.Topics = append(group.Topics, kmsg.OffsetFetchResponseGroupTopic{Topic: o.Topic, Partitions: []kmsg.OffsetFetchResponseGroupTopicPartition{
				{Partition: int32(o.Partition), Offset: o.Offset, LeaderEpoch: -1, Metadata: &o.Metadata},
			}})
		}
		a.Groups = append(a.Groups, group)
	}
	return nil
}

func (f *front) shareOffsets(ctx context.Context, r *kmsg.DescribeShareGroupOffsetsRequest, a *kmsg.DescribeShareGroupOffsetsResponse) error {
	for _, asked := range r.Groups {
		offsets, err := f.GroupOffsets(ctx, nil, func(group string) bool { return group == asked.GroupID })
		if err != nil {
			return err
		}

		group := kmsg.DescribeShareGroupOffsetsResponseGroup{GroupID: asked.GroupID}
		for _, o := range offsets {
			if o.Kind == host.ShareGroup {
				group.Topics = append(group.Topics, kmsg.DescribeShareGroupOffsetsResponseGroupTopic{
					Topic: o.Topic, Partitions: []kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{{Partition: int32(o.Partition), StartOffset: o.Offset}},
				})
			}
		}
		a.Groups = append(a.Groups, group)
	}
	return nil
}

func (f *front) describeACLs(ctx context.Context, a *kmsg.DescribeACLsResponse) error {
	acls, err := f.ACLs(ctx, nil)
	for _, acl := range acls {
		c, err := kafkasource.EncodeACL(acl)
		if err != nil {
			return err
		}
		a.Resources = append(a.Resources, kmsg.DescribeACLsResponseResource{
			ResourceType: c.ResourceType, ResourceName: c.ResourceName, ResourcePatternType: c.ResourcePatternType,
			ACLs: []kmsg.DescribeACLsResponseResourceACL{{Principal: c.Principal, Host: c.Host, Operation: c.Operation, PermissionType: c.PermissionType}},
		})
	}
	return err
}
