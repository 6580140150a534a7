package replicator

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/twmb/franz-go/pkg/kadm"
)

// Truncate truncates the log to the offsets of the duty. A client can't do that directly: it deletes
// the topic, creates it again, and copies it from its source. So it waits if that lacks the records.
//
// The order makes this safe: read the id of the topic, save what Kafka deletes with it, ask whether the duty is still
// due, and delete the topic with that id. If another host was faster, the new topic has another id.
func (h *Host) Truncate(ctx context.Context, job *host.Job) (string, error) {
	m, name, ends := &mirror{h, job}, job.Mirror.Topic, job.Duty.Offsets
	saved, err := m.loadSettings(ctx) // before the topic is read, so that a late host can't replace them
	if err != nil {
		return "", err
	}
	t, err := m.own.describe(ctx, name)
	if err != nil {
		return "", err
	}

	if !t.Exists && saved.Restore == "" && job.Mirror.TopicID != "" { // this restore has not deleted it
		return "", host.ErrLogMissing
	}
	if t.Exists && mayEndBeyond(t.EndOffsets, ends) {
		if err := m.deleteForRestore(ctx, &t, saved); err != nil {
			return "", err
		}
	} else if t.Exists && saved.Restore == "" {
		return t.ID, nil
	}
	return m.recreate(ctx, saved)
}

// mayEndBeyond reports whether a log may be longer than these offsets in some partition.
func mayEndBeyond(ends, offsets []int64) bool {
	for p, end := range ends {
		if p >= len(offsets) || end > offsets[p] || end == store.UnknownOffset {
			return true
		}
	}
	return false
}

// settings has what Kafka deletes with a topic. The backend keeps it during a restore, because the process may end
// between the deletion and the creation.
type settings struct {
	// Restore identifies the restore. It is empty if nothing is saved for the present one.
	Restore  string
	Replicas int
	Configs  map[string]*string
	Offsets  []savedOffset

	revision kv.Revision
}

type savedOffset struct {
	Group     string
	Partition int32
	At        int64
	Metadata  string
}

// offsetsByGroup returns the saved offsets of a topic.
func (s *settings) offsetsByGroup(topic string) map[string]kadm.Offsets {
	groups := map[string]kadm.Offsets{}
	for _, o := range s.Offsets {
		offsets := groups[o.Group]
		offsets.Add(kadm.Offset{Topic: topic, Partition: o.Partition, At: o.At, Metadata: o.Metadata})
		groups[o.Group] = offsets
	}
	return groups
}

func (m *mirror) settingsKey() string { return "replicator/" + m.ClusterID + "/" + m.Mirror.Topic }

func (m *mirror) restoreID() string { return fmt.Sprint(m.Mirror.LinkID, " ", m.Mirror.State.Attempt) }

func (m *mirror) loadSettings(ctx context.Context) (*settings, error) {
	record, err := m.Backend.Get(ctx, m.settingsKey())
	if err != nil {
		return nil, err
	}

	saved := &settings{revision: record.Revision}
	if record.Revision != 0 {
		if err := json.Unmarshal(record.Value, saved); err != nil {
			return nil, fmt.Errorf("the saved settings of topic %q: %w", m.Mirror.Topic, err)
		}
	}
	if saved.Restore != m.restoreID() {
		saved = &settings{revision: record.Revision}
	}
	return saved, nil
}

// commitSettings writes the record of the settings, unless another host has changed it since it was read.
func (m *mirror) commitSettings(ctx context.Context, saved *settings, op kv.Op) (err error) {
	op.Key = m.settingsKey()
	saved.revision, err = m.Backend.Commit(ctx, kv.Txn{If: []kv.Condition{{Key: op.Key, Revision: saved.revision}}, Ops: []kv.Op{op}})
	return err
}

func (m *mirror) saveSettings(ctx context.Context, saved *settings) error {
	name := m.Mirror.Topic
	groups, err := m.own.committed(ctx, name, nil)
	if err != nil {
		return err
	}
	configs, err := m.topicConfigs(ctx, nil, []string{name})
	if err != nil {
		return err
	}
	topics, err := m.own.ListTopics(kadm.WithAuthorizedOps(ctx), name)
	if err != nil {
		return err
	}
	if configs[name].Set == nil || len(topics[name].Partitions) == 0 {
		return fmt.Errorf("%w: topic %q was just deleted", store.ErrNotYet, name)
	}

	saved.Restore, saved.Replicas, saved.Configs = m.restoreID(), topics[name].Partitions.NumReplicas(), map[string]*string{}
	for config, value := range configs[name].Set {
		saved.Configs[config] = &value
	}
	for group, offsets := range groups {
		offsets.Each(func(o kadm.Offset) {
			saved.Offsets = append(saved.Offsets, savedOffset{Group: group, Partition: o.Partition, At: o.At, Metadata: o.Metadata})
		})
	}

	value, err := json.Marshal(saved)
	if err != nil {
		return err
	}
	return m.commitSettings(ctx, saved, kv.Op{Value: value})
}

func (m *mirror) deleteForRestore(ctx context.Context, t *kafkasource.Topic, saved *settings) error {
	if err := m.checkCopyExists(ctx); err != nil {
		return err
	}
	if saved.Restore == "" {
		if err := m.saveSettings(ctx, saved); err != nil {
			return err
		}
	}

	if err := m.Check(ctx); err != nil {
		return err
	}
	if err := m.own.deleteTopic(ctx, *t); err != nil {
		return err
	}
	m.Log.Info("truncated", "topic", m.Mirror.Topic)
	return nil
}

// recreate creates the deleted topic unless an earlier call has, and returns its id.
func (m *mirror) recreate(ctx context.Context, saved *settings) (_ string, err error) {
	name, ends := m.Mirror.Topic, m.Duty.Offsets
	if err := m.Check(ctx); err != nil { // brokers accept late offsets
		return "", err
	}

	if saved.Restore == "" {
		err = m.create(ctx, len(ends))
	} else {
		err = m.createWith(ctx, len(ends), saved.Replicas, saved.Configs)
	}
	if err != nil {
		return "", err
	}
	if err := m.own.commit(ctx, name, saved.offsetsByGroup(name), ends); err != nil {
		return "", err
	}

	t, err := m.own.describe(ctx, name)
	switch {
	case err != nil:
		return "", err
	case !t.Exists:
		return "", fmt.Errorf("%w: the broker does not know the new topic", store.ErrNotYet)
	}
	return t.ID, m.commitSettings(ctx, saved, kv.Op{Delete: true})
}
