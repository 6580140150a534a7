package kafkasource

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Topic describes a topic at one time. All offsets of a partition whose leader has not answered are
// [store.UnknownOffset].
type Topic struct {
	store.TopicInfo
	Name    string
	UUID    [16]byte // zero before Kafka 2.8
	Leaders []Leader // by partition

	cluster  string  // its id
	brokers  []int32 // all that are alive
	readable bool
}

// checkCluster returns an error if the addresses of a link lead to another cluster, whose topics prove nothing.
func (t *Topic) checkCluster(l *store.Link) error {
	if l.RemoteClusterID != "" && t.cluster != l.RemoteClusterID {
		return host.Stalled(link.TaskMisconfigurationError, fmt.Errorf("the broker belongs to the cluster %q instead of %q", t.cluster, l.RemoteClusterID))
	}
	return nil
}

// Leader is the leader of a partition. Broker is -1 if there is none.
//
// Each request about the partition contains Epoch, and only this leader accepts it. A leader never truncates its log,
// so all that a [Topic] says, and all that a [Reader] reads with it, is about one log.
type Leader struct{ Broker, Epoch int32 }

// The timestamps by which ListOffsets asks for the two ends of a log.
const latest, earliest = -1, -2

// Topic implements [store.Topics]. A topic whose configs the user may not read counts as compacted, which only makes a
// restore copy it again.
func (c *Cluster) Topic(ctx context.Context, name string) (store.TopicInfo, error) {
	t, err := c.describeLog(ctx, name, nil)
	if err == nil && t.Exists {
		if err = c.describeCompaction(ctx, &t); isDenied(err) {
			t.Compacted, err = true, nil
		}
	}
	if err != nil {
		return store.TopicInfo{}, err
	}
	return t.TopicInfo, nil
}

// Describe returns a topic, which need not exist. For each partition with an epoch in epochs, which are those of a
// mirror topic, it asks where that epoch ends in this log. It reads the configs after the offsets, as
// [host.Job.CheckSource] demands.
func (c *Cluster) Describe(ctx context.Context, name string, epochs []store.EpochEnd) (Topic, error) {
	t, err := c.describeLog(ctx, name, epochs)
	if err == nil && t.Exists {
		err = c.describeCompaction(ctx, &t)
	}
	if err != nil {
		return Topic{}, err
	}
	return t, nil
}

func (c *Cluster) describeLog(ctx context.Context, name string, epochs []store.EpochEnd) (Topic, error) {
	t, err := c.findLeaders(ctx, name)
	if err != nil || !t.Exists {
		return t, err
	}
	t.StartOffsets, t.StableOffsets, t.EndOffsets = t.unknownOffsets(), t.unknownOffsets(), t.unknownOffsets()
	t.Epochs = slices.Repeat([]store.EpochEnd{{Epoch: -1, End: store.UnknownOffset}}, t.Partitions)

	err = c.askLeaders(ctx, &t, func(q *questions) {
		// Offsets only grow, so this order gives start <= stable <= end.
		starts, stable, ends := q.listOffsets(earliest, Everything), q.listOffsets(latest, Committed), q.listOffsets(latest, Everything)
		epochEnds := q.epochEnds(epochs)
		for _, p := range q.partitions {
			t.StartOffsets[p], t.StableOffsets[p], t.EndOffsets[p] = starts[p], stable[p], ends[p]
			if end, asked := epochEnds[p]; asked {
				t.Epochs[p] = end
			}
		}
	})
	return t, err
}

func (t *Topic) unknownOffsets() []int64 {
	return slices.Repeat([]int64{store.UnknownOffset}, t.Partitions)
}

func (c *Cluster) findLeaders(ctx context.Context, name string) (Topic, error) {
	answer, err := c.metadata(ctx, []kmsg.MetadataRequestTopic{{Topic: &name}})
	if err != nil {
		return Topic{}, err
	}
	if len(answer.Topics) != 1 {
		return Topic{}, fmt.Errorf("the broker has described %d topics instead of %q", len(answer.Topics), name)
	}
	t, d := Topic{Name: name}, answer.Topics[0]
	if answer.ClusterID != nil {
		t.cluster = *answer.ClusterID
	}
	for _, b := range answer.Brokers {
		t.brokers = append(t.brokers, b.NodeID)
	}
	switch err := kerr.ErrorForCode(d.ErrorCode); {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return t, nil
	case kerr.IsRetriable(err):
		return Topic{}, fmt.Errorf("%w: topic %q: %w", store.ErrNotYet, name, err)
	case err != nil:
		return Topic{}, Explain(fmt.Errorf("describing topic %q: %w", name, err))
	}

	t.UUID, t.Leaders = d.TopicID, slices.Repeat([]Leader{{-1, -1}}, len(d.Partitions))
	t.Exists, t.Partitions = true, len(d.Partitions)
	t.readable = d.AuthorizedOperations <= 0 || d.AuthorizedOperations&(1<<kmsg.ACLOperationRead) != 0 // not every broker tells
	if t.UUID != [16]byte{} {
		t.ID = base64.RawURLEncoding.EncodeToString(t.UUID[:]) // Kafka prints ids in this form
	}
	for _, p := range d.Partitions {
		if p.Partition < 0 || int(p.Partition) >= t.Partitions {
			return Topic{}, fmt.Errorf("%w: the broker knows only some partitions of topic %q", store.ErrNotYet, name)
		}
		t.Leaders[p.Partition] = Leader{p.Leader, p.LeaderEpoch}
	}
	return t, nil
}

