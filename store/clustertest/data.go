package clustertest

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/linktask"
)

// fetch copies the records that a mirror topic lacks.
func (s *stepper) fetch(ctx context.Context, h *half, m *mirror, d store.Duty) error {
	w := s.w
	w.mu.Lock()
	from, err := w.connected(s.n.id, &h.Link)
	if err != nil {
		w.mu.Unlock()
		return err
	}
	n, e := s.copyRecords(from, h, m)
	back := e.Name != sourceGone && m.SourceMissing
	w.mu.Unlock()
	if n == 0 && e.Name == "" && !back {
		return nil
	}
	return s.noted(Action{From: from.id, Link: d.Link, Topic: d.Topic, What: string(d.Kind)}, func() (string, error) {
		s.changes += n
		if e.Name == sourceGone {
			_, err := s.n.store.SourceMissing(ctx, d.Link, d.Topic, nil)
			return string(sourceGone), err
		}
		if back {
			if err := s.report(ctx, d, fsm.MirrorEvent{Name: fsm.EventSourceBack}); err != nil {
				return "", err
			}
		}
		if e.Name == "" {
			return recordCount(n), nil
		}
		return cmp.Or(string(e.Error), string(e.Name)), s.report(ctx, d, e)
	})
}

// sourceGone is the event that copyRecords returns if there is no source topic. It is not an event
// of a state machine, but starts a deadline.
const sourceGone fsm.Event = "source-missing"

// copyRecords does the work of fetch. It returns the number of copied records, or the
// event to report. The caller must hold the lock.
func (s *stepper) copyRecords(from *node, h *half, m *mirror) (int64, fsm.MirrorEvent) {
	source, local := from.topics[m.SourceTopic], s.n.topics[m.Topic]
	if source == nil {
		return 0, fsm.MirrorEvent{Name: sourceGone}
	}
	if source.Unreadable || local == nil { // the topic was just deleted
		return 0, fsm.MirrorEvent{}
	}
	switch {
	case !m.hasSource(source):
		return 0, failure(link.MirrorSourceTopicIDChanged)
	case len(source.Partitions) < len(local.Partitions):
		return 0, failure(link.MirrorSourcePartitionsDecreased)
	case !isPrefix(local, source):
		return 0, failure(link.MirrorUnexpectedTruncation)
	case len(source.Partitions) > len(local.Partitions):
		more := len(source.Partitions) - len(local.Partitions)
		local.Partitions = append(local.Partitions, make([]partition, more)...)
		return 0, fsm.MirrorEvent{Name: fsm.EventPartitionsAdded}
	}
	m.fetchedFrom = source.ID
	var copied int64
	for i := range local.Partitions {
		copied += local.Partitions[i].copyFrom(&source.Partitions[i], s.w.fetchMax)
	}
	return copied, fsm.MirrorEvent{}
}

// makeTopic creates the topic of a mirror that has lost it.
func (s *stepper) makeTopic(h *half, m *mirror) error {
	return s.noted(Action{Link: h.name, Topic: m.Topic, What: MakeTopic}, func() (string, error) {
		s.w.mu.Lock()
		defer s.w.mu.Unlock()
		s.n.createMirror(h, m)
		s.changes++
		return "", nil
	})
}

// createMirror creates the topic of a mirror, with the configs that links copy and
// those of the request, beginning at the offsets of mirror.start.offset.spec. The
// caller must hold the lock.
func (n *node) createMirror(h *half, m *mirror) *topic {
	source := &topic{Partitions: make([]partition, max(1, m.Partitions))}
	if from := n.w.nodes[h.RemoteClusterID]; from != nil && from.topics[m.SourceTopic] != nil {
		source = from.topics[m.SourceTopic]
	}
	t := n.w.addTopic(n, m.Topic, len(source.Partitions))
	h.copyConfigs(source, t)
	for i := range m.Configs {
		if !m.Configs[i].Null {
			t.Configs[m.Configs[i].Name] = m.Configs[i].Value.Reveal()
		}
	}
	spec := h.Value("mirror.start.offset.spec")
	since, bad := time.Parse(time.RFC3339, spec)
	for i := range t.Partitions {
		from := &source.Partitions[i]
		t.Partitions[i].Start = from.Start
		switch {
		case strings.EqualFold(spec, "latest"):
			t.Partitions[i].Start = from.end()
		case bad == nil:
			t.Partitions[i].Start = from.since(since)
		}
	}
	return t
}

