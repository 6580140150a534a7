package reader

import (
	"cmp"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// A function or a loop is read once, where it is written. This file finds the links that may therefore get another version
// of a file than the one that was read, and makes their configs unknown. It never reads that other version.

// fileAccess says that a command reads, replaces or appends to a file.
type fileAccess struct {
	name                       string
	reads, appends, isOptional bool
	// item is the index of the link that the reading command creates, -1 if there is none.
	item int
	// operation is the same for the first operation of that command.
	operation int
	// origin is the path under which other commands may have changed the lines that were read. It is empty if the
	// script has written them, and has passed them to no program.
	origin string
}

// recordRead records that the current command, which may create the next link, has read lines of a file.
func (s *script) recordRead(name string, lines *document.Fragment) {
	origin := cmp.Or(s.onlyPassed[name], lines.File)
	s.accesses = append(s.accesses, &fileAccess{
		name: name, origin: origin, reads: true, item: len(s.items), operation: len(s.operations),
	})
}

// finishAccesses gives a command that has been read the accesses from an index on.
func (s *script) finishAccesses(cmd *shellCommand, first int) {
	cmd.accesses = s.accesses[first:]
	for _, a := range cmd.accesses {
		if a.item >= len(s.items) {
			a.item = -1
		}
		if a.operation >= len(s.operations) {
			a.operation = -1
		}
	}
}

// fileVersion has the last command that has replaced a file, and those that have appended to it since.
type fileVersion struct {
	base     *fileAccess
	appended []*fileAccess
}

func (v fileVersion) after(write *fileAccess) fileVersion {
	if write.appends {
		return fileVersion{v.base, append(v.appended, write)}
	}
	return fileVersion{base: write}
}

// hasLinesOf reports whether a version has the lines that are checked in the version that was read.
func (v fileVersion) hasLinesOf(read fileVersion) bool {
	if v.base != read.base {
		return v.base == nil && read.base.isOptional // an earlier run of the script may have written it
	}
	return !slices.ContainsFunc(read.appended, func(a *fileAccess) bool { return !a.isOptional && !slices.Contains(v.appended, a) })
}

// callOrder visits the commands of a text in the order of the calls.
type callOrder struct {
	// each gets a command at each of its runs, and whether the command or a call that leads to it may be skipped.
	each func(cmd *shellCommand, mayBeSkipped bool)
	// functionOf has the innermost definition around each command, and functions the definitions that were visited.
	functionOf map[*shellCommand]*shellCommand
	functions  map[string]*shellCommand
	isRunning  map[*shellCommand]bool
	stepsLeft  int
}

// stepsPerCommand limits the work of a [callOrder]. Beyond it, no file counts as wholly read, and no cluster as selected.
const stepsPerCommand = 200

func newCallOrder(commands []*shellCommand) *callOrder {
	o := &callOrder{
		functionOf: map[*shellCommand]*shellCommand{}, functions: map[string]*shellCommand{},
		isRunning: map[*shellCommand]bool{}, stepsLeft: stepsPerCommand * len(commands),
	}
	for _, cmd := range commands {
		for _, inner := range cmd.group {
			if cmd.function != "" && o.functionOf[inner] == nil {
				o.functionOf[inner] = cmd
			}
		}
	}
	return o
}

// visit follows the commands of a function, or those outside all functions if that is nil.
func (o *callOrder) visit(commands []*shellCommand, function *shellCommand, mayBeSkipped bool) {
	for _, cmd := range commands {
		if o.stepsLeft -= 1 + len(cmd.accesses); o.stepsLeft < 0 {
			return
		}
		if o.functionOf[cmd] != function {
			continue
		}
		switch called := o.functions[cmd.name()]; {
		case cmd.function != "":
			o.functions[cmd.function] = cmd
		case cmd.isLoop: // the second round
			o.visit(cmd.group, function, true)
		case called != nil && !o.isRunning[called]:
			o.isRunning[called] = true
			o.visit(called.group, called, mayBeSkipped || cmd.isConditional)
			o.isRunning[called] = false
		}
		o.each(cmd, mayBeSkipped || cmd.isConditional)
	}
}

// versionOrder follows the versions of the files in the order of the calls.
type versionOrder struct {
	*callOrder
	script *script
	// asRead has the version that each reading command was read with, and now the current version of each file.
	asRead map[*fileAccess]fileVersion
	now    map[string]fileVersion
	hasRun map[*fileAccess]bool
}

// forgetOtherVersions makes the configs unknown that the calls and loops among the commands may change.
func (s *script) forgetOtherVersions(commands []*shellCommand) {
	if !slices.ContainsFunc(commands, func(cmd *shellCommand) bool { return cmd.runsLater && len(cmd.accesses) > 0 }) {
		return
	}
	o := versionOrder{
		callOrder: newCallOrder(commands), script: s,
		asRead: map[*fileAccess]fileVersion{}, now: map[string]fileVersion{}, hasRun: map[*fileAccess]bool{},
	}
	var reads []*fileAccess
	for _, cmd := range commands {
		for _, a := range cmd.accesses {
			if !a.reads {
				o.now[a.name] = o.now[a.name].after(a)
			} else if a.item >= 0 {
				o.asRead[a] = o.now[a.name]
				reads = append(reads, a)
			}
		}
	}
	if reads == nil {
		return
	}

	clear(o.now)
	o.each = o.followAccesses
	o.visit(commands, nil, false)
	if o.stepsLeft < 0 {
		for _, a := range reads {
			s.items[a.item].markChangedByCall(a.name)
		}
	}
}

func (o *versionOrder) followAccesses(cmd *shellCommand, _ bool) {
	for _, a := range cmd.accesses {
		if !a.reads {
			o.now[a.name] = o.now[a.name].after(a)
		} else if a.item >= 0 {
			o.compare(a)
		}
	}
}

// compare forgets a link whose first creation lacks lines that were read. After any other difference, they are still checked.
func (o *versionOrder) compare(a *fileAccess) {
	item, read, now := &o.script.items[a.item], o.asRead[a], o.now[a.name]
	isFirst := !o.hasRun[a]
	o.hasRun[a] = true
	o.stepsLeft -= len(now.appended)
	if now.base == read.base && slices.Equal(now.appended, read.appended) {
		return
	}

	o.stepsLeft -= len(now.appended) * len(read.appended)
	if isFirst && (o.stepsLeft < 0 || !now.hasLinesOf(read)) {
		instances := item.instances // they are read at their calls
		*item = unfollowedItem(item.Start, cureOtherVersion)
		item.instances = instances
	}
	item.markChangedByCall(a.name)
}

const cureOtherVersion = "To have it checked, give each version of its files its own name, and write them above the command."

// markChangedByCall records that a file of the link may have other lines than those that were read.
func (i *Item) markChangedByCall(name string) {
	i.context.AllLinesRead = false
	if i.unread != "" {
		return
	}
	i.unread = sourceOf(&document.Fragment{Text: []byte(name)})
	f := unreadFinding("a part of the configuration is unknown: "+i.unread+" may have changed when a function or a loop runs", i.Start)
	f.Cure = cureOtherVersion
	i.addFinding(f)
}
