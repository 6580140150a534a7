package progress

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// TestLosses judges the checks for losses by the records, in both directions. Topics of a are mirrored to b, and from there
// to c, through pauses of up to days, outages, crashes, purges, repairs, missing replicas and changes of configs.
//
//   - No harm: a topic that is promoted or reversed has each record that its source had acknowledged at the request and still
//     has, no hole, and no deleted key. Only the last two can be accepted.
//   - No false alarm: no topic fails, a proved loss has its hole, and a suspected one has had a long fault or a repair. Once
//     the faults have ended, a topic without such a loss is healthy and its verb ends, and one acceptance ends each loss.
func TestLosses(t *testing.T) {
	playHistories(t, 5, func(t *testing.T, seed uint64, events *eventCounts) { newRelay(t, seed, events).play() },
		"promoted", "reversed", "promoted after a passed loss", "promoted after an acceptance", "accepted: Lost", "accepted: Suspected",
		"rejected: Lost", "rejected: Suspected", "a hole was prevented", "a deleted key was prevented", "waited for replicas")
}

const (
	chainTick = 5 * time.Second
	// The two values of delete.retention.ms: faults outlast the first while the hosts run, and the second while they don't.
	shortTombstones, longTombstones = 90 * time.Second, 24 * time.Hour
)

// relay is one history of a chain of two links.
type relay struct {
	t      *testing.T
	rand   *rand.Rand
	events *eventCounts
	story  []string

	a, b, c *chainServer
	topics  []*chainTopic
	written int
	// lacksReplicas is set while a acknowledges records beyond the high watermark.
	lacksReplicas bool
	// crashed is the server that is down after a crash, or nil.
	crashed *chainServer
	// isCalm is set when producers, retention and cleaners have stopped for good.
	isCalm bool
	// longestFault is the longest time for which a topic may have been behind.
	longestFault time.Duration
}

// chainTopic is a topic of a, with its mirror topics on b and c.
type chainTopic struct {
	name string
	// keeps is how many offsets of a partition a retains, or -1 for all. 0 is the purge of Kafka Streams.
	keeps int64
	// shortestTombstones is the least delete.retention.ms that it has had.
	shortestTombstones time.Duration
	wasCompacted       bool
	// wasCompactedUnseen is set if compaction was switched on during a fault. After a restart, a host can't tell when.
	wasCompactedUnseen bool
	// hadLossOnB is set once b has stored a proved or suspected loss. Its retention can end that between two observations.
	hadLossOnB atomic.Bool
	// copiedToB has each [recordPlace] at which b has ever had a record.
	copiedToB sync.Map
	// history has all records by partition, also those beyond the high watermark.
	history [2][]fakeplane.Record
	mirrors [2]*chainMirror
}

type chainMirror struct {
	*chainTopic
	server, source *chainServer
	link           string
	// requested has the records of the source when a verb was accepted. It is nil unless one is under way.
	requested [][]fakeplane.Record
	// last is the mirror topic as it was last seen before it stopped.
	last store.Mirror
	// wasShortenedInCrash is set if delete.retention.ms was lowered while its server was down after a crash. The stored time of
	// its last complete copy can then be a quarter of the earlier value old; see [host.Job.CheckGap]. It is cleared if the topic
	// catches up without a suspicion.
	wasShortenedInCrash bool

	isAccepted, wasRepaired, isDone bool
}

