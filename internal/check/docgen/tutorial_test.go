package docgen

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// declarations renders types and functions of a file below internal/examples, with their comments, as a Go block.
func declarations(file string, names ...string) func(*testing.T, *tree.Tree) string {
	return func(t *testing.T, tr *tree.Tree) string {
		t.Helper()
		sources := declarationsByName(t, filepath.Join(tr.Root, "internal", "examples", file))

		var parts []string
		for _, name := range names {
			if len(sources[name]) != 1 {
				t.Fatalf("%s has %d declarations of %s, want 1", file, len(sources[name]), name)
			}
			parts = append(parts, sources[name][0])
		}
		return "```go\n" + strings.Join(parts, "\n\n") + "\n```\n"
	}
}

// wholeFile renders a file below internal/examples as a block.
func wholeFile(language, file string) func(*testing.T, *tree.Tree) string {
	return func(t *testing.T, tr *tree.Tree) string {
		t.Helper()
		text, err := os.ReadFile(filepath.Join(tr.Root, "internal", "examples", file))
		if err != nil {
			t.Fatal(err)
		}
		return codeBlock(language, string(text))
	}
}

// declarationsByName returns the text of the declarations of a file. Methods can share a name.
func declarationsByName(t *testing.T, file string) map[string][]string {
	t.Helper()
	src, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	files := token.NewFileSet()
	parsed, err := parser.ParseFile(files, file, src, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}

	sources := map[string][]string{}
	add := func(name string, doc *ast.CommentGroup, decl ast.Decl) {
		from := decl.Pos()
		if doc != nil {
			from = doc.Pos()
		}
		sources[name] = append(sources[name], string(src[files.Position(from).Offset:files.Position(decl.End()).Offset]))
	}
	for _, decl := range parsed.Decls {
		switch d := decl.(type) {
		case *ast.FuncDecl:
			add(d.Name.Name, d.Doc, d)
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch s := spec.(type) {
				case *ast.TypeSpec:
					add(s.Name.Name, d.Doc, d)
				case *ast.ValueSpec:
					add(s.Names[0].Name, d.Doc, d)
				}
			}
		}
	}
	return sources
}
