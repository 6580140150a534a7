package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// declaration is a function, a method, an import, or a group of types, variables or constants.
type declaration struct {
	text string
	// uses has each identifier in it, also those that only look like the names of other declarations.
	uses []string
}

var (
	// testName matches the functions that go test finds.
	testName = regexp.MustCompile(`^(Test|Example|Fuzz|Benchmark)($|[^a-z])`)
	// alwaysUsed are the names of declarations that take effect in every test.
	alwaysUsed = []string{"init", "TestMain", "_", "."}
)

// textsOfTests returns the source of each test in the files of a package, with all declarations that it can reach there.
func textsOfTests(files map[string][]byte) (map[string]string, error) {
	declared := map[string][]*declaration{}
	var tests []string
	for name, source := range files {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, name, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}

		add := func(node ast.Node, names ...string) {
			text := source[fset.Position(node.Pos()).Offset:fset.Position(node.End()).Offset]
			d := &declaration{text: string(text), uses: identifiers(node)}
			for _, name := range names {
				declared[name] = append(declared[name], d)
			}
		}
		for _, spec := range file.Imports {
			add(spec, importName(spec))
		}
		for _, decl := range file.Decls {
			switch decl := decl.(type) {
			case *ast.GenDecl:
				add(decl, declaredNames(decl)...)
			case *ast.FuncDecl:
				if decl.Recv != nil { // an interface can reach each method of a type
					add(decl, identifiers(decl.Recv.List[0].Type)[0])
					continue
				}
				add(decl, decl.Name.Name)
				if testName.MatchString(decl.Name.Name) && decl.Name.Name != "TestMain" {
					tests = append(tests, decl.Name.Name)
				}
			}
		}
	}

	texts := map[string]string{}
	for _, test := range tests {
		texts[test] = reachableText(declared, append([]string{test}, alwaysUsed...))
	}
	return texts, nil
}

// reachableText returns the sorted texts of the declarations with these names, and of all that they use.
func reachableText(declared map[string][]*declaration, names []string) string {
	visited, texts := map[string]bool{}, map[string]bool{}
	for len(names) > 0 {
		name := names[0]
		names = names[1:]
		if visited[name] {
			continue
		}

		visited[name] = true
		for _, d := range declared[name] {
			texts[d.text] = true
			names = append(names, d.uses...)
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(texts)), "\n")
}

func identifiers(node ast.Node) (names []string) {
	for n := range ast.Preorder(node) {
		if id, ok := n.(*ast.Ident); ok {
			names = append(names, id.Name)
		}
	}
	return names
}

// declaredNames returns the names of the types, variables or constants of a declaration.
func declaredNames(decl *ast.GenDecl) (names []string) {
	for _, spec := range decl.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			names = append(names, spec.Name.Name)
		case *ast.ValueSpec:
			for _, id := range spec.Names {
				names = append(names, id.Name)
			}
		}
	}
	return names
}

var majorVersion = regexp.MustCompile(`/v\d+$`)

func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return path.Base(majorVersion.ReplaceAllString(strings.Trim(spec.Path.Value, `"`), ""))
}
