package roster

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/kvutil"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// scanPage is the number of records to read at a time.
const scanPage = 256

// presence is one reading of the roster and of the records of its hosts.
type presence struct {
	table    Table
	revision kv.Revision // of the roster
	hosts    map[string]hostRecord
	newest   kv.Revision // of the store

	// The records had these revisions at some time between began and ended.
	began, ended time.Time
}

// hostRecord is the record of one host. Its value is the id of the process and, if it has a lease, a
// space and the lease.
type hostRecord struct {
	process  string
	lease    kv.Lease
	revision kv.Revision
}

func (r hostRecord) encode() []byte {
	if r.lease == "" {
		return []byte(r.process)
	}
	return []byte(r.process + " " + string(r.lease))
}

func decodeHostRecord(rec kv.Record) hostRecord {
	process, lease, _ := strings.Cut(string(rec.Value), " ")
	return hostRecord{process: process, lease: kv.Lease(lease), revision: rec.Revision}
}

func (r *Roster) readPresence(ctx context.Context) (*presence, error) {
	p := &presence{hosts: map[string]hostRecord{}, began: time.Now()}

	all := kv.Range{From: r.cfg.Key, To: kv.PrefixEnd(r.cfg.Key), Limit: scanPage}
	for page, err := range kvutil.Pages(ctx, r.cfg.Backend, all, scanPage) {
		if err != nil {
			return nil, err
		}
		p.newest = page.At
		for _, rec := range page.Records {
			if name, ok := strings.CutPrefix(rec.Key, r.cfg.Key+"/"); ok {
				p.hosts[name] = decodeHostRecord(rec)
			} else {
				p.table, p.revision = r.tableOf(rec.Value), rec.Revision
			}
		}
	}

	if p.revision == 0 {
		p.table = Decode(nil)
	}
	p.ended = time.Now()
	return p, nil
}

// decodedTable is a roster with its record.
type decodedTable struct {
	record string
	table  Table
}

// tableOf is Decode for a record that is read every second, and seldom changes.
func (r *Roster) tableOf(record []byte) Table {
	last := r.lastTable.Load()
	if last == nil || last.record != string(record) {
		last = &decodedTable{record: string(record), table: Decode(record)}
		r.lastTable.Store(last)
	}
	return last.table
}

// allHaveLeases reports whether no host of the roster depends on the heartbeats of the others.
func (p *presence) allHaveLeases() bool {
	for name := range p.table.Hosts {
		if p.hosts[name].lease == "" {
			return false
		}
	}
	return true
}

// changeRoster returns the transaction that replaces the roster, if it is still the one that was read.
func (r *Roster) changeRoster(read *presence, next Table) kv.Txn {
	return kv.Txn{
		If:  []kv.Condition{{Key: r.cfg.Key, Revision: read.revision}},
		Ops: []kv.Op{{Key: r.cfg.Key, Value: next.encode()}},
	}
}

// sighting is the revision of a record, and the time when this process first read it.
type sighting struct {
	revision kv.Revision
	at       time.Time
}

// CountHosts returns the number of hosts that share the work. A dead one counts until it is evicted.
func (r *Roster) CountHosts(ctx context.Context) (int, error) {
	p, err := r.readPresence(ctx)
	if err != nil {
		return 0, err
	}
	return len(p.table.Hosts), nil
}

func (r *Roster) anyAliveIn(ctx context.Context, p *presence) (bool, error) {
	alive, err := r.anyLeaseAlive(ctx, p)
	if err != nil {
		return false, err
	}
	return alive || r.heartbeatsGoOn(p), nil
}

// anyLeaseAlive reports whether a host has a lease that has not expired, or that this process can't check.
func (r *Roster) anyLeaseAlive(ctx context.Context, p *presence) (bool, error) {
	for _, host := range p.hosts {
		if host.lease == "" {
			continue
		}
		alive, err := r.cfg.Leases.Alive(ctx, host.lease)
		if errors.Is(err, errors.ErrUnsupported) {
			return true, nil
		}
		if alive || err != nil {
			return alive, err
		}
	}
	return false, nil
}

// heartbeatsGoOn reports whether this process has seen a new record of a host without a lease recently.
func (r *Roster) heartbeatsGoOn(p *presence) bool {
	var newest kv.Revision
	for _, host := range p.hosts {
		if host.lease == "" {
			newest = max(newest, host.revision)
		}
	}

	r.others.Lock()
	defer r.others.Unlock()
	if r.others.revision != newest {
		r.others.sighting = sighting{revision: newest, at: p.ended}
	}
	return newest != 0 && p.began.Sub(r.others.at) < pacing.EvictAfter
}
