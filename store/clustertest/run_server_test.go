package clustertest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// realServer is a server on host.Run. Its clients act only while Run is idle, so it needs no gate.
type realServer struct {
	cluster *store.Cluster
	monitor host.Monitor
	other   *realServer
	// topics does not change once Run has begun.
	topics map[string]*realTopic
}

func (s *realServer) Dial(context.Context, store.Link) (store.Peer, error) {
	return realPeer{s.other.cluster, s.other}, nil
}

// realPeer adds to a cluster whether links may read a topic.
type realPeer struct {
	*store.Cluster
	server *realServer
}

func (p realPeer) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	t, err := p.Cluster.PeerTopic(ctx, id, topic)
	defer p.server.topics[topic].lock()()
	t.Readable = t.Readable && !p.server.topics[topic].unreadable
	return t, err
}

func (s *realServer) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	defer s.topics[name].lock()()
	return s.topics[name].describe(), nil
}

func (s *realServer) Fetch(ctx context.Context, job *host.Job) error {
	return s.topics[job.Mirror.Topic].fetch(ctx, job)
}

func (s *realServer) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	return s.topics[job.Mirror.Topic].drain(ctx, job)
}

func (s *realServer) Stop(_ context.Context, job *host.Job) ([]int64, error) {
	return s.topics[job.Mirror.Topic].stop(job)
}

func (s *realServer) Fence(_ context.Context, job *host.Job) error {
	return s.topics[job.Mirror.Topic].fence()
}

func (s *realServer) Truncate(_ context.Context, job *host.Job) (string, error) {
	return s.topics[job.Mirror.Topic].truncate(job)
}

func (s *realServer) EpochsBelow(_ context.Context, name string, offsets []int64) (epochs []store.EpochEnd, _ error) {
	t := s.topics[name]
	defer t.lock()()
	for p := range min(len(offsets), len(t.logs)) {
		epochs = append(epochs, t.logs[p].epochBelow(offsets[p]))
	}
	return epochs, nil
}

func (s *realServer) CompareBelow(_ context.Context, job *host.Job, cuts []int64) ([]host.CutComparison, error) {
	t := s.topics[job.Mirror.Topic]
	defer t.lock()()
	if err := t.checkRights(); err != nil {
		return nil, err
	}

	found := make([]host.CutComparison, len(cuts))
	for p := range min(len(cuts), len(t.logs), len(t.other.logs)) {
		if t.logs[p].leaderless || t.other.logs[p].leaderless {
			why := logcheck.Unreadable(p)
			return nil, host.Stalled(why.Code, why)
		}
		found[p] = t.logs[p].compareBelow(&t.other.logs[p], cuts[p])
	}
	return found, nil
}

func (s *realServer) prefixOfSource(_ context.Context, job *host.Job) (bool, error) {
	t := s.topics[job.Mirror.Topic]
	defer t.lock()()
	for p := range min(len(t.logs), len(t.other.logs)) {
		if l, source := &t.logs[p], &t.other.logs[p]; !l.leaderless && !source.leaderless && l.compareBelow(source, l.end()).Differs {
			return false, nil
		}
	}
	return true, nil
}

func (s *realServer) offsetsAt(_ context.Context, job *host.Job, at time.Time) (offsets []int64, _ error) {
	source := s.other.topics[job.Mirror.SourceTopic]
	defer source.lock()()
	for _, l := range source.logs {
		offset := l.since(at)
		for i := len(l.records) - len(l.from(offset)) - 1; i >= 0; i-- {
			r := &l.records[i]
			isEnd := func(later realRecord) bool { return later.isMarker() && later.transaction == r.transaction }
			if r.transaction != "" && !slices.ContainsFunc(l.records[i:offset-l.start], isEnd) {
				offset = l.start + int64(i)
			}
		}
		offsets = append(offsets, offset)
	}
	return offsets, nil
}

