package pgstore

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/puddle/v2"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store/internal/backoff"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The pause before the second attempt is at most firstPause. It doubles each time, up to longestPause.
const (
	firstPause   = 10 * time.Millisecond
	longestPause = 500 * time.Millisecond
)

// The first attempt waits as long as the recent answers suggest, and at least leastPatience. After each one that has
// waited in vain, the next waits patienceFactor times as long, so a slow server is not mistaken for a silent one for long.
const (
	leastPatience  = time.Second
	patienceFactor = 4
)

// errTimeout matches the error of a call whose attempts have all failed within Options.Timeout.
var errTimeout = errors.New("no attempt has succeeded")

// usable returns an error if the store was closed or the context is done.
func (s *Store) usable(ctx context.Context) error {
	if s.life.Err() != nil {
		return kv.ErrClosed
	}
	return ctx.Err()
}

// call runs request on a connection of the pool, and again while it fails for a reason that may pass, until the
// timeout. It never repeats a request whose error matches [kv.ErrUnknownOutcome].
func (s *Store) call(ctx context.Context, request func(context.Context, *pgx.Conn) error) error {
	if err := s.usable(ctx); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, s.opts.Timeout)
	defer cancel()
	defer context.AfterFunc(s.life, cancel)()

	var reason error
	pauses, patience := 0, s.firstPatience()
	order := s.pool.mainFirst()
	for attempts := 1; ; attempts++ {
		failure, err := s.attempt(limited, order, patience, request)
		switch {
		case err == nil || errors.Is(err, kv.ErrUnknownOutcome):
			return err
		case errors.Is(err, puddle.ErrClosedPool) && s.life.Err() == nil:
			return fmt.Errorf("pgstore: %w: the pool was closed before the store: %w", kv.ErrFailed, err)
		case failure == badConnection && attempts <= int(s.pool.config.MaxConns): // the pool may have good ones
			reason = err
			continue
		case (failure == permanent || errors.Is(err, errReplica)) && limited.Err() == nil:
			return fmt.Errorf("pgstore: schema %q: %w", s.schema, err)
		case failure == silence:
			patience = min(patienceFactor*patience, s.opts.Timeout)
			order = s.pool.spareFirst() // the other connections of the pool are probably silent too
		default:
			order = s.pool.mainFirst()
		}
		if reason == nil || limited.Err() == nil { // the timeout says less than the error before it
			reason = err
		}

		pauses++
		pause := backoff.Doubling{First: firstPause, Longest: longestPause}.After(pauses)
		// The pause is random, so that not all clients return at once to a server that was restarted.
		if sleep.For(limited, pause/2+rand.N(pause/2)) != nil {
			if err := s.usable(ctx); err != nil {
				return err
			}
			// The reason is not wrapped: it may be a deadline, but not the caller's.
			return fmt.Errorf("pgstore: %w in %v: %v", errTimeout, s.opts.Timeout, reason)
		}
	}
}

// firstPatience returns how long a first attempt waits. It leaves half of the timeout to other connections.
func (s *Store) firstPatience() time.Duration {
	least := min(leastPatience, s.opts.Timeout/4)
	return min(max(s.answers.Patience(), least), s.opts.Timeout/2)
}

// failure is the kind of reason why an attempt has failed.
type failure int

const (
	permanent failure = iota
	// temporary is a reason that may pass.
	temporary
	// badConnection is a connection that is broken, or to a server that does not write. It has been closed.
	badConnection
	// silence is the lack of a connection or an answer in time.
	silence
)

// attempt runs request once.
func (s *Store) attempt(ctx context.Context, order poolOrder, patience time.Duration, request func(context.Context, *pgx.Conn) error) (failure, error) {
	conn, err := order.acquire(ctx, patience)
	if errors.Is(err, errNoConnection) {
		return silence, err
	}
	if err != nil {
		_, unreachable := errors.AsType[*pgconn.ConnectError](err)
		return failureOf(err, unreachable), err
	}
	defer conn.Release()

	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	began := time.Now()
	err = request(ctx, conn.Conn())
	closed := conn.Conn().IsClosed()
	if err == nil {
		s.answers.Note(time.Since(began))
	}

	switch {
	case closed && ctx.Err() != nil:
		s.pool.discard(conn)
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			s.pool.spare.Reset()
		}
		return silence, err
	case errors.Is(err, errReplica), hasCode(err, readOnlyCode), isSerializableOnReplica(err), closed && failureOf(err, true) == temporary:
		s.pool.discard(conn)
		return badConnection, err
	}
	return failureOf(err, false), err
}

// readOnlyCode is the code of the error of a replica, or of a database that is read-only.
const readOnlyCode = "25006"

// isSerializableOnReplica reports whether a replica has rejected a query before it ran, because the default isolation
// level is serializable. The code is that of any unsupported feature, and the message may be translated.
func isSerializableOnReplica(err error) bool {
	answer, ok := errors.AsType[*pgconn.PgError](err)
	return ok && answer.Code == "0A000" && answer.Routine == "GetSerializableTransactionSnapshot"
}

// temporaryCodes begin the codes of errors that may pass: of the connection, a replica that is not promoted yet, a
// deadlock, too many connections, a lock that is not free, a server that stops or starts, and a head without its row,
// which is what a read sees that has waited for a restore.
var temporaryCodes = []string{"08", readOnlyCode, "25P03", "40", "53300", "55P03", "57", "P0002"}

// failureOf returns whether the reason for an error may pass: by its code if the server sent one.
func failureOf(err error, disconnected bool) failure {
	_, answered := errors.AsType[*pgconn.PgError](err)
	if hasCode(err, temporaryCodes...) || !answered && (disconnected || errors.Is(err, context.DeadlineExceeded)) {
		return temporary
	}
	return permanent
}

// hasCode reports whether the server sent an error whose code begins with one of codes.
func hasCode(err error, codes ...string) bool {
	answer, ok := errors.AsType[*pgconn.PgError](err)
	return ok && slices.ContainsFunc(codes, func(code string) bool { return strings.HasPrefix(answer.Code, code) })
}

// With these statements, the defaults of the pool can't weaken the isolation level or the durability of a transaction.
const (
	beginWrite        = `begin isolation level read committed`
	requireDurability = `select set_config('synchronous_commit', 'on', true) where current_setting('synchronous_commit') in ('off', 'local')`
)

// write runs statements in one transaction, and returns the number of rows that the last one has affected. They are one
// message, which the server runs only when it has all of it: no lock is held while the server waits for this process.
func (s *Store) write(ctx context.Context, conn *pgx.Conn, statements string) (rows int64, err error) {
	message := beginWrite + ";" + requireDurability + ";" + s.sql(statements) + ";commit"
	results, err := conn.PgConn().Exec(ctx, message).ReadAll()
	if err != nil {
		return 0, err // the pool closes a connection with an open transaction
	}
	return results[len(results)-2].CommandTag.RowsAffected(), nil
}

// callWrite is a call of write.
func (s *Store) callWrite(ctx context.Context, statements string) (rows int64, err error) {
	err = s.call(ctx, func(ctx context.Context, conn *pgx.Conn) (err error) {
		rows, err = s.write(ctx, conn, statements)
		return err
	})
	return rows, err
}
