package pgstore

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// All commits to a store wait for one lock, which is held until the log is on disk. So a process sends the commits
// that have waited meanwhile as one transaction of the server: at most maxGroup, and no more once they have
// kv.MaxTxnBytes.
const maxGroup = 64

// commit is a call of Commit that waits for its result.
type commit struct {
	// mu guards txn, sent and abandoned. The caller's txn is not read after it has abandoned the commit.
	mu              sync.Mutex
	txn             kv.Txn
	sent, abandoned bool

	// done is closed when result or err is set. The result is that of the function clusterlink_commit.
	done   chan struct{}
	result int64
	err    error
}

// Commit implements [kv.Backend]. The error matches [kv.ErrUnknownOutcome] if the connection breaks, the context is
// done or the time is up after the transaction was sent. Then it may still be applied later, but only once.
func (s *Store) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	if err := t.Check(maxOps); err != nil {
		return 0, err
	}
	if err := s.usable(ctx); err != nil {
		return 0, err
	}
	if len(t.Ops) == 0 {
		return s.checkConditions(ctx, t.If)
	}

	c := &commit{txn: t, done: make(chan struct{})}
	timeout := time.NewTimer(s.opts.Timeout)
	defer timeout.Stop()
	select {
	case s.commits <- c:
	case <-timeout.C:
		return 0, fmt.Errorf("pgstore: %w in %v: earlier commits still wait", errTimeout, s.opts.Timeout)
	case <-ctx.Done():
		return 0, ctx.Err()
	case <-s.life.Done():
		return 0, kv.ErrClosed
	}

	select {
	case <-c.done:
	case <-ctx.Done():
		return 0, c.abandon(ctx.Err())
	}
	switch {
	case c.err != nil:
		return 0, c.err
	case c.result < 0:
		return 0, conflict(t.If[-c.result-1])
	}
	return kv.Revision(c.result), nil
}

func conflict(c kv.Condition) error {
	return fmt.Errorf("%w: key %q is not at revision %d", kv.ErrConflict, c.Key, c.Revision)
}

// checkConditions commits a transaction that writes nothing, and so needs no lock.
func (s *Store) checkConditions(ctx context.Context, conditions []kv.Condition) (kv.Revision, error) {
	keys := make([]string, len(conditions))
	for i, c := range conditions {
		keys[i] = c.Key
	}
	newest, records, err := s.get(ctx, keys)
	if err != nil {
		return 0, err
	}

	for i, c := range conditions {
		if records[i].Revision != c.Revision {
			return 0, conflict(c)
		}
	}
	return newest, nil
}

// abandon prevents that the commit is sent from now on, and returns the error for its caller.
func (c *commit) abandon(cause error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.abandoned = true
	if c.sent {
		return fmt.Errorf("%w: %w", kv.ErrUnknownOutcome, cause)
	}
	return cause
}

func (c *commit) size() (bytes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.abandoned {
		return 0
	}
	for _, op := range c.txn.Ops {
		bytes += len(op.Key) + len(op.Value)
	}
	return bytes
}

// sendCommits sends groups of commits, one after the other, until the store is closed.
func (s *Store) sendCommits() {
	for {
		var group []*commit
		select {
		case first := <-s.commits:
			group = s.gather(first)
		case <-s.life.Done():
			return
		}

		err := s.sendGroup(group)
		for _, c := range group {
			c.err = err
			close(c.done)
		}
		s.watches.announce()
	}
}

// gather returns a commit and those that wait behind it.
func (s *Store) gather(first *commit) []*commit {
	group := []*commit{first}
	for bytes := first.size(); len(group) < maxGroup && bytes < kv.MaxTxnBytes; {
		select {
		case c := <-s.commits:
			group = append(group, c)
			bytes += c.size()
		default:
			return group
		}
	}
	return group
}

// sendGroup sends the commits that are not abandoned, and sets their results. It needs two round trips. The first
// passes the arguments, and can be repeated on another connection. The second is one message, which the server runs
// only when it has all of it: no lock is held while the server waits for this process.
func (s *Store) sendGroup(group []*commit) error {
	whole, cancel := context.WithTimeout(s.life, s.opts.Timeout)
	defer cancel()

	return s.call(context.Background(), func(ctx context.Context, conn *pgx.Conn) error {
		var a arguments
		for _, c := range group {
			a.add(c)
		}
		if len(a.commits) == 0 {
			return nil
		}

		if err := s.declareCommit(ctx, conn, &a); err != nil {
			return err
		}
		return s.finishCommit(whole, conn, a.commits)
	})
}

