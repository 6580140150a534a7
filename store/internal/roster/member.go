package roster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store/internal/kvutil"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Reasons why a host can't join the roster, or why its membership has ended.
var (
	ErrReplaced = fmt.Errorf("%w: another process has begun the work under the name of this host", kv.ErrConflict)
	errSilent   = fmt.Errorf("%w: this host could not tell the others in time that it is alive", kv.ErrUnknownOutcome)
	ErrEvicted  = errors.New("store: this process is no longer one of the hosts")
	errRestored = errors.New("store: the backend has gone back to an earlier revision")
)

// Identity is a process as the other hosts know it. It outlasts its memberships, and is not safe for concurrent use.
type Identity struct {
	process string

	// claimed is set once the process may have been in the roster. From then on it replaces only its
	// predecessor: any other process that got the name after revision since is a later one.
	claimed     bool
	predecessor string
	since       kv.Revision

	// Beside other hosts, the process does not join for the absence after it has lost a membership.
	lostAt  time.Time
	absence time.Duration
	// losses counts the memberships that it has lost in a row.
	losses int
	// keepsShares is set from a join until the process finds that other hosts may have had its shares.
	keepsShares bool
	// leftInTerm is the newest term of the roster when the process has last left it.
	leftInTerm kv.Revision
}

// NewIdentity returns the identity of a process that has never joined.
func NewIdentity() *Identity { return &Identity{process: rand.Text()} }

// replacedBy reports whether holder, which has the name and wrote its record at a revision, is a later
// process. The revision of the roster would not tell: a backup has earlier processes, and any host changes it.
func (id *Identity) replacedBy(holder string, revision kv.Revision) bool {
	known := holder == "" || holder == id.process || holder == id.predecessor
	return id.claimed && !known && revision > id.since
}

// Membership is one stay of a process in the roster. Its methods are safe for concurrent use, except that
// TermOf, MarkSurplus, ReleaseSurplus and Leave belong to the goroutine that uses its [Identity].
type Membership struct {
	roster  *Roster
	id      *Identity
	process string
	lease   kv.Lease    // empty if the backend has no leases
	joined  kv.Revision // the revision of the roster that it began with
	// continues is the result of [Membership.Continues].
	continues bool
	// patientUntil is the time before which this host awaits dead ones; see [Table.await].
	patientUntil time.Time

	// life is done when the membership has ended; its cause says why.
	life context.Context
	end  context.CancelCauseFunc

	steward *steward
	surplus releasedTerms // their work may still be stopping

	mu             sync.Mutex
	confirmed      time.Time   // the begin of the last successful confirmation
	latest         *presence   // as read by that confirmation
	recordRevision kv.Revision // of this host's record
	heartbeatsEnd  time.Time   // until then, a host with a lease also writes heartbeats
	lastFailure    error
}

// Join adds a process to the roster. The membership lasts beyond ctx, until it is ended. The error is
// [ErrReplaced] if a later process has the name, and matches [kv.ErrUnknownOutcome] if the backend keeps failing.
func (r *Roster) Join(ctx context.Context, id *Identity) (*Membership, error) {
	began := time.Now()
	for {
		m, err := r.tryJoin(ctx, id)
		switch {
		case err == nil, errors.Is(err, ErrReplaced), kvutil.IsFinal(err):
			return m, err
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, kv.ErrConflict):
			continue // another host has changed the roster
		case time.Since(began) >= pacing.LeaseTimeout:
			return nil, fmt.Errorf("%w: %v", errSilent, err)
		}
		sleep.For(ctx, RetryPause)
	}
}

func (r *Roster) tryJoin(ctx context.Context, id *Identity) (*Membership, error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()

	p, err := r.readPresence(ctx)
	if err != nil {
		return nil, err
	}
	host := r.cfg.Host
	if id.replacedBy(p.table.Hosts[host], p.hosts[host].revision) {
		r.seen.update(id.process, p.table)
		return nil, ErrReplaced
	}
	if !id.claimed {
		id.predecessor = p.table.Hosts[host]
	}
	if p.table.Hosts[host] != id.process && p.table.newestTerm() != id.leftInTerm {
		id.keepsShares = false
	}

	lease, err := r.cfg.Leases.Grant(ctx, pacing.EvictAfter)
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return nil, err
	}
	record := hostRecord{process: id.process, lease: lease}
	next := p.table.join(host, id.process, time.Now()).deal(time.Now())
	t := r.changeRoster(p, next)
	t.Ops = append(t.Ops, kv.Op{Key: r.hostKey(host), Value: record.encode()})

	r.seen.begin(id.process, next)
	rev, err := r.cfg.Backend.Commit(ctx, t)
	if !errors.Is(err, kv.ErrConflict) {
		id.claimed = true
		id.since = p.newest
	}
	if err != nil {
		return nil, err
	}

	record.revision = rev
	p.hosts[host] = record
	p.table, p.revision = next, rev

	m := &Membership{roster: r, id: id, process: id.process, lease: lease, joined: rev, recordRevision: rev}
	m.continues, m.patientUntil = id.keepsShares, time.Now().Add(pacing.EvictAfter)
	m.life, m.end = context.WithCancelCause(context.WithoutCancel(ctx))
	m.steward = newSteward(m)
	m.noteConfirmed(p.began, p)

	// On a slow store, joining has used up much of pacing.LeaseTimeout.
	if m.silence() >= pacing.ConfirmInterval {
		if err := m.confirm(ctx); err != nil {
			m.end(err)
			return nil, err
		}
	}
	id.keepsShares = true
	return m, nil
}

