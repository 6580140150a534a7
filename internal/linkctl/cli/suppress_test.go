package cli

import (
	"strings"
	"testing"
)

// Standard input is JSON unless somebody says otherwise; what is none may be another format.
func TestStandardInputOfAnotherFormat(t *testing.T) {
	for text, told := range map[string]bool{"link.mode=SOURCE\n": true, "confluent kafka link create a\n": true, ` {"configs":`: false, "[]": false, "": false} {
		if _, _, stderr := callWith(text, "check", "-"); strings.Contains(stderr, "name another format with --input") != told {
			t.Errorf("%q: %s", text, stderr)
		}
	}
	if _, _, stderr := callWith("link.mode=SOURCE\n", "check", "--input", "properties", "-"); stderr != "" {
		t.Errorf("with --input: %s", stderr)
	}
}
