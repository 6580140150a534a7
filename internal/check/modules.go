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

// module returns the step for one nested module.
func (g *gate) module(dir string) func(context.Context) result {
	return func(ctx context.Context) result {
		vet := command{dir: dir, args: []string{"go", "vet", "./..."}}
		test := command{dir: dir, env: processEnv(), args: []string{"go", "test", "-timeout=" + moduleTimeout.String(), "./..."}}
		if why := g.noRace(ctx); why != "" {
			r := g.all(ctx, "race NOT RUN: "+why, vet, test)
			if r.status == ok && g.requireRace {
				return g.withoutRace(why)
			}
			return r
		}
		return g.all(ctx, "", vet, test, raceCommand(dir))
	}
}
