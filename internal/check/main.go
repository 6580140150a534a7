// Command check is the gate: it runs every check that a change must pass, one after another,
// and lists the failed ones at the end. CI runs the same.
//
//	go run ./internal/check [flags]
//
// Long jobs are separate: -deep=fuzz, soak, mutate and others, each under an hour.
//
// It needs Go and a module proxy. Without a C compiler, the race detector does not run; this is
// an error only if the environment has CI=true.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// options are the flags.
type options struct {
	only      []string
	list      bool
	deep      string
	releaseAs string
	mutants   int
	files     []string
	seed      uint64
}

func parseOptions(args []string, stderr io.Writer) (options, error) {
	var o options
	var only, files string
	fs := flag.NewFlagSet("check", flag.ContinueOnError)
	fs.SetOutput(stderr)
	fs.StringVar(&only, "only", "", "run only these `steps`, separated by commas")
	fs.BoolVar(&o.list, "list", false, "list the steps and stop")
	fs.StringVar(&o.deep, "deep", "", "run this long `job` instead of the gate: "+strings.Join(deepNames(), " or "))
	fs.StringVar(&o.releaseAs, "release", "", "instead of the gate, prepare the release of this `version`: set the requirements of the nested modules, build the binaries, and print the tags to push")
	fs.IntVar(&o.mutants, "mutants", 100, "`number` of edits that -deep=mutate tries in the logic of each package; 0 means all")
	fs.StringVar(&files, "files", "", "-deep=mutate edits only files whose path contains one of these `names`, separated by commas")
	fs.Uint64Var(&o.seed, "seed", 1, "`seed` for the choice of edits, if -deep=mutate does not try all")
	if err := fs.Parse(args); err != nil {
		return o, err
	}
	if fs.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q", fs.Arg(0))
	}
	if o.deep != "" && !slices.Contains(deepNames(), o.deep) {
		return o, fmt.Errorf("-deep: unknown job %q, want %s", o.deep, strings.Join(deepNames(), " or "))
	}
	if o.mutants < 0 {
		return o, errors.New("-mutants must not be negative")
	}
	o.only, o.files = splitCommas(only), splitCommas(files)
	return o, nil
}

// splitCommas splits a text at its commas.
func splitCommas(text string) (list []string) {
	for name := range strings.SplitSeq(text, ",") {
		if name = strings.TrimSpace(name); name != "" {
			list = append(list, name)
		}
	}
	return list
}

// run is the whole command. It returns the exit code: 0 if all steps passed, 1 if one failed, 2
// for a usage error.
func run(args []string, stdout, stderr io.Writer) int {
	opts, err := parseOptions(args, stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(stderr, "check:", err)
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	g, err := newGate(ctx, opts, stdout)
	if err != nil {
		fmt.Fprintln(stderr, "check:", err)
		return 2
	}
	if opts.releaseAs != "" {
		err := g.release(ctx, opts.releaseAs)
		if err == nil {
			_, err = g.archives(ctx, opts.releaseAs, g.path(archiveDir), binaryPlatforms...)
		}
		if err != nil {
			fmt.Fprintln(stderr, "check:", err)
			return 1
		}
		return 0
	}
	steps := g.steps()
	if opts.deep != "" {
		steps = g.deepSteps()
	}
	if opts.list {
		for _, s := range steps {
			fmt.Fprintf(stdout, "%-12s %s\n", s.name, s.what)
		}
		return 0
	}
	steps, err = choose(steps, opts.only)
	if err != nil {
		fmt.Fprintln(stderr, "check:", err)
		return 2
	}
	if !runSteps(ctx, stdout, steps) {
		return 1
	}
	return 0
}

// gate has the data that the steps share.
type gate struct {
	options
	root string
	env  []string // for every command
	out  io.Writer
	// modules are the directories of the nested ones, from the root.
	modules []string
	// requireRace makes it an error if the race detector can't run.
	requireRace bool
	// fuzzTime is for all fuzz targets together.
	fuzzTime time.Duration
}

func newGate(ctx context.Context, opts options, out io.Writer) (*gate, error) {
	root, err := tree.Root()
	if err != nil {
		return nil, err
	}
	g := &gate{
		options: opts, root: root, out: out, env: os.Environ(),
		requireRace: os.Getenv("CI") == "true", fuzzTime: 90 * time.Second,
	}
	flags, err := g.goEnv(ctx, "GOFLAGS")
	if err != nil {
		return nil, err
	}
	// No command may change go.mod, or use a workspace above the checkout.
	g.env = append(g.env, "GOFLAGS="+strings.TrimSpace(flags[0]+" -mod=readonly"), "GOWORK=off")
	g.modules, err = nestedModules(root)
	return g, err
}

// steps returns the steps of the gate, in order.
func (g *gate) steps() []step {
	list := []step{
		{"fmt", "gofumpt finds nothing to change", g.format},
		{"vet", "go vet ./...", g.commandStep(command{args: []string{"go", "vet", "./..."}})},
		{"staticcheck", "staticcheck ./...", g.commandStep(command{args: tool("staticcheck", "./...")})},
		{"build", "go build ./...", g.commandStep(command{args: []string{"go", "build", "./..."}})},
		{"cross", "the core builds for macOS, Windows and WebAssembly", g.cross},
		{"test", "go test ./...", g.commandStep(command{args: []string{"go", "test", "./..."}})},
		{"race", "go test -race ./...", g.race},
	}
	for _, m := range g.modules {
		list = append(list, step{"modules/" + m, "vet, test and race of this nested module", g.module(m)})
	}
	return append(
		list,
		step{"tidy", "go mod tidy -diff, in each module", g.tidy},
		step{"import", "go get of each released module from a repository made of this checkout", g.imports},
		step{"archive", "a release's binaries for this platform, in an empty folder", g.runArchive},
		step{"fuzz", "every fuzz target for a short time", g.fuzz},
		step{"corpus", "linkctl check on the corpus of public definitions", g.long("./link/cmd/linkctl", "-run=^TestCorpus$", "-v")},
		step{"pairs", "linkctl pair on the pairs of that corpus", g.long("./link/cmd/linkctl", "-run=^TestCorpusPairs$", "-v")},
	)
}
