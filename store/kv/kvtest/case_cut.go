package kvtest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// network has the connections of a handle, and cuts them on demand.
type network struct {
	mu          sync.Mutex
	connections []*connection
	// writesLeft counts down to the write at which a connection is cut; 0 means never. If arrives is set, the server
	// gets that write, and its answer is lost.
	writesLeft int
	arrives    bool
	// restored is closed at the end of the last outage; nil if there was none.
	restored chan struct{}
}

func (n *network) wrap(c net.Conn) net.Conn {
	n.mu.Lock()
	defer n.mu.Unlock()
	wrapped := &connection{Conn: c, network: n}
	n.connections = append(n.connections, wrapped)
	return wrapped
}

// cutAt cuts a connection at a write from now on, counted from 1; with 0, at none.
func (n *network) cutAt(write int, arrives bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.writesLeft = write
	n.arrives = arrives
}

// countWrite reports whether the connection is cut at this write, and whether the write arrives.
func (n *network) countWrite() (cut, arrives bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.writesLeft == 0 {
		return false, true
	}
	n.writesLeft--
	return n.writesLeft == 0, n.writesLeft > 0 || n.arrives
}

func (n *network) cutAll() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.connections {
		_ = c.Close() // it may be closed already
	}
}

// cutDuring cuts all connections, and delays the writes of new ones until f has ended.
func (n *network) cutDuring(f func()) {
	restored := make(chan struct{})
	defer close(restored)
	n.mu.Lock()
	n.restored = restored
	n.mu.Unlock()

	n.cutAll()
	f()
}

func (n *network) waitUntilRestored() {
	n.mu.Lock()
	restored := n.restored
	n.mu.Unlock()
	if restored != nil {
		<-restored
	}
}

// silenceAll makes the present connections lose everything in both directions, without an error.
func (n *network) silenceAll() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.connections {
		c.silent.Store(true)
	}
}

func (n *network) isUsed() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.connections) > 0
}

type connection struct {
	net.Conn
	network *network
	// deaf is set if the connection breaks when the next answer comes.
	deaf atomic.Bool
	// silent is set if it loses all bytes.
	silent atomic.Bool
}

func (c *connection) Write(p []byte) (int, error) {
	if c.silent.Load() {
		return len(p), nil
	}

	c.network.waitUntilRestored()
	cut, arrives := c.network.countWrite()
	if cut {
		c.deaf.Store(true)
	}
	if !arrives {
		return len(p), c.Close()
	}
	return c.Conn.Write(p)
}

func (c *connection) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	for c.silent.Load() && n > 0 {
		n, err = c.Conn.Read(p)
	}
	if c.deaf.Load() {
		return 0, errors.Join(net.ErrClosed, c.Close())
	}
	return n, err
}

// behindNetwork returns the case with another handle, and its connections.
func (e *env) behindNetwork() (*env, *network) {
	n := &network{}
	other := e.another(n)
	other.must(set("connected", ""))
	if !n.isUsed() {
		e.Skipf("SKIP %s: the handles have no connections", e.check)
	}
	return other, n
}

// reconnect requires that a handle works again after its connection was cut.
func (e *env) reconnect() {
	e.Helper()
	ctx, cancel := context.WithTimeout(e.ctx, patience)
	defer cancel()
	for {
		_, err := e.Commit(ctx, kv.Txn{Ops: []kv.Op{set("connected", "")}})
		if err == nil {
			return
		}
		if ctx.Err() != nil {
			e.fail("after its connection was cut, a handle does not work again: %v", err)
		}
		time.Sleep(settleTime)
	}
}

