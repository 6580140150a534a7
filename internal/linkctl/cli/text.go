package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	chars "github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// text prints problems for people, in the way compilers do.
type text struct {
	*env
	// codes counts the problems of each code, excerpts the lines that were shown.
	codes    map[link.Code]int
	excerpts int
	// printed has the problems that were shown, because definitions that use the same file
	// have the same problems.
	printed map[string]bool
	// definitions, valid and operations are the numbers of definitions, of valid ones and
	// of operations.
	definitions, valid, operations int
	// mostlyUnknown is the number of definitions of which little was read.
	mostlyUnknown int
	// restIsInvalid is set if something that is no definition fails the check.
	restIsInvalid bool
	counts
}

func newText(e *env) *text {
	return &text{env: e, codes: map[link.Code]int{}, printed: map[string]bool{}}
}

func (t *text) printf(format string, args ...any) { fmt.Fprintf(t.out, format, args...) }

// The colours in use, as SGR parameters.
const (
	bold   = "1"
	red    = "1;31"
	green  = "1;32"
	yellow = "1;33"
	cyan   = "1;36"
)

func (t *text) paint(colour, s string) string {
	if !t.colour {
		return s
	}
	return "\x1b[" + colour + "m" + s + "\x1b[0m"
}

func (t *text) severity(s validate.Severity) string {
	colours := map[validate.Severity]string{validate.SeverityError: red, validate.SeverityWarning: yellow}
	return t.paint(cmp.Or(colours[s], cyan), string(s)+":")
}

// list prints and counts the problems of all definitions.
func (t *text) list(o *options, list []*lint.Definition) {
	for _, d := range list {
		t.add(d)
		if d.Err != nil {
			t.tell("%s: %v", d.Name, d.Err)
			continue
		}
		for i := range d.Problems {
			t.codes[d.Problems[i].Code]++
			t.problem(d, &d.Problems[i])
		}
		if !d.Defines() {
			t.operations += d.CountOperations()
			t.restIsInvalid = t.restIsInvalid || !o.Valid(d)
			continue
		}
		t.definitions++
		if o.Valid(d) {
			t.valid++
		}
		if d.MostlyUnknown() {
			t.mostlyUnknown++
		}
	}
}

func (t *text) problem(d *lint.Definition, p *validate.Problem) {
	line, _ := d.Position(p)
	used := placeOf(d, d.Offset(p))
	place := used
	if at, elsewhere := d.PlaceElsewhere(p); elsewhere {
		place = fmt.Sprintf("%s:%d:%d", clean(at.File), at.Line, at.Column)
	}

	first := fmt.Sprintf("%s %s %s [%s]\n", t.paint(bold, place+":"), t.severity(p.Severity), clean(sentence(p)), p.Code)
	if d.Offset(p).IsValid() && t.printed[first] {
		return
	}
	t.printed[first] = true
	t.printf("%s", first)
	if place != used {
		t.printf("  used at %s\n", used)
	}
	t.excerpt(d, p, line)
	if p.Hint != "" {
		t.printf("  hint: %s\n", clean(p.Hint))
	}
	if _, known := validate.LookupRule(p.Code); known && t.codes[p.Code] == 1 { // print it only for the first problem with the code
		t.printf("  rule: %s\n", rulePage(p.Code))
	}
}

// sentence returns the message. If it doesn't contain the name of the member or config, that
// name comes first.
func sentence(p *validate.Problem) string {
	subject, member := cmp.Or(p.Parameter, p.Key), last(p.Pointer)
	if _, err := strconv.Atoi(member); subject == "" && err != nil && !slices.Contains(lint.Sides[:], p.Pointer) { // an index doesn't help people
		subject = member
	}
	ofCommand := p.Code == codes.Elsewhere || p.Code == codes.StrayArgument || p.Code == codes.UnusedSetting
	switch {
	case ofCommand && lint.OwnPointer(p) == link.ConfigsPointer: // a command has no member "configs"
		return p.Message
	case p.Code == codes.UnknownMember, p.Code == codes.DryRunIgnored && member != "": // the message names members of it
		return member + ": " + p.Message
	case strings.Contains(p.Message, subject), strings.Contains(p.Message, strconv.Quote(subject)):
		return p.Message
	}
	return subject + ": " + p.Message
}

