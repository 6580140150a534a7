package reader

import (
	"slices"
	"strings"
)

// IsEscaped reports whether a value of a Terraform resource has text such as ${x} that is no expression, because the
// file writes it as $${x}, and has no expression besides. Such a value is to be sent as it is.
func (i *Item) IsEscaped(value string) bool {
	isReference := func(p part) bool { return p.origin != plainText || p.ambiguous }
	return i.block != nil && strings.Contains(value, "${") && !slices.ContainsFunc(i.split(value), isReference)
}
