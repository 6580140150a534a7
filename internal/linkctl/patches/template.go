package patches

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// expressionSigns are the characters with which an expression of a template can begin.
const expressionSigns = "${<%[@#"

// notParsed follows, in a message, the path of a file whose patches are unknown.
const notParsed = " (which can't be parsed)"

// source is a YAML document that may be a template.
type source struct {
	file string
	// text has the lines of all branches, and $ in place of each expression and of lines that the template inserts.
	text []byte
	// doc is nil if the text is empty or not parsed.
	doc *document.Node
	// isParsed is false if the text is malformed or too long, if its branches repeat a key, or if it inserts top-level fields.
	isParsed bool
}

var (
	// controlLine matches a line with one directive or comment of Go or Jinja that inserts nothing.
	controlLine = regexp.MustCompile(`(?m)^[ \t]*#?(?:` +
		`\{\{-?[ \t]*(?:(?:if|else|end|range|with|define)\b|/\*|\$\w+[ \t]*:?=)[^{}\n]*\}\}|` +
		`\{%[-+]?[ \t]*(?:if|elif|else|end\w*|for|set|raw)\b[^%\n]*%\}|\{#[^#\n]*#\})[ \t\r]*$`)
	// expression matches any other directive of Go, Jinja or ERB.
	expression = regexp.MustCompile(`\{\{(?:[^{}\n]|\{\{[^{}\n]*\}\}|"\{\{"|"\}\}")*\}\}|\{%[^%\n]*%\}|<%[^%\n]*%>`)
	// yttValue matches a value that ytt computes, with the colon or the dash before it.
	yttValue = regexp.MustCompile(`([:-][ \t]+)#@ .*`)
	// indentedLines matches a line at which Helm inserts lines. The group has their least indentation.
	indentedLines = regexp.MustCompile(`(?m)^[ \t]*\{\{[^{}\n]*\bn?indent (\d\d?)\b[^{}\n]*\}\}[ \t\r]*$`)
	// metadata matches that field, in which templates often insert labels.
	metadata = regexp.MustCompile(`(?m)^metadata:.*\n(?:(?:[ \t\r#].*)?\n)*`)
	// insertedLine matches what remains of an expression that inserts lines.
	insertedLine = regexp.MustCompile(`(?m)^[ \t]+\$.*`)
)

// withoutExpressions returns the [source.text] of a template, and any other text unchanged.
func withoutExpressions(text []byte) []byte {
	if !slices.ContainsFunc([]string{"{{", "{%", "{#", "<%", "#@"}, func(start string) bool { return contains(text, start) }) {
		return text
	}
	text = controlLine.ReplaceAll(text, nil)
	text = indentedLines.ReplaceAllFunc(text, func(line []byte) []byte {
		width, _ := strconv.Atoi(string(indentedLines.FindSubmatch(line)[1])) // can't fail for two digits
		return []byte(strings.Repeat(" ", width) + "$: $")
	})
	text = expression.ReplaceAllLiteral(text, []byte("$"))
	text = yttValue.ReplaceAll(text, []byte("${1}$$"))
	return metadata.ReplaceAllFunc(text, func(field []byte) []byte { return insertedLine.ReplaceAll(field, nil) })
}

// parseTemplate parses one document of a file. Aliased is as for [document.ParseYAML].
func parseTemplate(file string, text []byte, aliased *int) source {
	text = withoutExpressions(text)
	doc, repeated, bad := document.ParseYAML(aliased, document.YAMLPart{Text: text})
	if bad != nil || len(repeated) > 0 || doc.Scalar() || isComputed(doc) {
		return source{file: file, text: text}
	}
	return source{file: file, text: text, doc: doc, isParsed: true}
}

// yttOverlay matches the annotation with which a document changes the documents of other files.
var yttOverlay = regexp.MustCompile(`(?m)^#@overlay/match\s.*`)

// MayOverlayLinks reports whether a YAML file has an overlay of ytt that is not limited to another kind of resource.
func MayOverlayLinks(text []byte) bool {
	if !contains(text, "#@overlay/match") {
		return false
	}
	namesLinks := contains(text, linkKind)
	return slices.ContainsFunc(yttOverlay.FindAll(text, -1), func(line []byte) bool { return namesLinks || !contains(line, "kind") })
}
