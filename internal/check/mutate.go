package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/check/mutant"
	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// mutated is a package whose source is edited.
type mutated struct {
	pkg string
	// tests are the packages whose tests run: pkg itself, and packages that use it.
	tests []string
	// tables is set if a test compares the package variables with an oracle, a second copy
	// written by hand, or with a generated page. Then they are edited too.
	tables bool
}

var mutatedPackages = []mutated{
	{"link", []string{"link", "validate/validatetest", "validate", "internal/check/docgen"}, true},
	{"link/reader", []string{"link/reader", "internal/linkctl/lint", "link/cmd/linkctl"}, false},
	{"link/listing", []string{"link/listing"}, false},
	{"link/mirror", []string{"link/mirror", "link/migrate", "store/doctor", "internal/linkctl/lint", "link/cmd/linkctl"}, false},
	{"link/migrate", []string{"link/migrate", "link/cmd/linkctl"}, false},
	{"link/cmd/linkctl", []string{"link/cmd/linkctl"}, false},
	{"validate", []string{"validate/validatetest", "validate", "internal/check/docgen"}, true},
	{"fsm", []string{"fsm", "fsm/fsmtest", "fsm/internal/explore"}, false},
	{"fsm/fsmtest", []string{"fsm/fsmtest", "fsm"}, false},
	{"fsm/internal/excerpt", []string{"fsm/fsmtest"}, false},
	{"fsm/internal/observed", []string{"fsm/fsmtest", "fsm"}, false},
	{"store", []string{"store/clustertest", "store"}, false},
	{"store/host", []string{"store/host"}, false},
	{"store/host/internal/scheduler", []string{"store/host/internal/scheduler", "store/host"}, false},
	{"store/host/internal/tasksync", []string{"store/host/internal/tasksync", "store/host"}, false},
	{"store/host/internal/shared", []string{"store/host"}, false},
	{"store/host/hosttest", []string{"store/host/hosttest"}, false},
	{"store/dryrun", []string{"store/dryrun", "internal/linkctl/lint", "link/cmd/linkctl"}, false},
	{"store/doctor", []string{"store/doctor", "link/cmd/linkctl"}, false},
	{"store/doctor/internal/shellparts", []string{"store/doctor/internal/shellparts", "store/doctor", "link/cmd/linkctl"}, false},
	{"store/clustertest", []string{"store/clustertest", "store"}, false},
	{"store/resttest", []string{"store/resttest"}, false},
	{"store/runbook", []string{"store/runbook", "link/cmd/linkctl"}, false},
	{"store/kv", []string{"store/kv", "store/memstore"}, false},
	{"store/memstore", []string{"store/memstore"}, false},
	{"store/boltstore", []string{"store/boltstore"}, false},
	{"store/etcdstore", []string{"store/etcdstore"}, false},
	{"store/pgstore", []string{"store/pgstore"}, false}, // needs PostgreSQL
	{"store/internal/kvutil", []string{"store/internal/roster", "store/storetest", "store"}, false},
	{"store/internal/roster", []string{"store/internal/roster", "store/clustertest", "store"}, false},
	{"store/internal/backoff", []string{"store/internal/backoff", "store/host"}, false},
	{"store/internal/pacing", []string{"store/internal/pacing", "store/host"}, false},
	{"store/internal/logcheck", []string{"store/internal/logcheck", "store/clustertest", "store/host"}, false},
	{"store/internal/topics", []string{"store/internal/topics", "store/internal/logcheck", "store/host"}, false},
	{"store/internal/leases", []string{"store/memstore"}, false},
	{"internal/linkctl/lint", []string{"internal/linkctl/lint", "link/cmd/linkctl"}, false},
	{"internal/lib/keyvalue", []string{"internal/lib/keyvalue", "link/mirror", "link/reader", "validate/validatetest", "validate"}, false},
	{"internal/linkctl/identity", []string{"internal/linkctl/identity", "internal/linkctl/lint"}, false},
	{"internal/lib/text", []string{"internal/lib/text", "validate", "link/reader", "link/cmd/linkctl"}, false},
	{"internal/linkctl/redact", []string{"internal/linkctl/redact", "link/reader", "link/cmd/linkctl"}, false},
	{"internal/linkctl/document", []string{"internal/linkctl/document", "link/reader", "internal/linkctl/lint"}, false},
}

// mutants are test programs that contain all edits of a package. At most one edit is switched on
// at a time.
type mutants struct {
	edits    []mutant.Edit
	programs []program
}

// mutateSteps returns a step for each package; for edits of tables, only for packages with
// tables.
func (g *gate) mutateSteps(name, what string, tables bool, n int) (list []step) {
	for _, p := range mutatedPackages {
		if p.tables || !tables {
			list = append(list, step{name + "/" + p.pkg, what + " of " + p.pkg, func(ctx context.Context) result {
				return g.mutate(ctx, p, tables, n)
			}})
		}
	}
	return list
}

