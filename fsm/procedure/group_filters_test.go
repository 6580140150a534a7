package procedure

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/validate"
)

// This package may not import validate, so it has its own reading of the filters. Both must select the same groups.
func TestGroupFiltersSelectWhatAFilterSetSelects(t *testing.T) {
	names := []string{"a", "ab", "abc", "ac", "b"}
	groups := []string{"x"} // one for each way to match the names
	for _, name := range names {
		groups = append(groups, name, name+"x")
	}

	entry := rapid.Custom(func(t *rapid.T) groupFilter {
		f := groupFilter{
			Name:        rapid.SampledFrom(append([]string{"*"}, names...)).Draw(t, "name"),
			PatternType: rapid.SampledFrom([]string{"LITERAL", "PREFIXED"}).Draw(t, "patternType"),
			FilterType:  rapid.SampledFrom([]string{"INCLUDE", "INCLUDE", "EXCLUDE"}).Draw(t, "filterType"),
			TopicTypes:  rapid.SampledFrom([][]string{nil, {localMirror}, {"REMOTE_MIRROR", localMirror}, {"REMOTE_MIRROR"}}).Draw(t, "topicTypes"),
		}
		if f.Name == "*" {
			f.PatternType = "LITERAL"
		}
		return f
	})

	verdicts := map[bool]int{}
	rapid.Check(t, func(t *rapid.T) {
		var lists []groupFilters
		var sets []*validate.FilterSet
		for range 12 {
			value := groupFilters{entries: rapid.SliceOfN(entry, 1, 5).Draw(t, "filters")}.String()
			set, err := validate.ParseLocalFilterSet(keyGroups, value)
			if err != nil {
				t.Fatalf("%s: %v", value, err)
			}
			lists, sets = append(lists, parseGroupFilters(value)), append(sets, set)
		}

		for i, from := range lists {
			selectsAny := slices.ContainsFunc(groups, sets[i].Selects)
			if got := from.selectsAnyGroup(); got != selectsAny {
				t.Fatalf("%s selects a group: %t, want %t", from, got, selectsAny)
			}
			for j, to := range lists {
				covers := !slices.ContainsFunc(groups, func(group string) bool { return sets[i].Selects(group) && !sets[j].Selects(group) })
				if got := to.covers(from); got != covers {
					t.Fatalf("%s covers %s: %t, want %t", to, from, got, covers)
				}
				if selectsAny && i != j {
					verdicts[covers]++
				}
			}
		}
	})
	if verdicts[true] == 0 || verdicts[false] == 0 {
		t.Errorf("the verdicts on filters that select a group are %v, want both", verdicts)
	}
}
