package main

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// oldPrograms has programs that were right with a release, such as servers with a slow transport.
	oldPrograms = "internal/check/oldprograms"

	// oncallDir has the scenarios in which a shell runs linkctl, its scripts and the commands of the pages in manualDir.
	oncallDir = "internal/e2e/oncall"
	manualDir = "internal/docs"
)

// commitsOfOldPrograms are the released commits that the old programs were written for. A build tag such as at1dc6ab9
// omits the programs of other commits.
var commitsOfOldPrograms = []string{"1dc6ab9", "850c33f", "7d994ebb"}

// oldProgramSteps returns the steps that run the old programs: with today's packages, and with those of their commits,
// which shows that they demand nothing new.
func (g *gate) oldProgramSteps() []step {
	args := []string{"-count=1", "-vet=off", "./" + oldPrograms}
	list := []step{{
		"programs/today", "programs that were right with a release, such as servers with one slow connection",
		func(ctx context.Context) result { return resultOf(g.goTest(ctx, command{args: args})) },
	}}

	then := func(ctx context.Context, commit string) result {
		dir, err := os.MkdirTemp("", "clusterlink-programs-")
		if err != nil {
			return resultOf(err)
		}
		defer os.RemoveAll(dir)

		if err := g.extractWith(ctx, commit, dir, oldPrograms, "internal/testutil/bubble"); err != nil {
			return resultOf(err)
		}
		return resultOf(g.goTest(ctx, command{abs: dir, args: slices.Concat([]string{"-tags=at" + commit}, args)}))
	}
	return append(list, commitSteps("programs", commitsOfOldPrograms, "those that were written for this commit, with its packages", then)...)
}

// runOncall compiles the scenarios in their own commit, because they use internal packages. They run in a copy of the
// checkout, where they build the commands.
func (g *gate) runOncall(ctx context.Context, commit string) result {
	differences, err := readDifferences(g.path(differencesFile), commit)
	if err != nil {
		return resultOf(err)
	}

	dir, err := os.MkdirTemp("", "clusterlink-oncall-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)

	p := oldPackage{pkg: oncallDir, source: filepath.Join(dir, "old"), root: filepath.Join(dir, "today")}
	if err := g.copyWithoutTests(ctx, p.root); err != nil {
		return resultOf(err)
	}
	scenarios := map[string][]byte{}
	err = g.eachFileOf(ctx, commit, func(name string, content []byte) error {
		if path.Dir(name) == oncallDir && strings.HasSuffix(name, "_test.go") {
			scenarios[name] = content
		}
		if path.Dir(name) == manualDir && path.Ext(name) == ".md" {
			return writeFile(p.root, name, content)
		}
		return writeFile(p.source, name, content)
	})
	if err != nil {
		return resultOf(err)
	}

	listed := listedTests(differences, oncallDir)
	old := suite{oncallDir: scenarios}
	p.tests, err = old.tests(oncallDir, listed)
	if err != nil {
		return resultOf(err)
	}
	if len(p.tests) == 0 {
		return fail("it has no scenarios", "")
	}
	if err := g.testOldPackage(ctx, p); err != nil {
		return fail(restoreOrList, err.Error())
	}
	return pass(fmt.Sprintf("%d scenarios, %d permitted differences", len(p.tests)-len(listed), len(listed)))
}
