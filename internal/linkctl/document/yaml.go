package document

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// Written returns the text of a value with the offsets of its bytes in the file.
func (n *Node) Written(data []byte) *Fragment {
	at := n.At.Index()
	rest := string(data[at:min(at+2, len(data))]) // empty for a tag without a value at the end of the file
	switch {
	case strings.HasPrefix(rest, "|"), strings.HasPrefix(rest, ">"), rest == "<<":
		at += max(bytes.IndexAny(data[at:], "\r\n"), 0) // both characters can end a line
	case strings.HasPrefix(rest, `"`), strings.HasPrefix(rest, "'"):
		at++
	}
	out := &Fragment{From: n.At}
	out.Align(n.Text, data, at)
	return out
}

// YAML returns the value for an encoder, which puts all texts in quotes that need them, except for the booleans of YAML 1.1.
func (n *Node) YAML() *yaml.Node {
	out := &yaml.Node{Kind: yaml.ScalarNode, Value: n.Text}
	switch n.Kind {
	case MapKind:
		out.Kind = yaml.MappingNode
		for _, f := range n.Fields {
			out.Content = append(out.Content, TextNode(f.Name).YAML(), f.Value.YAML())
		}
	case ListKind:
		out.Kind = yaml.SequenceNode
		for _, item := range n.Items {
			out.Content = append(out.Content, item.YAML())
		}
	case NullKind:
		out.Tag, out.Value = "!!null", "null"
	case TextKind:
		out.Tag = "!!str"
		if slices.Contains(oldBooleans, n.Text) {
			out.Style = yaml.DoubleQuotedStyle
		}
	}
	return out
}

// MaxYAMLBytes is how long a document may be: it takes a hundred times as much memory.
const MaxYAMLBytes = 256 << 10

// YAMLPart is one of the documents of a file, and the index at which it begins.
type YAMLPart struct {
	Text []byte
	At   int
}

// marksYAML is a line that begins or ends a document, wherever it stands (YAML 1.2.2, 9.1.2).
var marksYAML = regexp.MustCompile(`(?m)^(?:---|\.\.\.)(?:[ \t\r\n]|$)`)

// directives matches lines that may be between two documents, such as %YAML 1.2.
var directives = regexp.MustCompile(`^(?:\.\.\..*)?(?:\s|#.*\n)*%`)

// SplitYAML cuts a file into its documents: what breaks one leaves the others whole.
func SplitYAML(data []byte) (parts []YAMLPart) {
	start := 0
	for _, m := range marksYAML.FindAllIndex(data, -1) {
		end := m[0]
		if !directives.Match(data[start:end]) {
			parts = append(parts, YAMLPart{data[start:end], start})
		}
		start = end
	}
	return append(parts, YAMLPart{data[start:], start})
}

type yamlReader struct {
	part YAMLPart
	// line, column and pos describe the place that was looked up last.
	line, column, pos int

	// known has the values that were read, because aliases share them. A value is nil while it is read.
	known map[*yaml.Node]*Node
	// aliased counts the bytes that aliases repeat in the whole file.
	aliased *int
	// repeated are the findings about keys that are there twice, or have invisible characters.
	repeated []link.Finding
	err      *link.Finding
}

// ParseYAML reads a document, nil if it is empty. The list is about keys that are there twice or have
// invisible characters, the last result about what makes the document unreadable. The bytes that aliases
// repeat are added to aliased: all documents of a file may repeat maxRepeated together.
func ParseYAML(aliased *int, part YAMLPart) (*Node, []link.Finding, *link.Finding) {
	y := &yamlReader{aliased: aliased, part: part, known: map[*yaml.Node]*Node{}}
	if n := len(part.Text); n > MaxYAMLBytes {
		return nil, nil, y.malformed(codes.MalformedTooLong, 0, fmt.Sprintf("the YAML document has %d bytes, at most %d are read", n, MaxYAMLBytes))
	}
	doc, err := loadYAML(part.Text)
	switch {
	case errors.Is(err, io.EOF):
		return nil, nil, nil
	case err != nil:
		y.err = y.syntaxOrVariables(err)
	}
	var n *Node
	if y.err == nil {
		n = y.node(doc.Content[0])
	}
	if y.err == nil {
		return n, y.repeated, nil
	}

	if at := bareTemplate.FindSubmatchIndex(part.Text); at != nil { // it may be valid after a tool has filled it in
		y.err = y.template(at[2], "helm template")
	}
	return n, y.repeated, y.err
}

