package reader

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/redact"
	"github.com/clusterlink-go/clusterlink/link"
)

// shellReader lists the commands of a syntax document.
type shellReader struct {
	src *document.Fragment
	// base is the index in src at which the offsets of the tree begin.
	base int
	list []*shellCommand
}

// at returns the index in the text of a position of the document.
func (r *shellReader) at(p syntax.Pos) int { return min(r.base+int(p.Offset()), len(r.src.Text)) }

// place returns the offset in the file of a position of the document.
func (r *shellReader) place(p syntax.Pos) link.Offset { return r.src.Origin(link.OffsetAt(r.at(p))) }

func (r *shellReader) raw(from, to syntax.Pos) *document.Fragment {
	i, j := r.at(from), r.at(to)
	f := &document.Fragment{From: r.src.Place(i), Plain: true}
	f.Append(r.src.Sub(i, max(i, j)))
	return f
}

func (r *shellReader) add(words ...*document.Fragment) *shellCommand {
	cmd := &shellCommand{words: words}
	r.list = append(r.list, cmd)
	return cmd
}

func (r *shellReader) statements(list []*syntax.Stmt) {
	for _, s := range list {
		r.statement(s)
		last := r.list[len(r.list)-1]
		last.uses = &variableUses{}
		r.addUses(last.uses, s, "")
		if commandName(s) == "exit" {
			last.turns = append(last.turns, r.place(s.Pos()))
		}
	}
}

// commandName returns the first word of a simple command, empty for other statements.
func commandName(s *syntax.Stmt) string {
	if call, ok := s.Cmd.(*syntax.CallExpr); ok && len(call.Args) > 0 {
		return call.Args[0].Lit()
	}
	return ""
}

// isTest reports whether a statement only tests a condition.
func isTest(s *syntax.Stmt) bool {
	switch s.Cmd.(type) {
	case *syntax.TestClause, *syntax.ArithmCmd:
		return true
	}
	name := commandName(s)
	return name == "[" || name == "test"
}

// succeeds reports whether a command only prepares something, so that && after it is no condition.
func (cmd *shellCommand) succeeds() bool {
	assigns := cmd.name() == "" && len(cmd.words) > 0 && !containsOneOf([]byte(joinWords(cmd.words)), "$(", "`")
	return assigns || slices.Contains(preparers, cmd.name())
}

var preparers = strings.Fields("cd pushd mkdir rm touch chmod umask set export echo printf cat tee envsubst")

// extend adds the commands from an index on to a branch, which may be new.
func (r *shellReader) extend(b *branch, first int) {
	if first == len(r.list) {
		return
	}
	if b.last == nil {
		r.list[first].enters = slices.Insert(r.list[first].enters, 0, b)
	}
	b.last = r.list[len(r.list)-1]
	for _, cmd := range r.list[first:] {
		cmd.isConditional = cmd.isConditional || b.function == ""
	}
}

