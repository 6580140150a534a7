package roster

import (
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// TermOf returns the term in which this host has the share of a name; 0 if it does not have the share, or has marked it
// as surplus. The table must not be older than [Membership.Joined].
func (m *Membership) TermOf(t Table, name string) kv.Revision {
	n := ShareOf(name)
	s := t.Shares[n]
	if s.Host != m.roster.cfg.Host || s.Term == m.surplus[n] {
		return 0
	}
	return s.Term
}

// MarkSurplus chooses the shares that this host gives to others, and reports whether the choice has changed. The host
// must stop their work, and then call [Membership.ReleaseSurplus]. The table is also kept for [Roster.OtherHosts].
func (m *Membership) MarkSurplus(t Table) bool {
	m.roster.seen.update(m.process, t)

	host, earlier := m.roster.cfg.Host, m.surplus
	plan := m.surplus.freeIn(t, host).deal(time.Now())
	for {
		n, ok := plan.surplus(host)
		if !ok {
			return m.surplus != earlier
		}
		m.surplus[n] = t.Shares[n].Term
		plan = plan.free(n).deal(time.Now())
	}
}

// ReleaseSurplus lets the steward free the marked shares. Their work must have stopped.
func (m *Membership) ReleaseSurplus() { m.steward.release(m.surplus) }
