package validate

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

const (
	aReference   = "${file:/etc/link:value}"
	includingAll = `{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}`
)

func namedEntry(name, filterType string) string {
	return `{"name":` + strconv.Quote(name) + `,"patternType":"LITERAL","filterType":"` + filterType + `"}`
}

func syncingGroups(entries ...string) []string {
	return []string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", `{"groupFilters":[` + strings.Join(entries, ",") + `]}`}
}

func creatingTopics(entries ...string) []string {
	return []string{"auto.create.mirror.topics.enable", "true", "auto.create.mirror.topics.filters", `{"topicFilters":[` + strings.Join(entries, ",") + `]}`}
}

// syncingACLsWith returns the configs of a half that copies all ACLs, with a part of the filter replaced.
func syncingACLsWith(old, replacement string) []string {
	return []string{"acl.sync.enable", "true", "acl.filters", strings.Replace(allACLs, old, replacement, 1)}
}

func syncingPrincipal(principal string) []string {
	return syncingACLsWith(`"operation"`, `"principal":`+strconv.Quote(principal)+`,"operation"`)
}

func withCode(problems Problems, code link.Code) Problems {
	return slices.DeleteFunc(slices.Clone(problems), func(p Problem) bool { return p.Code != code })
}

func TestAValueThatIsNotFollowedIsAnError(t *testing.T) {
	type row struct {
		configs       []string // the last one gets the error
		message, hint string
	}
	rows := map[string]row{
		"list with a placeholder": {[]string{"topic.config.sync.include", "cleanup.policy,${MORE}"}, "is not copied", "Name the configs themselves"},
		"empty list":              {[]string{"topic.config.sync.include", ""}, "the default list is copied", "Name the configs to copy"},
		"blank list":              {[]string{"topic.config.sync.include", " \n"}, "the default list is copied", "Name the configs to copy"},
		"list with a control":     {[]string{"topic.config.sync.include", "retention.ms\x01"}, "U+0001", "Remove the control"},
		"start as a placeholder":  {[]string{"mirror.start.offset.spec", "${START}"}, "copy nothing", "Use earliest"},
		"start with a control":    {[]string{"mirror.start.offset.spec", "\x00latest"}, "U+0000", "Remove the control"},
		"start as another word":   {[]string{"mirror.start.offset.spec", "newest"}, "neither earliest, latest nor a timestamp", "Use earliest"},
		"start as epoch millis":   {[]string{"mirror.start.offset.spec", "1738310400000"}, "copy nothing", "Use earliest"},
		"list that was hidden":    {[]string{"topic.config.sync.include", "[hidden]"}, "is not copied", "Name the configs themselves"},
		"number with a control":   {[]string{"availability.check.ms", "7000\x1f "}, "U+001F, so the default applies", "Remove the control"},

		"groups as a reference": {[]string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", aReference}, "its reference", "Set the value itself"},
		"ACLs as a reference":   {[]string{"acl.sync.enable", "true", "acl.filters", aReference}, "its reference", "Set the value itself"},
		"entry as a reference":  {creatingTopics(includingAll, aReference), "its reference", "Set the value itself"},
		"type as a reference":   {syncingGroups(namedEntry("billing", aReference)), "its reference", "Set the value itself"},
		"excluded group":        {syncingGroups(includingAll, namedEntry("app-${ENV}", "EXCLUDE")), `entry 2 is "app-${ENV}"`, "the filter then excludes more"},
		"included group":        {syncingGroups(namedEntry("$Default", "INCLUDE"), namedEntry("[prod]billing", "INCLUDE")), "entry 2", "the filter then selects more"},
		"topic":                 {creatingTopics(namedEntry("${TOPIC}", "INCLUDE")), "entry 1", "Replace the placeholder with the real name."},
		"topic with points":     {creatingTopics(namedEntry("orders-...", "INCLUDE")), "entry 1", "PREFIXED"},
		"beside another warning": {
			syncingGroups(namedEntry("app-*", "INCLUDE"), namedEntry("<group>", "INCLUDE")), "entry 2", "Replace the placeholder",
		},
		"unknown type":            {syncingGroups(namedEntry("billing", "${TYPE}")), "entry 1: filterType", "INCLUDE"},
		"unknown member":          {creatingTopics(strings.Replace(includingAll, "{", `{"except":"pii",`, 1)), `entry 1 has the unknown member "except"`, "selects more"},
		"misspelt member":         {syncingGroups(includingAll, strings.Replace(includingAll, "{", `{"topicType":["LOCAL_MIRROR"],`, 1)), "entry 2", "selects more"},
		"unknown list":            {[]string{"consumer.offset.group.filters", strings.Replace(allGroups, "{", `{"exclude":["test"],`, 1)}, "the value has the unknown member", "selects more"},
		"repeated name":           {creatingTopics(strings.Replace(includingAll, "{", `{"name":"orders",`, 1)), "name more than once", "Split the entry"},
		"repeated type":           {creatingTopics(strings.Replace(includingAll, "{", `{"filterType":"EXCLUDE",`, 1)), "filterType more than once", "Split the entry"},
		"remark in an ACL filter": {syncingACLsWith(`"accessFilter"`, `"comment":"all","accessFilter"`), `unknown member "comment"`, "selects more"},
		"after too many infos": {
			creatingTopics(append(slices.Repeat([]string{namedEntry("orders", "include")}, maxFilterProblems), "7")...), "can't be read", "Correct the other problems",
		},

		"principal in angle brackets": {syncingPrincipal("User:<id>"), `entry 1 has "User:<id>"`, "real name, principal or host"},
		"principal as a variable":     {syncingPrincipal("User:${ID}"), "entry 1", "real name, principal or host"},
		"resource from a template":    {syncingACLsWith(`"patternType"`, `"name":"{{ topic }}","patternType"`), "entry 1", "real name, principal or host"},
		"operation as a stand-in":     {syncingACLsWith(`"operation":"any"`, `"operation":"tba"`), "selects no ACL", "Set the value itself"},
		"operation as a reference":    {syncingACLsWith(`"operation":"any"`, `"operation":"`+aReference+`"`), "selects no ACL", "Set the value itself"},
		"clusterLinkIds":              {syncingACLsWith(`"accessFilter"`, `"clusterLinkIds":["a"],"accessFilter"`), "has clusterLinkIds", "selects more"},
	}
	for key, effect := range map[string]string{
		"cluster.link.paused": "false", "acl.sync.enable": "false", "auto.create.mirror.topics.enable": "false",
		"consumer.offset.sync.enable": "false", "consumer.group.prefix.enable": "false", "consumer.offset.sync.clamp.offsets": "true",
	} {
		rows[key+" as a reference"] = row{[]string{key, aReference}, "not replaced, so it counts as " + effect, "Set it to true or false."}
		rows[key+" with a control"] = row{[]string{key, "false\x01"}, "U+0001, so it counts as " + effect, "Remove the control"}
	}

	for name, c := range rows {
		t.Run(name, func(t *testing.T) {
			request := link.NewCreateRequest(dest(c.configs...)...)
			problems := Create(request, &Options{Literal: true})
			found, at := withCode(problems, "value-not-followed"), request.Configs[len(request.Configs)-1].ValuePointer()
			if len(onlyErrors(slices.Clone(problems))) != 1 || len(found) != 1 || found[0].Pointer != at {
				t.Fatalf("the problems are %v, want no error but value-not-followed at %s", problems, at)
			}
			if p := found[0]; !strings.Contains(p.Message, c.message) || !strings.Contains(p.Hint, c.hint) {
				t.Errorf("the message is %q and the hint %q, want %q and %q in them", p.Message, p.Hint, c.message, c.hint)
			}
			if found := withCode(slices.Concat(Create(request, nil), Create(request, asTemplate)), "value-not-followed"); len(found) > 0 {
				t.Errorf("without Literal, the request gets %v", found)
			}
		})
	}
}

func TestNoHintAdvisesAPrefixThatNoTopicHas(t *testing.T) {
	problems := Create(link.NewCreateRequest(dest(creatingTopics(namedEntry("orders-${ENV}", "INCLUDE"))...)...), &Options{Literal: true})
	if len(problems) != 1 || strings.Contains(problems[0].Hint, "PREFIXED") {
		t.Errorf("the problems are %+v, want one whose hint does not name PREFIXED", problems)
	}
}

func TestAValueThatIsFollowedGetsNoWarning(t *testing.T) {
	for name, configs := range map[string][]string{
		"switch between spaces":   {"cluster.link.paused", " TRUE\r\n"},
		"reference in a number":   {"availability.check.ms", aReference},
		"switch of a client":      {"enable.metrics.push", aReference},
		"plain word as a topic":   creatingTopics(namedEntry("change-metrics", "INCLUDE")),
		"group with a dollar":     syncingGroups(namedEntry("$Default", "INCLUDE")),
		"filters with a control":  {"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", allGroups + "\x01"},
		"principal with brackets": syncingPrincipal("User:CN=app [prod],O=Acme"),
		"principal with a dollar": syncingPrincipal(`User:CORP\svc$prod`),
		"principal with a realm":  syncingPrincipal("User:ann@example.com@REALM"),
		"no clusterLinkIds":       syncingACLsWith(`"accessFilter"`, `"clusterLinkIds":[],"accessFilter"`),
		"timestamp":               {"mirror.start.offset.spec", "2025-01-31 08:00:00.250+01:00"},
		"reference in a login": {
			"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", strings.Replace(plainLogin, "wonder", aReference, 1),
			"config.providers", "file", "config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider",
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, p := range Create(link.NewCreateRequest(dest(configs...)...), &Options{Literal: true}) {
				if p.Severity != SeverityInfo {
					t.Errorf("the request gets %v", p)
				}
			}
		})
	}
}

