//go:build unix

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// Two clusters of two processes each go through 30 kills, freezes and deployments, and a crash of PostgreSQL. Meanwhile
// producers try every process, and each topic is reversed, failed over and restored again and again.
func TestDeepPostgresFaults(t *testing.T) {
	server := newDeepServer(t)
	pairs := []*pair{startPair(t, server, "east"), startPair(t, server, "west")}
	linkBothWays(pairs[0].process, pairs[1].process)

	producing, stopProducers := context.WithCancel(t.Context())
	operating, stopOperators := context.WithCancel(t.Context())
	defer stopProducers()
	defer stopOperators()
	var producers, operators sync.WaitGroup
	t.Cleanup(producers.Wait)
	t.Cleanup(operators.Wait)

	var counts verbCounts
	histories := make([]*history, 6)
	for i := range histories {
		h := &history{T: t, counts: &counts}
		h.source, h.mirror = mirrored(pairs[i%2].process, pairs[1-i%2].process, fmt.Sprint("t", i))
		for _, p := range pairs {
			for slot := range p.slots {
				producers.Go(func() { h.produce(producing, p, slot, fmt.Sprint("t", i)) })
			}
		}
		operators.Go(func() { h.operate(operating, rand.New(rand.NewPCG(1, uint64(i)))) })
		histories[i] = h
	}

	faults := []func(*pair){(*pair).kill, (*pair).freeze, (*pair).deploy}
	for i := 0; i < 30 && !t.Failed(); i++ {
		t.Logf("fault %d, after %d switches", i+1, counts.switches())
		faults[i%3](pairs[i%2])
		if i == 14 {
			pairs[0].check(errors.Join(server.Kill(), server.Start()))
		}

		want := counts.switches() + int64(len(histories)) // so the next fault meets clusters that work
		pairs[0].eventually(func() error {
			pairs[0].supervise()
			pairs[1].supervise()
			if counts.switches() < want {
				return errors.New("the verbs make no progress")
			}
			return nil
		})
	}
	stopOperators()
	operators.Wait()
	stopProducers()
	producers.Wait()

	var acknowledged, leftBehind int
	for _, h := range histories {
		leftBehind += h.judge()
		acknowledged += len(h.acknowledged)
	}
	for _, p := range pairs {
		p.passes("/health")
	}
	t.Logf("%d reversals, %d failovers with restores, %d restores repeated; %d records acknowledged, %d left behind by failovers",
		counts.reversals.Load(), counts.failovers.Load(), counts.repeated.Load(), acknowledged, leftBehind)
}

func (p *pair) kill() {
	old, standby := p.roles()
	old.signal(syscall.SIGKILL)
	standby.passes("/active")
}

// freeze wakes the old process while its successor works.
func (p *pair) freeze() {
	old, standby := p.roles()
	old.signal(syscall.SIGSTOP)
	standby.passes("/active")
	time.Sleep(500 * time.Millisecond)
	old.signal(syscall.SIGCONT)
	old.exits(1, "")
}

// deploy replaces the standby, and then the active process.
func (p *pair) deploy() {
	active, standby := p.roles()
	for _, old := range []*instance{standby, active} {
		old.signal(syscall.SIGTERM)
		old.exits(0, "")
		p.supervise()
	}
}

type verbCounts struct{ reversals, failovers, repeated atomic.Int64 }

func (c *verbCounts) switches() int64 { return c.reversals.Load() + c.failovers.Load() }

// period is a time on a cluster.
type period struct {
	cluster    string
	begin, end time.Time
}

func (p period) overlaps(other period) bool {
	return p.cluster == other.cluster && p.begin.Before(other.end) && other.begin.Before(p.end)
}

// receipt is an acknowledged record, with the time of its request.
type receipt struct {
	period
	record string
}

// history is what happens to one topic.
type history struct {
	*testing.T
	counts         *verbCounts
	source, mirror topic
	// givenUp has the times of a former source from the last comparison before a failover until its restore.
	givenUp []period

	mu           sync.Mutex
	acknowledged []receipt
}

