package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// testEvent is a line of go test -json.
type testEvent struct {
	Action  string
	Package string
	Test    string
	Output  string
}

// testID names a test or subtest. An empty name stands for the package.
type testID struct{ pkg, name string }

// skippedTest is a test that was skipped, or of which subtests were.
type skippedTest struct{ mode, pkg, name, reason string }

// testResults counts the tests of all steps.
type testResults struct {
	mu sync.Mutex // for steps that overlap

	passed, failed int
	// skipped counts how often a test or its subtests were skipped.
	skipped map[skippedTest]int
	// verbose also prints the output of tests that pass, as it comes.
	verbose bool
}

// read adds the output of go test -json to the results. It prints what go test prints without
// that flag: a line for each package, and the output of failed tests. The mode tells the run from
// others of the same tests. It returns an error if a package failed, or if there was none.
func (r *testResults) read(in io.Reader, out io.Writer, mode string) error {
	var failedPackages []string
	packages := 0
	running := map[testID][]string{}

	lines := bufio.NewReader(in)
	for {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) && len(line) == 0 {
			break
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}

		var e testEvent
		if json.Unmarshal(line, &e) != nil { // a message of the go command
			fmt.Fprintf(out, "%s", line)
			continue
		}
		id := testID{strings.TrimPrefix(e.Package, tree.Module+"/"), e.Test}

		switch e.Action {
		case "build-output":
			fmt.Fprint(out, e.Output)
		case "output":
			if r.verbose {
				fmt.Fprint(out, e.Output)
			} else if !framing.MatchString(e.Output) {
				running[id] = append(running[id], e.Output)
			}
		case "pass", "fail", "skip":
			if id.name != "" {
				r.add(id, e.Action, running[id], out, mode)
				delete(running, id)
				continue
			}

			packages++
			if e.Action == "fail" {
				failedPackages = append(failedPackages, id.pkg)
				printUnfinished(out, running, id.pkg)
			}
			fmt.Fprint(out, strings.Join(running[id], ""))
		}
	}

	switch {
	case len(failedPackages) > 0:
		return fmt.Errorf("failed: %s", strings.Join(failedPackages, ", "))
	case packages == 0:
		return errors.New("no package was tested")
	}
	return nil
}

// framing matches the lines that go test prints only with -v or -json.
var framing = regexp.MustCompile(`^(=== (RUN|PAUSE|CONT|NAME) |PASS\n|\s*--- (PASS|SKIP): )`)

// logPrefix matches the place that t.Skip prints before its message.
var logPrefix = regexp.MustCompile(`^\S+\.go:\d+: ?`)

// add records the end of a test or subtest.
func (r *testResults) add(id testID, action string, output []string, out io.Writer, mode string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	name, _, isSubtest := strings.Cut(id.name, "/")
	switch action {
	case "pass":
		if !isSubtest {
			r.passed++
		}
	case "fail":
		if !isSubtest {
			r.failed++
		}
		fmt.Fprint(out, strings.Join(output, ""))
	case "skip":
		test := skippedTest{mode: mode, pkg: id.pkg, name: name}
		if isSubtest {
			test.name += "/*"
		}
		if len(output) > 0 {
			test.reason = logPrefix.ReplaceAllString(strings.TrimSpace(output[len(output)-1]), "")
		}
		if r.skipped == nil {
			r.skipped = map[skippedTest]int{}
		}
		r.skipped[test]++
	}
}

// printUnfinished prints the output of the tests that ran when a package crashed or timed out.
func printUnfinished(out io.Writer, running map[testID][]string, pkg string) {
	for id, output := range running {
		if id.pkg == pkg && id.name != "" {
			fmt.Fprintf(out, "--- UNFINISHED: %s\n%s", id.name, strings.Join(output, ""))
		}
	}
}

// print lists the skipped tests, and then the totals. It prints nothing if no test has run.
func (r *testResults) print(out io.Writer) {
	if r.passed+r.failed+len(r.skipped) == 0 {
		return
	}

	lines := map[string]bool{}
	for test, n := range r.skipped {
		line := fmt.Sprintf("skipped%s: %s %s: %s", test.mode, test.pkg, test.name, test.reason)
		if n > 1 {
			line += fmt.Sprintf(" (%d times)", n)
		}
		lines[line] = true
	}
	for _, line := range slices.Sorted(maps.Keys(lines)) {
		fmt.Fprintln(out, line)
	}
	fmt.Fprintf(out, "tests: %d passed, %d failed, %d skipped\n", r.passed, r.failed, len(r.skipped))
}

// goTest runs go test with the arguments of c, and adds its tests to the gate's results.
func (g *gate) goTest(ctx context.Context, c command) error {
	mode := ""
	if slices.Contains(c.args, "-race") {
		mode = " with -race -short"
	}
	c.args = slices.Concat([]string{"go", "test", "-json"}, c.args)
	if err := g.readTests(ctx, c, mode); err != nil {
		return fmt.Errorf("$ %s: %w", c, err)
	}
	return nil
}

// readTests runs a command that prints the events of tests, and adds them to the gate's results.
func (g *gate) readTests(ctx context.Context, c command, mode string) error {
	events, output := io.Pipe()
	go func() { output.CloseWithError(g.start(ctx, c, output, output)) }()
	return g.tests.read(events, g.out, mode)
}

// test is the step for the tests of the root module.
func (g *gate) test(ctx context.Context) result {
	if g.tested {
		return resultOf(g.tests.read(g.stdin, g.out, ""))
	}
	return resultOf(g.goTest(ctx, command{args: []string{"./..."}}))
}
