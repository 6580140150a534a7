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

// moduleSteps returns the checks of a nested module. They are those of the root module.
func (g *gate) moduleSteps(dir string) []step {
	test := func(ctx context.Context) result {
		return resultOf(g.goTest(ctx, command{dir: dir, args: []string{"-vet=off", "-timeout=" + moduleTimeout.String(), "./..."}}))
	}

	const what = "the same in this nested module"
	list := []step{
		{"vet/" + dir, what, g.vet(dir)},
		{"staticcheck/" + dir, what, g.staticcheck(dir)},
		{"test/" + dir, what, test},
	}
	if dir != benchModule {
		list = append(list, step{"race/" + dir, what, g.race(dir)})
	}
	return list
}
