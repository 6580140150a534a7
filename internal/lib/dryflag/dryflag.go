// Package dryflag recognizes the wish for a dry run, also where the API ignores it and would make the change.
package dryflag

import (
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
)

// Asks reports whether a query parameter or a member of a body asks for a dry run: its name is validate_only or dry_run
// in any spelling, and its value is no spelling of false. An empty value asks for one, as in ?dry_run.
func Asks(name, value string) bool {
	isFalse := slices.Contains(falseWords, strings.ToLower(strings.TrimSpace(value)))
	return !isFalse && spelling.Nearest(name, "validate_only", "dry_run") != ""
}

// InQuery returns the name of a parameter that asks for a dry run, or "". A second question mark, as in
// ?force=true?dry_run=true, makes such a parameter a part of a value.
func InQuery(query map[string][]string) string {
	for _, name := range slices.Sorted(maps.Keys(query)) {
		for _, value := range query[name] {
			for parameter := range strings.SplitSeq(name+"="+value, "?") {
				if name, value, _ := strings.Cut(parameter, "="); Asks(name, value) {
					return name
				}
			}
		}
	}
	return ""
}

var falseWords = []string{"false", "f", "no", "n", "off", "0", "none", "null"}
