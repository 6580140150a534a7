package deptest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

const ourPath = tree.Module + "/"

// TestRulesBite plants one violation each and looks whether its rule says so;
// the same tree without it must pass.
func TestRulesBite(t *testing.T) {
	clean := map[string]string{
		"link/a.go": "// Package link is one.\npackage link\n\n" +
			"type ID string\n\nvar table = map[string]int{}\n\nfunc F() { table := map[int]int{}; table[1] = 2 }\n",
		"fsm/machine.go":     "// Package fsm is one.\npackage fsm\n\nimport lab \"" + looplab + "\"\n\ntype M struct{ m *lab.FSM }\n\nfunc MustNew() { panic(1) }\n",
		"store/clock.go":     "// Package store is one.\npackage store\n\nimport \"time\"\n\nfunc now() time.Time { return time.Now() }\n",
		"cmd/main.go":        "// Command cmd is one.\npackage main\n\nimport (\n\t\"os\"\n\n\t_ \"" + ourPath + "store\"\n)\n\nfunc main() { os.Exit(1) }\n",
		"fsm/fsmtest/kit.go": "// Package fsmtest is one.\npackage fsmtest\n\nimport (\n\t\"testing\"\n\n\t\"" + rapid + "\"\n)\n\nfunc G(testing.TB) *rapid.Generator[int] { return nil }\n",
		"internal/x/x.go":    "// Package x is one.\npackage x\n\nimport _ \"net/http\"\n",

		"link/internal/y/y.go":   "// Package y is one.\npackage y\n",
		"internal/up/up.go":      "// Package up is one.\npackage up\n\nimport _ \"" + ourPath + "fsm\"\n",
		"validate/a.go":          "// Package validate is one.\npackage validate\n\nimport _ \"" + ourPath + "link\"\n",
		"store/memstore/a.go":    "// Package memstore is one.\npackage memstore\n\nimport \"" + btree + "\"\n\nfunc F() { var d btree.PathHint; _ = d }\n",
		"internal/testutil/a.go": "// Package testutil is one.\npackage testutil\n",
	}
	all := func(tr *tree.Tree) []string {
		var wrong []string
		for _, rule := range []func(*tree.Tree) []string{
			crossedLayers, forbiddenLibraries, testCodeInPrograms,
			faultsOutsideTests, looplabFile, clockFile, initFuncs, panics, assignedVars, leaks, undocumented,
			linkctlInLibrary, upwardFromLink, deprecated,
			func(tr *tree.Tree) []string { return machinePaths(t, tr.Root) },
		} {
			wrong = append(wrong, rule(tr)...)
		}
		return wrong
	}
	if wrong := all(plant(t, clean, "", "")); len(wrong) > 0 {
		t.Fatalf("the clean tree is called wrong: %q", wrong)
	}
	imp := func(p string) string { return "package link\n\nimport _ \"" + p + "\"\n" }
	for _, tc := range []struct{ name, file, src, want string }{
		{"upward arrow", "link/b.go", imp(ourPath + "fsm"), "link: needs fsm, which is not below it"},
		{"upward arrow of an internal package", "link/internal/y/b.go", "package y\n\nimport _ \"" + ourPath + "fsm\"\n", "not below it"},
		{"upward through an internal package", "link/b.go", imp(ourPath + "internal/up"), "link: needs fsm"},
		{"rules in the state machines", "fsm/b.go", "package fsm\n\nimport _ \"" + ourPath + "validate\"\n", "fsm: needs validate"},
		{"state machines in the rules", "validate/b.go", "package validate\n\nimport _ \"" + ourPath + "fsm\"\n", "validate: needs fsm"},
		{"kit in production", "store/b.go", "package store\n\nimport _ \"" + ourPath + "fsm/fsmtest\"\n", "only for tests"},
		{"kit in a command", "cmd/b.go", "package main\n\nimport _ \"" + ourPath + "fsm/fsmtest\"\n", "only for tests"},
		{"fixture in a kit", "fsm/fsmtest/b.go", "package fsmtest\n\nimport _ \"" + ourPath + "internal/testutil\"\n", "only for tests"},
		{"transport through an internal package", "link/b.go", imp(ourPath + "internal/x"), "banned"},
		{"faults outside a test", "internal/x/b.go", "package x\n\nimport _ \"" + ourPath + "internal/testutil/faultkv\"\n", "only for tests"},
		{"fake peer outside a test", "internal/x/b.go", "package x\n\nimport _ \"" + ourPath + "internal/testutil/fake\"\n", "only for tests"},
		{"fake plane outside a test", "internal/x/b.go", "package x\n\nimport _ \"" + ourPath + "store/host/internal/fakeplane\"\n", "only for tests"},
		{"linkctl in a library", "internal/x/b.go", "package x\n\nimport _ \"" + ourPath + "internal/linkctl/reader\"\n", "only for linkctl"},
		{"link on top of store", "link/b.go", imp(ourPath + "store/kv"), "built on link"},
		{"deprecated name", "link/b.go", "package link\n\n// Old is old.\n//\n// Deprecated: use New.\nfunc Old() {}\n", "deprecated name"},
		{"foreign module", "link/b.go", imp(multierror), "not a dependency"},
		{"rapid in production", "link/b.go", imp(rapid), "not a dependency"},
		{"testing", "link/b.go", imp("testing"), "banned"},
		{"net/http", "cmd/b.go", "package main\n\nimport _ \"net/http\"\n", "banned"},
		{"rand v2", "link/b.go", imp("math/rand/v2"), "banned"},
		{"os", "link/b.go", imp("os"), "only commands"},
		{"second looplab file", "fsm/b.go", "package fsm\n\nimport _ \"" + looplab + "\"\n", "want one file"},
		{"looplab elsewhere", "fsm/machine.go", "// Package fsm is one.\npackage fsm\n", "want one file"},
		{"clock in link", "link/b.go", "package link\n\nimport clk \"time\"\n\nvar t0 = clk.Now()\n", "time is an argument"},
		{"clock in a command", "cmd/b.go", "package main\n\nimport \"time\"\n\nfunc f() { time.Sleep(1) }\n", "time is an argument"},
		{"second clock file", "store/b.go", "package store\n\nimport \"time\"\n\nvar t0 = time.Now()\n", "want one file"},
		{"init", "link/b.go", "package link\n\nfunc init() {}\n", "func init"},
		{"panic", "link/b.go", "package link\n\nfunc (i ID) f() { func() { panic(i) }() }\n", "panic outside Must"},
		{"assigned", "link/b.go", "package link\n\nfunc f() { table = nil }\n", "variable table"},
		{"assigned an element", "link/b.go", "package link\n\nfunc f() { table[`a`]++ }\n", "variable table"},
		{"deleted from", "link/b.go", "package link\n\nfunc f() { delete(table, `a`) }\n", "variable table"},
		{"assigned in a test", "link/b_test.go", "package link\n\nfunc f() { table = nil }\n", "variable table"},
		{"leak in a signature", "link/b.go", "package link\n\nimport bt \"" + btree + "\"\n\nfunc G(v ...*bt.PathHint) {}\n", "exported declaration"},
		{"leak in a field", "fsm/machine.go", "// Package fsm is one.\npackage fsm\n\nimport \"" + looplab + "\"\n\ntype M struct{ F *fsm.FSM }\n", "exported declaration"},
		{"leak in an interface", "link/b.go", "package link\n\nimport \"" + btree + "\"\n\ntype I interface{ F(v btree.PathHint) }\n", "exported declaration"},
		{"leak in a func type", "link/b.go", "package link\n\nimport \"" + btree + "\"\n\ntype H func(d *btree.PathHint) error\n", "exported declaration"},
		{"leak in a variable", "link/b.go", "package link\n\nimport \"" + btree + "\"\n\nvar V btree.PathHint\n", "exported declaration"},
		{"no package comment", "fsm/machine.go", "package fsm\n\nimport _ \"" + looplab + "\"\n", "no package comment"},
		{"machine path in code", "link/b.go", "package link\n\nconst dir = \"/home/alice/src\"\n", "path of a machine"},
		{"machine path in a script", ".ci/run", "cd /home/alice/src\n", "path of a machine"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			wrong := all(plant(t, clean, tc.file, tc.src))
			if len(wrong) == 0 || !strings.Contains(strings.Join(wrong, "\n"), tc.want) {
				t.Errorf("violations %q, want one that says %q", wrong, tc.want)
			}
		})
	}
	for _, tc := range []struct{ name, file, src string }{
		{"path in a test", "link/b_test.go", "package link\n\nconst dir = \"/home/x\"\n"},
		{"URL", "link/b.go", "package link\n\nconst u = \"https://example.com/home/page\"\n"},
		{"unexported field and method", "store/memstore/b.go", "package memstore\n\nimport \"" + btree + "\"\n\ntype S struct{ v btree.PathHint }\n\nfunc (s *S) f(btree.PathHint) {}\n"},
		{"log/slog", "link/b.go", imp("log/slog")},
		{"net/netip", "link/b.go", imp("net/netip")},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if wrong := all(plant(t, clean, tc.file, tc.src)); len(wrong) > 0 {
				t.Errorf("called wrong: %q", wrong)
			}
		})
	}
}

// plant writes the files, with one replaced, added or (empty) left out.
func plant(t *testing.T, files map[string]string, name, src string) *tree.Tree {
	t.Helper()
	root := t.TempDir()
	write := func(name, src string) {
		file := filepath.Join(root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(src), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for n, s := range files {
		if n != name {
			write(n, s)
		}
	}
	if src != "" {
		write(name, src)
	}
	tr, err := tree.Load(root)
	if err != nil {
		t.Fatal(err)
	}
	return tr
}
