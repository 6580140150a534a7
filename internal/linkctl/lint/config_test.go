package lint

import (
	"strings"
	"testing"
)

// Any file is read or has an error of one line, and leaves only valid severities.
func FuzzConfig(f *testing.F) {
	for _, text := range []string{
		"edition: cloud\nrules: {unknown-key: off}", "files:\n- match: [a/, '*.json']\n  rules: {unknown-key: error}", "rules: &a {unknown-key: off}\nfiles: [{match: x, rules: *a}]",
		"files: [1, [], {match: {a: b}}]", "edition: [a]", "---\n...\n---\nedition: x", "rules:\n\t- a", "a: &a [*a]",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		r, c := configReader{text: []byte(text)}, config{}
		if r.read(&c); r.err != nil && strings.Contains(r.err.Error(), "\n") {
			t.Errorf("%q", r.err)
		}
		for code, severity := range c.Rules {
			if KnownCode(code) != nil || severity == "" {
				t.Errorf("%s: %q", code, severity)
			}
		}
	})
}
