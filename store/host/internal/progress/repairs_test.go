package progress

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

const (
	cutWhileCopied   = "a repair without a verb"
	cutDuringVerb    = "a repair during "
	missingLogShown  = "a missing log is shown"
	missingLogInVerb = "a log is missing during a verb"
)

// TestRepairs cuts mirror topics by Copier.Repair at any moment before their last Drain returns, and starts their cluster
// without their logs. Meanwhile they are reversed, up to twice, and promoted. Each verb must end with all acknowledged records.
func TestRepairs(t *testing.T) {
	playHistories(t, 10, func(t *testing.T, seed uint64, events *eventCounts) { newRepairs(t, seed, events).play() },
		"promoted", "reversed", cutWhileCopied, cutDuringVerb+string(link.Promote), cutDuringVerb+string(link.ReverseAndStart),
		missingLogShown, missingLogInVerb)
}

// repairs is one history of [TestRepairs].
type repairs struct {
	*pair
	// drainTime is about how long a Drain lasts.
	drainTime time.Duration
	// inDrains has by topic the repairs that wait for a Drain to begin.
	inDrains map[string]chan repair
}

// repair is a cut that begins after a time, and keeps a part of a partition's records.
type repair struct {
	after, lasts time.Duration
	partition    int
	keeps        float64
}

func newRepairs(t *testing.T, seed uint64, events *eventCounts) *repairs {
	const ms = time.Millisecond
	d := dice{rand.New(rand.NewPCG(seed, 46))}
	roundTrip, logTime := oneOf(d, 2*ms, 70*ms, 300*ms, 1000*ms), oneOf(d, 0, ms, 30*ms)
	r := &repairs{pair: newPair(t, d, events, 2+d.IntN(4)), drainTime: 2*roundTrip + 8*logTime, inDrains: map[string]chan repair{}}
	r.note(nil, "a call of a log lasts %v", logTime)

	for _, topic := range r.topics {
		r.inDrains[topic.name] = make(chan repair, 3)
	}
	for _, s := range r.servers() {
		s.roundTrip, s.onDrain = roundTrip, r.noteDrain
		s.log = fakeplane.Stored{Logs: s.logs, Before: func(ctx context.Context, _, _ string) error { return sleep.For(ctx, logTime) }}
	}
	return r
}

func (r *repairs) play() {
	r.start("replica.fetch.max.bytes", oneOf(r.dice, "500", "1048576"))
	for range r.dice.IntN(3) {
		r.playRound(link.ReverseAndStart)
	}
	r.playRound(link.Promote)

	r.await(20*time.Second, func() error { return errors.Join(r.a.health(), r.b.health()) })
}

// playRound has faults for a time, requests a verb for each topic meanwhile, and waits for their ends.
func (r *repairs) playRound(verb link.Verb) {
	const seconds = 25
	d := r.dice
	_, server := r.topics[0].roles()
	restartAt := d.IntN(2 * seconds) // so half of the rounds have one

	for _, topic := range r.topics {
		for range d.IntN(4) {
			r.begin(topic, r.draw(seconds*time.Second))
		}
		for range d.IntN(4) - len(r.inDrains[topic.name]) {
			r.inDrains[topic.name] <- r.draw(r.drainTime)
		}

		at := oneOf(d, d.below(seconds*time.Second), time.Duration(min(restartAt, seconds))*time.Second-d.below(2*r.drainTime))
		r.later(at, func() {
			for r.request(topic, verb) != nil && sleep.For(r.ctx, 5*time.Second) == nil { // a reversal needs a copied log
			}
		})
	}

	for second := range seconds {
		if second == restartAt {
			r.restartWithoutLogs(server)
		}
		r.tick()
	}
	r.await(2*time.Minute, func() error {
		for _, topic := range r.topics {
			if _, mirror := topic.roles(); mirror == server && !topic.isPromoted {
				return fmt.Errorf("%s of %s has not ended: %s", verb, topic.name, r.describe(topic))
			}
		}
		return nil
	})
}

func (r *repairs) await(limit time.Duration, unfinished func() error) {
	for began := time.Now(); unfinished() != nil; r.tick() {
		if time.Since(began) > limit {
			r.check(nil, unfinished())
		}
	}
}

