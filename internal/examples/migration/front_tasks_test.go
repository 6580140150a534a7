package main

import (
	"context"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (f *front) findCoordinator(r *kmsg.FindCoordinatorRequest, a *kmsg.FindCoordinatorResponse) {
	for _, key := range r.CoordinatorKeys {
		a.Coordinators = append(a.Coordinators, kmsg.FindCoordinatorResponseCoordinator{Key: key, Host: "127.0.0.1", Port: int32(f.address.Port)})
	}
}

// offsetsByGroup reads all groups at once: a request can name thousands.
func (f *front) offsetsByGroup(ctx context.Context) (map[string][]host.GroupOffset, error) {
	offsets, err := f.GroupOffsets(ctx, nil, func(string) bool { return true })
	byGroup := map[string][]host.GroupOffset{}
	for _, o := range offsets {
		byGroup[o.Group] = append(byGroup[o.Group], o)
	}
	return byGroup, err
}

func (f *front) listGroups(ctx context.Context, a *kmsg.ListGroupsResponse) error {
	byGroup, err := f.offsetsByGroup(ctx)
	for _, offsets := range byGroup {
		o := offsets[0]
		group := kmsg.ListGroupsResponseGroup{Group: o.Group, ProtocolType: "consumer", GroupState: "Empty"}
		if o.Kind == host.ShareGroup {
			group.ProtocolType, group.GroupType = "share", "share"
		}
		if o.Active {
			group.GroupState = "Stable"
		}
		a.Groups = append(a.Groups, group)
	}
	return err
}

func (f *front) fetchOffsets(ctx context.Context, r *kmsg.OffsetFetchRequest, a *kmsg.OffsetFetchResponse) error {
	byGroup, err := f.offsetsByGroup(ctx)
	if err != nil {
		return err
	}

	for _, asked := range r.Groups {
		offsets := slices.DeleteFunc(slices.Clone(byGroup[asked.Group]), func(o host.GroupOffset) bool {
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
