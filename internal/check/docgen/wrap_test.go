package docgen

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
)

// pageWidth is the greatest length of a line of prose.
const pageWidth = 120

func TestProseIsWrapped(t *testing.T) {
	_, pages := readPages(t)
	for page, text := range pages {
		golden.File(t, page, wrapProse(text))
	}
}

var (
	// notProse matches an empty line, and one of a table, a heading, a comment or indented code.
	notProse = regexp.MustCompile(`^(\s*$|\s*\||#|<|    )`)
	// itemMark matches the beginning of an item of a list.
	itemMark = regexp.MustCompile(`^ *([-*+]|\d+\.) `)
	// unbroken matches a word, with the whole of its code spans and the words after it that can't begin a line.
	unbroken = regexp.MustCompile("(?:`[^`]*`|\\S)+(?: (?:[-*+]|\\d+[.)])(?: |$)\\S*| [#>|<=]\\S*)*")
)

// wrapProse wraps the paragraphs of a Markdown text that have a line longer than pageWidth.
func wrapProse(text string) string {
	var lines, paragraph []string
	inCode := false
	for line := range strings.SplitSeq(text, "\n") {
		isFence := strings.HasPrefix(strings.TrimSpace(line), "```")
		isProse := !inCode && !isFence && !notProse.MatchString(line)
		if !isProse || itemMark.MatchString(line) {
			lines = append(lines, wrapParagraph(paragraph)...)
			paragraph = nil
		}

		if isProse {
			paragraph = append(paragraph, line)
		} else {
			lines = append(lines, line)
		}
		inCode = inCode != isFence
	}
	return strings.Join(append(lines, wrapParagraph(paragraph)...), "\n")
}

func wrapParagraph(lines []string) []string {
	tooLong := func(line string) bool { return utf8.RuneCountInString(line) > pageWidth }
	if !slices.ContainsFunc(lines, tooLong) {
		return lines
	}

	lead := itemMark.FindString(lines[0])
	if lead == "" {
		lead = strings.TrimSuffix(lines[0], strings.TrimLeft(lines[0], " "))
	}
	text := ""
	for _, line := range lines {
		text += strings.TrimSpace(line) + " "
	}

	words := unbroken.FindAllString(strings.TrimPrefix(text, strings.TrimLeft(lead, " ")), -1)
	wrapped := []string{lead + words[0]}
	for _, word := range words[1:] {
		last := &wrapped[len(wrapped)-1]
		if tooLong(*last + " " + word) {
			wrapped = append(wrapped, strings.Repeat(" ", len(lead))+word)
		} else {
			*last += " " + word
		}
	}
	return wrapped
}

func TestWrapProse(t *testing.T) {
	full := strings.Repeat("x", pageWidth-4)
	for name, c := range map[string]struct{ text, want string }{
		"short lines stay":     {"a\nb\n", "a\nb\n"},
		"paragraph":            {full + " one two\nthree\n", full + " one\ntwo three\n"},
		"item":                 {"- a\n- " + full + " one\n", "- a\n- " + full + "\n  one\n"},
		"code span":            {full + " `a b`\n", full + "\n`a b`\n"},
		"no new item":          {full + " one - two\n", full + "\none - two\n"},
		"code and tables stay": {"```\n" + full + " a b c\n```\n| " + full + " a |\n", "```\n" + full + " a b c\n```\n| " + full + " a |\n"},
	} {
		if got := wrapProse(c.text); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
