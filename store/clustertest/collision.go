package clustertest

import (
	"context"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// CollidingTopic implements [store.CollisionFinder].
func (n *node) CollidingTopic(ctx context.Context, name string) (string, error) {
	n.w.mu.Lock()
	defer n.w.mu.Unlock()

	return n.colliding(name), ctx.Err()
}

// colliding returns a topic or mirror topic whose name differs from name only in dots and underscores, empty if there is
// none. The caller must hold the lock.
func (n *node) colliding(name string) string {
	const most = 256                                                // beyond that, a search through all topics is faster
	others, _ := topics.OtherSpellings(name, most, n.hasTopicUnder) // which has no errors
	for _, other := range others {
		if n.topics[other] != nil || n.owner(other) != nil {
			return other
		}
	}
	return ""
}

func (n *node) hasTopicUnder(prefix string) (bool, error) {
	for name := range n.topics {
		if strings.HasPrefix(name, prefix) {
			return true, nil
		}
	}
	for _, h := range n.halves {
		if slices.ContainsFunc(h.mirrors, func(m *mirror) bool { return strings.HasPrefix(m.Topic, prefix) }) {
			return true, nil
		}
	}
	return false, nil
}