func newRelay(t *testing.T, seed uint64, events *eventCounts) *relay {
	all := map[string]*chainServer{}
	ch := &relay{t: t, rand: rand.New(rand.NewPCG(seed, 41)), events: events}
	ch.a, ch.b, ch.c = newChainServer(t, "a", all), newChainServer(t, "b", all), newChainServer(t, "c", all)
	topics := map[string]*chainTopic{}
	for i := range 6 {
		topic := &chainTopic{name: fmt.Sprint("t", i)}
		topic.mirrors = [2]*chainMirror{{chainTopic: topic, server: ch.b, source: ch.a, link: "ab"}, {chainTopic: topic, server: ch.c, source: ch.b, link: "bc"}}
		ch.topics, topics[topic.name] = append(ch.topics, topic), topic
	}
	ch.b.log = notingLog{fakeplane.Stored{Logs: ch.b.logs}, topics}
	ch.b.onStored = func(m *store.Mirror) {
		if m.Copy.Loss != "" {
			topics[m.Topic].hadLossOnB.Store(true)
		}
	}
	for _, s := range ch.servers() {
		s.start()
	}
	t.Cleanup(ch.stopAll)

	for _, half := range [][3]string{{"a", "ab", "b"}, {"b", "ab", "a"}, {"b", "bc", "c"}, {"c", "bc", "b"}} {
		request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", half[2]+":9092")
		_, err := all[half[0]].cluster().CreateLink(t.Context(), half[1], request, nil)
		ch.must(err)
	}
	for _, topic := range ch.topics {
		ch.a.write(topic.name, func(*fakeplane.Topic) { ch.a.logs.Create(topic.name, 2) })
		ch.changeConfigs(topic)
	}

	for hop := range 2 {
		ch.pass(2 * chainTick)
		for _, topic := range ch.topics {
			request := &link.CreateMirrorRequest{SourceTopicName: topic.name}
			if ch.rand.IntN(3) == 0 {
				request.Configs = []link.Config{link.NewConfig("retention.ms", "-1")}
			}
			m := topic.mirrors[hop]
			_, err := m.server.cluster().CreateMirror(t.Context(), m.link, request, nil)
			ch.must(err)
		}
	}
	ch.pass(4 * chainTick)
	return ch
}

func (ch *relay) servers() []*chainServer { return []*chainServer{ch.a, ch.b, ch.c} }

func (ch *relay) stopAll() {
	for _, s := range ch.servers() {
		s.process.Load().stop()
	}
}

func (ch *relay) mirrors() (all []*chainMirror) {
	for _, topic := range ch.topics {
		all = append(all, topic.mirrors[:]...)
	}
	return slices.DeleteFunc(all, func(m *chainMirror) bool { return m.isDone })
}

func (ch *relay) note(format string, args ...any) {
	ch.story = append(ch.story, time.Now().Format("2 15:04:05 ")+fmt.Sprintf(format, args...))
}

func (ch *relay) failf(format string, args ...any) {
	ch.t.Helper()
	ch.t.Fatalf("%s, at %s after:\n%s", fmt.Sprintf(format, args...), time.Now().Format("2 15:04:05"), strings.Join(ch.story, "\n"))
}

func (ch *relay) must(err error) {
	ch.t.Helper()
	if err != nil {
		ch.failf("%v", err)
	}
}

func pickOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func (m *chainMirror) String() string { return m.name + " on " + m.server.id }

// sourceHadLoss reports whether the topic may have copied the loss of another mirror topic.
func (m *chainMirror) sourceHadLoss() bool { return m == m.mirrors[1] && m.hadLossOnB.Load() }

// changeConfigs draws the retention and the compaction of a topic of a. Between two calls, the hosts must be able to read
// them: what they can't have seen is a documented limit.
func (ch *relay) changeConfigs(topic *chainTopic) {
	policy, tombstones := pickOf(ch.rand, "delete", "delete", "compact", "compact,delete"), pickOf(ch.rand, shortTombstones, longTombstones)
	topic.keeps = pickOf[int64](ch.rand, -1, 0, 6, 40)
	if policy == "compact" {
		topic.keeps = -1
	}
	topic.wasCompacted = topic.wasCompacted || policy != "delete"
	topic.shortestTombstones = min(tombstones, cmp.Or(topic.shortestTombstones, tombstones))

	ch.note("%s gets cleanup.policy=%s, delete.retention.ms=%v, and keeps %d", topic.name, policy, tombstones, topic.keeps)
	ch.must(ch.a.edit(topic.name, func(t *fakeplane.Topic) {
		t.Configs["cleanup.policy"], t.Configs["delete.retention.ms"] = policy, strconv.FormatInt(tombstones.Milliseconds(), 10)
	})())
}

