package progress

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/bubble"
	"github.com/clusterlink-go/clusterlink/internal/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

var logRuns = flag.Bool("progress.log", false, "print the steps and the warnings of the hosts")

// TestMain sets defaults that the command line overrides. Every run draws the same scenarios, also a longer one.
func TestMain(m *testing.M) {
	checks := cmp.Or(os.Getenv("RAPID_CHECKS"), "60")
	seed := cmp.Or(os.Getenv("RAPID_SEED"), "2")
	if err := errors.Join(flag.Set("rapid.seed", seed), flag.Set("rapid.checks", checks)); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// timeLimit is how long after the end of the faults everything must be finished.
func (s *scenario) timeLimit() time.Duration {
	roundTrips := 200 + 2*s.Topics + 2*s.Links
	if s.MaxBatch == 1 {
		roundTrips += 8 * s.Topics
	}
	turns := time.Duration(1 + s.Topics/256) // of Options.Concurrency
	return time.Minute + time.Duration(roundTrips)*s.RoundTrip + turns*4*(s.WorkTime+s.StopTime+s.PeerRoundTrip)
}

func TestProgress(t *testing.T) {
	most := size{topics: 2000, links: 300}
	if os.Getenv("RAPID_CHECKS") == "" {
		most = size{topics: 100, links: 20} // TestProgressAtSize has the large ones
	}

	testsize.Checks(t, 20)
	events := &eventCounts{byName: map[string]int{}}
	var longest time.Duration
	rapid.Check(t, func(rt *rapid.T) {
		s := drawScenario(rt, most)
		took, err := s.play(t, events)
		if err != nil {
			rt.Fatalf("%v\n%+v", err, s)
		}
		if s.RoundTrip <= time.Millisecond {
			longest = max(longest, took)
		}
	})
	t.Logf("on a fast store, work ended at most %v after the faults; changes: %v", longest, events.byName)

	if testing.Short() && !testsize.Full() { // too few scenarios for every verb
		return
	}
	for _, verb := range link.Verbs() {
		if events.byName[string(verb)] == 0 {
			t.Errorf("no scenario had an accepted %s", verb)
		}
	}
	if testing.Short() || !testsize.Full() { // too few scenarios for the rare events
		return
	}
	for _, trouble := range []string{linkIsDown, dutyIsOverdue, notFetched, storeIsSilent} {
		if events.byName[trouble] == 0 {
			t.Errorf("no status was checked while %s", trouble)
		}
	}
	if events.byName[restoreIsRepeated] == 0 {
		t.Error("no restore was interrupted")
	}
}

// These scenarios have the sizes and delays at which contention and slow watches matter.
func TestProgressAtSize(t *testing.T) {
	topics := testsize.Of(200, 2000)
	if testing.Short() {
		topics = 100
	}
	failOverAll := step{After: 3 * time.Second, Kind: alterMirrors, Verb: link.Failover, Count: 100}
	one, three := [2][]bool{{true}, {true}}, [2][]bool{{true, true, false}, {true}}

	for _, c := range []struct {
		name string
		scenario
	}{
		{"hosts compete for counters", scenario{Topics: topics, Hosts: three, RoundTrip: time.Millisecond, Steps: []step{failOverAll}}},
		{"hosts compete without batches", scenario{Topics: topics, Hosts: three, RoundTrip: time.Millisecond, MaxBatch: 1, Steps: []step{failOverAll}}},
		{"a burst overruns the history", scenario{Topics: topics, Hosts: three, RoundTrip: 20 * time.Millisecond, History: 100, Steps: []step{
			{Kind: lostAnswers, Lasts: 20 * time.Second}, failOverAll,
		}}},
		{"a host loses all races for a time", scenario{Topics: 10, Hosts: one, Steps: []step{{Kind: lostRaces, Lasts: 20 * time.Second}, failOverAll}}},
		{"a topic is deleted", scenario{Topics: 2, Hosts: one, Steps: []step{{After: 3 * time.Second, Kind: deleteTopics, Count: 1}}}},
		{"the store is far away", scenario{Topics: 10, Hosts: three, RoundTrip: 260 * time.Millisecond, Steps: []step{failOverAll}}},
		{"many links reverse on few connections", scenario{
			Topics: topics / 5, Links: topics * 3 / 20, Hosts: one, RoundTrip: 20 * time.Millisecond, Connections: 2, PeerRoundTrip: 70 * time.Millisecond,
			WorkTime: 2 * time.Second, Steps: []step{{After: 10 * time.Second, Kind: alterMirrors, Verb: link.ReverseAndStart, Count: 100}},
		}},
		{"a reversal of many links is more than the stores can take", scenario{
			Topics: topics / 4, Links: 13, Hosts: one, RoundTrip: 20 * time.Millisecond, Connections: 2, MaxBatch: 1,
			Steps: []step{{Kind: alterMirrors, Verb: link.ReverseAndStart, Count: 100}},
		}},
		{"interrupted restores are repeated together", scenario{
			Topics: topics / 4, Hosts: one, RoundTrip: time.Millisecond, History: 400, WorkTime: 2 * time.Second, ConfirmRestores: true,
			Steps: restartDuringRestores(100, time.Second),
		}},
		{"topics that stop slowly are deleted", scenario{Topics: 40, Links: 2, Hosts: one, StopTime: 900 * time.Millisecond, Steps: failoverAfterDeletions()}},
		{"a host stays slow", scenario{Topics: 40, Hosts: three, SlowHost: 1600 * time.Millisecond, Steps: []step{{After: time.Minute, Kind: changeData}, failOverAll}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			events := &eventCounts{byName: map[string]int{}}
			if _, err := c.play(t, events); err != nil {
				t.Error(err)
			}
			failsOver := c.Steps[len(c.Steps)-1] == failOverAll
			if n := events.byName[string(link.Failover)]; failsOver && n < c.Topics/4 {
				t.Errorf("only %d of %d topics have failed over", n, c.Topics)
			}
			if n := events.byName[restoreIsRepeated]; c.ConfirmRestores && n < c.Topics {
				t.Errorf("only %d of %d restores were interrupted", n, c.Topics)
			}
		})
	}
}

// play runs a scenario, and returns how long the work went on after the end of the faults.
func (s scenario) play(t *testing.T, events *eventCounts) (took time.Duration, err error) {
	s.Links = max(s.Links, 1)
	bubble.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		r := &run{scenario: s, ctx: ctx, events: events, log: slog.New(slog.DiscardHandler)}
		if *logRuns {
			r.log = slog.New(slog.NewTextHandler(os.Stderr, nil))
		}
		defer r.servers.Wait()
		defer cancel()
		if err = r.setUp(); err != nil {
			return
		}

		for _, st := range s.Steps {
			time.Sleep(st.After)
			r.sites[st.Cluster].apply(st)
		}
		r.users.Wait()

		took, err = r.awaitEnd()
		if err == nil {
			err = r.repeatRestores()
		}
		if err == nil {
			err = errors.Join(r.sites[0].compareChanges(), r.sites[1].compareChanges())
		}
		if violation := r.violation.Load(); violation != nil {
			err = *violation
		}
	})
	return took, err
}

