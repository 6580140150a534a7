package validate

import (
	"errors"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/google/go-cmp/cmp"
)

func TestParseACLFilters(t *testing.T) {
	got, err := ParseACLFilters(` {"aclFilters":[
		{"resourceFilter":{"resourceType":"topic","patternType":"prefixed","name":"orders"},"accessFilter":{"principal":"User:Ann","host":"*","operation":"read","permissionType":"any"}},
		{"accessFilter":{"operation":"ANY","permissionType":"DENY"},"resourceFilter":{"resourceType":"ANY","patternType":"ANY","name":null}}]}`)
	want := []ACLFilter{
		{ResourceType: "TOPIC", PatternType: "PREFIXED", Name: "orders", Principal: "User:Ann", Operation: "READ", Permission: "ANY"},
		{ResourceType: "ANY", PatternType: "ANY", Operation: "ANY", Permission: "DENY"},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v, (-want +got):\n%s", err, diff)
	}
	if got, err := ParseACLFilters(" "); got != nil || err != nil {
		t.Errorf("the empty value gives %v, %v", got, err)
	}
	for _, value := range []string{
		"{", "[]", "{}", `{"aclFilters":[],"aclFilters":[]}`, `{"aclFilters":{}}`, `{"topicFilters":[]}`, "${FILTERS}",
		`{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"}}]}`,
		`{"aclFilters":[{"resourceFilter":{"resourceType":"TOPICS","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`,
	} {
		if got, err := ParseACLFilters(value); got != nil || !errors.Is(err, ErrFilter) {
			t.Errorf("%s: %v, %v", value, got, err)
		}
	}
}

func TestDoubtfulACLFilters(t *testing.T) {
	value := func(resource, access, entry, top string) string {
		return `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"` + resource +
			`},"accessFilter":{"operation":"any","permissionType":"any"` + access + `}` + entry + `}]` + top + `}`
	}
	for _, c := range []struct {
		name, value, want string
		code              link.Code
	}{
		{"empty name", value(`,"name":""`, "", "", ""), "resourceFilter.name is blank", "filter-blank-name"},
		{"empty principal", value("", `,"principal":""`, "", ""), "accessFilter.principal is blank", "filter-blank-name"},
		{"blank host", value("", `,"host":" "`, "", ""), "accessFilter.host is blank", "filter-blank-name"},
		{"misspelt principal", value("", `,"principle":"User:ann"`, "", ""), "principle", "filter-unknown-member"},
		{"misspelt name", value(`,"resourceName":"orders"`, "", "", ""), "resourceName", "filter-unknown-member"},
		{"in the other object", value(`,"principal":"User:ann"`, "", "", ""), "principal", "filter-unknown-member"},
		{"beside the objects", value("", "", `,"filterType":"EXCLUDE"`, ""), "filterType", "filter-unknown-member"},
		{"beside the entries", value("", "", "", `,"except":[]`), "except", "filter-unknown-member"},
		{"twice", value(`,"name":"orders","name":null`, "", "", ""), "more than once", "filter-member-twice"},
		{"of some links", value("", "", `,"clusterLinkIds":["x"]`, ""), "clusterLinkIds", ""},
		{"one link without an array", value("", "", `,"clusterLinkIds":"x"`, ""), "can't be read", "filter-wrong-type"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := ParseACLFilters(c.value)
			if got != nil || !errors.Is(err, ErrFilter) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, %v; want an error with %q", got, err, c.want)
			}

			var code link.Code
			for _, p := range Create(link.NewCreateRequest("bootstrap.servers", "a.internal:9092", "acl.sync.enable", "true", "acl.filters", c.value), nil) {
				if strings.HasPrefix(string(p.Code), "filter-") {
					code = p.Code
				}
			}
			if code != c.code {
				t.Errorf("the rules report %q, want %q", code, c.code)
			}
		})
	}
}

// The list is that of AclOperation in Apache Kafka 4.4.0.
func TestACLFiltersKnowAllOperations(t *testing.T) {
	for operation := range strings.FieldsSeq(`ANY ALL READ WRITE CREATE DELETE ALTER DESCRIBE CLUSTER_ACTION DESCRIBE_CONFIGS
		ALTER_CONFIGS IDEMPOTENT_WRITE CREATE_TOKENS DESCRIBE_TOKENS TWO_PHASE_COMMIT`) {
		got, err := ParseACLFilters(`{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"` + operation + `","permissionType":"any"}}]}`)
		if err != nil || got[0].Operation != operation {
			t.Errorf("%s: %v, %v", operation, got, err)
		}
	}
}