// declareCommit begins a transaction with a cursor that applies the commits when it is fetched.
func (s *Store) declareCommit(ctx context.Context, conn *pgx.Conn, a *arguments) error {
	var b pgx.Batch
	b.Queue(beginWrite)

	// Nothing cancels the transaction, so the server must end it if this process has given up.
	var own bool
	b.Queue(s.sql(`select `+hasOwnFunctions+`, (`+requireDurability+`),
		set_config('lock_timeout', $1::text, true), set_config('idle_in_transaction_session_timeout', $1::text, true)`), s.serverTimeout(),
	).QueryRow(func(row pgx.Row) error { return row.Scan(&own, nil, nil, nil) })

	// The server plans a cursor each time, so this one has nothing but the call.
	b.Queue(
		s.sql(`declare clusterlink no scroll cursor for
			select @schema.clusterlink_commit($1::integer[], $2::bytea[], $3::bigint[], $4::integer[], $5::bytea[], $6::bytea[], '')`),
		a.conditionEnds, a.conditionKeys, a.conditionRevisions, a.opEnds, a.opKeys, a.opValues)

	err := conn.SendBatch(ctx, &b).Close()
	if err == nil && !own {
		return errRenamed
	}
	return err // after an error, the pool closes a connection with an open transaction
}

// serverTimeout returns Options.Timeout as a setting of the server.
func (s *Store) serverTimeout() string {
	return strconv.FormatInt(min(s.opts.Timeout.Milliseconds()+1, math.MaxInt32), 10)
}

// finishCommit fetches the cursor of declareCommit, ends the transaction, and sets the results of the commits.
func (s *Store) finishCommit(ctx context.Context, conn *pgx.Conn, commits []*commit) error {
	message := `fetch all from clusterlink; commit;`
	if !s.opts.NoListen {
		// A transaction that notifies holds one lock of the whole server until it ends. This one waits for no disk.
		message += fmt.Sprintf(`set local synchronous_commit = off; set local lock_timeout = %s; notify %s, '%s'`, s.serverTimeout(), s.channel, s.sender)
	}
	results, err := execWithoutCancel(ctx, conn.PgConn(), message)

	committed := len(results) >= 2 && results[1].CommandTag.String() == "COMMIT"
	switch {
	case !committed && hadNoEffect(err):
		return err
	case !committed: // the reason is not wrapped: it may be a deadline, but not the caller's
		return fmt.Errorf("%w: pgstore: %v", kv.ErrUnknownOutcome, err)
	case err != nil:
		s.warn("other processes may get no notification of a commit, and find it when they poll", err)
	}

	var numbers []int64
	err = conn.TypeMap().Scan(pgtype.Int8ArrayOID, pgtype.TextFormatCode, results[0].Rows[0][0], &numbers)
	if err != nil || len(numbers) != len(commits) {
		return fmt.Errorf("%w: pgstore: the result of %d transactions is %s", kv.ErrUnknownOutcome, len(commits), results[0].Rows[0][0])
	}
	for i, c := range commits {
		c.result = numbers[i]
	}
	return nil
}

// execWithoutCancel runs statements that the server must not be asked to cancel. It would stop waiting for a
// synchronous standby, and show a transaction that a promotion loses.
//
// pgx asks for that whenever it gives up a connection, and has no option against it. So the key of the connection is
// made wrong meanwhile, and the server ignores the request.
func execWithoutCancel(ctx context.Context, conn *pgconn.PgConn, statements string) ([]*pgconn.Result, error) {
	invertKey := func() {
		key := conn.SecretKey()
		for i := range key {
			key[i] = ^key[i]
		}
	}

	invertKey()
	results, err := conn.Exec(ctx, statements).ReadAll()
	if !conn.IsClosed() { // pgx sends the request of a closed one in the background
		invertKey()
	}
	return results, err
}

// hadNoEffect reports whether a transaction with this error was not sent, or was rolled back. A server that ends the
// session may have committed before, and so may one behind a pooler that reports a broken connection.
func hadNoEffect(err error) bool {
	if answer, ok := errors.AsType[*pgconn.PgError](err); ok {
		const unknownCompletion = "40003"
		return answer.SeverityUnlocalized == "ERROR" && !strings.HasPrefix(answer.Code, "08") && answer.Code != unknownCompletion
	}
	return pgconn.SafeToRetry(err)
}

// arguments are those of the function clusterlink_commit, for some commits.
type arguments struct {
	commits            []*commit
	conditionEnds      []int32
	conditionKeys      [][]byte
	conditionRevisions []int64
	opEnds             []int32
	opKeys             [][]byte
	opValues           [][]byte // nil for a delete
}

// add copies the transaction of a commit, unless it is abandoned.
func (a *arguments) add(c *commit) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.abandoned {
		return
	}
	c.sent = true

	for _, condition := range c.txn.If {
		a.conditionKeys = append(a.conditionKeys, []byte(condition.Key))
		a.conditionRevisions = append(a.conditionRevisions, int64(condition.Revision))
	}
	for _, op := range c.txn.Ops {
		var value []byte
		if !op.Delete {
			value = append([]byte{}, op.Value...)
		}
		a.opKeys = append(a.opKeys, []byte(op.Key))
		a.opValues = append(a.opValues, value)
	}
	a.commits = append(a.commits, c)
	a.conditionEnds = append(a.conditionEnds, int32(len(a.conditionKeys)))
	a.opEnds = append(a.opEnds, int32(len(a.opKeys)))
}
