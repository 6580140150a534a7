package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// releasedCommits are the commits that users may have installed, the oldest first.
var releasedCommits = []string{"bb9a6f7", "0f34ed4", "1dc6ab9", "850c33f", "3942545", "8c48ebc", "d56642f", "f3436376", "f3b813fa", "7d994ebb", "43ab78c9", "c2ed140a"}

// suiteCommits are the released commits whose external tests and scenarios must pass with today's code. They are the
// newest release and f3436376, because only that suite tests the function host.Run fully.
var suiteCommits = []string{"f3436376", "c2ed140a"}

// differencesFile lists the tests of suiteCommits that fail, and describes its own format.
const differencesFile = "internal/check/released/differences.txt"

// difference is a line of differencesFile.
type difference struct {
	pkg string
	// test is a test, a subtest or a test file.
	test string
	// isRacy is set if the test meets a corrected result only in some runs, so that it proves nothing.
	isRacy bool
}

var differenceLine = regexp.MustCompile(`^(\S+)\s+([^\s@]+)(?:@([\w,]+))?\s+(text|addition|corrected|racy|traded): \S`)

// readDifferences returns the differences that are permitted for a commit.
func readDifferences(file, commit string) ([]difference, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}

	var list []difference
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}

		m := differenceLine.FindStringSubmatch(line)
		if m == nil {
			return nil, fmt.Errorf("%s:%d: want PACKAGE TEST text|addition|corrected|racy|traded: reason", file, i+1)
		}
		applies, err := namesCommit(m[3], commit, suiteCommits)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
		}
		if applies {
			list = append(list, difference{pkg: m[1], test: m[2], isRacy: m[4] == "racy"})
		}
	}
	return list, nil
}

// namesCommit reports whether a list of commits, separated by commas, has this one. An empty list has all. It is an
// error if the list has a commit that is not known.
func namesCommit(list, commit string, known []string) (bool, error) {
	commits := text.List(list)
	for _, c := range commits {
		if !slices.Contains(known, c) {
			return false, fmt.Errorf("%s is not one of %s", c, strings.Join(known, ", "))
		}
	}
	return len(commits) == 0 || slices.Contains(commits, commit), nil
}

// commitSteps returns a step of a group for each commit.
func commitSteps(group string, commits []string, what string, run func(ctx context.Context, commit string) result) (list []step) {
	for _, commit := range commits {
		list = append(list, step{group + "/" + commit, what, func(ctx context.Context) result { return run(ctx, commit) }})
	}
	return list
}

// releasedSteps returns the steps that run code of released commits.
func (g *gate) releasedSteps() []step {
	tests := commitSteps("released", suiteCommits, "the external tests and examples of this commit, with today's packages", g.runReleased)
	if len(g.files) > 0 {
		return tests
	}

	modules := commitSteps("modules", releasedCommits, "the nested modules of this commit build with today's root module", g.buildOldModules)
	oncall := commitSteps("oncall", suiteCommits, "the scenarios and the manual of this commit, with today's linkctl and linksim", g.runOncall)
	return slices.Concat(modules, g.oldProgramSteps(), oncall, tests)
}

// runReleased runs the external tests of a commit in a copy of the checkout, which has them and
// their testdata in place of its own.
func (g *gate) runReleased(ctx context.Context, commit string) result {
	differences, err := readDifferences(g.path(differencesFile), commit)
	if err != nil {
		return resultOf(err)
	}

	dir, err := os.MkdirTemp("", "clusterlink-released-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)

	if err := g.copyWithoutTests(ctx, dir); err != nil {
		return resultOf(err)
	}
	old := suite{}
	err = g.eachFileOf(ctx, commit, func(name string, content []byte) error {
		if slices.Contains(differences, difference{pkg: path.Dir(name), test: path.Base(name)}) || !old.add(name, content) {
			return nil
		}
		return writeFile(dir, name, withTodaysHelpers(name, content))
	})
	if err != nil {
		return resultOf(err)
	}

	packages := slices.DeleteFunc(slices.Sorted(maps.Keys(old)), func(pkg string) bool {
		return len(g.files) > 0 && !slices.Contains(g.files, pkg)
	})
	if len(packages) == 0 {
		return skip("it has no external tests of these packages")
	}

	err = g.inParallel(packages, func(g *gate, pkg string) error {
		tests, err := old.tests(pkg, listedTests(differences, pkg))
		if err != nil {
			return err
		}
		tests = slices.DeleteFunc(tests, func(t oldTest) bool {
			return slices.Contains(differences, difference{pkg: pkg, test: t.name, isRacy: true})
		})
		if len(tests) == 0 {
			return nil
		}
		return g.testOldPackage(ctx, oldPackage{pkg: pkg, source: dir, root: dir, tests: tests})
	})
	if err != nil {
		return fail(restoreOrList, err.Error())
	}
	return pass(fmt.Sprintf("%d packages, %d permitted differences", len(packages), len(differences)))
}

const restoreOrList = "restore the old behaviour, or correct the list in " + differencesFile

// inParallel tests as many packages at once as there are cores, since many tests only wait or use one. Each gets a gate
// with its own output and results, which join those of g when it ends.
func (g *gate) inParallel(packages []string, test func(g *gate, pkg string) error) error {
	var mu sync.Mutex
	var running sync.WaitGroup
	places := make(chan struct{}, runtime.GOMAXPROCS(0))
	errs := make([]error, len(packages))
	for i, pkg := range packages {
		places <- struct{}{}
		running.Go(func() {
			defer func() { <-places }()
			var out strings.Builder
			own := *g
			own.out, own.tests = &out, &testResults{}
			if err := test(&own, pkg); err != nil {
				errs[i] = fmt.Errorf("%s: %w", pkg, err)
			}

			mu.Lock()
			defer mu.Unlock()
			fmt.Fprint(g.out, out.String())
			g.tests.merge(own.tests)
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

// listedTests returns the tests and subtests of a package that must fail.
func listedTests(differences []difference, pkg string) []string {
	var tests []string
	for _, d := range differences {
		if d.pkg == pkg && !strings.HasSuffix(d.test, "_test.go") {
			tests = append(tests, d.test)
		}
	}
	return tests
}

// testPattern returns the value of go test -run or -skip for these tests.
func testPattern(tests ...string) string {
	var patterns []string
	for _, test := range tests {
		patterns = append(patterns, "^"+strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^")+"$")
	}
	return strings.Join(patterns, "|")
}
