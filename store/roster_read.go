package store

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/kvloop"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// presence is one reading of the roster and of the records of its hosts.
type presence struct {
	roster   roster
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

func (c *Cluster) readPresence(ctx context.Context) (*presence, error) {
	p := &presence{hosts: map[string]hostRecord{}, began: realNow()}

	all := kv.Range{From: c.rosterKey, To: kv.PrefixEnd(c.rosterKey), Limit: scanPage}
	for page, err := range kvloop.Pages(ctx, c.exempt, all, scanPage) {
		if err != nil {
			return nil, err
		}
		p.newest = page.At
		for _, rec := range page.Records {
			if name, ok := strings.CutPrefix(rec.Key, c.rosterKey+"/"); ok {
				p.hosts[name] = decodeHostRecord(rec)
			} else {
				p.roster, p.revision = c.rosterOf(rec.Value), rec.Revision
			}
		}
	}

	if p.revision == 0 {
		p.roster = decodeRoster(nil)
	}
	p.ended = realNow()
	return p, nil
}

// decodedRoster is a roster with its record.
type decodedRoster struct {
	record string
	roster roster
}

// rosterOf is decodeRoster for a record that is read every second, and seldom changes.
func (c *Cluster) rosterOf(record []byte) roster {
	last := c.lastRoster.Load()
	if last == nil || last.record != string(record) {
		last = &decodedRoster{record: string(record), roster: decodeRoster(record)}
		c.lastRoster.Store(last)
	}
	return last.roster
}

// allHaveLeases reports whether no host of the roster depends on the heartbeats of the others.
func (p *presence) allHaveLeases() bool {
	for name := range p.roster.Hosts {
		if p.hosts[name].lease == "" {
			return false
		}
	}
	return true
}

// changeRoster returns the transaction that replaces the roster, if it is still the one that was read.
func (c *Cluster) changeRoster(read *presence, next roster) kv.Txn {
	return kv.Txn{
		If:  []kv.Condition{{Key: c.rosterKey, Revision: read.revision}},
		Ops: []kv.Op{{Key: c.rosterKey, Value: next.encode()}},
	}
}

// sighting is the revision of a record, and the time when this process first read it.
type sighting struct {
	revision kv.Revision
	at       time.Time
}

// otherHosts reports whether processes with a host name are working. It is for processes without one.
func (c *Cluster) otherHosts(ctx context.Context) (bool, error) {
	p, err := c.readPresence(ctx)
	if err != nil {
		return false, err
	}

	if alive, err := c.anyHostAlive(ctx, p); err != nil || !alive {
		return false, err
	}

	c.opts.Logger.LogAttrs(ctx, slog.LevelWarn, "Options.Host is empty, and other processes of this cluster have set it: set it here, too",
		slog.String("cluster", c.id))
	return true, nil
}

func (c *Cluster) anyHostAlive(ctx context.Context, p *presence) (bool, error) {
	alive, err := c.anyLeaseAlive(ctx, p)
	if err != nil {
		return false, err
	}
	return alive || c.heartbeatsGoOn(p), nil
}

// anyLeaseAlive reports whether a host has a lease that has not expired, or that this process can't check.
func (c *Cluster) anyLeaseAlive(ctx context.Context, p *presence) (bool, error) {
	for _, host := range p.hosts {
		if host.lease == "" {
			continue
		}
		alive, err := c.leases.Alive(ctx, host.lease)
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
func (c *Cluster) heartbeatsGoOn(p *presence) bool {
	var newest kv.Revision
	for _, host := range p.hosts {
		if host.lease == "" {
			newest = max(newest, host.revision)
		}
	}

	c.others.Lock()
	defer c.others.Unlock()
	if c.others.revision != newest {
		c.others.sighting = sighting{revision: newest, at: p.ended}
	}
	return newest != 0 && p.began.Sub(c.others.at) < evictAfter
}