// Joined returns the revision of the roster that the membership began with.
func (m *Membership) Joined() kv.Revision { return m.joined }

// Continues reports whether the process has the shares of its last membership again, and no other host has had them
// meanwhile. That is usual after an outage of the backend.
func (m *Membership) Continues() bool { return m.continues }

// End ends the membership, and releases no shares: the other hosts get them when they evict this one.
func (m *Membership) End() { m.end(nil) }

// Wait waits until the membership has ended, and returns why.
func (m *Membership) Wait() error {
	<-m.life.Done()
	return context.Cause(m.life)
}

// RunSteward evicts dead hosts and assigns released shares, until the membership ends.
func (m *Membership) RunSteward() { m.steward.run() }

// Step does one round of KeepAlive and of RunSteward at once, for a simulation that controls time. An error ends the
// membership, unless ctx is done.
func (m *Membership) Step(ctx context.Context) error {
	if err := m.confirm(ctx); err != nil {
		if ctx.Err() == nil {
			m.end(err)
		}
		return err
	}
	m.steward.tend(ctx, nil)
	return nil
}

// TooLateToStop reports whether the time has passed within which a silent host must have stopped its work.
func (m *Membership) TooLateToStop() bool {
	return m.silence() >= pacing.LeaseTimeout+pacing.BackendPatience
}

// silence returns the time since the last confirmation. It uses both clocks, because the monotonic
// clock stops while the machine is suspended, and the other one can be set.
func (m *Membership) silence() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	return max(now.Sub(m.confirmed), now.Round(0).Sub(m.confirmed.Round(0)))
}

// Check returns why the membership has ended, or nil while the host may work.
func (m *Membership) Check() error {
	if m.silence() >= pacing.LeaseTimeout {
		m.expire()
	}
	return context.Cause(m.life)
}

func (m *Membership) expire() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.lastFailure == nil {
		m.end(errSilent)
	} else {
		m.end(fmt.Errorf("%w: %v", errSilent, m.lastFailure))
	}
}

// KeepAlive confirms the membership until it ends, and ends it when a confirmation is too late. It
// sends none while blocked reports true and another host can do the work.
func (m *Membership) KeepAlive(blocked func() bool) {
	for m.Check() == nil {
		ctx, cancel := context.WithTimeout(m.life, pacing.LeaseTimeout-m.silence())
		cancelExpiry := context.AfterFunc(ctx, m.expire) // a call may return long after ctx is done

		sleep.For(ctx, pacing.ConfirmInterval-m.silence())
		for ctx.Err() == nil && blocked() && !m.alone() {
			sleep.For(ctx, RetryPause)
		}
		if m.Check() == nil {
			if err := m.confirm(ctx); err != nil && ctx.Err() == nil {
				m.end(err)
			}
		}
		if ctx.Err() != nil {
			m.expire()
		}

		cancelExpiry()
		cancel()
	}
}

func (m *Membership) alone() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.latest.table.Hosts) == 1
}

// confirm tells the other hosts that this one is alive, and checks that it is still in the roster. Its
// calls run concurrently, so that it lasts for one round trip. They are repeated until ctx is done.
func (m *Membership) confirm(ctx context.Context) error {
	began := time.Now()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	run := func(call func(context.Context) error) {
		if err := m.repeat(ctx, call); err != nil {
			fail(err)
		}
	}

	var calls []func(context.Context) error
	beating := m.needsHeartbeats()
	if beating {
		calls = append(calls, m.heartbeat)
	}
	if m.lease != "" {
		calls = append(calls, m.renew)
	}
	var p *presence
	calls = append(calls, func(ctx context.Context) (err error) {
		p, err = m.readOwnPresence(ctx)
		if err == nil && !beating && !p.allHaveLeases() {
			run(m.heartbeat) // a host without leases has just joined
		}
		return err
	})
	pacing.Concurrently(calls, run)

	if err := context.Cause(ctx); err != nil {
		return err
	}
	m.noteConfirmed(began, p)
	m.steward.offer(p)
	return nil
}

