//go:build unix

package main

import (
	"context"
	"errors"
	"math"
	"net/rpc"
	"strings"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Released commits of this command have a hand-written data plane, with one call for records: Cluster.Fetch. This file
// translates that call, so that the test of upgrades can link such a process with today's Copier.

// newTranslatingBroker returns a broker that also makes and answers calls of Fetch.
func newTranslatingBroker(password string) (*broker, error) {
	memory := &memoryStorage{}
	b := newBroker(memory, password)
	b.tasks = &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}} // a released process answers no call of a task
	var onlyFetches atomic.Bool
	b.Copier = host.NewCopier(valueLog{&memory.Log}, func(_ context.Context, l *store.Link) (host.Source, error) {
		return fetchingRemote{remote{b.network, l}, &onlyFetches}, nil
	})

	b.network.server = rpc.NewServer()
	return b, b.network.server.RegisterName("Cluster", FetchedCluster{Cluster{b}})
}

// Position is the argument of Fetch.
type Position struct {
	Topic  string
	Offset int64
}

// Segment is the answer of Fetch: the values from a position on, in the only partition of a topic.
type Segment struct {
	Topic   store.TopicInfo
	Records []string
}

// FetchedCluster is a Cluster that also answers Fetch.
type FetchedCluster struct{ Cluster }

// Fetch takes offsets for indexes, because the tests remove no record from the start of a log.
func (c FetchedCluster) Fetch(from Position, segment *Segment) error {
	if info, err := c.broker.log.Describe(context.Background(), from.Topic); err != nil || !info.Exists {
		return err
	}
	return c.broker.log.(*memoryStorage).WithTopic(from.Topic, func(t *memlog.Topic) {
		p := t.Partitions[0]
		segment.Topic = store.TopicInfo{Exists: true, ID: t.ID, Partitions: 1, StartOffsets: []int64{p.Start}, EndOffsets: []int64{p.End}}
		for _, r := range p.Records[min(from.Offset, p.End):] {
			segment.Records = append(segment.Records, string(r.Value))
		}
	})
}

// fetchingRemote is a source that calls Fetch once it has found that the other cluster has no Describe.
type fetchingRemote struct {
	remote
	onlyFetches *atomic.Bool
}

func (r fetchingRemote) fetch(ctx context.Context, topic string, from int64) (Segment, error) {
	s, err := call[Segment](ctx, r.remote, "Cluster.Fetch", Position{topic, from})
	if s.Topic.Exists && s.Topic.ID == "" { // the oldest versions can't delete a topic, and their logs begin at 0
		s.Topic.ID, s.Topic.StartOffsets = "never-deleted", []int64{0}
	}
	return s, err
}

func (r fetchingRemote) Describe(ctx context.Context, request host.DescribeRequest) (host.DescribeAnswer, error) {
	if !r.onlyFetches.Load() {
		answer, err := r.remote.Describe(ctx, request)
		if err == nil || !strings.Contains(err.Error(), "can't find method") {
			return answer, err
		}
		r.onlyFetches.Store(true)
	}

	id, err := host.NewPeer(r.peer).ClusterID(ctx)
	if err != nil {
		return host.DescribeAnswer{}, err
	}
	answer := host.DescribeAnswer{ClusterID: id, Topics: map[string]host.SourceTopic{}}
	for _, query := range request.Topics {
		s, err := r.fetch(ctx, query.Name, math.MaxInt64)
		if err != nil {
			return host.DescribeAnswer{}, err
		}
		answer.Topics[query.Name] = host.SourceTopic{TopicInfo: s.Topic}
	}
	return answer, nil
}

func (r fetchingRemote) Read(ctx context.Context, request host.ReadRequest) (answer host.ReadAnswer, _ error) {
	if !r.onlyFetches.Load() {
		return r.remote.Read(ctx, request)
	}

	for i, span := range request.Spans {
		s, err := r.fetch(ctx, span.Topic, span.From)
		if err != nil {
			return host.ReadAnswer{}, err
		}

		chunk := host.Chunk{Span: i, Next: span.From, Outdated: s.Topic.ID != span.TopicID || s.Topic.EndOffsets[0] < span.From}
		for _, value := range s.Records {
			chunk.Entries = append(chunk.Entries, memlog.NewRecord(chunk.Next, nil, []byte(value), time.Now()).Entry)
			chunk.Next++
		}
		answer.Chunks = append(answer.Chunks, chunk)
	}
	return answer, nil
}

// valueLog compares only the values of records, because Fetch carries no timestamps.
type valueLog struct{ *memlog.Log }

var _ host.BatchLog = valueLog{}

func (valueLog) CompareEntries(own, source host.Entry, from, _ int64) (host.CutComparison, error) {
	ours, ownErr := memlog.Decode(own)
	theirs, sourceErr := memlog.Decode(source)
	return host.CutComparison{Shared: true, Differs: string(ours.Value) != string(theirs.Value), Offset: from}, errors.Join(ownErr, sourceErr)
}
