package pglog

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/store/host"
)

// Groups returns the consumer groups that have committed an offset.
func (l *Log) Groups(ctx context.Context) ([]string, error) {
	return read(ctx, l, pgx.RowTo[string], `select distinct group_name from pglog.group_offsets where pglog.check_owner($1)`)
}

// GroupOffsets returns the offsets that these groups have committed.
func (l *Log) GroupOffsets(ctx context.Context, groups []string) ([]host.GroupOffset, error) {
	scan := func(row pgx.CollectableRow) (o host.GroupOffset, err error) {
		err = row.Scan(&o.Group, &o.Topic, &o.Partition, &o.Offset, &o.Metadata)
		return o, err
	}
	return read(ctx, l, scan, `
		select group_name, topic, number, next_offset, metadata
		from pglog.group_offsets join pglog.partitions on id = partition_id
		where pglog.check_owner($1) and group_name in (select unnest($2::text[]))`, groups)
}

// CommitOffsets stores offsets of one topic.
func (l *Log) CommitOffsets(ctx context.Context, topic string, list []host.GroupOffset) error {
	var (
		partitions       []int
		offsets          []int64
		groups, metadata []string
	)
	for _, o := range list {
		partitions = append(partitions, o.Partition)
		groups = append(groups, o.Group)
		offsets = append(offsets, o.Offset)
		metadata = append(metadata, o.Metadata)
	}
	return l.change(ctx, `call pglog.commit_offsets($1, $2, $3, $4, $5, $6)`, topic, partitions, groups, offsets, metadata)
}

// LowerOffsets keeps consumers from skipping the records that are appended next.
func (l *Log) LowerOffsets(ctx context.Context, topic string, ends []int64) error {
	return l.change(ctx, `call pglog.lower_offsets($1, $2, $3)`, topic, ends)
}
