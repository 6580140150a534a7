package clustertest

import (
	"fmt"
	"maps"
	"slices"
)

// group is a consumer group: the offsets that it has committed, by topic.
type group struct {
	Active  bool
	Offsets map[string][]int64
}

// CommitOffsets sets how far a consumer group of a cluster has read a topic: an offset
// for each partition, 0 for missing ones. A group that does not exist is created.
func (w *World) CommitOffsets(cluster, group, name string, offsets ...int64) error {
	return w.changeTopic("commit offsets of "+group, cluster, name, func(n *node, t *topic) error {
		if group == "" || len(offsets) > len(t.Partitions) || slices.ContainsFunc(offsets, func(o int64) bool { return o < 0 }) {
			return fmt.Errorf("clustertest: group %q can't commit %v for the %d partitions of topic %q", group, offsets, len(t.Partitions), name)
		}
		committed := make([]int64, len(t.Partitions))
		copy(committed, offsets)
		n.setOffsets(group, name, committed)
		return nil
	})
}

// setOffsets stores a group's offsets for a topic, and creates the group if there is none. The caller must hold the lock.
func (n *node) setOffsets(name, topic string, offsets []int64) {
	if n.groups[name] == nil {
		n.groups[name] = &group{Offsets: map[string][]int64{}}
	}
	if n.readers[topic] == nil {
		n.readers[topic] = map[string]*group{}
	}
	n.groups[name].Offsets[topic] = offsets
	n.readers[topic][name] = n.groups[name]
}

// findReaders fills readers from the groups. The caller must hold the lock.
func (n *node) findReaders() {
	clear(n.readers)
	for name, g := range n.groups {
		for topic, offsets := range g.Offsets {
			n.setOffsets(name, topic, offsets)
		}
	}
}

// Offsets returns the offsets that a consumer group of a cluster has committed for a
// topic, one per partition; nil if there are none.
func (w *World) Offsets(cluster, name, topic string) []int64 {
	return look(w, cluster, func(n *node) []int64 {
		if n.groups[name] == nil {
			return nil
		}
		return slices.Clone(n.groups[name].Offsets[topic])
	})
}

// Groups lists the consumer groups of a cluster in order.
func (w *World) Groups(cluster string) []string {
	return look(w, cluster, func(n *node) []string { return slices.Sorted(maps.Keys(n.groups)) })
}

// SetGroupActive starts or stops the consumers of a group. They read the topics for which
// the group has committed offsets.
func (w *World) SetGroupActive(cluster, name string, active bool) error {
	return w.change(fmt.Sprintf("group %s active: %t", name, active), cluster, "", func(n *node) error {
		if n.groups[name] == nil {
			return fmt.Errorf("clustertest: there is no consumer group %q on cluster %q", name, cluster)
		}
		n.groups[name].Active = active
		return nil
	})
}

// GroupActive reports whether the consumers of a group run.
func (w *World) GroupActive(cluster, name string) bool {
	return look(w, cluster, func(n *node) bool { return n.groups[name] != nil && n.groups[name].Active })
}

// activeGroup returns the first name of a group whose consumers read a topic, or "". The caller must hold the lock.
func (n *node) activeGroup(topic string) (first string) {
	for name, g := range n.readers[topic] {
		if g.Active && g.Offsets[topic] != nil && (first == "" || name < first) {
			first = name
		}
	}
	return first
}

// clamp lowers the committed offsets of a topic to its log end offsets. The caller must
// hold the lock.
func (n *node) clamp(topic string) {
	t := n.topics[topic]
	for _, g := range n.readers[topic] {
		if t != nil && g.Offsets[topic] != nil {
			g.Offsets[topic] = within(g.Offsets[topic], t)
		}
	}
}

// within returns offsets lowered to the log end offsets of a topic.
func within(offsets []int64, t *topic) []int64 {
	list := make([]int64, len(t.Partitions))
	for p := range list {
		if p < len(offsets) {
			list[p] = min(offsets[p], t.Partitions[p].end())
		}
	}
	return list
}
