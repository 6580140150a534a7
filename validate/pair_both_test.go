package validate

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestHintForOffsetsBothWaysKeepsAFailbackWorking(t *testing.T) {
	const (
		sync  = " consumer.offset.sync.enable=true consumer.offset.group.filters="
		types = `"topicTypes":["LOCAL_MIRROR"]`
	)
	problemsOf := func(half string) Problems {
		a, optionsOfA := shortHalf(t, half+" bootstrap.servers=a:1")
		b, optionsOfB := shortHalf(t, half+" bootstrap.servers=b:1")
		_, problems := CheckBetween(&Definition{Request: a, Options: optionsOfA}, &Definition{Request: b, Options: optionsOfB})
		return problems
	}

	if got := problemsOf("BO" + sync + allGroups); len(got) != 2 || !strings.Contains(got[0].Hint, types) || !strings.Contains(got[0].Hint, "both halves") {
		t.Errorf("two halves get %+v, want a hint with %s", got, types)
	}
	if got := problemsOf("BO" + sync + strings.Replace(allGroups, `"name"`, types+`,"name"`, 1)); len(got) > 0 {
		t.Errorf("halves that follow the hint get %+v", got)
	}
	if got := problemsOf("DO" + sync + allGroups); len(got) != 2 || strings.Contains(got[0].Hint, "topicTypes") {
		t.Errorf("two one-way links get %+v, although topicTypes has no effect there", got)
	}
}

func TestOffsetsBothWaysAreReportedOnTheHalfWithoutTopicTypes(t *testing.T) {
	const local, remote = `,"topicTypes":["LOCAL_MIRROR"]`, `,"topicTypes":["REMOTE_MIRROR"]`
	include := func(name, types string) string {
		return `{"name":"` + name + `","patternType":"LITERAL","filterType":"INCLUDE"` + types + `}`
	}
	exclude := strings.Replace(include("tmp", ""), "INCLUDE", "EXCLUDE", 1)

	for _, tt := range []struct{ name, a, b, want string }{
		{"neither half", include("*", ""), include("*", ""), "/a /b"},
		{"only the first half", include("*", local), include("*", ""), "/b"},
		{"only the second half", include("*", ""), include("*", local), "/a"},
		{"both halves", include("*", local), include("*", local), ""},
		{"both halves, for the other's mirror topics", include("*", remote), include("*", remote), ""},
		{"an empty list", include("*", local), include("*", `,"topicTypes":[]`), "/b"},
		{"one of two entries", include("*", local), include("a", local) + "," + include("b", ""), "/b"},
		{"all entries but an EXCLUDE", include("*", local), include("*", local) + "," + exclude, ""},
		{"other groups", include("a", local), include("b", ""), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			half := func(address, entries string) *link.CreateRequest {
				return link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", address,
					"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", `{"groupFilters":[`+entries+`]}`)
			}
			_, problems := pairOf(half(brokerA, tt.a), half(brokerB, tt.b))

			var halves []string
			for _, p := range problems {
				if p.Code == rulePairOffsets.Code {
					halves = append(halves, string(p.Pointer[:2]))
				}
			}
			if got := strings.Join(halves, " "); got != tt.want {
				t.Errorf("the warning is on %q, want %q", got, tt.want)
			}
		})
	}
}
