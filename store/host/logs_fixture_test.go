package host_test

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// logServer is a server with the topic t, whose partitions are logs as Kafka has them.
type logServer struct {
	t       *testing.T
	id      string
	other   *logServer
	backend kv.Backend
	cluster *store.Cluster
	monitor host.Monitor
	opts    host.Options
	stop    func() error
	peer    atomic.Pointer[store.Peer] // replaces the other cluster for Dial

	mu   sync.Mutex
	logs []*partitionLog // nil if there is no topic
	// tombstones is delete.retention.ms, or 0 if the topic is not compacted.
	tombstones time.Duration
	// noStarts makes it a server that fills only the oldest fields of TopicInfo.
	noStarts bool
	// distort changes what a Fetch of the other cluster sees, and returns its error.
	distort func(*store.TopicInfo) error
	// batch is the greatest number of records that a call copies to a partition, if it is not 0.
	batch int
	// hook is called at the end of each method of the data plane but Truncate. Its error is that of the method.
	hook     func(context.Context, *host.Job) error
	keepsAll bool // Truncate removes nothing

	saidMu sync.Mutex
	said   bytes.Buffer
}

type partitionLog struct {
	start, end int64
	records    []logRecord
	epoch      int32 // of the leader
	openFrom   int64 // the first offset of an open transaction, if it is not 0
	leaderless bool
}

type logRecord struct {
	offset     int64
	epoch      int32
	key, value string // an empty value is a tombstone
}

// newLogServers returns two running servers with a bidirectional link. East has a topic with two partitions.
func newLogServers(t *testing.T, prepare func(east, west *logServer), configs ...string) (east, west *logServer) {
	east = &logServer{t: t, id: "east", backend: memstore.New(nil), logs: []*partitionLog{{}, {}}}
	west = &logServer{t: t, id: "west", backend: memstore.New(nil), other: east}
	east.other = west
	for _, s := range []*logServer{east, west} {
		s.opts = host.Options{Monitor: &s.monitor, Logger: slog.New(slog.NewTextHandler(s, nil)), PrefixOfSource: s.prefixOfSource}
		var err error
		s.cluster, err = store.New(s.id, s.backend, &store.Options{Host: "h", Dialer: s, Topics: s, Lags: &s.monitor})
		s.must(err)
	}
	if prepare != nil {
		prepare(east, west)
	}

	for _, s := range []*logServer{east, west} {
		r := link.NewCreateRequest(append([]string{"link.mode", "BIDIRECTIONAL", "bootstrap.servers", s.other.id + ":9092"}, configs...)...)
		_, err := s.cluster.CreateLink(t.Context(), "dr", r, nil)
		s.must(err)
		s.run()
	}
	return east, west
}

func (s *logServer) run() { s.stop = startRun(s.t, s.cluster, s, &s.opts) }

