package host

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
)

// configsByTopic is the result of [ConfigAdmin].TopicConfigs.
type configsByTopic = map[string]map[string]string

// copyConfigs gives topics the included configs of their sources. It stores errors in the items.
func (s *topicSync) copyConfigs(ctx context.Context, items []*item) {
	for len(items) > 0 {
		batch := items[:min(len(items), maxTopics)]
		items = items[len(batch):]

		source, err := s.readConfigs(ctx, s.link, batch)
		if err != nil && len(source) == 0 && !hasReason(err) { // each further batch could wait for the timeout
			failAll(batch, err)
			failAll(items, err)
			return
		}
		if err != nil {
			batch, source = s.rereadConfigs(ctx, batch, source, err)
		}
		s.writeConfigs(ctx, batch, source)
	}
}

func (s *topicSync) readConfigs(ctx context.Context, remote *store.Link, items []*item) (configsByTopic, error) {
	topics := make([]string, len(items))
	for i, it := range items {
		topics[i] = it.Topic
		if remote != nil {
			topics[i] = it.SourceTopic
		}
	}
	return limited(ctx, s.host, func(ctx context.Context) (configsByTopic, error) {
		return s.opts.Tasks.Configs.TopicConfigs(ctx, remote, topics)
	})
}

// rereadConfigs reads the sources again that a failed read has returned, because a config that it lacks would be
// removed. It fails the other items, and returns those that are read.
func (s *topicSync) rereadConfigs(ctx context.Context, items []*item, partial configsByTopic, failure error) ([]*item, configsByTopic) {
	var returned []*item
	for _, it := range items {
		if _, ok := partial[it.SourceTopic]; ok {
			returned = append(returned, it)
		} else {
			it.fail(failure)
		}
	}
	if len(returned) == 0 {
		return nil, nil
	}

	source, err := s.readConfigs(ctx, s.link, returned)
	if err != nil {
		failAll(returned, err)
		return nil, nil
	}
	return returned, source
}

func (s *topicSync) writeConfigs(ctx context.Context, items []*item, source configsByTopic) {
	differing, changes := s.compareConfigs(ctx, items, source)
	written, err := s.write(ctx, differing, func(ctx context.Context, due []*item) error {
		dueChanges := make(map[string]map[string]*string, len(due))
		for _, it := range due {
			dueChanges[it.Topic] = changes[it.Topic]
		}
		return s.opts.Tasks.Configs.AlterTopicConfigs(ctx, dueChanges)
	})
	if err != nil { // it concerns only the topics that still differ
		differing, _ = s.compareConfigs(ctx, written, source)
		failAll(differing, err)
	}
}

// compareConfigs reads the configs of mirror topics, and returns those that differ, with their changes by topic.
func (s *topicSync) compareConfigs(ctx context.Context, items []*item, source configsByTopic) (differing []*item, changes map[string]map[string]*string) {
	if len(items) == 0 {
		return nil, nil
	}

	local, err := s.readConfigs(ctx, nil, items)
	changes = map[string]map[string]*string{}
	for _, it := range items {
		want, hasSource := source[it.SourceTopic]
		have, hasLocal := local[it.Topic]
		if !hasSource {
			it.failUnread(nil)
		} else if !hasLocal {
			it.failUnread(err)
		} else if c := s.rules.Configs(want, have); c != nil {
			differing = append(differing, it)
			changes[it.Topic] = c
		}
	}

	failUnlessExplained(items, err)
	return differing, changes
}
