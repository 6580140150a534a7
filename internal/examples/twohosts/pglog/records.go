package pglog

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Records have the encoding of package memlog, so a cluster in PostgreSQL can be linked with one in memory.

// Produce appends a record of a producer at the end of a partition.
func (l *Log) Produce(ctx context.Context, topic string, partition int, key, value []byte) error {
	r := memlog.NewRecord(0, key, value, time.Now()) // the database chooses the offset
	return l.change(ctx, `call pglog.produce($1, $2, $3, $4, $5)`, topic, partition, r.UnixMilli, r.Data)
}

// Read returns at least one entry if there is one, however large.
func (l *Log) Read(ctx context.Context, topic string, partition int, from int64, maxBytes int) ([]host.Entry, error) {
	scan := func(row pgx.CollectableRow) (e host.Entry, err error) {
		err = row.Scan(&e.Offset, &e.Data)
		return e, err
	}

	// The query begins with an empty row, and steps from record to record until it has enough bytes. So its cost does
	// not grow with the rest of the partition.
	return read(ctx, l, scan, `
		with recursive page (partition_id, record_offset, data, bytes) as (
			select pglog.find_partition($2, $3), $4::bigint - 1, null::bytea, 0::bigint where pglog.check_owner($1)
			union all
			select page.partition_id, next.record_offset, next.data, page.bytes + length(next.data)
			from page, lateral (
				select record_offset, data from pglog.records
				where partition_id = page.partition_id and record_offset > page.record_offset
				order by record_offset limit 1
			) next
			where page.bytes < $5
		)
		select record_offset, data from page where data is not null order by record_offset`,
		topic, partition, from, max(maxBytes, 1))
}

// OffsetsAt returns for each partition the offset of the first record that is not older than t, or else the end.
func (l *Log) OffsetsAt(ctx context.Context, topic string, t time.Time) ([]int64, error) {
	return read(ctx, l, pgx.RowTo[int64], `
		select coalesce((select min(record_offset) from pglog.records where partition_id = id and unix_milli >= $3), end_offset)
		from pglog.partitions where pglog.check_owner($1) and pglog.check_topic($2) and topic = $2
		order by number`, topic, t.UnixMilli())
}

// Append stores the entries of the other cluster. It sets the end offset, which may be beyond the last entry.
func (l *Log) Append(ctx context.Context, topic string, partition int, entries []host.Entry, end int64) error {
	return l.appendAll(ctx, topic, []host.PartitionAppend{{Partition: partition, Entries: entries, End: end}})
}

// AppendPartitions is Append for several partitions, with one commit.
func (l *Log) AppendPartitions(ctx context.Context, topic string, appends []host.PartitionAppend) []error {
	if err := l.appendAll(ctx, topic, appends); err != nil {
		return slices.Repeat([]error{err}, len(appends))
	}
	return nil
}

// MaxAppendBytes asks for calls of AppendPartitions with up to 4 MiB, so that a busy topic shares its commits too.
func (*Log) MaxAppendBytes() int { return 4 << 20 }

func (l *Log) appendAll(ctx context.Context, topic string, appends []host.PartitionAppend) error {
	var (
		partitions, recordPartitions []int
		ends, offsets, unixMillis    []int64
		data                         [][]byte
	)
	for _, a := range appends {
		partitions = append(partitions, a.Partition)
		ends = append(ends, a.End)

		for _, e := range a.Entries {
			r, err := memlog.Decode(e)
			if err != nil {
				return err
			}
			recordPartitions = append(recordPartitions, a.Partition)
			offsets = append(offsets, r.Offset)
			unixMillis = append(unixMillis, r.UnixMilli)
			data = append(data, r.Data)
		}
	}
	return l.change(ctx, `call pglog.append($1, $2, $3, $4, $5, $6, $7, $8)`,
		topic, partitions, ends, recordPartitions, offsets, unixMillis, data)
}

// Trim removes the records below an offset, unless the partition starts later.
func (l *Log) Trim(ctx context.Context, topic string, partition int, start int64) error {
	return l.change(ctx, `call pglog.trim($1, $2, $3, $4)`, topic, partition, start)
}

// Cut removes the records that a restore gives up.
func (l *Log) Cut(ctx context.Context, topic string, partition int, end int64) error {
	return l.change(ctx, `call pglog.cut($1, $2, $3, $4)`, topic, partition, end)
}
