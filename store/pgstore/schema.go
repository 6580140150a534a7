package pgstore

import (
	"context"
	"crypto/rand"
	_ "embed"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// format is the version of the tables and functions that schemaSQL and upgradeSQL create.
const format = 1

var (
	//go:embed schema.sql
	schemaSQL string
	//go:embed upgrade.sql
	upgradeSQL string
)

// ErrFormat matches the error of [Open] for tables in a format that this version does not know.
var ErrFormat = errors.New("pgstore: unknown format")

var (
	errReplica = errors.New("the server is a replica; connect to the primary, for example with target_session_attrs=read-write")
	errRenamed = errors.New("the schema was renamed, and its functions use the tables of its old name; open it as the owner of its tables")
)

// hasOwnFunctions is a condition of each call of a function. Their text has the name of the schema, so after a rename
// they would use the tables of another one.
const hasOwnFunctions = `(select strpos(prosrc, $name$ from @schema.clusterlink_head$name$) > 0 from pg_catalog.pg_proc
	where oid = $name$@schema.clusterlink_read_head$name$::regproc)`

// prepareSchema creates or upgrades the schema. It needs privileges for that only if the store can't work otherwise.
func (s *Store) prepareSchema(ctx context.Context) error {
	if err := s.call(ctx, s.createSchema); err != nil {
		return err
	}

	upgradeErr := s.upgradeSchema(ctx)
	if errors.Is(upgradeErr, ErrFormat) {
		return upgradeErr
	}
	if _, _, err := s.get(ctx, nil); err != nil {
		return errors.Join(err, upgradeErr)
	}
	if upgradeErr != nil {
		s.warn("the schema is not upgraded, so watches may miss a promotion or a restore; open it as the owner of its tables", upgradeErr)
	}
	return nil
}

// createSchema creates the schema and its tables if they are missing.
func (s *Store) createSchema(ctx context.Context, conn *pgx.Conn) error {
	var isReplica, hasSchema, hasTables bool
	err := conn.QueryRow(ctx, `select pg_is_in_recovery(),
		exists (select from pg_catalog.pg_namespace where nspname = $1::text),
		exists (select from pg_catalog.pg_tables where schemaname = $1::text and tablename = 'clusterlink_head')`,
		s.schema).Scan(&isReplica, &hasSchema, &hasTables)
	switch {
	case isReplica, isSerializableOnReplica(err):
		return errReplica
	case err != nil:
		return err
	case hasTables:
		return nil
	}

	statements := schemaSQL + upgradeStatements()
	if !hasSchema {
		statements = "create schema @schema;\n" + statements
	}
	_, err = s.write(ctx, conn, lockSchema+statements)

	const duplicateSchema, duplicateTable, duplicateRow = "42P06", "42P07", "23505"
	if !hasCode(err, duplicateRow, duplicateSchema, duplicateTable) {
		return err
	}
	// Another process may have been faster.
	if _, lookErr := conn.Exec(ctx, s.sql(`rollback; select from @schema.clusterlink_head`)); lookErr != nil {
		return errors.Join(err, lookErr)
	}
	return nil
}

// lockSchema makes the processes that create or upgrade a schema take turns.
const lockSchema = `select pg_advisory_xact_lock(hashtextextended('clusterlink ' || (parse_ident($name$@schema$name$))[1], 0));`

func upgradeStatements() string {
	return strings.ReplaceAll(upgradeSQL, "@id", fmt.Sprintf("%x", rand.Text()[:16]))
}

// upgradeSchema checks the format, and upgrades a schema that was renamed or that an earlier version made.
func (s *Store) upgradeSchema(ctx context.Context) error {
	return s.call(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		var stored int
		err := conn.QueryRow(ctx, s.sql(`select format from @schema.clusterlink_head`)).Scan(&stored)
		if err != nil {
			return err
		}
		if stored != format {
			return fmt.Errorf("%w: the tables have format %d, and this program reads %d; upgrade the program", ErrFormat, stored, format)
		}

		var upgraded bool
		err = conn.QueryRow(ctx, s.sql(`select to_jsonb(h) ? 'id' and `+hasOwnFunctions+` from @schema.clusterlink_head h`)).Scan(&upgraded)
		if err != nil || upgraded {
			return err
		}

		// While the upgrade waits for a table, behind a backup for example, the calls of all processes wait behind it.
		_, err = s.write(ctx, conn, lockSchema+`set local lock_timeout = '250ms';`+upgradeStatements())
		return err
	})
}
