package clustertest

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// This file is the data plane for Kafka's logs. It copies up to the high watermark, open transactions included, and
// steps the same [condition.Condition] as a host, for losses and obstacles. Only the progress of that condition outlasts an
// attempt, so the simulator shows each obstacle at once, and no stall or hang.

// describeLog adds the members for Kafka's logs to the description of a topic.
func (t *topic) describeLog(info *store.TopicInfo) {
	info.StartOffsets, info.StableOffsets = make([]int64, len(t.Partitions)), make([]int64, len(t.Partitions))
	info.Compacted, info.TombstoneRetention = t.hasPolicy("compact"), t.duration("delete.retention.ms")
	for i := range t.Partitions {
		p := &t.Partitions[i]
		info.StartOffsets[i], info.StableOffsets[i] = p.Start, p.stable()
		info.WasCompacted = info.WasCompacted || p.hasGapFrom(p.Start)
		if p.Leaderless {
			info.StartOffsets[i], info.StableOffsets[i], info.EndOffsets[i] = store.UnknownOffset, store.UnknownOffset, store.UnknownOffset
		}
	}
}

// compare returns both logs as a host reads them. The caller must hold the lock.
func (w *World) compare(source, local *topic) logcheck.Logs {
	theirs, ours := w.describe(source), w.describe(local)
	shared := min(len(source.Partitions), len(local.Partitions))
	ours.Epochs, theirs.Epochs = make([]store.EpochEnd, shared), make([]store.EpochEnd, shared)
	for i := range shared {
		asked, answer := store.EpochEnd{Epoch: -1}, store.EpochEnd{Epoch: -1}
		from, p := &source.Partitions[i], &local.Partitions[i]
		if writer := p.writerAt(p.end() - 1); writer != 0 && !p.Leaderless && !from.Leaderless {
			asked, answer = store.EpochEnd{Epoch: epoch(writer), End: p.end()}, from.endOfEpoch(writer)
		}
		ours.Epochs[i], theirs.Epochs[i] = asked, answer
	}
	return logcheck.New(theirs, ours)
}

// mismatch returns why the source can't be the topic that was copied, or "". Simulated logs keep their epochs through
// compaction, so a lower one is always a cut; like a host, the simulator notices it only if a record differs.
func mismatch(logs *logcheck.Logs, source, local *topic) link.MirrorError {
	why, _ := logs.Mismatch("")
	if why != "" || logs.LowerEpoch() == nil {
		return why
	}
	for i := range min(len(source.Partitions), len(local.Partitions)) {
		if p := &local.Partitions[i]; !p.Leaderless && !source.Partitions[i].Leaderless && p.compareBelow(&source.Partitions[i], noLimit).Differs {
			return link.MirrorUnexpectedTruncation
		}
	}
	return ""
}

func epoch(writer uint64) int32 { return int32(writer & math.MaxInt32) }

// endOfEpoch is Kafka's OffsetForLeaderEpoch. For an epoch that the log does not have, it returns the one before it,
// or else the start.
func (p *partition) endOfEpoch(writer uint64) store.EpochEnd {
	found, end := uint64(0), p.Start
	for _, r := range p.Runs {
		if r.Writer != 0 && r.Writer >= found && r.Writer <= writer {
			found, end = r.Writer, r.End
		}
	}
	return store.EpochEnd{Epoch: epoch(cmp.Or(found, writer)), End: end}
}

// followsStart reports whether a topic is a mirror topic without a retention of its own. The caller must hold the lock.
func (n *node) followsStart(name string) bool {
	h, m := n.mirrorOf(name)
	if m == nil || fsm.Writable(m.State.Status) || m.State.Status == link.MirrorPendingMirror || m.State.Status == link.MirrorPendingSetupForRestore {
		return false
	}
	return logcheck.FollowsStart(&h.Link, &m.Mirror)
}

