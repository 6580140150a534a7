// Package identity says which link half or topic is meant. A name is not enough: both halves of a link have
// the same name, and so do a topic and its mirror topic. Only the cluster tells them apart.
//
// Its types are comparable values, and its functions are pure.
package identity

// Cluster is the id of a cluster, or the address that stands for it. The empty value means that the cluster is
// unknown: turn a placeholder into that before you compare.
type Cluster string

// Half is the part of a link that one cluster stores.
type Half struct {
	Cluster Cluster
	Link    string
}

// Topic is a topic of one cluster. Its link is no part of its identity, because a cluster has only one topic of
// each name.
type Topic struct {
	Cluster Cluster
	Name    string
}

// Match is the answer to whether two identities are the same. An error or an irreversible step may rest on [Same]
// and [Different], but never on [Unknown].
type Match int

// The answers. The zero value is Unknown.
const (
	Unknown Match = iota
	Same
	Different
)

// Match compares two clusters. It returns Unknown if either is unknown, even if both are.
func (c Cluster) Match(other Cluster) Match {
	switch {
	case c == "" || other == "":
		return Unknown
	case c == other:
		return Same
	}
	return Different
}

// Half returns the cluster's half of a link.
func (c Cluster) Half(link string) Half { return Half{c, link} }

// Topic returns a topic of the cluster.
func (c Cluster) Topic(name string) Topic { return Topic{c, name} }

// Match compares two halves: those of different links are Different, whatever their clusters are.
func (h Half) Match(other Half) Match {
	if h.Link != other.Link {
		return Different
	}
	return h.Cluster.Match(other.Cluster)
}

// Match compares two topics: those with different names are Different, whatever their clusters are.
func (t Topic) Match(other Topic) Match {
	if t.Name != other.Name {
		return Different
	}
	return t.Cluster.Match(other.Cluster)
}
