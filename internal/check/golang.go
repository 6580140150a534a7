package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// core are the packages that must build everywhere.
var core = []string{"./link", "./validate", "./fsm", "./store", "./store/memstore"}

// platforms are the platforms for which the core is built, in addition to the current one.
var platforms = []platform{
	{"darwin", "arm64"}, {"windows", "amd64"}, {"js", "wasm"},
}

// compileFlags are the same for all builds and in .ci/run, so that the steps share the build cache. With -trimpath,
// copies of the checkout share it too. A package is still compiled again as a dependency of a nested module, and for the
// race detector. The data for debuggers would need a sixth of the compiler's time; stack traces don't use it.
const compileFlags = "-trimpath -gcflags=all=-dwarf=false"

// fewerCollections saves the tools and the tests a fifth of their time. .ci/run sets the same.
var fewerCollections = []string{"GOGC=400", "GOMEMLIMIT=3GiB"}

// toolsDir has the module that pins staticcheck and gofumpt.
const toolsDir = "internal/tools"

func (g *gate) path(rel string) string { return filepath.Join(g.root, filepath.FromSlash(rel)) }

// goEnv asks the go command for settings.
func (g *gate) goEnv(ctx context.Context, names ...string) ([]string, error) {
	out, err := g.stdout(ctx, command{args: append([]string{"go", "env"}, names...)})
	if err != nil {
		return nil, err
	}
	values := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
	if len(values) != len(names) {
		return nil, fmt.Errorf("go env: %d values for %q", len(values), names)
	}
	return values, nil
}

// commandStep returns a step that runs commands.
func (g *gate) commandStep(commands ...command) func(context.Context) result {
	return func(ctx context.Context) result { return g.all(ctx, "", commands...) }
}

func tool(args ...string) []string {
	return append([]string{"go", "tool", "-modfile=" + toolsDir + "/go.mod"}, args...)
}

// format lists the files that gofumpt would change; "." includes the nested modules.
func (g *gate) format(ctx context.Context) result {
	out, err := g.stdout(ctx, command{args: tool("gofumpt", "-l", ".")})
	switch {
	case err != nil:
		return resultOf(err)
	case strings.TrimSpace(out) != "":
		return fail("go "+strings.Join(tool("gofumpt", "-w", ".")[1:], " ")+" mends it", out)
	}
	return pass("")
}

// cross builds the core for other platforms.
func (g *gate) cross(ctx context.Context) result {
	build := []string{"go", "build", "-gcflags=all=-N -l -dwarf=false"} // nothing runs, so nothing is optimized

	var commands []command
	var names []string
	for _, p := range platforms {
		names = append(names, p.os+"/"+p.arch)
		commands = append(commands, command{env: []string{"CGO_ENABLED=0", "GOOS=" + p.os, "GOARCH=" + p.arch}, args: append(slices.Clone(build), core...)})
	}
	return g.all(ctx, strings.Join(names, " "), commands...)
}

// vet returns the step that runs go vet in a module.
func (g *gate) vet(module string) func(context.Context) result {
	return g.commandStep(command{dir: module, args: []string{"go", "vet", "./..."}})
}

// staticcheck returns the step that runs staticcheck in a module.
func (g *gate) staticcheck(module string) func(context.Context) result {
	return func(ctx context.Context) result {
		// With -n, the go command builds the tool and prints its path.
		program, err := g.stdout(ctx, command{args: tool("-n", "staticcheck")})
		if err != nil {
			return resultOf(err)
		}
		return g.all(ctx, "", command{dir: module, args: []string{strings.TrimSpace(program), "./..."}})
	}
}

// tidy checks that go.mod and go.sum of each module match its imports.
func (g *gate) tidy(ctx context.Context) result {
	var commands []command
	for _, dir := range append([]string{"", toolsDir}, g.modules...) {
		commands = append(commands, command{dir: dir, args: []string{"go", "mod", "tidy", "-diff"}})
	}
	return g.all(ctx, "", commands...)
}
