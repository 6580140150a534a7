package reader

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/codes"
	"github.com/clusterlink-go/clusterlink/internal/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// block is a code block of a Markdown document, without its indentation.
type block struct {
	*document.Fragment
	format Format
	// file is the name of the file that the block shows, empty if the document has none.
	file string
	// adds is set if the block shows only lines that are added to the file.
	adds bool
	// begin and end are the indexes of its fences in the document.
	begin, end int
}

var (
	// fence matches the line that opens a code block (CommonMark 0.31, 4.5), also in a list or a quotation.
	fence = regexp.MustCompile("(?m)^([ \t>]*(?:(?:[-*+]|[0-9]+[.)])[ \t]+)*)(`{3,}|~{3,})([^`\r\n]*)\r?\n")
	// writesFile matches a block that begins with a command that writes a file.
	writesFile = regexp.MustCompile(`^(?:\s*#.*\n)*\s*(?:\$ )?(?:sudo )?(?:cat|tee|echo|printf)[ <>]`)
	// fileTitle matches the name of a file in the line before a block, or after its language.
	fileTitle = regexp.MustCompile("(?:^|[\\s`\"'*(=:])([\\w./-]*\\w\\.(?:properties|config|conf|cfg|json|txt|ya?ml))(?:$|[\\s`\"'*):,.])")
)

// languages maps the language after a fence to a format.
var languages = map[string]Format{
	"json": JSON, "jsonc": JSON, "yaml": CFK, "yml": CFK, "hcl": Terraform, "terraform": Terraform, "tf": Terraform,
	"properties": Properties, "ini": Properties, "config": Properties, "conf": Properties, "cfg": Properties, "env": Properties,
	"bash": CLI, "sh": CLI, "shell": CLI, "zsh": CLI, "console": CLI, "terminal": CLI, "shell-session": CLI, "shellsession": CLI,
	"powershell": CLI, "pwsh": CLI, "ps1": CLI, "cmd": CLI, "bat": CLI, "dockerfile": CLI, "makefile": CLI,
}

// codeBlocks lists the code blocks of a document in a format that may be about links.
func codeBlocks(data []byte) (list []block) {
	for at := 0; ; {
		m := fence.FindSubmatchIndex(data[at:])
		if m == nil {
			return list
		}
		before, start := data[:at+m[0]], at+m[1]
		indent, sign, info := m[3]-m[2], string(data[at+m[4]:at+m[5]]), string(data[at+m[6]:at+m[7]])
		b := block{Fragment: &document.Fragment{From: link.At(min(start, len(data)-1))}, begin: len(before)}
		for at = start; at < len(data); {
			end := min(upTo(data, at, '\n')+1, len(data))
			line := at
			for line < end && line < at+indent && strings.IndexByte(" \t>", data[line]) >= 0 {
				line++
			}
			at = end
			if rest := bytes.TrimSpace(data[line:end]); bytes.HasPrefix(rest, []byte(sign)) && len(bytes.Trim(rest, sign[:1])) == 0 {
				break
			}
			b.Append(document.Whole(data).Sub(line, end))
		}
		language, _, _ := strings.Cut(strings.ToLower(strings.TrimLeft(strings.TrimSpace(info), "{.")), " ")
		if b.format = languages[strings.TrimRight(language, "}")]; b.format == "" || b.format == JSON {
			b.format = formatOfContent(b.Text)
		}
		if b.format != CFK && b.format != Terraform && writesFile.Match(b.Text) {
			b.format = CLI
		}
		b.end = at
		if b.format == "" {
			continue
		}
		title := info
		if !fileTitle.MatchString(title) {
			lines := bytes.TrimRight(before, document.Blanks)
			title = string(lines[bytes.LastIndexByte(lines, '\n')+1:])
		}
		if names := fileTitle.FindAllStringSubmatch(title, -1); len(names) == 1 {
			b.file, b.adds = names[0][1], addsWords.MatchString(title) || ellipsis.Match(b.Text)
		}
		list = append(list, b)
	}
}

// markdown reads the code blocks of a document. All blocks with commands are one script. Each other block is a
// separate text, unless it shows a file that a command reads.
func (f *found) markdown(data []byte) {
	f.none = "no code block of the file defines a link"
	s := newScript(f)
	list := codeBlocks(data)
	end := 0 // of the last block with commands
	for _, b := range list {
		switch {
		case b.format == CLI:
			if !continues(data[end:b.begin]) {
				f.turn(link.At(b.begin))
			}
			for _, at := range otherWayComment.FindAllIndex(b.Text, -1) {
				f.turn(b.Place(at[0]))
			}
			s.read(b.Fragment, 0, false)
			end = b.end
		case b.file != "":
			s.write(&document.Fragment{Text: []byte(b.file), From: b.From}, b.Fragment.Without(ellipsisLine.FindAllIndex(b.Text, -1)), false)
			name, _ := s.path(b.file)
			s.open[name] = b.adds
		}
	}
	for i := range f.items {
		item := &f.items[i]
		item.format = CLI
		item.context.Excerpt = item.context.Excerpt || !namesOtherCluster(item)
	}

	for _, b := range list {
		name, _ := s.path(b.file)
		usedByCommand := b.file != "" && s.settings[name]
		if b.format != CLI && !usedByCommand && AboutLinks("", b.Text, b.format) {
			f.definitionBlock(b)
		}
	}

	for i := range f.items {
		f.items[i].context.Guide = true
	}
	for i := range f.operations {
		f.operations[i].context.Guide = true
	}
	for i := range f.mirrors {
		f.mirrors[i].context.Guide = true
	}
}

var ellipsisLine = regexp.MustCompile(`(?m)^[ \t]*(?:\.\.\.|…)[ \t]*\r?$`)

// omissions returns the lines with an ellipsis without which the rest of a block means the same. In YAML, one that is
// not indented ends a document, and one before a deeper line may stand for the parents of that line.
func (b block) omissions() [][]int {
	indent := func(text []byte) int { return len(text) - len(bytes.TrimLeft(text, " ")) }
	return slices.DeleteFunc(ellipsisLine.FindAllIndex(b.Text, -1), func(at []int) bool {
		own, next := indent(b.Text[at[0]:]), indent(bytes.TrimLeft(b.Text[at[1]:], "\r\n"))
		return b.format == CFK && (own == 0 || next > own)
	})
}

// definitionBlock reads a block that has no commands.
func (f *found) definitionBlock(b block) {
	shortened := bytes.Contains(b.Text, []byte("...")) || bytes.Contains(b.Text, []byte("…"))
	b.Fragment = b.Without(b.omissions())
	inner := &found{budget: f.budget, settings: map[string]bool{}}
	inner.read(b.Text, b.format)
	f.turn(link.At(b.begin), link.At(b.end))

	for i := range inner.items {
		item := &inner.items[i]
		noDefinition := slices.ContainsFunc(item.Findings, func(f link.Finding) bool {
			return f.Code == codes.MalformedNoLink || (f.Code.Malformed() && shortened)
		})
		if noDefinition {
			continue
		}
		item.relocated(b.Origin)
		item.Start, item.format = cmp.Or(item.Start, b.From), b.format
		lacksField := slices.ContainsFunc(item.Findings, func(f link.Finding) bool { return f.Code == codes.MissingField })
		item.context.Excerpt = shortened || b.adds || lacksField || !looksWhole(item)
		f.items = append(f.items, *item)
	}
	for i := range inner.operations {
		inner.operations[i].relocated(b.Origin)
	}
	f.operations = append(f.operations, inner.operations...)
}