// pass lets producers, retention and cleaners work for a time, and checks each verb that ends meanwhile.
func (ch *relay) pass(d time.Duration) {
	for until := time.Now().Add(d); time.Now().Before(until); {
		for _, topic := range ch.topics {
			if !ch.isCalm {
				ch.produce(topic)
				ch.clean(topic)
			}
		}
		time.Sleep(chainTick)
		ch.observe()
	}
}

// produce writes keys and tombstones. Producers stop when a verb is requested on b.
func (ch *relay) produce(topic *chainTopic) {
	if m := topic.mirrors[0]; m.requested != nil || m.isDone {
		return
	}
	ch.a.write(topic.name, func(t *fakeplane.Topic) {
		for range ch.rand.IntN(4) {
			ch.written++
			n := ch.rand.IntN(2)
			r := fakeplane.Record{Key: fmt.Sprint("k", ch.rand.IntN(12)), Value: fmt.Sprint(ch.written), Tombstone: ch.rand.IntN(4) == 0, Offset: int64(len(topic.history[n]))}
			topic.history[n] = append(topic.history[n], r)
			if n == 0 && ch.lacksReplicas {
				ch.a.unreplicated[t.Name] = append(ch.a.unreplicated[t.Name], r)
			} else {
				ch.a.logs.Append(&t.Partitions[n], r)
			}
		}
	})
}

func (ch *relay) clean(topic *chainTopic) {
	if topic.keeps >= 0 && ch.rand.IntN(4) == 0 {
		ch.a.expire(topic.name, func(_ int, p *fakeplane.Partition) int64 { return p.End - topic.keeps })
	}
	for _, m := range topic.mirrors {
		if m.last.Topic != "" && !m.isDone && ch.rand.IntN(60) == 0 { // its own retention is longer than its source's
			source := m.source.logs.Snapshot(topic.name).Partitions
			m.server.expire(topic.name, func(n int, _ *fakeplane.Partition) int64 { return source[n].Start })
		}
	}
	for _, s := range ch.servers() {
		if ch.rand.IntN(3) == 0 {
			s.beginCompaction(topic.name)
		}
	}
}

// chainFaults begin a fault of the source of a link, or of its destination, and return its end.
var chainFaults = []struct {
	name  string
	begin func(ch *relay, source, destination *chainServer, linkName string) (end func())
}{
	{"a pause of the topics", func(ch *relay, _, destination *chainServer, _ string) func() {
		alterAll := func(verb link.Verb) {
			for _, m := range ch.mirrors() {
				if m.server == destination && m.requested == nil {
					_, err := destination.cluster().AlterMirror(ch.t.Context(), m.link, m.name, verb, nil)
					ch.must(err)
				}
			}
		}
		alterAll(link.Pause)
		return func() { alterAll(link.Resume) }
	}},
	{"a pause of the link", func(ch *relay, _, destination *chainServer, linkName string) func() {
		pause := func(value string) {
			_, err := destination.cluster().AlterLinkConfigs(ch.t.Context(), linkName, link.NewAlterConfigsRequest(link.SetConfig("cluster.link.paused", value)), nil)
			ch.must(err)
		}
		pause("true")
		return func() { pause("false") }
	}},
	{"an outage", func(_ *relay, source, _ *chainServer, _ string) func() { return whileSet(&source.isCutOff) }},
	{"a slow network", func(_ *relay, source, _ *chainServer, _ string) func() { return whileSet(&source.isSlow) }},
	{"a clean stop", func(_ *relay, _, destination *chainServer, _ string) func() {
		destination.process.Load().stop()
		return destination.start
	}},
	{"a crash", func(ch *relay, _, destination *chainServer, _ string) func() {
		destination.crash()
		ch.crashed = destination
		return func() {
			ch.crashed = nil
			destination.start()
		}
	}},
	{"too few replicas", func(ch *relay, _, _ *chainServer, _ string) func() {
		ch.lacksReplicas = true
		return ch.replicate
	}},
}

