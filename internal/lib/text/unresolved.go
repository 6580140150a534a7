package text

import "strings"

// Unresolved reports whether a value must be filled in before it is sent. It is like [Templated], but the names in a
// JSON object are chosen by people: a stand-in counts there only if it is a whole name in capitals, such as YOUR_GROUP.
func Unresolved(v string) bool {
	v = WithoutDefaultGroup(v)
	if !strings.HasPrefix(v, "{") || strings.HasPrefix(v, "{{") {
		return Templated(v)
	}
	for from := 0; ; {
		start, end, ok := Placeholder(v, from)
		if !ok {
			return false
		}
		if !IsWord(v[start]) {
			return true
		}
		wholeName := v[start-1] == '"' && strings.HasPrefix(v[end:], `"`)
		if word := v[start:end]; wholeName && word == strings.ToUpper(word) {
			return true
		}
		from = end
	}
}

// WithoutDefaultGroup removes the group $Default of Azure Event Hubs from a filter of groups, where it is a name and no
// variable. It returns any other value unchanged.
func WithoutDefaultGroup(v string) string {
	if !strings.Contains(v, `"groupFilters"`) {
		return v
	}
	return strings.ReplaceAll(v, `"$Default"`, `""`)
}
