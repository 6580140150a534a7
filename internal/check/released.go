package main

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// releasedCommits are the commits whose external tests must pass with today's packages.
var releasedCommits = []string{"bb9a6f7", "0f34ed4", "1dc6ab9", "850c33f"}

// differencesFile lists the tests of releasedCommits that fail, and describes its own format.
const differencesFile = "internal/check/released/differences.txt"

// difference is a line of differencesFile.
type difference struct {
	pkg string
	// test is a test, a subtest or a test file.
	test string
}

var differenceLine = regexp.MustCompile(`^(\S+)\s+([^\s@]+)(?:@([\w,]+))?\s+(?:text|addition|corrected): \S`)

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
			return nil, fmt.Errorf("%s:%d: want PACKAGE TEST text|addition|corrected: reason", file, i+1)
		}
		applies, err := namesCommit(m[3], commit)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
		}
		if applies {
			list = append(list, difference{pkg: m[1], test: m[2]})
		}
	}
	return list, nil
}

// namesCommit reports whether a list of released commits, separated by commas, has this one. An
// empty list has all.
func namesCommit(list, commit string) (bool, error) {
	commits := splitCommas(list)
	for _, c := range commits {
		if !slices.Contains(releasedCommits, c) {
			return false, fmt.Errorf("%s is not one of %s", c, strings.Join(releasedCommits, ", "))
		}
	}
	return len(commits) == 0 || slices.Contains(commits, commit), nil
}

// releasedSteps returns a step for each released commit.
func (g *gate) releasedSteps() (list []step) {
	for _, commit := range releasedCommits {
		list = append(list, step{
			"released/" + commit, "the external tests and examples of this commit, with today's packages",
			func(ctx context.Context) result { return g.runReleased(ctx, commit) },
		})
	}
	return list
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
	packages, err := g.extractTests(ctx, commit, dir, differences)
	if err != nil {
		return resultOf(err)
	}
	packages = slices.DeleteFunc(packages, func(pkg string) bool {
		return len(g.files) > 0 && !slices.Contains(g.files, pkg)
	})
	if len(packages) == 0 {
		return skip("it has no external tests of these packages")
	}

	var errs []error
	for _, pkg := range packages {
		if err := g.testReleasedPackage(ctx, dir, pkg, differences); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", pkg, err))
		}
	}
	if len(errs) > 0 {
		return fail("restore the old behaviour, or correct the list in "+differencesFile, errors.Join(errs...).Error())
	}
	return pass(fmt.Sprintf("%d packages, %d permitted differences", len(packages), len(differences)))
}

// seedOfListed makes each listed property fail in every run, also one that finds its difference only with few seeds.
const seedOfListed = "RAPID_SEED=8731293162026234297"

// testReleasedPackage checks that the listed tests of a package fail, and that all others pass.
func (g *gate) testReleasedPackage(ctx context.Context, root, pkg string, differences []difference) error {
	dir := filepath.Join(root, filepath.FromSlash(pkg))
	listed := listedTests(differences, pkg)
	timeout := "timeout=" + moduleTimeout.String()

	errs := []error{g.goTest(ctx, command{abs: dir, args: []string{"-count=1", "-vet=off", "-" + timeout, "-skip=" + testPattern(listed...), "."}})}
	if len(listed) == 0 {
		return errs[0]
	}

	program := filepath.Join(root, "released.test")
	if _, err := g.stdout(ctx, command{abs: dir, args: []string{"go", "test", "-c", "-vet=off", "-o", program, "."}}); err != nil {
		return err
	}
	// Each has a process of its own, since one that panics would hide the others.
	for _, test := range listed {
		output, err := g.do(ctx, command{abs: dir, args: []string{program, "-test." + timeout, "-test.run=" + testPattern(test)}, env: []string{seedOfListed}})
		switch {
		case err == nil:
			errs = append(errs, fmt.Errorf("%s is listed, but it passes or does not exist", test))
		case !strings.Contains(output, "--- FAIL: "):
			errs = append(errs, fmt.Errorf("%s is listed, but it hangs or crashes:\n%s", test, output))
		}
	}
	return errors.Join(append(errs, ctx.Err())...)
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

// copyWithoutTests copies the checkout to dir, without ignored files, tests and testdata. It
// keeps the files by which a package shows more of itself to its external tests.
func (g *gate) copyWithoutTests(ctx context.Context, dir string) error {
	names, err := g.stdout(ctx, command{args: []string{"git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"}})
	if err != nil {
		return err
	}

	for name := range strings.SplitSeq(strings.TrimSuffix(names, "\x00"), "\x00") {
		isTest := strings.HasSuffix(name, "_test.go") && path.Base(name) != "export_test.go"
		if isTest || hasElement(name, "testdata") {
			continue
		}

		content, err := os.ReadFile(g.path(name))
		if errors.Is(err, fs.ErrNotExist) { // deleted, but not yet committed
			continue
		}
		if err != nil {
			return err
		}
		if err := writeFile(dir, name, content); err != nil {
			return err
		}
	}
	return nil
}

// extractTests writes the testdata of a commit and the external tests of its importable packages
// to dir. It returns the directories of these packages.
func (g *gate) extractTests(ctx context.Context, commit, dir string, differences []difference) ([]string, error) {
	packages := map[string]bool{}
	err := g.eachFileOf(ctx, commit, func(name string, content []byte) error {
		pkg, base := path.Dir(name), path.Base(name)
		if !hasElement(name, "testdata") {
			omitted := slices.ContainsFunc(differences, func(d difference) bool { return d.pkg == pkg && d.test == base })
			if omitted || hasElement(pkg, "internal") || !isExternalTest(base, content) {
				return nil
			}
			packages[pkg] = true
		}
		return writeFile(dir, name, content)
	})
	return slices.Sorted(maps.Keys(packages)), err
}

// eachFileOf calls visit for each file of a commit, until it fails.
func (g *gate) eachFileOf(ctx context.Context, commit string, visit func(name string, content []byte) error) error {
	archive, err := g.stdout(ctx, command{args: []string{"git", "archive", "--format=tar", commit}})
	if err != nil {
		return fmt.Errorf("%wA shallow clone needs git fetch --unshallow", err)
	}

	files := tar.NewReader(strings.NewReader(archive))
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if header.Typeflag != tar.TypeReg {
			continue
		}

		content, err := io.ReadAll(files)
		if err != nil {
			return err
		}
		if err := visit(header.Name, content); err != nil {
			return err
		}
	}
}

// isExternalTest reports whether a file belongs to a package whose name ends in _test.
func isExternalTest(name string, content []byte) bool {
	if !strings.HasSuffix(name, "_test.go") {
		return false
	}
	f, err := parser.ParseFile(token.NewFileSet(), name, content, parser.PackageClauseOnly)
	return err != nil || strings.HasSuffix(f.Name.Name, "_test") // the compiler reports the error
}

// hasElement reports whether a path with slashes has a directory or file of this name.
func hasElement(path, name string) bool { return slices.Contains(strings.Split(path, "/"), name) }

// writeFile writes a file below dir, with its directories.
func writeFile(dir, name string, content []byte) error {
	file := filepath.Join(dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, content, 0o644)
}
