package pgstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// sharedPool is a caller's pool, with what all stores on it share.
type sharedPool struct {
	main   *pgxpool.Pool
	config *pgxpool.Config
	// spare has at most one connection, for calls that get none from main: the application may use them all, and main
	// keeps the place of a silent one for 15 seconds.
	spare    *pgxpool.Pool
	listener listener

	stores int // guarded by sharedPools.mu
}

// sharedPools has the pools with open stores.
var sharedPools = struct {
	mu     sync.Mutex
	byMain map[*pgxpool.Pool]*sharedPool
}{byMain: map[*pgxpool.Pool]*sharedPool{}}

// The spare connection is given up if it is not made in spareConnectTimeout, and closed when unused for spareIdleTime.
const (
	spareConnectTimeout = 3 * time.Second
	spareIdleTime       = 5 * time.Second
)

// sharePool returns the sharedPool of a pool. The caller must call release.
func sharePool(main *pgxpool.Pool) (*sharedPool, error) {
	sharedPools.mu.Lock()
	defer sharedPools.mu.Unlock()
	p := sharedPools.byMain[main]
	if p == nil {
		spare, err := newSpare(main.Config())
		if err != nil {
			return nil, err
		}
		p = &sharedPool{main: main, config: main.Config(), spare: spare}
		p.listener.pools = p.mainFirst()
		sharedPools.byMain[main] = p
	}

	p.stores++
	return p, nil
}

func newSpare(config *pgxpool.Config) (_ *pgxpool.Pool, err error) {
	// pgx panics for the config of a pool of New2. That API may still change, so this package uses none of its names.
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("%w: create the pool with pgxpool.New or NewWithConfig, not with New2: "+
				"pgx can't make a spare connection from its config: %v", kv.ErrMisuse, reason)
		}
	}()

	config.MinConns, config.MinIdleConns, config.MaxConns = 0, 0, 1
	config.MaxConnIdleTime, config.HealthCheckPeriod = spareIdleTime, spareIdleTime
	config.ConnConfig.ConnectTimeout = cmp.Or(config.ConnConfig.ConnectTimeout, spareConnectTimeout)
	config.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false } // a silent ping keeps its place
	return pgxpool.NewWithConfig(context.Background(), config)
}

func (p *sharedPool) release() {
	sharedPools.mu.Lock()
	p.stores--
	unused := p.stores == 0
	if unused {
		delete(sharedPools.byMain, p.main)
	}
	sharedPools.mu.Unlock()

	if unused {
		p.spare.Close()
	}
}

// discard closes a connection, and frees its place at once: the pool would wait until the server has closed it too.
func (p *sharedPool) discard(pooled *pgxpool.Conn) {
	conn := pooled.Hijack()
	if p.config.BeforeClose != nil {
		p.config.BeforeClose(conn)
	}
	closeConnection(conn)
}

func closeConnection(conn *pgx.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), longestPause)
	defer cancel()
	_ = conn.Close(ctx) // the connection is closed even if the server does not hear of it
}

// poolOrder is the order in which the main and the spare pool are asked for a connection.
type poolOrder [2]*pgxpool.Pool

func (p *sharedPool) mainFirst() poolOrder  { return poolOrder{p.main, p.spare} }
func (p *sharedPool) spareFirst() poolOrder { return poolOrder{p.spare, p.main} }

var errNoConnection = errors.New("all connections of the pool are in use, or the server does not answer")

// acquire waits for a connection of each pool in turn, for half of patience.
func (o poolOrder) acquire(ctx context.Context, patience time.Duration) (*pgxpool.Conn, error) {
	for _, pool := range o {
		limited, cancel := context.WithTimeout(ctx, patience/2)
		conn, err := pool.Acquire(limited)
		deadline, _ := limited.Deadline()
		late := limited.Err() != nil || !time.Now().Before(deadline) // the pool's ping has its own timer, which may fire first
		cancel()
		if err == nil || !late {
			return conn, err
		}
	}
	return nil, errNoConnection
}
