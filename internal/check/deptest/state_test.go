package deptest

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// mayMakeStates are the files that make a state from bytes: the codec, the imports of exports and of listings, and the
// answers of the other cluster.
var mayMakeStates = []string{
	"store/record.go", "store/record_ordinary.go", "store/admin_export.go", "store/admin_import_mirror.go", "store/peer_view.go",
}

// TestOnlyTheTableChangesAMirrorState: a change beside the table is one that the explorer and the kits have never seen.
func TestOnlyTheTableChangesAMirrorState(t *testing.T) {
	tr := load(t)
	var making []string
	for _, pkg := range []string{"store", "store/host", "store/host/internal/tasksync"} {
		var files []*ast.File
		for _, f := range tr.Lookup(pkg).Files {
			files = append(files, f.AST)
		}

		for _, edit := range stateEdits(t, tr.Fset, files) {
			name := path.Join(pkg, path.Base(edit.at.Filename))
			if slices.Contains(mayMakeStates, name) {
				making = append(making, name)
				continue
			}
			t.Errorf("%s:%d: %s; add a row to fsm.Mirror instead", name, edit.at.Line, edit.what)
		}
	}

	for _, name := range mayMakeStates {
		if !slices.Contains(making, name) {
			t.Errorf("%s makes no state; remove it from the exceptions", name)
		}
	}
}

func TestEditsOfAMirrorStateAreFound(t *testing.T) {
	const head = `package p
import "` + ourPath + `fsm"
type (
	record   struct{ State fsm.MirrorState; Half fsm.HalfState; Sequence uint32 }
	embedder struct{ fsm.MirrorState }
	twin     fsm.MirrorState
)
func f(r, other *record, e embedder, w twin, v fsm.Verdict) { `

	for body, want := range map[string]string{
		"r.State.Attempt++":                    "changes the field Attempt",
		"s := &r.State; s.Sequence = 0":        "changes the field Sequence",
		"s := r.State; s.Status = fsm.Regular": "changes the field Status",
		"e.Unfenced = true":                    "changes the field Unfenced",
		"r.State.StopOffsets[0] = 1":           "changes the field StopOffsets",
		"clear(r.State.StopOffsets[1:])":       "changes the field StopOffsets",
		"for r.State.Attempt = range 3 {}":     "changes the field Attempt",
		"_ = &r.State.Verb":                    "takes the address of the field Verb",

		"_ = fsm.MirrorState{Status: fsm.Regular}": "makes a state",
		"_ = []*fsm.MirrorState{{Attempt: 1}}":     "makes a state",
		"_ = fsm.MirrorState(w)":                   "makes a state",
		"_ = fsm.LikelyState(fsm.Regular)":         "makes a state",

		"r.State = other.State":                                                     "replaces a state",
		"s := &r.State; *s = fsm.MirrorState{}":                                     "replaces a state",
		"*r = record{State: other.State}":                                           "replaces a state",
		"r.State, v = fsm.StepMirror(other.State, fsm.MirrorEvent{}, fsm.Policy{})": "replaces a state",

		"r.State, v = fsm.StepMirror(r.State, fsm.MirrorEvent{}, fsm.Policy{})": "",
		"s := r.State; s = fsm.MirrorState{}; r.Sequence = s.HighSequence()":    "",
		"r.Half.Paused, r.Sequence = true, r.State.Sequence":                    "",
	} {
		t.Run(body, func(t *testing.T) {
			fset := token.NewFileSet()
			file, err := parser.ParseFile(fset, "p.go", head+body+"}", 0)
			if err != nil {
				t.Fatal(err)
			}

			var found []string
			for _, edit := range stateEdits(t, fset, []*ast.File{file}) {
				found = append(found, edit.what)
			}
			if got := strings.Join(found, ", "); got != want {
				t.Errorf("%q, want %q", got, want)
			}
		})
	}
}

// compiled imports the packages that store and store/host need, from the build cache.
var compiled = sync.OnceValues(func() (types.Importer, error) {
	out, err := exec.Command("go", "list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}", tree.Module+"/store/host").Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}

	exports := map[string]string{}
	for line := range strings.Lines(string(out)) {
		pkg, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[pkg] = file
	}
	return importer.ForCompiler(token.NewFileSet(), "gc", func(pkg string) (io.ReadCloser, error) { return os.Open(exports[pkg]) }), nil
})

