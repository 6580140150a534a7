// Package command reads texts with one command on each line: the scripts of package
// fsm/script and the runbooks of package internal/linkctl/runbook. A language is a table of [Verb]s.
package command

import (
	"fmt"
	"slices"
	"strings"
)

// Line is a command of a text.
type Line struct {
	// Number is its line number, from 1.
	Number int
	// Words are the name of the command and its arguments; there is at least one.
	Words []string
}

// Read returns the commands of a text. A # begins a comment. It skips a byte order mark.
func Read(text string) []Line {
	var list []Line
	n := 0
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		n++
		line, _, _ = strings.Cut(line, "#")
		if words := strings.Fields(line); len(words) > 0 {
			list = append(list, Line{n, words})
		}
	}
	return list
}

// Verb is a command of a language. P is the type on which commands run.
type Verb[P any] struct {
	// Usage is the name with the required arguments, such as "mirror CLUSTER LINK TOPIC…". More
	// arguments may follow.
	Usage string
	Doc   string
	// Do runs the command with its arguments.
	Do func(p P, args []string) error
}

// Verbs is a language.
type Verbs[P any] []Verb[P]

// Find returns the command for a line. If the line is invalid, found is nil and problem tells why.
func (v Verbs[P]) Find(words []string) (found *Verb[P], problem string) {
	at := slices.IndexFunc(v, func(v Verb[P]) bool {
		name, _, _ := strings.Cut(v.Usage, " ")
		return len(words) > 0 && name == words[0]
	})
	switch {
	case at < 0:
		return nil, "unknown command"
	case len(words) < len(strings.Fields(v[at].Usage)):
		return nil, "want " + v[at].Usage
	}
	return &v[at], ""
}

// Help lists the commands, one on each line.
func (v Verbs[P]) Help() string {
	var b strings.Builder
	for i := range v {
		fmt.Fprintf(&b, "  %-38s %s\n", v[i].Usage, v[i].Doc)
	}
	return b.String()
}
