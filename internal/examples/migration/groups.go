package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// groupOffsets are the committed offsets of one topic. They never expire.
type groupOffsets map[position]host.GroupOffset

type position struct {
	group     string
	partition int
}

// join starts the consumers of a group, until leave is called.
func (s *server) join(group string) (leave func()) {
	s.consuming.Store(group, true)
	return func() { s.consuming.Delete(group) }
}

func (s *server) isActive(group string) bool {
	_, active := s.consuming.Load(group)
	return active
}

// GroupActive lets a restore wait for the consumers of its topic.
func (s *server) GroupActive(_ context.Context, job *host.Job) (active bool, _ error) {
	s.storage.with(job.Mirror.Topic, func(t *topic) {
		for at := range t.offsets {
			active = active || s.isActive(at.group)
		}
	})
	return active, nil
}

// GroupOffsets, EndOffsets and CommitOffsets implement [host.OffsetAdmin].
func (s *server) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) (list []host.GroupOffset, _ error) {
	if remote != nil {
		return s.sources.GroupOffsets(ctx, remote, selects)
	}

	for _, name := range s.storage.names() {
		s.storage.with(name, func(t *topic) {
			for _, o := range t.offsets {
				if selects(o.Group) {
					o.Active = s.isActive(o.Group)
					list = append(list, o)
				}
			}
		})
	}
	return list, nil
}

func (s *server) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	ends := map[string][]int64{}
	for _, name := range topics {
		info, err := s.storage.Describe(ctx, name)
		if err != nil {
			return ends, err
		}
		if info.Exists {
			ends[name] = info.EndOffsets
		}
	}
	return ends, nil
}

func (s *server) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) (errs error) {
	byTopic := map[string][]host.GroupOffset{}
	for _, o := range offsets {
		byTopic[o.Topic] = append(byTopic[o.Topic], o)
	}

	for name, list := range byTopic { // each call of WriteTask can wait for an append
		errs = errors.Join(errs, s.WriteTask(ctx, name, func() (errs error) {
			for _, o := range list {
				errs = errors.Join(errs, s.commit(o))
			}
			return errs
		}))
	}
	return errs
}

func (s *server) commit(o host.GroupOffset) error {
	if s.isActive(o.Group) {
		return host.Stalled(link.TaskConsumerGroupInUse, fmt.Errorf("consumer group '%s' is in use", o.Group))
	}
	return s.storage.withPartition(o.Topic, o.Partition, func(*partition) error {
		s.storage.topics[o.Topic].offsets[position{o.Group, o.Partition}] = o
		return nil
	})
}
