package reader

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// runWords matches the names of members that hold commands, in files of CI systems, Docker
// Compose, Kubernetes and Ansible, and of scripts in a ConfigMap.
var runWords = regexp.MustCompile(`(?i)(?:^|[._])(?:run|command|(?:run|boot)?cmd|arg|argv|install|shell|bash|sh|pwsh|entrypoint|[a-z_]*script)s?$`)

// Marks for values that were processed already, because aliases can repeat them.
const (
	visited = 1 << iota
	ran
)

// scripts reads the commands in a YAML document as one script. data is the file.
func (s *script) scripts(data []byte, n *document.Node) {
	if n == nil || n.Seen&visited != 0 { // an alias repeats a value that was read before
		return
	}
	n.Seen |= visited
	if cmp.Or(n.Get("if"), n.Get("when"), n.Get("condition"), n.Get("rules")) != nil { // a step or a job with a condition
		defer s.leaveAfter(nil, len(s.entered))
		s.enter(&branch{})
	}
	if files := n.Get("data"); files != nil && n.Get("kind").String() == "ConfigMap" {
		for _, f := range files.Fields { // a ConfigMap is mounted in an unknown folder
			if f.Value.Kind == document.TextKind {
				s.write(&document.Fragment{Text: []byte(mounted + f.Name), From: f.At}, f.Value.Written(data), false, "")
			}
		}
	}
	for _, item := range n.Items {
		s.scripts(data, item)
	}
	for _, name := range []string{"dest", "path"} { // Ansible and cloud-init write a file with these members
		if file, content := n.Get(name), n.Get("content"); file != nil && file.Kind == document.TextKind && content != nil && content.Kind == document.TextKind {
			s.write(&document.Fragment{Text: []byte(file.Text), From: file.At}, content.Written(data), false, "")
		}
		if file := n.Get(name); file.Scalar() && cmp.Or(n.Get("line"), n.Get("block"), n.Get("regexp")) != nil { // Ansible edits it
			s.mayAddTo([]*document.Fragment{{Text: []byte(file.Text)}})
		}
	}
	for _, names := range [][2]string{{"command", "args"}, {"entrypoint", "args"}, {"entrypoint", "command"}} {
		if program, args := n.Get(names[0]), n.Get(names[1]); program != nil && args != nil { // one command
			s.runs(data, &document.Node{Items: slices.Concat(program.Each(), args.Each())})
		}
	}
	for _, f := range n.Fields {
		if f.Name == "uri" || strings.HasSuffix(f.Name, ".uri") || strings.HasSuffix(f.Name, "win_uri") {
			s.uri(data, f)
		}
		s.passToTask(f)
		if runWords.MatchString(f.Name) {
			s.runs(data, f.Value)
			if source := f.Value.Get("source"); source != nil { // a script of Argo
				s.runs(data, source)
			}
		}
		if f.Value.Kind == document.MapKind && slices.Contains([]string{"jobs", "services"}, f.Name) {
			s.separate(f.Value)
		}
		outer := s.inContainer
		s.inContainer = outer || slices.Contains([]string{"containers", "initContainers", "container"}, f.Name)
		s.scripts(data, f.Value)
		s.inContainer = outer
	}
}

// separate records that the members of an object, such as jobs or services, run in no certain order.
func (s *script) separate(n *document.Node) {
	for _, f := range n.Fields {
		s.turn(f.At)
	}
}

// uri reads a request that a task of Ansible sends.
func (s *script) uri(data []byte, task document.Field) {
	defer s.markConditional(len(s.items), len(s.operations))
	args := []*document.Fragment{{Text: []byte("--request")}, {Text: []byte("GET")}}
	for _, f := range task.Value.Fields {
		flag := asCurl[f.Name]
		if flag == "" {
			continue
		}
		value := f.Value.Written(data)
		if !f.Value.Scalar() {
			value = s.budget.json(f.Value, false)
		} else if f.Name == "src" {
			value = document.Join(&document.Fragment{Text: []byte("@"), From: value.From}, value)
		} else if f.Name == "body" && strings.HasPrefix(f.Value.Text, "{{") {
			flag = "--form" // the output of the template is unknown
		}
		args = append(args, &document.Fragment{Text: []byte(flag), From: f.At}, value)
	}
	name := &document.Fragment{Text: []byte(task.Name), From: task.At}
	s.cmd = &shellCommand{words: []*document.Fragment{name}}
	s.request(name, s.readCurl(args))
}

// mounted is the beginning of the path of a file in an unknown folder.
const mounted = "*/"

// runs reads a text as a script, and a list as several scripts or, if an element is a tool,
// as the words of a command.
func (s *script) runs(data []byte, n *document.Node) {
	var words []*document.Fragment
	for _, item := range append(slices.Clone(n.Items), n) {
		if item.Kind == document.ListKind && item != n { // GitLab joins them
			s.runs(data, item)
		} else if item.Kind == document.TextKind && item.Seen&ran == 0 {
			item.Seen |= ran
			words = append(words, s.unescaped(item.Written(data)))
		}
	}
	if slices.ContainsFunc(words, isTool) {
		cmd := &shellCommand{words: words}
		if s.isCompose || s.inContainer {
			for _, w := range words {
				cmd.dollars = append(cmd.dollars, plainDollars(w)...)
			}
			s.markFilledFirst(cmd)
			s.budget.dollars.addCommand(cmd, s.assigned)
		}
		s.command(cmd, 0)
		return
	}
	for _, w := range words {
		s.read(w, 0, false)
	}
}

// execs reads the commands of a resource's local-exec provisioners as one script each.
func (h *hclReader) execs(f *found, b *hclsyntax.Block) {
	for _, inner := range b.Body.Blocks {
		command := inner.Body.Attributes["command"]
		if inner.Type != "provisioner" || !slices.Equal(inner.Labels, []string{"local-exec"}) || command == nil || !h.runsShell(inner.Body) {
			continue
		}
		f.turn(place(inner.TypeRange))
		s := newScript(f)
		if dir := inner.Body.Attributes["working_dir"]; dir != nil {
			s.follow(&shellCommand{words: []*document.Fragment{{Text: []byte("cd")}, h.command(dir.Expr)}})
		}
		s.read(h.command(command.Expr), 0, false)
	}
}

// runsShell reports whether the interpreter of a provisioner is a Unix shell, which is the default.
func (h *hclReader) runsShell(b *hclsyntax.Body) bool {
	named := b.Attributes["interpreter"]
	return named == nil || slices.Contains(shells, path.Base(h.expr(named.Expr).First().String()))
}

// command returns a quoted text or a heredoc with its offsets; expressions in it are
// placeholders.
func (h *hclReader) command(e hclsyntax.Expression) *document.Fragment {
	out := &document.Fragment{From: place(e.Range())}
	parts := []hclsyntax.Expression{e}
	if t, ok := e.(*hclsyntax.TemplateExpr); ok {
		parts = t.Parts
	}
	for _, part := range parts {
		if l, ok := part.(*hclsyntax.LiteralValueExpr); ok && !l.Val.IsNull() && l.Val.Type().FriendlyName() == "string" {
			from := len(out.Text)
			out.Align(l.Val.AsString(), h.src[:min(l.Range().End.Byte, len(h.src))], l.Range().Start.Byte)
			h.budget.dollars.add(plainDollars(out.Sub(from, len(out.Text)))...)
			continue
		}
		at, text := place(part.Range()), h.placeholder(part).Text
		n := h.ofInstance(part)
		if n == nil {
			n = h.local(part)
		}
		if n.Scalar() {
			text = n.Text
		}
		out.Write(text, at)
	}
	return out
}
