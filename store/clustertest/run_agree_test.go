package clustertest_test

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

var (
	histories    = flag.Int("histories", 0, "the number of histories in TestLogsAgreeWithRun, if not the default")
	firstHistory = flag.Int("first-history", 0, "the seed of its first history")
)

// The simulator and two servers on a host.Copier get the same histories. After each round they must have the same statuses,
// reasons, lags and logs. Apart from that, a topic that Run promotes must have the records of its source.
//
// The histories allow for these differences, and for those that the methods of realServer name:
//
//   - A Copier rejects clients from the begin of a fence, and the simulator from its end. No client writes in between.
//   - A Copier drains up to an open transaction, and the simulator copies that too. The next round then only ends the
//     transaction, and logs and lags are compared after it. If those records expire first, the history ends.
//   - Copier.Repair of a compacted mirror topic makes later gaps suspect, and an election in the simulator does not.
//
// Run ends a reversal that has waited some seconds later than the simulator. So in a rare history a pause that
// follows outlasts the tombstones only in the simulator. In another, a loss is found before the fence of a
// reversal in one system, and behind it in the other.
func TestLogsAgreeWithRun(t *testing.T) {
	const atOnce, enough = 100, 100
	count := cmp.Or(*histories, testsize.Of(10, 500))
	if testing.Short() {
		count = 5
	}

	seen := &sync.Map{}
	for done := 0; done < count; done += atOnce {
		synctest.Test(t, func(t *testing.T) { playDuels(t, *firstHistory+done, min(atOnce, count-done), seen) })
	}
	if count < enough || *firstHistory != 0 {
		return
	}

	var reached []string
	for what := range seen.Range {
		reached = append(reached, what.(string))
	}
	for _, want := range []string{
		"promoted", "reversed", "loss: Lost", "loss: Passed", "loss: Accepted", "PENDING_STOPPED: Suspected: it may have keys", "PENDING_STOPPED: a transaction is open",
		"PENDING_STOPPED: the offsets of partition", "PENDING_MIRROR: a transaction is open", "ACTIVE: the offsets of partition", "ACTIVE: the link may not read",
		"FAILED: UNEXPECTED_TRUNCATION", "restored by a cut", "restored by a new copy", "PENDING_SETUP_FOR_RESTORE: the logs have diverged",
	} {
		if !slices.ContainsFunc(reached, func(s string) bool { return strings.HasPrefix(s, want) }) {
			t.Errorf("no history has reached %q", want)
		}
	}
}

// Clients act at the beginning of a round. Records get old enough for the cleaner shortly before the end of one, when
// both systems have done what they can, and early enough for Run to repeat what has waited for that.
const (
	duelRounds = 14
	duelStep   = 5 * time.Second
	duelRound  = 10 * duelStep

	duelCompaction = duelRound - 27*time.Second
	duelTombstones = duelCompaction + duelRound
	duelRetention  = duelCompaction + 2*duelRound
	kafkaDefault   = 7 * 24 * time.Hour
)

// duelLink is a link that histories can use.
type duelLink struct {
	link, spec   string
	ownRetention bool
}

var duelLinks = []duelLink{
	{"plain", "earliest", false},
	{"latest", "latest", false},
	{"timestamp", "2000-01-01T00:00:25Z", false}, // within the first round of virtual time
	{"own-retention", "earliest", true},
}

func (l duelLink) configs() []string {
	configs := []string{"mirror.start.offset.spec", l.spec}
	if l.ownRetention {
		configs = append(configs, "topic.config.sync.include",
			"cleanup.policy,delete.retention.ms,min.compaction.lag.ms,max.message.bytes,message.timestamp.type,message.timestamp.difference.max.ms")
	}
	return configs
}

// playDuels plays histories at the same time, each with a topic of its own: idle hosts are not free, in either system.
func playDuels(t *testing.T, first, count int, seen *sync.Map) {
	east, west := newRealServer(t, "east"), newRealServer(t, "west")
	east.other, west.other = west, east
	for _, l := range duelLinks {
		for _, s := range []*realServer{west, east} {
			request := link.NewCreateRequest(append(l.configs(), "link.mode", "BIDIRECTIONAL", "bootstrap.servers", "other:9092")...)
			_, err := s.cluster.CreateLink(t.Context(), l.link, request, nil)
			must(t, err)
		}
	}

	w := newDuelWorld(t)
	var duels []*duel
	for i := range count {
		duels = append(duels, newDuel(t, first+i, w, east, west, seen))
	}

	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, s := range []*realServer{east, west} {
		running.Go(func() {
			if err := s.host.Run(t.Context(), nil); err != nil {
				t.Error(err)
			}
		})
	}

	each := func(do func(*duel)) {
		synctest.Wait()
		for _, d := range duels {
			if !d.failed.Load() && !d.hasParted {
				do(d)
			}
		}
	}
	for range duelRounds {
		each((*duel).act)
		busy := true // the simulator may have work left
		for range duelRound / duelStep {
			for busy {
				busy = len(w.Advance(0)) > 0
			}
			busy = len(w.Advance(duelStep)) > 0

			each((*duel).wakeRun)
			time.Sleep(duelStep)
			each((*duel).clean)
		}
		each((*duel).compare)
		w.Check()
	}
}

