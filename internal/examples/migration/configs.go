package main

import (
	"context"
	"errors"
	"maps"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// defaultConfigs are the values that apply to a topic without its own. They are those of Apache Kafka.
var defaultConfigs = map[string]string{
	"cleanup.policy": "delete", "retention.ms": "604800000", "retention.bytes": "-1", "delete.retention.ms": "86400000",
	"min.compaction.lag.ms": "0", "max.message.bytes": "1048588", "message.timestamp.type": "CreateTime",
}

func (s *server) topicConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
	if remote != nil {
		return s.sources.TopicConfigs(ctx, remote, topics)
	}

	all := map[string]host.TopicConfigs{}
	for _, name := range topics {
		s.storage.with(name, func(t *topic) { all[name] = host.TopicConfigs{Set: maps.Clone(t.configs), Defaults: defaultConfigs} })
	}
	return all, nil
}

func (s *server) alterConfigs(ctx context.Context, changes map[string]map[string]*string) (errs error) {
	for name, configs := range changes {
		errs = errors.Join(errs, s.WriteTask(ctx, name, func() error {
			s.storage.with(name, func(t *topic) {
				for key, value := range configs {
					delete(t.configs, key)
					if value != nil {
						t.configs[key] = *value
					}
				}
			})
			return nil
		}))
	}
	return errs
}
