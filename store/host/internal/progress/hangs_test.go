package progress

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// TestHangs lets calls for some topics hang on both clusters, for minutes or for ever, honouring or ignoring their context.
// It checks every second:
//
//   - If a record or a verb has waited a minute for such a call, health names the topic, its reason names the call and the
//     cluster, and it shows no lag of 0 while it is behind.
//   - Health names nothing else. The other topics stay within 15 s of their source, and their verbs end.
//   - Soon after the end of its hang, a topic is one of the others.
func TestHangs(t *testing.T) {
	outcomes := []string{"promoted", "reversed", hangHasEnded, hangHoldsVerb}
	for _, call := range hangingCalls {
		outcomes = append(outcomes, call.String())
	}
	playHistories(t, 15, func(t *testing.T, seed uint64, events *eventCounts) { newHangs(t, seed, events).play() }, outcomes...)
}

const (
	hangHasEnded  = "a topic has recovered"
	hangHoldsVerb = "a verb waits for a hang"

	hangShownAfter = time.Minute
	mostBehind     = 15 * time.Second
	longestVerb    = 45 * time.Second
	hangRecovery   = 30 * time.Second
	forEver        = 24 * time.Hour
)

// hangingCall is a call of one cluster, by the name that a reason gives it. The name "Log." means all methods.
type hangingCall struct{ cluster, name string }

func (c hangingCall) String() string { return c.name + " on " + c.cluster }

var hangingCalls = []hangingCall{
	{"a", "Log."},
	{"a", "Log.Describe"},
	{"a", "Log.Read"},
	{"a", "Copier.WriteShared"},
	{"b", "Log."},
	{"b", "Log.Describe"},
	{"b", "Log.Append"},
	{"b", "Log.Trim"},
	{"b", "Log.Grow"},
	{"b", "Log.State"},
	{"b", "Log.SaveState"},
	{"b", "Copier.WriteTask"},
	{"b", "Copier.Settle"},
	{"b", "Copier.Repair"},
}

// passedFunctions are the methods to which a server passes a function that can hang.
var passedFunctions = map[string]func(*host.Copier, context.Context, string, func() error) error{
	"Copier.WriteShared": (*host.Copier).WriteShared, "Copier.WriteTask": (*host.Copier).WriteTask,
	"Copier.Settle": (*host.Copier).Settle, "Copier.Repair": (*host.Copier).Repair,
}

// hang holds the calls for one topic that begin between two times.
type hang struct {
	hangingCall
	topic       *pairTopic
	from, until time.Time
	isDeaf      bool // the calls ignore their context
	// since is when the first call began to hang, and calls counts those that do now. The topic's lock guards both.
	since time.Time
	calls int
}

// hangs is one history of [TestHangs].
type hangs struct {
	*pair
	byTopic map[string]*hang
	// from is when the first hang may begin.
	from time.Time
}

func newHangs(t *testing.T, seed uint64, events *eventCounts) *hangs {
	d := dice{rand.New(rand.NewPCG(seed, 48))}
	good, bad := 1+d.upTo(4), d.upTo(16)
	if seed%50 == 27 { // more than a link has calls for single topics
		bad = 80
	}
	h := &hangs{pair: newPair(t, d, events, good+bad), byTopic: map[string]*hang{}, from: time.Now().Add(10 * time.Second)}

	disks := make([]hang, d.upTo(4)) // the topics of a disk hang together
	for i := range disks {
		from := h.from.Add(oneOf(d, 0, d.below(30*time.Second)))
		until := from.Add(oneOf(d, forEver, 70*time.Second+d.below(2*time.Minute)))
		disks[i] = hang{hangingCall: oneOf(d, oneOf(d, hangingCalls, hangingCalls, hangingCalls[:3])...), from: from, until: until, isDeaf: d.oneIn(2)}
	}
	for _, n := range d.Perm(good + bad)[:bad] {
		one := oneOf(d, disks...)
		one.topic = h.topics[n]
		h.byTopic[one.topic.name] = &one
	}

	roundTrip := oneOf[time.Duration](d, 2, 70, 300) * time.Millisecond
	if bad == 80 { // so many backlogs take turns, and hangRecovery is for a quick link
		roundTrip = min(roundTrip, 70*time.Millisecond)
	}
	for _, s := range h.servers() {
		s.roundTrip = roundTrip
		s.log = fakeplane.Stored{Logs: s.logs, Before: func(ctx context.Context, method, topic string) error {
			if one := h.byTopic[topic]; one != nil && one.cluster == s.id && (one.name == "Log." || one.name == "Log."+method) {
				return h.hold(ctx, one)
			}
			return nil
		}}
	}
	return h
}

