package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// The index of the suppressions of a file says what they say one by one.
func TestIgnores(t *testing.T) {
	for _, script := range []string{
		"", "a\n", "# linkctl:ignore one\na\nb # linkctl:ignore two, one\nc \\\nd \\ # linkctl:ignore one\ne\nf\n",
		"# linkctl:ignore one\n# linkctl:ignore two\na \\\nb \\\nc # linkctl:ignore two\nd\n# linkctl:ignore one\ne\n",
		"# linkctl:ignore one\n# linkctl:ignore-file two\na\n# linkctl:ignore-file one\n", "a\n# linkctl:ignore one",
	} {
		list := reader.Suppressions([]byte(script), reader.CLI)
		index := newIgnores(list)
		for _, code := range []link.Code{"one", "two", "three"} {
			for line := range strings.Count(script, "\n") + 3 {
				want := slices.ContainsFunc(list, func(s reader.Suppression) bool {
					return slices.Contains(s.Codes, code) && (s.File() || line >= s.From && line <= s.To)
				})
				if got := index.covers(code, line); got != want {
					t.Errorf("%q: %s on line %d: %v, want %v", script, code, line, got, want)
				}
			}
		}
	}
}

// An unknown code is told once for each file, and only the first ones are.
func TestNoticesBounded(t *testing.T) {
	var script strings.Builder
	for i := range 3 * maxNotices {
		fmt.Fprintf(&script, "# linkctl:ignore unknown-key, code-%d, code-0, unknown-code\n", i)
	}
	d := &Definition{Document: &Document{ignores: newIgnores(reader.Suppressions([]byte(script.String()), reader.CLI))}}
	list := d.Notices()
	if len(list) != maxNotices+1 || list[0].Line != 1 || list[1].Line != 1 || list[2].Line != 2 || !strings.Contains(list[maxNotices].Text, "only the first are reported") {
		t.Errorf("%d notices, %+v", len(list), list[:min(3, len(list))])
	}
}
