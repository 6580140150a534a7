package script

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/command"
	"github.com/clusterlink-go/clusterlink/link"
)

// Script is a parsed script. The zero Script has no commands. It is not changed by its
// methods, so it is safe for concurrent use.
type Script struct{ commands []Command }

// Commands lists the commands in order. The result is a fresh slice, whose
// words must not be modified.
func (s *Script) Commands() []Command { return slices.Clone(s.commands) }

// Command is one line of a script.
type Command struct {
	// Line is its line number, from 1.
	Line int
	// Words are the command and its arguments; [Parse] never returns a command without
	// words.
	Words []string
}

// String returns the words with a space between them.
func (c Command) String() string { return strings.Join(c.Words, " ") }

// Error reports that a line of a script can't be parsed or that its command failed.
type Error struct {
	Command Command
	// Err is the reason; it is not nil.
	Err error
}

// Error is "script: line N: COMMAND: reason".
func (e *Error) Error() string {
	return fmt.Sprintf("script: line %d: %s: %v", e.Command.Line, e.Command, e.Err)
}

// Unwrap returns the reason.
func (e *Error) Unwrap() error { return e.Err }

// In returns the text of the error with the name of a file, "FILE:LINE: COMMAND: reason".
func (e *Error) In(file string) string {
	return fmt.Sprintf("%s:%d: %s: %v", file, e.Command.Line, e.Command, e.Err)
}

// Parse reads a script. It returns an [Error] for each line that is not a command or has an
// unknown event, setting, status or code; the script then has the other commands. The text
// may be something other than a script, so the error for a line that is not a command
// repeats only its first word, and not even that if it may be a secret.
func Parse(text string) (*Script, []*Error) {
	s := &Script{}
	var wrong []*Error
	for _, l := range command.Read(text) {
		c := Command{l.Number, l.Words}
		if err := c.check(); err != nil {
			if !slices.ContainsFunc(verbs, func(v command.Verb[Clusters]) bool { return strings.HasPrefix(v.Usage+" ", c.Words[0]+" ") }) {
				c.Words = c.Words[:1]
				if link.Secretive(c.Words[0]) {
					c.Words = []string{"[redacted]"}
				}
			}
			wrong = append(wrong, &Error{c, err})
			continue
		}
		s.commands = append(s.commands, c)
	}
	return s, wrong
}

func (c Command) check() error {
	verb, problem := verbs.Find(c.Words)
	if problem != "" {
		return errors.New(problem)
	}
	usage := strings.Fields(verb.Usage)
	if len(usage) != len(c.Words) {
		return fmt.Errorf("want %s", verb.Usage)
	}
	for i, kind := range usage[1:] {
		if err := checkWord(usage[0], kind, c.Words[i+1]); err != nil {
			return err
		}
	}
	return nil
}

// checkWord returns an error unless a word of a command is of a kind.
func checkWord(name, kind, word string) error {
	switch kind {
	case "SIDE":
		if word != "L" && word != "R" {
			return fmt.Errorf("side %q is neither L nor R", word)
		}
	case "EVENT":
		if strings.HasSuffix(name, "link") {
			return known("event", fsm.Event(word), fsm.Link().Events())
		}
		return known("event", fsm.Event(word), operatorEvents())
	case "CODE":
		if !refuses(link.Code(word)) {
			return fmt.Errorf("no event is refused with the code %q", word)
		}
	case "SETTING":
		var names []string
		for _, s := range Settings() {
			names = append(names, s.Name)
		}
		return known("setting", word, names)
	case "on|off":
		if word != "on" && word != "off" {
			return fmt.Errorf("%q is neither on nor off", word)
		}
	case "STATUS:STATUS":
		return checkBoth("status", word, append(link.MirrorStatuses(), fsm.Absent, fsm.Regular))
	case "STATE:STATE":
		return checkBoth("state", word, append(link.LinkStates(), link.LinkState(fsm.Absent)))
	}
	return nil
}

func checkBoth[T ~string](what, word string, all []T) error {
	left, right, ok := strings.Cut(word, ":")
	if !ok {
		return fmt.Errorf("want a %s on the left and one on the right, with a colon between", what)
	}
	if err := known(what, T(left), all); err != nil {
		return err
	}
	return known(what, T(right), all)
}

func known[T ~string](what string, word T, all []T) error {
	if slices.Contains(all, word) {
		return nil
	}
	names := make([]string, len(all))
	for i, a := range all {
		names[i] = string(a)
	}
	return fmt.Errorf("there is no %s %q: want %s", what, word, strings.Join(names, ", "))
}

// operatorEvents are the events of a topic that operators cause; the others happen by
// themselves.
func operatorEvents() []fsm.Event {
	events := []fsm.Event{fsm.EventCreate, fsm.EventDeleteTopic}
	for _, v := range link.Verbs() {
		events = append(events, fsm.Event(v))
	}
	return events
}

// refuses reports whether the machine of a topic or of a link has a rejection with this
// code.
func refuses(code link.Code) bool {
	with := func(r fsm.Row) bool { return r.Verdict == fsm.Reject && r.Code == code }
	return slices.ContainsFunc(fsm.Mirror().Rows(), with) || slices.ContainsFunc(fsm.Link().Rows(), with)
}
