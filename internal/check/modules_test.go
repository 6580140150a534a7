package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

func TestNestedModules(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{".", "internal/bench", "internal/tools", "store/boltstore", "store/testdata/x"} {
		if err := os.MkdirAll(filepath.Join(root, dir), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(root, dir, "go.mod"), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := nestedModules(root)
	if want := []string{"internal/bench", "store/boltstore"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v, want %q", got, err, want)
	}
}

// With other versions of its dependencies, the gate compiles and checks etcd's server once for each of these modules.
func TestModulesWithEtcdRequireTheSameVersions(t *testing.T) {
	root, err := tree.Root()
	if err != nil {
		t.Fatal(err)
	}

	requirement := regexp.MustCompile(`(?m)^\t(\S+) (v\S+)`)
	type use struct{ module, version string }
	first := map[string]use{}
	for _, module := range []string{".", "store/etcdstore", "internal/e2e", examplesModule, benchModule} {
		text, err := os.ReadFile(filepath.Join(root, module, "go.mod"))
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range requirement.FindAllStringSubmatch(string(text), -1) {
			path, version := m[1], m[2]
			if other, ok := first[path]; ok && other.version != version {
				t.Errorf("%s requires %s %s, but %s requires %s", module, path, version, other.module, other.version)
			}
			first[path] = use{module, version}
		}
	}
	if _, ok := first["go.etcd.io/etcd/server/v3"]; !ok {
		t.Error("no module requires etcd's server")
	}
}
