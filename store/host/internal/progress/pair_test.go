package progress

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

const pairLink = "ab"

// pair is one history of two clusters, for [TestRepairs], [TestHangs] and [TestLateCalls]. At first, b mirrors the topics of a.
// Producers try both clusters all the time. No topic may fail or show a loss, and one that is promoted or reversed must have
// each acknowledged record.
type pair struct {
	t      *testing.T
	ctx    context.Context // it also ends with the first failure
	cancel context.CancelFunc
	dice   dice // only for the goroutine of the test
	events *eventCounts
	users  sync.WaitGroup

	a, b   *chainServer
	topics []*pairTopic

	mu    sync.Mutex
	story []string
}

// pairTopic is a topic on both clusters.
type pairTopic struct {
	name string
	// period is the time from one record to the next.
	period time.Duration

	// mu guards the rest. It is locked before the logs, and no virtual time passes meanwhile.
	mu             sync.Mutex
	source, mirror *chainServer
	// ledger has the acknowledged records by partition and offset.
	ledger [][]fakeplane.Record
	// verb is the verb that was accepted at requestedAt, until it has ended on both clusters.
	verb        link.Verb
	requestedAt time.Time
	// isClosed is set once its producers have stopped for a promotion or a failover, and isPromoted after either.
	isClosed, isPromoted bool
	// isDrained is set from the success of a Drain until the next one begins, or the roles have changed.
	isDrained bool
}

func newPair(t *testing.T, d dice, events *eventCounts, topics int) *pair {
	all := map[string]*chainServer{}
	p := &pair{t: t, dice: d, events: events, a: newChainServer(t, "a", all), b: newChainServer(t, "b", all)}
	p.ctx, p.cancel = context.WithCancel(t.Context())
	for n := range topics {
		period := oneOf(d, time.Second, 3*time.Second, 17*time.Second) + d.below(time.Second)
		p.topics = append(p.topics, &pairTopic{name: topicName(n), period: period, source: p.a, mirror: p.b, ledger: make([][]fakeplane.Record, d.upTo(3))})
	}
	return p
}

// below returns a time to the nanosecond, so that it can fall between any two steps of a host.
func (d dice) below(limit time.Duration) time.Duration {
	return time.Duration(d.Int64N(int64(limit)))
}

func (p *pair) servers() []*chainServer { return []*chainServer{p.a, p.b} }

// start starts the servers, the mirroring and the producers.
func (p *pair) start(linkConfigs ...string) {
	p.note(nil, "%d topics, a round trip of %v, and the configs %q", len(p.topics), p.a.roundTrip, linkConfigs)
	for _, s := range p.servers() {
		s.start()
	}
	p.t.Cleanup(func() {
		p.users.Wait()
		for _, s := range p.servers() {
			s.process.Load().stop()
		}
	})

	for i, s := range p.servers() {
		configs := append([]string{"link.mode", "BIDIRECTIONAL", "bootstrap.servers", p.servers()[1-i].id + ":9092"}, linkConfigs...)
		_, err := s.cluster().CreateLink(p.ctx, pairLink, link.NewCreateRequest(configs...), nil)
		p.check(nil, err)
	}
	for _, topic := range p.topics {
		p.a.write(topic.name, func(*fakeplane.Topic) { p.a.logs.Create(topic.name, len(topic.ledger)) })
		_, err := p.b.cluster().CreateMirror(p.ctx, pairLink, &link.CreateMirrorRequest{SourceTopicName: topic.name}, nil)
		p.check(topic, err)
		for _, s := range p.servers() {
			p.users.Go(func() { p.produce(s, topic) })
		}
	}
}

// note adds a line to the story. topic may be nil.
func (p *pair) note(topic *pairTopic, format string, args ...any) {
	if topic != nil {
		format = topic.name + ": " + format
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.story = append(p.story, time.Now().Format("04:05.000 ")+fmt.Sprintf(format, args...))
}

// check ends the history if err is not nil. Any goroutine may call it.
func (p *pair) check(topic *pairTopic, err error) {
	if err == nil || p.ctx.Err() != nil {
		return
	}
	p.cancel()
	p.note(topic, "%v", err)

	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.story) - 1
	p.t.Errorf("%s\nafter:\n%s", p.story[last], strings.Join(p.story[:last], "\n"))
}

// later calls a function after a time, unless the history has ended by then.
func (p *pair) later(d time.Duration, do func()) {
	p.users.Go(func() {
		if sleep.For(p.ctx, d) == nil {
			do()
		}
	})
}

// produce is the producer of a topic on one cluster.
func (p *pair) produce(s *chainServer, topic *pairTopic) {
	for n := 0; sleep.For(p.ctx, topic.period) == nil; n++ {
		process := s.process.Load()
		err := process.WriteShared(process.ctx, topic.name, func() error {
			if err := process.ctx.Err(); err != nil {
				return err
			}
			return topic.appendOn(s, n)
		})
		if !errors.Is(err, host.ErrReadOnly) && process.ctx.Err() == nil {
			p.check(topic, err)
		}
	}
}