func last(p link.Pointer) (name string) {
	for token := range p.Tokens() {
		name = token
	}
	return name
}

// maxExcerpts is the greatest number of lines that are shown; later problems have only
// their positions.
const maxExcerpts = 10_000

// excerpt prints the line of a problem, without its secrets, and a caret under the position.
func (t *text) excerpt(d *lint.Definition, p *validate.Problem, line int) {
	if t.excerpts++; t.excerpts > maxExcerpts {
		return
	}
	var shown string
	var caret int
	var ok bool
	if err := lint.Protect(placeOf(d, d.Offset(p)), func() { shown, caret, ok = masked(d).line(d.Offset(p).Index()) }); err != nil {
		t.fault = err
	}
	isMostlyHidden := 2*len(hidden)*strings.Count(shown, hidden) > len([]rune(strings.ReplaceAll(shown, " ", "")))
	if ok && !isMostlyHidden {
		t.printf("%5d | %s\n      | %s%s\n", line, shown, strings.Repeat(" ", caret), t.paint(green, "^"))
	}
}

func (t *text) summary(passed int) {
	s := fmt.Sprintf("%s: %d valid, ", plural(t.definitions, "definition"), t.valid)
	if t.restIsInvalid && t.valid > 0 && t.valid == t.definitions {
		s += "but the rest (mirror topics, commands, references) is not: "
	}
	s += t.counts.String()
	if t.operations > 0 {
		s += ", " + plural(t.operations, "operation")
	}
	if t.mostlyUnknown > 0 {
		s += fmt.Sprintf("; %d checked, %d mostly unknown", t.definitions-t.mostlyUnknown, t.mostlyUnknown)
	}
	if passed > 0 {
		s += "; " + plural(passed, "file") + " skipped"
	}
	t.printf("%s\n", s)
	if t.definitions > 1 && len(t.codes) > 1 {
		t.printf("by code: %s\n", t.totals())
	}
}

func (t *text) totals() string {
	codes := slices.SortedFunc(maps.Keys(t.codes), func(a, b link.Code) int {
		return cmp.Or(t.codes[b]-t.codes[a], cmp.Compare(a, b))
	})
	parts := make([]string, len(codes))
	for i, code := range codes {
		parts[i] = fmt.Sprintf("%s %d", code, t.codes[code])
	}
	return strings.Join(parts, ", ")
}

// counts counts problems, hidden problems, and files that can't be read.
type counts struct{ errors, warnings, infos, baselined, suppressed, unread int }

func (t *counts) add(d *lint.Definition) {
	if d.Err != nil && !errors.Is(d.Err, lint.ErrNoLink) {
		t.unread++
	}
	t.baselined += d.Baselined
	t.suppressed += d.Suppressed
	for i := range d.Problems {
		switch d.Problems[i].Severity {
		case validate.SeverityError:
			t.errors++
		case validate.SeverityWarning:
			t.warnings++
		default:
			t.infos++
		}
	}
}

func (t *counts) String() string {
	s := plural(t.errors, "error") + ", " + plural(t.warnings, "warning")
	if t.infos > 0 {
		s += ", " + plural(t.infos, "info")
	}
	if t.baselined > 0 {
		s += fmt.Sprintf(", %d baselined", t.baselined)
	}
	if t.suppressed > 0 {
		s += fmt.Sprintf(", %d suppressed", t.suppressed)
	}
	if t.unread > 0 {
		s += ", " + plural(t.unread, "unreadable file")
	}
	return s
}

func plural(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// clean removes characters that would move a terminal's cursor or end a line.
func clean(s string) string { return chars.Printable(s) }

// cleanLines is clean for a text of several lines.
func cleanLines(text string) string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = clean(lines[i])
	}
	return strings.Join(lines, "\n")
}

// placeOf returns a position in the definition's file as text, usually FILE:LINE:COLUMN.
func placeOf(d *lint.Definition, offset link.Offset) string {
	line, column := d.Item.Position(offset)
	switch {
	case line > 0:
		return fmt.Sprintf("%s:%d:%d", clean(d.Name), line, column)
	case d.Item.Index > 0:
		return fmt.Sprintf("%s#%d", clean(d.Name), d.Item.Index)
	}
	return clean(d.Name)
}