func newRealServer(t *testing.T, id string) *realServer {
	s := &realServer{topics: map[string]*realTopic{}}
	changed := func(_ context.Context, e store.WatchEvent) {
		if topic := s.topics[e.Topic]; topic != nil {
			topic.changed(topic, &e)
		}
	}

	s.Copier = host.NewCopier(s.topics, func(context.Context, *store.Link) (host.Source, error) { return realSource{s.other}, nil })
	var err error
	s.host, err = host.New(id, "h", memstore.New(nil), s, &store.Options{Changed: changed, Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	s.cluster = s.host.Cluster()
	s.Bind(s.cluster)
	return s
}

// duel is one history.
type duel struct {
	t    *testing.T
	seed int
	// name is that of the topic.
	name string
	duelLink
	seen   *sync.Map
	failed atomic.Bool
	rand   *rand.Rand
	w      *clustertest.T
	topics map[string]*realTopic
	// These are drawn once.
	compacted bool

	mirrored bool
	// hasParted is set once records have expired that only the simulator has drained.
	hasParted bool
	// These say what this round has had.
	elected, endedTransaction bool
	// cleanedByLost is set if a cleaner may have removed records in favour of some that an election has lost. The lock of
	// the topics guards it.
	cleanedByLost bool

	mu    sync.Mutex
	story []string
}

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func newDuel(t *testing.T, seed int, w *clustertest.T, east, west *realServer, seen *sync.Map) *duel {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	d := &duel{t: t, seed: seed, name: fmt.Sprint("history-", seed), rand: r, w: w, seen: seen, compacted: r.IntN(2) == 0}
	d.duelLink = duelLinks[pick(r, 0, 0, 0, 1, 2, 3)]
	retention, partitions := pick(r, duelRetention, kafkaDefault), 1+r.IntN(2)
	d.note("compacted: %t, retention: %v, own retention: %t, spec: %s, partitions: %d", d.compacted, retention, d.ownRetention, d.spec, partitions)

	d.addSimulatedTopic(retention, partitions)
	d.addTopics(east, west, retention, partitions)
	return d
}

func newDuelWorld(t *testing.T) *clustertest.T {
	w := clustertest.NewT(silent{t})
	w.Record(0)
	w.UseKafkaLogs()
	w.SetPace(clustertest.Pace{Clock: time.Now}) // sets its time
	w.SetPace(clustertest.Pace{})
	for _, id := range []string{"east", "west"} {
		w.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{Host: "h"}})
	}
	for _, l := range duelLinks {
		w.Link(l.link, "east", "west", l.configs()...)
	}
	return w
}

func (d *duel) addSimulatedTopic(retention time.Duration, partitions int) {
	d.w.CreateTopic("east", d.name, partitions)
	for key, value := range map[string]time.Duration{"retention.ms": retention, "delete.retention.ms": duelTombstones, "min.compaction.lag.ms": duelCompaction} {
		d.w.SetTopicConfig("east", d.name, key, fmt.Sprint(value.Milliseconds()))
	}
	if d.compacted {
		d.w.SetTopicConfig("east", d.name, "cleanup.policy", "compact,delete")
	}
}

// silent keeps the world from logging its actions if one history has failed.
type silent struct{ *testing.T }

func (silent) Failed() bool { return false }

func (d *duel) addTopics(east, west *realServer, retention time.Duration, partitions int) {
	shared := &realShared{}
	d.topics = map[string]*realTopic{}
	for id, s := range map[string]*realServer{"east": east, "west": west} {
		d.topics[id] = &realTopic{
			id: id, name: d.name, server: s, changed: d.changed, compacted: d.compacted, retention: retention, realShared: shared, begun: map[int]bool{},
			skipped: map[int]int64{},
		}
		s.topics[d.name] = d.topics[id]
	}

	source, mirror := d.topics["east"], d.topics["west"]
	source.other, mirror.other = mirror, source
	source.grow(partitions)
	if d.ownRetention {
		mirror.retention = kafkaDefault
	}
}

