package reader

import (
	"bytes"
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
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
	// isMakefile is set if make reads its commands.
	isMakefile bool
	// inline is set for a command in running text.
	inline bool
	// unmarked is set if that command is not marked as code, so that its end is unknown.
	unmarked bool
	// written is set if it is no block, but the text of a file that a command writes.
	written bool
	// partial is set if a command that was not read may add to it.
	partial bool
	// begin and end are the indexes of its fences in the document.
	begin, end int
}

var (
	// fence matches the line that opens a code block (CommonMark 0.31, 4.5), also in a list or a quotation.
	fence = regexp.MustCompile("(?m)^([ \t>]*(?:(?:[-*+]|[0-9]+[.)])[ \t]+)*)(`{3,}|~{3,})([^`\r\n]*)\r?\n")
	// writesFile matches a block that begins with a command that writes a file.
	writesFile = regexp.MustCompile(`^(?:\s*#.*\n)*\s*(?:\$ )?(?:sudo )?(?:cat|tee|echo|printf)[ <>]`)
	// runsCommand matches a block that is no manifest or module, whatever its language says: it begins with a command, or
	// has one with a here-document.
	runsCommand = regexp.MustCompile(`^(?:\s*#.*\n)*\s*(?:` + usualCommand + `(?: +[^\s=:{]|<<|>)|(?:\w+=\S* +)*[\w./][\w./-]* +[^\s=:{].*<<)` +
		`|\n` + usualCommand + `(?: .*)?<<`)
	// handlesVariables matches a block with a command that sets, compares or passes a variable.
	handlesVariables = regexp.MustCompile(`^(?:\s*#.*\n)*\s*\w+=|(?m:^)[ \t]*(?:\$ )?(?:[A-Z_][A-Z0-9_]*=|(?:export|readonly|read|source|\.|if|case|\[\[?) \S|[a-z_]+ [A-Z_]{2,}\b)`)
	// codeSpan matches a text that is marked as code, within one paragraph.
	codeSpan = regexp.MustCompile("`+((?:[^`\n]|\n[ \t>]*[^`\\s>])+)`+|<code>([^<&]+)</code>")
	// lineBreak matches the end of a line in a paragraph, with the indentation of the next.
	lineBreak = regexp.MustCompile(`\\?\r?\n[ \t>]*`)
	// spelledOut matches a command that names its link and has configs or an address, unlike the mention of a command.
	spelledOut = regexp.MustCompile(`(?:link create +[^\s-]|--link(?:-name)?[ =]+[^\s-]).*--(?:config(?:-file)?|\w+-bootstrap-server)[ =]+[^\s-]|--config(?:-file)?[ =]+[^\s-].*--link[ =]+[^\s-]`)
	// fileTitle matches the name of a file in the line before a block, or after its language.
	fileTitle = regexp.MustCompile("(?:^|[\\s`\"'*(=:])([\\w./-]*\\w\\.(?:properties|config|conf|cfg|json|txt|ya?ml))(?:$|[\\s`\"'*):,.])")
)

// usualCommand is a pattern for the beginning of a command that a guide runs with a definition.
const usualCommand = `(?:\$ )?(?:sudo )?(?:cat|tee|echo|printf|envsubst|kubectl|k|oc|docker|helm|confluent|curl|kafka-[\w.-]+)`

// languages maps the language after a fence to a format.
var languages = map[string]Format{
	"json": JSON, "jsonc": JSON, "yaml": CFK, "yml": CFK, "hcl": Terraform, "terraform": Terraform, "tf": Terraform,
	"properties": Properties, "ini": Properties, "config": Properties, "conf": Properties, "cfg": Properties, "env": Properties,
	"bash": CLI, "sh": CLI, "shell": CLI, "zsh": CLI, "console": CLI, "terminal": CLI, "shell-session": CLI, "shellsession": CLI,
	"powershell": CLI, "pwsh": CLI, "ps1": CLI, "cmd": CLI, "bat": CLI, "dockerfile": CLI, "makefile": CLI, "make": CLI, "mk": CLI,
}