// statement adds the commands of a statement and their redirections. If it ends with a branch after &&, it returns that.
func (r *shellReader) statement(s *syntax.Stmt) (chain *branch) {
	if len(r.list) > maxCommands {
		return nil
	}
	first := len(r.list)
	switch x := s.Cmd.(type) {
	case nil:
		r.add()
	case *syntax.CallExpr:
		cmd := r.add()
		r.assign(cmd, x.Assigns)
		for _, w := range x.Args {
			if inner, ok := w.Parts[0].(*syntax.CmdSubst); ok && len(w.Parts) == 1 && len(inner.Stmts) == 0 {
				continue // `# a comment`
			}
			cmd.words = append(cmd.words, r.word(w))
		}
		cmd.noBreak = r.noBreakBetween(x.Args)
	case *syntax.DeclClause:
		r.assign(r.add(r.raw(x.Variant.Pos(), x.Variant.End())), x.Args)
	case *syntax.BinaryCmd:
		earlier := r.statement(x.X)
		before, next := r.list[len(r.list)-1], len(r.list)
		r.statement(x.Y)
		r.endAt(next, x.Y.End())
		if x.Op == syntax.OrStmt {
			r.extend(&branch{}, next)
		} else if x.Op == syntax.AndStmt && (earlier != nil || x.X.Negated || !before.succeeds()) {
			chain = cmp.Or(earlier, &branch{})
			r.extend(chain, next)
		}
		if _, chained := x.X.Cmd.(*syntax.BinaryCmd); !chained && (x.Op == syntax.Pipe || x.Op == syntax.PipeAll) {
			r.endAt(first, x.X.End())
		}
		if (x.Op == syntax.Pipe || x.Op == syntax.PipeAll) && next < len(r.list) {
			r.list[next].pipedFrom, before.feeds = before, true
			before.feedsShell = r.list[next].runs()
		}
		if x.Op == syntax.AndStmt && isTest(x.X) {
			before.turns = append(before.turns, r.place(x.Y.Pos()), r.place(x.Y.End()))
		}
	default:
		r.compound(x)
	}
	if s.Background {
		r.endAt(first, s.End())
	}

	cmd := r.list[len(r.list)-1]
	if r.exitsAfterRequest(s) {
		cmd.turns = append(cmd.turns, r.place(s.End()))
	}
	for _, redirection := range s.Redirs {
		r.redirect(cmd, redirection)
	}
	if end := r.at(s.Semicolon); s.Background && parameter.Match(r.src.Text[end+1:]) {
		cmd.cut = r.src.Place(end)
	}
	return chain
}

// exitsAfterRequest reports whether a statement has a command about links and then leaves the script or its function, as in
// "{ create; exit; }" and "create && exit". The commands below are then an alternative to that command.
func (r *shellReader) exitsAfterRequest(s *syntax.Stmt) bool {
	if _, isSimple := s.Cmd.(*syntax.CallExpr); isSimple || !endsWithExit(s) {
		return false
	}
	end := r.at(s.End())
	begin := min(r.at(s.Pos()), end)
	return creates(r.src.Text[max(begin, end-maxCommandText):end])
}

// endsWithExit reports whether a statement ends with exit or return if its other commands succeed.
func endsWithExit(s *syntax.Stmt) bool {
	switch x := s.Cmd.(type) {
	case *syntax.Block:
		return len(x.Stmts) > 0 && endsWithExit(x.Stmts[len(x.Stmts)-1])
	case *syntax.BinaryCmd:
		return x.Op == syntax.AndStmt && endsWithExit(x.Y)
	}
	name := commandName(s)
	return name == "exit" || name == "return"
}

// endAt sets the until of the commands from an index on, unless they are in an inner part.
func (r *shellReader) endAt(first int, end syntax.Pos) {
	until := r.place(end)
	for _, cmd := range r.list[first:] {
		cmd.until = cmp.Or(cmd.until, until)
	}
}

// noBreakBetween returns the offset of the first no-break space between the words of a continued command, 0 if there is none.
func (r *shellReader) noBreakBetween(words []*syntax.Word) link.Offset {
	for i := 1; i < len(words); i++ {
		from := r.at(words[i-1].End())
		gap := r.src.Text[from:max(from, r.at(words[i].Pos()))]
		if n := bytes.Index(gap, []byte("\u00a0")); n >= 0 && bytes.Contains(gap[:n], []byte("\n")) {
			return r.src.Place(from + n)
		}
	}
	return 0
}

// parameter matches a parameter of an address, which is no command.
var parameter = regexp.MustCompile(`^(?:link_name|validate_only|validate_link)=`)