func (d *duel) note(format string, args ...any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.story = append(d.story, fmt.Sprintf(format, args...))
}

func (d *duel) reach(what string) { d.seen.Store(what, true) }

func (d *duel) errorf(format string, args ...any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.failed.Store(true)
	d.t.Errorf("-first-history %d -histories 1: %s\nafter:\n%s", d.seed, fmt.Sprintf(format, args...), strings.Join(d.story, "\n"))
}

// act lets the clients begin a round.
func (d *duel) act() {
	d.note("-")
	d.endedTransaction = false
	d.elected = d.elected && (d.topics["east"].unreadable || d.topics["west"].unreadable) // no Fetch has noticed it yet
	for _, t := range d.topics {
		if d.drainsLess(t) {
			d.mend(t)
			d.mend(t.other)
			t.Lock()
			d.endTransactions(t.other)
			t.Unlock()
			return
		}
	}
	if d.rand.IntN(5) == 0 {
		return
	}
	for range d.rand.IntN(6) {
		d.changeLog()
	}
	for _, t := range d.topics { // the simulator cleans between the fence of a restore and its cut
		if m, err := t.server.cluster.FindMirror(d.t.Context(), d.name); err == nil && m.Status == link.MirrorPendingSetupForRestore {
			must(d.t, t.clean(d.t.Context(), d.ownRetention))
		}
	}
	if d.mirrored || d.rand.IntN(3) > 0 {
		d.request()
	}
}

// drainsLess reports whether the Drain of a topic has stopped at an open transaction that the simulator has copied.
func (d *duel) drainsLess(t *realTopic) bool {
	if status := t.status(d.t); status != link.MirrorPendingStopped && status != link.MirrorPendingSynchronize {
		return false
	}

	simulated := d.w.Logs(t.id, d.name)
	defer t.lock()()
	for p := range min(len(t.logs), len(t.other.logs), len(simulated)) {
		if _, stable := t.other.logs[p].open(); stable <= t.logs[p].end() && t.logs[p].end() < simulated[p].End {
			return true
		}
	}
	return false
}

// status returns the stored status of a topic, or "" for an ordinary one.
func (t *realTopic) status(test *testing.T) link.MirrorStatus {
	m, err := t.server.cluster.FindMirror(test.Context(), t.name)
	if !errors.Is(err, store.ErrMirrorNotFound) {
		must(test, err)
	}
	return m.State.Status
}

// changeLog changes a log of the simulator and, unless that rejects it, of the server.
func (d *duel) changeLog() {
	r, ctx, w := d.rand, d.t.Context(), d.w.World
	s := d.topics[pick(r, "east", "west")]
	if writable, _ := w.Writable(ctx, s.id, d.name); !writable && r.IntN(8) > 0 || w.Logs(s.id, d.name) == nil {
		s = s.other
	}
	status := s.status(d.t)
	isBeingFenced := status == link.MirrorPendingMirror || status == link.MirrorPendingSetupForRestore
	defer s.lock()()
	if s.logs == nil {
		return
	}
	p := r.IntN(len(s.logs))
	l := &s.logs[p]
	offset := l.start + r.Int64N(int64(len(l.records))+1)

	switch n := r.IntN(100); {
	case n < 55:
		b := clustertest.Batch{Partition: p, Records: 1 + r.IntN(3), Key: pick(r, "", "a", "a", "b"), Transaction: pick(r, "", "", "", "", "", d.name+"x", d.name+"y")}
		b.Tombstone = b.Key != "" && r.IntN(3) == 0
		if !isBeingFenced && w.Append(ctx, s.id, d.name, b) == nil {
			d.note("%s appends %d to partition %d: key %q, tombstone %t, transaction %q", s.id, b.Records, p, b.Key, b.Tombstone, b.Transaction)
			d.inside(s.server.WriteShared, s, func() { s.appendBatch(b) })
		}
	case n < 78:
		d.endTransactions(s)
	case n < 85:
		if !isBeingFenced && w.DeleteRecords(ctx, s.id, d.name, p, offset) == nil {
			d.note("%s deletes the records before %d of partition %d", s.id, offset, p)
			d.inside(s.server.Write, s, func() { l.trim(offset) })
		}
	case n < 88:
		d.note("%s elects a leader for partition %d that ends at %d", s.id, p, offset)
		d.w.ElectUnclean(s.id, d.name, p, offset)
		d.cleanedByLost = d.cleanedByLost || offset < l.since(time.Now().Add(-duelCompaction))
		method := s.server.Repair
		if fsm.Writable(status) {
			d.inside(s.server.Write, s, func() {}) // or the first write would abort a transaction whose marker is cut
		} else if d.compacted {
			method = s.server.Settle // which suspects no loss
		}
		d.inside(method, s, func() { l.cut(offset) })
		l.leaderless, s.epoch, d.elected = false, 0, true
		s.elections++
	case n < 90:
		if !isBeingFenced && len(s.logs) < 3 && w.SetPartitions(s.id, d.name, len(s.logs)+1) == nil {
			d.note("%s adds a partition", s.id)
			d.inside(s.server.Write, s, func() { s.grow(len(s.logs) + 1) })
		}
	case n < 94:
		d.note("partition %d of %s loses its leader", p, s.id)
		d.w.SetLeader(s.id, d.name, p, false)
		l.leaderless = true
	case n < 96:
		d.note("%s becomes unreadable", s.id)
		d.w.SetReadable(s.id, d.name, false)
		s.unreadable = true
	}
}

