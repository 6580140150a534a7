package validate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// filterProblems returns the errors and warnings of a link with this value of filters and their sync.
func filterProblems(value string) Problems {
	enable, key := "auto.create.mirror.topics.enable", "auto.create.mirror.topics.filters"
	switch {
	case strings.HasPrefix(value, `{"groupFilters"`):
		enable, key = "consumer.offset.sync.enable", "consumer.offset.group.filters"
	case strings.HasPrefix(value, `{"aclFilters"`):
		enable, key = "acl.sync.enable", "acl.filters"
	}
	problems := Create(link.NewCreateRequest(dest(enable, "true", key, value)...), nil)
	return slices.DeleteFunc(problems, func(p Problem) bool { return p.Severity == SeverityInfo })
}

// Each slip gets a hint that says whether the filter then selects more, and the value that follows it has no problem.
func TestFollowingTheHintsOfFilters(t *testing.T) {
	entry := func(patternType, filterType string) func(string) string {
		return func(name string) string {
			return fmt.Sprintf(`{"name":%q,"patternType":%q,"filterType":%q}`, name, patternType, filterType)
		}
	}
	in, out := entry("LITERAL", "INCLUDE"), entry("LITERAL", "EXCLUDE")
	inAll, outAll := entry("PREFIXED", "INCLUDE"), entry("PREFIXED", "EXCLUDE")
	with := func(entry, member string) string { return strings.TrimSuffix(entry, "}") + "," + member + "}" }
	topics := func(entries ...string) string { return `{"topicFilters":[` + strings.Join(entries, ",") + `]}` }
	groups := func(entries ...string) string { return `{"groupFilters":[` + strings.Join(entries, ",") + `]}` }
	acls := func(resource, access string) string {
		return `{"aclFilters":[{"resourceFilter":{"resourceType":"TOPIC",` + resource + `},"accessFilter":{"operation":"ANY","permissionType":"ANY"` + access + `}}]}`
	}
	const (
		orders        = `"patternType":"LITERAL","name":"orders"`
		local, remote = `"topicTypes":["LOCAL_MIRROR"]`, `"topicTypes":["REMOTE_MIRROR"]`
	)
	allButTmp := topics(in("*"), outAll("tmp."))

	for _, tt := range []struct {
		name, slip string
		code       link.Code
		hint       string
		saysMore   bool
		followed   string
	}{
		{"EXCLUDE of all before the names", topics(out("*"), in("orders")), "filter-selects-nothing", `Remove entry 1: an EXCLUDE of "*"`, true, topics(in("orders"))},
		{"EXCLUDE of all alone", topics(out("*")), "filter-selects-nothing", `Replace the EXCLUDE of "*"`, true, topics(in("orders"))},
		{"EXCLUDE alone", topics(outAll("tmp.")), "filter-selects-nothing", "Add " + in("*"), false, allButTmp},
		{"only INCLUDE under an EXCLUDE", topics(in("tmp.keep"), outAll("tmp.")), "filter-selects-nothing", "Remove or narrow entry 2", true, topics(in("tmp.keep"))},
		{"exception to an EXCLUDE", topics(in("*"), outAll("tmp."), in("tmp.keep")), "filter-dead-include", "remove or narrow entry 2", true, topics(in("*"), outAll("tmp.old."))},

		{"PREFIX in a misspelt EXCLUDE", topics(in("*"), entry("PREFIX", "EXCLUDED")("tmp.")), "filter-unknown-value", "Use PREFIXED", false, allButTmp},
		{"PREFIX in a misspelt INCLUDE", topics(entry("PREFIX", "INCLUDED")("a")), "filter-unknown-value", "With PREFIXED", true, topics(inAll("a"))},
		{"PREFIX without a filterType", topics(`{"name":"a","patternType":"PREFIX"}`), "filter-unknown-value", "If the entry is an INCLUDE", true, topics(inAll("a"))},
		{"wildcard in a misspelt EXCLUDE", topics(entry("LITERAL", "INCLUDED")("*"), entry("LITERAL", "EXCLUDED")("tmp.*")), "filter-name-is-pattern", `Use "tmp."`, false, allButTmp},

		{"wildcard", topics(in("orders-*")), "filter-name-is-pattern", `Use "orders-" with patternType PREFIXED`, true, topics(inAll("orders-"))},
		{"expression after a separator", topics(in("orders-.*")), "filter-name-is-pattern", `Use "orders-" with`, true, topics(inAll("orders-"))},
		{"prefix for all others", topics(in("orders"), outAll("*")), "filter-copies-excluded", "Remove the entry", false, topics(in("orders"))},
		{"wildcard in an EXCLUDE", topics(in("*"), out("tmp.*")), "filter-copies-excluded", `Use "tmp." or "tmp" with patternType PREFIXED`, false, allButTmp},
		{"wildcard under a later EXCLUDE", topics(in("tmp.keep*"), outAll("tmp.")), "filter-name-is-pattern", "remove or narrow entry 2", true, topics(inAll("tmp.keep"))},
		{"expression for all", topics(in(".*")), "filter-name-is-pattern", `Use "*" with patternType LITERAL`, true, topics(in("*"))},
		{"prefix for all beside an EXCLUDE of all", topics(inAll("*"), out("*")), "filter-name-is-pattern", "remove or narrow entry 2", true, topics(in("*"))},
		{"expression for all others", topics(in("orders"), out(".*")), "filter-copies-excluded", "Remove the entry", false, topics(in("orders"))},
		{"expression for all but some", topics(in(`^(?!tmp\.).*`)), "filter-name-is-pattern", `INCLUDE "*" and EXCLUDE those`, true, allButTmp},
		{"negated wildcard", topics(in("!tmp.*")), "filter-name-is-pattern", `INCLUDE "*" and EXCLUDE those`, true, allButTmp},
		{"alternatives in an EXCLUDE", groups(in("*"), out("a|b")), "filter-name-is-pattern", "one EXCLUDE for each", false, groups(in("*"), out("a"), out("b"))},
		{"list of names", topics(in("a,b")), "filter-impossible-name", "entry for each name.", false, topics(in("a"), in("b"))},
		{"list with an excluded name", topics(in("a,tmp.b"), outAll("tmp.")), "filter-impossible-name", "that no EXCLUDE covers", true, topics(in("a"))},
		{"unknown patternType", topics(entry("REGEX", "INCLUDE")("orders")), "filter-unknown-value", "Use LITERAL or PREFIXED", true, topics(in("orders"))},
		{"unknown patternType in an EXCLUDE", topics(in("*"), entry("PREFIX", "EXCLUDE")("tmp.")), "filter-unknown-value", "Use PREFIXED", false, allButTmp},
		{"no patternType", topics(`{"name":"orders","filterType":"INCLUDE"}`), "filter-incomplete", "LITERAL or PREFIXED", true, topics(in("orders"))},
		{"blank name beside an EXCLUDE of all", topics(in(""), out("*")), "filter-blank-name", "Set the name.", false, topics(in("orders"))},

		{"exclusion in an entry", topics(with(in("*"), `"exclude":"tmp."`)), "filter-unknown-member", "an EXCLUDE for unwanted ones", true, allButTmp},
		{"exclusion beside the entries", with(topics(in("*")), `"exclude":["tmp."]`), "filter-unknown-member", "an EXCLUDE for unwanted ones", true, allButTmp},
		{"two entries in one", topics(with(in("*"), strings.Trim(outAll("tmp."), "{}"))), "filter-member-twice", "Split the entry", true, allButTmp},
		{"second object", topics(in("*")) + topics(outAll("tmp.")), "filter-not-object", "move any entries", true, allButTmp},
		{"names in place of entries", topics(`"orders"`), "filter-wrong-type", "name, patternType and filterType", false, topics(in("orders"))},

		{"topicTypes without brackets", groups(in("a"), with(in("b"), `"topicTypes":"REMOTE_MIRROR"`)), "filter-wrong-type", `["REMOTE_MIRROR"]`, false, groups(in("a"))},
		{"topicTypes without effect", groups(with(in("*"), local)), "topic-types-one-way", "Remove topicTypes.", false, groups(in("*"))},
		{"topicTypes that skip an INCLUDE", groups(in("a"), with(in("b"), remote)), "topic-types-one-way", "remove that entry too", true, groups(in("a"))},
		{"topicTypes that skip a covered INCLUDE", groups(in("*"), with(in("b"), remote)), "topic-types-one-way", "Remove topicTypes.", false, groups(in("*"))},
		{"topicTypes that skip an EXCLUDE", groups(in("*"), with(out("b"), remote)), "topic-types-one-way", "Remove topicTypes.", false, groups(in("*"), out("b"))},

		{
			"flat ACL", `{"aclFilters":[{"resourceType":"TOPIC","resourceName":"orders","patternType":"LITERAL","operation":"ANY","permissionType":"ANY"}]}`,
			"filter-unknown-member", "resourceFilter (resourceType, patternType, name)", true, acls(orders, ""),
		},
		{"list of principals", acls(orders, `,"principals":["User:a"]`), "filter-unknown-member", "the sync deletes", true, acls(orders, `,"principal":"User:a"`)},
		{"blank principal", acls(orders, `,"principal":""`), "filter-blank-name", "the sync deletes", true, acls(orders, `,"principal":"User:a"`)},
		{"wildcard in an ACL", acls(`"patternType":"LITERAL","name":"orders*"`, ""), "filter-name-is-pattern", "exactly this prefix", true, acls(`"patternType":"PREFIXED","name":"orders"`, "")},
		{"expression for all ACLs", acls(`"patternType":"ANY","name":".*"`, ""), "filter-name-is-pattern", "Remove the member", true, acls(`"patternType":"ANY"`, "")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			problems := filterProblems(tt.slip)
			i := slices.IndexFunc(problems, func(p Problem) bool { return p.Code == tt.code && strings.Contains(p.Hint, tt.hint) })
			if i < 0 {
				t.Fatalf("got %+v, want %s with a hint that contains %q", problems, tt.code, tt.hint)
			}
			if hint := problems[i].Hint; strings.Contains(hint, "selects more") != tt.saysMore {
				t.Errorf("the hint is %q; want that it says that the filter selects more: %t", hint, tt.saysMore)
			}
			if problems := filterProblems(tt.followed); len(problems) > 0 {
				t.Errorf("after following the hint: %v", problems)
			}
		})
	}
}

