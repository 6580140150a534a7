package progress

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// This file has the second rule: once everything is healed, all work ends within endLimit.

// endLimit is a minute more than the period in which a host compares two logs that have the same ends.
const endLimit = 3 * time.Minute

// heal is called when the faults have ended. It also ends the delays of a slow run, whose last verbs first get some time.
func (r *run) heal() {
	if !r.isQuick() && !r.StaysSlow {
		time.Sleep(30 * time.Second)
		r.isHealed.Store(true)
	}
}

// await waits until nothing is left to do, and that has been so for a while. An operator acts before each look.
func (r *run) await(operate func(*site, context.Context), unfinished func(*site) error) error {
	const lasting = 10 * time.Second
	ctx, cancel := context.WithTimeout(r.ctx, endLimit)
	defer cancel()

	look := func() error {
		for _, s := range r.sites {
			operate(s, ctx)
		}
		for _, s := range r.sites {
			if err := cmp.Or(unfinished(s), s.checkChanges()); err != nil {
				return fmt.Errorf("%s: %w", s.id, err)
			}
		}
		return nil
	}
	for ; ; time.Sleep(2 * time.Second) {
		err := look()
		if err == nil {
			time.Sleep(lasting)
			err = look()
		}
		if err == nil || ctx.Err() != nil || r.violation.Load() != nil {
			return err
		}
	}
}

func (r *run) awaitEnd() error {
	if err := r.await((*site).answerAlarms, (*site).unfinished); err != nil {
		return fmt.Errorf("%v after the end of the faults: %w", endLimit, err)
	}
	return r.checkWritable()
}

// awaitFailovers is awaitEnd for a lastingOutage. Each cluster takes the others for dead.
func (r *run) awaitFailovers() error {
	return r.await((*site).failOverAll, func(s *site) error {
		if left := s.truth.mirrorsWhere(needsFailover); len(left) > 0 {
			return fmt.Errorf("the other cluster stays dead, and the failover of %s does not end: %+v", left[0].Topic, left[0].State)
		}
		return s.checkGates()
	})
}

// needsFailover is false for the source of a reversal, which only the deletion of its link makes writable.
func needsFailover(m *store.Mirror, _ *store.Link) bool {
	return !m.Writable() && m.State.Status != link.MirrorPendingMirror
}

// failOverAll makes the requests of "Ways out" in fsm/STATES.md. Those that come too early are rejected.
func (s *site) failOverAll(ctx context.Context) {
	for _, verb := range []link.Verb{link.Pause, link.Failover} {
		byLink := map[string][]string{}
		for _, m := range s.truth.mirrorsWhere(needsFailover) {
			if isReversing := m.State.Verb == fsm.ReversingToStart || m.State.Verb == fsm.ReversingToPause; isReversing == (verb == link.Pause) {
				byLink[m.Link] = append(byLink[m.Link], m.Topic)
			}
		}
		for name, topics := range byLink {
			s.process(0).alter(ctx, verb, name, topics)
		}
	}
}

// unfinished returns the first thing that is not as it must be in the end.
func (s *site) unfinished() error {
	snapshot, err := s.admin.Snapshot(s.ctx)
	if err != nil {
		return err
	}

	fetchers, linkHosts := map[string]int{}, map[string]int{}
	for _, p := range s.all() {
		if err := p.countCalls(fetchers, linkHosts); err != nil {
			return err
		}
	}

	links := map[string]*store.Link{}
	for _, l := range snapshot.Links {
		links[l.Name] = &l
		switch {
		case l.Displayed() != link.LinkActive:
			return fmt.Errorf("%s is %s: %+v", l.Name, l.Displayed(), l.State)
		case linkHosts[l.Name] != 1:
			return fmt.Errorf("%d processes do the work of %s", linkHosts[l.Name], l.Name)
		}
		if err := s.checkTasks(&l); err != nil {
			return err
		}
	}

	for m, err := range snapshot.Mirrors(s.ctx) {
		if err != nil {
			return err
		}
		if err := errors.Join(s.checkMirror(&m, links[m.Link], fetchers[m.Topic]), s.checkCaughtUp(&m), s.checkCopies(&m)); err != nil {
			return fmt.Errorf("%s is %s and %w: %+v", m.Topic, m.Status, err, m.State)
		}
		delete(fetchers, m.Topic)
	}
	if len(fetchers) > 0 {
		return fmt.Errorf("topics that are no mirror topics are fetched: %v", fetchers)
	}
	return s.checkGates()
}

func (p *process) countCalls(fetchers, linkHosts map[string]int) error {
	status := p.monitor.Status()
	status.Failures = slices.DeleteFunc(status.Failures, func(f host.Failure) bool {
		return f.Topic != "" && (errors.Is(f.Err, store.ErrNotYet) || p.explains(&f)) // checkMirror requires a reason for it
	})
	if status.Failed > 0 && status.Err() == nil {
		return fmt.Errorf("%s is healthy with %d FAILED topics", p.name, status.Failed)
	}
	status.Failed = 0 // the checks of each topic decide whether it may be FAILED
	if err := status.Err(); err != nil && !p.isSlowHost() {
		return fmt.Errorf("%s: %w", p.name, err)
	}

	fetched := p.fetched()
	p.mu.Lock()
	defer p.mu.Unlock()
	for name, n := range p.linkTasks {
		linkHosts[name] += n
	}
	for topic, l := range fetched {
		fetchers[topic]++
		if login := l.Value("sasl.jaas.config"); login != p.login() {
			return fmt.Errorf("%s fetches %s with the login %q", p.name, topic, login)
		}
	}
	return nil
}

// checkMirror requires that a verb has ended, or shows a true reason that only a user can remove, and that the
// topic is fetched once if that is due.
func (s *site) checkMirror(m *store.Mirror, l *store.Link, fetchers int) error {
	reason := reasonOf(m)
	if reason != "" && !s.hasCause(m, reason) {
		return fmt.Errorf("shows the reason %s, which is not true", reason)
	}
	if m.SourceMissing && m.State.Status == link.MirrorActive {
		return errors.New("has not failed, although its source is missing")
	}

	wantFetchers := 0
	duties := fsm.MirrorDuties(m.State, l.State)
	for _, d := range duties {
		switch {
		case d.Kind == fsm.Fetch && !s.hasCause(m, link.TaskUnknownTopicOrPartition):
			wantFetchers = 1
		case reason == "":
			return fmt.Errorf("has the duty %s without a lasting reason", d.Kind)
		}
	}
	drains := slices.ContainsFunc(duties, func(d fsm.Duty) bool { return d.Kind == fsm.Drain }) // each attempt copies
	if fetchers > wantFetchers || fetchers < wantFetchers && !drains {
		return fmt.Errorf("is fetched by %d processes", fetchers)
	}
	return nil
}
