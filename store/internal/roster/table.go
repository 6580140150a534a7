package roster

import (
	"encoding/json/v2"
	"hash/fnv"
	"maps"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Shares is the number of parts of the work. Stored rosters depend on it.
const Shares = 64

// Table is the content of the roster: it maps each share to its host. Get one from [Decode]; the zero Table is
// not usable. Methods that change it are pure.
type Table struct {
	// Hosts has the process that works under each name.
	Hosts  map[string]string `json:"hosts"`
	Shares []share           `json:"shares"`
	// Awaited has the dead hosts that are given time to return.
	Awaited map[string]waits `json:"awaited,omitempty"`
}

type share struct {
	Host string `json:"host"`
	// Term increases when the share gets another host, process or membership.
	Term kv.Revision `json:"term"`
}

// Decode reads a roster. If the record is absent or can't be read, it returns an empty roster, which
// the hosts join again.
func Decode(record []byte) Table {
	var t Table
	if json.Unmarshal(record, &t) != nil || len(t.Shares) != Shares {
		return Table{Shares: make([]share, Shares)}
	}
	return t
}

// Term returns the term of the share of a name, whichever host has it.
func (t Table) Term(name string) kv.Revision { return t.Shares[ShareOf(name)].Term }

func (t Table) encode() []byte {
	record, _ := json.Marshal(t, json.Deterministic(true)) // can't fail: the name of a host is valid UTF-8
	return record
}

func (t Table) equal(other Table) bool {
	return maps.Equal(t.Hosts, other.Hosts) && slices.Equal(t.Shares, other.Shares) && maps.Equal(t.Awaited, other.Awaited)
}

// join returns the roster with a process as the host of this name. The name keeps its shares, in a new term.
func (t Table) join(host, process string, now time.Time) Table {
	next, term := t.leave(host), t.nextTerm(now)
	next.Hosts[host] = process
	for i, s := range t.Shares {
		if s.Host == host {
			next.Shares[i] = share{Host: host, Term: term}
		}
	}
	return next
}

// leave returns the roster without a host.
func (t Table) leave(host string) Table {
	t = Table{Hosts: maps.Clone(t.Hosts), Shares: slices.Clone(t.Shares), Awaited: maps.Clone(t.Awaited)}
	if t.Hosts == nil {
		t.Hosts = map[string]string{}
	}
	delete(t.Hosts, host)
	delete(t.Awaited, host)
	for i := range t.Shares {
		if t.Shares[i].Host == host {
			t.Shares[i].Host = ""
		}
	}
	return t
}

// free returns the roster without a host for a share.
func (t Table) free(n int) Table {
	t.Shares = slices.Clone(t.Shares)
	t.Shares[n].Host = ""
	return t
}

func (t Table) newestTerm() (term kv.Revision) {
	for _, s := range t.Shares {
		term = max(term, s.Term)
	}
	return term
}

// nextTerm is at least the current time, so that terms increase even if the store was loaded from a backup.
func (t Table) nextTerm(now time.Time) kv.Revision {
	return max(kv.Revision(max(now.UnixMilli(), 0)), t.newestTerm()+1)
}

// deal returns the roster after assigning each free share to the host with the fewest.
func (t Table) deal(now time.Time) Table {
	term := t.nextTerm(now)
	t.Shares = slices.Clone(t.Shares)
	for i := range t.Shares {
		if s := &t.Shares[i]; s.Host == "" && len(t.Hosts) > 0 {
			s.Host, _ = t.fewest()
			s.Term = term
		}
	}
	return t
}

// fewest returns the host that has the fewest shares, and how many.
func (t Table) fewest() (host string, n int) {
	n = Shares + 1
	for _, name := range slices.Sorted(maps.Keys(t.Hosts)) {
		if has := t.count(name); has < n {
			host, n = name, has
		}
	}
	return host, n
}

func (t Table) count(host string) (n int) {
	for _, s := range t.Shares {
		if s.Host == host {
			n++
		}
	}
	return n
}

// surplus returns a share that a host should release, because another one has at least
// two fewer.
func (t Table) surplus(host string) (n int, ok bool) {
	if _, fewest := t.fewest(); t.count(host) < fewest+2 {
		return 0, false
	}
	return slices.IndexFunc(t.Shares, func(s share) bool { return s.Host == host }), true
}

// ShareOf returns the share of a link or a mirror topic. It depends only on the name, so the terms of a
// topic increase even if its link is deleted.
func ShareOf(name string) int {
	h := fnv.New32a()
	h.Write([]byte(name))
	return int(h.Sum32() % Shares)
}
