package main

import (
	"cmp"
	"context"
	"go/ast"
	"slices"
	"strconv"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// fullSteps returns the steps that repeat tests of the gate at their full size, for each module that has such tests.
func (g *gate) fullSteps() (list []step) {
	for _, module := range append([]string{""}, g.modules...) {
		name := cmp.Or(module, "root")
		packages, err := findPackages(g.path(module), hasTwoSizes)
		if err != nil {
			return []step{failingStep("full/"+name, err)}
		}
		if len(packages) == 0 {
			continue
		}

		test := func(ctx context.Context) result {
			return resultOf(g.goTest(ctx, command{dir: module, args: append([]string{"-vet=off", "-timeout=" + moduleTimeout.String()}, packages...)}))
		}
		race := g.race(module, func(p *tree.Package) bool { return hasTwoSizes(p) && isConcurrent(p) })
		list = append(list,
			step{"full/" + name, "the packages that import testsize, at full size", test},
			step{"full-race/" + name, "the same with -race -short", race})
	}
	return list
}

// hasTwoSizes reports whether the tests of a package import testsize.
func hasTwoSizes(p *tree.Package) bool {
	isTestsize := func(spec *ast.ImportSpec) bool {
		return spec.Path.Value == strconv.Quote(modulePath("internal/testsize"))
	}
	return slices.ContainsFunc(p.Tests, func(f *tree.File) bool { return slices.ContainsFunc(f.AST.Imports, isTestsize) })
}