func whileSet(flag *atomic.Bool) (end func()) {
	flag.Store(true)
	return func() { flag.Store(false) }
}

// replicate raises the high watermarks of a to the ends of its leaders.
func (ch *relay) replicate() {
	ch.lacksReplicas = false
	for _, topic := range ch.topics {
		if m := topic.mirrors[0]; strings.Contains(m.last.Reason.ErrorMessage, "min.insync.replicas") {
			ch.events.count("waited for replicas")
		}
		ch.a.write(topic.name, func(t *fakeplane.Topic) {
			for _, r := range ch.a.unreplicated[t.Name] {
				ch.a.logs.Append(&t.Partitions[0], r)
			}
			delete(ch.a.unreplicated, t.Name)
		})
	}
}

func (ch *relay) play() {
	for range 2 + ch.rand.IntN(4) {
		ch.repairSome()
		switch ch.rand.IntN(8) {
		case 0:
			ch.restartBrokers()
		case 1, 2:
			ch.pauseForDays()
		default:
			ch.playFault()
		}
		ch.pass(8 * chainTick)
		for _, m := range ch.mirrors() {
			m.wasShortenedInCrash = m.wasShortenedInCrash && m.last.Copy.Loss != ""
		}
	}

	ch.note("the faults have ended, and the clients stop")
	ch.isCalm = true
	ch.pass(90 * time.Second) // a probe, and the check of an idle topic with a hole
	ch.checkHealth()
	ch.finish(1)
	ch.finish(0)
}

func (ch *relay) playFault() {
	hop, fault := pickOf(ch.rand, 0, 0, 1), pickOf(ch.rand, chainFaults...)
	lasts := pickOf(ch.rand, 2*chainTick, shortTombstones/3, 2*shortTombstones)
	m := ch.topics[0].mirrors[hop]
	ch.note("%s of %s for %v", fault.name, m.link, lasts)
	if fault.name != "too few replicas" {
		ch.longestFault = max(ch.longestFault, lasts)
	}

	end := fault.begin(ch, m.source, m.server, m.link)
	ch.changeSomeConfigs()
	ch.pass(lasts / 2)
	if m = pickOf(ch.rand, ch.topics...).mirrors[hop]; ch.rand.IntN(2) == 0 {
		ch.request(m, pickOf(ch.rand, link.Promote, link.Promote, link.ReverseAndStart))
	}
	ch.pass(lasts / 2)
	end()
}

// repairSome cuts mirror topics of c, whose source may have removed those records by now. A cut on b would end the chain.
func (ch *relay) repairSome() {
	for _, m := range ch.mirrors() {
		if m.server != ch.c || m.requested != nil || ch.rand.IntN(10) > 0 {
			continue
		}

		m.wasRepaired = true
		ch.must(ch.c.process.Load().Repair(ch.t.Context(), m.name, ch.c.edit(m.name, func(t *fakeplane.Topic) {
			n := ch.rand.IntN(2)
			p := &t.Partitions[n]
			end := p.Start + ch.rand.Int64N(p.End-p.Start+1)
			ch.note("a repair cuts partition %d of %v, from %d to %d, at %d", n, m, p.Start, p.End, end)
			p.Cut(end)
		})))
	}
}

