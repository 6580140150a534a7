package kafkasource

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Topic describes a topic at one time. Each request about a partition contains the epoch of its leader, which is the
// Term in Leaders, and only that leader accepts it. A leader never truncates its log, so the description and the reads
// that follow it are about one log.
type Topic struct {
	host.SourceTopic
	Name string
	UUID [16]byte // the ID as requests have it
	// LeaderErr is why the offsets of a partition are unknown although it has a leader, or nil.
	LeaderErr error
}

// description is the work of one call that describes topics.
type description struct {
	cluster *Cluster
	// clusterID and brokers are those of the first answer.
	clusterID string
	brokers   []kmsg.MetadataResponseBroker

	mu     sync.Mutex // guards the errors of the topics while the brokers are asked
	topics map[string]*describedTopic
}

type describedTopic struct {
	Topic
	query      host.TopicQuery
	isReadable bool
	// err is why the topic can't be described. It matches [store.ErrNotYet] if that passes by itself.
	err error
}

func (t *describedTopic) hasNoOffsets() bool {
	return t.Partitions > 0 && slices.Max(t.EndOffsets) == store.UnknownOffset
}

var errNoID = errors.New("the source topic has no id; raise the version of its brokers, and their inter.broker.protocol.version, to 2.8 or later")

// Describe implements [host.Source]. It sends two requests to any broker, and about four to each leader.
func (s source) Describe(ctx context.Context, request host.DescribeRequest) (host.DescribeAnswer, error) {
	d, err := s.cluster.describe(ctx, &request)
	if err != nil {
		return host.DescribeAnswer{}, err
	}

	answer := host.DescribeAnswer{ClusterID: d.clusterID, Topics: make(map[string]host.SourceTopic, len(d.topics))}
	for name, t := range d.topics {
		switch {
		case t.Exists && t.ID == "":
			answer.Topics[name] = host.SourceTopic{Reason: reasonOf(errNoID)}
		case t.err == nil && t.LeaderErr != nil && t.hasNoOffsets(): // unknown offsets would suggest that it has no leader
			answer.Topics[name] = host.SourceTopic{Reason: reasonOf(t.LeaderErr)}
		case t.err == nil:
			answer.Topics[name] = t.SourceTopic
		case !errors.Is(t.err, store.ErrNotYet):
			answer.Topics[name] = host.SourceTopic{Reason: reasonOf(t.err)}
		}
	}
	return answer, nil
}

// Describe returns one topic, which need not exist. See [host.TopicQuery] for epochs, which may be nil.
func (c *Cluster) Describe(ctx context.Context, name string, epochs []int32) (Topic, error) {
	d, err := c.describe(ctx, &host.DescribeRequest{Topics: []host.TopicQuery{{Name: name, Epochs: epochs}}})
	if err != nil {
		return Topic{}, err
	}
	if err := d.topics[name].err; err != nil {
		return Topic{}, Explain(err)
	}
	return d.topics[name].Topic, nil
}

// Topic implements [store.Topics], for a server whose own log is in Kafka. A topic whose configs the user may not read
// counts as compacted, which only makes a restore copy it again.
func (c *Cluster) Topic(ctx context.Context, name string) (store.TopicInfo, error) {
	d, err := c.describe(ctx, &host.DescribeRequest{Topics: []host.TopicQuery{{Name: name}}})
	if err != nil {
		return store.TopicInfo{}, err
	}

	t := d.topics[name]
	if t.Exists && isDenied(t.err) {
		t.Compacted, t.err = true, nil
	}
	return t.TopicInfo, Explain(t.err)
}

// describe reads the configs after the offsets, as [host.SourceTopic] demands.
func (c *Cluster) describe(ctx context.Context, request *host.DescribeRequest) (*description, error) {
	d, err := c.findLeaders(ctx, request.Topics, false)
	if err != nil {
		return nil, err
	}

	err = d.askBrokers(ctx, func(q *questions) {
		if request.Final {
			q.confirmLeaders()
		}
		q.askInParts(q.askOffsets)
	})
	if err != nil {
		return nil, err
	}
	if err := d.describeCompaction(ctx); err != nil {
		return nil, err
	}

	d.keepTransactionsWhole(ctx)
	return d, nil
}

// findLeaders begins a description. withRights asks whether the user may read the topics, which is slow for many.
func (c *Cluster) findLeaders(ctx context.Context, queries []host.TopicQuery, withRights bool) (*description, error) {
	d := &description{cluster: c, topics: make(map[string]*describedTopic, len(queries))}
	for _, query := range queries {
		d.topics[query.Name] = &describedTopic{Topic: Topic{Name: query.Name}, query: query, err: errOmitted}
	}
	request := d.metadataRequest()
	request.IncludeTopicAuthorizedOperations = withRights
	answer, err := askAnyBroker(ctx, c, request.RequestWith) // package kadm may answer from a cache
	if err != nil {
		return nil, err
	}
	if answer.ClusterID == nil || *answer.ClusterID == "" {
		return nil, fmt.Errorf("%w: the broker has not named its cluster", store.ErrPeerUnreachable)
	}

	c.fetchers.setBrokers(answer.Brokers)
	d.clusterID, d.brokers = *answer.ClusterID, answer.Brokers
	for _, m := range answer.Topics {
		if t := d.topicOf(&m); t != nil {
			t.err = t.setLeaders(&m)
		}
	}
	return d, nil
}