// compound adds the commands in a loop, a function, a condition, a test or brackets, and the words between them as one
// command each, because they may run commands, too. A last command stands for all of them.
func (r *shellReader) compound(x syntax.Command) {
	var words *shellCommand
	var current, previous *branch
	always, fallsThrough := map[*syntax.Stmt]bool{}, false
	first, end := len(r.list), x.End()
	syntax.Walk(x, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.IfClause:
			current, end = &branch{}, n.End()
			if n.Else != nil {
				end = n.Else.Pos()
			}
			for _, condition := range n.Cond {
				always[condition] = n == x
			}
			return true
		case *syntax.CaseItem:
			current, end = &branch{}, n.End()
			fallsThrough = fallsThrough || n.Op != syntax.Break
			return true
		case *syntax.ForClause, *syntax.WhileClause:
			current = &branch{}
			return true
		case *syntax.FuncDecl:
			if n.Name != nil {
				current = &branch{function: n.Name.Value}
			}
			return true
		case *syntax.Stmt:
			from := len(r.list)
			r.statement(n)
			r.endAt(from, end)
			if current != nil && !always[n] {
				if previous != nil && previous != current {
					previous.hasNext = !fallsThrough
				}
				r.extend(current, from)
				previous = current
			}
			words = nil
		case *syntax.Word:
			if words == nil { // they are no command
				words = r.add(&document.Fragment{Text: []byte("["), From: r.src.Place(r.at(x.Pos()))})
			}
			words.words = append(words.words, r.word(n))
		default:
			return true
		}
		return false
	})
	all := r.add()
	all.group, all.branches = r.list[first:len(r.list)-1], true
	if f, ok := x.(*syntax.FuncDecl); ok && f.Name != nil {
		all.function = f.Name.Value
	}
	switch x.(type) {
	case *syntax.FuncDecl, *syntax.ForClause, *syntax.WhileClause:
		all.isLoop = all.function == ""
		for _, cmd := range all.group {
			cmd.runsLater = true
		}
	}

	switch x := x.(type) {
	case *syntax.Block, *syntax.Subshell:
		all.branches = false
	case *syntax.FuncDecl, *syntax.CaseClause:
		all.turns = []link.Offset{r.place(x.Pos()), r.place(x.End())}
	case *syntax.IfClause:
		for branch := x; branch != nil; branch = branch.Else {
			all.turns = append(all.turns, r.place(branch.Pos()))
		}
		all.turns = append(all.turns, r.place(x.End()))
	case *syntax.ForClause:
		if over, ok := x.Loop.(*syntax.WordIter); ok {
			r.list[first].loopVariable = over.Name.Value
			if len(over.Items) > 0 && !x.Select {
				all.loopWords = r.list[first].words[1:]
			}
		}
	}
}

// assign adds NAME=value words.
func (r *shellReader) assign(cmd *shellCommand, list []*syntax.Assign) {
	for _, a := range list {
		word := r.raw(a.Pos(), a.End())
		if a.Value != nil {
			value := r.word(a.Value)
			word = r.raw(a.Pos(), a.Value.Pos())
			word.Append(value)
			word.Plain, word.Literal = value.Plain, value.Literal
		}
		cmd.words = append(cmd.words, word)
	}
}

func (r *shellReader) redirect(cmd *shellCommand, x *syntax.Redirect) {
	keptOpen := len(cmd.words) == 1 && cmd.words[0].String() == "exec" // later commands write to it
	if x.N != nil && x.N.Value != "0" && x.N.Value != "1" && !keptOpen {
		return // such as 2>errors
	}
	word := r.word(x.Word)
	switch x.Op {
	case syntax.RdrOut, syntax.AppOut, syntax.RdrClob, syntax.RdrAll, syntax.AppAll:
		cmd.output, cmd.appends = word, x.Op == syntax.AppOut || x.Op == syntax.AppAll
	case syntax.RdrIn:
		cmd.source = word
	case syntax.WordHdoc:
		cmd.input, cmd.inputExpanded = word, !word.SingleQuoted
	case syntax.Hdoc, syntax.DashHdoc:
		cmd.input, cmd.inputExpanded = r.heredoc(x, word.Plain), word.Plain
	}
}

var (
	// tabs matches the tabs that <<- removes.
	tabs = regexp.MustCompile(`(?m)^\t+`)
	// escapes in a word, in double quotes and in a here-document. Windows files have a carriage return at the end of a line.
	wordEscapes    = regexp.MustCompile(`\\\r?\n|\\[^\n]|\r$`)
	quotedEscapes  = regexp.MustCompile("\\\\\r?\n|\\\\[$`\"\\\\]")
	heredocEscapes = regexp.MustCompile("\\\\\r?\n|\\\\[$`\\\\]")
)