// applySpec lets a new mirror topic begin at mirror.start.offset.spec, or returns why it can't yet.
func (w *World) applySpec(h *half, source, local *topic) *logcheck.Reason {
	spec, invalid := logcheck.SpecOf(&h.Link)
	if invalid != nil {
		return invalid
	}

	if spec != (logcheck.Spec{}) {
		if i := slices.IndexFunc(source.Partitions, partition.lacksLeader); i >= 0 {
			return logcheck.UnreadableThere(i)
		}
		for i := range min(len(source.Partitions), len(local.Partitions)) {
			from := &source.Partitions[i]
			if spec.Latest {
				local.Partitions[i].restartAt(from.stable())
			} else {
				local.Partitions[i].restartAt(from.outsideTransactions(from.since(spec.Since)))
			}
		}
	}
	local.AwaitsSpec = false
	return nil
}

// fetched is the result of one attempt to copy.
type fetched struct {
	// changes counts the offsets that were copied, skipped or removed, and records only the first.
	changes, records int64
	// event or state must be stored before anything more is copied.
	event fsm.MirrorEvent
	state *store.CopyState
	// skips is set if the topic has advanced over a hole, whose kind the next attempt finds.
	skips bool
	// obstacle keeps the topic from being up to date.
	obstacle *logcheck.Reason
}

// copyLog is copyRecords for Kafka's logs. The caller must hold the lock.
func (w *World) copyLog(h *half, m *mirror, source, local *topic, limit int64) fetched {
	if m.rest.lasts(h, m, source, local) {
		local.Progress.NoteUnchanged(w.now)
		return fetched{}
	}

	m.rest = nil
	if !local.Copied {
		local.Progress = logcheck.Progress{}
	}
	local.Copied, local.Writer = true, 0
	logs := w.compare(source, local)
	if why := mismatch(&logs, source, local); why != "" {
		return fetched{event: failure(why)}
	}
	if more := len(source.Partitions) - len(local.Partitions); more > 0 {
		local.Partitions = append(local.Partitions, make([]partition, more)...)
		return fetched{event: fsm.MirrorEvent{Name: fsm.EventPartitionsAdded}}
	}
	if local.AwaitsSpec {
		if why := w.applySpec(h, source, local); why != nil {
			return fetched{obstacle: why}
		}
		logs = w.compare(source, local)
	}

	m.fetchedFrom = source.ID
	follows := logcheck.FollowsStart(&h.Link, &m.Mirror)
	if m.Copy.FirstOffsets == nil {
		local.Progress = logcheck.Progress{}
	}
	c := condition.Resume(local.Progress)
	state := w.copyState(c, &logs, m, source, follows)
	local.Progress = c.View(w.now).Progress()
	if state.Losses != m.Copy.Losses || !slices.Equal(state.FirstOffsets, m.Copy.FirstOffsets) {
		return fetched{state: new(state)}
	}

	c.Step(w.now, condition.Checked{Logs: &logs, Copy: &state, FollowsStart: follows})
	got := fetched{skips: logcheck.IsSkipping(&state), obstacle: c.View(w.now).Reason(true)}
	if logs.CompactsTooMuch(&h.Link) {
		got.changes += int64(h.copyConfigs(source, local))
	}
	for i := range local.Partitions {
		start, next := logs.Position(i, &state, follows)
		if next == store.UnknownOffset {
			continue
		}

		p := &local.Partitions[i]
		got.changes += p.trim(start)
		if skipped := next - p.end(); skipped > 0 {
			got.changes += skipped
			p.extend(next, content{Kind: Gap})
		}
		got.records += p.copyFrom(&source.Partitions[i], limit)
	}
	got.changes += got.records
	m.rest = restAfter(&got, h, m, source, local)
	return got
}

// copyState returns where the copying begins, and what it has missed or is about to.
func (w *World) copyState(c *condition.Condition, logs *logcheck.Logs, m *mirror, source *topic, followsStart bool) store.CopyState {
	state := m.Copy
	if !logcheck.HasBegun(&state) {
		state = logs.Begin(state, nil, followsStart) // applySpec has moved the starts
	}

	noted := state // its fields about compaction are for the next process; snapshots have the progress itself
	c.Step(w.now, condition.Described{Logs: logs, Stored: &m.Copy, Next: &noted, FollowsStart: followsStart, ChecksGaps: true})
	state.Losses = noted.Losses
	for i := range logs.Mirror.EndOffsets {
		_, next := logs.Position(i, &state, false)
		if next != store.UnknownOffset && source.Partitions[i].hasGapFrom(next) {
			state.Losses = c.View(w.now).LossesAtGap(state, nil)
			break
		}
	}
	return state
}

