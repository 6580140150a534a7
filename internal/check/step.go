package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// status is how a step ended.
type status string

const (
	ok     status = "ok"
	failed status = "FAILED"
	notRun status = "NOT RUN"
)

// result is the result of a step. note is a reason or a number for the summary, output the text
// of a failure.
type result struct {
	status status
	note   string
	output string
	// took is how long the step ran. [step.runTimed] sets it.
	took time.Duration
}

// step is one named check.
type step struct {
	name string
	what string
	run  func(ctx context.Context) result
}

// runTimed runs the step and adds its time to the result, unless the step has run in the background and knows its time.
func (s step) runTimed(ctx context.Context) result {
	start := time.Now()
	r := s.run(ctx)
	r.took = cmp.Or(r.took, time.Since(start))
	return r
}

func pass(note string) result         { return result{status: ok, note: note} }
func fail(note, output string) result { return result{status: failed, note: note, output: output} }
func skip(why string) result          { return result{status: notRun, note: why} }

// resultOf returns the result of a step that ended with err.
func resultOf(err error) result {
	if err != nil {
		return fail("", err.Error())
	}
	return pass("")
}

// withoutTool returns the result of a step that can't run, because a program is missing.
func (g *gate) withoutTool(why string) result {
	if g.requireTools {
		return fail("NOT RUN, and it is required: "+why, "")
	}
	return skip(why)
}

// failingStep stands for steps that could not be listed.
func failingStep(name string, err error) step {
	return step{name, err.Error(), func(context.Context) result { return resultOf(err) }}
}

// choose returns the steps that are listed in only, in the order of steps; all if the list is
// empty. The part of a name before its first slash selects all steps that begin with it, and the
// part after it all that end with it.
func choose(steps []step, only []string) ([]step, error) {
	if len(only) == 0 {
		return steps, nil
	}
	var chosen []step
	seen := map[string]bool{}
	for _, s := range steps {
		group, subject, _ := strings.Cut(s.name, "/")
		names := []string{s.name, group, subject}
		if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(only, name) }) {
			chosen = append(chosen, s)
		}
		for _, name := range names {
			seen[name] = true
		}
	}
	for _, name := range only {
		if !seen[name] {
			return nil, fmt.Errorf("-only: unknown step %q", name)
		}
	}
	return chosen, nil
}

// overlap returns the steps of both lists. When the first one begins, those of beside begin to run in the background,
// one after another. The background then helps with the first list, from its end. Each step runs once: in the result,
// a step that has begun in the background only waits for its outcome.
func overlap(steps, beside []step) []step {
	all := slices.Concat(steps, beside)
	for i, s := range all {
		var begun atomic.Bool
		var r result
		ended := make(chan struct{})
		all[i].run = func(ctx context.Context) result {
			if begun.CompareAndSwap(false, true) {
				r = s.runTimed(ctx)
				close(ended)
			}
			<-ended
			return r
		}
	}

	background := slices.Clone(all[len(steps):])
	for i := len(steps) - 1; i > 0; i-- { // the first one has begun
		background = append(background, all[i])
	}

	first := all[0].run
	all[0].run = func(ctx context.Context) result {
		go func() {
			for _, s := range background {
				s.run(ctx) // the step keeps its result
			}
		}()
		return first(ctx)
	}
	return all
}

// runSteps runs all steps, even if one fails, and prints a line for each, the results of
// their tests and a summary. It reports whether all passed.
func runSteps(ctx context.Context, out io.Writer, steps []step, tests *testResults) bool {
	begin := time.Now()
	names := map[status][]string{}
	for i, s := range steps {
		r := fail("interrupted", "")
		if ctx.Err() == nil {
			fmt.Fprintf(out, "[%d/%d] %s ...\n", i+1, len(steps), s.name)
			r = s.runTimed(ctx)
		}
		if out := strings.TrimRight(r.output, "\n"); out != "" {
			r.output = out + "\n"
		}
		fmt.Fprintf(out, "%s%s: %s", r.output, s.name, r.status)
		if r.note != "" {
			fmt.Fprintf(out, ": %s", r.note)
		}
		fmt.Fprintf(out, " (%s)\n", seconds(r.took))
		names[r.status] = append(names[r.status], s.name)
	}

	tests.print(out)
	fmt.Fprintf(out, "gate: %d ok", len(names[ok]))
	for _, word := range []status{failed, notRun} {
		if list := names[word]; len(list) > 0 {
			fmt.Fprintf(out, ", %d %s (%s)", len(list), word, strings.Join(list, ", "))
		}
	}
	fmt.Fprintf(out, " (%s)\n", seconds(time.Since(begin)))
	return len(names[ok])+len(names[notRun]) == len(steps)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1fs", d.Seconds()) }

// command is one call of a tool.
type command struct {
	dir  string   // from the root; empty is the root
	abs  string   // directory outside the checkout, in place of dir
	env  []string // added to the environment of the gate
	args []string
}

// do runs the command and returns its standard output and standard error together, to show them.
// To parse the output, use [gate.stdout], because the go command reports downloads on standard
// error.
func (g *gate) do(ctx context.Context, c command) (string, error) {
	var buf bytes.Buffer
	err := g.start(ctx, c, &buf, &buf)
	return buf.String(), err
}

// stdout runs the command and returns its standard output; the error contains its standard
// error.
func (g *gate) stdout(ctx context.Context, c command) (string, error) {
	var out, errs bytes.Buffer
	if err := g.start(ctx, c, &out, &errs); err != nil {
		return out.String(), fmt.Errorf("%s: %w\n%s", c, err, errs.String())
	}
	return out.String(), nil
}

// start runs the command. If the gate is interrupted, it interrupts the command too, so that this
// can end its own processes.
func (g *gate) start(ctx context.Context, c command, stdout, stderr io.Writer) error {
	cmd := exec.CommandContext(ctx, c.args[0], c.args[1:]...)
	cmd.Dir = cmp.Or(c.abs, g.path(c.dir))
	cmd.Env = slices.Concat(g.env, c.env)
	cmd.Stdout, cmd.Stderr = stdout, stderr
	cmd.Cancel = func() error {
		if err := cmd.Process.Signal(os.Interrupt); err != nil {
			return cmd.Process.Kill()
		}
		return nil
	}
	cmd.WaitDelay = 10 * time.Second
	return cmd.Run()
}

// all runs every command, in order, and shows their output. It fails if one of them does.
func (g *gate) all(ctx context.Context, note string, commands ...command) result {
	var failures []string
	for _, c := range commands {
		if err := g.start(ctx, c, g.out, g.out); err != nil {
			failures = append(failures, fmt.Sprintf("$ %s: %v", c, err))
		}
	}
	if len(failures) > 0 {
		return fail(note, strings.Join(failures, "\n"))
	}
	return pass(note)
}

// String returns the command as a user would type it in the root. For a command in a temporary
// directory, it omits the environment, which is about that directory.
func (c command) String() string {
	if c.abs != "" {
		return strings.Join(c.args, " ")
	}

	words := slices.Concat(c.env, c.args)
	if c.dir != "" {
		words = slices.Concat([]string{"cd", c.dir, "&&"}, words)
	}
	return strings.Join(words, " ")
}
