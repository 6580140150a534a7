package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// suite has the sources of the external tests of a commit's importable packages, by package and file name.
type suite map[string]map[string][]byte

// add adds a file if it is such a source. It reports whether the tests need the file, as they also need test data.
func (s suite) add(name string, content []byte) bool {
	if hasElement(name, "testdata") {
		return true
	}

	pkg, base := path.Dir(name), path.Base(name)
	if hasElement(pkg, "internal") || !isExternalTest(base, content) {
		return false
	}
	if s[pkg] == nil {
		s[pkg] = map[string][]byte{}
	}
	s[pkg][base] = content
	return true
}

// isExternalTest reports whether a file belongs to a package whose name ends in _test.
func isExternalTest(name string, content []byte) bool {
	if !strings.HasSuffix(name, "_test.go") {
		return false
	}
	f, err := parser.ParseFile(token.NewFileSet(), name, content, parser.PackageClauseOnly)
	return err != nil || strings.HasSuffix(f.Name.Name, "_test") // the compiler reports the error
}

// withTodaysHelpers returns an old file without the calls of test helpers that are gone. The export_test.go of etcdstore
// had OpenPatient, whose commits waited as they do after Open today.
func withTodaysHelpers(name string, content []byte) []byte {
	if path.Dir(name) != "store/etcdstore" {
		return content
	}
	return bytes.ReplaceAll(content, []byte("etcdstore.OpenPatient("), []byte("etcdstore.Open("))
}

// oldTest is a test that must pass, or a test or subtest that is listed and must fail.
type oldTest struct {
	name   string
	listed bool
	// skipped is the pattern of its listed subtests.
	skipped string
}

// tests returns the tests of a package.
func (s suite) tests(pkg string, listed []string) ([]oldTest, error) {
	texts, err := textsOfTests(s[pkg])
	if err != nil {
		return nil, err
	}

	var tests []oldTest
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		subtests := slices.DeleteFunc(slices.Clone(listed), func(l string) bool { return !strings.HasPrefix(l, name+"/") })
		if !slices.Contains(listed, name) {
			tests = append(tests, oldTest{name: name, skipped: testPattern(subtests...)})
		}
	}
	for _, name := range listed {
		tests = append(tests, oldTest{name: name, listed: true})
	}
	return tests, nil
}

// oldPackage is tests of one package of a released commit.
type oldPackage struct {
	pkg string
	// source is the tree in which they are compiled, and root the one in which they run.
	source, root string
	tests        []oldTest
}

// envOfListed makes each listed property fail in every run, also one that finds its difference only with few seeds.
// Nobody reads its failure, so it is not shrunk.
var envOfListed = []string{"RAPID_SEED=8731293162026234297", "RAPID_SHRINKTIME=0s", "RAPID_NOFAILFILE=true"}

// testOldPackage checks that the listed tests of a package fail, and that all others pass.
func (g *gate) testOldPackage(ctx context.Context, p oldPackage) error {
	dir := filepath.Join(p.root, filepath.FromSlash(p.pkg))
	program := filepath.Join(dir, "released.test")
	build := command{abs: filepath.Join(p.source, filepath.FromSlash(p.pkg)), args: []string{"go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", program, "."}}
	if _, err := g.stdout(ctx, build); err != nil {
		return err
	}
	run := []string{program, "-test.paniconexit0", "-test.timeout=" + moduleTimeout.String()}

	var errs []error
	var names, skipped []string
	for _, test := range p.tests {
		if !test.listed {
			names = append(names, test.name)
			skipped = append(skipped, test.skipped)
			continue
		}

		// Each has a process of its own, since one that panics would hide the others.
		output, err := g.do(ctx, command{abs: dir, args: append(slices.Clip(run), "-test.failfast", "-test.run="+testPattern(test.name)), env: envOfListed})
		switch {
		case err == nil:
			errs = append(errs, fmt.Errorf("%s is listed, but it passes or does not exist", test.name))
		case !strings.Contains(output, "--- FAIL: ") && !panicsInTest(output, test.name):
			errs = append(errs, fmt.Errorf("%s is listed, but it hangs or crashes:\n%s", test.name, output))
		}
	}
	if len(names) == 0 {
		return errors.Join(append(errs, ctx.Err())...)
	}

	skipped = slices.DeleteFunc(skipped, func(pattern string) bool { return pattern == "" })
	args := slices.Concat([]string{"go", "tool", "test2json", "-p", modulePath(p.pkg)}, run,
		[]string{"-test.v=test2json", "-test.run=" + testPattern(names...), "-test.skip=" + strings.Join(skipped, "|")})
	err := g.readTests(ctx, command{abs: dir, args: args}, "")
	fmt.Fprintf(g.out, "ran %d tests of %s\n", len(names), p.pkg)
	return errors.Join(append(errs, err, ctx.Err())...)
}

// panicsInTest reports whether a test has failed by a panic of its own. In virtual time, that prints no verdict.
func panicsInTest(output, name string) bool {
	function, _, _ := strings.Cut(name, "/")
	return strings.Contains(output, "[recovered") && strings.Contains(output, "_test."+function+".")
}
