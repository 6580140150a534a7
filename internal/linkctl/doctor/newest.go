package doctor

import (
	"cmp"
	"math"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// newest returns a listing in which each link and each mirror topic has one item. If
// there are two items, the later one is used, and completed from the earlier one.
func newest(l *listing.Listing) *listing.Listing {
	only := *l
	only.Links, only.Mirrors = nil, nil
	links := map[string]int{}
	for i := range l.Links {
		d := l.Links[i]
		at, known := links[d.LinkName]
		if !known || d.LinkName == "" {
			links[d.LinkName] = len(only.Links)
			only.Links = append(only.Links, d)
			continue
		}
		before := &only.Links[at]
		if d.ClusterLinkID == "" && d.LinkState == "" && len(d.Tasks) > 0 { // the item only lists the link's tasks
			before.Tasks = d.Tasks
			continue
		}
		d.LinkState = cmp.Or(d.LinkState, before.LinkState)
		d.RemoteClusterID = cmp.Or(d.RemoteClusterID, before.RemoteClusterID)
		d.SourceClusterID = cmp.Or(d.SourceClusterID, before.SourceClusterID)
		d.DestinationClusterID = cmp.Or(d.DestinationClusterID, before.DestinationClusterID)
		if d.TopicNames == nil {
			d.TopicNames = before.TopicNames
		}
		if d.Tasks == nil {
			d.Tasks = before.Tasks
		}
		*before = d
	}
	mirrors := make(map[linkTopic]int, len(l.Mirrors))
	only.Mirrors = slices.Grow(only.Mirrors, len(l.Mirrors))
	for i := range l.Mirrors {
		d := l.Mirrors[i]
		at, known := mirrors[linkTopic{d.LinkName, d.MirrorTopicName}]
		if !known {
			mirrors[linkTopic{d.LinkName, d.MirrorTopicName}] = len(only.Mirrors)
			only.Mirrors = append(only.Mirrors, d)
			continue
		}
		before := &only.Mirrors[at]
		d.MirrorStatus = cmp.Or(d.MirrorStatus, before.MirrorStatus)
		d.NumPartitions = cmp.Or(d.NumPartitions, before.NumPartitions)
		d.SourceTopicName = cmp.Or(d.SourceTopicName, before.SourceTopicName)
		d.MirrorTopicError = cmp.Or(d.MirrorTopicError, before.MirrorTopicError)
		if d.MirrorLags == nil {
			d.MirrorLags = before.MirrorLags
		}
		if d.TransitionErrors == nil {
			d.TransitionErrors = before.TransitionErrors
		}
		*before = d
	}

	switch {
	case len(only.Mirrors) == 1 && len(l.TransitionErrors) > 0: // reasons without a topic must belong to the only listed one
		only.Mirrors[0].TransitionErrors = appendNewErrors(only.Mirrors[0].TransitionErrors, l.TransitionErrors)
		only.TransitionErrors = nil
	case len(only.Mirrors) == len(l.Mirrors): // nothing was merged, so keep the original and free the copy
		only.Mirrors = l.Mirrors
	}
	return &only
}

// lagOf returns the largest possible lag of a mirror topic, in records, when it was
// listed. Some tools list only the greatest lag of a partition.
func lagOf(d *link.MirrorData) (sum int64) {
	for _, lag := range d.MirrorLags {
		partitions := int64(1)
		if lag.Partition == listing.UnknownPartition {
			partitions = int64(max(d.NumPartitions, 1))
		}
		if lag.Lag > math.MaxInt64/partitions {
			return math.MaxInt64
		}
		sum = addLags(sum, max(lag.Lag, 0)*partitions)
	}
	return sum
}

// addLags returns the sum of two numbers of records, or the largest number if it does not fit.
func addLags(a, b int64) int64 { return a + min(b, math.MaxInt64-a) }
