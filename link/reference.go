package link

import (
	"fmt"
	"strings"
)

// DefaultText returns the default for people: "null" if there is none, "empty" for the
// empty string.
func (k *Key) DefaultText() string {
	switch {
	case !k.HasDefault:
		return "null"
	case k.Default == "":
		return "empty"
	}
	return k.Default
}

// Takes describes the values that the key accepts, for people; it is empty if every
// value of the type is valid.
func (k *Key) Takes() string {
	var parts []string
	if len(k.Values) > 0 {
		parts = append(parts, strings.Join(k.Values, ", "))
		if k.OpenValues {
			parts = append(parts, "and others")
		}
		if k.FoldCase {
			parts = append(parts, "in any case")
		}
	}
	switch b := k.Bounds; {
	case b.HasMin && b.HasMax:
		parts = append(parts, fmt.Sprintf("%v to %v", b.Min, b.Max))
	case b.HasMin:
		parts = append(parts, fmt.Sprintf("at least %v", b.Min))
	case b.HasMax:
		parts = append(parts, fmt.Sprintf("at most %v", b.Max))
	}
	if k.MaxLength > 0 {
		parts = append(parts, fmt.Sprintf("at most %d characters", k.MaxLength))
	}
	if k.Pattern != "" {
		parts = append(parts, "text that matches "+k.Pattern)
	}
	if k.NonEmpty {
		parts = append(parts, "not empty")
	}
	if k.Sensitive {
		parts = append(parts, "never shown")
	}
	return strings.Join(parts, "; ")
}
