package reader

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// A file may have other lines by the time that a command uses it. Its lines are checked as they are. The link gets a
// [Context.ChangedBy] if the script shows an edit, and a [Context.NotApplied] if it only passes the file to a command.

// inspectors are programs that leave a file as it is, and gitQueries the commands of git that do.
var (
	inspectors = strings.Fields(`linkctl sha1sum sha256sum sha512sum shasum md5sum cksum cmp realpath readlink basename dirname
		egrep fgrep rg bat nl od hexdump du type findstr get-content get-item get-filehash test-path select-string write-host write-output`)
	gitQueries = strings.Fields("add commit diff log ls-files show status")
)

// isInspector reports whether a command is known to leave the files that it is given as they are.
func isInspector(tool string, args []*document.Fragment) bool {
	isGitQuery := tool == "git" && len(args) > 0 && slices.Contains(gitQueries, args[0].String())
	return isGitQuery || slices.Contains(inspectors, strings.ToLower(tool))
}

// passFiles records the arguments of the current command, an unknown program or function that may edit them.
func (s *script) passFiles(program *document.Fragment, args []*document.Fragment) {
	tool := toolOf(program)
	isRule := s.makefile != nil && (strings.HasSuffix(tool, ":") || s.makefile.byTarget[program.String()] != nil && hasWord(args, ":"))
	inspects := isInspector(tool, args) || strings.HasPrefix(tool, "kafka-") || onlyReads(tool)
	edits := editsInPlace.MatchString(tool + " " + joinWords(args))

	for _, w := range args {
		name := s.pathInArgument(w)
		if s.files[name] != nil && !s.open[name] {
			s.onlyPassed[name] = name
		}
		switch {
		case edits:
			s.editedBy[name] = cmp.Or(s.editedBy[name], s.cmd)
		case !isRule && !inspects:
			s.passedBy[name] = cmp.Or(s.passedBy[name], s.cmd)
			s.cmd.passed = append(s.cmd.passed, name)
		}
	}
}

// editsInPlace matches the commands that write to a file which they are given, such as perl -i, and sed -i under
// a name that [script.writeFiles] does not follow.
var editsInPlace = regexp.MustCompile(`^\W*(?i:g?sed|perl)\W* (?:.* )?-[-Enpr]*i|^(?:g?awk|yq) (?:.* )?--?i|^sort (?:.* )?--?o`)

// isOnlyPassed reports whether an open file would be wholly known, if no unknown command got it as an argument.
func (s *script) isOnlyPassed(name string) bool {
	return s.onlyPassed[name] != "" && s.hiddenBy[slot{name, true}] == nil
}

// editingTasks matches the modules of Ansible that change or replace a file.
var editingTasks = regexp.MustCompile(`(?:^|\.)(?:lineinfile|blockinfile|replace|ini_file|template|copy|get_url)$`)

// passToTask records the file that a member of a YAML object changes, if the member is a task of Ansible.
func (s *script) passToTask(task document.Field) {
	if !editingTasks.MatchString(task.Name) {
		return
	}
	file := cmp.Or(task.Value.Get("dest"), task.Value.Get("path"))
	if !file.Scalar() || file.Text == task.Value.Get("src").String() {
		return
	}
	name, _ := s.path(file.Text)
	editor := &shellCommand{words: []*document.Fragment{{Text: []byte(task.Name), From: task.At}}}
	s.editedBy[name] = cmp.Or(s.editedBy[name], editor)
}

// findEditingCalls records the files that are passed to a function of the script which writes to that parameter.
func (s *script) findEditingCalls(commands []*shellCommand) {
	type write struct{ function, file string }
	writes := map[write]bool{}
	for cmd, definition := range newCallOrder(commands).functionOf {
		for _, a := range cmd.accesses {
			if !a.reads {
				writes[write{definition.function, strings.Trim(a.name, "${}")}] = true
			}
		}
	}

	for _, cmd := range commands {
		for i, name := range cmd.passed {
			if writes[write{cmd.name(), strconv.Itoa(i + 1)}] || writes[write{cmd.name(), "@"}] {
				s.editedBy[name] = cmp.Or(s.editedBy[name], cmd)
			}
		}
	}
}

// markEditedFiles marks the links of the commands whose files a program or make may have changed.
func (s *script) markEditedFiles(commands []*shellCommand) {
	s.findEditingCalls(commands)
	for _, cmd := range commands {
		for _, a := range cmd.accesses {
			switch {
			case a.origin == "":
			case a.item >= 0:
				item := &s.items[a.item]
				s.markEditedFile(&item.context, cmd, a.origin, item.unread == "")
			case a.operation >= 0 && s.operations[a.operation].context.AllLinesRead:
				s.markEditedFile(&s.operations[a.operation].context, cmd, a.origin, false)
			}
		}
	}
}

// markEditedFile records what may have changed a file before a command reads it. Unless the request counts as wholly
// read, an edit needs no [Context.ChangedBy].
func (s *script) markEditedFile(c *context, cmd *shellCommand, file string, isWhollyRead bool) {
	mayPrecede := func(other *shellCommand) bool {
		return other != nil && (other.offset() < cmd.offset() || cmd.runsLater || s.makefile != nil)
	}
	name := sourceOf(&document.Fragment{Text: []byte(file)})

	var editor string
	switch {
	case mayPrecede(s.editedBy[file]):
		editor = describeCommand(s.editedBy[file]) + ", which is given " + name + ","
	case s.makefile != nil && s.isMadeByRule(file):
		editor = "the rule that makes " + name
	case mayPrecede(s.passedBy[file]):
		c.NotApplied = "any edit of " + name + " by " + describeCommand(s.passedBy[file])
		c.FileEditedBy = describeCommand(s.passedBy[file]) + ", which is given " + name + ","
		return
	default:
		return
	}

	c.AllLinesRead, c.FileEditedBy = false, editor
	if isWhollyRead {
		c.ChangedBy = cmp.Or(c.ChangedBy, editor)
	}
}

// describeCommand names a command for a message, unless its name is an expression or may be a secret.
func describeCommand(cmd *shellCommand) string {
	name := path.Base(strings.TrimLeft(cmd.name(), "@-+"))
	if fieldName(name) != name {
		return "a command"
	}
	return "the command " + name
}

// isMadeByRule reports whether a file may be a target of the makefile, also through a pattern or a variable.
func (s *script) isMadeByRule(file string) bool {
	for _, target := range s.makefile.targets {
		s.targetSteps++
		for _, name := range s.possiblePaths(target) {
			prefix, suffix, isPattern := strings.Cut(name, "%")
			hasPrefix := strings.HasPrefix(file, prefix) || strings.HasPrefix(path.Base(file), prefix)
			if path.Clean(name) == file || isPattern && name != "%" && hasPrefix && strings.HasSuffix(file, suffix) {
				return true
			}
		}
		if s.targetSteps > maxTargetSteps {
			return true
		}
	}
	return false
}
