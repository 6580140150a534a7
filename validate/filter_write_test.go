package validate

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
)

const topicFilterKey, groupFilterKey = "auto.create.mirror.topics.filters", "consumer.offset.group.filters"

func TestFormatFilter(t *testing.T) {
	all := FilterEntry{Name: "*"}
	const allWritten = `{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"`
	for name, c := range map[string]struct {
		key     string
		mode    link.Mode
		entries []FilterEntry
		want    string
	}{
		"no entries": {topicFilterKey, "", nil, `{"topicFilters":[]}`},
		"topics have no topicTypes": {
			topicFilterKey, link.ModeBidirectional,
			[]FilterEntry{all, {Name: "pii.", Prefixed: true, Exclude: true}},
			`{"topicFilters":[` + allWritten + `},{"name":"pii.","patternType":"PREFIXED","filterType":"EXCLUDE"}]}`,
		},
		"groups of a one-way link": {groupFilterKey, link.ModeDestination, []FilterEntry{all}, `{"groupFilters":[` + allWritten + `}]}`},
		"groups of a bidirectional link": {
			groupFilterKey, link.ModeBidirectional,
			[]FilterEntry{all, {Name: "$Default", Exclude: true}},
			`{"groupFilters":[` + allWritten + `,"topicTypes":["LOCAL_MIRROR"]},` +
				`{"name":"$Default","patternType":"LITERAL","filterType":"EXCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`,
		},
		"topicTypes that are set stay": {
			groupFilterKey, link.ModeBidirectional,
			[]FilterEntry{{Name: "*", TopicTypes: []string{"REMOTE_MIRROR"}}},
			`{"groupFilters":[` + allWritten + `,"topicTypes":["REMOTE_MIRROR"]}]}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got, err := FormatFilter(c.key, c.mode, c.entries...); got != c.want || err != nil {
				t.Errorf("got %s, %v\nwant %s", got, err, c.want)
			}
		})
	}
}

func TestFormatFilterRejectsWhatWouldNotReadBack(t *testing.T) {
	for name, c := range map[string]struct {
		key   string
		mode  link.Mode
		entry FilterEntry
		says  string
	}{
		"ACLs":                  {"acl.filters", "", FilterEntry{Name: "a"}, "holds no filters"},
		"an unknown key":        {"filters", "", FilterEntry{Name: "a"}, "holds no filters"},
		"an unknown mode":       {groupFilterKey, "bidirectional", FilterEntry{Name: "a"}, "mode is unknown"},
		"no name":               {topicFilterKey, "", FilterEntry{}, "entry 1"},
		"a placeholder":         {groupFilterKey, "", FilterEntry{Name: "${GROUP}"}, ""},
		"not UTF-8":             {groupFilterKey, "", FilterEntry{Name: "a\xff"}, "not UTF-8"},
		"topicTypes for topics": {topicFilterKey, "", FilterEntry{Name: "a", TopicTypes: []string{"LOCAL_MIRROR"}}, "only for groups"},
		"unknown topicTypes":    {groupFilterKey, "", FilterEntry{Name: "a", TopicTypes: []string{"LOCAL"}}, "entry 1"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := FormatFilter(c.key, c.mode, c.entry)
			if got != "" || !errors.Is(err, ErrFilter) || !strings.Contains(err.Error(), c.says) {
				t.Errorf("got %q, %v; want an error that says %q", got, err, c.says)
			}
		})
	}
}

func TestAWrittenFilterReadsBackTheSame(t *testing.T) {
	names := rapid.OneOf(rapid.StringMatching(`[ab]["\\é\n\x{2028}ab._-]{0,3}[ab]`), rapid.Just("*"))
	topicTypes := rapid.SliceOfN(rapid.SampledFrom([]string{"LOCAL_MIRROR", "REMOTE_MIRROR"}), 0, 2)
	rapid.Check(t, func(t *rapid.T) {
		key := rapid.SampledFrom([]string{topicFilterKey, groupFilterKey}).Draw(t, "key")
		mode := rapid.SampledFrom(link.Modes()).Draw(t, "mode")
		var entries []FilterEntry
		var want []filterRule
		for _, name := range rapid.SliceOfN(names, 0, 5).Draw(t, "names") {
			e := FilterEntry{Name: name, Exclude: rapid.Bool().Draw(t, "exclude")}
			e.Prefixed = name != "*" && rapid.Bool().Draw(t, "prefixed")
			if key == topicFilterKey && name != "*" {
				e.Name = rapid.StringMatching(`[ab][ab._-]{0,3}`).Draw(t, "topic")
			}
			if key == groupFilterKey {
				e.TopicTypes = topicTypes.Draw(t, "topicTypes")
			}
			entries = append(entries, e)

			hasTypes := len(e.TopicTypes) > 0 || key == groupFilterKey && mode == link.ModeBidirectional
			if len(e.TopicTypes) == 0 || slices.Contains(e.TopicTypes, "LOCAL_MIRROR") {
				want = append(want, filterRule{Name: e.Name, Prefixed: e.Prefixed, Exclude: e.Exclude, HasTopicTypes: hasTypes})
			}
		}

		value, err := FormatFilter(key, mode, entries...)
		if err != nil {
			t.Fatalf("writing %+v: %v", entries, err)
		}
		set, err := ParseLocalFilterSet(key, value)
		if err != nil || !slices.Equal(set.rules, want) {
			t.Fatalf("%s is read as %+v, %v; want %+v", value, set, err, want)
		}
	})
}
