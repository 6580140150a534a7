package pgstore

import (
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// read calls one of the functions that read. It returns the revision in the first row, and the other rows.
func (s *Store) read(ctx context.Context, function string, args ...any) (kv.Revision, []kv.Record, error) {
	var records []kv.Record
	err := s.call(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		rows, err := conn.Query(ctx, s.sql(`select key, revision, value from @schema.`+function), args...)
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
		return err
	})
	if err != nil {
		return 0, nil, err
	}
	if len(records) == 0 {
		return 0, nil, fmt.Errorf("%w: the revision is no longer kept, or does not exist yet", kv.ErrCompacted)
	}
	return records[0].Revision, records[1:], nil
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

	newest, records, err := s.read(ctx, `clusterlink_get($1::bytea[])`, bytes)
	if err != nil {
		return 0, nil, err
	}
	if len(records) != len(keys) {
		return 0, nil, fmt.Errorf("pgstore: %d records for %d keys", len(records), len(keys))
	}
	for i, key := range keys {
		records[i].Key = key
	}
	return newest, records, nil
}

// Scan implements [kv.Backend]. A snapshot is kept for [Options].History after the next commit.
func (s *Store) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}
	wanted := int64(min(r.Limit, math.MaxInt32)) + 1 // one more shows that there is a next page
	at, records, err := s.read(ctx, `clusterlink_scan($1::bytea, $2::bytea, $3::bigint, $4::bigint)`, []byte(r.From), rangeEnd(r.To), wanted, int64(r.At))
	if err != nil {
		return kv.Page{}, err
	}
	return kv.Page{Records: records[:min(len(records), r.Limit)], More: len(records) > r.Limit, At: at}, nil
}

// rangeEnd returns the end of a range; for an empty one, bytes after all keys.
func rangeEnd(to string) []byte {
	if to == "" {
		to = strings.Repeat("\xff", kv.MaxKeyBytes+1)
	}
	return []byte(to)
}
