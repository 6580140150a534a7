package cli

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
)

type command struct {
	name string
	// args names the arguments after the flags, if there are any; brief is the summary,
	// long the explanation.
	args, brief, long string
	// declare declares the flags and returns the action to run after they were parsed.
	declare func(*env, *flag.FlagSet) action
}

// action runs a command with its arguments, and returns the exit code.
type action func(args []string) int

// commands lists the subcommands in the order of the help.
func commands() []command {
	return []command{
		{"check", "FILE…", "check link definitions", checkHelp, runCheck},
		{"pair", "A [B]", "check whether two definitions are the halves of one link", pairHelp, runPair},
		{"graph", "FILE…", "check the effects of links between clusters on each other", graphHelp, runGraph},
		{"convert", "FILE", "write link definitions in another format", convertHelp, runConvert},
		{"doctor", "FILE…", "examine the links that a tool or the API lists", doctorHelp, runDoctor},
		{"plan", "(--goal GOAL | --to FILE) [--format commands] LISTING… | FROM GOAL", "write a script for an outage or a failback, or list the steps to a goal", planHelp, runPlan},
		{"simulate", "SCRIPT", "run a lifecycle script and print what happens", simulateText(), runSimulate},
		{"states", "link|mirror|task|partition|topic", "print a state machine", statesHelp, runStates},
		{"explain", "[CODE|WORD…]", "explain a rule and how to solve its problem", explainHelp, runExplain},
		{"keys", "[NAME|WORD…]", "explain a config key and its values", keysHelp, runKeys},
		{"schema", "", "print a JSON Schema of the create request, for editors", schemaHelp, runSchema},
		{"demo", "", "show a failover and a failback on simulated clusters", demoHelp, runDemo},
		{"completion", "bash|zsh|fish", "print a script for completion in a shell", completionHelp, runCompletion},
		{"version", "", "print the version", "", runVersion},
	}
}

func help(w io.Writer) {
	fmt.Fprint(w, "usage: linkctl COMMAND [flags] [arguments]\n\n")
	for _, c := range commands() {
		fmt.Fprintf(w, "  %-10s %s\n", c.name, c.brief)
	}
	fmt.Fprint(w, "\nlinkctl COMMAND --help describes a command.\n")
}

// flags declares c's flags; the set prints nothing by itself.
func (c *command) flags(e *env) (*flag.FlagSet, action) {
	fs := flag.NewFlagSet("linkctl "+c.name, flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	return fs, c.declare(e, fs)
}

// run parses flags before, between and after the arguments, and runs the command.
func (c *command) run(e *env, args []string) int {
	e.command = c
	fs, do := c.flags(e)
	var operands []string
	for {
		if err := fs.Parse(args); errors.Is(err, flag.ErrHelp) {
			return e.print(c.usage())
		} else if err != nil {
			return e.misuse("%s%s", dashes.ReplaceAllString(err.Error(), "$1 --"), suggestFlag(fs, err))
		}
		rest := fs.Args()
		if used := len(args) - len(rest); len(rest) == 0 || used > 0 && args[used-1] == "--" {
			operands = append(operands, rest...)
			break
		}
		operands, args = append(operands, rest[0]), rest[1:]
	}
	if c.args == "" && len(operands) > 0 {
		return e.misuse("it takes no arguments")
	}
	return do(operands)
}

// dashes matches a flag with one dash in an error of package flag.
var dashes = regexp.MustCompile(`(for flag|for|not defined:|needs an argument:) -`)

// suggestFlag suggests a flag with a similar name if the error is about an unknown flag.
func suggestFlag(fs *flag.FlagSet, err error) string {
	_, name, unknown := strings.Cut(err.Error(), "flag provided but not defined: -")
	if !unknown {
		return ""
	}
	var names []string
	fs.VisitAll(func(f *flag.Flag) { names = append(names, f.Name) })
	if near := spelling.Nearest(strings.TrimLeft(name, "-"), names...); near != "" {
		return "; did you mean --" + near + "?"
	}
	return ""
}

// misuse reports an error of the command line on stderr.
func (e *env) misuse(format string, args ...any) int {
	fmt.Fprintf(e.errs, "linkctl %s: %s\nusage: %s\n", e.command.name, clean(fmt.Sprintf(format, args...)), e.command.line())
	return exitUsage
}

func (c *command) flagList() (list []*flag.Flag) {
	fs, _ := c.flags(&env{})
	fs.VisitAll(func(f *flag.Flag) { list = append(list, f) })
	return list
}

// line returns the usage in one line.
func (c *command) line() string {
	text := "linkctl " + c.name
	if len(c.flagList()) > 0 {
		text += " [flags]"
	}
	return strings.TrimRight(text+" "+c.args, " ")
}

func (c *command) usage() string {
	var b strings.Builder
	b.WriteString(wrap("usage: " + c.line()))
	for i, f := range c.flagList() {
		if i == 0 {
			b.WriteString("\nflags:\n")
		}
		_, text := flag.UnquoteUsage(f)
		name := flagName(f)
		if len(name) > 20 {
			b.WriteString("  " + name + "\n")
			name = ""
		}
		b.WriteString(wrap(fmt.Sprintf("  %-20s  %s", name, text)))
	}

	b.WriteString("\n" + strings.ToUpper(c.brief[:1]) + c.brief[1:] + ".\n")
	for paragraph := range strings.SplitSeq(strings.TrimSpace(c.long), "\n\n") {
		if !strings.Contains("\n"+paragraph, "\n ") { // no list, table or example
			paragraph = strings.ReplaceAll(paragraph, "\n", " ")
		}
		b.WriteString("\n")
		for line := range strings.Lines(paragraph) {
			b.WriteString(wrap(line))
		}
	}
	return b.String()
}

// lastColumn matches a line of the help up to its last column or its indentation.
var lastColumn = regexp.MustCompile(`^.*  `)

// wrap breaks a line so that it fits 100 columns.
func wrap(text string) (lines string) {
	const columns = 100
	line := lastColumn.FindString(text)
	indent := strings.Repeat(" ", utf8.RuneCountInString(line))
	for word := range strings.FieldsSeq(text[len(line):]) {
		if utf8.RuneCountInString(line+word) > columns {
			lines += strings.TrimRight(line, " ") + "\n"
			line = indent
		}
		line += word + " "
	}
	return lines + strings.TrimRight(line, " ") + "\n"
}

// flagName returns a flag followed by the name of its value, as in --input FORMAT.
func flagName(f *flag.Flag) string {
	value, _ := flag.UnquoteUsage(f)
	dashes := "--"
	if len(f.Name) == 1 {
		dashes = "-"
	}
	return strings.TrimRight(dashes+f.Name+" "+value, " ")
}

// oneOf declares a flag whose value is one of a few words; the first is the default.
func oneOf(fs *flag.FlagSet, name, usage string, words ...string) *string {
	v := new(words[0])
	choice(fs, v, name, usage+" `"+strings.Join(words, "|")+"`; default: "+words[0], words)
	return v
}

// choice declares a flag whose value is one of a few words.
func choice[T ~string](fs *flag.FlagSet, v *T, name, usage string, words []T) {
	fs.Func(name, usage, func(s string) error {
		if *v = T(s); !slices.Contains(words, *v) {
			return fmt.Errorf("want one of %s", join(words))
		}
		return nil
	})
}
