package validate

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// filterKind is one of the three configs that contain filters.
type filterKind struct {
	member string
	fields []field
	// rules means that entries include and exclude names.
	rules bool
	// outline names the members of an entry, for hints.
	outline string
}

// field is a member of a filter's entry.
type field struct {
	name     string
	required bool
	// values lists the valid values; nil means any string.
	values []string
	// fold means that the case of letters does not matter.
	fold bool
	// inner has the members of a field that is an object; array means that the field is an
	// array of values.
	inner []field
	array bool
}

const aclOutline = "resourceFilter (resourceType, patternType, name) and accessFilter (operation, permissionType, principal, host)"

var (
	patternTypes = []string{"LITERAL", "PREFIXED"}
	filterTypes  = []string{"INCLUDE", "EXCLUDE"}

	nameFields = []field{
		{name: "name", required: true},
		{name: "patternType", required: true, values: patternTypes},
		{name: "filterType", required: true, values: filterTypes},
	}

	topicFilterKind = filterKind{member: "topicFilters", fields: nameFields, rules: true, outline: "name, patternType and filterType"}
	groupFilterKind = filterKind{
		member: "groupFilters", rules: true, outline: "name, patternType, filterType and, on a bidirectional link, topicTypes",
		fields: append(nameFields[:3:3], field{name: "topicTypes", values: []string{"LOCAL_MIRROR", "REMOTE_MIRROR"}, array: true}),
	}
	aclFilterKind = filterKind{member: "aclFilters", outline: aclOutline, fields: []field{
		{name: "resourceFilter", required: true, inner: []field{
			{name: "resourceType", required: true, fold: true, values: []string{"ANY", "CLUSTER", "TOPIC", "GROUP", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER"}},
			{name: "patternType", required: true, fold: true, values: []string{"LITERAL", "PREFIXED", "ANY", "MATCH"}},
			{name: "name"},
		}},
		{name: "accessFilter", required: true, inner: []field{
			{name: "operation", required: true, fold: true, values: []string{
				"ANY", "ALL", "READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE", "CLUSTER_ACTION", "DESCRIBE_CONFIGS",
				"ALTER_CONFIGS", "IDEMPOTENT_WRITE", "CREATE_TOKENS", "DESCRIBE_TOKENS", "TWO_PHASE_COMMIT",
			}},
			{name: "permissionType", required: true, fold: true, values: []string{"ANY", "ALLOW", "DENY"}},
			{name: "principal"},
			{name: "host"},
		}},
		{name: "clusterLinkIds", array: true}, // CRD33
	}}
)

func kindOf(id keyID) *filterKind {
	switch id {
	case kACLFilters:
		return &aclFilterKind
	case kTopicFilters:
		return &topicFilterKind
	}
	return &groupFilterKind
}

// filterRule is one entry that includes or excludes names. The zero value includes the
// empty name, which does not exist.
type filterRule struct {
	// Name is a name, or the beginning of names if Prefixed is set. The
	// literal "*" stands for every name.
	Name              string
	Prefixed, Exclude bool
	// HasTopicTypes means that the entry lists kinds of mirror topics, and Remote that it applies only to those of the
	// other half.
	HasTopicTypes, Remote bool
}

// indexOfField returns the index of the field with a name, or -1.
func indexOfField(fields []field, name string) int {
	return slices.IndexFunc(fields, func(k field) bool { return k.name == name })
}

// alike reports whether a name is probably a misspelt member, or a part of its name.
func alike(name, member string) bool {
	n, m := text.Squash(name), text.Squash(member)
	return n == m || n == "FILTERS" || len(n) >= 3 && strings.HasPrefix(m, strings.TrimSuffix(n, "S")) || strings.HasPrefix(n, "CONSUMER") && strings.Contains(n, strings.TrimSuffix(m, "FILTERS"))
}

// fieldAliases has wrong names that people use for members of an entry.
var fieldAliases = map[string]string{
	"TOPIC": "name", "TOPICNAME": "name", "GROUP": "name", "GROUPNAME": "name", "GROUPID": "name", "PATTERN": "patternType", "MATCH": "patternType",
	"TYPE": "filterType", "FILTER": "filterType", "ACTION": "filterType", "PERMISSION": "permissionType", "RESOURCE": "resourceType", "RESOURCENAME": "name",
	"HOSTNAME": "host", "USER": "principal",
}
