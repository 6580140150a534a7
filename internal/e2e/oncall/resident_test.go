package oncall

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
)

// Starting this program for each command would take half the time of the random tests. So there, one resident process
// runs the commands of a place, and a small shell script calls it through two named pipes.
const residentName = "resident"

// callVariables are the variables that each call passes on.
var callVariables = []string{serverVariable, activeVariable, callsVariable, breakVariable, faultVariable, farVariable, eventVariable, deathVariable}

// callerScript returns the program that stands for each tool. It sends its folder, the variables, its name and its
// arguments, and runs the reply. A command that reads standard input gets a process of its own.
func callerScript() string {
	return `#!/bin/sh
resident=${0%/*}/` + residentName + `
case " $* " in *' topic delete '*) exec "$resident/${0##*/}" "$@" ;; esac
printf '%s\000' "$PWD" "$` + strings.Join(callVariables, `" "$`) + `" "${0##*/}" "$@" > "$resident/call" || exit
. "$resident/reply"
exit 1
`
}

// withResident lets a resident process run the commands, unless the tests use the real confluent command. The place must
// then run only one command at a time.
func (p *place) withResident() *place {
	p.t.Helper()
	if os.Getenv(realVariable) != "" {
		return p
	}

	dir := filepath.Join(p.dir, "bin", residentName)
	self, err := os.Executable()
	err = errors.Join(err, os.Mkdir(dir, 0o700), exec.Command("mkfifo", filepath.Join(dir, "call"), filepath.Join(dir, "reply")).Run())
	for _, tool := range append([]string{"confluent"}, platformTools...) {
		path := filepath.Join(p.dir, "bin", tool)
		err = errors.Join(err, os.Rename(path, filepath.Join(dir, tool)), os.Symlink(caller, path))
	}
	if err != nil {
		p.t.Fatal(err)
	}

	cmd := exec.CommandContext(p.t.Context(), self, dir)
	cmd.Args[0], cmd.Env, cmd.Stderr = residentName, p.vars, os.Stderr
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = cmd.Wait() }) // it was killed
	return p
}

// serveCalls is the resident process. It runs until it is killed.
func serveCalls(dir string) error {
	for {
		call, err := os.ReadFile(filepath.Join(dir, "call"))
		if err != nil {
			return err
		}

		var out strings.Builder
		end := "exit 0\n"
		if err := runCall(strings.Split(strings.TrimSuffix(string(call), "\x00"), "\x00"), &out); err != nil {
			end = printing(fmt.Sprintln("Error:", err)) + " >&2\nexit 1\n"
		}
		if err := os.WriteFile(filepath.Join(dir, "reply"), []byte(printing(out.String())+"\n"+end), 0o600); err != nil {
			return err
		}
	}
}

// runCall runs a command. A panic fails only that command, because its caller would otherwise wait for ever.
func runCall(words []string, out *strings.Builder) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()

	err = os.Chdir(words[0])
	for i, name := range callVariables {
		err = errors.Join(err, os.Setenv(name, words[1+i]))
	}
	if err != nil {
		return err
	}
	command := words[1+len(callVariables):]
	return runTool(command[0], command[1:], out)
}

// printing returns the command of a shell that prints a text.
func printing(text string) string {
	return "printf %s '" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
