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

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The pause before the second attempt is at most firstPause. It doubles each time, up to longestPause.
const (
	firstPause   = 10 * time.Millisecond
	longestPause = 500 * time.Millisecond
)

// errNoAnswer matches the error of a call that got no answer within Options.Timeout.
var errNoAnswer = errors.New("no answer from the server")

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
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		temporary, err := s.attempt(limited, request)
		switch {
		case err == nil || errors.Is(err, kv.ErrUnknownOutcome):
			return err
		case !temporary && limited.Err() == nil:
			return fmt.Errorf("pgstore: schema %q: %w", s.schema, err)
		case reason == nil || limited.Err() == nil: // the timeout says less than the error before it
			reason = err
		}

		// The pause is random, so that not all clients return at once to a server that was restarted.
		if !sleep(limited, pause/2+rand.N(pause/2)) {
			if err := s.usable(ctx); err != nil {
				return err
			}
			// The reason is not wrapped: it may be a deadline, but not the caller's.
			return fmt.Errorf("pgstore: %w in %v: %v", errNoAnswer, s.opts.Timeout, reason)
		}
	}
}

// attempt runs request once, and reports whether the reason for its error may pass.
func (s *Store) attempt(ctx context.Context, request func(context.Context, *pgx.Conn) error) (temporary bool, err error) {
	conn, err := s.pool.Acquire(ctx)
	if err != nil {
		_, unreachable := errors.AsType[*pgconn.ConnectError](err)
		return isTemporary(err, unreachable), err
	}
	defer conn.Release()

	err = request(ctx, conn.Conn())
	return isTemporary(err, conn.Conn().IsClosed()), err
}

// temporaryCodes begin the codes of errors that may pass: of the connection, a replica that is not promoted yet, a
// deadlock, too many connections, a lock that is not free, and a server that stops or starts.
var temporaryCodes = []string{"08", "25006", "25P03", "40", "53300", "55P03", "57"}

// isTemporary reports whether the reason for an error may pass: by its code if the server sent one.
func isTemporary(err error, disconnected bool) bool {
	if answer, ok := errors.AsType[*pgconn.PgError](err); ok {
		return slices.ContainsFunc(temporaryCodes, func(code string) bool { return strings.HasPrefix(answer.Code, code) })
	}
	return disconnected
}

// sleep waits, and reports whether the context still lasts.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	}
	return ctx.Err() == nil
}

// write runs the statements that queue adds in one transaction. They are sent together, so no lock is held while the
// server waits for this process. The defaults of the pool can't weaken the isolation level or the durability.
func write(ctx context.Context, conn *pgx.Conn, queue func(*pgx.Batch)) error {
	var b pgx.Batch
	b.Queue(`begin isolation level read committed`)
	b.Queue(`select set_config('synchronous_commit', 'on', true) where current_setting('synchronous_commit') = 'off'`)
	queue(&b)
	b.Queue(`commit`)
	return conn.SendBatch(ctx, &b).Close() // after an error, the pool closes a connection with an open transaction
}
