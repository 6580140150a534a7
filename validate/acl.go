package validate

import (
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// ACL is an access control entry of a cluster. Its fields have the names of Kafka's enums. It is
// a comparable value.
type ACL struct {
	// ResourceType is TOPIC, GROUP, CLUSTER or another, PatternType LITERAL or
	// PREFIXED.
	ResourceType, PatternType, Name string
	Principal, Host                 string
	// Operation is READ, WRITE or another, Permission ALLOW or DENY.
	Operation, Permission string
}

// ACLFilter is an entry of acl.filters. An empty Name, Principal or Host selects all, and so
// does ANY in the other fields. PatternType may also be MATCH, which selects the ACLs that
// apply to the resource called Name.
type ACLFilter ACL

// Selects reports whether a filter selects an ACL, as Kafka's AclBindingFilter does.
func (f ACLFilter) Selects(a ACL) bool {
	is := func(want, got string) bool { return want == "" || want == got }
	word := func(want, got string) bool { return want == "ANY" || want == got }
	named := is(f.Name, a.Name)
	if f.PatternType == "MATCH" {
		named = named || a.PatternType == "LITERAL" && a.Name == "*" || a.PatternType == "PREFIXED" && strings.HasPrefix(f.Name, a.Name)
	} else {
		named = named && word(f.PatternType, a.PatternType)
	}
	return named && word(f.ResourceType, a.ResourceType) && is(f.Principal, a.Principal) && is(f.Host, a.Host) &&
		word(f.Operation, a.Operation) && word(f.Permission, a.Permission)
}

// ParseACLFilters returns the entries of a value of acl.filters; the ACLs that any of them
// selects are copied. The empty value has none. The error matches [ErrFilter].
//
// The sync also removes the ACLs that a filter selects, so a doubtful value is an error too: one with a blank name,
// principal or host, with an unknown or repeated member, or with clusterLinkIds.
func ParseACLFilters(value string) ([]ACLFilter, error) {
	v := text.Trim(value)
	if v == "" {
		return nil, nil
	}
	f := filterReader{kind: &aclFilterKind}
	err := f.read(v)
	if f.firstBroken > 0 {
		return nil, fmt.Errorf("%w: acl.filters: entry %d can't be read", ErrFilter, f.firstBroken)
	}
	if err != nil || f.broken || !f.listed {
		return nil, fmt.Errorf("%w: acl.filters can't be read", ErrFilter)
	}
	if f.doubt != "" {
		return nil, fmt.Errorf("%w: acl.filters: %s", ErrFilter, f.doubt)
	}

	object, _ := readObject(v)
	var filters []ACLFilter
	for _, entry := range object.member(aclFilterKind.member).inner {
		resource, access := entry.member("resourceFilter"), entry.member("accessFilter")
		filters = append(filters, ACLFilter{
			ResourceType: resource.word("resourceType"), PatternType: resource.word("patternType"), Name: resource.criterion("name"),
			Principal: access.criterion("principal"), Host: access.criterion("host"),
			Operation: access.word("operation"), Permission: access.word("permissionType"),
		})
	}
	return filters, nil
}

func (n node) word(name string) string { return strings.ToUpper(n.member(name).text) }

// criterion returns a member that selects by equality. The value * selects all too (CRD).
func (n node) criterion(name string) string {
	if m := n.member(name); m.kind == '"' && m.text != "*" {
		return m.text
	}
	return ""
}

// member returns a member of an object, the last one of several, or the zero node.
func (n node) member(name string) (found node) {
	for _, m := range n.inner {
		if m.name == name {
			found = m
		}
	}
	return found
}
