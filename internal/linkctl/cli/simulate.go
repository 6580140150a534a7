package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/runbook"
	"github.com/clusterlink-go/clusterlink/link"
)

const simulateHelp = `SCRIPT is the name of a runbook, a path or - for standard input. It has one command on each
line; # begins a comment. A runbook is a procedure that runs on simulated clusters with many
topics and their records; it begins with "clusters":

%s
The runbooks are: %s.
--format html draws the events as a single HTML page.

Any other script is about two clusters, L and R, with one bidirectional link and one topic: it
lists events and the states that must follow. At first, L has the source topic, and R has none:

%s
For each command it prints the events, including those that one side sends to the other,
the displayed states, and the duties of both sides. The exit code is 0 if all commands
succeed, 1 if one does not, and 2 for a usage error or a script that can't be read or is
longer than 512 MiB.
`

func simulateText() string {
	return fmt.Sprintf(simulateHelp, runbook.Help(), strings.Join(runbook.Names(), ", "), scriptHelp())
}

func runSimulate(e *env, fs *flag.FlagSet) action {
	format := oneOf(fs, "format", "print as", formatText, formatJSON, formatHTML)
	policy := policyFlags(fs)
	return func(args []string) int {
		if len(args) != 1 {
			return e.misuse("name one script, or - for standard input")
		}
		file := args[0]
		text, ready := runbook.Text(file)
		if !ready {
			data, err := e.readOne(file)
			if near := spelling.Nearest(file, runbook.Names()...); err != nil && near != "" {
				err = fmt.Errorf("%w; did you mean the runbook %s?", err, near)
			}
			if err != nil {
				return e.fail(fmt.Errorf("%s: %w", file, err))
			}
			text = string(data)
		}
		switch book := runbook.Is(text); {
		case book && *format == formatJSON:
			return e.misuse("the output of a runbook is text or html")
		case book && policy() != (fsm.Policy{}):
			return e.misuse("--strict and --mid-reverse can't be used with a runbook")
		case book:
			return e.playRunbook(file, text, *format)
		case *format == formatHTML:
			return e.misuse("--format html works only for runbooks; a runbook begins with the command clusters")
		}
		return e.playScript(file, text, *format, policy())
	}
}

const formatHTML = "html"

func (e *env) playScript(file, text, format string, policy fsm.Policy) int {
	story, wrong := script.Parse(text)
	if len(wrong) > 1 && len(story.Commands()) == 0 {
		return e.fail(fmt.Errorf("%s: not a script: no line is a command", file))
	}
	for _, w := range wrong {
		e.tell("%s", w.In(file))
	}
	switch {
	case len(wrong) > 0:
		return exitUsage
	case len(story.Commands()) == 0:
		return e.fail(fmt.Errorf("%s: the script has no command", file))
	}
	t := simulate(filename(file), story, policy)
	if format == formatJSON {
		e.printJSON(t)
	} else {
		e.print(t.text())
	}
	return invalidIf(!t.Passed)
}

func (e *env) playRunbook(file, text, format string) int {
	trace, err := runbook.Run(context.Background(), text)
	if err != nil {
		e.tell("%s:%v", filename(file), err)
	}
	if errors.Is(err, runbook.ErrUnreadable) {
		return exitUsage
	}
	if format == formatHTML {
		e.print(trace.HTML())
	} else {
		e.print(cleanLines(trace.Text()))
	}
	return invalidIf(err != nil)
}

// jsonSimulation is the result of a script in the JSON output. Scripts rely on its members, so
// they never change.
type jsonSimulation struct {
	File   string    `json:"file"`
	Passed bool      `json:"passed"`
	Steps  []jsonAct `json:"steps"`
}

// jsonAct is one command of a script, its events, and the displayed states after it.
type jsonAct struct {
	Line    int             `json:"line"`
	Command string          `json:"command"`
	Events  []jsonTaken     `json:"events,omitempty"`
	Topics  [2]string       `json:"topics"` // left and right
	Links   [2]string       `json:"links"`
	Duties  [2]jsonAssigned `json:"duties"`
	Error   string          `json:"error,omitempty"`
}

type jsonTaken struct {
	Side    string    `json:"side"`
	Machine string    `json:"machine"`
	Event   fsm.Event `json:"event"`
	Verdict fsm.Kind  `json:"verdict"`
	Code    link.Code `json:"code,omitempty"`
	Message string    `json:"message,omitempty"`
	From    fsm.State `json:"from"`
	To      fsm.State `json:"to"`
}

type jsonAssigned struct {
	Side string         `json:"side"`
	Must []fsm.DutyKind `json:"must"`
}

