package clustertest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
	"github.com/clusterlink-go/clusterlink/validate"
)

// ACL is an access control entry of a cluster. Its fields have the names of Kafka's enums. It is
// a comparable value.
type ACL = validate.ACL

// SetACL adds an ACL to a cluster, or removes it.
func (w *World) SetACL(cluster string, a ACL, present bool) error {
	return w.change(fmt.Sprintf("ACL of %s present: %t", a.Principal, present), cluster, "", func(n *node) error {
		n.setACL(a, present)
		return nil
	})
}

func (n *node) setACL(a ACL, present bool) {
	if present {
		n.acls[a] = true
	} else {
		delete(n.acls, a)
	}
}

// ACLs lists the ACLs of a cluster in order.
func (w *World) ACLs(cluster string) []ACL {
	return look(w, cluster, func(n *node) []ACL {
		return slices.SortedFunc(maps.Keys(n.acls), linktask.CompareACLs)
	})
}