// awaitEnd waits until nothing is left to do, and that has been so for a while.
func (r *run) awaitEnd() (time.Duration, error) {
	const lasting = 10 * time.Second
	began := time.Now()
	interval := max(time.Second, r.timeLimit()/200)

	for {
		took := time.Since(began)
		err := r.unfinished()
		if err == nil {
			time.Sleep(lasting)
			if err = r.unfinished(); err == nil {
				return took, nil
			}
		}
		if took >= r.timeLimit() || r.violation.Load() != nil {
			return took, fmt.Errorf("%v after the end of the faults: %w", took, err)
		}
		time.Sleep(interval)
	}
}

func (r *run) unfinished() error {
	for _, s := range r.sites {
		if err := s.unfinished(); err != nil {
			return fmt.Errorf("%s: %w", s.id, err)
		}
	}
	return nil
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
	}

	for m, err := range snapshot.Mirrors(s.ctx) {
		if err != nil {
			return err
		}
		if err := errors.Join(checkMirror(&m, links[m.Link], fetchers[m.Topic]), s.checkCopies(&m)); err != nil {
			return fmt.Errorf("%s is %s and %w: %+v", m.Topic, m.Status, err, m.State)
		}
		delete(fetchers, m.Topic)
	}
	if len(fetchers) > 0 {
		return fmt.Errorf("topics that are no mirror topics are fetched: %v", fetchers)
	}
	return s.checkTasks(links[s.link(0)])
}

func (p *process) countCalls(fetchers, linkHosts map[string]int) error {
	status := p.monitor.Status()
	status.Failures = slices.DeleteFunc(status.Failures, func(f host.Failure) bool {
		// A host that stays slow still gets requests of the other cluster, and may not answer them in time.
		asksSlowHost := p.SlowHost > 0 && p.id == "east" && errors.Is(f.Err, hostcall.ErrPeerSilent)
		return f.Topic != "" && (errors.Is(f.Err, store.ErrNotYet) || asksSlowHost) // checkMirror requires a reason for it
	})
	if err := status.Err(); err != nil && !p.isSlow() {
		return fmt.Errorf("%s: %w", p.name, err)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	for name, n := range p.linkTasks {
		linkHosts[name] += n
	}
	for topic, job := range p.fetches {
		fetchers[topic]++
		if login := job.Link.Value("sasl.jaas.config"); login != p.login() {
			return fmt.Errorf("%s fetches %s with the login %q", p.name, topic, login)
		}
	}
	return nil
}

// checkMirror requires that a verb has ended, or shows a reason that only a user can remove, and that the
// topic is fetched once if that is due.
func checkMirror(m *store.Mirror, l *store.Link, fetchers int) error {
	wantFetchers := 0
	for _, d := range fsm.MirrorDuties(m.State, l.State) {
		switch {
		case d.Kind == fsm.Fetch:
			wantFetchers = 1
		case m.State.Transition == "", m.State.Transition == link.TaskInternalError:
			return fmt.Errorf("has the duty %s without a lasting reason", d.Kind)
		}
	}
	if fetchers != wantFetchers {
		return fmt.Errorf("is fetched by %d processes", fetchers)
	}
	return nil
}
