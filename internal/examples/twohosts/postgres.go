package main

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/examples/twohosts/pglog"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// stopTimeout is how long a call that hangs can keep a process from exiting.
const stopTimeout = 20 * time.Second

// runOnPostgres is the life of a process: it is a standby, then it is active, and then it exits. It never becomes a
// standby again, because its Copier remembers things that the next owner changes. A supervisor starts a new process.
func runOnPostgres(c *config) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, func() {
		time.Sleep(stopTimeout)
		log.Fatalf("the process has not stopped within %v", stopTimeout)
	})

	db, err := outlastOutage(ctx, func() (*pglog.Database, error) { return pglog.Open(ctx, c.postgres, c.clusterID) })
	if err != nil {
		return unlessStopped(err)
	}
	defer db.Close()

	pool, err := pgxpool.NewWithConfig(ctx, c.postgres) // the links have their own, so producers can't hold up the host
	if err != nil {
		return err
	}
	defer pool.Close()

	links, err := outlastOutage(ctx, func() (*pgstore.Store, error) { return openLinks(ctx, c, pool) })
	if err != nil {
		return unlessStopped(err)
	}
	defer links.Close()

	// From here on /live passes, and a deployment stops the old process.
	s := &server{clusterID: c.clusterID, checkStandby: db.Ping}
	if err := s.listen(c.apiAddress, c.clustersAddress); err != nil {
		return err
	}
	slog.Info("this process is a standby")

	owned, err := db.TakeOver(ctx)
	if err != nil {
		return unlessStopped(err)
	}

	// The lease outlasts ctx, so that the requests under way can end before the release.
	lease, release := context.WithCancel(context.Background())
	kept := make(chan error, 1)
	go func() {
		kept <- owned.Keep(lease)
		stop()
	}()

	err = runActive(ctx, c, s, owned, links)
	s.close()
	release()
	return errors.Join(err, <-kept)
}

// openLinks opens the store of links, and tries the key. A wrong key must fail a deployment while the old process runs.
func openLinks(ctx context.Context, c *config, pool *pgxpool.Pool) (*pgstore.Store, error) {
	links, err := pgstore.Open(ctx, pool, "links", nil)
	if err != nil {
		return nil, err
	}
	if _, err := store.New(c.clusterID, links, &store.Options{Keyring: c.keys}); err != nil {
		return nil, errors.Join(err, links.Close())
	}
	return links, nil
}

// runActive makes the Copier and the host, which only the owner of the log may have, and works until ctx is done or the
// host fails.
func runActive(ctx context.Context, c *config, s *server, owned storage, links kv.Backend) error {
	b := newBroker(owned, c.password)
	h, err := outlastOutage(ctx, func() (*host.Host, error) {
		return host.New(c.clusterID, hostName, links, b, &store.Options{Keyring: c.keys})
	})
	if err != nil {
		return unlessStopped(err)
	}
	b.use(h.Cluster())

	slog.Info("this process is active")
	s.activate(b, h.Monitor())
	return b.run(ctx, h)
}

// outlastOutage repeats a step of the start until it succeeds, an operator must act, or ctx is done.
func outlastOutage[T any](ctx context.Context, step func() (T, error)) (T, error) {
	for {
		result, err := step()
		if err == nil || isMisconfigured(err) {
			return result, err
		}
		slog.Warn("the start waits for PostgreSQL", "error", err)

		select {
		case <-ctx.Done():
			return result, ctx.Err()
		case <-time.After(time.Second):
		}
	}
}

func isMisconfigured(err error) bool {
	if rejected, ok := errors.AsType[*pgconn.PgError](err); ok {
		const wrongLogin, noDatabase, noPrivilege = "28", "3D000", "42501"
		return strings.HasPrefix(rejected.Code, wrongLogin) || rejected.Code == noDatabase || rejected.Code == noPrivilege
	}
	return errors.Is(err, pglog.ErrOtherCluster) || errors.Is(err, store.ErrSealed) || errors.Is(err, pgstore.ErrFormat)
}

// unlessStopped lets a process that is stopped while it waits exit with success.
func unlessStopped(err error) error {
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}
