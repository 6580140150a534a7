package files

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestFindHidden(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{".github/workflows/a.yml", ".gitea/b.yml", ".ci/c.sh", ".cirrus.yml", ".git/d.sh", ".env", ".venv/e.sh", "node_modules/f.sh"} {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for _, f := range Find(dir, nil) {
		got = append(got, filepath.Base(f.Name))
	}
	if want := []string{"c.sh", ".cirrus.yml", "b.yml", "a.yml"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
