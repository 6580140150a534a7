package testutil

import (
	"bytes"
	"flag"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

var seed = flag.Uint64("rapid.seed", 0, "stands in for the flag of rapid")

func TestFix(t *testing.T) {
	for name, c := range map[string]struct {
		seed, checks string
		want         uint64
	}{"by default": {"", "", 1}, "with a seed": {"7", "", 0}, "in a long job": {"", "20000", 0}} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("RAPID_SEED", c.seed)
			t.Setenv("RAPID_CHECKS", c.checks)
			*seed = 0

			Fix()
			if *seed != c.want {
				t.Errorf("the seed is %d, want %d", *seed, c.want)
			}
		})
	}
}

// Each package of any module whose tests check a property, by themselves or through a kit, sets a seed.
func TestPropertiesAreSeeded(t *testing.T) {
	root, err := tree.Root()
	if err != nil {
		t.Fatal(err)
	}

	files := os.DirFS(root)
	drawing, seeded := map[string]bool{}, map[string]bool{}
	err = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || name != "." && strings.HasPrefix(entry.Name(), ".")):
			return fs.SkipDir
		case !strings.HasSuffix(name, "_test.go"):
			return nil
		}

		source, err := fs.ReadFile(files, name)
		dir := path.Dir(name)
		drawing[dir] = drawing[dir] || containsAny(source, "rapid.Check(", "rapid.MakeCheck(", "kvtest.Run(", "storetest.Run(", "storetest.CheckClient(", "servertest.Run(")
		seeded[dir] = seeded[dir] || containsAny(source, "testutil.Setup()", "testutil.Fix()", `"rapid.seed"`)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	if !drawing["validate"] || !drawing["store/boltstore"] {
		t.Fatal("known properties were not found")
	}
	for dir, draws := range drawing {
		if draws && !seeded[dir] {
			t.Errorf("%s draws with a random seed: add a setup_test.go like that of validate", dir)
		}
	}
}

func containsAny(source []byte, texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return bytes.Contains(source, []byte(text)) })
}