// inside makes a change that the simulator has accepted, in a method of the Copier. The caller holds the lock of the
// topic, which the Copier needs meanwhile.
func (d *duel) inside(method func(context.Context, string, func() error) error, s *realTopic, change func()) {
	s.Unlock()
	defer s.Lock()

	err := method(d.t.Context(), d.name, func() error {
		defer s.lock()()
		change()
		return nil
	})
	if err != nil {
		d.errorf("the Copier of %s rejects a change that the simulator accepts: %v", s.id, err)
	}
}

func (t *realTopic) appendBatch(b clustertest.Batch) {
	r := realRecord{key: b.Key, transaction: b.Transaction}
	if b.Tombstone {
		r.kind = clustertest.Tombstone
	}
	for range b.Records {
		t.append(b.Partition, r)
	}
}

// endTransactions commits or aborts each transaction. The caller holds the lock of the server.
func (d *duel) endTransactions(s *realTopic) {
	for _, id := range []string{d.name + "x", d.name + "y"} {
		end, marker := d.w.World.CommitTransaction, clustertest.CommitMarker
		if d.rand.IntN(2) == 0 {
			end, marker = d.w.World.AbortTransaction, clustertest.AbortMarker
		}
		if end(d.t.Context(), s.id, id) != nil {
			continue
		}

		d.endedTransaction = true
		d.note("%s ends %s by %s", s.id, id, marker)
		for p := range s.logs {
			if open, _ := s.logs[p].open(); slices.Contains(open, id) {
				d.inside(s.server.Settle, s, func() { s.append(p, realRecord{kind: marker, transaction: id}) })
			}
		}
	}
}

// mend brings back leaders and rights.
func (d *duel) mend(s *realTopic) {
	defer s.lock()()
	for p := range s.logs {
		if s.logs[p].leaderless || s.unreadable {
			d.note("partition %d of %s is mended", p, s.id)
			d.w.SetLeader(s.id, d.name, p, true)
			d.w.SetReadable(s.id, d.name, true)
			s.logs[p].leaderless = false
		}
	}
	s.unreadable = false
}

