package lint

import (
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// KnownCode returns an error for a code that no rule has, so that a misspelt code is
// not accepted silently.
func KnownCode(code link.Code) error {
	if _, ok := validate.LookupRule(code); ok {
		return nil
	}
	if near, ok := NearestCode(code); ok {
		return fmt.Errorf("no rule has the code %q; did you mean %q?", code, near)
	}
	return fmt.Errorf("no rule has the code %q; linkctl explain lists them", code)
}

// NearestCode finds the code that the user probably misspelt: one with nearly the same
// spelling or, if there is none, the one with the longest common prefix. The prefix must have
// more than three letters, and be at least half of the code.
func NearestCode(code link.Code) (link.Code, bool) {
	var best link.Code
	var codes []string
	length := max(len(code)-1, 6) / 2
	for _, r := range validate.Rules() {
		codes = append(codes, string(r.Code))
		n := 0
		for n < len(code) && n < len(r.Code) && code[n] == r.Code[n] {
			n++
		}
		if n > length {
			best, length = r.Code, n
		}
	}
	if near := spelling.Nearest(string(code), codes...); near != "" {
		best = link.Code(near)
	}
	return best, best != ""
}

func join[T ~string](list []T, separator string) string {
	words := make([]string, len(list))
	for i, word := range list {
		words[i] = string(word)
	}
	return strings.Join(words, separator)
}