func (s *logServer) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *logServer) with(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

func (s *logServer) Write(p []byte) (int, error) {
	s.saidMu.Lock()
	defer s.saidMu.Unlock()
	return s.said.Write(p)
}

func (s *logServer) warnings() string {
	s.saidMu.Lock()
	defer s.saidMu.Unlock()
	return s.said.String()
}

// produce appends records such as "key=value" to a partition.
func (s *logServer) produce(partition int, records ...string) {
	s.with(func() { s.logs[partition].append(records...) })
}

func (l *partitionLog) append(records ...string) {
	for _, r := range records {
		key, value, _ := strings.Cut(r, "=")
		l.records = append(l.records, logRecord{offset: l.end, epoch: l.epoch, key: key, value: value})
		l.end++
	}
}

func (l *partitionLog) trim(start int64) {
	l.records = slices.DeleteFunc(l.records, func(r logRecord) bool { return r.offset < start })
	l.start, l.end = max(l.start, start), max(l.end, start)
}

func (l *partitionLog) truncate(end int64) {
	l.records = slices.DeleteFunc(l.records, func(r logRecord) bool { return r.offset >= end })
	l.start, l.end = min(l.start, end), min(l.end, end)
}

// compact keeps the last record of each key, unless that is a tombstone.
func (l *partitionLog) compact() {
	last := map[string]int64{}
	for _, r := range l.records {
		last[r.key] = r.offset
	}
	l.records = slices.DeleteFunc(l.records, func(r logRecord) bool { return last[r.key] != r.offset || r.value == "" })
}

// endOf answers OffsetForLeaderEpoch.
func (l *partitionLog) endOf(epoch int32) store.EpochEnd {
	if i := slices.IndexFunc(l.records, func(r logRecord) bool { return r.epoch > epoch }); i >= 0 {
		return store.EpochEnd{Epoch: epoch, End: l.records[i].offset}
	}
	return store.EpochEnd{Epoch: epoch, End: l.end}
}

func (s *logServer) Dial(context.Context, store.Link) (store.Peer, error) {
	if peer := s.peer.Load(); peer != nil {
		return *peer, nil
	}
	return s.other.cluster, nil
}

func (s *logServer) Topic(context.Context, string) (store.TopicInfo, error) {
	info, _ := s.read()
	return info, nil
}

// read returns the topic with the epochs of its last records, and a copy of its logs.
func (s *logServer) read() (info store.TopicInfo, logs []partitionLog) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.logs == nil {
		return info, nil
	}

	info = store.TopicInfo{Exists: true, ID: s.id, Partitions: len(s.logs), Compacted: s.tombstones > 0, TombstoneRetention: s.tombstones}
	for _, l := range s.logs {
		copied, last := *l, store.EpochEnd{Epoch: -1}
		copied.records = slices.Clone(l.records)
		if n := len(l.records); n > 0 {
			last = store.EpochEnd{Epoch: l.records[n-1].epoch, End: l.records[n-1].offset + 1}
		}
		if l.leaderless {
			copied.start, copied.end = store.UnknownOffset, store.UnknownOffset
		}
		if l.openFrom == 0 {
			copied.openFrom = copied.end
		}

		logs = append(logs, copied)
		info.StartOffsets, info.EndOffsets = append(info.StartOffsets, copied.start), append(info.EndOffsets, copied.end)
		info.StableOffsets, info.Epochs = append(info.StableOffsets, copied.openFrom), append(info.Epochs, last)
	}
	if s.noStarts {
		info = store.TopicInfo{Exists: true, ID: s.id, Partitions: len(s.logs), EndOffsets: info.EndOffsets}
	}
	return info, logs
}

func (s *logServer) Fetch(ctx context.Context, job *host.Job) error {
	_, err := s.Drain(ctx, job)
	return err
}

func (s *logServer) Drain(ctx context.Context, job *host.Job) (_ []int64, err error) {
	mirror, _ := s.read()
	source, logs := s.other.read()
	for p := range min(len(source.Epochs), len(mirror.Epochs)) {
		source.Epochs[p] = logs[p].endOf(mirror.Epochs[p].Epoch)
	}
	s.other.with(func() {
		if s.other.distort != nil {
			err = s.other.distort(&source)
		}
	})
	if err != nil {
		return nil, err
	}
	if err := job.CheckSource(ctx, source, mirror); err != nil {
		return nil, err
	}

	positions := job.Positions()
	for p := range logs {
		if err := s.copyPartition(ctx, job, p, &logs[p], positions); err != nil {
			return nil, err
		}
	}
	return s.Stop(ctx, job)
}

func (s *logServer) copyPartition(ctx context.Context, job *host.Job, p int, source *partitionLog, positions []host.Position) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p == len(s.logs) {
		s.logs = append(s.logs, &partitionLog{})
	}

	l := s.logs[p]
	if positions != nil {
		if positions[p].Next == store.UnknownOffset {
			return nil
		}
		l.trim(positions[p].Start)
		l.end = max(l.end, positions[p].Next)
	}

	end := source.openFrom
	if s.batch != 0 {
		end = min(end, l.end+int64(s.batch))
	}
	records := slices.DeleteFunc(source.records, func(r logRecord) bool { return r.offset < l.end || r.offset >= end })
	if s.opts.ChecksGaps && int64(len(records)) < end-l.end {
		if err := job.CheckGap(ctx); err != nil {
			return err
		}
	}
	l.records, l.end = append(l.records, records...), max(l.end, end)
	return nil
}

