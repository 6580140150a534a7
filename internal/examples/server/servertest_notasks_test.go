package main

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/store/servertest"
)

// idleBroker does no task of links. It tells the host that it needs no configs.
type idleBroker struct{ *broker }

func (idleBroker) Tasks() *host.Tasks {
	return &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}}
}

// withoutTasks is a system of two idleBrokers.
type withoutTasks struct{ system }

func (s *withoutTasks) Reset(context.Context) error {
	s.stop()
	ctx, stop := context.WithCancel(s.t.Context())
	east, west := newBrokers()
	s.stop, s.clusters = stop, map[string]*broker{"east": east, "west": west}

	for _, b := range s.clusters {
		h, err := host.New(b.id, "broker-1", memstore.New(nil), idleBroker{b}, &store.Options{Edition: options.Store.Edition})
		if err != nil {
			return err
		}
		b.use(h.Cluster())
		go h.Run(ctx, nil)
	}
	return nil
}

// A task that nothing does is in error, so the links switch them off. No config does that for the sync of configs.
func TestAPIWithoutTasks(t *testing.T) {
	if testing.Short() {
		t.Skip("a check needs half a second")
	}
	opts := *options
	opts.NoConfigSync = true
	opts.Configs = slices.Concat(opts.Configs, []string{
		"auto.create.mirror.topics.enable", "false", "consumer.offset.sync.enable", "false", "acl.sync.enable", "false",
	})
	synctest.Test(t, func(t *testing.T) {
		servertest.Run(t, &withoutTasks{system{t: t, stop: func() {}}}, &opts)
	})
}
