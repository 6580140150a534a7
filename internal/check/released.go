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
const lastRelease = "af48c7ce"

const (
	// upgradePatch has the steps of the changelog, as a patch to the examples of the last release.
	upgradePatch = "internal/check/released/upgrade.patch"
	// excusedFile lists the tests of these examples that fail although the patch is applied.
	excusedFile = "internal/check/released/excused.txt"
)

// testedExamples are the examples of the last release whose tests run. The user pages take their Go blocks from them.
var testedExamples = []string{"readme", "server", "controlplane"}

// releasedSteps returns the steps that hold the promise to programs.
func (g *gate) releasedSteps() []step {
	return []step{
		{"released/names", "the changelog has a step for each removed name that a user page of " + lastRelease + " shows", g.checkRemovedNames},
		{"released/programs", "the examples and nested modules of " + lastRelease + " work with today's root module", g.checkReleasedPrograms},
	}
}

// checkReleasedPrograms does what a user of the last release does who upgrades only the root module, and follows the
// changelog.
func (g *gate) checkReleasedPrograms(ctx context.Context) result {
	dir, err := os.MkdirTemp("", "clusterlink-released-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)

	modules, err := g.copyWithReleasedModules(ctx, dir)
	if err != nil {
		return resultOf(err)
	}
	if err := g.applyUpgrade(ctx, dir); err != nil {
		return resultOf(err)
	}

	var errs []error
	for _, module := range modules {
		// As in a user's build, -mod=mod adds what today's root module requires.
		build := command{abs: filepath.Join(dir, module), args: []string{"go", "build", "-mod=mod", "./..."}}
		if _, err := g.stdout(ctx, build); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", module, err))
		}
	}
	if len(errs) == 0 {
		errs = append(errs, g.testReleasedExamples(ctx, filepath.Join(dir, examplesModule)))
	}

	if err := errors.Join(errs...); err != nil {
		return fail("keep what the release shows; or add the step to the changelog and to "+upgradePatch, err.Error())
	}
	return pass(strings.Join(modules, " "))
}

// copyWithReleasedModules writes today's root module to dir, with the examples of the last release and those of its
// nested modules that users can import. It returns the directories of these modules.
func (g *gate) copyWithReleasedModules(ctx context.Context, dir string) (modules []string, err error) {
	released, err := g.filesOf(ctx, lastRelease)
	if err != nil {
		return nil, err
	}
	modules = []string{examplesModule}
	for name := range released {
		if strings.HasSuffix(name, "/go.mod") && !hasElement(name, "internal") && !hasElement(name, "testdata") {
			modules = append(modules, path.Dir(name))
		}
	}
	slices.Sort(modules)

	err = g.eachFile(ctx, func(name string, content []byte) error {
		if isBelow(name, g.modules) || hasElement(name, "testdata") {
			return nil
		}
		return writeFile(dir, name, content)
	})
	if err != nil {
		return nil, err
	}

	// With the sums of today's requirements, the builds need no checksum database.
	var sums []byte
	for _, module := range []string{"", examplesModule} {
		content, err := os.ReadFile(g.path(path.Join(module, "go.sum")))
		if err != nil {
			return nil, err
		}
		sums = append(sums, content...)
	}

	for name, content := range released {
		if !isBelow(name, modules) {
			continue
		}
		if path.Base(name) == "go.sum" {
			content = slices.Concat(content, sums)
		}
		if err := writeFile(dir, name, content); err != nil {
			return nil, err
		}
	}
	return modules, nil
}

// isBelow reports whether a file is in one of the directories, at any depth.
func isBelow(name string, dirs []string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(name, dir+"/") })
}

// applyUpgrade patches the examples in dir. The other modules must build as they are.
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