// request sends a request that suits the statuses to both systems, or mends them.
func (d *duel) request() {
	ctx, id := d.t.Context(), pick(d.rand, "east", "west")
	if d.rand.IntN(4) == 0 || !d.mirrored {
		d.mend(d.topics["east"])
		d.mend(d.topics["west"])
	}
	if !d.mirrored {
		d.note("west mirrors the topic")
		d.mirrored = true
		d.w.Mirror("west", d.link, d.name)
		_, err := d.topics["west"].server.cluster.CreateMirror(ctx, d.link, &link.CreateMirrorRequest{SourceTopicName: d.name}, nil)
		must(d.t, err)
		return
	}

	status := func(id string) link.MirrorStatus {
		m, _ := d.w.Cluster(id).FindMirror(ctx, d.name) // an ordinary topic has no status
		return m.State.Status
	}
	if own, other := status(id), status(d.topics[id].other.id); own == "" && other != link.MirrorStopped || own == link.MirrorStopped && other != own {
		id = d.topics[id].other.id
	}

	var verb link.Verb
	switch status(id) {
	case "", link.MirrorStopped:
		verb = pick(d.rand, link.TruncateAndRestore, link.TruncateAndRestore, "")
	case link.MirrorActive:
		verb = pick(d.rand, link.Pause, link.Pause, link.Pause, link.Promote, link.Failover, link.ReverseAndStart, link.ReverseAndPause, "", "")
	case link.MirrorPaused:
		verb = pick(d.rand, link.Resume, link.Promote, "", "")
	default:
		verb = pick(d.rand, link.Failover, "", "")
	}
	if m, _ := d.w.Cluster(id).FindMirror(ctx, d.name); verb == "" && m.Copy.Loss != "" {
		d.acceptLoss(id)
	}
	// These are races with two right results: a fence and the failure of the mirror topic; a cut and the cleaner.
	reverses := verb == link.ReverseAndStart || verb == link.ReverseAndPause
	if verb == "" || d.elected && reverses || d.endedTransaction && verb == link.TruncateAndRestore {
		return
	}

	_, simulated := d.w.Cluster(id).AlterMirror(ctx, d.link, d.name, verb, nil)
	d.note("%s on %s: %v", verb, id, simulated)
	_, err := d.topics[id].server.cluster.AlterMirror(ctx, d.link, d.name, verb, nil)
	if comparableText(fmt.Sprint(err)) != comparableText(fmt.Sprint(simulated)) {
		d.errorf("%s on %s: %v under Run, and %v in the simulator", verb, id, err, simulated)
	}
}

func (d *duel) acceptLoss(id string) {
	ctx, topic := d.t.Context(), d.topics[id]
	topic.Lock()
	topic.accepted = true
	topic.Unlock()

	simulated := d.w.World.AcceptLoss(ctx, id, d.name)
	d.note("%s accepts the loss: %v", id, simulated)
	m, err := topic.server.cluster.FindMirror(ctx, d.name)
	must(d.t, err)
	if _, err = topic.server.cluster.AcceptLoss(ctx, d.link, d.name, m.Revision); fmt.Sprint(err) != fmt.Sprint(simulated) {
		d.errorf("%s accepts the loss: %v under Run, and %v in the simulator", id, err, simulated)
	}
}

// wakeRun tells Run to look for records.
func (d *duel) wakeRun() {
	for _, t := range d.topics {
		t.Lock()
		wake := t.wake
		t.Unlock()
		if wake != nil {
			wake()
		}
	}
}

func (d *duel) clean() {
	for _, t := range d.topics {
		if t.other.isAboutToLose() && d.drainsLess(t.other) {
			d.hasParted = true
		}
		must(d.t, t.clean(d.t.Context(), d.ownRetention))
	}
}

// isAboutToLose reports whether the other topic has an expired record beyond the end of this one.
func (t *realTopic) isAboutToLose() bool {
	defer t.lock()()
	for p := range min(len(t.logs), len(t.other.logs)) {
		if t.other.logs[p].since(time.Now().Add(-t.other.retention)) > t.logs[p].end() {
			return true
		}
	}
	return false
}

// outcome is what the two systems must agree on for a topic.
type outcome struct {
	Status       link.MirrorStatus
	Error        link.MirrorError
	Reasons      string
	Lags         []link.MirrorLag
	First, Stops []int64
	Logs         []clustertest.Log
}

