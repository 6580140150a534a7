package main

import (
	"context"
	"io/fs"
	"path/filepath"
	"time"
)

// moduleTimeout is the time limit for the tests of a module, on a busy machine.
const moduleTimeout = 30 * time.Minute

// nestedModules finds the directories below root that are modules with tests.
func nestedModules(root string) (list []string, err error) {
	err = filepath.WalkDir(root, func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == ".git" || d.Name() == "testdata"):
			return filepath.SkipDir
		case d.Name() != "go.mod":
			return nil
		}
		dir, err := filepath.Rel(root, filepath.Dir(file))
		if dir = filepath.ToSlash(dir); err == nil && dir != "." && dir != toolsDir {
			list = append(list, dir)
		}
		return err
	})
	return list, err
}

// asInRoot describes the steps of a nested module.
const asInRoot = "the same in this nested module"

// moduleChecks returns the steps that read the code of a nested module.
func (g *gate) moduleChecks(dir string) []step {
	return []step{{"vet/" + dir, asInRoot, g.vet(dir)}, {"staticcheck/" + dir, asInRoot, g.staticcheck(dir)}}
}

// testModule returns the step that runs all tests of a nested module.
func (g *gate) testModule(dir string) func(context.Context) result {
	return func(ctx context.Context) result {
		return resultOf(g.goTest(ctx, command{dir: dir, args: []string{"-vet=off", "-timeout=" + moduleTimeout.String(), "./..."}}))
	}
}
