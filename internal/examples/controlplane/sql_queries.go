package controlplane

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// This file has the Queries of a Loop in SQL.

// LinkedTopics has no index, because it usually returns most of the table.
func (db *SQL) LinkedTopics(ctx context.Context) ([]string, error) {
	return db.queryNames(ctx, `SELECT name FROM topics WHERE needs_link`)
}

func (db *SQL) TopicsWithVerb(ctx context.Context) ([]string, error) {
	return db.queryNames(ctx, `SELECT name FROM topics WHERE has_verb`)
}

func (db *SQL) ActiveAmong(ctx context.Context, topics []string) ([]string, error) {
	if len(topics) == 0 {
		return nil, nil
	}
	names, err := json.Marshal(topics) // database/sql has no arrays
	if err != nil {
		return nil, err
	}
	return db.queryNames(ctx, `
		SELECT topics.name FROM topics JOIN links ON links.name = topics.link
		WHERE topics.name = ANY (ARRAY(SELECT jsonb_array_elements_text($1)))
			AND topics.is_active AND links.is_active`, string(names))
}

func (db *SQL) TopicWithLink(ctx context.Context, topic string) (t fsm.Topic, half fsm.Half, err error) {
	err = db.pool.QueryRowContext(ctx, `
		SELECT topic, half FROM topics LEFT JOIN links ON links.name = topics.link
		WHERE topics.name = $1`, topic).Scan(jsonColumn{&t}, jsonColumn{&half})
	if errors.Is(err, sql.ErrNoRows) {
		return fsm.Topic{}, fsm.Half{}, nil
	}
	return t, half, err
}

func (db *SQL) queryNames(ctx context.Context, query string, args ...any) ([]string, error) {
	rows, err := db.pool.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	var names []string
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, rows.Err()
}