// codeBlocks lists the code blocks of a document in a format that may be about links, and the commands between them that
// create links.
func codeBlocks(data []byte) (list []block) {
	for at := 0; ; {
		m := fence.FindSubmatchIndex(data[at:])
		if m == nil {
			return append(list, inlineCommands(data, at, len(data))...)
		}
		list = append(list, inlineCommands(data, at, at+m[0])...)
		before, start := data[:at+m[0]], at+m[1]
		indent, sign, info := m[3]-m[2], string(data[at+m[4]:at+m[5]]), string(data[at+m[6]:at+m[7]])
		b := block{Fragment: &document.Fragment{From: link.OffsetAt(min(start, len(data)-1))}, begin: len(before)}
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
		language = strings.TrimRight(language, "}")
		b.isMakefile = strings.HasPrefix(language, "make") || language == "mk" || language == "" && looksLikeMakefile(b.Text)
		b.format = languages[language]
		if b.format == "" || b.format == JSON {
			b.format = formatOfContent(b.Text)
		}
		if b.format != CFK && b.format != Terraform && writesFile.Match(b.Text) || b.format != "" && runsCommand.Match(b.Text) {
			b.format = CLI
		}
		if language == "" && b.format == "" && handlesVariables.Match(b.Text) {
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

// inlineCommands returns the commands that create links, in a part of a document without code blocks.
func inlineCommands(data []byte, from, to int) (list []block) {
	if !bytes.Contains(data[from:to], []byte("create")) {
		return nil
	}

	end := from // of the last span
	for _, m := range codeSpan.FindAllSubmatchIndex(data[from:to], -1) {
		list = append(list, unmarkedCommands(data, end, from+m[0])...)
		end = from + m[1]

		text := unwrapped(document.Whole(data).Sub(from+max(m[2], m[4]), from+max(m[3], m[5])))
		if spellsOutCreate(text.Text) {
			list = append(list, block{Fragment: text, format: CLI, inline: true, begin: from + m[0], end: end})
		}
	}
	return append(list, unmarkedCommands(data, end, to)...)
}

func spellsOutCreate(text []byte) bool { return mentionsCreate(text) && spelledOut.Match(text) }

// unwrapped returns a text with spaces for its line breaks.
func unwrapped(text *document.Fragment) *document.Fragment {
	line, at := &document.Fragment{From: text.From}, 0
	for _, m := range lineBreak.FindAllIndex(text.Text, -1) {
		line.Append(text.Sub(at, m[0]))
		line.Add(' ', text.Place(m[0]))
		at = m[1]
	}
	line.Append(text.Sub(at, len(text.Text)))
	return line
}

// unmarkedCommand matches a text from the name of a tool to the end of its line, and the lines that continue it.
var unmarkedCommand = regexp.MustCompile(`(?:confluent kafka link create|kafka-cluster-links)\b(?:\\\r?\n|.)*`)

// unmarkedCommands returns the commands that create links in a part of a document that has no marks for code.
func unmarkedCommands(data []byte, from, to int) (list []block) {
	for _, m := range unmarkedCommand.FindAllIndex(data[from:to], -1) {
		text := unwrapped(document.Whole(data).Sub(from+m[0], from+m[1]))
		if spellsOutCreate(text.Text) {
			list = append(list, block{Fragment: text, format: CLI, inline: true, unmarked: true, begin: from + m[0], end: from + m[1]})
		}
	}
	return list
}

// aboutLinks reports whether a block is about links, or writes a file that may be.
func (b block) aboutLinks() bool {
	if AboutLinks("", b.Text, b.format) {
		return true
	}
	return b.format == CLI && bytes.ContainsAny(b.Text, "<>") && (linkSetting.Match(b.Text) || aboutProperties("", b.Text))
}

// linkSetting matches words that only the definition of a link has, wherever they stand in a command.
var linkSetting = regexp.MustCompile(`\b(?:link\.mode|connection\.mode|(?:source|destination|remote)_cluster_id|` + linkResource + `)\b`)

// markdown reads the code blocks of a document. All blocks with commands are one script. Each other block is a
// separate text, unless it shows a file that a command reads.
func (f *found) markdown(data []byte) {
	f.none = "no code block of the file defines a link"
	s := newScript(f)
	s.isGuide = true
	list := codeBlocks(data)
	written := s.readGuide(data, list)

	passesFilter := false // whether a command adds a filter to a file that was not read
	for i := range f.items {
		item := &f.items[i]
		item.format = CLI
		item.context.Excerpt = item.context.Excerpt || !namesOtherCluster(item)
		passesFilter = passesFilter || item.unread != "" && slices.ContainsFunc(item.flags, isFilterFlag)
	}

	for _, b := range slices.Concat(list, written) {
		name, _ := s.path(b.file)
		if b.format == CLI || b.file != "" && (s.settings[name] || b.written && s.used[name]) || !AboutLinks("", b.Text, b.format) {
			continue
		}
		b.partial = b.written || b.format == Properties && (passesFilter || s.isOnDisk(name))
		f.definitionBlock(b)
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

// readGuide reads the blocks with commands as one script, in which the other blocks are files. It returns the files that
// the commands write.
func (s *script) readGuide(data []byte, list []block) (written []block) {
	end := 0 // of the last block with commands
	for _, b := range list {
		switch {
		case b.inline:
			s.readInline(b)
		case b.format == CLI:
			if !continues(data[end:b.begin]) {
				s.turn(link.OffsetAt(b.begin))
			}
			for _, at := range otherWayComment.FindAllIndex(b.Text, -1) {
				s.turn(b.Place(at[0]))
			}
			s.changed = nil
			if b.isMakefile {
				s.readMakefile(b.Fragment, false)
			} else {
				s.read(b.Fragment, 0, false)
			}
			written = append(written, s.writtenBy(b)...)
			end = b.end
		case b.file != "":
			s.write(&document.Fragment{Text: []byte(b.file), From: b.From}, b.Without(ellipsisLine.FindAllIndex(b.Text, -1)), false, "")
			name, _ := s.path(b.file)
			s.open[name] = b.adds
		}
	}
	return written
}

// readInline reads a command in running text, which may be shortened and is no certain step.
func (s *script) readInline(b block) {
	first := len(s.items)
	s.turn(link.OffsetAt(b.begin), link.OffsetAt(b.end-1))
	if b.unmarked {
		s.notFollowed(b.From, "To have it checked, put it in a block between lines with three back quotes.")
		return
	}

	s.read(b.Fragment, 0, false)
	for i := first; i < len(s.items); i++ {
		item := &s.items[i]
		item.context.Excerpt = true
		item.Findings = slices.DeleteFunc(item.Findings, func(f link.Finding) bool { return f.Code == codes.StrayArgument }) // such as <key=value>
	}
}

// writtenBy returns the files that a block has just written, as far as they may be definitions. Manifests were read with
// the block.
func (s *script) writtenBy(b block) (list []block) {
	slices.Sort(s.changed)
	for _, name := range slices.Compact(s.changed) {
		text := s.files[name]
		if text == nil || text.File != "" || len(text.Text) == 0 || s.budget.take(text) == nil {
			continue
		}

		text, _ = s.filled(text, inLines.FindAllSubmatchIndex(text.Text, -1))
		format := cmp.Or(FormatOf(name, text.Text), formatOfContent(text.Text))
		if format == JSON && inJSON(text.Text) != nil { // it is no JSON until the shell has filled it in
			continue
		}
		if format == Properties || (format == JSON || format == Terraform) && !s.open[name] {
			list = append(list, block{Fragment: text, format: format, file: name, written: true, begin: b.begin, end: b.end})
		}
	}
	return list
}

func isFilterFlag(flag string) bool { return strings.Contains(flag, "-filters-json") }

// isOnDisk reports whether the folder has a file that a guide shows. That file is the definition, or a part of one.
func (s *script) isOnDisk(name string) bool {
	return name != "." && (s.disk.read(name) != nil || s.disk.read(s.disk.up+name) != nil || len(s.disk.find(path.Base(name))) > 0)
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
	limits, secrets := len(f.limits), len(f.secrets)
	inner.read(b.Text, b.format)
	for i := limits; i < len(f.limits); i++ {
		f.limits[i].Offset = b.Origin(f.limits[i].Offset)
	}
	for i := secrets; i < len(f.secrets); i++ {
		f.secrets[i].at = b.Origin(f.secrets[i].at)
	}
	if !b.written {
		f.turn(link.OffsetAt(b.begin), link.OffsetAt(b.end))
	}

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
		item.context.Excerpt = shortened || b.adds || b.partial || lacksField || !looksWhole(item)
		f.items = append(f.items, *item)
	}
	for i := range inner.operations {
		inner.operations[i].relocated(b.Origin)
	}
	f.operations = append(f.operations, inner.operations...)
	f.deletions = append(f.deletions, inner.deletions...)
}