// realTopic is a topic of a realServer.
type realTopic struct {
	// id is that of the topic and of its cluster.
	id, name string
	server   *realServer
	other    *realTopic
	// changed gets the changes of the mirror topic.
	changed func(*realTopic, *store.WatchEvent)
	// These are the configs of the topic.
	compacted bool
	retention time.Duration

	*realShared
	logs       []realLog // nil if there is no topic
	epoch      int32     // 0 until a producer needs one
	unreadable bool
	wake       func()
	// stopEnds is the result of Stop, until producers may write.
	stopEnds []int64
	// skipped has the offset to which the end of a partition was last moved after its copying had begun. accepted is set if
	// an operator has accepted a loss.
	begun    map[int]bool
	skipped  map[int]int64
	accepted bool
}

// realShared is common to a topic of both servers. Its lock guards the fields of both from logs on.
type realShared struct {
	sync.Mutex
	epochs int32
	values int
}

func (t *realTopic) lock() (unlock func()) {
	t.Lock()
	return t.Unlock
}

func (t *realTopic) describe() store.TopicInfo {
	if t.logs == nil {
		return store.TopicInfo{}
	}

	info := store.TopicInfo{Exists: true, ID: t.id, Partitions: len(t.logs), Compacted: t.compacted, TombstoneRetention: duelTombstones}
	for _, l := range t.logs {
		_, stable := l.open()
		start, end := l.start, l.end()
		info.WasCompacted = info.WasCompacted || slices.ContainsFunc(l.records, realRecord.isGap) // the simulator's guess
		if l.leaderless {
			start, stable, end = store.UnknownOffset, store.UnknownOffset, store.UnknownOffset
		}
		info.StartOffsets, info.StableOffsets, info.EndOffsets = append(info.StartOffsets, start), append(info.StableOffsets, stable), append(info.EndOffsets, end)
	}
	return info
}

func (t *realTopic) grow(partitions int) {
	t.logs = append(t.logs, make([]realLog, max(0, partitions-len(t.logs)))...)
}

// append adds a record of this cluster.
func (t *realTopic) append(partition int, r realRecord) {
	if t.epoch == 0 {
		t.epochs++
		t.epoch = t.epochs
	}
	t.values++
	r.value, r.epoch, r.at = fmt.Sprint("value ", t.values), t.epoch, timeOfRecord()
	t.logs[partition].records = append(t.logs[partition].records, r)
}

// timeOfRecord returns the time, but at most that of the round's step in which records expire. A reversal that has waited
// for that step writes its abort markers at once in the simulator, and after a random pause under Run.
func timeOfRecord() time.Time {
	const expiry = (duelCompaction/duelStep + 1) * duelStep
	round := time.Now().Truncate(duelRound)
	return round.Add(min(time.Since(round), expiry))
}

func (t *realTopic) checkRights() error {
	if t.other.unreadable {
		return host.Stalled(link.TaskAuthorizationError, fmt.Errorf("the link may not read the source topic %q", t.name))
	}
	return nil
}

// read returns both topics and the records of the source, at one moment.
func (t *realTopic) read() (source, mirror store.TopicInfo, logs []realLog, _ error) {
	defer t.lock()()
	if err := t.checkRights(); err != nil {
		return source, mirror, nil, err
	}

	source, mirror = t.other.describe(), t.describe()
	for p, from := range t.other.logs {
		from.records = slices.Clone(from.records)
		logs = append(logs, from)
		if p >= len(t.logs) {
			continue
		}

		asked, answer := t.logs[p].lastEpoch(), store.EpochEnd{Epoch: -1}
		if t.logs[p].leaderless {
			asked.Epoch = -1
		}
		if asked.Epoch >= 0 && !from.leaderless {
			answer = from.endOfEpoch(asked.Epoch)
		}
		mirror.Epochs, source.Epochs = append(mirror.Epochs, asked), append(source.Epochs, answer)
	}
	return source, mirror, logs, nil
}

func (t *realTopic) fetch(ctx context.Context, job *host.Job) error {
	t.Lock()
	t.wake = job.Waker()
	t.Unlock()
	_, err := t.drain(ctx, job)
	return err
}