// produce sends records to the process of a slot, whatever its role. It waits for one that is frozen.
func (h *history) produce(ctx context.Context, p *pair, slot int, name string) {
	for n := 0; ctx.Err() == nil; n++ {
		record, begin := fmt.Sprintf("%s-%d-%d", p.id, slot, n), time.Now()
		if i := p.running(slot); i != nil && (topic{i.process, "dr", name}).tryProduce(record) == nil {
			h.mu.Lock()
			h.acknowledged = append(h.acknowledged, receipt{period{p.id, begin, time.Now()}, record})
			h.mu.Unlock()
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// operate switches the roles of the two topics until ctx is done.
func (h *history) operate(ctx context.Context, random *rand.Rand) {
	for ctx.Err() == nil {
		time.Sleep(time.Duration(random.IntN(1500)) * time.Millisecond)
		var err error
		if random.IntN(2) == 0 {
			err = h.repeat(func() error { return reverse(h.source, h.mirror) })
			h.counts.reversals.Add(1)
		} else {
			err = h.failOverAndRestore()
			h.counts.failovers.Add(1)
		}
		if err != nil {
			h.Errorf("%s, from %s to %s: %v", h.source.name, h.source.id, h.mirror.id, err)
			return
		}
		h.source, h.mirror = h.mirror, h.source
	}
}

// repeat takes steps until the goal is reached, or a topic is FAILED.
func (h *history) repeat(step func() error) error {
	for begin := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		err := step()
		if err == nil || errors.Is(err, errFailed) || h.Context().Err() != nil || time.Since(begin) > 5*time.Minute {
			return err
		}
	}
}

// reverse takes a step towards the reversal, and returns nil if that is complete.
func reverse(source, mirror topic) error {
	return errors.Join(mirror.advance(link.MirrorActive, link.ReverseAndStart, link.MirrorStopped), source.is(link.MirrorActive))
}

func (h *history) failOverAndRestore() error {
	begin := time.Now()
	err := h.repeat(func() error {
		_, err := h.compare(h.mirror, begin)
		return errors.Join(err, h.mirror.is(link.MirrorActive))
	})
	if err != nil {
		return err
	}
	if err := h.repeat(func() error { return h.mirror.advance(link.MirrorActive, link.Failover, link.MirrorStopped) }); err != nil {
		return err
	}

	err = h.repeat(func() error {
		err := h.source.advance(link.MirrorStopped, link.TruncateAndRestore, link.MirrorActive)
		if !errors.Is(err, errFailed) || !strings.Contains(err.Error(), "The restore was interrupted") {
			return err
		}
		if err := h.source.tryVerb(link.TruncateAndRestore); err != nil {
			return err
		}
		h.counts.repeated.Add(1)
		return errors.New("the restore is repeated")
	})
	h.givenUp = append(h.givenUp, period{h.source.id, begin, time.Now()})
	return err
}

// compare returns an error unless a topic has each record once that was acknowledged before a time. It counts the
// missing records that a failover was allowed to leave behind.
func (h *history) compare(t topic, before time.Time) (leftBehind int, _ error) {
	records, err := t.records()
	if err != nil {
		return 0, err
	}
	copies := map[string]int{}
	for _, record := range records {
		copies[record]++
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	for _, r := range h.acknowledged {
		switch n := copies[r.record]; {
		case n == 1 || r.end.After(before):
		case n == 0 && slices.ContainsFunc(h.givenUp, r.overlaps):
			leftBehind++
		default:
			return 0, fmt.Errorf("%s has %d copies of the record %s, acknowledged at %v", t.name, n, r.record, r.end)
		}
	}
	return leftBehind, nil
}

// judge checks the final records of both topics.
func (h *history) judge() (leftBehind int) {
	leftBehind, err := h.compare(h.source, time.Now())
	h.source.check(err)
	records, err := h.source.records()
	h.source.check(err)
	h.mirror.gets(records...)
	return leftBehind
}

var errFailed = errors.New("the topic is FAILED")

// status returns STOPPED for an ordinary topic too, and errFailed for a FAILED one.
func (t topic) status() (link.MirrorStatus, error) {
	text, err := t.api("GET", "/"+t.link+"/mirrors/"+t.name+"?include_state_transition_errors=true", "")
	if err != nil && strings.Contains(err.Error(), "404 Not Found") {
		return link.MirrorStopped, nil
	}

	var answer struct {
		Status link.MirrorStatus `json:"mirror_status"`
	}
	if err == nil {
		err = json.Unmarshal([]byte(text), &answer)
	}
	if answer.Status == link.MirrorFailed {
		err = fmt.Errorf("%w: %s", errFailed, text)
	}
	return answer.Status, err
}

func (t topic) is(want link.MirrorStatus) error {
	status, err := t.status()
	if err == nil && status != want {
		return fmt.Errorf("%s is %s on %s, want %s", t.name, status, t.id, want)
	}
	return err
}

// advance requests a verb if the topic has the status from. It returns nil if the topic has the status to.
func (t topic) advance(from link.MirrorStatus, verb link.Verb, to link.MirrorStatus) error {
	status, err := t.status()
	if err == nil && status == from {
		err = t.tryVerb(verb)
	}
	if err != nil {
		return err
	}
	return t.is(to)
}