// heredoc returns the text of a here-document; expanded says that a backslash protects signs in it.
func (r *shellReader) heredoc(x *syntax.Redirect, expanded bool) *document.Fragment {
	if x.Hdoc == nil {
		return &document.Fragment{From: r.src.Place(min(r.at(x.Word.End())+1, len(r.src.Text)-1))}
	}
	r.recordDollars(x.Hdoc.Parts)
	from, to := r.at(x.Hdoc.Pos()), len(r.src.Text)
	if x.ClosePos.IsValid() {
		to = max(bytes.LastIndexByte(r.src.Text[:r.at(x.ClosePos)], '\n')+1, from)
	}
	body := r.src.Sub(from, to)
	if x.Op == syntax.DashHdoc {
		body = body.Without(tabs.FindAllIndex(body.Text, -1))
	}
	if expanded {
		body = unprotected(body, heredocEscapes)
	}
	if n := len(body.Text); n > 0 && body.Text[n-1] != '\n' {
		body = document.Join(body, &document.Fragment{Text: []byte("\n"), From: body.Place(n - 1)}).Own()
	}
	return body
}

// unprotected returns a text without continued lines, and without the backslashes that protect a sign.
func unprotected(t *document.Fragment, escapes *regexp.Regexp) *document.Fragment {
	drop := escapes.FindAllIndex(t.Text, -1)
	for _, m := range drop {
		if before := t.Text[max(m[0]-1, 0)]; !redact.IsSign(rune(t.Text[m[1]-1])) && (!redact.IsSign(rune(before)) || before == '.' || before == ':') {
			m[1] = m[0] // a path of Windows
		} else if t.Text[m[1]-1] != '\n' {
			m[1] = m[0] + 1
		}
	}
	return t.Without(drop)
}

// word returns a word without its quotes. Substitutions in it stay as they are written.
func (r *shellReader) word(w *syntax.Word) *document.Fragment {
	f := &document.Fragment{From: r.src.Place(r.at(w.Pos())), Plain: true}
	r.parts(f, w.Parts, wordEscapes)
	r.recordDollars(w.Parts)
	return f
}

// partText returns a part of a word as it is written. The parser counts the carriage return after a variable to its name.
func (r *shellReader) partText(p syntax.WordPart) *document.Fragment {
	text := r.src.Sub(r.at(p.Pos()), max(r.at(p.Pos()), r.at(p.End())))
	if _, isVariable := p.(*syntax.ParamExp); isVariable {
		return text.Sub(0, len(bytes.TrimSuffix(text.Text, []byte("\r"))))
	}
	return text
}

func (r *shellReader) parts(f *document.Fragment, parts []syntax.WordPart, escapes *regexp.Regexp) {
	for _, p := range parts {
		text := r.partText(p)
		switch x := p.(type) {
		case *syntax.Lit:
			written := len(bytes.TrimSuffix(text.Text, []byte("\r"))) // the line end of Windows protects nothing
			text = unprotected(text, escapes)
			f.Plain = f.Plain && len(text.Text) >= written
		case *syntax.SglQuoted:
			f.Plain, f.SingleQuoted = false, true
			if x.Dollar {
				text = text.Sub(2, len(text.Text)-1).Unescaped('\\', `ntr'\`, "\n\t\r'\\")
				break
			}
			hereString := text.Text[0] == '"' // of PowerShell, which replaces variables
			text = text.Sub(1, len(text.Text)-1)
			if at := singleVariable.FindSubmatchIndex(text.Text); at != nil && !f.Literal.IsValid() && !hereString {
				f.Literal = text.Place(at[2])
			}
		case *syntax.DblQuoted:
			f.Plain = false
			r.parts(f, x.Parts, quotedEscapes)
			continue
		case *syntax.ParamExp:
			if scriptArgument.Match(text.Text) { // in braces, because $5 could be an amount of money
				text = &document.Fragment{Text: []byte("${" + string(text.Text[1:]) + "}"), From: text.From}
			}
		}
		f.Append(text)
	}
}

// scriptArgument matches an argument of the script.
var scriptArgument = regexp.MustCompile(`^\$[1-9@*]$`)
