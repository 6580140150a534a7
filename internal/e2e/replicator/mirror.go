package replicator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kerr"
)

// mirror is the work for one mirror topic.
type mirror struct {
	*Host
	*host.Job
}

// Stop finishes a failover.
func (h *Host) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	m := &mirror{h, job}
	if err := m.create(ctx, max(m.Mirror.Partitions, 1)); err != nil { // the topic may not have been created yet
		return nil, err
	}
	ends, err := m.closed(ctx)
	if err != nil {
		return nil, err
	}

	offsets, err := m.own.committed(ctx, m.Mirror.Topic, nil)
	if err != nil || len(offsets) == 0 {
		return ends, err
	}
	if err := job.Check(ctx); err != nil { // brokers accept late offsets
		return nil, err
	}
	return ends, m.own.commit(ctx, m.Mirror.Topic, offsets, ends)
}

// Fence waits until no producer can append records to the log any more.
func (h *Host) Fence(ctx context.Context, job *host.Job) error {
	m := &mirror{h, job}
	ends, err := m.closed(ctx)
	if err != nil {
		return err
	}

	stable, err := offsetsOf(m.own.ListCommittedOffsets(ctx, m.Mirror.Topic))
	if err == nil && !slices.Equal(stable, ends) {
		err = fmt.Errorf("%w: a transaction is open, and its end marker will also need an offset", store.ErrNotYet)
	}
	return err
}

// closed waits until the brokers know that nobody may write to the log, and returns its end offsets.
func (m *mirror) closed(ctx context.Context) ([]int64, error) {
	if err := m.Brokers.Know(ctx, m.Mirror.Topic, m.Mirror.Revision); err != nil {
		return nil, err
	}
	return m.own.ends(ctx, m.Mirror.Topic)
}

// create makes the mirror topic with the settings of its request, unless it exists.
func (m *mirror) create(ctx context.Context, partitions int) error {
	configs := map[string]*string{}
	for _, c := range m.Mirror.Configs {
		if value := c.Value.Reveal(); !c.Null {
			configs[c.Name] = &value
		}
	}
	return m.createWith(ctx, partitions, m.Mirror.ReplicationFactor, configs)
}

func (m *mirror) createWith(ctx context.Context, partitions, replicas int, configs map[string]*string) error {
	const ofCluster = -1
	_, err := m.own.CreateTopic(ctx, int32(partitions), cmp.Or(int16(replicas), ofCluster), configs, m.Mirror.Topic)
	if errors.Is(err, kerr.TopicAlreadyExists) {
		return nil
	}
	return err
}