func failure(why link.MirrorError) fsm.MirrorEvent {
	return fsm.MirrorEvent{Name: fsm.EventSourceFailed, Error: why}
}

// shortfall describes what a mirror topic still lacks.
type shortfall struct {
	// records is set if records are missing, or if their number is unknown.
	records bool
	// groups is set if consumers of the source are active.
	groups bool
	// why is the error code of any other reason.
	why link.TaskErrorCode
}

// behind compares a mirror topic with its source, if the source can be reached.
func (s *stepper) behind(h *half, m *mirror) shortfall {
	w := s.w
	w.mu.Lock()
	defer w.mu.Unlock()
	from, err := w.connected(s.n.id, &h.Link)
	if err != nil {
		return shortfall{records: true}
	}
	source, local := from.topics[m.SourceTopic], s.n.topics[m.Topic]
	if source == nil || local == nil {
		return shortfall{records: true}
	}
	if source.Unreadable {
		return shortfall{why: link.TaskAuthorizationError}
	}
	return shortfall{records: !isPrefix(source, local) || !isPrefix(local, source), groups: from.groupActive(m.SourceTopic)}
}

// synchronize reports that a reverse has caught up with its fenced source.
func (s *stepper) synchronize(ctx context.Context, h *half, m *mirror, d store.Duty) error {
	if b := s.behind(h, m); b.records || b.why != "" {
		return nil
	}
	return s.report(ctx, d, fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp})
}

// drain reports that a pending stop can complete, because records, configs and the offsets
// of consumer groups are completely copied, or why it can't. Offsets are not copied while
// the group is active here or, in a reverse, at the source (LAB3).
func (s *stepper) drain(ctx context.Context, h *half, m *mirror, d store.Duty) (string, error) {
	b := s.behind(h, m)
	if b.records {
		return "", nil
	}
	s.w.mu.Lock()
	reverse := linktask.WaitsForSourceGroups(m.State.Verb)
	s.w.mu.Unlock()
	if b.why == "" {
		b.why = s.syncLast(h, m)
	}
	if b.groups && reverse && b.why == "" {
		b.why = link.TaskConsumerGroupInUse
	}
	if b.why != "" {
		return string(b.why), s.report(ctx, d, fsm.MirrorEvent{Name: fsm.EventStalled, Transition: b.why})
	}
	return "", s.report(ctx, d, fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced})
}

// truncate truncates the local log and reports it.
func (s *stepper) truncate(ctx context.Context, d store.Duty) (string, error) {
	s.w.mu.Lock()
	t := s.n.topics[d.Topic]
	if t == nil {
		s.w.mu.Unlock()
		return "", nil
	}
	cut := s.n.cut(t, d)
	s.w.mu.Unlock()
	s.changes += cut
	return recordCount(cut) + " cut", s.report(ctx, d, fsm.MirrorEvent{Name: fsm.EventTruncated})
}

// cut truncates the log of a topic to the offsets of a duty, and returns the number of lost
// records. The caller must hold the lock.
func (n *node) cut(t *topic, d store.Duty) (lost int64) {
	for i := range t.Partitions {
		if i < len(d.Offsets) {
			lost += t.Partitions[i].cut(d.Offsets[i])
		}
	}
	t.Writer = 0
	t.lives++
	n.clamp(d.Topic)
	return lost
}

func recordCount(n int64) string {
	if n == 1 {
		return "1 record"
	}
	return fmt.Sprintf("%d records", n)
}

// prefixOfPeer reports whether a fenced log is a prefix of the peer's.
func (s *stepper) prefixOfPeer(h *half, d store.Duty) bool {
	w := s.w
	w.mu.Lock()
	defer w.mu.Unlock()
	from, err := w.connected(s.n.id, &h.Link)
	if err != nil {
		return false
	}
	x, y := s.n.topics[d.Topic], from.topics[d.SourceTopic]
	return x != nil && y != nil && isPrefix(x, y)
}
