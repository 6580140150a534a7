package progress

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// TestLateCalls lets calls of the log and the tasks ignore their context, and do their work up to two minutes after a verb
// or the end of Run was requested. Beside the checks of a [pair]:
//
//   - A consumer always finds its last commit on the cluster that it reads, also after a promotion or a reversal. After a
//     failover, it finds no later one.
//   - No change of a log or of offsets is under way when Run has returned.
//   - Once the calls have returned, every verb ends, and health is green.
func TestLateCalls(t *testing.T) {
	outcomes := append([]string{"promoted", "reversed", "failed-over", runHasWaited}, lateNames...)
	playHistories(t, 15, func(t *testing.T, seed uint64, events *eventCounts) { newLateCalls(t, seed, events).play() }, outcomes...)
}

const (
	runHasWaited = "Run has waited for a change"
	lateRecovery = 2 * time.Minute

	inWriteTask     = "a commit inside WriteTask"
	beforeWriteTask = "a commit before WriteTask"
)

// lateNames has the calls that can be late. The first four change something. The single words are methods of the log.
var lateNames = []string{inWriteTask, beforeWriteTask, "Append", "LowerOffsets", "Describe", "Read", "State", "a read of offsets"}

// lateness delays one kind of call on both clusters, if it begins before a time.
type lateness struct {
	name  string
	until time.Time
	delay time.Duration
}

// consumer reads partition 0 of a topic on the cluster that is writable. The topic's lock guards it.
type consumer struct {
	on   *chainServer
	last host.GroupOffset
	// awaits is the verb that will make the other cluster writable, or "".
	awaits link.Verb
	isIdle bool
}

// lateCalls is one history of [TestLateCalls].
type lateCalls struct {
	*pair
	consumers map[*pairTopic]*consumer
	lateness  atomic.Pointer[lateness]
	// changes counts by cluster the late calls that will still change something.
	changes map[*chainServer]*atomic.Int32
}

func newLateCalls(t *testing.T, seed uint64, events *eventCounts) *lateCalls {
	d := dice{rand.New(rand.NewPCG(seed, 54))}
	l := &lateCalls{pair: newPair(t, d, events, d.upTo(6)), consumers: map[*pairTopic]*consumer{}, changes: map[*chainServer]*atomic.Int32{}}
	l.lateness.Store(&lateness{})
	for _, topic := range l.topics {
		l.consumers[topic] = &consumer{on: l.a}
	}

	roundTrip := oneOf[time.Duration](d, 2, 70, 300) * time.Millisecond
	for _, s := range l.servers() {
		l.changes[s] = &atomic.Int32{}
		s.roundTrip, s.offsets = roundTrip, l.offsetsOf(s)
		s.log = fakeplane.Stored{Logs: s.logs, Before: func(ctx context.Context, method, _ string) error {
			if p := s.process.Load(); p != nil && ctx != p.ctx { // the call of a producer would outlive its process
				l.delay(s, method)
			}
			return nil
		}}
	}
	return l
}

func (l *lateCalls) offsetsOf(s *chainServer) host.OffsetAdmin {
	return fakeplane.Admin{
		ReadLogs: func(_ context.Context, remote *store.Link, read func(*fakeplane.Logs)) error {
			logs := s.logs
			if remote != nil {
				logs = s.other(remote).logs
			}
			logs.Lock()
			read(logs)
			logs.Unlock()
			l.delay(s, "a read of offsets") // the answer is old by then
			return nil
		},
		EditTopic: func(ctx context.Context, _, topic string, edit func(*fakeplane.Topic)) error {
			l.delay(s, beforeWriteTask)
			return s.process.Load().WriteTask(ctx, topic, func() error {
				l.delay(s, inWriteTask)
				return s.edit(topic, edit)()
			})
		},
	}
}

func (l *lateCalls) delay(s *chainServer, name string) {
	late := l.lateness.Load()
	if late.name != name || !time.Now().Before(late.until) {
		return
	}

	l.events.count(name)
	if slices.Index(lateNames, name) < 4 {
		l.changes[s].Add(1)
		defer l.changes[s].Add(-1)
	}
	_ = sleep.For(l.ctx, late.delay) // it fails only at the end of the history
}

