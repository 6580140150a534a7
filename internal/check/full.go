package main

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// fullSteps returns the steps that repeat tests of the gate at their full size, for each module that has such tests.
func (g *gate) fullSteps() (list []step) {
	for _, module := range append([]string{""}, g.modules...) {
		name := cmp.Or(module, "root")
		packages, tests, err := testsWithTwoSizes(g.path(module))
		if err != nil {
			return []step{failingStep("full/"+name, err)}
		}
		if len(tests) == 0 {
			continue
		}

		run := "-run=" + testPattern(tests...)
		test := func(ctx context.Context) result {
			args := slices.Concat([]string{"-vet=off", "-timeout=" + moduleTimeout.String(), run}, packages)
			return resultOf(g.goTest(ctx, command{dir: module, args: args}))
		}
		race := g.race(module, func(p *tree.Package) bool { return isConcurrent(p) && slices.Contains(packages, "./"+p.Path) }, run)
		list = append(list,
			step{"full/" + name, "the tests that use testsize, at full size", test},
			step{"full-race/" + name, "the same with -race -short", race})
	}
	return list
}

// testsWithTwoSizes returns the tests of a module that can reach package testsize, and their packages.
func testsWithTwoSizes(root string) (packages, tests []string, err error) {
	files, importers := map[string]map[string][]byte{}, map[string]bool{} // by directory
	err = tree.Walk(root, func(name string) error {
		if !strings.HasSuffix(name, "_test.go") {
			return nil
		}
		dir := path.Dir(name)
		if files[dir] == nil {
			files[dir] = map[string][]byte{}
		}
		source, err := os.ReadFile(filepath.Join(root, name))
		files[dir][name] = source
		if bytes.Contains(source, []byte(testsizeImport)) {
			importers[dir] = true
		}
		return err
	})
	if err != nil {
		return nil, nil, err
	}

	for _, dir := range slices.Sorted(maps.Keys(importers)) {
		texts, err := textsOfTests(files[dir])
		if err != nil {
			return nil, nil, err
		}
		for test, text := range texts {
			if strings.Contains(text, testsizeImport) {
				tests = append(tests, test)
			}
		}
		packages = append(packages, "./"+dir)
	}
	slices.Sort(tests)
	return packages, slices.Compact(tests), nil
}

const testsizeImport = `"` + tree.Module + `/internal/testutil/testsize"`
