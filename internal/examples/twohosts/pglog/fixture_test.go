package pglog

import (
	"context"
	"crypto/rand"
	"math"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// fixture is a database whose owner has the empty topic "t". Nothing renews the lease.
type fixture struct {
	*testing.T
	ctx    context.Context
	config *pgxpool.Config // of a role that owns the database, and is no superuser
	log    *Log

	// beforeWrite, if set, gets the next bytes that the owner sends, and returns how many of them arrive. That
	// connection then behaves like one of a frozen process, and appears in frozen.
	beforeWrite atomic.Pointer[func(message []byte) int]
	frozen      chan *freezableConn
}

// runAll gives each test a database on one server, whose defaults are wrong for the log.
func runAll(t *testing.T, tests map[string]func(*fixture)) {
	server := postgres.NewForTest(t, "fsync=off", "synchronous_commit=off", "default_transaction_isolation=repeatable read")
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { test(newFixture(t, server)) })
	}
}

func newFixture(t *testing.T, server *postgres.Server) *fixture {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	f := &fixture{T: t, ctx: ctx, frozen: make(chan *freezableConn, 1)}

	admin, err := pgx.Connect(ctx, server.ConnString())
	f.check(err)
	defer admin.Close(ctx)
	name := rand.Text()
	quoted := pgx.Identifier{name}.Sanitize()
	for _, statement := range []string{"create user " + quoted, "create database " + quoted + " owner " + quoted} {
		_, err := admin.Exec(ctx, statement)
		f.check(err)
	}
	f.config, err = pgxpool.ParseConfig(server.ConnString() + " pool_max_conns=8 user=" + name + " dbname=" + name)
	f.check(err)

	freezable := f.config.Copy()
	freezable.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false }
	freezable.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return &freezableConn{Conn: conn, fixture: f, broken: make(chan struct{})}, err
	}
	f.log, err = f.open(freezable).TakeOver(ctx)
	f.check(err)
	f.check(f.log.Grow(ctx, "t", 1, nil))
	return f
}

func (f *fixture) check(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) open(config *pgxpool.Config) *Database {
	db, err := Open(f.ctx, config, "east")
	f.check(err)
	f.Cleanup(db.Close)
	return db
}

func (f *fixture) setLease(d time.Duration) {
	f.check(f.log.change(f.ctx, `call pglog.renew($1, $2)`, d))
}

// takeOver is TakeOver in another process, without the time of grace.
func (f *fixture) takeOver() *Log {
	f.Helper()
	db := f.open(f.config)
	for {
		log, err := (&standby{db: db, expiredPolls: gracePolls}).poll(f.ctx)
		if log != nil {
			return log
		}
		if f.ctx.Err() != nil {
			f.Fatalf("the takeover is blocked: %v", err)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// finds waits until a query returns a row.
func (f *fixture) finds(query string) {
	f.Helper()
	for db := f.open(f.config); ; time.Sleep(10 * time.Millisecond) {
		found, err := db.data.Exec(f.ctx, query)
		f.check(err)
		if found.RowsAffected() > 0 {
			return
		}
	}
}

func (f *fixture) produce(value string) error {
	return f.log.Produce(f.ctx, "t", 0, nil, []byte(value))
}

func (f *fixture) values(log *Log) (values []string) {
	f.Helper()
	entries, err := log.Read(f.ctx, "t", 0, 0, math.MaxInt)
	f.check(err)
	for _, e := range entries {
		r, err := memlog.Decode(e)
		f.check(err)
		values = append(values, string(r.Value))
	}
	return values
}

func (f *fixture) has(log *Log, want ...string) {
	f.Helper()
	if got := f.values(log); !slices.Equal(got, want) {
		f.Errorf("the topic has %.20q, want %.20q", got, want)
	}
}

func entries(value string, offsets ...int64) (list []host.Entry) {
	for _, offset := range offsets {
		list = append(list, memlog.NewRecord(offset, nil, []byte(value), time.Now()).Entry)
	}
	return list
}

// freezeIn begins a call whose statement is already prepared, and freezes its connection after a part of the message.
func (f *fixture) freezeIn(part func(message []byte) int, call func() error) (_ *freezableConn, result <-chan error) {
	f.beforeWrite.Store(&part)
	ended := make(chan error, 1)
	go func() { ended <- call() }()

	conn := <-f.frozen
	f.Cleanup(func() {
		conn.breakOff()
		conn.Conn.Close()
	})
	return conn, ended
}

func whole(message []byte) int { return len(message) }

func half(message []byte) int { return len(message) / 2 }

// withoutSync omits the protocol's last message, so PostgreSQL runs the statement and waits with the commit.
func withoutSync(message []byte) int { return len(message) - 5 }

// freezableConn neither sends, reads nor closes once it is frozen.
type freezableConn struct {
	net.Conn
	fixture *fixture

	isFrozen atomic.Bool
	unsent   []byte
	once     sync.Once
	broken   chan struct{}
}

func (c *freezableConn) Write(message []byte) (int, error) {
	if c.isFrozen.Load() {
		return len(message), nil
	}
	part := c.fixture.beforeWrite.Swap(nil)
	if part == nil {
		return c.Conn.Write(message)
	}

	c.isFrozen.Store(true)
	n, err := c.Conn.Write(message[:(*part)(message)])
	c.unsent = slices.Clone(message[n:])
	c.fixture.frozen <- c
	return len(message), err
}

func (c *freezableConn) Read(p []byte) (int, error) {
	if c.isFrozen.Load() {
		<-c.broken
		return 0, net.ErrClosed
	}
	return c.Conn.Read(p)
}

func (c *freezableConn) Close() error {
	if c.isFrozen.Load() {
		return nil
	}
	return c.Conn.Close()
}

// breakOff makes the call fail, but PostgreSQL notices nothing.
func (c *freezableConn) breakOff() { c.once.Do(func() { close(c.broken) }) }

// deliver sends the rest of the message, and waits until PostgreSQL has answered or closed the connection.
func (c *freezableConn) deliver() {
	err := c.SetDeadline(time.Time{})
	if err == nil {
		_, err = c.Conn.Write(c.unsent)
	}
	if err == nil {
		_, err = c.Conn.Read(make([]byte, 1))
	}
	c.fixture.Logf("delivering the rest of the message: %v", err)
}