func (ch *relay) changeSomeConfigs() {
	for _, topic := range ch.topics {
		if ch.rand.IntN(6) == 0 && !topic.mirrors[0].isDone {
			before := ch.a.logs.Snapshot(topic.name).Info
			ch.changeConfigs(topic)
			after := ch.a.logs.Snapshot(topic.name).Info

			topic.wasCompactedUnseen = topic.wasCompactedUnseen || !before.Compacted && after.Compacted
			isShortened := before.Compacted && after.Compacted && after.TombstoneRetention < before.TombstoneRetention
			for _, m := range topic.mirrors {
				m.wasShortenedInCrash = m.wasShortenedInCrash || isShortened && m.server == ch.crashed
			}
		}
	}
}

// pauseForDays stops all hosts, because idle ones are not free. The clients of a go on now and then.
func (ch *relay) pauseForDays() {
	lasts := pickOf(ch.rand, longTombstones/2, 3*longTombstones)
	ch.note("the hosts stop for %v", lasts)
	ch.longestFault = max(ch.longestFault, lasts)
	ch.stopAll()
	ch.changeSomeConfigs()
	for range 6 {
		ch.pass(2 * chainTick)
		time.Sleep(lasts / 6)
	}
	for _, s := range ch.servers() {
		s.start()
	}
}

// restartBrokers is routine maintenance of a: connections close, and compacted partitions get new replicas.
func (ch *relay) restartBrokers() {
	ch.note("a rolling restart of a")
	wasHealthy := ch.b.health() == nil
	ch.a.hasNewReplicas.Store(true)
	for range 3 {
		for _, closes := range []bool{true, false, false} {
			ch.a.closesConnections.Store(closes)
			ch.pass(chainTick)
			if err := ch.b.health(); wasHealthy && err != nil && !ch.hasOpenLossOrVerb(ch.b) {
				ch.failf("a rolling restart is an alarm: %v", err)
			}
		}
	}
	ch.a.hasNewReplicas.Store(false)
}

func (ch *relay) hasOpenLossOrVerb(s *chainServer) bool {
	return slices.ContainsFunc(ch.mirrors(), func(m *chainMirror) bool {
		return m.server == s && (ch.stored(m).Copy.Loss != "" || m.requested != nil)
	})
}

func (ch *relay) stored(m *chainMirror) store.Mirror {
	stored, err := m.server.cluster().FindMirror(ch.t.Context(), m.name)
	ch.must(err)
	return stored
}

// request asks for a verb. Unless the faults have ended, the other cluster and the status may reject a reversal.
func (ch *relay) request(m *chainMirror, verb link.Verb) {
	// Only a can be fenced, and its fence would have to wait for replicas.
	if m.isDone || m.requested != nil || verb != link.Promote && (m.source != ch.a || ch.lacksReplicas) {
		return
	}

	records := m.sourceRecords()
	before := ch.stored(m)
	_, err := m.server.cluster().AlterMirror(ch.t.Context(), m.link, m.name, verb, nil)
	ch.note("%s of %v: %v", verb, m, err)
	kind := before.Copy.LossKind()
	switch {
	case err == nil && kind.HoldsUp(verb):
		ch.failf("%s of %v is accepted under a loss: %s", verb, m, kind)
	case err == nil:
		m.requested = records
	case kind.HoldsUp(verb) && errors.Is(err, fsm.ErrRejected):
		ch.events.count("rejected: " + string(kind))
	case ch.isCalm || verb == link.Promote && ch.stored(m).Copy.Loss == "":
		ch.failf("%s of %v is rejected without a loss: %v", verb, m, err)
	}
}

