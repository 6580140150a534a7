package clustertest_test

import (
	"cmp"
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

// realServer is a server on a Copier. It adds what the simulator's Kafka has, and one process with a log lacks: rights,
// partitions without a leader, and leader epochs that stay with the records.
type realServer struct {
	*host.Copier
	host    *host.Host
	cluster *store.Cluster
	other   *realServer
	// topics does not change once Run has begun.
	topics realTopics
}

func (*realServer) Tasks() *host.Tasks {
	return &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}}
}

func (*realServer) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }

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

// Fetch keeps the waker: the simulator looks at an idle source in each step, and a Copier only twice a minute.
func (s *realServer) Fetch(ctx context.Context, job *host.Job) error {
	t := s.topics[job.Mirror.Topic]
	t.Lock()
	t.wake = job.Waker()
	t.Unlock()
	return s.Copier.Fetch(ctx, job)
}

func (s *realServer) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	if err := s.topics[job.Mirror.Topic].obstacle(false); err != nil {
		return nil, err
	}
	return s.Copier.Stop(ctx, job)
}

// Fence names at once what it waits for, as the simulator does. A Copier alone shows a reason after a minute.
func (s *realServer) Fence(ctx context.Context, job *host.Job) error {
	err := s.Copier.Fence(ctx, job)
	return cmp.Or(s.topics[job.Mirror.Topic].obstacle(errors.Is(err, store.ErrNotYet)), err)
}

func (s *realServer) Truncate(ctx context.Context, job *host.Job) (string, error) {
	if err := s.topics[job.Mirror.Topic].obstacle(false); err != nil {
		return "", err
	}
	return s.Copier.Truncate(ctx, job)
}

func (s *realServer) CompareBelow(ctx context.Context, job *host.Job, cuts []int64) ([]host.CutComparison, error) {
	if err := s.topics[job.Mirror.Topic].obstacle(false); err != nil {
		return nil, err
	}
	return s.Copier.CompareBelow(ctx, job, cuts)
}

func (s *realServer) EpochsBelow(_ context.Context, name string, offsets []int64) (epochs []store.EpochEnd, _ error) {
	t := s.topics[name]
	defer t.lock()()
	for p := range min(len(offsets), len(t.logs)) {
		epochs = append(epochs, t.logs[p].epochBelow(offsets[p]))
	}
	return epochs, nil
}

// realSource is the Source of a server's Copier, with the rights and epochs of that server.
type realSource struct{ server *realServer }

// duelLatency lets a Copier see all that clients do in a round together, as the simulator does.
const duelLatency = time.Millisecond

func (s realSource) Describe(ctx context.Context, request host.DescribeRequest) (host.DescribeAnswer, error) {
	time.Sleep(duelLatency)
	answer, err := s.server.Source().Describe(ctx, request)
	for _, query := range request.Topics {
		described, ok := answer.Topics[query.Name]
		if !ok {
			continue
		}

		t := s.server.topics[query.Name]
		t.Lock()
		for p := range described.Leaders {
			described.Leaders[p].Term += t.elections
		}
		for p, asked := range described.Epochs {
			described.Epochs[p].Epoch = -1
			if asked.Epoch >= 0 && !t.logs[p].leaderless {
				described.Epochs[p] = t.logs[p].endOfEpoch(asked.Epoch)
			}
		}
		if t.unreadable {
			answer.Topics[query.Name] = host.SourceTopic{Reason: t.refusal()}
		}
		t.Unlock()
	}
	return answer, err
}

func (s realSource) Read(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	for _, span := range request.Spans {
		reader := s.server.topics[span.Topic].other
		reader.Lock()
		if span.From == reader.logs[span.Partition].end() { // a comparison reads below the end
			reader.begun[span.Partition] = true
		}
		reader.Unlock()
	}
	if awaited, err := s.readOwn(ctx, request); len(awaited.Chunks) == 0 {
		return awaited, err
	}

	time.Sleep(duelLatency)
	request.MaxWait = 0
	answer, err := s.readOwn(ctx, request)
	for i := range answer.Chunks {
		chunk := &answer.Chunks[i]
		span := request.Spans[chunk.Span]
		t := s.server.topics[span.Topic]
		t.Lock()
		if rest := t.logs[span.Partition].from(chunk.Next - 1); len(rest) > 0 {
			chunk.Epoch = rest[0].epoch
		}
		if t.unreadable {
			*chunk = host.Chunk{Span: chunk.Span, Reason: t.refusal()}
		}
		t.Unlock()
	}
	return answer, err
}

// readOwn reads from the Copier, without the elections that Describe has added to its terms.
func (s realSource) readOwn(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	request.Spans = slices.Clone(request.Spans)
	for i, span := range request.Spans {
		t := s.server.topics[span.Topic]
		t.Lock()
		request.Spans[i].Leader.Term -= t.elections
		t.Unlock()
	}
	return s.server.Source().Read(ctx, request)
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
	// elections is part of the leaders' term, because the Copier does not see a cut inside Settle.
	elections int64
	retention time.Duration

	*realShared
	logs       []realLog // nil if there is no topic
	epoch      int32     // 0 until a producer needs one
	unreadable bool
	wake       func()
	state      []byte // of the Copier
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

func (t *realTopic) refusal() link.LinkTaskError {
	return link.LinkTaskError{ErrorCode: link.TaskAuthorizationError, ErrorMessage: fmt.Sprintf("the link may not read the source topic %q", t.name)}
}

func (t *realTopic) abortTransactions() {
	for p := range t.logs {
		transactions, _ := t.logs[p].open()
		for _, id := range transactions {
			t.append(p, realRecord{kind: clustertest.AbortMarker, transaction: id})
		}
	}
}

// obstacle returns an error for the first partition that lacks a leader, or has a transaction that a duty waits for.
func (t *realTopic) obstacle(awaitsTransactions bool) error {
	defer t.lock()()
	for p, l := range t.logs {
		if l.leaderless {
			why := logcheck.UnreadableHere(p)
			return host.Stalled(why.Code, why)
		}
		if _, stable := l.open(); awaitsTransactions && stable < l.end() {
			return host.Stalled(link.TaskErrorUnknown, fmt.Errorf("a transaction is open in partition %d, from offset %d", p, stable))
		}
	}
	return nil
}

// clean does the retention and the compaction. A mirror topic has a retention only if its link does not sync that.
// Like Kafka's cleaner, and unlike Copier.Expire, it goes on during a verb.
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
