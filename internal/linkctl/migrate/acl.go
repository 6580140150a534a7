package migrate

import (
	"cmp"
	"strings"
)

// aclFilter is a filter for ACLs of a link.
type aclFilter struct {
	Resource struct {
		Type    string `json:"resourceType"`
		Pattern string `json:"patternType"`
		Name    string `json:"name,omitempty"`
	} `json:"resourceFilter"`
	Access aclAccess `json:"accessFilter"`
}

type aclAccess struct {
	Principal  string `json:"principal,omitempty"`
	Host       string `json:"host,omitempty"`
	Operation  string `json:"operation"`
	Permission string `json:"permissionType"`
}

// readOnly selects the ACLs that allow reading a topic, and all that deny something. MirrorMaker copies each of
// them unchanged (MirrorSourceConnector.syncTopicAcls).
var readOnly = []aclAccess{
	{Operation: "read", Permission: "allow"},
	{Operation: "describe", Permission: "allow"},
	{Operation: "describe_configs", Permission: "allow"},
	{Operation: "any", Permission: "deny"},
}

// Clauses about the sync of ACLs. Those on deletion follow the documentation of acl.filters in Confluent Cloud,
// and the prototype of cluster mirrors.
const (
	onlyReadACLs = "only the ACLs that allow READ, DESCRIBE or DESCRIBE_CONFIGS on a topic are copied, and those that deny; " +
		"MirrorMaker also copies other operations except WRITE, and lowers ALL to READ"
	linkDeletesACLs = "a link also deletes the ACLs of the destination that match acl.filters and that the source lacks"
	// The prototype compares the selected ACLs of the source with all ACLs of the destination.
	mirrorDeletesACLs = "a mirror also removes ACLs: its prototype deletes every ACL of the destination that it does not copy, " +
		"also those of groups and of the cluster, and those that the source has too"
	mirrorCopiesNoACLs = "acls.exclude=.* keeps the mirror from copying ACLs, but no known setting switches their sync off; " + mirrorDeletesACLs
)

// The fields of a rule of a mirror, in order, and the separators of fields and rules.
const (
	typeField = iota
	nameField
	hostField
	operationField
	permissionField
	principalField
	ruleFields

	fieldSeparator, ruleSeparator = ";", "||"
)

// aclRule returns a rule of a mirror. name is an expression.
func aclRule(resourceType, name string, a aclAccess) string {
	fields := []string{
		strings.ToUpper(resourceType), cmp.Or(name, everything), cmp.Or(quoteName(a.Host), everything),
		strings.ToUpper(a.Operation), strings.ToUpper(a.Permission),
	}
	if a.Principal != "" {
		fields = append(fields, a.Principal)
	}
	return strings.Join(fields, fieldSeparator)
}

// parseACLRule converts a rule of a mirror to a filter. ok is false if no filter matches the same ACLs.
func parseACLRule(rule string) (f aclFilter, ok bool) {
	var fields [ruleFields]string
	if rule != everything {
		for i, text := range strings.SplitN(rule, fieldSeparator, ruleFields) {
			fields[i] = strings.TrimSpace(text)
		}
	}
	word := func(field int) string { return cmp.Or(strings.ToLower(fields[field]), "any") }

	name, nameOK := oneName(fields[nameField])
	host, hostOK := oneName(fields[hostField])
	f.Resource.Type = word(typeField)
	f.Resource.Pattern = "any"
	f.Resource.Name = name
	f.Access = aclAccess{Principal: fields[principalField], Host: host, Operation: word(operationField), Permission: word(permissionField)}
	return f, nameOK && hostOK && f.Resource.Type != "cluster_mirror"
}

// oneName returns the only name that an expression matches, or an empty name if it matches all.
func oneName(expression string) (name string, ok bool) {
	f, ok := asFilter(cmp.Or(expression, everything))
	switch {
	case expression == `\*`: // the name in ACLs for all resources or hosts
		return everyName, true
	case f.Name == everyName:
		return "", true
	}
	return f.Name, ok && f.isOneName()
}