func (l *lateCalls) play() {
	l.start("consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", oneOf(l.dice, "5000", "30000"),
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
	for _, topic := range l.topics {
		l.users.Go(func() {
			for sleep.For(l.ctx, 700*time.Millisecond) == nil {
				l.check(topic, l.consume(topic))
			}
		})
	}

	for range l.dice.upTo(3) {
		l.pass(20 * time.Second)
		l.playRound()
	}
}

// playRound requests verbs, and perhaps a restart, while calls are late.
func (l *lateCalls) playRound() {
	d := l.dice
	verbs := map[*pairTopic]link.Verb{}
	for _, topic := range l.topics {
		topic.mu.Lock()
		if !topic.isPromoted {
			verbs[topic] = oneOf(d, "", link.Promote, link.Failover, link.ReverseAndStart, link.ReverseAndStart)
			topic.isClosed = verbs[topic] == link.Failover // so that it loses no record
		}
		l.consumers[topic].isIdle = !d.oneIn(3) // its verb then only renews the offset
		topic.mu.Unlock()
	}
	l.pass(35*time.Second + d.below(30*time.Second))

	late := &lateness{
		name:  oneOf(d, oneOf(d, lateNames, lateNames, lateNames[:1])...),
		until: time.Now().Add(3*time.Second + d.below(12*time.Second)),
		delay: d.below(oneOf(d, 10*time.Second, 30*time.Second, 2*time.Minute)),
	}
	l.note(nil, "for %v, %s is %v late", time.Until(late.until), late.name, late.delay)
	l.lateness.Store(late)
	time.Sleep(d.below(2 * time.Second))
	for _, topic := range l.topics {
		if verb := verbs[topic]; verb != "" {
			l.later(0, func() { l.move(topic, verb) })
		}
	}
	if d.oneIn(3) {
		time.Sleep(d.below(10 * time.Second))
		l.restart(oneOf(d, l.servers()...))
	}

	l.pass(time.Until(late.until) + late.delay + time.Second)
	for began := time.Now(); l.unsettled() != nil; l.tick() {
		if time.Since(began) > lateRecovery {
			l.check(nil, l.unsettled())
		}
	}
	l.pass(2 * time.Second) // the consumers look once more
}

func (l *lateCalls) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		l.tick()
	}
}

// move requests a verb, and tells the topic's consumer.
func (l *lateCalls) move(topic *pairTopic, verb link.Verb) {
	await := func(verb link.Verb) {
		topic.mu.Lock()
		defer topic.mu.Unlock()
		l.consumers[topic].awaits = verb
	}

	await(verb)
	if err := l.request(topic, verb); verb != link.ReverseAndStart {
		l.check(topic, err)
	} else if err != nil { // its request needs both logs
		await("")
	}
}

func (l *lateCalls) restart(s *chainServer) {
	l.note(nil, "%s restarts", s.id)
	if l.changes[s].Load() > 0 {
		l.events.count(runHasWaited)
	}
	s.process.Load().stop()
	if n := l.changes[s].Load(); n > 0 {
		l.check(nil, fmt.Errorf("the Run of %s has returned while %d changes are under way", s.id, n))
	}
	s.start()
}

// unsettled returns an error while a verb has not ended, or a cluster is not healthy.
func (l *lateCalls) unsettled() error {
	for _, topic := range l.topics {
		topic.mu.Lock()
		waits := l.consumers[topic].awaits != "" || topic.verb != ""
		topic.mu.Unlock()
		if waits {
			return fmt.Errorf("the verb of %s has not ended: %s", topic.name, l.describe(topic))
		}
	}
	return errors.Join(l.a.health(), l.b.health())
}

// consume is one step of a topic's consumer: it follows a verb that has ended, checks its offset, and commits another.
func (l *lateCalls) consume(topic *pairTopic) error {
	topic.mu.Lock()
	defer topic.mu.Unlock()

	c, movedBy := l.consumers[topic], link.Verb("")
	other := l.servers()[1-slices.Index(l.servers(), c.on)]
	if c.awaits != "" && l.isWritable(other, topic) {
		c.on, movedBy, c.awaits, c.isIdle = other, c.awaits, "", false
	}
	if !l.isWritable(c.on, topic) {
		return nil
	}

	return c.on.logs.With(topic.name, func(t *fakeplane.Topic) error {
		found := t.Offsets[fakeplane.GroupPartition{Group: "g"}]
		if found != c.last && (movedBy != link.Failover || found.Offset > c.last.Offset) {
			return fmt.Errorf("the consumer has committed %d (%s), but finds %d (%s) on %s", c.last.Offset, c.last.Metadata, found.Offset, found.Metadata, c.on.id)
		}
		if !c.isIdle && (c.awaits == "" || c.awaits == link.ReverseAndStart) { // only a reversal fences its source
			c.last = host.GroupOffset{Group: "g", Topic: topic.name, Offset: t.Partitions[0].End, Metadata: time.Now().Format("at 04:05.000")}
			t.Commit(c.last)
		}
		return nil
	})
}

func (l *lateCalls) isWritable(s *chainServer, topic *pairTopic) bool {
	m, err := s.cluster().FindMirror(l.ctx, topic.name)
	if errors.Is(err, store.ErrMirrorNotFound) {
		return true
	}
	l.check(topic, err)
	return err == nil && m.Writable()
}