func (s *logServer) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	info, _ := s.read()
	var hook func(context.Context, *host.Job) error
	s.with(func() { hook = s.hook })
	if hook != nil {
		return info.EndOffsets, hook(ctx, job)
	}
	return info.EndOffsets, nil
}

func (s *logServer) Fence(ctx context.Context, job *host.Job) error {
	_, err := s.Stop(ctx, job)
	return err
}

func (s *logServer) Truncate(_ context.Context, job *host.Job) (string, error) {
	s.with(func() {
		for p, offset := range job.Duty.Offsets {
			if !s.keepsAll {
				s.logs[p].truncate(offset)
			}
		}
	})
	return s.id, nil
}

// prefixOfSource compares only the last record that both logs have, as the contract allows.
func (s *logServer) prefixOfSource(context.Context, *host.Job) (bool, error) {
	_, own := s.read()
	_, source := s.other.read()
	for p := range own {
		for _, r := range slices.Backward(own[p].records) {
			if i := slices.IndexFunc(source[p].records, func(o logRecord) bool { return o.offset == r.offset }); i >= 0 {
				if other := source[p].records[i]; other.key != r.key || other.value != r.value {
					return false, nil
				}
				break
			}
		}
	}
	return true, nil
}

func (s *logServer) createMirror(configs ...link.Config) {
	s.t.Helper()
	_, err := s.cluster.CreateMirror(s.t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "t", Configs: configs}, nil)
	s.must(err)
	settle()
}

// alter requests a verb, and waits a minute.
func (s *logServer) alter(verb link.Verb) {
	s.t.Helper()
	_, err := s.cluster.AlterMirror(s.t.Context(), "dr", "t", verb, nil)
	s.must(err)
	time.Sleep(time.Minute)
}

// shown returns the mirror topic as the API shows it.
func (s *logServer) shown() (d link.MirrorData) {
	s.t.Helper()
	reply := s.cluster.Do(s.t.Context(), store.Call{
		Operation: link.OpGetMirror, Link: "dr", Topic: "t", Query: url.Values{"include_state_transition_errors": {"true"}},
	})
	s.must(reply.Err)
	s.must(json.Unmarshal(reply.Body, &d))
	return d
}

// wantShown checks the status, and that the only reason contains a text. An empty text means no reason.
func (s *logServer) wantShown(status link.MirrorStatus, reason string) {
	s.t.Helper()
	d := s.shown()
	var reasons []string
	for _, e := range d.TransitionErrors {
		reasons = append(reasons, string(e.ErrorCode)+" "+e.ErrorMessage)
	}
	if d.MirrorStatus != status || reason == "" && reasons != nil || reason != "" && (len(reasons) != 1 || !strings.Contains(reasons[0], reason)) {
		s.t.Fatalf("%s shows %s %s with the reasons %q; want %s with %q", s.id, d.MirrorStatus, d.MirrorTopicError, reasons, status, reason)
	}
	if err := s.monitor.Status().Err(); (err == nil) != (reason == "") {
		s.t.Fatalf("%s shows the reasons %q, and its health is %v", s.id, reasons, err)
	}
}

// wantLags checks the lags by partition.
func (s *logServer) wantLags(want map[int]int64) {
	s.t.Helper()
	got := s.shown().MirrorLags
	isWrong := func(l link.MirrorLag) bool {
		lag, known := want[l.Partition]
		return !known || lag != l.Lag
	}
	if len(got) != len(want) || slices.ContainsFunc(got, isWrong) {
		s.t.Fatalf("the lags are %+v, want %v", got, want)
	}
}

// wantLog checks the start, the end and the records of a partition.
func (s *logServer) wantLog(partition int, start, end int64, records ...string) {
	s.t.Helper()
	_, logs := s.read()
	l := logs[partition]
	var got []string
	for _, r := range l.records {
		got = append(got, r.key+"="+r.value)
	}
	if l.start != start || l.end != end || !slices.Equal(got, records) {
		s.t.Fatalf("partition %d of %s has %q from %d to %d, want %q from %d to %d", partition, s.id, got, l.start, l.end, records, start, end)
	}
}
