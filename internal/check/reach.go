package main

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// digest is the same for two tests only if they do the same.
type digest [sha256.Size]byte

// declaration is a function, a method, an import, or a group of types, variables or constants.
type declaration struct {
	text string
	// uses has each identifier in it, also those that only look like the names of other declarations.
	uses []string
}

var (
	// testName matches the functions that go test finds.
	testName = regexp.MustCompile(`^(Test|Example|Fuzz|Benchmark)($|[^a-z])`)
	// buildConstraint matches the line that limits where a file is compiled.
	buildConstraint = regexp.MustCompile(`(?m)^//go:build .*`)
	// tuning matches the functions that change only the speed of tests, or which of their random cases they draw.
	tuning = regexp.MustCompile(`(?m)^func init\(\) { (testgc\.Relax|rapidseed\.Fix|testutil\.(Relax|Setup))\(\) }$`)
	// alwaysUsed are the names of declarations that take effect in every test.
	alwaysUsed = []string{"init", "TestMain", "_", "."}
)

// digestTests returns a digest for each test in the files of a package, by name. If the test may read files, its digest
// also covers testdata.
func digestTests(files map[string][]byte, testdata digest) (map[string]digest, error) {
	texts, err := textsOfTests(files)
	digests := map[string]digest{}
	for test, text := range texts {
		if strings.HasPrefix(test, "Fuzz") || strings.Contains(text, "testdata") {
			text += fmt.Sprint(testdata)
		}
		digests[test] = sha256.Sum256([]byte(text))
	}
	return digests, err
}

// textsOfTests returns the source of each test in the files of a package, with all declarations that it can reach there.
func textsOfTests(files map[string][]byte) (map[string]string, error) {
	declared := map[string][]*declaration{}
	var tests []string
	for name, source := range files {
		source = tuning.ReplaceAll(source, nil)
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, name, source, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}

		constraint := string(buildConstraint.Find(source))
		add := func(node ast.Node, doc *ast.CommentGroup, names ...string) {
			start := node.Pos()
			if doc != nil && strings.Contains(doc.List[len(doc.List)-1].Text, "//go:") {
				start = doc.Pos()
			}
			text := source[fset.Position(start).Offset:fset.Position(node.End()).Offset]
			d := &declaration{text: constraint + string(text), uses: identifiers(node)}
			for _, name := range names {
				declared[name] = append(declared[name], d)
			}
		}
		for _, spec := range file.Imports {
			add(spec, nil, importName(spec))
		}
		for _, decl := range file.Decls {
			switch decl := decl.(type) {
			case *ast.GenDecl:
				add(decl, decl.Doc, declaredNames(decl)...)
			case *ast.FuncDecl:
				if decl.Recv != nil { // an interface can reach each method of a type
					add(decl, decl.Doc, identifiers(decl.Recv.List[0].Type)[0])
					continue
				}
				add(decl, decl.Doc, decl.Name.Name)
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
