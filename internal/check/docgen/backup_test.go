package docgen

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// backupCode renders the tested code for backups, from the line that begins with start to the next line "}".
func backupCode(start string) func(*testing.T, *tree.Tree) string {
	return func(t *testing.T, tr *tree.Tree) string {
		t.Helper()
		text, err := os.ReadFile(filepath.Join(tr.Root, "store", "host", "backup_test.go"))
		if err != nil {
			t.Fatal(err)
		}
		_, rest, _ := strings.Cut(string(text), "\n"+start)
		code, _, found := strings.Cut(rest, "\n}\n")
		if !found {
			t.Fatalf("no declaration begins with %q", start)
		}
		return "```go\n" + start + code + "\n}\n```\n"
	}
}
