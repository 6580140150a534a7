package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// lastRelease is the commit whose documented programs must keep working, and whose processes must work beside today's.
const lastRelease = "7bb8dc0a"

const (
	// upgradePatch has the steps of the changelog, as a patch to the examples of the last release.
	upgradePatch = "internal/check/released/upgrade.patch"
	// excusedFile lists the tests of these examples that fail although the patch is applied.
	excusedFile = "internal/check/released/excused.txt"
)

// testedExamples are the examples of the last release whose tests run. The user pages take their Go blocks from them.
var testedExamples = []string{"readme", "server", "controlplane", "reconciler"}

// releasedSteps returns the steps that hold the promise to programs.
func (g *gate) releasedSteps() []step {
	return []step{
		{"released/names", "the changelog has a step for each exported name of " + lastRelease + " that is gone", g.checkRemovedNames},
		{"released/programs", "the examples of " + lastRelease + " work with today's modules", g.checkReleasedPrograms},
	}
}

// checkReleasedPrograms does what a user of the last release does who upgrades all modules, and follows the changelog.
func (g *gate) checkReleasedPrograms(ctx context.Context) result {
	dir, err := os.MkdirTemp("", "clusterlink-released-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)

	if err := g.copyWithReleasedExamples(ctx, dir); err != nil {
		return resultOf(err)
	}
	if err := g.applyUpgrade(ctx, dir); err != nil {
		return resultOf(err)
	}

	// As in a user's build, -mod=mod adds what today's modules require.
	examples := filepath.Join(dir, examplesModule)
	_, err = g.stdout(ctx, command{abs: examples, args: []string{"go", "build", "-mod=mod", "./..."}})
	if err == nil {
		err = g.testReleasedExamples(ctx, examples)
	}
	if err != nil {
		return fail("keep what the release shows; or add the step to the changelog and to "+upgradePatch, err.Error())
	}
	return pass("")
}

// copyWithReleasedExamples writes today's modules to dir, but the examples of the last release.
func (g *gate) copyWithReleasedExamples(ctx context.Context, dir string) error {
	err := g.eachFile(ctx, func(name string, content []byte) error {
		if isExample(name) || hasElement(name, "testdata") {
			return nil
		}
		return writeFile(dir, name, content)
	})
	if err != nil {
		return err
	}

	// With the sums of today's requirements, the builds need no checksum database.
	sumFile := path.Join(examplesModule, "go.sum")
	sums, err := os.ReadFile(g.path(sumFile))
	if err != nil {
		return err
	}
	released, err := g.filesOf(ctx, lastRelease)
	if err != nil {
		return err
	}
	released[sumFile] = slices.Concat(released[sumFile], sums)

	for name, content := range released {
		if !isExample(name) {
			continue
		}
		if err := writeFile(dir, name, content); err != nil {
			return err
		}
	}
	return nil
}

func isExample(file string) bool { return strings.HasPrefix(file, examplesModule+"/") }

// applyUpgrade patches the examples in dir.
func (g *gate) applyUpgrade(ctx context.Context, dir string) error {
	_, err := g.stdout(ctx, command{
		abs: dir,
		// Inside another repository, git would skip the patch in silence.
		env:  []string{"GIT_CEILING_DIRECTORIES=" + filepath.Dir(dir)},
		args: []string{"git", "apply", "--allow-empty", "--directory=" + examplesModule, g.path(upgradePatch)},
	})
	return err
}

// testReleasedExamples runs the short tests of [testedExamples]. The excused ones run too, and must fail.
func (g *gate) testReleasedExamples(ctx context.Context, dir string) error {
	list, err := os.ReadFile(g.path(excusedFile))
	if err != nil {
		return err
	}
	excused, err := parseExcused(string(list))
	if err != nil {
		return fmt.Errorf("%s: %w", excusedFile, err)
	}

	var errs []error
	for _, example := range testedExamples {
		test := func(flags ...string) command {
			return command{abs: dir, args: slices.Concat([]string{"go", "test", "-mod=mod", "-vet=off", "-short", "./" + example}, flags)}
		}

		if out, err := g.do(ctx, test("-skip="+testPattern(excused[example]...))); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w\n%s", example, err, out))
		}
		for _, name := range excused[example] {
			if _, err := g.do(ctx, test("-run="+testPattern(name))); err == nil {
				errs = append(errs, fmt.Errorf("%s: %s %s does not fail; remove its line", excusedFile, example, name))
			}
		}
	}
	return errors.Join(errs...)
}

// parseExcused returns the names of the excused tests, by example. A line is "EXAMPLE TEST: REASON".
func parseExcused(list string) (map[string][]string, error) {
	excused := map[string][]string{}
	for line := range strings.Lines(list) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}

		head, reason, _ := strings.Cut(line, ": ")
		words := strings.Fields(head)
		if len(words) != 2 || !slices.Contains(testedExamples, words[0]) || reason == "" {
			return nil, fmt.Errorf("%q: write one of %q, the name of one test, a colon and the reason", line, testedExamples)
		}
		excused[words[0]] = append(excused[words[0]], words[1])
	}
	return excused, nil
}
