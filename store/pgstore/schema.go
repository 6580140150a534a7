package pgstore

import (
	"context"
	_ "embed"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// format is the version of the tables and functions that schemaSQL creates.
const format = 1

//go:embed schema.sql
var schemaSQL string

// ErrFormat matches the error of [Open] for tables in a format that this version does not know.
var ErrFormat = errors.New("pgstore: unknown format")

// prepareSchema creates what is missing, and checks the format. It needs the privilege to create something only if
// that is missing.
func (s *Store) prepareSchema(ctx context.Context, conn *pgx.Conn) error {
	return pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
		// The timeout frees the lock if this process is suspended.
		_, err := tx.Exec(ctx, `select set_config('idle_in_transaction_session_timeout', '5s', true),
			pg_advisory_xact_lock(hashtextextended($1, 0))`, "clusterlink "+s.schema)
		if err != nil {
			return err
		}

		var isReplica, hasSchema, hasTables bool
		err = tx.QueryRow(ctx, `select pg_is_in_recovery(),
			exists (select from pg_catalog.pg_namespace where nspname = $1::text),
			exists (select from pg_catalog.pg_tables where schemaname = $1::text and tablename = 'clusterlink_head')`,
			s.schema).Scan(&isReplica, &hasSchema, &hasTables)
		switch {
		case err != nil:
			return err
		case isReplica:
			return errors.New("the server is a replica; connect to the primary, for example with target_session_attrs=read-write")
		case !hasSchema:
			_, err = tx.Exec(ctx, s.sql("create schema @schema;\n"+schemaSQL))
			return err
		case !hasTables:
			_, err = tx.Exec(ctx, s.sql(schemaSQL))
			return err
		}

		var stored int
		if err := tx.QueryRow(ctx, s.sql(`select format from @schema.clusterlink_head`)).Scan(&stored); err != nil {
			return err
		}
		if stored != format {
			return fmt.Errorf("%w: the tables have format %d, and this program reads %d; upgrade the program", ErrFormat, stored, format)
		}
		return nil
	})
}