func loadYAML(text []byte) (*yaml.Node, error) {
	loader, err := yaml.NewLoader(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	var doc yaml.Node
	return &doc, loader.Load(&doc)
}

// template returns the finding about a document that a tool must fill in.
func (y *yamlReader) template(at int, tool string) *link.Finding {
	f := y.malformed(codes.Elsewhere, at, "the file is a template, which becomes YAML only when a tool fills it in, so it was not read")
	f.Pointer = link.ConfigsPointer
	f.Cure = "Render it first, for example with " + tool + ", and check the result."
	return f
}

var (
	// variable matches ${NAME}, also with a default, as envsubst and Flux fill it in.
	variable = regexp.MustCompile(`\$\{[A-Za-z_]\w*(?::?[-=][^{}\r\n]*)?\}`)
	// lineOfVariable matches a line that is only a variable, which may stand for any number of lines.
	lineOfVariable = regexp.MustCompile(`(?m)^[ \t]*` + variable.String() + `[ \t]*\r?$`)
)

// syntaxOrVariables returns the finding about a document that can't be parsed. It is a template if it parses once its
// variables are filled in. Otherwise the finding is about the error that remains.
func (y *yamlReader) syntaxOrVariables(err error) *link.Finding {
	first := variable.FindIndex(y.part.Text)
	if first == nil {
		return y.syntax(err)
	}

	// Each value has as many characters as its variable, so the parser's positions fit the file.
	fillWith := func(char string) func([]byte) []byte {
		return func(match []byte) []byte { return bytes.Repeat([]byte(char), utf8.RuneCount(match)) }
	}
	filled := variable.ReplaceAllFunc(lineOfVariable.ReplaceAllFunc(y.part.Text, fillWith(" ")), fillWith("x"))
	if _, err := loadYAML(filled); err != nil && !errors.Is(err, io.EOF) {
		return y.syntax(err)
	}
	return y.template(first[0], "envsubst")
}

func (y *yamlReader) malformed(code link.Code, at int, detail string) *link.Finding {
	return &link.Finding{Code: code, Offset: link.OffsetAt(y.part.At + at), Detail: detail}
}

// TemplateInput names the part of a definition that was not read, if the definition is a template.
const TemplateInput = "the input of the template"

// bareTemplate is an expression of a template without quotes round it.
var bareTemplate = regexp.MustCompile(`(?m)(?:^|[:-])[ \t]*(\{\{|\{%)`)

// signs matches a part of a parser's message that can't contain a secret of the document.
var signs = regexp.MustCompile(`^(?:\W|or\b)*$`)

func (y *yamlReader) syntax(err error) *link.Finding {
	var why *yaml.LoadError
	if !errors.As(err, &why) {
		return y.malformed(codes.MalformedYAML, 0, "the document is not YAML")
	}
	at := why.Mark.Index // of a character that may not be there, whose line is not known
	if why.Mark.Line > 0 {
		at = y.offset(why.Mark.Line, why.Mark.Column).Index() - y.part.At
	}
	if at < len(y.part.Text) && y.part.Text[at] == '\t' {
		return y.malformed(codes.MalformedYAML, at, "a tab in the indentation; YAML allows only spaces")
	}
	// After a no-break space, the key goes on, so the error is on one of the next lines.
	before := y.part.Text[:min(at, len(y.part.Text))]
	if i := bytes.LastIndexFunc(before, invisible); i > 0 && before[i-1] == ':' && bytes.Count(before[i:], []byte("\n")) < 3 {
		r, _ := utf8.DecodeRune(before[i:])
		return y.malformed(codes.MalformedYAML, i, fmt.Sprintf("the invisible character %U after a colon; YAML needs a space there", r))
	}
	detail, quoted, _ := strings.Cut(why.Message, " '")
	if signs.MatchString(quoted) {
		detail = why.Message
	}
	return y.malformed(codes.MalformedYAML, at, detail)
}

// lineYAML is one as the parser counts them (YAML 1.1, 4.2).
var lineYAML = regexp.MustCompile(`^(?s:.*?)(?:\r\n?|[\n\x{85}\x{2028}\x{2029}]|\z)`)

// offset is the place of a line and column. It goes on from the one before, as lines may be long.
func (y *yamlReader) offset(line, column int) link.Offset {
	text := y.part.Text
	if line < y.line || line == y.line && column < y.column {
		y.line, y.column, y.pos = 0, 0, 0
	}
	for y.line = max(y.line, 1); y.line < line; y.line, y.column = y.line+1, 1 {
		y.pos += len(lineYAML.Find(text[y.pos:]))
	}
	for y.column = max(y.column, 1); y.column < column && y.pos < len(text) && text[y.pos] != '\n'; y.column++ {
		_, n := utf8.DecodeRune(text[y.pos:])
		y.pos += n
	}
	return link.OffsetAt(y.part.At + y.pos)
}

// marked is the anchor and the tag of a value, and what stands between them and it.
var marked = regexp.MustCompile(`^(?:[&!][^\s,\]}]*\s*(?:#.*\s*)*)*`)

// place returns the place of a value, after its anchor and its tag.
func (y *yamlReader) place(n *yaml.Node) link.Offset {
	at := y.offset(n.Line, n.Column)
	return at + link.Offset(len(marked.Find(y.part.Text[at.Index()-y.part.At:])))
}

// yamlKinds are the kinds of scalars that are not texts.
var yamlKinds = map[string]Kind{"!!null": NullKind, "!!bool": BoolKind, "!!int": NumberKind, "!!float": NumberKind}

// oldBooleans are the words that are booleans in YAML 1.1 only, which kubectl and Ansible read.
var oldBooleans = strings.Fields("y Y yes Yes YES n N no No NO on On ON off Off OFF")

// node converts a value. Aliases share it, so the result is no greater than the document.
func (y *yamlReader) node(n *yaml.Node) *Node {
	if n.Kind == yaml.AliasNode {
		value := y.known[n.Alias]
		if value == nil {
			return y.fail(n, "an alias refers to the value that contains it")
		}
		if *y.aliased += value.Weight(); *y.aliased > maxRepeated {
			return y.fail(n, fmt.Sprintf("aliases repeat more than %d bytes", maxRepeated))
		}
		return value
	}
	out := &Node{Kind: TextKind, At: y.place(n)}
	switch n.Kind {
	case yaml.MappingNode:
		out.Kind = MapKind
		for i := 0; i < len(n.Content); i += 2 {
			y.member(out, n.Content[i], n.Content[i+1])
		}
		y.unique(out)
	case yaml.SequenceNode:
		out.Kind = ListKind
		for _, item := range n.Content {
			out.Items = append(out.Items, y.node(item))
		}
	default:
		if kind, other := yamlKinds[n.ShortTag()]; other {
			out.Kind = kind
		}
		if out.Kind != NullKind {
			out.Text = n.Value
		}
		if out.Kind == TextKind && n.Style == 0 && slices.Contains(oldBooleans, n.Value) {
			out.Kind = BoolKind
		}
	}
	y.known[n] = out
	return out
}

// invisible reports whether a character looks like a blank or like nothing, but is a part of a word.
func invisible(r rune) bool {
	return r >= utf8.RuneSelf && (unicode.IsSpace(r) || unicode.Is(unicode.Cf, r))
}

func (y *yamlReader) fail(n *yaml.Node, detail string) *Node {
	if y.err == nil {
		y.err = &link.Finding{Code: codes.MalformedYAML, Offset: y.place(n), Detail: detail}
	}
	return &Node{}
}

// member adds one; a merge key adds those of other objects.
func (y *yamlReader) member(to *Node, key, value *yaml.Node) {
	name, of := y.node(key), y.node(value)
	switch {
	case key.ShortTag() == "!!merge":
		for _, from := range append(slices.Clone(of.Items), of) {
			for _, f := range from.Fields {
				f.merged = true
				to.Fields = append(to.Fields, f)
			}
		}
	case !name.Scalar() && name.Kind != NullKind:
		y.fail(key, "a key is not a string")
	default:
		if at := strings.IndexFunc(name.Text, invisible); at >= 0 && len(y.repeated) <= link.MaxFindings {
			r, _ := utf8.DecodeRuneInString(name.Text[at:])
			y.repeated = append(y.repeated, link.Finding{
				Code: codes.UnknownField, Offset: name.At, Detail: fmt.Sprintf("the key contains the invisible character %U, such as a no-break space, so it is a different key", r),
				Cure: "Replace it with a space, or remove it.",
			})
		}
		to.Fields = append(to.Fields, Field{Name: name.Text, At: name.At, Value: of})
	}
}

// unique notes the members that are written twice. It drops those of merged objects that
// are there anyway: written, or merged before.
func (y *yamlReader) unique(n *Node) {
	seen := make(map[string]bool, len(n.Fields))
	for _, f := range n.Fields {
		if !f.merged && seen[f.Name] && len(y.repeated) <= link.MaxFindings {
			y.repeated = append(y.repeated, link.Finding{
				Code: codes.DuplicateMember, Key: f.Name, Offset: f.At, Detail: "the key is given more than once; the last one counts",
			})
		}
		seen[f.Name] = seen[f.Name] || !f.merged
	}
	n.Fields = slices.DeleteFunc(n.Fields, func(f Field) bool {
		there := seen[f.Name]
		seen[f.Name] = true
		return f.merged && there
	})
}
