package spelling

import (
	"maps"
	"slices"
	"strings"
)

// AsksForDryRun reports whether a query parameter or a member of a body asks for a dry run: its name is validate_only or dry_run
// in any spelling, and its value is no spelling of false. An empty value asks for one, as in ?dry_run. The API
// ignores most of these spellings, and would make the change.
func AsksForDryRun(name, value string) bool {
	isFalse := slices.Contains(falseWords, strings.ToLower(strings.TrimSpace(value)))
	return !isFalse && Nearest(name, "validate_only", "dry_run") != ""
}

// DryRunParameter returns the name of a parameter that asks for a dry run, or "". A second question mark, as in
// ?force=true?dry_run=true, makes such a parameter a part of a value.
func DryRunParameter(query map[string][]string) string {
	for _, name := range slices.Sorted(maps.Keys(query)) {
		for _, value := range query[name] {
			for parameter := range strings.SplitSeq(name+"="+value, "?") {
				if name, value, _ := strings.Cut(parameter, "="); AsksForDryRun(name, value) {
					return name
				}
			}
		}
	}
	return ""
}

var falseWords = []string{"false", "f", "no", "n", "off", "0", "none", "null"}
