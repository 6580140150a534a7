package main

import (
	"context"
	"crypto/rand"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/examples/twohosts/pglog"
	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/hosttest"
)

// execSQL runs a statement on a connection of its own, and returns the number of its rows.
func execSQL(ctx context.Context, url, statement string, args ...any) (int64, error) {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return 0, err
	}
	defer conn.Close(ctx)
	result, err := conn.Exec(ctx, statement, args...)
	return result.RowsAffected(), err
}

// createDatabase returns the URL of an empty database, for a role that owns it and has no other privilege.
func createDatabase(ctx context.Context, server *postgres.Server) (url string, _ error) {
	name := rand.Text()
	quoted := pgx.Identifier{name}.Sanitize()
	if _, err := execSQL(ctx, server.ConnString(), "create user "+quoted); err != nil {
		return "", err
	}
	_, err := execSQL(ctx, server.ConnString(), "create database "+quoted+" owner "+quoted)
	return server.ConnString() + " user=" + name + " dbname=" + name, err
}

// openLog returns an empty log, which is closed when ctx is done.
func openLog(ctx context.Context, server *postgres.Server) (_ *pglog.Log, url string, _ error) {
	url, err := createDatabase(ctx, server)
	if err != nil {
		return nil, "", err
	}
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, "", err
	}
	db, err := pglog.Open(ctx, config, "cluster")
	if err != nil {
		return nil, "", err
	}

	context.AfterFunc(ctx, db.Close)
	log, err := db.TakeOver(ctx)
	return log, url, err
}

// checkedOnPostgres gets the checks that the tutorial's server gets for the log in memory.
type checkedOnPostgres struct {
	checked
	url string
}

var (
	_ hosttest.Partitioned = checkedOnPostgres{}
	_ hosttest.Deleter     = checkedOnPostgres{}
	_ hosttest.Timestamped = checkedOnPostgres{}
	_ hosttest.Compactor   = checkedOnPostgres{}
)

func (c checkedOnPostgres) SetPartitions(ctx context.Context, topic string, partitions int) error {
	return c.create(ctx, topic, partitions, nil)
}

func (c checkedOnPostgres) ProduceTo(ctx context.Context, topic string, partition int, record string) error {
	return c.produce(ctx, topic, partition, nil, []byte(record))
}

func (c checkedOnPostgres) RecordsOf(ctx context.Context, topic string, partition int) ([]string, error) {
	return c.values(ctx, topic, partition)
}

func (c checkedOnPostgres) DeleteTopic(ctx context.Context, topic string) error {
	return c.delete(ctx, topic)
}

func (c checkedOnPostgres) Timestamps(ctx context.Context, topic string) (times []time.Time, _ error) {
	records, err := c.consume(ctx, topic, 0)
	for _, r := range records {
		times = append(times, time.UnixMilli(r.UnixMilli))
	}
	return times, err
}

func (c checkedOnPostgres) CreateCompacted(ctx context.Context, topic string, tombstones time.Duration) error {
	ms := strconv.FormatInt(tombstones.Milliseconds(), 10)
	return c.create(ctx, topic, 1, map[string]*string{"cleanup.policy": new("compact,delete"), "delete.retention.ms": &ms})
}

func (c checkedOnPostgres) ProduceEntry(ctx context.Context, topic string, partition int, e hosttest.Entry) error {
	if e.Tombstone {
		return c.produce(ctx, topic, partition, []byte(e.Key), nil)
	}
	return c.produce(ctx, topic, partition, []byte(e.Key), []byte(e.Record))
}

// Compact does what the log does not do by itself, so that its mirror topics get the gaps of a compacted source.
func (c checkedOnPostgres) Compact(ctx context.Context, topic string) error {
	return c.Copier.Compact(ctx, topic, func() error {
		_, err := execSQL(ctx, c.url, `
			delete from pglog.records where (partition_id, record_offset) in (
				select partition_id, record_offset from (
					select partition_id, record_offset, "Value", max(record_offset) over (partition by partition_id, "Key") as last
					from pglog.records join pglog.partitions on id = partition_id,
						json_to_record(convert_from(data, 'UTF8')::json) as decoded ("Key" text, "Value" text)
					where topic = $1 and "Key" is not null
				) keyed
				where record_offset < last or "Value" is null)`, topic)
		return err
	})
}

func TestDeepPostgresDataPlane(t *testing.T) {
	postgres.SkipUnlessDeep(t)
	t.Parallel()
	server := postgres.NewForTest(t, "fsync=off", "max_connections=500")

	open := func(ctx context.Context, eastLinks, westLinks *store.Cluster) (_, _ hosttest.Server, _ error) {
		eastLog, eastURL, err := openLog(ctx, server)
		if err != nil {
			return nil, nil, err
		}
		westLog, westURL, err := openLog(ctx, server)
		if err != nil {
			return nil, nil, err
		}
		east, west, err := openChecked(ctx, [2]*store.Cluster{eastLinks, westLinks}, [2]storage{eastLog, westLog})
		return checkedOnPostgres{east, eastURL}, checkedOnPostgres{west, westURL}, err
	}

	// Run would skip the checks of elections and transactions, and the long job accepts no skip.
	if err := hosttest.Check(t.Context(), open, &hosttest.Options{Host: true, Timeout: 2 * time.Minute}); err != nil {
		t.Error(err)
	}
}
