package examples_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

const library = "github.com/clusterlink-go/clusterlink"

// What USING.md, SERVER.md and LINKS.md tell a reader to copy, and the tests that they and TESTING.md link, must work in a module
// that can reach neither internal packages nor the repository's files. The quick size compiles them, and the full size
// runs the tests.
func TestCopiesWorkInAnOutsideModule(t *testing.T) {
	t.Run("control plane", func(t *testing.T) {
		page := read(t, "../docs/USING.md")
		removed := glob(t, "controlplane", strings.Fields(find(t, page, `\n    rm (.+)`)[0]))
		copied := slices.DeleteFunc(glob(t, "controlplane", []string{"*.go"}), func(file string) bool {
			return slices.Contains(removed, file)
		})
		kits := slices.DeleteFunc(linkedTests(t, read(t, "../docs/TESTING.md")), func(file string) bool {
			return strings.HasPrefix(file, "server/") || strings.HasPrefix(file, "owntable/") // see below
		})
		testOutside(t, slices.Concat(copied, linkedTests(t, page), kits))
	})

	t.Run("own table", func(t *testing.T) {
		isForRepository := func(file string) bool { return strings.HasSuffix(file, "_repo_test.go") }
		testOutside(t, slices.DeleteFunc(glob(t, "owntable", []string{"*.go"}), isForRepository))
	})

	t.Run("server", func(t *testing.T) {
		page := read(t, "../docs/SERVER.md")
		names := strings.Replace(find(t, page, `/examples/server/\{(.+)\}`)[0], "memlog", "memlog/*", 1)
		testOutside(t, append(glob(t, "server", strings.Split(names, ",")), linkedTests(t, page)...))
	})

	t.Run("service", func(t *testing.T) {
		page := read(t, "../docs/LINKS.md")
		names := find(t, page, `/examples/service/\{(.+)\}`)[0]
		testOutside(t, append(glob(t, "service", strings.Split(names, ",")), linkedTests(t, page)...))
	})
}

func linkedTests(t *testing.T, page string) []string {
	return find(t, page, `\]\(\.\./examples/([\w/]+_test\.go)\)`)
}

// testOutside copies files to the module example.com. That has this module's requirements, so it needs no network.
func testOutside(t *testing.T, files []string) {
	dir := t.TempDir()
	for _, file := range append(files, "go.mod", "go.sum") {
		target := filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(target), 0o700); err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(read(t, file), library+"/internal/examples", "example.com")
		if err := os.WriteFile(target, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"mod", "edit", "-replace", library + "=" + checkout, "-replace", library + "/store/boltstore=" + filepath.Join(checkout, "store", "boltstore")},
		{"test", "-vet=off", "-count=1", "-run=" + testsize.Of("^$", "."), "./..."},
	} {
		command := exec.CommandContext(t.Context(), "go", args...)
		command.Dir = dir
		command.Env = append(command.Environ(), "GOWORK=off", "RAPID_SEED=1")
		output, err := command.CombinedOutput()
		t.Logf("%s\n%s", command, output)
		if err != nil {
			t.Fatal(err)
		}
	}
}

// find returns the group of each match, of which there must be one at least.
func find(t *testing.T, page, pattern string) (groups []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(page, -1) {
		groups = append(groups, match[1])
	}
	if len(groups) == 0 {
		t.Fatalf("the page has nothing like %s", pattern)
	}
	return groups
}

func glob(t *testing.T, dir string, patterns []string) (files []string) {
	for _, pattern := range patterns {
		matches, err := filepath.Glob(filepath.Join(dir, pattern))
		if len(matches) == 0 {
			t.Fatalf("%s has no file %s (%v)", dir, pattern, err)
		}
		files = append(files, matches...)
	}
	return files
}

func read(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