// appendOn appends the nth record of a producer, which must follow the last acknowledged one of either cluster.
func (topic *pairTopic) appendOn(s *chainServer, n int) error {
	topic.mu.Lock()
	defer topic.mu.Unlock()
	if topic.isClosed {
		return nil
	}

	return s.logs.With(topic.name, func(t *fakeplane.Topic) error {
		i := n % len(topic.ledger)
		if i >= len(t.Partitions) || t.Partitions[i].End != int64(len(topic.ledger[i])) {
			return fmt.Errorf("%s admits a producer at the ends %v, but partition %d has acknowledged %d records", s.id, t.Ends(), i, len(topic.ledger[i]))
		}
		to := &t.Partitions[i]
		s.logs.Append(to, fakeplane.Record{Value: fmt.Sprintf("%s/%0100d", s.id, n)})
		topic.ledger[i] = append(topic.ledger[i], to.Records[len(to.Records)-1])
		return nil
	})
}

func (topic *pairTopic) roles() (source, mirror *chainServer) {
	topic.mu.Lock()
	defer topic.mu.Unlock()
	return topic.source, topic.mirror
}

// request asks for a promotion, a reversal or a failover.
func (p *pair) request(topic *pairTopic, verb link.Verb) error {
	_, mirror := topic.roles()
	topic.mu.Lock()
	topic.isClosed = verb == link.Promote || verb == link.Failover
	topic.mu.Unlock()

	_, err := mirror.cluster().AlterMirror(p.ctx, pairLink, topic.name, verb, nil)
	p.note(topic, "%s on %s: %v", verb, mirror.id, err)
	if err != nil {
		return err
	}

	topic.mu.Lock()
	defer topic.mu.Unlock()
	topic.verb, topic.requestedAt = verb, time.Now()
	return nil
}

// tick lets a second pass, and then observes all topics. It ends the test after a failure.
func (p *pair) tick() {
	time.Sleep(time.Second)
	for _, topic := range p.topics {
		p.check(topic, p.observe(topic))
	}
	if p.ctx.Err() != nil {
		p.t.FailNow()
	}
}

// observe checks the mirror topic, and notes the end of its verb.
func (p *pair) observe(topic *pairTopic) error {
	topic.mu.Lock()
	defer topic.mu.Unlock()

	m, err := topic.mirror.cluster().FindMirror(p.ctx, topic.name)
	switch {
	case err != nil:
		return err
	case m.State.Status == link.MirrorFailed || m.Copy.Loss != "":
		return errors.New(p.describe(topic))
	case !isStopped(&m) || topic.verb == "":
		return nil
	}

	if m.State.Cause == fsm.Reversed {
		if other, err := topic.source.cluster().FindMirror(p.ctx, topic.name); err != nil || other.State.Status == link.MirrorPendingMirror {
			return err
		}
	}
	if err := topic.checkRecords(); err != nil {
		return fmt.Errorf("it was %s on %s, but %w", m.State.Cause, topic.mirror.id, err)
	}

	p.note(topic, "it is %s", m.State.Cause)
	p.events.count(m.State.Cause.String())
	topic.verb, topic.isPromoted = "", m.State.Cause != fsm.Reversed
	if !topic.isPromoted {
		topic.source, topic.mirror, topic.isDrained = topic.mirror, topic.source, false
	}
	return nil
}

// checkRecords requires that the mirror topic has each acknowledged record from the start of its source on. It needs the lock.
func (topic *pairTopic) checkRecords() error {
	own, source := topic.mirror.logs.Snapshot(topic.name).Partitions, topic.source.logs.Snapshot(topic.name).Partitions
	if len(own) != len(topic.ledger) {
		return fmt.Errorf("it has %d of %d partitions", len(own), len(topic.ledger))
	}
	for n := range source {
		start := source[n].Start
		if got, want := own[n].Between(start, own[n].End), topic.ledger[n][start:]; !slices.Equal(got, want) {
			return fmt.Errorf("the %d records of partition %d are not the %d acknowledged ones", len(got), n, len(want))
		}
	}
	return nil
}

// describe returns what the stores say about a topic.
func (p *pair) describe(topic *pairTopic) string {
	var texts []string
	for _, s := range p.servers() {
		switch m, err := s.cluster().FindMirror(p.ctx, topic.name); {
		case err == nil:
			texts = append(texts, fmt.Sprintf("on %s it is %s (error: %s; loss: %s; reason: %s)", s.id, m.Status, m.State.Error, m.Copy.Loss, m.Reason.ErrorMessage))
		case !errors.Is(err, store.ErrMirrorNotFound):
			texts = append(texts, err.Error())
		}
	}
	return strings.Join(texts, ", and ")
}

// alarms returns the failures in the health of a server by their topic, which is empty for those of a link.
func (s *chainServer) alarms() map[string]error {
	byTopic := map[string]error{}
	for _, f := range s.process.Load().host.Monitor().Status().Failures {
		byTopic[f.Topic] = fmt.Errorf("%s on %s: %w", f.What, s.id, f.Err)
	}
	return byTopic
}
