package deptest

import (
	"bytes"
	"fmt"
	"go/ast"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

func TestNoInit(t *testing.T)                { report(t, initFuncs(load(t))) }
func TestPanicsOnlyInMust(t *testing.T)      { report(t, panics(load(t))) }
func TestNoMutableVariables(t *testing.T)    { report(t, assignedVars(load(t))) }
func TestHiddenDependencies(t *testing.T)    { report(t, leaks(load(t))) }
func TestNoPathsOfAMachine(t *testing.T)     { report(t, machinePaths(t, load(t).Root)) }
func TestPackagesAreDocumented(t *testing.T) { report(t, undocumented(load(t))) }
func TestNoDeprecatedNames(t *testing.T)     { report(t, deprecated(load(t))) }
func TestTheRootIsShort(t *testing.T)        { report(t, strayInRoot(t, load(t).Root)) }

// strayInRoot finds directories and documents in the root that belong below it.
func strayInRoot(t *testing.T, root string) (wrong []string) {
	entries, err := os.ReadDir(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		name := e.Name()
		if name[0] != '.' && (e.IsDir() || path.Ext(name) == ".md") && !slices.Contains([]string{"link", "validate", "store", "fsm", "internal", "README.md"}, name) {
			wrong = append(wrong, name+": lay it where its neighbours live")
		}
	}
	return wrong
}

// deprecated finds names that are kept only for old programs.
func deprecated(tr *tree.Tree) (wrong []string) {
	for _, p := range tr.Packages {
		for _, f := range p.Files {
			for _, comment := range f.AST.Comments {
				if strings.Contains("\n"+comment.Text(), "\nDeprecated:") {
					wrong = append(wrong, fmt.Sprintf("%s:%d: delete the deprecated name, and add its step to the changelog", f.Name, tr.Line(comment.Pos())))
				}
			}
		}
	}
	return wrong
}

func initFuncs(tr *tree.Tree) (wrong []string) {
	for _, p := range tr.Packages {
		for f, fn := range funcs(p) {
			if fn.Recv == nil && fn.Name.Name == "init" {
				wrong = append(wrong, fmt.Sprintf("%s:%d: func init", f.Name, tr.Line(fn.Pos())))
			}
		}
	}
	return wrong
}

// panics looks at every call of panic outside the plumbing; only a
// function named Must* or must* may have one.
func panics(tr *tree.Tree) (wrong []string) {
	for _, p := range tr.Packages {
		if isPlumbing(p) {
			continue
		}
		for _, f := range p.Files {
			for _, decl := range f.AST.Decls {
				if fn, ok := decl.(*ast.FuncDecl); ok && strings.HasPrefix(strings.ToLower(fn.Name.Name), "must") {
					continue
				}
				ast.Inspect(decl, func(n ast.Node) bool {
					call, ok := n.(*ast.CallExpr)
					if !ok {
						return true
					}
					if id, ok := call.Fun.(*ast.Ident); ok && id.Name == "panic" {
						wrong = append(wrong, fmt.Sprintf("%s:%d: panic outside Must*", f.Name, tr.Line(id.Pos())))
					}
					return true
				})
			}
		}
	}
	return wrong
}

// leaks finds dependencies in exported declarations, by the name they have in
// the file. Kits may show rapid, and tables are offered to users of looplab/fsm as its Events.
func leaks(tr *tree.Tree) (wrong []string) {
	hidden := []string{looplab, multierror, btree}
	for _, p := range tr.Packages {
		paths := hidden
		switch p.Kind() {
		case tree.Internal, tree.Command:
			continue
		case tree.Production:
			paths = append(slices.Clone(hidden), rapid)
		}
		for _, f := range p.Files {
			names := map[string]string{}
			for _, imp := range imports(f) {
				if matches(paths, imp.path) {
					names[imp.name] = imp.path
				}
			}
			for _, use := range exportedSelectors(f) {
				if lib, ok := names[use.X.(*ast.Ident).Name]; ok && !(lib == looplab && use.Sel.Name == "Events") {
					wrong = append(wrong, fmt.Sprintf("%s:%d: %s shows in an exported declaration", f.Name, tr.Line(use.Pos()), lib))
				}
			}
		}
	}
	return wrong
}

func undocumented(tr *tree.Tree) (wrong []string) {
	for _, p := range tr.Packages {
		if len(p.Files) == 0 {
			continue
		}
		want := "Package " + p.Name + " "
		if p.Name == "main" {
			want = "Command " + path.Base(p.Path) + " "
		}
		if !slices.ContainsFunc(p.Files, func(f *tree.File) bool {
			return strings.HasPrefix(f.AST.Doc.Text(), want)
		}) {
			wrong = append(wrong, fmt.Sprintf("%s: no package comment that begins %q", p.Path, want))
		}
	}
	return wrong
}

// machinePath is an absolute path of somebody's machine, not a part of a URL.
var machinePath = regexp.MustCompile(`(^|[^A-Za-z0-9_.~/*-])` + machineFolder.String())

// machineFolder begins with a literal, so it is quick to search for.
var machineFolder = regexp.MustCompile(`/(work|home|Users)/`)

// machinePaths reads every text file but tests, nested modules included.
func machinePaths(t *testing.T, root string) (wrong []string) {
	t.Helper()
	err := filepath.WalkDir(root, func(file string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if d.Name() == ".git" || d.Name() == "testdata" {
				return filepath.SkipDir
			}
			return nil
		}
		// A checkout beside another one has a file .git that names its place.
		if strings.HasSuffix(file, "_test.go") || d.Name() == ".git" || !d.Type().IsRegular() {
			return nil
		}
		raw, err := os.ReadFile(file)
		if err != nil || bytes.IndexByte(raw, 0) >= 0 || !machineFolder.Match(raw) {
			return err
		}
		rel, err := filepath.Rel(root, file)
		if err != nil {
			return err
		}
		for i, line := range strings.Split(string(raw), "\n") {
			if m := machinePath.FindString(line); m != "" {
				wrong = append(wrong, fmt.Sprintf("%s:%d: a path of a machine: %s", filepath.ToSlash(rel), i+1, strings.TrimSpace(m)))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return wrong
}