// finish ends the mirror topics of one link. Each may need one acceptance, and no more.
func (ch *relay) finish(hop int) {
	for _, topic := range ch.topics {
		m := topic.mirrors[hop]
		if m.isDone {
			continue
		}

		verb, stored := pickOf(ch.rand, link.Promote, link.ReverseAndStart), ch.stored(m)
		if hop == 1 {
			verb = link.Promote
		}
		if stored.Copy.LossKind().HoldsUp(link.ReverseAndStart) {
			ch.request(m, link.ReverseAndStart)
			verb = link.Promote
		}
		if stored.Copy.Loss != "" {
			ch.request(m, link.Promote)
			ch.accept(m, &stored)
		}
		ch.request(m, verb)
	}

	ch.pass(6 * chainTick)
	for _, topic := range ch.topics {
		if m := topic.mirrors[hop]; !m.isDone {
			ch.failf("%v is held up: it is %s with %+v and the loss %q", m, m.last.Status, m.last.Reason, m.last.Copy.Loss)
		}
	}
}

func (ch *relay) accept(m *chainMirror, seen *store.Mirror) {
	ch.events.count("accepted: " + string(seen.Copy.LossKind()))
	if m.checkNoHole() != nil {
		ch.events.count("a hole was prevented")
	}
	if m.checkNoDeletedKey() != nil {
		ch.events.count("a deleted key was prevented")
	}

	ch.note("the loss of %v is accepted: %s", m, seen.Copy.Loss)
	_, err := m.server.cluster().AcceptLoss(ch.t.Context(), m.link, m.name, seen.Revision)
	ch.must(err)
	m.isAccepted = true
}

func (ch *relay) checkHealth() {
	for _, s := range []*chainServer{ch.b, ch.c} {
		for _, f := range s.process.Load().host.Monitor().Status().Failures {
			stored, err := s.cluster().FindMirror(ch.t.Context(), f.Topic)
			if err != nil || stored.Copy.Loss == "" {
				ch.failf("without a fault or a loss, %s has the failure %+v", s.id, f)
			}
		}
	}
	for _, m := range ch.mirrors() {
		if m.last.Copy.Loss != "" && m.server.health() == nil {
			ch.failf("%v has a loss, but no alarm", m)
		}
		if m.last.Copy.LossKind() == link.LossProved && !m.lacksRemovedOffset() {
			ch.failf("%v has each offset from its start on that its source has removed, but the loss %q", m, m.last.Copy.Loss)
		}
	}
}

// observe checks the losses of all mirror topics, and the records of those that have just stopped.
func (ch *relay) observe() {
	for _, m := range ch.mirrors() {
		stored, err := m.server.cluster().FindMirror(ch.t.Context(), m.name)
		if errors.Is(err, store.ErrMirrorNotFound) && m.last.Topic == "" { // it has yet to be created
			continue
		}
		ch.must(err)

		switch stored.State.Status {
		case link.MirrorFailed:
			ch.failf("%v is FAILED with %s", m, stored.State.Error)
		case link.MirrorStopped:
			ch.checkStopped(m, stored.State.Cause)
			continue
		case link.MirrorActive:
			if m.requested != nil && !stored.Copy.LossKind().HoldsUp(link.ReverseAndStart) && passedOf(&stored) == passedOf(&m.last) {
				ch.failf("the reversal of %v was given up without a loss", m)
			}
			m.requested = nil
		}
		m.last = stored
		if err := m.checkLossIsTrue(ch.longestFault); err != nil {
			ch.failf("%v has the loss %q, but %v", m, stored.Copy.Loss, err)
		}
	}
}

func passedOf(m *store.Mirror) int64 { return cmp.Or(m.Copy.Losses, &store.Losses{}).Passed.Count }

func (ch *relay) checkStopped(m *chainMirror, cause fsm.StopCause) {
	m.isDone = true
	ch.events.count(cause.String())
	if passedOf(&m.last) > 0 {
		ch.events.count(cause.String() + " after a passed loss")
	}

	err := m.checkAcknowledged()
	if m.isAccepted {
		ch.events.count(cause.String() + " after an acceptance")
	} else {
		err = errors.Join(err, m.checkNoHole(), m.checkNoDeletedKey())
	}
	if err != nil {
		ch.failf("%v was %s, but %v", m, cause, err)
	}
}