var timesAndEpochs = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]+Z|epoch \d+`)

// comparableText hides since when a topic has been behind, which differs by a step, and the epochs, which each system
// numbers in its own way.
func comparableText(text string) string { return timesAndEpochs.ReplaceAllString(text, "_") }

func (d *duel) show(c *store.Cluster, logs []clustertest.Log) outcome {
	m, err := c.FindMirror(d.t.Context(), d.name)
	if errors.Is(err, store.ErrMirrorNotFound) {
		return outcome{Logs: logs}
	}
	must(d.t, err)
	data, err := read[link.MirrorData](d.t.Context(), c, store.Call{
		Operation: link.OpGetMirror, Link: d.link, Topic: d.name, Query: map[string][]string{"include_state_transition_errors": {"true"}},
	})
	must(d.t, err)

	s := outcome{Status: m.Status, Error: m.State.Error, First: m.Copy.FirstOffsets, Stops: m.State.StopOffsets, Logs: logs}
	if m.Copy.HadRecords { // retention can move a start in the step in which a reversal ends, before or after that
		s.First = nil
	}
	for _, e := range data.TransitionErrors {
		s.Reasons += fmt.Sprintln(e.ErrorCode, comparableText(e.ErrorMessage))
	}
	if !m.Writable() && m.State.Verb != fsm.FailingOver { // the last lags of the simulator are newer
		s.Lags = append(s.Lags, data.MirrorLags...)
	}
	d.reach(fmt.Sprint(m.Status, ": ", m.State.Error, m.Reason.ErrorMessage))
	d.reach("loss: " + string(m.Copy.LossKind()))
	return s
}

func (d *duel) compare() {
	var differences []string
	for _, id := range []string{"east", "west"} {
		s := d.topics[id]
		var logs []clustertest.Log
		s.Lock()
		for _, l := range s.logs {
			logs = append(logs, l.asSimulated())
		}
		s.Unlock()

		ofRun, ofSimulator := d.show(s.server.cluster, logs), d.show(d.w.Cluster(id), d.w.Logs(id, d.name))
		if d.drainsLess(s) {
			ofRun.Logs, ofRun.Lags = ofSimulator.Logs, ofSimulator.Lags
		}

		run, simulated := reflect.ValueOf(ofRun), reflect.ValueOf(ofSimulator)
		for i := range run.NumField() {
			if got, want := fmt.Sprintf("%v", simulated.Field(i)), fmt.Sprintf("%v", run.Field(i)); got != want {
				differences = append(differences, fmt.Sprintf("%s of %s, which is %v under Run:\nsimulator: %s\nRun:       %s", run.Type().Field(i).Name, id, run.Field(0), got, want))
			}
		}
	}
	if len(differences) > 0 {
		d.errorf("%s", strings.Join(differences, "\n"))
	}
}

// changed follows the store of a server.
func (d *duel) changed(s *realTopic, e *store.WatchEvent) {
	defer s.lock()()
	if m := e.NewMirror; m != nil && (fsm.Fetching(m.State.Status) || m.State.Status == link.MirrorPendingRestore) {
		s.epoch = 0
	}
	if endsWithoutLoss(e) {
		d.reach(map[bool]string{true: "promoted", false: "reversed"}[e.OldMirror.State.Verb == fsm.Promoting])
		if err := d.checkPromoted(s, e.OldMirror); err != nil {
			d.errorf("Run has ended the mirroring of %s as if without a loss, but %v", s.id, err)
		}
		s.abortTransactions() // those of which the source has removed all records
	}

	switch m := e.NewMirror; {
	case m == nil:
	case m.Writable():
		s.skipped, s.accepted, s.begun = map[int]int64{}, false, map[int]bool{}
	case m.State.Status == link.MirrorPendingRestore && m.State.StopOffsets[0] == s.other.logs[0].start && s.other.logs[0].end() > m.State.StopOffsets[0]:
		d.reach("restored by a new copy")
	case m.State.Status == link.MirrorPendingRestore && m.State.StopOffsets[0] > s.logs[0].start:
		d.reach("restored by a cut")
	}
}

// checkPromoted compares the records of a topic with those of its source. It uses none of the library's decisions.
func (d *duel) checkPromoted(s *realTopic, m *store.Mirror) error {
	switch {
	case s.accepted && m.State.Verb == fsm.Promoting:
		return nil
	case len(s.logs) != len(s.other.logs):
		return fmt.Errorf("it has %d of %d partitions", len(s.logs), len(s.other.logs))
	}

	for p := range s.logs {
		own, source := &s.logs[p], &s.other.logs[p]
		from := max(own.start, source.start)
		open, _ := own.open()
		switch {
		case own.start < s.skipped[p]:
			return fmt.Errorf("partition %d begins at %d, and has a hole before %d", p, own.start, s.skipped[p])
		case own.end() != source.end():
			return fmt.Errorf("partition %d ends at %d, and its source at %d", p, own.end(), source.end())
		case own.start > source.start && d.spec == "earliest" && !d.ownRetention, own.start < source.start && !d.ownRetention && !m.Copy.HadRecords:
			return fmt.Errorf("partition %d begins at %d, and its source at %d", p, own.start, source.start)
		case len(open) > 0 && own.start >= source.start:
			return fmt.Errorf("partition %d has the open transactions %v", p, open)
		case !d.compacted && !slices.Equal(own.from(from), source.from(from)):
			return fmt.Errorf("partition %d has %v, and its source %v", p, own.from(from), source.from(from))
		case !d.cleanedByLost && !maps.Equal(own.table(from), source.table(from)):
			return fmt.Errorf("partition %d has the keys %v, and its source %v", p, own.table(from), source.table(from))
		}
	}
	return nil
}
