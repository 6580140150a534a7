package roster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/kvutil"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// maxEvictions is how many hosts one transaction evicts. Each needs a condition and an operation.
const maxEvictions = 16

// steward changes the roster for one member: it evicts dead hosts, frees the shares whose work the
// member has stopped, and assigns free shares. It runs beside the confirmations, which it can't delay.
type steward struct {
	m *Membership
	// readings has the next presence to act on; nil means that it must be read.
	readings chan *presence

	mu        sync.Mutex
	sightings map[string]sighting
	released  releasedTerms
}

// releasedTerms has, for each share, the last term whose work this host has given up.
type releasedTerms [Shares]kv.Revision

// freeIn returns the roster without these terms of a host. A share with another term is not freed, even
// if the host never learnt that it was released.
func (released *releasedTerms) freeIn(t Table, host string) Table {
	for n, term := range released {
		if t.Shares[n] == (share{Host: host, Term: term}) {
			t = t.free(n)
		}
	}
	return t
}

func newSteward(m *Membership) *steward {
	return &steward{m: m, readings: make(chan *presence, 1), sightings: map[string]sighting{}}
}

// offer asks for a check of the roster. It does nothing if one is waiting already.
func (s *steward) offer(p *presence) {
	select {
	case s.readings <- p:
	default:
	}
}

// release frees shares soon. Their work must have stopped.
func (s *steward) release(terms releasedTerms) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.released != terms {
		s.released = terms
		s.offer(nil)
	}
}

// run tends the roster until the membership ends.
func (s *steward) run() {
	ctx := s.m.life
	for {
		select {
		case <-ctx.Done():
			return
		case p := <-s.readings:
			s.tend(ctx, p)
		}
	}
}

// tend makes the changes that are due. A failure is only logged, because the next confirmation leads to
// another attempt.
func (s *steward) tend(ctx context.Context, p *presence) {
	limited, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()

	err := kvutil.Retry(limited, isConflict, func() error {
		read := p
		p = nil // a conflict means that it is outdated
		return s.changeRoster(limited, read)
	})
	if err != nil && ctx.Err() == nil {
		s.m.roster.cfg.Warn(ctx, "the host could not bring the shares of the hosts up to date, and tries again", err)
	}
}

func (s *steward) changeRoster(ctx context.Context, p *presence) (err error) {
	r := s.m.roster
	if p == nil {
		if p, err = r.readPresence(ctx); err != nil {
			return err
		}
	}
	if !s.m.IsIn(p.table) {
		return nil // the next confirmation ends the membership
	}

	dead, unchecked := s.findDead(ctx, p)
	next := p.table
	if now := time.Now(); now.Before(s.m.patientUntil) {
		next, dead = next.await(dead, now)
	}
	for _, name := range dead {
		next = next.leave(name)
	}
	s.mu.Lock()
	next = s.released.freeIn(next, r.cfg.Host)
	s.mu.Unlock()
	next = next.deal(time.Now())
	if next.equal(p.table) {
		return unchecked
	}

	t := r.changeRoster(p, next)
	for _, name := range dead {
		key := r.hostKey(name)
		t.If = append(t.If, kv.Condition{Key: key, Revision: p.hosts[name].revision})
		t.Ops = append(t.Ops, kv.Op{Key: key, Delete: true})
	}
	_, err = r.cfg.Backend.Commit(ctx, t)
	return errors.Join(err, unchecked)
}

// findDead returns hosts to evict. The error is about those that could not be checked. It asks for all
// leases at once, so that it lasts for one round trip however many hosts there are.
func (s *steward) findDead(ctx context.Context, p *presence) (dead []string, err error) {
	silent := s.silentHosts(p)
	names := slices.Sorted(maps.Keys(p.table.Hosts))
	alive, failures := make([]bool, len(names)), make([]error, len(names))

	var leased []int // indexes of names
	for i, name := range names {
		switch {
		case name == s.m.roster.cfg.Host:
			alive[i] = true
		case p.hosts[name].lease == "" || s.m.lease == "":
			alive[i] = !silent[name]
		default:
			leased = append(leased, i)
		}
	}
	pacing.Concurrently(leased, func(i int) {
		alive[i], failures[i] = s.m.roster.cfg.Leases.Alive(ctx, p.hosts[names[i]].lease)
	})

	for i, name := range names {
		if !alive[i] && failures[i] == nil && len(dead) < maxEvictions {
			dead = append(dead, name)
		}
	}
	return dead, errors.Join(failures...)
}

// silentHosts notes the records of p, and returns the hosts whose record has not changed for pacing.EvictAfter.
func (s *steward) silentHosts(p *presence) map[string]bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	silent := map[string]bool{}
	sightings := map[string]sighting{}
	for name := range p.table.Hosts {
		seen, known := s.sightings[name]
		if revision := p.hosts[name].revision; !known || seen.revision != revision {
			seen = sighting{revision: revision, at: p.ended}
		}
		sightings[name] = seen
		silent[name] = p.began.Sub(seen.at) >= pacing.EvictAfter
	}
	s.sightings = sightings
	return silent
}
