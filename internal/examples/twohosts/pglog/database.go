// Package pglog keeps the topics, records, configs, consumer offsets and ACLs of a cluster in PostgreSQL, and lets one
// process at a time use them.
//
// Every process calls [Open], and waits in [Database.TakeOver]. One of them gets a [Log], with a new owner number. The
// database checks that number in each read and change, so a process that was replaced can do neither, however long it
// was frozen. The lease only decides when a standby takes over. owner.sql has these rules, and log.sql the tables.
//
// The log stores every config, and its offsets can have gaps. It does not compact.
package pglog

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgconn/ctxwatch"
	"github.com/jackc/pgx/v5/pgxpool"
)

var (
	//go:embed owner.sql
	ownerSQL string
	//go:embed log.sql
	logSQL string
)

// ErrOtherCluster is the error of [Open] for a database that has the data of another cluster.
var ErrOtherCluster = errors.New("the database belongs to another cluster")

// Database has the connections of a process. It is safe for concurrent use.
type Database struct {
	data  *pgxpool.Pool
	lease *pgxpool.Pool // separate, so that a renewal never waits behind producers
}

// Open connects to the database of a cluster, and creates the schema pglog if it is missing. The connections must reach
// PostgreSQL without a pooler, and all processes must use the same role, because they end each other's connections.
func Open(ctx context.Context, config *pgxpool.Config, clusterID string) (*Database, error) {
	data, err := newPool(ctx, config.Copy())
	if err != nil {
		return nil, err
	}

	// The lease uses one connection at a time. But the pool keeps the place of a silent one for up to 15 seconds after
	// the call has given up, and a standby takes over sooner.
	small := config.Copy()
	small.MaxConns, small.MinConns, small.MinIdleConns = 2, 0, 0
	lease, err := newPool(ctx, small)
	if err != nil {
		data.Close()
		return nil, err
	}

	db := &Database{data: data, lease: lease}
	if err := db.prepare(ctx, clusterID); err != nil {
		db.Close()
		return nil, err
	}
	return db, nil
}

// newPool overrides the defaults of the server and the URL where the log depends on a setting.
func newPool(ctx context.Context, config *pgxpool.Config) (*pgxpool.Pool, error) {
	conn := config.ConnConfig
	conn.RuntimeParams["application_name"] = "pglog"
	conn.RuntimeParams["synchronous_commit"] = "on"
	conn.RuntimeParams["default_transaction_isolation"] = "read committed" // for the new snapshot in begin_change
	conn.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsPrimary // a replica can show an old owner

	// A plan that was made for a small table stays in use while the table grows, so it must use the indexes. The few
	// scans that remain then look costly, and must not be compiled.
	conn.RuntimeParams["enable_seqscan"] = "off"
	conn.RuntimeParams["jit"] = "off"

	// A deletion is one statement of any size. Under a limit, each attempt would be rolled back at the same point.
	conn.RuntimeParams["statement_timeout"] = "0"

	// Some calls have no deadline and hold the lock of a topic, so they must notice that the database's machine has died.
	conn.DialFunc = limitSilence(conn.DialFunc)

	// A canceled statement may take a moment to finish, because giving it up costs the connection.
	conn.BuildContextWatcherHandler = func(c *pgconn.PgConn) ctxwatch.Handler {
		return &pgconn.DeadlineContextWatcherHandler{Conn: c.Conn(), DeadlineDelay: 500 * time.Millisecond}
	}
	return pgxpool.NewWithConfig(ctx, config)
}

// prepare creates what is missing, and checks whose database this is. Several processes may do that at once.
func (db *Database) prepare(ctx context.Context, clusterID string) error {
	var exists bool
	if err := db.lease.QueryRow(ctx, `select to_regnamespace('pglog') is not null`).Scan(&exists); err != nil {
		return err
	}
	if !exists {
		_, err := db.lease.Exec(ctx, ownerSQL+logSQL) // one transaction
		if code := codeOf(err); err != nil && code != codeDuplicateSchema && code != codeUniqueViolation {
			return fmt.Errorf("creating the schema pglog: %w", err)
		}
	}

	// Without the condition, the insert would wait for the renewal of a frozen owner.
	_, err := db.lease.Exec(ctx, `
		insert into pglog.owner (cluster_id) select $1 where not exists (select from pglog.owner)
		on conflict do nothing`, clusterID)
	if err != nil {
		return err
	}

	var stored string
	if err := db.lease.QueryRow(ctx, `select cluster_id from pglog.owner`).Scan(&stored); err != nil {
		return err
	}
	if stored != clusterID {
		return fmt.Errorf("%w, %q: give %q a database of its own", ErrOtherCluster, stored, clusterID)
	}
	return nil
}

// Ping returns an error unless the database answers.
func (db *Database) Ping(ctx context.Context) error { return db.data.Ping(ctx) }

// Close waits for the calls under way, and closes the connections. Later calls of a [Log] return errors.
func (db *Database) Close() {
	db.data.Close()
	db.lease.Close()
}
