package roster

import "sync"

// lastSeen is what a process knows of the roster without a read.
type lastSeen struct {
	mu      sync.Mutex
	process string
	hosts   map[string]string // of a Table, so it is never modified
}

func (s *lastSeen) begin(process string, t Table) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.process, s.hosts = process, t.Hosts
}

// update notes a later table, unless a successor of the process uses the same Roster.
func (s *lastSeen) update(process string, t Table) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.process == process {
		s.hosts = t.Hosts
	}
}

// Process returns the id under which this process has last tried to join, or "". It is set before others can see it.
func (r *Roster) Process() string {
	r.seen.mu.Lock()
	defer r.seen.mu.Unlock()
	return r.seen.process
}

// OtherHosts returns the names of the other hosts, by the id of their process. It reads nothing: the table is the last
// one that [Roster.Join] has read or [Membership.MarkSurplus] has got. A dead host counts until it is evicted.
func (r *Roster) OtherHosts() map[string]string {
	r.seen.mu.Lock()
	defer r.seen.mu.Unlock()

	others := map[string]string{}
	for name, process := range r.seen.hosts {
		if process != r.seen.process {
			others[process] = name
		}
	}
	return others
}