func (r *repairs) draw(within time.Duration) repair {
	d := r.dice
	return repair{after: d.below(within), lasts: 1 + d.below(r.drainTime/8), partition: d.IntN(6), keeps: oneOf(d, 0, d.Float64(), 0.99)}
}

func (r *repairs) noteDrain(name string, hasReturned bool) {
	topic := r.topics[slices.IndexFunc(r.topics, func(topic *pairTopic) bool { return topic.name == name })]
	topic.mu.Lock()
	topic.isDrained = hasReturned
	topic.mu.Unlock()
	if hasReturned {
		return
	}

	select {
	case next := <-r.inDrains[name]:
		r.begin(topic, next)
	default:
	}
}

// begin plans a repair. It cuts nothing if the Drain that may be the last has returned by then, or the process has ended.
func (r *repairs) begin(topic *pairTopic, next repair) {
	r.later(next.after, func() {
		_, s := topic.roles()
		process := s.process.Load()
		err := process.Repair(process.ctx, topic.name, func() error {
			time.Sleep(next.lasts)
			topic.mu.Lock()
			defer topic.mu.Unlock()
			if topic.isDrained || s != topic.mirror || process.ctx.Err() != nil {
				return nil
			}
			return s.edit(topic.name, func(t *fakeplane.Topic) { r.cut(topic, t, next) })()
		})
		if process.ctx.Err() == nil {
			r.check(topic, err)
		}
	})
}

func (r *repairs) cut(topic *pairTopic, t *fakeplane.Topic, next repair) {
	n := next.partition % len(topic.ledger)
	if !t.Exists() || t.Partitions[n].End == 0 {
		return
	}

	end := int64(next.keeps * float64(t.Partitions[n].End))
	r.note(topic, "a repair on %s cuts partition %d from %d to %d", topic.mirror.id, n, t.Partitions[n].End, end)
	t.Partitions[n].Cut(end)
	if topic.verb == "" {
		r.events.count(cutWhileCopied)
	} else {
		r.events.count(cutDuringVerb + string(topic.verb))
	}
}

// restartWithoutLogs starts a server without the logs of its mirror topics. They come back later, with or without another
// restart.
func (r *repairs) restartWithoutLogs(s *chainServer) {
	stop := func() { oneOf(r.dice, s.crash, s.process.Load().stop)() }
	stop()
	volume := map[*pairTopic]fakeplane.Topic{}
	for _, topic := range r.topics {
		m, err := s.cluster().FindMirror(r.ctx, topic.name)
		r.check(topic, err)
		if m.Writable() || m.TopicID == "" { // without a stored id, the log is simply created
			continue
		}

		r.note(topic, "%s starts without the log, in %s", s.id, m.Status)
		if m.Status != link.MirrorActive {
			r.events.count(missingLogInVerb)
		}
		r.check(topic, s.edit(topic.name, func(t *fakeplane.Topic) {
			volume[topic] = *t
			t.Delete()
		})())
	}
	s.start()

	seconds := oneOf(r.dice, 2, 12, 90)
	for range seconds {
		r.tick()
	}
	for topic := range volume {
		r.check(topic, r.checkMissing(s, topic, seconds == 90))
	}

	if r.dice.oneIn(2) {
		stop()
		defer s.start()
	}
	r.note(nil, "the logs are back")
	for topic, saved := range volume {
		r.check(topic, s.edit(topic.name, func(t *fakeplane.Topic) { *t = saved })())
	}
}

func (r *repairs) checkMissing(s *chainServer, topic *pairTopic, mustShow bool) error {
	if s.logs.Snapshot(topic.name).Info.Exists {
		return errors.New("a new log has replaced the missing one")
	}
	if !mustShow {
		return nil
	}

	r.events.count(missingLogShown)
	if shown, alarm := r.describe(topic), s.alarms()[topic.name]; alarm == nil || !strings.Contains(shown, "log is missing") {
		return fmt.Errorf("without its log, it has the alarm %v, and %s", alarm, shown)
	}
	return nil
}
