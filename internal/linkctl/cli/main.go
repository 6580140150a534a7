// Package cli is the command linkctl: its flags, help and output. The other packages of linkctl read the files and find
// the problems.
package cli

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
)

// Exit codes. Scripts rely on them, so they never change.
const (
	exitOK      = 0
	exitInvalid = 1 // at least one definition is invalid
	exitUsage   = 2 // a usage error, or a file that can't be read
)

// invalidIf returns the exit code of a command that could do its work: exitInvalid if it
// found a problem.
func invalidIf(found bool) int {
	if found {
		return exitInvalid
	}
	return exitOK
}

// Main runs the command, and exits.
func Main() {
	args := os.Args[1:]
	if len(args) > 0 && (args[0] == "plan" || args[0] == "doctor") && os.Getenv("GOGC") == "" {
		debug.SetGCPercent(listingGarbage)
	}
	os.Exit(run(args, os.Stdin, os.Stdout, os.Stderr))
}

// listingGarbage is how much garbage the commands for listings keep, in percent of their data. By default, a long listing
// would take twice its memory.
const listingGarbage = 40

// run is the whole command, and returns its exit code. It uses only its arguments and the
// files that they name.
func run(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	e := &env{in: stdin, out: &output{w: stdout}, errs: stderr, colour: isTerminal(stdout)}
	code := exitUsage
	err := lint.Protect("linkctl", func() { code = e.run(args) })
	if err = cmp.Or(err, e.out.err, e.fault); err != nil {
		return e.fail(err)
	}
	return code
}

// run runs the subcommand that the first argument names.
func (e *env) run(args []string) int {
	if len(args) == 0 {
		help(e.errs)
		return exitUsage
	}
	name, rest := args[0], args[1:]
	switch name {
	case "help", "-h", "-help", "--help":
		if len(rest) > 0 {
			return e.run([]string{rest[0], "--help"})
		}
		help(e.out)
		return exitOK
	case "-version", "--version":
		name = "version"
	}
	var names []string
	for _, c := range commands() {
		if c.name != name {
			names = append(names, c.name)
			continue
		}
		code := c.run(e, rest)
		if code == exitUsage && name == "plan" && asksForScript(rest) {
			e.printFailingScript()
		}
		return code
	}
	meant := ""
	if near := spelling.Nearest(name, names...); near != "" {
		meant = "; did you mean " + near + "?"
	}
	e.tell("there is no command %q%s", name, meant)
	fmt.Fprintln(e.errs)
	help(e.errs)
	return exitUsage
}

// env has the streams and settings of a subcommand.
type env struct {
	in     io.Reader
	out    *output
	errs   io.Writer
	colour bool
	// fault is an internal error that prevented only an excerpt.
	fault error
	// command is the running command.
	command *command
}

// output writes until an error occurs, and keeps the error for run to report.
type output struct {
	w   io.Writer
	err error
}

func (o *output) Write(p []byte) (n int, err error) {
	if o.err == nil {
		n, o.err = o.w.Write(p)
	}
	return n, o.err
}

func (e *env) tell(format string, args ...any) {
	fmt.Fprintf(e.errs, "linkctl: %s\n", clean(fmt.Sprintf(format, args...)))
}

// fail reports why a command could not do its work, and returns the exit code for that.
func (e *env) fail(err error) int {
	e.tell("%v", err)
	return exitUsage
}

// print writes a text that ends with one newline.
func (e *env) print(text string) int {
	fmt.Fprintln(e.out, strings.TrimSuffix(text, "\n"))
	return exitOK
}

// printJSON writes a value for programs. It streams the text, of which a [json.Encoder] would hold two whole copies.
func (e *env) printJSON(v any) int {
	_ = jsonv2.MarshalWrite(e.out, v, json.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.WithIndent("  ")) // run reports an error
	fmt.Fprintln(e.out)
	return exitOK
}

// isTerminal reports whether w is a terminal that should get colours.
func isTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok || os.Getenv("NO_COLOR") != "" || os.Getenv("TERM") == "dumb" {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
