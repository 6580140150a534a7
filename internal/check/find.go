package main

import (
	"go/ast"
	"path"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// findPackages returns the tested packages of a module that chosen accepts, as arguments for the go command.
func findPackages(root string, chosen func(*tree.Package) bool) ([]string, error) {
	module, err := tree.Load(root)
	if err != nil {
		return nil, err
	}

	var packages []string
	for _, p := range module.Packages {
		if len(p.Tests) > 0 && chosen(p) {
			packages = append(packages, "./"+p.Path)
		}
	}
	return packages, nil
}

// packageTests are chosen tests of one package.
type packageTests struct {
	// dir is the directory of the package, from the root.
	dir   string
	names []string
}

// findTests returns the tests of all modules whose names have a prefix, by package.
func (g *gate) findTests(prefix string) ([]packageTests, error) {
	var list []packageTests
	for _, module := range append([]string{""}, g.modules...) {
		source, err := tree.Load(g.path(module))
		if err != nil {
			return nil, err
		}

		for _, p := range source.Packages {
			found := packageTests{dir: path.Join(module, p.Path)}
			for _, file := range p.Tests {
				for _, decl := range file.AST.Decls {
					if f, ok := decl.(*ast.FuncDecl); ok && f.Recv == nil && strings.HasPrefix(f.Name.Name, prefix) {
						found.names = append(found.names, f.Name.Name)
					}
				}
			}
			if len(found.names) > 0 {
				list = append(list, found)
			}
		}
	}
	return list, nil
}
