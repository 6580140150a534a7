package dryrun

import (
	"slices"
	"strings"
	"unicode"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// request says where and when a request of the file is sent.
type request struct {
	cluster identity.Cluster
	// intended is the probable cluster, on which only a warning may rest.
	intended identity.Cluster
	// written is the cluster as the file names it, empty if it doesn't.
	written         string
	at              link.Offset
	stretch         int
	declared, guide bool
}

func newRequest(c reader.Context, written string, at link.Offset) request {
	return request{cluster: identity.Cluster(c.Cluster), intended: identity.Cluster(c.Intended), written: written, at: at, stretch: c.Stretch, declared: c.Declared, guide: c.Guide}
}

// hasPlaceholder reports whether a name of a link, a topic or a cluster is filled in later.
func hasPlaceholder(name string) bool { return text.Templated(name) }

// match compares two clusters. Different names mean different clusters only if both are ids, or addresses that
// don't look like those of two brokers or listeners of one cluster.
func (w *world) match(a, b identity.Cluster) identity.Match {
	if m := a.Match(b); m != identity.Different {
		return m
	}

	switch {
	case a[0] == '$', b[0] == '$', isAddress(a) != isAddress(b):
		return identity.Unknown
	case !isAddress(a), w.linked[[2]identity.Cluster{a, b}]:
		return identity.Different
	}

	ours, theirs := strings.Split(strings.ToLower(string(a)), ","), strings.Split(strings.ToLower(string(b)), ",")
	switch {
	case slices.ContainsFunc(ours, func(address string) bool { return slices.Contains(theirs, address) }):
		return identity.Same
	case isLocal(a) && isLocal(b):
		return identity.Different
	case isLocal(a), isLocal(b), stem(ours[0]) == stem(theirs[0]):
		return identity.Unknown
	}
	return identity.Different
}

func isAddress(c identity.Cluster) bool { return strings.Contains(string(c), ":") }

func isLocal(c identity.Cluster) bool { return strings.HasPrefix(string(c), "localhost:") }

// stem returns an address without its numbers, which is the same for broker-1:9092 and broker-2:19092.
func stem(address string) string {
	return strings.Join(strings.FieldsFunc(address, unicode.IsDigit), "")
}

// follows reports whether nothing that the file doesn't show can happen between two requests.
func (r request) follows(earlier request) bool {
	return r.declared == earlier.declared && r.stretch == earlier.stretch
}

// certain reports whether a request finds the cluster as an earlier one left it.
func (w *world) certain(r, earlier request) bool {
	return w.match(r.cluster, earlier.cluster) == identity.Same && r.follows(earlier)
}

// mayShare reports whether two requests may go to one cluster.
func (w *world) mayShare(a, b request) bool {
	return w.match(a.cluster, b.cluster) != identity.Different
}
