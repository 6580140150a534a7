package validate

import (
	"encoding/json"
	"fmt"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// FilterEntry is an entry of a filter of topics or groups, for [FormatFilter]. If only Name is set, it includes that name.
type FilterEntry struct {
	_ struct{}

	// Name is the name of a topic or group, or "*" for all. There is no other wildcard.
	Name string
	// Prefixed makes the entry match each name that begins with Name.
	Prefixed bool
	// Exclude removes the matching names from the selection, whatever the other entries include.
	Exclude bool
	// TopicTypes are only for groups, and usually empty. "LOCAL_MIRROR" stands for the mirror topics of the half that has
	// the filter, and "REMOTE_MIRROR" for those of the other half.
	TopicTypes []string
}

// FormatFilter returns a value for the config called key, which is auto.create.mirror.topics.filters or
// consumer.offset.group.filters. mode is the link.mode of the half, and empty for the default. On a bidirectional link, an
// entry for groups without TopicTypes gets LOCAL_MIRROR, so that the halves don't overwrite each other's offsets.
//
// [ParseLocalFilterSet] reads the value back. If it can't, as with a blank name or a placeholder, the error matches
// [ErrFilter]. Whether the filter makes sense is for [Create] to check.
func FormatFilter(key string, mode link.Mode, entries ...FilterEntry) (string, error) {
	fail := func(reason string) (string, error) {
		return "", fmt.Errorf("%w: %s: %s", ErrFilter, text.Clip(key, 60), reason)
	}
	s := specOf[key]
	if s == nil || s.id != kTopicFilters && s.id != kGroupFilters {
		return fail("holds no filters that include and exclude names")
	}
	if mode != "" && !mode.Known() {
		return fail("the link's mode is unknown")
	}

	written := make([]writtenEntry, len(entries))
	for i, e := range entries {
		if !utf8.ValidString(e.Name) {
			return fail(entryText(i) + " is not UTF-8")
		}
		if s.id == kTopicFilters && len(e.TopicTypes) > 0 {
			return fail(entryText(i) + " has TopicTypes, which are only for groups")
		}
		if s.id == kGroupFilters && mode == link.ModeBidirectional && len(e.TopicTypes) == 0 {
			e.TopicTypes = []string{"LOCAL_MIRROR"}
		}
		written[i] = e.written()
	}
	value, err := json.Marshal(map[string][]writtenEntry{kindOf(s.id).member: written})
	if err != nil {
		return fail(err.Error())
	}

	if _, err := ParseLocalFilterSet(key, string(value)); err != nil {
		return "", err
	}
	return string(value), nil
}

// writtenEntry is the JSON of a [FilterEntry].
type writtenEntry struct {
	Name        string   `json:"name"`
	PatternType string   `json:"patternType"`
	FilterType  string   `json:"filterType"`
	TopicTypes  []string `json:"topicTypes,omitempty"`
}

func (e FilterEntry) written() writtenEntry {
	w := writtenEntry{Name: e.Name, PatternType: "LITERAL", FilterType: "INCLUDE", TopicTypes: e.TopicTypes}
	if e.Prefixed {
		w.PatternType = "PREFIXED"
	}
	if e.Exclude {
		w.FilterType = "EXCLUDE"
	}
	return w
}
