package pglog

import (
	"context"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Topics returns the names of all topics.
func (l *Log) Topics(ctx context.Context) ([]string, error) {
	return read(ctx, l, pgx.RowTo[string], `select name from pglog.topics where pglog.check_owner($1) order by name`)
}

// Describe returns the offsets of a topic and how it is cleaned, or the zero value for a missing topic.
func (l *Log) Describe(ctx context.Context, topic string) (store.TopicInfo, error) {
	found, err := read(ctx, l, pgx.RowToStructByPos[topicRow], selectTopics+`name = $2`, topic)
	if err != nil || len(found) == 0 {
		return store.TopicInfo{}, err
	}

	t := found[0]
	return store.TopicInfo{
		Exists: true, ID: t.ID, Partitions: len(t.Ends), StartOffsets: t.Starts, EndOffsets: t.Ends,
		Compacted: t.hasPolicy("compact"), TombstoneRetention: t.duration("delete.retention.ms", 24*time.Hour), Retention: t.retention(),
	}, nil
}

// EndOffsets returns the ends of the partitions, for each of these topics that exists.
func (l *Log) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	return byName(ctx, l, topics, func(t topicRow) []int64 { return t.Ends })
}

// Configs returns the configs that are set, for each of these topics that exists.
func (l *Log) Configs(ctx context.Context, topics []string) (map[string]host.TopicConfigs, error) {
	return byName(ctx, l, topics, func(t topicRow) host.TopicConfigs { return host.TopicConfigs{Set: t.Configs} })
}

func byName[T any](ctx context.Context, l *Log, topics []string, pick func(topicRow) T) (map[string]T, error) {
	found, err := read(ctx, l, pgx.RowToStructByPos[topicRow], selectTopics+`name = any($2)`, topics)
	if err != nil {
		return nil, err
	}

	results := map[string]T{}
	for _, t := range found {
		results[t.Name] = pick(t)
	}
	return results, nil
}

// Grow creates a topic if it is missing, and adds the partitions that it lacks.
func (l *Log) Grow(ctx context.Context, topic string, partitions int, configs map[string]string) error {
	return l.change(ctx, `call pglog.grow($1, $2, $3, $4)`, topic, partitions, configs)
}

// DeleteTopic deletes a topic with its records, state and consumer offsets, if it exists.
func (l *Log) DeleteTopic(ctx context.Context, topic string) error {
	return l.change(ctx, `call pglog.delete_topic($1, $2)`, topic)
}

// AlterConfigs sets configs of a topic. A nil value removes its key.
func (l *Log) AlterConfigs(ctx context.Context, topic string, changes map[string]*string) error {
	return l.change(ctx, `call pglog.alter_configs($1, $2, $3)`, topic, changes)
}

// SaveState keeps the Copier's notes with the topic.
func (l *Log) SaveState(ctx context.Context, topic string, state []byte) error {
	return l.change(ctx, `call pglog.save_state($1, $2, $3)`, topic, state)
}

// State returns the bytes of the last SaveState.
func (l *Log) State(ctx context.Context, topic string) ([]byte, error) {
	states, err := read(ctx, l, pgx.RowTo[[]byte], `
		select state from pglog.topics where pglog.check_owner($1) and pglog.check_topic($2) and name = $2`, topic)
	if err != nil {
		return nil, err
	}
	return states[0], nil
}

// selectTopics lacks its last condition. Each of its rows is a topicRow.
const selectTopics = `
	select name, id::text, configs,
		array(select start_offset from pglog.partitions where topic = name order by number),
		array(select end_offset from pglog.partitions where topic = name order by number)
	from pglog.topics where pglog.check_owner($1) and `

type topicRow struct {
	Name, ID     string
	Configs      map[string]string
	Starts, Ends []int64
}

func (t topicRow) hasPolicy(policy string) bool {
	policies, isSet := t.Configs["cleanup.policy"]
	if !isSet {
		policies = "delete"
	}
	return strings.Contains(policies, policy)
}

// retention has no limit by size. Without retention.ms, or without the policy delete, a topic keeps its records.
func (t topicRow) retention() *store.Retention {
	if !t.hasPolicy("delete") {
		return &store.Retention{Millis: -1, Bytes: -1}
	}
	return &store.Retention{Millis: t.duration("retention.ms", -time.Millisecond).Milliseconds(), Bytes: -1}
}

// duration returns a config in milliseconds, or the default if it is not set to a number.
func (t topicRow) duration(key string, byDefault time.Duration) time.Duration {
	ms, err := strconv.ParseInt(strings.TrimSpace(t.Configs[key]), 10, 64)
	if err != nil {
		return byDefault
	}
	return time.Duration(min(max(ms, -1), math.MaxInt64/int64(time.Millisecond))) * time.Millisecond
}