func TestFilterSetNames(t *testing.T) {
	entry := func(name, pattern, filter string) string {
		return `{"name":"` + name + `","patternType":"` + pattern + `","filterType":"` + filter + `"}`
	}
	set, err := ParseFilterSet("consumer.offset.group.filters", `{"groupFilters":[`+strings.Join([]string{
		entry("b", "LITERAL", "INCLUDE"), entry("a", "LITERAL", "INCLUDE"), entry("b", "LITERAL", "INCLUDE"), entry("*", "LITERAL", "INCLUDE"),
		entry("p", "PREFIXED", "INCLUDE"), entry("old1", "LITERAL", "INCLUDE"), entry("old", "PREFIXED", "EXCLUDE"),
	}, ",")+`]}`)
	if diff := cmp.Diff([]string{"a", "b"}, set.Names()); err != nil || diff != "" {
		t.Errorf("%v, (-want +got):\n%s", err, diff)
	}
}

func TestACLFilterSelects(t *testing.T) {
	a := ACL{ResourceType: "TOPIC", PatternType: "PREFIXED", Name: "orders", Principal: "User:Ann", Host: "*", Operation: "READ", Permission: "ALLOW"}
	every := ACLFilter{ResourceType: "ANY", PatternType: "ANY", Operation: "ANY", Permission: "ANY"}
	for _, tt := range []struct {
		name   string
		change func(f *ACLFilter)
		want   bool
	}{
		{"any", func(*ACLFilter) {}, true},
		{"all the same", func(f *ACLFilter) { *f = ACLFilter(a) }, true},
		{"another name", func(f *ACLFilter) { f.Name = "orders-eu" }, false},
		{"another principal", func(f *ACLFilter) { f.Principal = "User:ann" }, false},
		{"another operation", func(f *ACLFilter) { f.Operation = "WRITE" }, false},
		{"another host", func(f *ACLFilter) { f.Host = "192.0.2.1" }, false},
		{"another resource type", func(f *ACLFilter) { f.ResourceType = "GROUP" }, false},
		{"another permission", func(f *ACLFilter) { f.Permission = "DENY" }, false},
		{"another pattern type", func(f *ACLFilter) { f.PatternType = "LITERAL" }, false},
		{"what applies to a topic", func(f *ACLFilter) { f.PatternType, f.Name = "MATCH", "orders-eu" }, true},
		{"what applies to another topic", func(f *ACLFilter) { f.PatternType, f.Name = "MATCH", "order" }, false},
		{"the zero filter", func(f *ACLFilter) { *f = ACLFilter{} }, false},
	} {
		f := every
		if tt.change(&f); f.Selects(a) != tt.want {
			t.Errorf("%s: %t", tt.name, !tt.want)
		}
	}
}

func TestMatchSelectsTheACLsThatApplyToAResource(t *testing.T) {
	filter := ACLFilter{ResourceType: "ANY", PatternType: "MATCH", Name: "orders", Operation: "ANY", Permission: "ANY"}
	for _, c := range []struct {
		patternType, name string
		want              bool
	}{
		{"LITERAL", "orders", true},
		{"LITERAL", "*", true},
		{"LITERAL", "ord", false},
		{"PREFIXED", "ord", true},
		{"PREFIXED", "*", false},
	} {
		t.Run(c.patternType+" "+c.name, func(t *testing.T) {
			if got := filter.Selects(ACL{ResourceType: "TOPIC", PatternType: c.patternType, Name: c.name}); got != c.want {
				t.Errorf("the ACL is selected: %t, want %t", got, c.want)
			}
		})
	}
}

func FuzzParseACLFilters(f *testing.F) {
	f.Add(`{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`)
	f.Add(`{"aclFilters":[]}`)
	f.Fuzz(func(t *testing.T, value string) {
		if filters, err := ParseACLFilters(value); err != nil && (filters != nil || !errors.Is(err, ErrFilter)) {
			t.Errorf("%v, %v", filters, err)
		}
	})
}