// mutate runs the tests of a package, at their quick size, with each edit of its tables or its logic, and reports the
// edits that they don't notice. It tries n edits in the chosen files, or all if n is 0.
func (g *gate) mutate(ctx context.Context, p mutated, tables bool, n int) result {
	dir, err := os.MkdirTemp("", "clusterlink-mutate-")
	if err != nil {
		return fail("", err.Error())
	}
	defer os.RemoveAll(dir)
	m, err := g.buildMutants(ctx, p, dir)
	if err != nil {
		return fail("", err.Error())
	}
	edits := inFiles(slices.DeleteFunc(m.edits, func(e mutant.Edit) bool { return e.Table != tables }), g.files)
	all := len(edits)
	if all == 0 {
		return skip("no file with edits has one of these names: " + strings.Join(g.files, ", "))
	}
	edits = sample(edits, n, g.seed)
	fmt.Fprintf(g.out, "mutate: built the test programs; trying %d of %d edits, seed %d\n", len(edits), all, g.seed)

	tests, err := g.learn(ctx, m.programs)
	if err != nil {
		return fail("", err.Error())
	}
	alive := tests.survivors(ctx, edits)
	if ctx.Err() != nil {
		return fail("", ctx.Err().Error())
	}
	return pass(fmt.Sprintf("%d of %d edits, seed %d; not noticed: %d", len(edits), all, g.seed, len(alive)))
}

// buildMutants adds the edits to copies of the source files, and builds the test programs with
// these copies.
func (g *gate) buildMutants(ctx context.Context, p mutated, dir string) (*mutants, error) {
	imports, err := g.exports(ctx, p.pkg)
	if err != nil {
		return nil, err
	}
	source, err := build.ImportDir(g.path(p.pkg), 0)
	if err != nil {
		return nil, err
	}
	fset := token.NewFileSet()
	var files []mutant.File
	for _, name := range source.GoFiles {
		f := mutant.File{Name: p.pkg + "/" + name}
		if f.Src, err = os.ReadFile(g.path(f.Name)); err != nil {
			return nil, err
		}
		if f.AST, err = parser.ParseFile(fset, f.Name, f.Src, parser.SkipObjectResolution); err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	out, err := mutant.Rewrite(fset, tree.Module+"/"+p.pkg, files, importer.ForCompiler(fset, "gc", imports))
	if err != nil {
		return nil, err
	}
	overlay := map[string]string{}
	for i, f := range append(files, mutant.File{Name: p.pkg + "/mutant_support.go"}) {
		copied := filepath.Join(dir, strconv.Itoa(i)+".go")
		if err := os.WriteFile(copied, append(out.Files, out.Support)[i], 0o600); err != nil {
			return nil, err
		}
		overlay[g.path(f.Name)] = copied
	}
	list := filepath.Join(dir, "overlay.json")
	data, err := json.Marshal(map[string]any{"Replace": overlay})
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(list, data, 0o600); err != nil {
		return nil, err
	}
	m := &mutants{edits: out.Edits}
	for i, t := range p.tests {
		test := program{pkg: t, file: filepath.Join(dir, strconv.Itoa(i)+".test")}
		// Build in the directory of the package, because it may belong to another module.
		out, err := g.do(ctx, command{dir: p.pkg, args: []string{"go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay=" + list, "-o", test.file, tree.Module + "/" + t}})
		if err != nil {
			return nil, fmt.Errorf("%s: %s%w", t, out, err)
		}
		m.programs = append(m.programs, test)
	}
	return m, nil
}

// exports finds the compiler's export data of the packages that pkg imports.
func (g *gate) exports(ctx context.Context, pkg string) (importer.Lookup, error) {
	out, err := g.stdout(ctx, command{dir: pkg, args: []string{"go", "list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}", "."}})
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	for line := range strings.Lines(out) {
		name, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		files[name] = file
	}
	return func(path string) (io.ReadCloser, error) { return os.Open(files[path]) }, nil
}

// inFiles returns the edits in files whose path contains one of the names. If there are no
// names, it returns all.
func inFiles(edits []mutant.Edit, names []string) []mutant.Edit {
	return slices.DeleteFunc(edits, func(e mutant.Edit) bool {
		return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return strings.Contains(e.File, name) })
	})
}

// sample picks n edits, or all if n is 0. With the same source and seed, the choice is the same.
func sample(edits []mutant.Edit, n int, seed uint64) []mutant.Edit {
	if n == 0 {
		return edits
	}
	rng := rand.New(rand.NewPCG(seed, seed))
	rng.Shuffle(len(edits), func(i, j int) { edits[i], edits[j] = edits[j], edits[i] })
	edits = edits[:min(n, len(edits))]
	slices.SortFunc(edits, func(a, b mutant.Edit) int { return cmp.Compare(a.ID, b.ID) })
	return edits
}
