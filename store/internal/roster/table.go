package roster

import (
	"hash/fnv"
	"maps"
	"slices"
	"time"

	"github.com/go-json-experiment/json"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The work of a cluster is divided into shares. The name of a link or mirror topic determines its
// share. One record, the roster, assigns the shares to hosts. Each host also has a record of its own.
//
//   - In each ConfirmInterval, a host confirms its membership: it reads the roster, and renews its
//     lease or writes its record again (a heartbeat). It stops its work if it could not do that for
//     leaseTimeout.
//   - Another host evicts it when its lease of evictAfter has expired, or when its record has not
//     changed for that time, by the clock of the other host.
//   - A host stops the work of a share before it releases the share.
//   - Each change of the roster requires that the roster is still the one that was read.
//
// A call to the backend can last for backendPatience after its context is done. Even then, a host stops
// before it is evicted. The clocks may show different times, but their speeds must not differ by more
// than a tenth. Processes of different versions work together, so these numbers can't change.
const (
	Shares          = 64
	ConfirmInterval = time.Second
	leaseTimeout    = 3 * time.Second
	backendPatience = 2 * time.Second
	evictAfter      = 6 * time.Second
)

// Table is the content of the roster: it maps each share to its host. Methods that change it are pure.
type Table struct {
	// Hosts has the process that works under each name.
	Hosts  map[string]string `json:"hosts"`
	Shares []share           `json:"shares"`
}

type share struct {
	Host string `json:"host"`
	// Term increases when the share gets another host or process.
	Term kv.Revision `json:"term"`
}

// Decode reads a roster. If the record is absent or can't be read, it returns an empty roster, which
// the hosts join again.
func Decode(record []byte) Table {
	var r Table
	if json.Unmarshal(record, &r) != nil || len(r.Shares) != Shares {
		return Table{Shares: make([]share, Shares)}
	}
	return r
}

func (r Table) encode() []byte {
	record, _ := json.Marshal(r, json.Deterministic(true)) // can't fail: the name of a host is valid UTF-8
	return record
}

func (r Table) equal(other Table) bool {
	return maps.Equal(r.Hosts, other.Hosts) && slices.Equal(r.Shares, other.Shares)
}

// join returns the roster with a process as the host of this name. If another process had the name, its
// shares become free.
func (r Table) join(host, process string) Table {
	r = r.leave(host)
	r.Hosts[host] = process
	return r
}

// leave returns the roster without a host.
func (r Table) leave(host string) Table {
	r = Table{Hosts: maps.Clone(r.Hosts), Shares: slices.Clone(r.Shares)}
	if r.Hosts == nil {
		r.Hosts = map[string]string{}
	}
	delete(r.Hosts, host)
	for i := range r.Shares {
		if r.Shares[i].Host == host {
			r.Shares[i].Host = ""
		}
	}
	return r
}

// free returns the roster without a host for a share.
func (r Table) free(n int) Table {
	r.Shares = slices.Clone(r.Shares)
	r.Shares[n].Host = ""
	return r
}

// deal returns the roster after assigning each free share to the host with the fewest. A new term is at least
// the current time, so that terms increase even if the store was restored from a backup.
func (r Table) deal(now time.Time) Table {
	r.Shares = slices.Clone(r.Shares)
	term := kv.Revision(max(now.UnixMilli(), 1))
	for _, s := range r.Shares {
		term = max(term, s.Term+1)
	}
	for i := range r.Shares {
		if s := &r.Shares[i]; s.Host == "" && len(r.Hosts) > 0 {
			s.Host, _ = r.fewest()
			s.Term = term
		}
	}
	return r
}

// fewest returns the host that has the fewest shares, and how many.
func (r Table) fewest() (host string, n int) {
	n = Shares + 1
	for _, name := range slices.Sorted(maps.Keys(r.Hosts)) {
		if has := r.count(name); has < n {
			host, n = name, has
		}
	}
	return host, n
}

func (r Table) count(host string) (n int) {
	for _, s := range r.Shares {
		if s.Host == host {
			n++
		}
	}
	return n
}

// surplus returns a share that a host should release, because another one has at least
// two fewer.
func (r Table) surplus(host string) (n int, ok bool) {
	if _, fewest := r.fewest(); r.count(host) < fewest+2 {
		return 0, false
	}
	return slices.IndexFunc(r.Shares, func(s share) bool { return s.Host == host }), true
}

// ShareOf returns the share of a link or a mirror topic. It depends only on the name, so the terms of a
// topic increase even if its link is deleted.
func ShareOf(name string) int {
	h := fnv.New32a()
	h.Write([]byte(name))
	return int(h.Sum32() % Shares)
}
