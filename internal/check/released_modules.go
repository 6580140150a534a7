package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// buildOldModules builds the nested modules of a commit in a copy of the checkout, which has them in place of its own.
// A user who upgrades only the root module builds them like this, and they import some of its internal packages.
func (g *gate) buildOldModules(ctx context.Context, commit string) result {
	dir, err := os.MkdirTemp("", "clusterlink-modules-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)

	modules, err := g.copyWithOldModules(ctx, commit, dir)
	if err != nil {
		return resultOf(err)
	}
	if len(modules) == 0 {
		return fail("it has no nested modules", "")
	}

	var errs []error
	for _, module := range modules {
		// As in a user's build, -mod=mod adds what today's root module requires.
		build := command{abs: filepath.Join(dir, module), args: []string{"go", "build", "-mod=mod", "./..."}}
		if _, err := g.stdout(ctx, build); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", module, err))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return fail("keep the packages and names that released modules import, also under internal", err.Error())
	}
	return pass(strings.Join(modules, " "))
}

// copyWithOldModules copies the checkout to dir, with those nested modules of a commit that users can import. It returns
// their directories.
func (g *gate) copyWithOldModules(ctx context.Context, commit, dir string) (modules []string, err error) {
	names, err := g.stdout(ctx, command{args: []string{"git", "ls-tree", "-r", "-z", "--name-only", commit}})
	if err != nil {
		return nil, err
	}
	for name := range strings.SplitSeq(names, "\x00") {
		if strings.HasSuffix(name, "/go.mod") && !hasElement(name, "internal") && !hasElement(name, "testdata") {
			modules = append(modules, path.Dir(name))
		}
	}
	inModule := func(name string) bool {
		return slices.ContainsFunc(modules, func(module string) bool { return strings.HasPrefix(name, module+"/") })
	}

	err = g.eachFile(ctx, func(name string, content []byte) error {
		if inModule(name) || hasElement(name, "testdata") {
			return nil
		}
		return writeFile(dir, name, content)
	})
	if err != nil {
		return nil, err
	}

	// With the sums of today's requirements, the build needs no checksum database.
	rootSums, err := os.ReadFile(g.path("go.sum"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return modules, g.eachFileOf(ctx, commit, func(name string, content []byte) error {
		if !inModule(name) {
			return nil
		}
		if path.Base(name) == "go.sum" {
			content = append(content, rootSums...)
		}
		return writeFile(dir, name, content)
	})
}
