package docgen

import (
	"cmp"
	"fmt"
	"go/doc"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// repoPackage is a package of any module of the repository. Its Path is relative to the root.
type repoPackage struct {
	tree.Package
	// nested is set if it is not in the root module.
	nested bool
}

// modules has the results of [loadModule], by directory.
var modules = map[string]*tree.Tree{}

// loadModule parses a module once for all tests. They must not change it, or run in parallel.
func loadModule(dir string) (_ *tree.Tree, err error) {
	if modules[dir] == nil {
		modules[dir], err = tree.Load(dir)
	}
	return modules[dir], err
}

// loadRepository returns the packages of all modules, sorted by path.
var loadRepository = sync.OnceValues(func() (all []repoPackage, err error) {
	root, err := tree.Root()
	if err != nil {
		return nil, err
	}

	err = fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")):
			return fs.SkipDir
		case d.Name() != "go.mod":
			return nil
		}

		dir := path.Dir(name)
		module, err := loadModule(filepath.Join(root, dir))
		if err != nil {
			return err
		}
		for _, p := range module.Packages {
			found := repoPackage{*p, dir != "."}
			found.Path = path.Join(dir, p.Path)
			all = append(all, found)
		}
		return nil
	})
	slices.SortFunc(all, func(a, b repoPackage) int { return cmp.Compare(a.Path, b.Path) })
	return all, err
})

func repository(t *testing.T) []repoPackage {
	t.Helper()
	all, err := loadRepository()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// The groups of public packages, in order.
const (
	core     = "Core"
	backends = "Backends"
	testKits = "Test kits"
	tools    = "Tools"
)

// groups has the packages whose group does not follow from their name.
var groups = map[string]string{
	"store/kv":   backends,
	"fsm/script": testKits, "store/trace": testKits,
}

func (p *repoPackage) group() string {
	switch {
	case groups[p.Path] != "":
		return groups[p.Path]
	case p.Kind() == tree.Command:
		return tools
	case p.Kind() == tree.Kit:
		return testKits
	case p.Path != "store" && strings.HasSuffix(p.Path, "store"):
		return backends
	}
	return core
}

// docLink is a link of a doc comment.
var docLink = regexp.MustCompile(`\[([\w.]+)\]`)

// purpose returns the first sentence of the package comment without its subject, as a cell of a table.
func (p *repoPackage) purpose(t *testing.T) string {
	t.Helper()
	for _, f := range slices.Concat(p.Files, p.Tests) {
		words := strings.SplitN(new(doc.Package).Synopsis(f.AST.Doc.Text()), " ", 3) // Package link is …
		if len(words) == 3 && (words[0] == "Package" || words[0] == "Command") {
			return cell(docLink.ReplaceAllString(words[2], "`$1`"))
		}
	}

	if len(p.Files) > 0 {
		t.Errorf("%s: no package comment that begins with Package or Command and its name", p.Path)
	}
	return "has only tests."
}

// packages returns the tables of what can be imported or run.
func packages(t *testing.T, _ *tree.Tree) string {
	t.Helper()
	var tables []string
	for _, group := range []string{core, backends, testKits, tools} {
		table := "| " + group + " | what it does |\n|---|---|\n"
		for _, p := range repository(t) {
			if p.Kind() == tree.Internal || len(p.Files) == 0 || p.group() != group {
				continue
			}
			mark := ""
			if p.nested {
				mark = " (separate module)"
			}
			table += fmt.Sprintf("| [`%s`](../../../%s)%s | %s |\n", p.Path, p.Path, mark, p.purpose(t))
		}
		tables = append(tables, table)
	}
	return strings.Join(tables, "\n")
}

// purposes says why the root module requires each of its direct dependencies.
var purposes = map[string]string{
	"github.com/anishathalye/porcupine":  "checks whether a recorded history is linearizable",
	"github.com/google/go-cmp":           "differences in test failures",
	"github.com/hashicorp/go-multierror": "a type that callers can get with `errors.As`; no signature has it",
	"github.com/hashicorp/hcl/v2":        "Terraform's language with positions",
	"github.com/looplab/fsm":             "runs one instance of a machine with hooks; the tables decide",
	"github.com/tidwall/btree":           "ordered map with O(1) snapshots",
	"go.yaml.in/yaml/v4":                 "YAML with positions",
	"golang.org/x/text":                  "decodes a file as its byte order mark says",
	"mvdan.cc/sh/v3":                     "the grammar of shells with positions",
	"pgregory.net/rapid":                 "property tests and the generators of the test kits",
}

// directRequirement matches a line in a block of go.mod without the comment "indirect".
var directRequirement = regexp.MustCompile(`(?m)^(?:\t|require )(\S+) v\S+$`)

// dependencies returns the table of the root module's direct dependencies.
func dependencies(t *testing.T, tr *tree.Tree) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(tr.Root, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}

	table := "| module | purpose | imported by |\n|---|---|---|\n"
	for _, m := range directRequirement.FindAllStringSubmatch(string(text), -1) {
		module := m[1]
		if purposes[module] == "" {
			t.Errorf("go.mod requires %s; add its purpose to this test", module)
		}

		var users []string
		for _, p := range tr.Packages {
			if slices.ContainsFunc(p.Files, func(f *tree.File) bool { return imports(f, module) }) {
				users = append(users, "`"+p.Path+"`")
			}
		}
		table += fmt.Sprintf("| %s | %s | %s |\n", module, purposes[module], cmp.Or(strings.Join(users, ", "), "only tests"))
	}
	return table
}

// imports reports whether a file imports a package of a module.
func imports(f *tree.File, module string) bool {
	for _, spec := range f.AST.Imports {
		if name, _ := strconv.Unquote(spec.Path.Value); name == module || strings.HasPrefix(name, module+"/") {
			return true
		}
	}
	return false
}
