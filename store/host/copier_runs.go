package host

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// A fence reaches only the Gates of the Copier that makes it. This file has the two guards that follow from that: a Copier
// confirms no fence beside a host that does not use it, and rejects clients once such a host has replaced its own.

// runSet has calls of Run that are under way.
type runSet struct {
	mu    sync.Mutex
	hosts map[*host]bool
}

// programRuns has those of the whole program. A Copier can't keep its own list: if a server wraps it, a host may learn
// of it only from its first duty, which need never come.
var programRuns = runSet{hosts: map[*host]bool{}}

// knownCopier returns the Copier that the host's data plane embeds or has called, or else the one that is bound to its
// cluster, or nil.
func (h *host) knownCopier() *Copier {
	bound, _ := seam.Of(h.cluster).CopierSlot().Load().(*Copier)
	return cmp.Or(h.copier.Load(), bound)
}

// add must be called before the host joins the roster.
func (s *runSet) add(h *host) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hosts[h] = true
	if c := h.knownCopier(); c != nil {
		c.endRejection()
	}
}

// noteUse is for a host that learns of its Copier from a duty. A late duty of a replaced host changes nothing.
func (s *runSet) noteUse(h *host, c *Copier) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hosts[h] {
		c.endRejection()
	}
}

func (s *runSet) remove(h *host) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.hosts, h)
}

// removeReplaced removes a host whose name was taken. Its Copier then rejects clients, unless another host may use it.
func (s *runSet) removeReplaced(h *host) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.hosts, h)

	c, others := h.knownCopier(), h.seam.OtherHosts()
	if c == nil {
		return
	}
	for other := range s.hosts {
		if other.mayUse(c, others) {
			return
		}
	}
	c.leastBinds.Store(c.topics.binds.Load() + 1)
}

// hostsWithout returns the sorted names of the hosts in the roster of h that don't use c.
func (s *runSet) hostsWithout(c *Copier, h *host) []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	others := h.seam.OtherHosts()
	for other := range s.hosts {
		if other.mayUse(c, others) {
			delete(others, other.seam.Process())
		}
	}
	return slices.Sorted(maps.Values(others))
}

// mayUse reports whether the host uses c. If its Copier is unknown, it suffices that the host is in the roster of c's
// cluster, which has the names by process.
func (h *host) mayUse(c *Copier, roster map[string]string) bool {
	if known := h.knownCopier(); known != nil {
		return known == c
	}
	_, isMember := roster[h.seam.Process()]
	return isMember
}

var errNameTaken = fmt.Errorf("%w: another process has taken the name of this host; a Copier is for one process, so stop this one", kv.ErrConflict)

// checkNotReplaced returns an error if no fence reaches the topic's Gate any more. The caller must have entered the topic.
func (c *Copier) checkNotReplaced(t *localTopic) error {
	if t.binds < c.leastBinds.Load() {
		return errNameTaken
	}
	return nil
}

// endRejection lets a replaced Copier admit clients again. Like Bind, it resets the Gates, which may have missed a fence.
func (c *Copier) endRejection() {
	least := c.leastBinds.Load()
	c.topics.binds.CompareAndSwap(least-1, least)
}
