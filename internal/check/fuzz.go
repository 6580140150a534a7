package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// target is one fuzz function.
type target struct {
	module string // directory from the root; empty is the root
	pkg    string // directory from the module
	name   string
}

// dir returns the directory of the package, relative to the root.
func (t target) dir() string { return path.Join(t.module, t.pkg) }

func (t target) String() string { return t.dir() + " " + t.name }

// grace is extra time for a target, to run its seeds and to shrink a failing input. If a target
// takes longer, it hangs.
const grace = 5 * time.Minute

// fuzz runs all targets one after another, each for an equal share of the time.
func (g *gate) fuzz(ctx context.Context) result {
	targets, err := g.fuzzTargets()
	if err != nil {
		return resultOf(err)
	}
	slices.SortStableFunc(targets, func(a, b target) int { return strings.Compare(a.dir(), b.dir()) })
	each := max(g.fuzzTime/time.Duration(max(len(targets), 1)), time.Second).Truncate(time.Second)
	dir, err := os.MkdirTemp("", "clusterlink-fuzz-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)
	program := filepath.Join(dir, "fuzz.test")
	var findings []string
	for i, t := range targets {
		if i == 0 || t.dir() != targets[i-1].dir() { // go test -fuzz would link it for each target
			build := []string{"go", "test", "-c", g.fuzzCoverage(), "-vet=off", "-o", program, "./" + t.pkg}
			if out, err := g.do(ctx, command{dir: t.module, args: build}); err != nil {
				return fail(t.dir(), out)
			}
		}
		found, err := g.fuzzOne(ctx, t, program, each)
		fmt.Fprintf(g.out, "fuzz: %s: %s\n", t, found)
		if err != nil {
			findings = append(findings, fmt.Sprintf("%s: %s%v", t, found, err))
		}
	}
	note := fmt.Sprintf("%d targets, %s each", len(targets), each)
	if len(findings) > 0 {
		return fail(fmt.Sprintf("%d of %s", len(findings), note), strings.Join(findings, "\n"))
	}
	return pass(note)
}

// fuzzCoverage returns the flag of go test that adds the counters by which the fuzzer is guided. Only the long job
// has them in other modules and the standard library, whose second compilation would outlast the short one.
func (g *gate) fuzzCoverage() string {
	if g.deep == "fuzz" {
		return "-fuzz=."
	}
	return "-gcflags=" + tree.Module + "/...=-dwarf=false -d=libfuzzer"
}

var (
	// noFinding matches what the go command prints if an input took too long, or if the time of
	// the target was over. The input is then in a file, like one that fails always.
	noFinding = regexp.MustCompile("hung or terminated unexpectedly|context deadline exceeded")
	fuzzInput = regexp.MustCompile(`Failing input written to (\S+)`)
	// fuzzProgress matches what it prints for a target that passes.
	fuzzProgress = regexp.MustCompile(`execs: .*new interesting: \d+`)
)

// fuzzOne returns the last progress of a target or, if it fails, its whole output. On a busy
// machine an input can take too long; if it passes when it runs alone, it is not a finding.
func (g *gate) fuzzOne(ctx context.Context, t target, program string, spend time.Duration) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, spend+grace)
	defer cancel()
	cache, err := g.goEnv(ctx, "GOCACHE")
	if err != nil {
		return "", err
	}
	run := func(args ...string) (string, error) {
		return g.do(ctx, command{dir: t.dir(), args: append([]string{program}, args...)})
	}
	out, err := run("-test.run=^$", "-test.fuzz=^"+t.name+"$", "-test.fuzztime="+spend.String(), "-test.fuzzminimizetime=1s",
		"-test.fuzzcachedir="+filepath.Join(cache[0], "fuzz", filepath.FromSlash(modulePath(t.dir()))))
	if err == nil {
		lines := fuzzProgress.FindAllString(out, -1)
		if len(lines) == 0 {
			return "the time was over before all seeds had run", nil
		}
		return lines[len(lines)-1], nil
	}
	if !noFinding.MatchString(out) {
		return out, err
	}
	if _, again := run("-test.count=3", "-test.run=^"+t.name+"$"); again != nil {
		return out, err
	}
	if input := fuzzInput.FindStringSubmatch(out); input != nil {
		return "one input took too long, but passes alone", os.Remove(g.path(path.Join(t.dir(), filepath.ToSlash(input[1]))))
	}
	return "one input took too long, but passes alone", nil
}

// fuzzTargets returns the fuzz targets of the root module and of every nested module.
func (g *gate) fuzzTargets() ([]target, error) {
	list, err := findTargets(g.root, "")
	for _, m := range g.modules {
		more, moreErr := findTargets(g.path(m), m)
		list, err = append(list, more...), errors.Join(err, moreErr)
	}
	return list, err
}

// fuzzFunc matches fuzz targets by the rule of the go command: the character after Fuzz is not
// a lower-case letter.
var fuzzFunc = regexp.MustCompile(`(?m)^func (Fuzz(?:[^a-z(]\w*)?)\(\w+ \*testing\.F\)`)

func findTargets(root, module string) (list []target, err error) {
	err = tree.Walk(root, func(name string) error {
		if !strings.HasSuffix(name, "_test.go") {
			return nil
		}
		src, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
		for _, m := range fuzzFunc.FindAllSubmatch(src, -1) {
			list = append(list, target{module, path.Dir(name), string(m[1])})
		}
		return err
	})
	return list, err
}