// mostHangingCalls is for one topic: a read of each partition, a description for each kind of caller, and a change.
const mostHangingCalls = 8

func (h *hangs) hold(ctx context.Context, one *hang) error {
	if now := time.Now(); now.Before(one.from) || !now.Before(one.until) {
		return nil
	}
	h.countCall(one, 1)
	defer h.countCall(one, -1)

	if one.isDeaf {
		ctx = h.ctx
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-h.ctx.Done():
		return h.ctx.Err()
	case <-time.After(time.Until(one.until)):
		return nil
	}
}

func (h *hangs) countCall(one *hang, change int) {
	one.topic.mu.Lock()
	defer one.topic.mu.Unlock()

	if one.since.IsZero() {
		one.since = time.Now()
		h.note(one.topic, "%v hangs for %v; ignores its context: %v", one.hangingCall, time.Until(one.until).Round(time.Second), one.isDeaf)
	}
	one.calls += change
	if one.calls > mostHangingCalls {
		h.check(one.topic, fmt.Errorf("%d calls hang", one.calls))
	}
}

func (h *hangs) play() {
	d := h.dice
	h.start("replica.fetch.response.max.bytes", oneOf(d, "4000", "52428800"))
	time.Sleep(time.Until(h.from) - time.Second)
	if d.oneIn(3) {
		h.note(nil, "b restarts")
		h.b.process.Load().stop()
		time.Sleep(time.Until(h.from))
		h.b.start()
	}

	mayBeStuck := false // Liveness fails if a verb cancels a call, which then does not return
	end := h.from.Add(oneOf[time.Duration](d, 150, 150, 150, 400) * time.Second)
	for _, topic := range h.topics {
		one, verbsFrom := h.byTopic[topic.name], h.from
		if one != nil {
			h.later(time.Until(one.from), func() { h.check(topic, h.provoke(one)) })
			verbsFrom = one.from.Add(time.Second)
			if one.until.Sub(one.from) < forEver {
				end = latest(end, one.until.Add(hangRecovery+5*time.Second))
			}
		}
		if verb := oneOf(d, "", "", "", "", link.Promote, link.ReverseAndStart); verb != "" {
			mayBeStuck = mayBeStuck || one != nil && one.isDeaf
			h.later(time.Until(verbsFrom)+d.below(time.Minute), func() {
				if err := h.request(topic, verb); one == nil { // the request of a reversal needs both logs
					h.check(topic, err)
				}
			})
		}
	}

	for h.tick(); time.Now().Before(end); h.tick() {
		for _, s := range h.servers() {
			status := s.process.Load().host.Monitor().Status()
			h.check(nil, h.judgeLink(status.Failures))
			if !mayBeStuck {
				h.check(nil, status.Liveness())
			}
		}
		alarms := map[*chainServer]map[string]error{h.a: h.a.alarms(), h.b: h.b.alarms()}
		for _, topic := range h.topics {
			source, mirror := topic.roles()
			if err := h.judge(topic, alarms[source][topic.name], alarms[mirror][topic.name]); err != nil {
				h.check(topic, fmt.Errorf("%w; %s", err, h.describe(topic)))
			}
		}
	}
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// provoke causes the call of a hang, if records alone don't.
func (h *hangs) provoke(one *hang) error {
	topic := one.topic
	if call := passedFunctions[one.name]; call != nil {
		return call(h.a.all[one.cluster].process.Load().Copier, h.ctx, topic.name, func() error { return h.hold(h.ctx, one) })
	}

	switch one.name {
	case "Log.Trim":
		copied := h.b.logs.Snapshot(topic.name).Partitions
		h.a.expire(topic.name, func(n int, _ *fakeplane.Partition) int64 { return copied[n].End })
	case "Log.Grow", "Log.SaveState":
		return h.a.process.Load().Write(h.ctx, topic.name, func() error {
			topic.mu.Lock()
			defer topic.mu.Unlock()
			topic.ledger = append(topic.ledger, nil)
			return h.a.edit(topic.name, func(t *fakeplane.Topic) { t.Grow(len(topic.ledger)) })()
		})
	}
	return nil
}

// waits returns the age of the oldest record that the mirror topic lacks, and that of its verb. It needs the lock.
func (topic *pairTopic) waits() (record, verb time.Duration) {
	ends := append(topic.mirror.logs.Snapshot(topic.name).Info.EndOffsets, make([]int64, len(topic.ledger))...)
	for n, records := range topic.ledger {
		if missing := records[ends[n]:]; len(missing) > 0 {
			record = max(record, time.Since(time.Unix(0, missing[0].UnixNano)))
		}
	}
	if topic.verb != "" {
		verb = time.Since(topic.requestedAt)
	}
	return record, verb
}

var quotedTopic = regexp.MustCompile(`"(t\d+)"`)

// judgeLink checks the failures that belong to no topic, such as that of an audit. Their texts must name topics that hang,
// and no others.
func (h *hangs) judgeLink(failures []host.Failure) error {
	isWell := func(match []string) bool {
		one := h.byTopic[match[1]]
		return one == nil || time.Now().Before(one.from) || time.Since(one.until) >= hangRecovery
	}
	for _, f := range failures {
		if f.Topic != "" {
			continue
		}
		if named := quotedTopic.FindAllStringSubmatch(f.Err.Error(), -1); named == nil || slices.ContainsFunc(named, isWell) {
			return fmt.Errorf("health blames what does not hang: %s: %w", f.What, f.Err)
		}
	}
	return nil
}

// judge checks a topic, given its alarms on both clusters.
func (h *hangs) judge(topic *pairTopic, ofSource, ofMirror error) error {
	one := cmp.Or(h.byTopic[topic.name], &hang{})
	topic.mu.Lock()
	record, verb := topic.waits()
	since := one.since
	topic.mu.Unlock()

	switch {
	case since.IsZero():
	case time.Since(one.until) >= hangRecovery:
		h.events.count(hangHasEnded)
	case time.Since(one.until) >= 0 || min(time.Since(since), max(record, verb)) < hangShownAfter:
		return nil
	case record >= hangShownAfter && verb == 0:
		return cmp.Or(h.checkShown(one, ofMirror), h.checkLag(topic))
	case verb < hangShownAfter: // the verb has removed the reason, and may have canceled the call
		if ofMirror == nil {
			return fmt.Errorf("it is %v behind, but health does not name it", record)
		}
		return h.checkLag(topic)
	default: // a reversal has duties on both clusters
		h.events.count(hangHoldsVerb)
		return h.checkShown(one, cmp.Or(ofMirror, ofSource))
	}

	switch alarm := cmp.Or(ofMirror, ofSource); {
	case alarm != nil:
		return fmt.Errorf("without a hang, it has the alarm: %w", alarm)
	case record > mostBehind:
		return fmt.Errorf("without a hang, it is %v behind", record)
	case verb > longestVerb:
		return fmt.Errorf("without a hang, its verb has lasted %v", verb)
	}
	return nil
}

func (h *hangs) checkShown(one *hang, alarm error) error {
	h.events.count(one.String())
	if alarm == nil {
		return fmt.Errorf("it waits for %v, but health does not name it", one)
	}
	if shown := h.describe(one.topic); !strings.Contains(shown, one.name) || !strings.Contains(shown, `cluster "`+one.cluster+`"`) {
		return fmt.Errorf("it waits for %v, but no reason says so", one)
	}
	return nil
}

// checkLag is for a topic that is behind.
func (h *hangs) checkLag(topic *pairTopic) error {
	_, s := topic.roles()
	m, err := s.cluster().FindMirror(h.ctx, topic.name)
	if err != nil {
		return err
	}
	lags, err := s.process.Load().host.Monitor().Lags(h.ctx, m)
	if len(lags) > 0 && !slices.ContainsFunc(lags, func(l link.MirrorLag) bool { return l.Lag != 0 }) {
		return fmt.Errorf("it is behind, but has the lags %+v", lags)
	}
	return err
}
