// Package dryflag recognizes the wish for a dry run, also where the API ignores it and would make the change.
package dryflag

import (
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

var falseWords = []string{"false", "f", "no", "n", "off", "0", "none", "null"}