// simulate runs a script and records the events.
func simulate(file string, story *script.Script, policy fsm.Policy) *jsonSimulation {
	halves := script.NewHalves(policy)
	var events []script.Taken // of the current command
	halves.Note = func(taken script.Taken) { events = append(events, taken) }
	t := &jsonSimulation{File: file, Passed: true, Steps: []jsonAct{}}
	// The error is already in the result of the last command.
	_ = story.Run(halves, func(c script.Command, err error) {
		act := jsonAct{Line: c.Line, Command: c.String()}
		for _, taken := range events {
			if asked(c, &taken) || !nothingNew(&taken) {
				act.Events = append(act.Events, takenOf(&taken))
			}
		}
		events = nil
		shown, _ := halves.Show() // never fails
		act.Topics, act.Links = [2]string(strings.Split(shown.Topics(), ":")), [2]string(strings.Split(shown.Links(), ":"))
		for i, side := range []script.Half{script.Left, script.Right} {
			act.Duties[i] = jsonAssigned{side.String(), []fsm.DutyKind{}}
			for _, d := range halves.Duties(side) {
				act.Duties[i].Must = append(act.Duties[i].Must, d.Kind)
			}
		}
		if err != nil {
			act.Error, t.Passed = err.Error(), false
		}
		t.Steps = append(t.Steps, act)
	})
	return t
}

// asked reports whether an event is the one that the command names, not a consequence of it.
func asked(c script.Command, t *script.Taken) bool {
	return len(c.Words) > 2 && c.Words[1] == t.At.String() && c.Words[2] == string(t.Event)
}

// nothingNew reports whether an event had no effect.
func nothingNew(t *script.Taken) bool {
	return t.Verdict.Verdict == fsm.Noop || t.Link && t.Verdict.Verdict == fsm.Accept && t.From == t.Verdict.To
}

func takenOf(t *script.Taken) jsonTaken {
	machine := fsm.Mirror().Name()
	if t.Link {
		machine = fsm.Link().Name()
	}
	return jsonTaken{
		t.At.String(), machine, t.Event, t.Verdict.Verdict, t.Verdict.Code,
		t.Verdict.Message("topic", "link"), t.From, t.Verdict.To, // a script has only one topic and one link, without names
	}
}

func (t *jsonSimulation) text() string {
	var b strings.Builder
	for _, act := range t.Steps {
		fmt.Fprintf(&b, "%s:%d: %s\n", clean(t.File), act.Line, clean(act.Command))
		for _, e := range act.Events {
			fmt.Fprintf(&b, "    %s %-6s %-24s %s", e.Side, e.Machine, e.Event, e.Verdict)
			switch {
			case e.Code != "":
				fmt.Fprintf(&b, " in %s [%s] %s", e.From, e.Code, clean(e.Message))
			case e.From != e.To:
				fmt.Fprintf(&b, " %s -> %s", e.From, e.To)
			default:
				fmt.Fprintf(&b, " in %s", e.From)
			}
			b.WriteByte('\n')
		}
		fmt.Fprintf(&b, "    shows %s:%s, links %s:%s", act.Topics[0], act.Topics[1], act.Links[0], act.Links[1])
		for _, side := range act.Duties {
			if len(side.Must) > 0 {
				fmt.Fprintf(&b, "; %s must %s", side.Side, join(side.Must))
			}
		}
		b.WriteByte('\n')
		if act.Error != "" {
			fmt.Fprintf(&b, "%s:%d: error: %s: %s\n", clean(t.File), act.Line, clean(act.Command), clean(act.Error))
		}
	}
	if t.Passed {
		fmt.Fprintf(&b, "%s: %s passed\n", clean(t.File), plural(len(t.Steps), "command"))
	}
	return b.String()
}

// scriptHelp lists the commands of a script and its settings, one on each line.
func scriptHelp() string {
	var settings strings.Builder
	for _, s := range script.Settings() {
		first := "off"
		if s.On {
			first = "on"
		}
		fmt.Fprintf(&settings, "      %-14s %-3s at first  %s\n", s.Name, first, s.Doc)
	}
	return `  do R promote                    an operator's event, which must be accepted
  deny R promote already-stopped  one that must be rejected, with that code
  link R pause                    an event of the link half; deny-link likewise
  set net off                     conditions outside of the topic:
` + settings.String() + `  write L                         a record that must be accepted; deny-write: rejected
  step                            both sides do their duties once
  settle                          … until nothing changes
  pass ACTIVE:STOPPED             … until these statuses are displayed
  expect REGULAR:ACTIVE           the displayed statuses, left and right
  expect-link ACTIVE:PAUSED       the displayed link states
`
}
