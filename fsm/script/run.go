package script

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/command"
	"github.com/clusterlink-go/clusterlink/link"
)

// settleRounds bounds how long a script waits for a pair to settle.
const settleRounds = 200

// Run resets a pair and runs a script on it, up to the first command that fails. The error
// is an [*Error]; its reason is [ErrCannot] if the pair can't do what the command needs.
// after, which may be nil, is called after every command with its error.
func (s *Script) Run(p Clusters, after func(Command, error)) error {
	if err := p.Reset(); err != nil {
		return fmt.Errorf("script: reset: %w", err)
	}
	for _, c := range s.commands {
		verb, _ := verbs.Find(c.Words) // Parse has found it
		err := verb.Do(p, c.Words[1:])
		if after != nil {
			after(c, err)
		}
		if err != nil {
			return &Error{c, err}
		}
	}
	return nil
}

// verbs are the commands of a script. Their arguments are kinds of words, which Parse
// checks; "linkctl help simulate" describes them.
var verbs = command.Verbs[Clusters]{
	{Usage: "do SIDE EVENT", Do: func(p Clusters, w []string) error { return ask(p.Do, w) }},
	{Usage: "deny SIDE EVENT CODE", Do: func(p Clusters, w []string) error { return ask(p.Do, w) }},
	{Usage: "link SIDE EVENT", Do: func(p Clusters, w []string) error { return ask(p.Link, w) }},
	{Usage: "deny-link SIDE EVENT CODE", Do: func(p Clusters, w []string) error { return ask(p.Link, w) }},
	{Usage: "set SETTING on|off", Do: func(p Clusters, w []string) error { return p.Set(w[0], w[1] == "on") }},
	{Usage: "write SIDE", Do: func(p Clusters, w []string) error { return write(p, w, true) }},
	{Usage: "deny-write SIDE", Do: func(p Clusters, w []string) error { return write(p, w, false) }},
	{Usage: "step", Do: func(p Clusters, _ []string) error { _, err := p.Advance(); return err }},
	{Usage: "settle", Do: func(p Clusters, _ []string) error { return advance(p, "") }},
	{Usage: "pass STATUS:STATUS", Do: func(p Clusters, w []string) error { return advance(p, w[0]) }},
	{Usage: "expect STATUS:STATUS", Do: func(p Clusters, w []string) error { return expect(p, Shown.Topics, w) }},
	{Usage: "expect-link STATE:STATE", Do: func(p Clusters, w []string) error { return expect(p, Shown.Links, w) }},
}

func side(word string) Half {
	if word == "R" {
		return Right
	}
	return Left
}

func expect(p Clusters, show func(Shown) string, w []string) error {
	s, err := p.Show()
	if err == nil && show(s) != w[0] {
		return fmt.Errorf("shows %s", show(s))
	}
	return err
}

func write(p Clusters, w []string, want bool) error {
	taken, err := p.Write(side(w[0]))
	if err == nil && taken != want {
		return fmt.Errorf("the record was accepted: %t", taken)
	}
	return err
}

// ask applies an event, and compares the answer with the code that it must be refused with, if
// there is one.
func ask(apply func(Half, fsm.Event) (link.Code, error), w []string) error {
	code, err := apply(side(w[0]), fsm.Event(w[1]))
	want := link.Code(strings.Join(w[2:], ""))
	switch {
	case err != nil:
		return err
	case code == want, code == AnyCode && want != "":
		return nil
	case code == "":
		return fmt.Errorf("it was accepted")
	}
	return fmt.Errorf("it was refused with %s", code)
}

// advance advances a pair until it shows some statuses, or, without any, until nothing
// changes.
func advance(p Clusters, topics string) error {
	for range settleRounds {
		if s, err := p.Show(); err != nil || s.Topics() == topics {
			return err
		}
		if changed, err := p.Advance(); err != nil || topics == "" && !changed {
			return err
		}
	}
	s, err := p.Show()
	return cmp.Or(err, fmt.Errorf("still %s after %d rounds", s.Topics(), settleRounds))
}