func (t *realTopic) drain(ctx context.Context, job *host.Job) ([]int64, error) {
	source, mirror, logs, err := t.read()
	if err != nil {
		return nil, err
	}
	if err := job.CheckSource(ctx, source, mirror); err != nil {
		return nil, err
	}

	positions := job.Positions()
	for p, at := range positions {
		if at.Next != store.UnknownOffset && slices.ContainsFunc(logs[p].from(at.Next), realRecord.isGap) {
			if err := job.CheckGap(ctx); err != nil {
				return nil, err
			}
		}
	}

	defer t.lock()()
	t.grow(len(logs))
	t.epoch = 0
	for p, at := range positions {
		l := &t.logs[p]
		if at.Next == store.UnknownOffset {
			continue
		}
		if t.begun[p] && l.end() < at.Next {
			t.skipped[p] = at.Next
		}
		t.begun[p] = true

		l.trim(at.Start)
		for l.end() < at.Next {
			gap := realRecord{kind: clustertest.Gap, epoch: -1}
			if n := len(l.records); n > 0 { // it expires with the record before it
				gap.at = l.records[n-1].at
			}
			l.records = append(l.records, gap)
		}
		l.records = append(l.records, logs[p].from(at.Next)...)
	}
	if mirror.Partitions < len(logs) {
		return nil, store.ErrNotYet // so that CheckSource sees them
	}
	return t.describe().EndOffsets, nil
}

func (t *realTopic) checkLeaders() error {
	if p := slices.IndexFunc(t.logs, func(l realLog) bool { return l.leaderless }); p >= 0 {
		why := logcheck.Unreadable(p)
		return host.Stalled(why.Code, why)
	}
	return nil
}

func (t *realTopic) stop(job *host.Job) ([]int64, error) {
	defer t.lock()()
	t.grow(job.Mirror.Partitions)
	if err := t.checkLeaders(); err != nil || t.stopEnds != nil {
		return t.stopEnds, err
	}

	t.stopEnds = t.describe().EndOffsets
	t.epoch = 0
	t.abortTransactions()
	return t.stopEnds, nil
}

func (t *realTopic) abortTransactions() {
	for p := range t.logs {
		transactions, _ := t.logs[p].open()
		for _, id := range transactions {
			t.append(p, realRecord{kind: clustertest.AbortMarker, transaction: id})
		}
	}
}

func (t *realTopic) fence() error {
	defer t.lock()()
	for p, l := range t.logs {
		if l.leaderless {
			return t.checkLeaders()
		}
		if _, stable := l.open(); stable < l.end() {
			return host.Stalled(link.TaskErrorUnknown, fmt.Errorf("a transaction is open in partition %d, from offset %d", p, stable))
		}
	}
	return nil
}

func (t *realTopic) truncate(job *host.Job) (string, error) {
	defer t.lock()()
	if err := t.checkLeaders(); err != nil {
		return "", err
	}
	for p := range min(len(t.logs), len(job.Duty.Offsets)) {
		t.logs[p].cut(job.Duty.Offsets[p])
	}
	t.epoch = 0
	return t.id, nil
}

// clean does the retention and the compaction. A mirror topic has a retention only if its link does not sync that.
func (t *realTopic) clean(ctx context.Context, ownRetention bool) error {
	m, err := t.server.cluster.FindMirror(ctx, t.name)
	if err != nil && !errors.Is(err, store.ErrMirrorNotFound) {
		return err
	}
	isCopy := err == nil && !m.Writable() && m.State.Status != link.MirrorPendingMirror && m.State.Status != link.MirrorPendingSetupForRestore

	defer t.lock()()
	now := time.Now()
	for p := range t.logs {
		l := &t.logs[p]
		if ownRetention || !isCopy {
			l.trim(l.since(now.Add(-t.retention)))
		}
		if t.compacted {
			l.compact(now.Add(-duelCompaction), now.Add(-duelTombstones))
		}
	}
	return nil
}

// endsWithoutLoss reports whether an event is the end of a promotion or a reversal.
func endsWithoutLoss(e *store.WatchEvent) bool {
	return e.OldMirror != nil && e.NewMirror != nil && e.NewMirror.State.Status == link.MirrorStopped &&
		e.OldMirror.State.Status == link.MirrorPendingStopped && e.OldMirror.State.Verb != fsm.FailingOver
}
