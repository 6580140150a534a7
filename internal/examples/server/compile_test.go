package main

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestTheServerDoesNotCompileWithoutAProtection(t *testing.T) {
	t.Parallel()
	files := token.NewFileSet()
	parse := func(name string, source any) *ast.File {
		file, err := parser.ParseFile(files, name, source, 0)
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	program := []*ast.File{parse("main.go", nil), parse("broker.go", nil), parse("tasks.go", nil)}
	imports := importerOf(t, files, program)

	errorsOf := func(program []*ast.File) string {
		var errs []string
		config := types.Config{Importer: imports, Error: func(err error) { errs = append(errs, err.Error()) }}
		config.Check("main", files, program, nil)
		return strings.Join(errs, "\n")
	}
	if errs := errorsOf(program); errs != "" {
		t.Fatalf("the whole program has errors:\n%s", errs)
	}

	broken := map[string][]*ast.File{} // by the compiler's reason
	for _, method := range []string{"Dial", "GroupActive", "Tasks"} {
		broken["missing method "+method] = without(program, method)
	}
	for _, method := range []string{"Fetch", "Drain", "Stop", "Fence", "Truncate", "Topic", "PrefixOfSource"} {
		hidesCopier := parse("hides.go", "package main; func (*broker) "+method+"() {}")
		broken["wrong type for method "+method] = append(slices.Clip(program), hidesCopier)
	}
	for reason, program := range broken {
		t.Run(reason, func(t *testing.T) {
			want := "in argument to host.New: *broker does not implement host.Server (" + reason + ")"
			if errs := errorsOf(program); !strings.Contains(errs, want) {
				t.Errorf("the errors lack %q:\n%s", want, errs)
			}
		})
	}
}

// without returns a program that lacks a method.
func without(program []*ast.File, method string) (rest []*ast.File) {
	for _, file := range program {
		changed := *file
		changed.Decls = slices.DeleteFunc(slices.Clone(file.Decls), func(d ast.Decl) bool {
			f, ok := d.(*ast.FuncDecl)
			return ok && f.Recv != nil && f.Name.Name == method
		})
		rest = append(rest, &changed)
	}
	return rest
}

// importerOf returns an importer of the compiled packages that a program imports.
func importerOf(t *testing.T, files *token.FileSet, program []*ast.File) types.Importer {
	args := []string{"list", "-export", "-f", "{{.ImportPath}}={{.Export}}"}
	for _, file := range program {
		for _, spec := range file.Imports {
			path, err := strconv.Unquote(spec.Path.Value)
			if err != nil {
				t.Fatal(err)
			}
			args = append(args, path)
		}
	}

	list := exec.CommandContext(t.Context(), "go", args...)
	list.Stderr = t.Output()
	output, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}

	exports := map[string]string{}
	for line := range strings.Lines(string(output)) {
		path, export, _ := strings.Cut(strings.TrimSpace(line), "=")
		exports[path] = export
	}
	return importer.ForCompiler(files, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
}
