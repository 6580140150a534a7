package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/servertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
	"github.com/clusterlink-go/clusterlink/validate"
)

var options = &servertest.Options{
	Bootstrap:     [2]string{"east:9092", "west:9092"},
	Store:         store.Options{Edition: link.Edition{Product: link.Platform}, ConfirmRestores: true},
	LastKnownLags: true,
	Configs: []string{
		"availability.check.ms", "1500", "cluster.link.retry.timeout.ms", "5000", "metadata.max.age.ms", "1500",
		"consumer.offset.sync.ms", "1500", "topic.config.sync.ms", "1500", "acl.sync.ms", "1500",
	},
}

// The server answers as the simulator does, and its tasks copy the same.
func TestAPI(t *testing.T) {
	if testing.Short() {
		t.Skip("a check needs half a second")
	}
	synctest.Test(t, func(t *testing.T) {
		servertest.Run(t, &system{t: t, stop: func() {}}, options)
	})
}

// system is the server as a servertest.System.
type system struct {
	t        *testing.T
	clusters map[string]*broker
	stop     func()
}

func (s *system) Reset(context.Context) (err error) {
	s.stop()
	ctx, stop := context.WithCancel(s.t.Context())
	s.stop = stop
	s.clusters, err = start(ctx)
	return err
}

func (s *system) Settle(ctx context.Context) error {
	return servertest.AwaitIdle(ctx, s.clusters["east"].links, s.clusters["west"].links)
}

func (s *system) Do(ctx context.Context, call store.Call) store.Reply {
	b := s.clusters[call.Cluster]
	info, err := b.log.Describe(ctx, call.Topic)
	switch {
	case err != nil:
	case call.Operation == trace.OpCreateTopic:
		err = createTopic(ctx, b, call.Body)
	case call.Operation != trace.OpDeleteTopic && call.Operation != trace.OpProduce:
		return b.links.Do(ctx, call)
	case !info.Exists:
		err = errors.New("no such topic")
	case call.Operation == trace.OpDeleteTopic:
		err = b.delete(ctx, call.Topic)
	default:
		err = b.produce(ctx, call.Topic, 0, nil, []byte("record"))
	}

	if err != nil {
		return store.Reply{Status: 400, Err: err}
	}
	return store.Reply{Status: 200}
}

func createTopic(ctx context.Context, b *broker, body []byte) error {
	var topic struct {
		Name       string `json:"topic_name"`
		Partitions int    `json:"partitions_count"`
	}
	if err := errors.Join(json.Unmarshal(body, &topic), link.CheckTopic(topic.Name)); err != nil {
		return err
	}
	if info, err := b.log.Describe(ctx, topic.Name); err != nil || info.Exists {
		return cmp.Or(err, store.ErrTopicExists)
	}
	return b.create(ctx, topic.Name, topic.Partitions, nil)
}

// With the other methods it is a servertest.Admin, so that offsets, configs and ACLs are compared too.
var _ servertest.Admin = (*system)(nil)

func (s *system) CommitOffsets(_ context.Context, cluster, group, name string, offsets []int64) (errs error) {
	for p, offset := range offsets {
		errs = errors.Join(errs, s.clusters[cluster].commit(name, p, group, offset))
	}
	return errs
}

func (s *system) SetGroupActive(_ context.Context, cluster, group string, active bool) error {
	s.clusters[cluster].consuming.Delete(group)
	if active {
		s.clusters[cluster].consuming.Store(group, true)
	}
	return nil
}

func (s *system) SetTopicConfig(_ context.Context, cluster, name, key, value string) error {
	return unlessMissing(s.clusters[cluster].log.WithTopic(name, func(t *memlog.Topic) {
		delete(t.Configs, key)
		if value != "" {
			t.Configs[key] = value
		}
	}))
}

func (s *system) SetACL(ctx context.Context, cluster string, acl validate.ACL, present bool) error {
	if present {
		return s.clusters[cluster].AlterACLs(ctx, []validate.ACL{acl}, nil)
	}
	return s.clusters[cluster].AlterACLs(ctx, nil, []validate.ACL{acl})
}

func (s *system) Offsets(_ context.Context, cluster, group, name string) (offsets []int64, _ error) {
	err := s.clusters[cluster].log.WithTopic(name, func(t *memlog.Topic) {
		for _, p := range t.Partitions {
			offsets = append(offsets, p.Commits[group])
		}
	})
	return offsets, unlessMissing(err)
}

func (s *system) TopicConfigs(_ context.Context, cluster, name string) (configs map[string]string, _ error) {
	err := s.clusters[cluster].log.WithTopic(name, func(t *memlog.Topic) { configs = maps.Clone(t.Configs) })
	return configs, unlessMissing(err)
}

func (s *system) ACLs(ctx context.Context, cluster string) ([]validate.ACL, error) {
	return s.clusters[cluster].ACLs(ctx, nil)
}
