package servertest

import (
	"context"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The model copies ACLs whatever the mirror topics do, and a host holds them back at times. The kit demands neither.

// aclAt is an ACL of a cluster.
type aclAt struct {
	cluster string
	acl     validate.ACL
}

// noteOpenACLs leaves open what a link may hold back, and what it copies from an ACL that is open on its source.
func (m *model) noteOpenACLs(ctx context.Context) {
	for at, l := range m.links {
		if !isOn(&l, link.TaskACLSync) {
			continue
		}

		mayHold := m.mayHoldACLs(ctx, at)
		m.openACLTasks[at] = m.openACLTasks[at] || mayHold
		for _, acl := range m.selectedACLs(&l) {
			if mayHold || m.openACLs[aclAt{m.opts.other(at.cluster), acl}] {
				m.openACLs[aclAt{at.cluster, acl}] = true
			}
		}
	}
}

// closeSyncedACLs demands again what a link must have copied by now. Call noteOpenACLs afterwards.
func (m *model) closeSyncedACLs(ctx context.Context) {
	for at, l := range m.links {
		isRunning := l.Displayed() == link.LinkActive && l.Tasks[slices.Index(link.TaskNames(), link.TaskACLSync)].State == link.TaskActive
		if !isRunning || m.mayHoldACLs(ctx, at) {
			continue
		}

		delete(m.openACLTasks, at)
		for _, acl := range m.selectedACLs(&l) {
			if !m.openACLs[aclAt{m.opts.other(at.cluster), acl}] {
				delete(m.openACLs, aclAt{at.cluster, acl})
			}
		}
	}
}

// mayHoldACLs reports whether both halves of a link sync ACLs, a mirror topic is STOPPED or pending, or half of the mirror
// topics are FAILED or lack their source. A host counts among at most 15 topics, which may be any.
func (m *model) mayHoldACLs(ctx context.Context, at thing) bool {
	l, other := m.links[at], m.opts.other(at.cluster)
	half, hasHalf := m.links[thing{cluster: other, link: at.link}]
	if l.Mode == link.ModeBidirectional && hasHalf && isOn(&half, link.TaskACLSync) {
		return true
	}

	topics, lost := m.mirrorsOf(at), 0
	for _, topic := range topics {
		switch mirror := m.mirrors[topic]; mirror.State.Status {
		case link.MirrorFailed:
			lost++
		case link.MirrorActive, link.MirrorPaused:
			source, err := m.world.Cluster(other).PeerTopic(ctx, l.ID, mirror.SourceTopic)
			if err != nil || !source.Exists || source.ID != mirror.SourceID {
				lost++
			}
		default:
			return true
		}
	}
	return lost > 0 && 2*lost >= min(len(topics), 15)
}

// selectedACLs returns the ACLs that a link selects, of all that a cluster has ever had.
func (m *model) selectedACLs(l *store.Link) []validate.ACL {
	filters, err := validate.ParseACLFilters(l.Value(aclSync.filtersKey))
	if err != nil { // the task then changes nothing
		return nil
	}

	return slices.DeleteFunc(slices.Collect(maps.Keys(m.usedACLs)), func(acl validate.ACL) bool {
		return !slices.ContainsFunc(filters, func(f validate.ACLFilter) bool { return f.Selects(acl) })
	})
}

// withoutOpenACLs removes the ACLs that a cluster may have or lack.
func (m *model) withoutOpenACLs(cluster string, acls []validate.ACL) []validate.ACL {
	return slices.DeleteFunc(acls, func(acl validate.ACL) bool { return m.openACLs[aclAt{cluster, acl}] })
}
