package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// shellDir has the parts of the scripts that linkctl plan prints.
	shellDir = "internal/linkctl/doctor/internal/shellparts/shell"
	// awkFunctions, in shellDir, defines the functions that other programs call.
	awkFunctions = "confluent/objects.awk"
)

// shellcheck checks the files one by one, and then together: it reports no errors of syntax in a sourced file.
func (g *gate) shellcheck(ctx context.Context) result {
	if _, err := exec.LookPath("shellcheck"); err != nil {
		return g.withoutTool(err.Error())
	}
	files, err := g.shellFiles(".sh")
	if err != nil {
		return resultOf(err)
	}

	// The files share variables, so only the second run can tell that one is unused or never assigned.
	const sharedVariables = "--exclude=SC2034,SC2154"
	program := []string{"shellcheck", "--norc", "--shell=sh", "--external-sources"}
	return g.all(ctx, fmt.Sprintf("%d files", len(files)),
		command{dir: shellDir, args: slices.Concat(program, []string{sharedVariables}, files)},
		command{dir: shellDir, args: slices.Concat(program, []string{"--check-sourced", "all.sh"})})
}

// awkSyntax lets awk parse each program.
func (g *gate) awkSyntax(ctx context.Context) result {
	if _, err := exec.LookPath("awk"); err != nil {
		return g.withoutTool(err.Error())
	}
	files, err := g.shellFiles(".awk")
	if err != nil {
		return resultOf(err)
	}
	dir, err := os.MkdirTemp("", "clusterlink-awk-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)

	// POSIX has no option that only parses. This program comes first, and ends the run before any other action.
	if err := writeFile(dir, "exit.awk", []byte("BEGIN { exit }\nEND { exit }\n")); err != nil {
		return resultOf(err)
	}

	var commands []command
	for _, file := range files {
		args := []string{"awk", "-f", filepath.Join(dir, "exit.awk"), "-f", awkFunctions}
		if file != awkFunctions {
			args = append(args, "-f", file)
		}
		commands = append(commands, command{dir: shellDir, args: args})
	}
	return g.all(ctx, fmt.Sprintf("%d files", len(files)), commands...)
}

// shellFiles returns the paths below shellDir that have an extension. It fails if there are none.
func (g *gate) shellFiles(extension string) (files []string, err error) {
	err = fs.WalkDir(os.DirFS(g.path(shellDir)), ".", func(name string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(name, extension) {
			files = append(files, name)
		}
		return err
	})
	if err == nil && len(files) == 0 {
		err = fmt.Errorf("%s has no %s file", shellDir, extension)
	}
	return files, err
}
