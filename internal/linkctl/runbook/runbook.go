// Package runbook runs procedures on simulated clusters. Each line of a runbook is something
// that an operator does with links, topics or records, or a condition that must be true then.
// [Names] lists the runbooks of the package; [Help] describes the commands.
//
// A name such as t-1..20 stands for t-1 to t-20, and t-01..20 for t-01 to t-20. A range has at most 10000 names.
package runbook

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/command"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

//go:embed books/*.txt
var books embed.FS

// Names lists the runbooks that come with the package.
func Names() []string {
	var names []string
	files, _ := books.ReadDir("books") // can't fail: the files are embedded
	for _, f := range files {
		names = append(names, strings.TrimSuffix(f.Name(), ".txt"))
	}
	return names
}

// Text returns a runbook of [Names], and false for any other name.
func Text(name string) (string, bool) {
	text, err := books.ReadFile("books/" + name + ".txt")
	return string(text), err == nil
}

// ErrUnreadable matches the error of a line that is not a command.
var ErrUnreadable = errors.New("runbook: syntax error")

// Error reports that a line can't be parsed or that its command failed.
type Error struct {
	// Line is its line number, from 1.
	Line    int
	Command string
	// Err is the reason; it is not nil.
	Err error
}

// Error is "LINE: COMMAND: reason".
func (e *Error) Error() string { return fmt.Sprintf("%d: %s: %v", e.Line, e.Command, e.Err) }

// Unwrap returns the reason.
func (e *Error) Unwrap() error { return e.Err }

// Is reports whether a text is a runbook: its first command is clusters.
func Is(text string) bool {
	list := command.Read(text)
	return len(list) > 0 && list[0].Words[0] == "clusters"
}

// Run runs a runbook until its end or until a line fails. The error is an [*Error]. The
// trace is never nil; it combines topics with the same actions into one.
func Run(ctx context.Context, text string) (*clustertest.Trace, error) {
	p := player{
		ctx: ctx, World: clustertest.New(), keys: map[string][]string{}, held: map[[2]string]string{},
		deletedLinks: map[string]bool{}, deletedTopics: map[string]bool{},
	}
	p.Record(maxActions)
	err := p.playAll(text)
	t := p.Trace()
	t.Actions = slices.DeleteFunc(t.Actions, func(a clustertest.Action) bool { // commands that only read are not shown
		return a.What == string(link.OpListLinks) || a.What == string(link.OpGetLink)
	})
	return t.Fold(), err
}

// playAll runs the commands of a text until one fails.
func (p *player) playAll(text string) error {
	for _, l := range command.Read(text) {
		words := l.Words
		if err := p.play(words); err != nil {
			if i := slices.Index(words, "request"); i >= 0 && len(words) > i+3 { // the body may contain a secret
				words = append(slices.Clone(words[:i+3]), "…")
			}
			return &Error{l.Number, strings.Join(words, " "), err}
		}
	}
	return nil
}

// maxActions is the limit of recorded actions, far more than a runbook has.
const maxActions = 100_000

func (p *player) play(words []string) error {
	verb, problem := verbs().Find(words)
	if problem != "" {
		return fmt.Errorf("%w: %s", ErrUnreadable, problem)
	}
	if i := slices.Index(strings.Fields(verb.Usage), "CLUSTER"); i >= 0 {
		if p.at = p.Cluster(words[i]); p.at == nil {
			return fmt.Errorf("%w %q", errNoCluster, words[i])
		}
	}
	return verb.Do(p, words[1:])
}

var errNoCluster = errors.New("there is no cluster")
