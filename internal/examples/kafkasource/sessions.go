package kafkasource

import (
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// minSessionPartitions is the number of partitions from which a fetch uses a session.
const minSessionPartitions = 32

// sessions has the fetch sessions that are not in use. In a session, requests and answers have only the partitions that
// have changed. Without one, each idle partition costs about 100 bytes in each fetch, which also count against a quota.
type sessions struct {
	mu   sync.Mutex
	free []*session
}

// session is what a broker remembers of the last fetch.
type session struct {
	broker    int32
	id, epoch int32 // the epoch 0 begins a new session
	positions map[partitionName]position
	usedAt    time.Time
}

type position struct {
	offset                int64
	leaderEpoch, maxBytes int32
}

// fetch sends a request that has all its partitions.
func (c *Cluster) fetch(ctx context.Context, broker int32, whole *kmsg.FetchRequest, partitions int) (*kmsg.FetchResponse, error) {
	if partitions < minSessionPartitions {
		return c.fetchers.fetch(ctx, broker, whole)
	}

	s := c.sessions.take(broker, nameOf(&whole.Topics[0], whole.Topics[0].Partitions[0].Partition))
	answer, err := c.fetchers.fetch(ctx, broker, s.next(whole))
	if err == nil && answer.ErrorCode != 0 && s.epoch > 0 { // the broker has evicted the session, for example
		s.epoch = 0
		answer, err = c.fetchers.fetch(ctx, broker, s.next(whole))
	}
	if err != nil || answer.ErrorCode != 0 {
		return answer, err
	}

	size := 0
	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			size += len(p.RecordBatches)
		}
	}
	s.id, s.epoch = answer.SessionID, s.epoch%math.MaxInt32+1
	if s.id == 0 || size >= int(whole.MaxBytes/4) || answer.ThrottleMillis > 0 {
		s.epoch = 0 // in a session the broker chooses the order, which matters if not all partitions are served
	}
	c.sessions.put(s)
	return answer, nil
}

func nameOf(t *kmsg.FetchRequestTopic, index int32) partitionName {
	return partitionName{id: t.TopicID, topic: t.Topic, index: index}
}

// take returns a session that has a partition, or a new one.
func (all *sessions) take(broker int32, name partitionName) *session {
	all.mu.Lock()
	defer all.mu.Unlock()

	for i, s := range all.free {
		if _, has := s.positions[name]; has && s.broker == broker {
			all.free = slices.Delete(all.free, i, i+1)
			return s
		}
	}
	return &session{broker: broker}
}

// put also forgets the unused sessions. The broker evicts those when it needs their room.
func (all *sessions) put(s *session) {
	all.mu.Lock()
	defer all.mu.Unlock()

	s.usedAt = time.Now()
	all.free = append(slices.DeleteFunc(all.free, func(s *session) bool { return time.Since(s.usedAt) > closeAfter }), s)
}

// next returns the request that gives the session the partitions of a whole one.
func (s *session) next(whole *kmsg.FetchRequest) *kmsg.FetchRequest {
	request, before := *whole, s.positions
	request.SessionID, request.SessionEpoch, request.Topics = s.id, s.epoch, nil
	if s.epoch == 0 {
		before = nil
	}

	s.positions = make(map[partitionName]position, len(s.positions))
	for _, t := range whole.Topics {
		changed := kmsg.FetchRequestTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			name, at := nameOf(&t, p.Partition), position{p.FetchOffset, p.CurrentLeaderEpoch, p.PartitionMaxBytes}
			if old, has := before[name]; !has || old != at {
				changed.Partitions = append(changed.Partitions, p)
			}
			s.positions[name] = at
			delete(before, name)
		}
		if len(changed.Partitions) > 0 {
			request.Topics = append(request.Topics, changed)
		}
	}

	for name := range before {
		request.ForgottenTopics = append(request.ForgottenTopics, kmsg.FetchRequestForgottenTopic{Topic: name.topic, TopicID: name.id, Partitions: []int32{name.index}})
	}
	return &request
}
