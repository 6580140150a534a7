package reader

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// operands has the programs that run a command as it is written, with the number of their own words before it.
var operands = map[string]int{
	"docker": 2, "podman": 2, "nerdctl": 2, "docker-compose": 2, "compose": 2, "kubectl": 2, "oc": 2, "ssh": 1, "timeout": 1,
	"sudo": 0, "env": 0, "time": 0, "exec": 0, "nohup": 0, "command": 0, "watch": 0, "winpty": 0, "call": 0, "RUN": 0, "$": 0,
}

// withoutValue matches the usual flags of those programs that are not followed by a value.
var withoutValue = regexp.MustCompile(`^-(?:[itdqEHT]+|-|-rm|-tty|-stdin|-interactive|.*=.*)$`)

// mayAddArguments reports whether the words before a command name a function, or a program other than these.
func (s *script) mayAddArguments(before []*document.Fragment) bool {
	left, isValue, program := 0, false, ""
	for _, w := range before {
		word := w.String()
		n, isKnown := operands[toolOf(w)]
		switch {
		case strings.HasPrefix(word, "-"):
			isValue = !withoutValue.MatchString(word) || program == "ssh" && word == "-i"
			continue
		case word == "xargs", s.isDefined[word] && left == 0 && !isValue:
			return true
		case isKnown && left == 0, word == "compose", word == "container" && left == 2:
			left, program = max(left, n), word
		case isValue, assignment.MatchString(word), slices.Contains(shells, toolOf(w)):
		case left == 0:
			return true
		default:
			left--
		}
		isValue = false
	}
	return false
}

var (
	// replaces matches the words of a program that puts its input in the place of a text, and has that text unless it is {}.
	replaces = regexp.MustCompile(`(?:^|[ /])(?:(?:g?xargs|parallel)(?: -\S+(?: [^-\s]\S*| \s)??)*? (?:-[0oprtx]*(?:[IJ] ?|i)|--replace=?)(\S*)|parallel|find .* -exec(?:dir)?) `)
	// braces matches a word that the shell turns into several, such as orders-{eu,us}.
	braces = regexp.MustCompile(`^[\w.-]*(?:\{[\w.=:/-]*(?:,|\.\.)[\w.,=:/-]*\}[\w.-]*)+$`)
)

// markInput puts a variable without a value in the place of what xargs, parallel, find or a pair of braces fills in.
func (s *script) markInput(cmd *shellCommand) {
	const name = "input_item"
	first := slices.IndexFunc(cmd.words, func(w *document.Fragment) bool {
		return isTool(w) || slices.Contains(shells, toolOf(w)) || creates(w.Text) || w.String() == "link"
	})
	if first < 0 {
		return
	}

	m := replaces.FindStringSubmatch(joinWords(cmd.words[:first]))
	for i := first; i < len(cmd.words); i++ {
		w := cmd.words[i]
		placeholder, reference := w.String(), "${"+name+"[@]}"
		switch {
		case m != nil && slices.Contains([]string{";", "+", ":::", "::::"}, w.String()):
			cmd.words = cmd.words[:i]
			return
		case m != nil:
			placeholder, reference = cmp.Or(m[1], "{}"), "${"+name+"}"
		case i == first || !w.Plain || !braces.Match(w.Text) || w.Text[0] != '-' && bytes.HasPrefix(cmd.words[i-1].Text, []byte("-")):
			continue
		}

		marked, at := &document.Fragment{From: w.From, Plain: w.Plain, SingleQuoted: w.SingleQuoted, Literal: w.Literal}, 0
		for piece := range strings.SplitSeq(w.String(), placeholder) {
			marked.Append(w.Sub(at, at+len(piece)))
			at += len(piece)
			if at < len(w.Text) {
				marked.Write(reference, w.Place(at))
				cmd.dollars = append(cmd.dollars, dollar{reference, w.Place(at), fromShell})
				s.assigned[name]++
			}
			at += len(placeholder)
		}
		cmd.words[i] = marked
	}
}
