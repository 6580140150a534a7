package reader

import (
	"bytes"
	"regexp"
	"slices"

	"mvdan.cc/sh/v3/syntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// The reader evaluates no template. This file only finds the lines that a template or a shell decides, so that their
// definition counts as not wholly read.

const (
	// percentDirective is a pattern for the beginning of a directive of Jinja, Terraform or ERB, or of ytt in a text.
	percentDirective = `(?:\{%|%\{)[-+~]?\s*(?:if|for|include|block|macro|call|extends)\b|<%-?(?:\s|if\b)|\(@-?(?:=|\s*(?:if|for)\s)`
	// braceDirective is the same for Go and Mustache.
	braceDirective = `\{\{-?\s*(?:(?:if|range|with)\s|[#^]\w)`
	// commentDirective is the same for a comment of YAML: an annotation of ytt, or a directive that is hidden from linters.
	commentDirective = `#(?:@(?: |[a-z]+/)|[ \t]*(?:` + percentDirective + `|` + braceDirective + `))`
)

var (
	// scriptDirective matches a directive in a script. Within a line, braces are usually a format for docker or kubectl.
	scriptDirective = regexp.MustCompile(`(?m)` + percentDirective + `|^[ \t]*` + braceDirective)
	// configDirective matches a directive anywhere in a config file.
	configDirective = regexp.MustCompile(percentDirective + `|` + braceDirective)
	// documentDirective matches a directive that a parser of YAML skips.
	documentDirective = regexp.MustCompile(`(?:^|\s)(` + commentDirective + `)`)
	// fileDirective matches a directive that is not indented. It is not part of a value, and may decide other documents too.
	fileDirective = regexp.MustCompile(`(?m)^(?:` + commentDirective + `|` + percentDirective + `|` + braceDirective + `)`)
	// templateComment matches a line that is only a comment of Jinja, and so decides nothing.
	templateComment = regexp.MustCompile(`^\s*\{#[^#]*#\}\s*$`)
	// templateLine matches a line of a config file that begins with a directive, or is only an expression.
	templateLine = regexp.MustCompile(`^\s*(?:\{[%#]|%\{|<%[^=]|\(@|` + braceDirective + `|\{\{-?\s*(?:else\b|end\b|/\*)|` +
		`(?:\{\{[^}]*\}\}|<%=[^%]*%>|\$\{[^}]*\}|\$\{%\{.*|\$[A-Z_]{2}\w*)\s*$)`)
)

// withoutTemplateLines returns a config file in which the lines of a template are comments, so that all offsets stay. It
// also returns the index of a place where the template decides the text, or -1 if the file is no template.
func withoutTemplateLines(text []byte) (configs []byte, index int) {
	if !containsOneOf(text, "%", "$", "{{", "{#", "(@") {
		return text, -1
	}

	index = -1
	if at := configDirective.FindIndex(text); at != nil {
		index = at[0]
	}
	configs = bytes.Clone(text)
	for from, line := range wholeLines(text) {
		if !templateLine.Match(line) {
			continue
		}
		configs[from] = '#'
		if index < 0 && !templateComment.Match(line) {
			index = from
		}
	}
	return configs, index
}

// markTemplate records that a template decides which configs the link gets.
func (i *Item) markTemplate(at link.Offset) {
	if i.unread == document.TemplateInput {
		return
	}
	i.unread = document.TemplateInput
	f := unreadFinding("a template decides which configs are set, so a part of the configuration is unknown", at)
	f.Cure = "To have all of it checked, render the template, and check the result."
	i.addFinding(f)
}

// markTemplate records that a template decides the items and operations from these indexes on. At is the offset of its
// directive, or 0 if there is no template.
func (f *found) markTemplate(at link.Offset, firstItem, firstOperation int) {
	if !at.IsValid() {
		return
	}
	for i := firstItem; i < len(f.items); i++ {
		f.items[i].markTemplate(at)
	}
	f.markChangedBy("a template", firstItem, firstOperation)
}

// directiveOfFile returns the offset of a directive that may decide all documents of a YAML file, 0 if there is none.
func directiveOfFile(data []byte) link.Offset {
	if !containsOneOf(data, "#@", "%", "{{") {
		return 0
	}
	if at := fileDirective.FindIndex(data); at != nil {
		return link.OffsetAt(at[0])
	}
	return 0
}

// directiveOfDocument returns the offset of a directive in a comment of a YAML document, 0 if there is none.
func directiveOfDocument(part document.YAMLPart) link.Offset {
	if !containsOneOf(part.Text, "#@", "%", "{{") {
		return 0
	}
	if at := documentDirective.FindSubmatchIndex(part.Text); at != nil {
		return link.OffsetAt(part.At + at[2])
	}
	return 0
}

// findDirective records the first directive of a script that is a template.
func (s *script) findDirective(src *document.Fragment) {
	if s.directiveAt.IsValid() || !containsOneOf(src.Text, "%", "{{", "(@") {
		return
	}
	if at := scriptDirective.FindIndex(src.Text); at != nil {
		s.directiveAt = src.Place(at[0])
	}
}

// followsDirective reports whether a directive may have changed a command, or the files and variables that it uses.
func (s *script) followsDirective(cmd *shellCommand) bool {
	if !s.directiveAt.IsValid() || cmd == nil {
		return false
	}
	endsAfter := func(t *document.Fragment) bool { return t != nil && t.Place(max(len(t.Text)-1, 0)) >= s.directiveAt }
	return cmd.runsLater || slices.ContainsFunc(cmd.words, endsAfter) || endsAfter(cmd.input) || s.followsDirective(cmd.pipedFrom)
}

// substitution matches the beginning of a substitution at the beginning of a line, or of a command's output as a value.
var substitution = regexp.MustCompile("(?m)^[ \\t]*(\\$[({]|`)|=(\\$\\(\\w*\\s)")

// computedLines returns the lines of a here-document that can't be read as configs, because the shell computes them: those
// with a substitution of several lines, and those that have no = outside their substitution.
func computedLines(text []byte) (lines [][]int) {
	end := 0
	for _, m := range substitution.FindAllSubmatchIndex(text, -1) {
		if m[0] < end {
			continue
		}
		from := max(m[2], m[4])
		length := substitutionLength(text[from:])
		if length == 0 {
			break
		}

		to := from + length
		begin := bytes.LastIndexByte(text[:from], '\n') + 1
		end = upTo(text, to, '\n')
		isConfig := containsOneOf(text[begin:from], "=") || containsOneOf(text[to:end], "=") || isContinued(text[:begin])
		if !isConfig || containsOneOf(text[from:to], "\n") {
			lines = append(lines, []int{begin, end})
		}
	}
	return lines
}

// substitutionLength returns the length of the substitution with which a text begins, 0 if a shell rejects it.
func substitutionLength(text []byte) int {
	for word, err := range syntax.NewParser().WordsSeq(bytes.NewReader(text)) {
		if err == nil {
			return min(int(word.Parts[0].End().Offset()), len(text))
		}
	}
	return 0
}