func TestHintForMissingACLFiltersSaysThatTheSyncDeletes(t *testing.T) {
	problems := Create(link.NewCreateRequest(dest("acl.sync.enable", "true")...), nil)
	if len(problems) != 1 || !strings.Contains(problems[0].Hint, allACLs) || !strings.Contains(problems[0].Hint, "deletes") {
		t.Errorf("got %+v", problems)
	}
}

func TestClusterLinkIDsAreNoTopicTypes(t *testing.T) {
	acls := strings.Replace(allACLs, `"accessFilter"`, `"clusterLinkIds":[],"accessFilter"`, 1)
	request := link.NewCreateRequest(dest("acl.sync.enable", "true", "acl.filters", acls,
		"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", allGroups)...)
	if problems := Create(request, nil); len(problems) > 0 {
		t.Errorf("got %v", problems)
	}
}

func TestHintForSwappedFiltersMovesThemFirst(t *testing.T) {
	problems := Create(link.NewCreateRequest(dest("auto.create.mirror.topics.enable", "true", "auto.create.mirror.topics.filters", allGroups)...), nil)
	if len(problems) != 1 || !strings.HasPrefix(problems[0].Hint, "Move the value to the other config") {
		t.Errorf("got %+v", problems)
	}
}

// With only one of the operations, the link would copy fewer ACLs.
func TestHintForAListOfOperationsAsksForAnEntryForEach(t *testing.T) {
	for operations, want := range map[string]string{
		"read,write":                 "Write one entry for each operation: READ, WRITE.",
		"READ | DESCRIBE_CONFIGS":    "Write one entry for each operation: READ, DESCRIBE_CONFIGS.",
		"Describe and Write; Create": "Write one entry for each operation: WRITE, CREATE, DESCRIBE.",
		"describe configs":           "Use DESCRIBE_CONFIGS;",
		"alter describe_configs":     "Write one entry for each operation: ALTER, DESCRIBE_CONFIGS.",
		"reads":                      "Use READ;",
	} {
		acls := `{"aclFilters":[{"resourceFilter":{"resourceType":"topic","patternType":"any"},"accessFilter":{"operation":"` + operations + `","permissionType":"any"}}]}`
		problems := Create(link.NewCreateRequest(dest("acl.sync.enable", "true", "acl.filters", acls)...), nil)
		if len(problems) != 1 || !strings.HasPrefix(problems[0].Hint, want) {
			t.Errorf("%s: got %+v, want the hint %q", operations, problems, want)
		}
	}
}