// cutCommit cuts the connection at each of the first writes of a commit, before and after the server gets it. Another
// handle sees whether the result is true. A backend that simply sends the transaction again reports a conflict with
// itself, or applies it twice.
func cutCommit(e *env) {
	other, n := e.behindNetwork()
	for write := 1; write <= 4; write++ {
		for _, kind := range []struct{ arrives, conditional, deletes bool }{
			{true, true, false}, {true, false, false}, {false, true, false}, {true, true, true},
		} {
			key := fmt.Sprintf("write %d %+v", write, kind)
			t := kv.Txn{Ops: []kv.Op{set(key, "1")}}
			var written kv.Revision
			if kind.deletes {
				written, t.Ops = e.mustTxn(t), []kv.Op{del(key)}
			}
			if kind.conditional {
				t.If = []kv.Condition{{Key: key, Revision: written}}
			}
			start := e.all().At

			n.cutAt(write, kind.arrives)
			ctx, cancel := context.WithTimeout(e.ctx, patience)
			rev, err := other.Commit(ctx, t)
			cancel()
			n.cutAt(0, true)
			other.reconnect()

			e.must(set(key+" end", ""))
			applied := e.follow(key, start, key+" end")
			switch {
			case len(applied) > 1:
				e.fail("a Commit whose connection is cut at %s is applied %d times", key, len(applied))
			case err == nil && (len(applied) == 0 || applied[0].Revision != rev):
				e.fail("a Commit whose connection is cut at %s returns revision %d, but the changes are %s", key, rev, changesText(applied))
			case err != nil && !errors.Is(err, kv.ErrUnknownOutcome) && len(applied) > 0:
				e.fail("a Commit whose connection is cut at %s is applied, but its error does not match ErrUnknownOutcome: %v", key, err)
			}
		}
	}
}

// cutRead cuts the connection during each kind of read. It may fail, but a lost answer is not an absent record, the end
// of a range or an expired lease.
func cutRead(e *env) {
	other, n := e.behindNetwork()
	want := []kv.Record{{Key: "key", Value: []byte("1"), Revision: e.must(set("key", "1"))}}
	wrongRecords := func(got []kv.Record, err error) string {
		if err != nil {
			return ""
		}
		return recordsDifference(got, want)
	}
	type read struct {
		name  string
		wrong func(ctx context.Context) string
	}
	reads := []read{
		{"Get", func(ctx context.Context) string {
			r, err := other.Get(ctx, "key")
			return wrongRecords([]kv.Record{r}, err)
		}},
		{"GetAll", func(ctx context.Context) string { return wrongRecords(kv.GetAll(ctx, other.Backend, []string{"key"})) }},
		{"Scan", func(ctx context.Context) string {
			p, err := other.Scan(ctx, kv.Range{From: "key", Limit: 2})
			return wrongRecords(p.Records, err)
		}},
	}
	if lease, ok := other.grant(longTTL); ok {
		leases := kv.Leases(other.Backend)
		reads = append(reads, read{"Alive", func(ctx context.Context) string {
			if alive, err := leases.Alive(ctx, lease); err == nil && !alive {
				return "false for a new lease of an hour"
			}
			return ""
		}}, read{"Renew", func(ctx context.Context) string {
			if errors.Is(leases.Renew(ctx, lease), kv.ErrExpired) {
				return "ErrExpired for a new lease of an hour"
			}
			return ""
		}})
	}

	for _, r := range reads {
		n.cutAt(1, true)
		ctx, cancel := context.WithTimeout(e.ctx, patience)
		wrong := r.wrong(ctx)
		cancel()
		n.cutAt(0, true)
		if wrong != "" {
			e.fail("a call of %s whose connection is cut returns %s", r.name, wrong)
		}
		other.reconnect()
	}
}

// cutWatch requires that a watch continues after its connection was cut, or ends with an error. It must not stay
// silent.
func cutWatch(e *env) {
	other, n := e.behindNetwork()
	if err := e.wakes(other, n.cutAll); err != nil {
		e.Logf("the watch ends with error %v", err)
	}
}

// cutWatchBeforeChange cuts the connections of watches that have yielded nothing, and commits before they can connect
// again. Each must continue from its own revision, or end with an error. One is from the revision of the new store,
// because an engine may take 0 for the newest.
func cutWatchBeforeChange(e *env) {
	start := e.all().At
	other, n := e.behindNetwork()
	l := newLedger(other)
	followers := []*follower{l.startWatch("key", start, quickConsumer), l.startWatch("key", l.start, quickConsumer)}
	time.Sleep(settleTime)

	t := kv.Txn{Ops: []kv.Op{set("key", "while cut")}}
	n.cutDuring(func() { l.note(t, e.mustTxn(t)) })

	for _, f := range followers {
		switch err := f.compare(""); {
		case errors.Is(err, errPatience) || errors.Is(err, errEnded):
			e.fail("after its connection was cut before its first change, %v", err)
		case err != nil:
			e.Logf("the watch ends with an error: %v", err)
		}
	}
}