// repeat makes a call until it succeeds, ctx is done, or its error ends the membership.
func (m *Membership) repeat(ctx context.Context, call func(context.Context) error) error {
	for ctx.Err() == nil {
		err := call(ctx)
		if err == nil || errors.Is(err, ErrEvicted) || errors.Is(err, errRestored) || kvutil.IsFinal(err) {
			return err
		}

		m.mu.Lock()
		m.lastFailure = err
		m.mu.Unlock()
		if !errors.Is(err, kv.ErrConflict) {
			sleep.For(ctx, RetryPause)
		}
	}
	return ctx.Err()
}

func (m *Membership) noteConfirmed(began time.Time, p *presence) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if !p.allHaveLeases() {
		m.heartbeatsEnd = began.Add(heartbeatGrace)
	}
	if began.Before(m.confirmed) {
		return
	}
	m.confirmed = began
	m.latest = p
	m.lastFailure = nil
}

func (m *Membership) needsHeartbeats() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lease == "" || time.Now().Before(m.heartbeatsEnd)
}

// readOwnPresence reads the roster, and checks that this process is in it.
func (m *Membership) readOwnPresence(ctx context.Context) (*presence, error) {
	m.mu.Lock()
	known := m.latest
	m.mu.Unlock()

	p, err := m.roster.readPresence(ctx)
	switch {
	case err != nil:
		return nil, err
	case p.newest < known.newest, p.revision < known.revision:
		return nil, errRestored
	case !m.IsIn(p.table):
		return nil, ErrEvicted
	}
	return p, nil
}

// IsIn reports whether this process has the name of its host in a table.
func (m *Membership) IsIn(t Table) bool { return t.Hosts[m.roster.cfg.Host] == m.process }

func (m *Membership) renew(ctx context.Context) error {
	err := m.roster.cfg.Leases.Renew(ctx, m.lease)
	if errors.Is(err, kv.ErrExpired) {
		return fmt.Errorf("%w: %v", ErrEvicted, err)
	}
	return err
}

// WriteRecord writes this host's record again, to find out whether the backend accepts commits. Its error does not end
// the membership. It writes nothing beside heartbeats, which show the same, and which a conflict would delay.
func (m *Membership) WriteRecord(ctx context.Context) error {
	if m.needsHeartbeats() {
		return nil
	}
	return kvutil.Retry(ctx, isConflict, func() error { return m.heartbeat(ctx) })
}

// heartbeat writes this host's record again, unless another process has deleted or replaced it.
func (m *Membership) heartbeat(ctx context.Context) error {
	m.mu.Lock()
	own := hostRecord{process: m.process, lease: m.lease, revision: m.recordRevision}
	m.mu.Unlock()

	key := m.roster.hostKey(m.roster.cfg.Host)
	rev, err := m.roster.cfg.Backend.Commit(ctx, kv.Txn{
		If:  []kv.Condition{{Key: key, Revision: own.revision}},
		Ops: []kv.Op{{Key: key, Value: own.encode()}},
	})
	if errors.Is(err, kv.ErrConflict) { // perhaps with an earlier heartbeat whose answer was lost
		rec, readErr := m.roster.cfg.Backend.Get(ctx, key)
		switch {
		case readErr != nil:
			return readErr
		case decodeHostRecord(rec).process != m.process:
			return ErrEvicted
		case rec.Revision < own.revision:
			return errRestored
		}
		rev = rec.Revision
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.recordRevision = max(m.recordRevision, rev)
	return err
}

// Leave ends the membership and releases all shares, so that others can take them at once. The work
// must have stopped.
func (m *Membership) Leave() {
	m.end(nil)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(m.life), pacing.LeaseTimeout)
	defer cancel()

	host := m.roster.cfg.Host
	err := kvutil.Retry(ctx, isConflict, func() error {
		p, err := m.roster.readPresence(ctx)
		if err != nil || !m.IsIn(p.table) {
			return err
		}
		m.id.leftInTerm = p.table.newestTerm()
		t := m.roster.changeRoster(p, p.table.leave(host).deal(time.Now()))
		t.Ops = append(t.Ops, kv.Op{Key: m.roster.hostKey(host), Delete: true})
		_, err = m.roster.cfg.Backend.Commit(ctx, t)
		return err
	})
	if err != nil {
		m.roster.cfg.Warn(ctx, "the host could not release its shares: the other hosts get them in a few seconds", err)
	}
}