type stateEdit struct {
	at   token.Position
	what string
}

// stateEdits returns the places of a package that make or change a fsm.MirrorState in another way than by
// x, verdict = fsm.StepMirror(x, …). A variable may get a copy of a state, or the zero value.
func stateEdits(t *testing.T, fset *token.FileSet, files []*ast.File) []stateEdit {
	t.Helper()
	imports, err := compiled()
	if err != nil {
		t.Fatal(err)
	}
	fsm, err := imports.Import(ourPath + "fsm")
	if err != nil {
		t.Fatal(err)
	}

	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	if _, err := (&types.Config{Importer: imports}).Check("checked", fset, files, info); err != nil {
		t.Fatal(err)
	}

	finder := editFinder{fset: fset, info: info, fsm: fsm.Scope(), state: fsm.Scope().Lookup("MirrorState").Type()}
	for _, f := range files {
		ast.Inspect(f, finder.visit)
	}
	return finder.edits
}

type editFinder struct {
	fset  *token.FileSet
	info  *types.Info
	fsm   *types.Scope
	state types.Type
	edits []stateEdit
}

func (f *editFinder) add(n ast.Node, what string) {
	f.edits = append(f.edits, stateEdit{f.fset.Position(n.Pos()), what})
}

func (f *editFinder) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for _, target := range n.Lhs {
			if !f.isStepOf(target, n.Rhs[0]) {
				f.written(target)
			}
		}
	case *ast.IncDecStmt:
		f.written(n.X)
	case *ast.RangeStmt:
		f.written(n.Key)
		f.written(n.Value)
	case *ast.UnaryExpr:
		if field := f.fieldIn(n.X); n.Op == token.AND && field != "" {
			f.add(n, "takes the address of the field "+field)
		}
	case *ast.CompositeLit:
		f.literal(n)
	case *ast.CallExpr:
		switch name := types.ExprString(n.Fun); {
		case name == "clear", name == "copy":
			f.written(n.Args[0])
		case f.info.Types[n.Fun].IsType() && f.isState(n), f.calls(n, "LikelyState"), f.calls(n, "LikelyPair"):
			f.add(n, "makes a state")
		}
	}
	return true
}

func (f *editFinder) written(target ast.Expr) {
	_, isVariable := target.(*ast.Ident)
	switch field := f.fieldIn(target); {
	case field != "":
		f.add(target, "changes the field "+field)
	case !isVariable && f.isState(target):
		f.add(target, "replaces a state")
	}
}

func (f *editFinder) literal(n *ast.CompositeLit) {
	typ := f.info.TypeOf(n)
	if pointer, ok := typ.(*types.Pointer); ok { // an element of a literal
		typ = pointer.Elem()
	}
	if types.Identical(typ, f.state) && len(n.Elts) > 0 {
		f.add(n, "makes a state")
	}

	for _, element := range n.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			element = pair.Value
		}
		if f.isState(element) {
			f.add(element, "replaces a state")
		}
	}
}

// fieldIn returns the name of the field of a state that e is, or is a part of.
func (f *editFinder) fieldIn(e ast.Expr) string {
	switch e := ast.Unparen(e).(type) {
	case *ast.IndexExpr:
		return f.fieldIn(e.X)
	case *ast.SliceExpr:
		return f.fieldIn(e.X)
	case *ast.SelectorExpr:
		for field := range f.state.Underlying().(*types.Struct).Fields() {
			if f.info.Uses[e.Sel] == field {
				return field.Name()
			}
		}
	}
	return ""
}

func (f *editFinder) isState(e ast.Expr) bool {
	typ := f.info.TypeOf(e)
	return typ != nil && types.Identical(typ, f.state)
}

// isStepOf reports whether value is a step from the state that it is assigned to.
func (f *editFinder) isStepOf(target, value ast.Expr) bool {
	call, ok := value.(*ast.CallExpr)
	return ok && f.calls(call, "StepMirror") && types.ExprString(call.Args[0]) == types.ExprString(target)
}

func (f *editFinder) calls(call *ast.CallExpr, ofFSM string) bool {
	function, ok := call.Fun.(*ast.SelectorExpr)
	return ok && f.info.Uses[function.Sel] == f.fsm.Lookup(ofFSM)
}
