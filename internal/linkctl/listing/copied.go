package listing

import (
	"encoding/json"
	"errors"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
)

var (
	// colourRest is a colour whose escape character was lost, or written out, on the way through a terminal.
	colourRest = regexp.MustCompile(`(?:\^\[|\\033|\\e|\\x1[bB]|\\u001[bB]|[←␛\x{fffd}])\[[0-9;]*m|\[[0-9][0-9;]*m`)
	// before matches what mail programs and log collectors write before each line: quotation marks,
	// the name of a pod, and a time.
	before = regexp.MustCompile(`^(?:> ?)*(?:\[pod/[^\]]+\] ?)?(?:\[?(?:20\d\d-\d\d-\d\d[T ])?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d)?\]? ?|[A-Z][a-z][a-z] [ \d]\d \d\d:\d\d:\d\d [\w.-]+ [\w./-]+(?:\[\d+\])?: ?)?`)
	// container matches the name that docker compose writes before each line of a container.
	container = regexp.MustCompile(`(?m)^[a-z0-9][\w.-]* +\| `)
	// requestLine is the first of the lines that curl -v marks like a quotation.
	requestLine = regexp.MustCompile(`^> [A-Z]+ \S+ HTTP/`)
)

// asPrinted returns a text as the tools printed it: without what terminals, web pages, mail programs and log collectors add.
func asPrinted(decoded []byte) string {
	text := strings.ReplaceAll(string(plaintext.WithoutColours(decoded)), "\x00", "") // terminals pad with zeros
	hasColours := strings.Contains(text, "[0m") || strings.Contains(text, "[m")
	if hasColours || strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		text = replaceOutsideJSON(text, func(pasted string) string {
			if hasColours {
				pasted = colourRest.ReplaceAllString(pasted, "")
			}
			return withoutTypography(pasted)
		})
	}
	return joinLines(withoutIndent(withoutPrefixes(withoutContainer(text))))
}

// replaceOutsideJSON replaces the parts of a text between its valid JSON values. Such a value begins a line, or follows
// another. What looks pasted inside it is a part of a string.
func replaceOutsideJSON(text string, replace func(string) string) string {
	var b strings.Builder
	done := 0
	for at := 0; at < len(text); {
		at = len(text) - len(strings.TrimLeft(text[at:], " \t\r\n"+plaintext.Mark))
		if beginsJSON(text[at:]) {
			length, isValid := lengthOfJSON(text[at:])
			if isValid {
				b.WriteString(replace(text[done:at]) + text[at:at+length])
				at += length
				done = at
				continue
			}
			at += length
		}
		line, _, _ := strings.Cut(text[at:], "\n")
		at += len(line)
	}
	return b.String() + replace(text[done:])
}

// lengthOfJSON returns the length of the JSON value that a text begins with, or of the part before its first error.
func lengthOfJSON(text string) (length int, isValid bool) {
	d := json.NewDecoder(strings.NewReader(text))
	err := d.Decode(new(json.RawMessage))
	if bad, ok := errors.AsType[*json.SyntaxError](err); ok {
		return max(int(bad.Offset)-1, 0), false
	}
	if err != nil { // it ends too early
		return len(text), false
	}
	return int(d.InputOffset()), true
}

// withoutTypography replaces the spaces and quotes that web pages and word processors put in.
func withoutTypography(text string) string {
	text = strings.NewReplacer("\u00a0", " ", "\u202f", " ", "\u200b", "", "\u2060", "", plaintext.Mark, "").Replace(text)
	if !strings.Contains(text, `"`) {
		text = strings.NewReplacer("“", `"`, "”", `"`, "„", `"`).Replace(text)
	}
	if !strings.Contains(text, "'") {
		text = strings.NewReplacer("‘", "'", "’", "'").Replace(text)
	}
	return text
}

// withoutContainer removes the name that docker compose writes before the lines of one container. The
// first cells of a table are no such name, as the ruler of a table has none.
func withoutContainer(text string) string {
	name := container.FindString(text[:min(len(text), 4<<10)])
	if name == "" {
		return text
	}
	var b strings.Builder
	prints := false
	for line := range strings.Lines(text) {
		rest, marked := strings.CutPrefix(line, name)
		printed := strings.TrimSpace(rest)
		prints = prints || marked && (ruler(printed) || toolLine.MatchString(printed) || printed == "[" || printed == "{" || strings.HasPrefix(printed, "- "))
		b.WriteString(rest)
	}
	if !prints {
		return text
	}
	return b.String()
}

// withoutPrefixes removes quotation marks and times before lines. A single line with them may be a
// message of a log, so it stays unless it is an output.
func withoutPrefixes(text string) string {
	found := false
	for line := range strings.Lines(text) {
		if found = prefixOf(line) > 0; found {
			break
		}
	}
	if !found {
		return text
	}
	var b strings.Builder
	last, request := 0, false
	lines := strings.SplitAfter(text, "\n")
	for i, line := range lines {
		request = strings.HasPrefix(line, ">") && (request || requestLine.MatchString(line))
		n := prefixOf(line)
		if n > 0 && !request && (last > 0 || i+1 < len(lines) && prefixOf(lines[i+1]) > 0 || toolLine.MatchString(line[n:]) || isMessage(strings.TrimSpace(line[n:]))) {
			b.WriteString(line[n:])
		} else {
			b.WriteString(line)
		}
		last = n
	}
	return b.String()
}

// withoutIndent removes the spaces that all lines begin with.
func withoutIndent(text string) string {
	indent := len(text)
	for line := range strings.Lines(text) {
		if rest := strings.TrimLeft(line, " "); strings.TrimSpace(rest) != "" {
			if indent = min(indent, len(line)-len(rest)); indent == 0 {
				return text
			}
		}
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(line[min(indent, len(line)-len(strings.TrimLeft(line, " "))):])
	}
	return b.String()
}

// prefixOf returns the length of what a program wrote before a line.
func prefixOf(line string) int {
	if len(line) < 2 || !(line[0] == '>' || line[0] >= '0' && line[0] <= '9' || line[0] == '[' && line[1] > ' ' || len(line) > 6 && line[0] >= 'A' && line[0] <= 'Z' && line[3] == ' ') {
		return 0
	}
	return len(before.FindString(line))
}