func TestAHarmlessSlipIsNoError(t *testing.T) {
	for name, configs := range map[string][]string{
		"a remark":              creatingTopics(strings.Replace(includingAll, "{", `{"comment":"all","//":"really",`, 1)),
		"a null member":         creatingTopics(strings.Replace(includingAll, "{", `{"topicTypes":null,`, 1)),
		"the same member twice": creatingTopics(strings.Replace(includingAll, "{", `{"name":"*",`, 1)),
		"a start in capitals":   {"mirror.start.offset.spec", "LATEST"},
		"an empty start":        {"mirror.start.offset.spec", ""},
	} {
		if err := Create(link.NewCreateRequest(dest(configs...)...), &Options{Literal: true}).Err(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAnotherErrorCoversAValueThatIsNotFollowed(t *testing.T) {
	for code, configs := range map[link.Code][]string{
		"value-not-boolean":         {"cluster.link.paused", "${PAUSED}"},
		"value-redacted-in-request": syncingGroups(namedEntry("[redacted]", "INCLUDE")),
		"duplicate-key":             {"cluster.link.paused", aReference, "cluster.link.paused", "false"},
	} {
		problems := Create(link.NewCreateRequest(dest(configs...)...), &Options{Literal: true})
		if len(withCode(problems, code)) == 0 || len(withCode(problems, "value-not-followed")) > 0 {
			t.Errorf("the problems are %v, want %s without value-not-followed", problems, code)
		}
	}
}

func TestTheExamplesOfTheAPIAreValid(t *testing.T) {
	files, err := filepath.Glob("testdata/seed/*.json")
	if err != nil || len(files) != 5 {
		t.Fatalf("the examples are %v, %v; want five", files, err)
	}
	for _, file := range files {
		body, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, opts := range []*Options{nil, asTemplate, {Literal: true}} {
			if err := Create(link.DecodeCreateRequest(body), opts).Err(); err != nil {
				t.Errorf("%s with %+v: %v", file, opts, err)
			}
		}
	}
}

func TestOnlyAChangedValueIsReportedAsNotFollowed(t *testing.T) {
	const key = "cluster.link.paused"
	with := func(value string) *Current {
		return &Current{Configs: link.NewCreateRequest(dest(key, value)...).Configs}
	}
	hiding := &Current{Configs: append(link.NewCreateRequest(dest()...).Configs, link.Config{Name: key, Null: true})}
	for name, c := range map[string]struct {
		current *Current
		change  link.ConfigChange
		want    int
	}{
		"set to a reference":         {with("false"), link.SetConfig(key, aReference), 1},
		"set to another reference":   {with("${file:/etc/other:value}"), link.SetConfig(key, aReference), 1},
		"a control is added":         {with("true"), link.SetConfig(key, "true\x01"), 1},
		"the list is emptied":        {with("false"), link.SetConfig("topic.config.sync.include", ""), 1},
		"sent again":                 {with(aReference), link.SetConfig(key, aReference), 0},
		"corrected":                  {with(aReference), link.SetConfig(key, "false"), 0},
		"another config changes":     {with(aReference), link.SetConfig("availability.check.ms", "7000"), 0},
		"the stored value is hidden": {hiding, link.SetConfig("availability.check.ms", "7000"), 0},
	} {
		t.Run(name, func(t *testing.T) {
			problems := Update(c.current, c.change, &Options{Literal: true})
			if problems.Valid() != (c.want == 0) || len(withCode(problems, "value-not-followed")) != c.want {
				t.Errorf("the problems are %v, want no error but %d times value-not-followed", problems, c.want)
			}
		})
	}
}

// Some of these are valid in ISO 8601, so the message must not deny that.
func TestATimestampThatCannotBeReadGetsAWarning(t *testing.T) {
	for _, value := range []string{
		"2025-01-31T08:00:00 UTC", "2025-01-31T25:00:00Z", "2025-01-31T", "2025-01-31 at noon", "2025-01-31T24:00:00Z", "2025-01-31T080000Z",
		"20250131T080000Z", "2025-W05-5", "2025-01-31T08:00Z[UTC]", "2025-01-31T08:00:00+01:00[Europe/Paris]",
	} {
		for _, literal := range []bool{false, true} {
			problems := Create(link.NewCreateRequest(dest("mirror.start.offset.spec", value)...), &Options{Template: true, Literal: literal})
			if problems.Valid() == literal || problems[0].Code != "start-offset-unknown" || !strings.HasSuffix(problems[0].Message, "in a known form") {
				t.Errorf("%s with Literal=%t has the problems %v, want start-offset-unknown about its form, and an error only with Literal", value, literal, problems)
			}
		}
	}

	for _, template := range []string{"${DAY}T08:00:00Z", "2025-01-31T[TIME]"} {
		if problems := Create(link.NewCreateRequest(dest("mirror.start.offset.spec", template)...), asTemplate); len(problems) > 0 {
			t.Errorf("the template %s has the problems %v", template, problems)
		}
	}
}

// If the parser of a task rejects filters, the request is rejected. A message that the task fails is true.
func FuzzFiltersAreFollowed(f *testing.F) {
	for _, configs := range [][]string{
		syncingGroups(includingAll, namedEntry("app-${ENV}", "EXCLUDE")), syncingGroups(namedEntry("$Default", "include")),
		creatingTopics(namedEntry("tba", "INCLUDE")), creatingTopics(aReference),
		syncingPrincipal("User:<id>"), syncingACLsWith(`"accessFilter"`, `"clusterLinkIds":["a"],"accessFilter"`),
	} {
		f.Add(configs[3])
	}
	f.Fuzz(func(t *testing.T, value string) {
		for _, id := range []keyID{kTopicFilters, kGroupFilters, kACLFilters} {
			request := link.NewCreateRequest(keyNames[id], value)
			stored, _ := request.Value(keyNames[id])
			_, err := ParseLocalFilterSet(keyNames[id], stored)
			if id == kACLFilters {
				_, err = ParseACLFilters(stored)
			}

			problems := Create(request, &Options{Literal: true, Unknown: "*"})
			saysFails := slices.ContainsFunc(withCode(problems, "value-not-followed"), func(p Problem) bool {
				return strings.HasSuffix(p.Message, "the task fails")
			})
			if err != nil && problems.Valid() || err == nil && saysFails {
				t.Errorf("%s=%q has the problems %v, but its task has the error %v", keyNames[id], value, problems, err)
			}
		}
	})
}
