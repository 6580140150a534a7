package reader

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// shellCommand is a command of a script without its quotes, or a group of commands.
type shellCommand struct {
	words []*document.Fragment
	// output is the file that the command writes, appends says that it keeps the file's text.
	output  *document.Fragment
	appends bool
	// source is the file that it reads, input its here-document or here-string.
	source, input *document.Fragment
	// inputExpanded is set if the shell replaces the variables in input.
	inputExpanded bool
	// pipedFrom is the command whose output it reads, nil if there is none; feeds says that
	// another command reads its own.
	pipedFrom *shellCommand
	feeds     bool
	// feedsShell is set if a shell runs its output.
	feedsShell bool
	// group has the commands before it that it stands for, because they share its redirections. branches says that not
	// each of them runs once.
	group    []*shellCommand
	branches bool
	// function is the name of the function that the group defines, and loopWords are those of its for loop.
	function  string
	loopWords []*document.Fragment
	// runsLater is true for a command in a function or a loop, which may run after commands that are written below it.
	runsLater bool
	// isLoop is set if the group is a loop.
	isLoop bool
	// accesses says what it does to files, once it has been read.
	accesses []*fileAccess
	// passed has its arguments as paths, if it is an unknown program or a function.
	passed []string
	// selection is nil unless it has been read, and selects a cluster or has requests.
	selection *selectionUse
	// enters has the branches that begin with it, from the outside in. isConditional is set in any but a function's body.
	enters        []*branch
	isConditional bool
	// until is the end of the branch, function, loop or subshell that it is in, after which its assignments may not hold.
	// It is 0 outside these.
	until link.Offset
	// noBreak is the offset of a no-break space that indents one of its lines.
	noBreak link.Offset
	// turns are the offsets at which the branches of the group begin and end, or at which the script ends.
	turns []link.Offset
	// loopVariable is the variable that a loop sets, on the first command in it.
	loopVariable string
	// outer is the command that runs it with its own input, as in sh -c.
	outer *shellCommand
	// cut is the offset of an & that ends the command in the middle of an address.
	cut link.Offset
	// uses is nil except on the last command of an outermost statement.
	uses *variableUses
	// dollars are the texts in it that look like references.
	dollars []dollar
}

// maxCommands is how many commands of a script are read: each takes much more memory than
// its text.
const maxCommands = 100_000

// parseShell returns the commands of a script in the order of the text, and the error that ended
// them. It accepts what people paste; if that fails, it reads the text exactly as bash does.
func parseShell(src *document.Fragment) ([]*shellCommand, *link.Finding) {
	script := withoutPrompts(src)
	masked := maskPlaceholders(script.Text)
	commands, err := readShell(script, masked)
	if err != nil && !bytes.Equal(masked, src.Text) {
		if exact, bad := readShell(src, bytes.Clone(src.Text)); bad == nil {
			return exact, nil
		}
	}
	return commands, err
}

// readShell parses text, which is src with other signs in some places. Where bash can't go on, as in
// Groovy, make or PowerShell, it ends the command, drops the sign and reads that statement again.
func readShell(src *document.Fragment, text []byte) ([]*shellCommand, *link.Finding) {
	r := &shellReader{src: src}
	for read := 0; ; {
		statements, n, err := parseStatements(text[r.base:])
		read += n
		var bad syntax.ParseError
		if err != nil && !errors.As(err, &bad) { // another shell's syntax, which is not asked for
			bad.Pos = syntax.NewPos(0, 1, 1)
		}
		at, start, last := r.at(bad.Pos), r.base, len(statements)-1
		if last >= 0 {
			start = min(r.at(statements[last].End()), at)
		}
		detail := ""
		switch {
		case err == nil:
			if r.statements(statements); len(r.list) <= maxCommands {
				return r.list, nil
			}
			statements, r.list = nil, r.list[:maxCommands]
			at, detail = len(text), fmt.Sprintf("the script has more than %d commands; those from here on are not read", maxCommands)
		case strings.HasPrefix(bad.Text, "nesting"):
			detail = "quotes and brackets are nested too deep to follow"
		case bad.Incomplete && openers.Match(text[at:]) && !bytes.Contains(text[start:at], []byte("<<")): // in a here-document everything may be open
			detail = "the quote or substitution that begins here is not closed"
		case at == len(text) || read > maxRepeats*len(text)+maxReread:
			detail = "no shell reads this"
		}
		if detail != "" {
			r.statements(statements)
			return r.list, &link.Finding{Code: codes.MalformedCommand, Offset: src.Origin(link.OffsetAt(at)), Detail: detail}
		}
		if last >= 0 { // its here-document may follow, so it is read again
			r.statements(statements[:last])
			r.base = r.at(statements[last].Pos())
		}
		if text[at] == '\n' { // the sign is gone already, so the word that began the statement is at fault
			at = min(len(text)-len(bytes.TrimLeft(text[start:], document.Blanks)), len(text)-1)
		}
		text[at] = '\n'
	}
}

// openers matches the beginning of a quote or substitution.
var openers = regexp.MustCompile("^(?:['\"`$]|[<>]\\()")

// How much is read again because of what no shell reads: maxRepeats times the text, and maxReread bytes.
const (
	maxRepeats = 4
	maxReread  = 512 << 10
)

// parseStatements returns the statements before the first error, that error, and how many bytes were read.
func parseStatements(text []byte) (list []*syntax.Stmt, read int, err error) {
	in := bytes.NewReader(text)
	for s, err := range syntax.NewParser().StmtsSeq(in) {
		if err != nil || len(list) > maxCommands {
			return list, len(text) - in.Len(), err
		}
		list = append(list, s)
	}
	return list, len(text), nil
}

// inside returns the commands in a substitution of a shell, nil for any other word.
func inside(t *document.Fragment) *document.Fragment {
	n := len(t.Text)
	switch {
	case (bytes.HasPrefix(t.Text, []byte("$(")) || bytes.HasPrefix(t.Text, []byte("<("))) && t.Text[n-1] == ')':
		return t.Sub(2, n-1)
	case n > 1 && t.Text[0] == '`' && t.Text[n-1] == '`':
		return t.Sub(1, n-1).Unescaped('\\', "$`\\", "$`\\")
	}
	return nil
}
