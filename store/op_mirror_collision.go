package store

import (
	"context"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// CollisionFinder is an optional interface of [Topics]. Kafka can't have two topics whose names differ only in dots
// and underscores, so [Cluster.CreateMirror] looks for such a topic. Without this interface it calls Topic for each
// other spelling, up to 15 times; for a name with more than four dots and underscores, only for the likely ones.
type CollisionFinder interface {
	// CollidingTopic returns an existing topic with another name, but the same [kafkaname.CollisionKey]; empty if there
	// is none.
	CollidingTopic(ctx context.Context, name string) (string, error)
}

// maxSpellings limits the spellings of a name that are tried without a search, and the conditions for them.
const maxSpellings = 16

// checkNoCollidingTopic checks that no mirror topic and no ordinary topic collides with a new mirror topic.
func (c *Cluster) checkNoCollidingTopic(ctx context.Context, a *topicChange) error {
	topic := a.after.Topic
	if !strings.ContainsAny(topic, "._") {
		return nil
	}

	other, err := c.collidingMirror(ctx, a)
	if err == nil && other == "" && c.opts.Topics != nil {
		other, err = c.collidingLocalTopic(ctx, topic)
	}
	if err == nil && other != "" {
		return refuse(ErrTopicExists, "Topic '%s' collides with existing topic: %s", topic, other)
	}
	return err
}

// collidingMirror returns a mirror topic that collides with that of a, empty if there is none. It adds the conditions
// to a that fail the commit if one is created meanwhile.
func (c *Cluster) collidingMirror(ctx context.Context, a *topicChange) (string, error) {
	others, err := topics.OtherSpellings(a.after.Topic, maxSpellings, func(prefix string) (bool, error) {
		from := c.key(keyOwner, prefix)
		page, err := c.backend.Scan(ctx, kv.Range{From: from, To: kv.PrefixEnd(from), Limit: 1})
		return len(page.Records) > 0 || isLikelySpelling(a.after.Topic, prefix), err
	})
	if err != nil {
		return "", err
	}

	for len(others) > 0 {
		keys := make([]string, min(len(others), maxSpellings))
		for i := range keys {
			keys[i] = c.key(keyOwner, others[i])
		}
		owners, err := c.reads.getAll(ctx, keys)
		if err != nil {
			return "", err
		}

		for i, owner := range owners {
			owned, err := c.ownedByOther(ctx, owner, link.ID{})
			if err != nil || owned {
				return others[i], err
			}
			if len(a.noCollision) < maxSpellings {
				a.noCollision = append(a.noCollision, kv.Condition{Key: keys[i], Revision: owner.Revision})
			}
		}
		others = others[len(keys):]
	}
	return "", nil
}

// collidingLocalTopic returns a topic of the host that collides with a name, empty if it finds none.
func (c *Cluster) collidingLocalTopic(ctx context.Context, topic string) (string, error) {
	if finder, ok := c.opts.Topics.(CollisionFinder); ok {
		return finder.CollidingTopic(context.WithValue(ctx, withinTopics{}, true), topic)
	}

	others, err := topics.OtherSpellings(topic, maxSpellings, func(prefix string) (bool, error) { return isLikelySpelling(topic, prefix), nil })
	if err != nil {
		return "", err
	}
	for _, other := range others {
		if link.CheckTopic(other) != nil {
			continue // such as ".." for "__"
		}
		info, err := c.localTopic(ctx, other)
		if err != nil || info.Exists {
			return other, err
		}
	}
	return "", nil
}

// isLikelySpelling reports whether the beginning of a spelling has only dots, only underscores, or those of the topic
// after the first, which often belongs to the prefix of a link.
func isLikelySpelling(topic, prefix string) bool {
	first := strings.IndexAny(prefix, "._") + 1
	rest := prefix[first:]
	return strings.HasPrefix(topic[first:], rest) || !strings.Contains(rest, ".") || !strings.Contains(rest, "_")
}
