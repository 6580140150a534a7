package pglog

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// handOver releases the log, and makes db its owner.
func (f *fixture) handOver(db *Database) *Log {
	f.check(f.log.change(f.ctx, `call pglog.release($1)`))
	log, err := db.TakeOver(f.ctx)
	f.check(err)
	return log
}

// keepsLease fails if a standby takes over before the owner has renewed its lease.
func (f *fixture) keepsLease(owner *Log) {
	since := time.Now()
	s := standby{db: f.open(f.config)}

	ctx, stop := context.WithCancel(f.ctx)
	var keeper sync.WaitGroup
	keeper.Go(func() { f.Logf("Keep returns %v", owner.Keep(ctx)) })
	defer keeper.Wait()
	defer stop()

	for ; owner.renewed.Load().Before(since); time.Sleep(pollPeriod) {
		successor, err := s.poll(f.ctx)
		if successor != nil {
			f.Fatal("a standby takes over, although the owner's new connections work")
		}
		if f.ctx.Err() != nil {
			f.Fatalf("the lease is neither renewed nor taken over: %v", err)
		}
	}
}

// mutedConn loses what it should send, but no kernel ends it, as behind a proxy that hangs.
type mutedConn struct {
	net.Conn
	isMuted atomic.Bool
}

func (c *mutedConn) Write(message []byte) (int, error) {
	if c.isMuted.Load() {
		return len(message), nil
	}
	return c.Conn.Write(message)
}

func testLeaseBesideMutedConnection(f *fixture) {
	config := f.config.Copy()
	config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return &mutedConn{Conn: conn}, err
	}
	owner := f.handOver(f.open(config))

	pooled, err := owner.db.lease.Acquire(f.ctx)
	f.check(err)
	conn := pooled.Conn().PgConn().Conn().(*mutedConn)
	defer conn.Close() // or the pool's Close would wait for it
	conn.isMuted.Store(true)
	pooled.Release()

	f.keepsLease(owner)
}
