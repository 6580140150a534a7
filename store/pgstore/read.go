package pgstore

import (
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// query returns the rows of a query that calls the functions that read. It must have at least one row.
func (s *Store) query(ctx context.Context, query string, args ...any) ([]kv.Record, error) {
	// Where results come as text, pgx reads only this form of bytea.
	query = s.sql(`select * from (` + query + `) q where ` + hasOwnFunctions + ` and (select set_config('bytea_output', 'hex', true)) = 'hex'`)

	var records []kv.Record
	err := s.call(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		rows, err := s.sendQuery(ctx, conn, query, args)
		if err != nil {
			return err
		}

		records = nil
		var key, value []byte
		var revision int64
		_, err = pgx.ForEachRow(rows, []any{&key, &revision, &value}, func() error {
			records = append(records, kv.Record{Key: string(key), Revision: kv.Revision(revision), Value: value})
			return nil
		})
		if err == nil && len(records) == 0 {
			return errRenamed
		}
		return err
	})
	return records, err
}

// sendQuery prepares no statement on a slow server. That needs a further round trip on each new connection, and a host that
// loses its membership by it closes the connections of its running calls, and so loses the next one too.
func (s *Store) sendQuery(ctx context.Context, conn *pgx.Conn, query string, args []any) (pgx.Rows, error) {
	if s.answers.Patience() <= leastPatience || s.pool.config.ConnConfig.DefaultQueryExecMode != pgx.QueryExecModeCacheStatement {
		return conn.Query(ctx, query, args...)
	}

	var b pgx.ExtendedQueryBuilder // unlike pgx.QueryExecModeExec, this gets the values in binary, which halves their size
	if err := b.Build(conn.TypeMap(), nil, args); err != nil {
		return nil, err
	}
	result := conn.PgConn().ExecParams(ctx, query, b.ParamValues, nil, b.ParamFormats, []int16{pgx.BinaryFormatCode})
	return pgx.RowsFromResultReader(conn.TypeMap(), result), nil
}

// reading is the result of a scan or of a read of changes, with the state of the history at the same moment.
type reading struct {
	history
	// at is the position of a scan, or up to which changes were read.
	at      position
	records []kv.Record
}

// read runs a query of clusterlink_scan or clusterlink_watch, whose arguments begin with $2. It also looks up the ids of
// some revisions.
func (s *Store) read(ctx context.Context, revisions []kv.Revision, query string, args ...any) (reading, error) {
	wanted := []int64{0} // the newest
	for _, revision := range revisions {
		if revision != 0 {
			wanted = append(wanted, int64(revision))
		}
	}

	// An empty scan has one row with the id, or none. If the planner saw the array, it would plan each call anew.
	rows, err := s.query(ctx, `(
		select s.key, coalesce(s.revision, 0), s.value from unnest((select $1::bigint[])) with ordinality w(revision, n)
		left join lateral @schema.clusterlink_scan('', '', 0, w.revision) s on true order by w.n
	) union all (`+query+`)`, append([]any{wanted}, args...)...)
	if err != nil {
		return reading{}, err
	}
	if len(rows) <= len(wanted) {
		return reading{}, fmt.Errorf("%w: the revision is no longer kept, or does not exist yet", kv.ErrCompacted)
	}

	r := reading{history: history{newest: rows[0].Revision}, at: positionOf(rows[len(wanted)]), records: rows[len(wanted)+1:]}
	for _, row := range rows[:len(wanted)] {
		r.positions = append(r.positions, positionOf(row))
	}
	return r, nil
}

// Get implements [kv.Backend].
func (s *Store) Get(ctx context.Context, key string) (kv.Record, error) {
	records, err := s.GetAll(ctx, []string{key})
	if err != nil {
		return kv.Record{}, err
	}
	return records[0], nil
}

// GetAll implements [kv.BatchGetter]. All records are of one revision.
func (s *Store) GetAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	_, records, err := s.get(ctx, keys)
	return records, err
}

// get returns the newest revision and a record for each key.
func (s *Store) get(ctx context.Context, keys []string) (kv.Revision, []kv.Record, error) {
	bytes := make([][]byte, len(keys))
	for i, key := range keys {
		if err := kv.CheckKey(key); err != nil {
			return 0, nil, err
		}
		bytes[i] = []byte(key)
	}

	rows, err := s.query(ctx, `select * from @schema.clusterlink_get($1::bytea[])`, bytes)
	if err != nil {
		return 0, nil, err
	}
	newest, records := rows[0].Revision, rows[1:]
	if len(records) != len(keys) {
		return 0, nil, fmt.Errorf("pgstore: %d records for %d keys", len(records), len(keys))
	}
	for i, key := range keys {
		records[i].Key = key
	}
	return newest, records, nil
}

// Scan implements [kv.Backend]. A snapshot is kept for [Options].History after the next commit. The error
// also matches [kv.ErrCompacted] if this store returned the snapshot's revision in another history.
func (s *Store) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}
	wanted := int64(min(r.Limit, math.MaxInt32)) + 1 // one more shows that there is a next page
	got, err := s.scan(ctx, r.At, []byte(r.From), rangeEnd(r.To), wanted)
	if err != nil {
		return kv.Page{}, err
	}

	s.shown.add(got.at.revision, got.at)
	return kv.Page{Records: got.records[:min(len(got.records), r.Limit)], More: len(got.records) > r.Limit, At: got.at.revision}, nil
}

// scan reads records at a revision, in the history from which this store has returned it; 0 is the newest.
func (s *Store) scan(ctx context.Context, at kv.Revision, from, to []byte, wanted int64) (reading, error) {
	if at == 0 {
		rows, err := s.query(ctx, `select * from @schema.clusterlink_scan($1::bytea, $2::bytea, $3::bigint, 0)`, from, to, wanted)
		if err != nil {
			return reading{}, err
		}
		return reading{at: positionOf(rows[0]), records: rows[1:]}, nil
	}

	known := s.shown.find(at)
	got, err := s.read(ctx, []kv.Revision{known.revision},
		`select * from @schema.clusterlink_scan($2::bytea, $3::bytea, $4::bigint, $5::bigint)`, from, to, wanted, int64(at))
	if err == nil && !got.contains(known) {
		return reading{}, errOtherHistory
	}
	return got, err
}

// rangeEnd returns the end of a range; for an empty one, bytes after all keys.
func rangeEnd(to string) []byte {
	if to == "" {
		to = strings.Repeat("\xff", kv.MaxKeyBytes+1)
	}
	return []byte(to)
}