var errOmitted = fmt.Errorf("%w: the broker has not described the topic", store.ErrNotYet)

func (d *description) metadataRequest() *kmsg.MetadataRequest {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = make([]kmsg.MetadataRequestTopic, 0, len(d.topics)) // nil would mean all topics
	for _, t := range d.topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &t.Name})
	}
	return request
}

// topicOf returns nil for a topic that was not asked for.
func (d *description) topicOf(m *kmsg.MetadataResponseTopic) *describedTopic {
	if m.Topic == nil {
		return nil
	}
	return d.topics[*m.Topic]
}

// setLeaders takes the metadata of the topic. Its offsets are unknown afterwards.
func (t *describedTopic) setLeaders(m *kmsg.MetadataResponseTopic) error {
	switch err := kerr.ErrorForCode(m.ErrorCode); {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return nil
	case err != nil:
		return topicError("describing", t.Name, "DESCRIBE", err)
	}

	t.Leaders = make([]host.Leader, len(m.Partitions))
	for _, p := range m.Partitions {
		if p.Partition < 0 || int(p.Partition) >= len(t.Leaders) {
			return fmt.Errorf("%w: the broker knows only some partitions of topic %q", store.ErrNotYet, t.Name)
		}
		t.Leaders[p.Partition] = host.Leader{Broker: p.Leader, Term: int64(p.LeaderEpoch)}
	}

	t.Exists, t.Partitions, t.UUID = true, len(m.Partitions), m.TopicID
	if t.UUID != [16]byte{} {
		t.ID = base64.RawURLEncoding.EncodeToString(t.UUID[:]) // Kafka prints ids in this form
	}
	t.isReadable = mayRead(m)

	unknown := func() []int64 { return slices.Repeat([]int64{store.UnknownOffset}, t.Partitions) }
	t.StartOffsets, t.StableOffsets, t.EndOffsets, t.LeaderEnds = unknown(), unknown(), unknown(), unknown()
	t.Epochs = slices.Repeat([]store.EpochEnd{{Epoch: -1, End: store.UnknownOffset}}, t.Partitions)
	if !t.query.Since.IsZero() {
		t.OffsetsSince = unknown()
	}
	return nil
}

// mayRead is true unless the broker has told that the user lacks that right. Not every broker tells.
func mayRead(m *kmsg.MetadataResponseTopic) bool {
	return m.AuthorizedOperations <= 0 || m.AuthorizedOperations&(1<<kmsg.ACLOperationRead) != 0
}

// topicError returns an error of Kafka about a topic. It names the right if that is missing.
func topicError(action, topic, right string, err error) error {
	switch {
	case isDenied(err):
		return fmt.Errorf("%s topic %q needs the right %s: %w", action, topic, right, err)
	case isLeaderChange(err):
		return fmt.Errorf("%w: %s topic %q: %w", store.ErrNotYet, action, topic, err)
	}
	return fmt.Errorf("%s topic %q: %w", action, topic, err)
}

// fail notes the first error of a topic.
func (d *description) fail(t *describedTopic, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	t.err = cmp.Or(t.err, err)
}

// describeCompaction sets Compacted and TombstoneRetention.
func (d *description) describeCompaction(ctx context.Context) error {
	const policy, retention = "cleanup.policy", "delete.retention.ms"
	var topics []string
	for _, t := range d.topics {
		if t.Exists && t.err == nil {
			t.err, topics = errOmitted, append(topics, t.Name)
		}
	}
	resources, err := d.cluster.askConfigs(ctx, topics, []string{policy, retention})
	if err != nil {
		return err
	}

	for _, r := range resources {
		t, configs := d.topics[r.ResourceName], decodeConfigs(r.Configs)
		values := configs.Defaults
		maps.Copy(values, configs.Set)
		_, hasPolicy := values[policy]
		switch err := kerr.ErrorForCode(r.ErrorCode); {
		case t == nil:
		case err != nil:
			t.err = topicError("describing the configs of", t.Name, "DESCRIBE_CONFIGS", err)
		case !hasPolicy:
			t.err = fmt.Errorf("the broker has not told %s of topic %q", policy, t.Name)
		default:
			t.err = nil
			t.Compacted, t.TombstoneRetention = Compaction(values)
		}
	}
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
