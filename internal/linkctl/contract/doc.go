// Package contract has a table for each outside tool and format, with everything that it
// accepts: commands and flags of the command-line tools by version (tool.go), fields of the
// Kubernetes resource (cfk.go) and of Terraform's resources (terraform.go), settings of
// MirrorMaker (mirrormaker.go), and the releases in which a verb exists or loses data
// (release.go). Readers, writers, hints and completion take names from here.
//
// The tables are as complete as their sources, which fsm/SOURCES.md lists. A newer tool may
// have more, so a name that a table lacks is unknown, not wrong.
package contract

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// Versions is a range of versions, such as "2.38" to "3.27". An empty end is open.
type Versions struct{ First, Last string }

// parseVersions parses FIRST, FIRST..LAST or ..LAST.
func parseVersions(s string) Versions {
	first, last, _ := strings.Cut(s, "..")
	return Versions{first, last}
}

// Has reports whether a version is in the range. A version without its last numbers, such as 7.9,
// means the first one, 7.9.0.
func (v Versions) Has(version string) bool {
	return Compare(version, v.First) >= 0 && (v.Last == "" || Compare(version, v.Last) <= 0)
}

// constraint is a part of a version constraint of Terraform.
var constraint = regexp.MustCompile(`^(<=|<|~>|=|)\s*v?(\d+(?:\.\d+)*)$`)

// Allows reports whether a version constraint of Terraform, such as "~> 2.30", allows a version or
// a newer one.
func Allows(constraints, version string) bool {
	for part := range strings.SplitSeq(constraints, ",") {
		m := constraint.FindStringSubmatch(strings.TrimSpace(part))
		if m == nil {
			continue
		}
		bound, excluded := m[2], m[1] == "<"
		if numbers := strings.Split(bound, "."); m[1] == "~>" && len(numbers) > 1 { // only the last number may increase
			last, _ := strconv.Atoi(numbers[len(numbers)-2])
			bound, excluded = strings.Join(append(numbers[:len(numbers)-2], strconv.Itoa(last+1)), "."), true
		} else if m[1] == "~>" {
			continue
		}
		if c := Compare(bound, version); c < 0 || c == 0 && excluded && Compare(version, bound) == 0 {
			return false
		}
	}
	return true
}

// Compare compares versions number by number, up to the length of b, so that 3.27.1 equals
// 3.27. A number that is missing in a counts as 0.
func Compare(a, b string) int {
	if b == "" {
		return 0
	}
	numbers := strings.Split(a, ".")
	for i, part := range strings.Split(b, ".") {
		x, y := 0, 0
		if i < len(numbers) {
			x, _ = strconv.Atoi(numbers[i])
		}
		if y, _ = strconv.Atoi(part); x != y {
			return cmp.Compare(x, y)
		}
	}
	return 0
}
