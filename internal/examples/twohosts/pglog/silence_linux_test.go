package pglog

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
)

// TestDeepPostgresSilentMachine shows the effect of these options.
func TestConnectionsHaveASilenceLimit(t *testing.T) {
	f := &fixture{T: t, ctx: t.Context()}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	f.check(err)
	defer listener.Close()

	config, err := pgxpool.ParseConfig("")
	f.check(err)
	pool, err := newPool(f.ctx, config) // it does not connect
	f.check(err)
	defer pool.Close()
	conn, err := pool.Config().ConnConfig.DialFunc(f.ctx, "tcp", listener.Addr().String())
	f.check(err)
	defer conn.Close()

	for name, option := range map[string]struct{ level, number, want int }{
		"TCP_USER_TIMEOUT": {syscall.IPPROTO_TCP, tcpUserTimeout, 10_000},
		"SO_KEEPALIVE":     {syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, 1},
		"TCP_KEEPIDLE":     {syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE, 5},
		"TCP_KEEPINTVL":    {syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL, 1},
	} {
		f.withSocket(conn.(*net.TCPConn), func(fd int) {
			if got, err := syscall.GetsockoptInt(fd, option.level, option.number); err != nil || got != option.want {
				t.Errorf("%s is %d, %v; want %d", name, got, err, option.want)
			}
		})
	}
}

func (f *fixture) withSocket(conn *net.TCPConn, use func(fd int)) {
	raw, err := conn.SyscallConn()
	f.check(err)
	f.check(raw.Control(func(fd uintptr) { use(int(fd)) }))
}

func TestDeepPostgresSilentMachine(t *testing.T) {
	postgres.SkipUnlessDeep(t)
	runAll(t, map[string]func(*fixture){
		"a read without a deadline ends":           testReadFromSilentMachine,
		"a change that waits ends, and is aborted": testChangeOnSilentMachine,
		"a slow statement goes on":                 testSlowStatement,
		"the lease gets a new connection":          testLeaseOnSilentMachine,
	})
}

// Retention makes this call while it holds the topic's lock.
func testReadFromSilentMachine(f *fixture) {
	log, r := f.ownBehindRelay()
	f.check(errorOf(log.Describe(f.ctx, "t")))
	r.silence()

	ended := make(chan error, 1)
	go func() { ended <- errorOf(log.Describe(f.Context(), "t")) }()
	f.Logf("Describe returns %v", f.await(ended)) // nil if the pool's ping has met the silence
	f.check(errorOf(log.Describe(f.ctx, "t")))
}

// The machine has acknowledged the statement, so only the probes can find that it is gone.
func testChangeOnSilentMachine(f *fixture) {
	log, r := f.ownBehindRelay()
	produced, unblock := f.produceBehindLock(log, "late")
	time.Sleep(time.Second) // for a delayed acknowledgement
	r.silence()

	if err := f.await(produced); !errors.Is(err, syscall.ETIMEDOUT) {
		f.Fatalf("Produce returns %v, want ETIMEDOUT", err)
	}
	f.has(log)
	unblock()
	f.check(log.Produce(f.ctx, "t", 0, nil, []byte("next")))
	f.has(log, "next")
}

func testSlowStatement(f *fixture) {
	log, _ := f.ownBehindRelay()
	produced, unblock := f.produceBehindLock(log, "slow")
	time.Sleep(silenceLimit + 3*time.Second)
	unblock()

	f.check(f.await(produced))
	f.has(log, "slow")
}

func testLeaseOnSilentMachine(f *fixture) {
	log, r := f.ownBehindRelay()
	r.silence()
	f.keepsLease(log)
}

// await returns the result of a call that has no deadline of its own.
func (f *fixture) await(result <-chan error) error {
	f.Helper()
	select {
	case err := <-result:
		return err
	case <-time.After(time.Minute):
		f.Fatal("the call still waits, although new connections work")
		return nil
	}
}

// produceBehindLock begins a call without a deadline, which waits in PostgreSQL until unblock.
func (f *fixture) produceBehindLock(log *Log, value string) (result <-chan error, unblock func()) {
	blocker, err := f.log.db.data.Begin(f.ctx)
	f.check(err)
	unblock = sync.OnceFunc(func() { f.check(blocker.Rollback(context.Background())) })
	f.Cleanup(unblock)
	f.check(errorOf(blocker.Exec(f.ctx, `select from pglog.partitions for update`)))

	produced := make(chan error, 1)
	go func() { produced <- log.Produce(f.Context(), "t", 0, nil, []byte(value)) }()
	f.finds(`select from pg_stat_activity where datname = current_database() and wait_event = 'transactionid'`)
	return produced, unblock
}

// relay stands for the machine of the database, whose server has no TCP port in tests.
type relay struct {
	fixture *fixture
	conns   sync.Map // has each accepted *net.TCPConn as a key
}

// ownBehindRelay hands the log over to an owner that connects through a relay.
func (f *fixture) ownBehindRelay() (*Log, *relay) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	f.check(err)
	r := &relay{fixture: f}
	go r.serve(listener)

	config := f.config.Copy()
	config.ConnConfig.Host, config.ConnConfig.Port = "127.0.0.1", uint16(listener.Addr().(*net.TCPAddr).Port)
	db := f.open(config)
	f.Cleanup(func() { // before the pools close, which would wait for the silent connections
		listener.Close()
		for conn := range r.conns.Range {
			conn.(*net.TCPConn).SetLinger(0)
			conn.(*net.TCPConn).Close()
		}
	})
	return f.handOver(db), r
}

func (r *relay) serve(listener *net.TCPListener) {
	server := r.fixture.config.ConnConfig
	for {
		near, err := listener.AcceptTCP()
		if err != nil {
			return
		}
		far, err := net.Dial(pgconn.NetworkAddress(server.Host, server.Port))
		if err != nil {
			near.Close()
			continue
		}

		near.SetKeepAlive(false) // a dead machine sends no probes
		r.conns.Store(near, true)
		go func() {
			io.Copy(far, near)
			far.Close()
		}()
		go func() {
			io.Copy(near, far)
			r.conns.Delete(near)
			near.Close()
		}()
	}
}

// silence makes the kernel drop what arrives on the relay's connections, as if its machine had died. New connections
// work, as after a failover of PostgreSQL.
func (r *relay) silence() {
	dropAll := []syscall.SockFilter{{Code: syscall.BPF_RET | syscall.BPF_K, K: 0}}
	for conn := range r.conns.Range {
		r.fixture.withSocket(conn.(*net.TCPConn), func(fd int) {
			//lint:ignore SA1019 its successor is not in the standard library
			r.fixture.check(syscall.AttachLsf(fd, dropAll))
		})
	}
}
