package controlplane

import (
	"context"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Queries are what a [Loop] reads from your database.
type Queries interface {
	// LinkedTopics returns the topics whose state [fsm.MirrorState.NeedsLink].
	LinkedTopics(ctx context.Context) ([]string, error)
	// TopicsWithVerb returns the topics with a verb under way, including its last message to the other cluster. It is
	// called 20 times a second, so give it an index.
	TopicsWithVerb(ctx context.Context) ([]string, error)
	// ActiveAmong returns those of some topics that are ACTIVE, and whose link is ACTIVE.
	ActiveAmong(ctx context.Context, topics []string) ([]string, error)
	// TopicWithLink returns the rows of a topic and of its link. A missing row is zero.
	TopicWithLink(ctx context.Context, topic string) (fsm.Topic, fsm.Half, error)
}

// hasVerb reports whether TopicsWithVerb returns a topic.
func hasVerb(s fsm.MirrorState) bool { return s.Verb != fsm.Idle || s.PeerWaits }

func (db *Table) LinkedTopics(context.Context) ([]string, error) {
	return db.topicsWhere(fsm.MirrorState.NeedsLink), nil
}

func (db *Table) TopicsWithVerb(context.Context) ([]string, error) {
	return db.topicsWhere(hasVerb), nil
}

func (db *Table) topicsWhere(matches func(fsm.MirrorState) bool) (topics []string) {
	db.mu.Lock()
	defer db.mu.Unlock()

	for name, t := range db.Topics {
		if matches(t.State) {
			topics = append(topics, name)
		}
	}
	return topics
}

func (db *Table) ActiveAmong(_ context.Context, topics []string) ([]string, error) {
	db.mu.Lock()
	defer db.mu.Unlock()

	return slices.DeleteFunc(slices.Clone(topics), func(name string) bool {
		t := db.Topics[name]
		return t.State.Status != link.MirrorActive || fsm.DisplayLink(db.Links[t.Link].Half.State) != link.LinkActive
	}), nil
}

func (db *Table) TopicWithLink(_ context.Context, topic string) (fsm.Topic, fsm.Half, error) {
	db.mu.Lock()
	defer db.mu.Unlock()

	t := db.Topics[topic]
	return t, db.Links[t.Link].Half, nil
}
