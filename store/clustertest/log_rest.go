package clustertest

import (
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// rest has all that an attempt to copy has read, if it has found a mirror topic with Kafka's logs caught up and has changed
// nothing. While that stays the same, so does the result, and a comparison is much cheaper than another attempt.
type rest struct {
	link, mirror  kv.Revision
	source, local topicContent
}

// topicContent is a copy of the logs and configs of a topic, without the times of its records.
type topicContent struct {
	partitions []partition
	configs    map[string]string
}

// restAfter returns the rest of a mirror topic after an attempt to copy, or nil if time alone can change the next result.
func restAfter(got *fetched, h *half, m *mirror, source, local *topic) *rest {
	isCaughtUp := slices.EqualFunc(source.Partitions, local.Partitions, func(a, b partition) bool {
		return a.end() == b.end() && !a.Leaderless && !b.Leaderless
	})
	if !isCaughtUp || got.changes > 0 || got.skips || got.obstacle != nil || !local.Progress.RelaxedAt.IsZero() {
		return nil
	}
	return &rest{link: h.Revision, mirror: m.Revision, source: contentOf(source), local: contentOf(local)}
}

// lasts reports whether nothing has changed since the rest began. r may be nil.
func (r *rest) lasts(h *half, m *mirror, source, local *topic) bool {
	return r != nil && r.link == h.Revision && r.mirror == m.Revision && local.Copied && r.source.equals(source) && r.local.equals(local)
}

func contentOf(t *topic) topicContent {
	c := topicContent{configs: maps.Clone(t.Configs)}
	for i := range t.Partitions {
		p := &t.Partitions[i]
		c.partitions = append(c.partitions, partition{Start: p.Start, Runs: slices.Clone(p.Runs), Leaderless: p.Leaderless})
	}
	return c
}

func (c *topicContent) equals(t *topic) bool {
	if len(c.partitions) != len(t.Partitions) || !maps.Equal(c.configs, t.Configs) {
		return false
	}
	for i := range c.partitions {
		a, b := &c.partitions[i], &t.Partitions[i]
		if a.Start != b.Start || a.Leaderless != b.Leaderless || !slices.Equal(a.Runs, b.Runs) {
			return false
		}
	}
	return true
}