func (p *partition) hasGapFrom(offset int64) bool {
	return slices.ContainsFunc(p.Runs[p.runAt(offset):], func(r run) bool { return r.Kind == Gap })
}

// logShortfall is the result of [stepper.behind] for Kafka's logs. The caller must hold the lock.
func (w *World) logShortfall(h *half, m *mirror, source, local *topic) shortfall {
	logs := w.compare(source, local)
	if mismatch(&logs, source, local) != "" || !m.hasSource(source) || len(local.Partitions) < len(source.Partitions) {
		return shortfall{records: true} // the next fetch reports it
	}
	if local.AwaitsSpec {
		why := w.applySpec(h, source, local)
		return shortfall{records: why == nil, reason: why}
	}
	return h.decide(m, logs)
}

// localObstacle returns why a duty can't change or fence the log of this cluster now, or nil.
func (s *stepper) localObstacle(m *mirror, d store.Duty) *logcheck.Reason {
	s.w.mu.Lock()
	defer s.w.mu.Unlock()

	t := s.n.topics[d.Topic]
	fences := d.Kind == fsm.Fence && m.State.Unfenced && s.n.hasHost()
	if !s.w.kafkaLogs || t == nil || !fences && d.Kind != fsm.StopLocally && d.Kind != fsm.Truncate {
		return nil
	}
	for i := range t.Partitions {
		switch p := &t.Partitions[i]; {
		case p.Leaderless:
			return logcheck.UnreadableHere(i)
		case fences && p.stable() < p.end():
			return &logcheck.Reason{Code: link.TaskErrorUnknown, Text: fmt.Sprintf("a transaction is open in partition %d, from offset %d", i, p.stable())}
		}
	}
	return nil
}

// reportReason stores why a topic does not advance, or that there is no reason any more, unless the store has that.
func (s *stepper) reportReason(ctx context.Context, m *mirror, d store.Duty, why *logcheck.Reason) (detail string, _ error) {
	var reason link.LinkTaskError
	if why != nil {
		reason = link.LinkTaskError{ErrorCode: why.Code, ErrorMessage: why.Text}
	}
	s.w.mu.Lock()
	stored := m.Reason
	s.w.mu.Unlock()
	if stored.ErrorCode == reason.ErrorCode && stored.ErrorMessage == reason.ErrorMessage {
		return "", nil
	}

	_, err := seam.Of(s.n.store).ReportReason(ctx, d, reason)
	return string(reason.ErrorCode), ignoreOutdated(err)
}

// ignoreOutdated drops the error of a report whose work has changed meanwhile.
func ignoreOutdated(err error) error { return ignore(err, kv.ErrConflict) }

// logLags returns the lags that are known with Kafka's logs. A topic that stops keeps its last ones. The caller must
// hold the lock.
func (n *node) logLags(h *half, m *mirror) []link.MirrorLag {
	if fsm.Writable(m.State.Status) || m.State.Verb == fsm.FailingOver {
		return m.lags
	}

	source, local := n.visibleSource(h, m), n.topics[m.Topic]
	if source == nil || local == nil || local.AwaitsSpec || !m.hasSource(source) || !fsm.Fetching(m.State.Status) || h.Displayed() != link.LinkActive {
		return nil
	}
	logs := n.w.compare(source, local)
	if mismatch(&logs, source, local) != "" {
		return nil
	}
	return logs.Lags(nil, &m.Copy)
}

// hidesLags reports whether a mirror topic has found that it may not read its source, which is still so. Its last known
// lags would look like those of a healthy topic. The caller must hold the lock.
func (n *node) hidesLags(h *half, m *mirror) bool {
	return cmp.Or(m.Reason.ErrorCode, m.State.Transition) == link.TaskAuthorizationError && fsm.Fetching(m.State.Status) && n.visibleSource(h, m) == nil
}