// confirmLeaders returns an error if any broker knows a newer leader or more partitions. A broker that was suspended or
// cut off can describe an old state, in which it is still the leader of a log that lacks the last records.
func (c *Cluster) confirmLeaders(ctx context.Context, t *Topic) error {
	var outdated atomic.Bool
	var asking sync.WaitGroup
	for _, broker := range t.brokers {
		asking.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()
			request := kmsg.NewPtrMetadataRequest()
			request.Topics = []kmsg.MetadataRequestTopic{{Topic: &t.Name}}
			answer, err := request.RequestWith(ctx, c.Client.Broker(int(broker)))
			if err != nil || len(answer.Topics) != 1 {
				return // a promotion does not need the brokers that lead nothing
			}
			for _, p := range answer.Topics[0].Partitions {
				if p.Partition < 0 || int(p.Partition) >= t.Partitions || p.LeaderEpoch > t.Leaders[p.Partition].Epoch {
					outdated.Store(true)
				}
			}
		})
	}
	asking.Wait()

	if outdated.Load() {
		return fmt.Errorf("%w: topic %q has new leaders or partitions", store.ErrNotYet, t.Name)
	}
	return ctx.Err()
}

func (c *Cluster) describeCompaction(ctx context.Context, t *Topic) error {
	const policy, retention = "cleanup.policy", "delete.retention.ms"
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: t.Name, ConfigNames: []string{policy, retention}}}
	answer, err := askAnyBroker(ctx, c, request.RequestWith)
	if err != nil {
		return err
	}

	values := map[string]string{}
	for _, r := range answer.Resources {
		switch err := kerr.ErrorForCode(r.ErrorCode); {
		case kerr.IsRetriable(err):
			return fmt.Errorf("%w: the configs of topic %q: %w", store.ErrNotYet, t.Name, err)
		case err != nil:
			return Explain(fmt.Errorf("describing the configs of topic %q: %w", t.Name, err))
		}
		for _, config := range r.Configs {
			if config.Value != nil {
				values[config.Name] = *config.Value
			}
		}
	}

	if _, ok := values[policy]; !ok {
		return fmt.Errorf("the broker has not told %s of topic %q", policy, t.Name)
	}
	t.Compacted, t.TombstoneRetention = Compaction(values)
	return nil
}

// Compaction returns the fields Compacted and TombstoneRetention of [store.TopicInfo] for the configs of a topic.
func Compaction(configs map[string]string) (compacted bool, tombstoneRetention time.Duration) {
	ms, err := strconv.ParseInt(configs["delete.retention.ms"], 10, 64)
	if err != nil {
		ms = (24 * time.Hour).Milliseconds() // Kafka's default
	}
	const longest = 100 * 365 * 24 * time.Hour // people set the greatest int64, which a Duration can't hold
	return slices.Contains(splitList(configs["cleanup.policy"]), "compact"), time.Duration(min(ms, longest.Milliseconds())) * time.Millisecond
}

// OffsetsAt is for [host.Options].
func (p *Pool) OffsetsAt(ctx context.Context, job *host.Job, at time.Time) ([]int64, error) {
	c, err := p.Cluster(&job.Link)
	if err != nil {
		return nil, err
	}
	return c.OffsetsAt(ctx, job.Mirror.SourceTopic, at)
}

// OffsetsAt returns for each partition the offset of the first record with this timestamp or a later one. It is the
// end if there is no such record, and [store.UnknownOffset] if there is no leader.
func (c *Cluster) OffsetsAt(ctx context.Context, name string, at time.Time) ([]int64, error) {
	t, err := c.findLeaders(ctx, name)
	if err != nil {
		return nil, err
	}
	if !t.Exists {
		return nil, fmt.Errorf("%w: topic %q is missing", store.ErrNotYet, name)
	}

	offsets := t.unknownOffsets()
	err = c.askLeaders(ctx, &t, func(q *questions) {
		ends, found := q.listOffsets(latest, Everything), q.listOffsets(max(at.UnixMilli(), 0), Everything)
		for _, p := range q.partitions {
			offsets[p] = found[p]
			if found[p] < 0 {
				offsets[p] = ends[p]
			}
		}
	})
	return offsets, err
}

// askLeaders calls ask for all leaders at once. It is no error if one does not answer, or has lost a partition.
func (c *Cluster) askLeaders(ctx context.Context, t *Topic, ask func(*questions)) error {
	led := map[int32][]int32{}
	for p, leader := range t.Leaders {
		if leader.Broker >= 0 {
			led[leader.Broker] = append(led[leader.Broker], int32(p))
		}
	}

	var all []*questions
	var asking sync.WaitGroup
	for broker, partitions := range led {
		q := &questions{topic: t, partitions: partitions, send: func(request kmsg.Request) (kmsg.Response, error) {
			ctx, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()
			return c.Client.Broker(int(broker)).RetriableRequest(ctx, request)
		}}
		all = append(all, q)
		asking.Go(func() { ask(q) })
	}
	asking.Wait()

	for _, q := range all {
		if q.err != nil {
			return Explain(fmt.Errorf("listing the offsets of topic %q: %w", t.Name, q.err))
		}
	}
	return ctx.Err()
}
