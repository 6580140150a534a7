package reader

import (
	"io/fs"
	"path"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

// whereabouts tells whether a path still leads to the file that it led to. Changes of the folder are not followed:
// later relative paths are matched by name. After mv, or the copy of a folder, a pattern or an unknown file, each file is
// a guess until the script writes it.
type whereabouts struct {
	// visit is 0 in the script's own folder, and has a new number after each other change of the folder. visits counts these.
	visit, visits int
	// shuffledAt is the offset of the last command that may have replaced files that it does not name.
	shuffledAt link.Offset
	// copiedAt has the offset of the last copy of something unknown, which may be a folder, to each path.
	copiedAt map[string]link.Offset
	// writes has the last write to each path.
	writes map[string]fileWrite
	// guessed is set if the current command has read a file that may be another one than it gets.
	guessed bool
	// guessedFile is the [Context.GuessedFile] of the current command.
	guessedFile string
}

// fileWrite has the visit that the path of a written file is relative to, and whether its text is from a guessed file.
type fileWrite struct {
	visit       int
	guessed     bool
	guessedFile string
}

// isInCopiedFolder reports whether the copy of a folder may have replaced a file since it was written.
func (s *script) isInCopiedFolder(name string) bool {
	for inner, folder := name, path.Dir(name); folder != inner; inner, folder = folder, path.Dir(folder) {
		if s.copiedAt[folder] > s.writtenAt[name] {
			return true
		}
	}
	return false
}

// moved reports whether the script may be in another folder than its own.
func (w *whereabouts) moved() bool { return w.visit != 0 }

func (w *whereabouts) leave() {
	w.visits++
	w.visit = w.visits
}

// mayReturn records the end of a subshell, branch or function that has changed the folder.
func (w *whereabouts) mayReturn() {
	if w.moved() {
		w.leave()
	}
}

// visitOf returns the visit on which the meaning of a result of [script.path] depends, 0 if there is none.
func (w *whereabouts) visitOf(name string, own bool) int {
	if own || path.IsAbs(name) {
		return 0
	}
	return w.visit
}

func changesFolder(cmd *shellCommand) bool {
	return len(cmd.words) > 0 && slices.Contains([]string{"cd", "pushd", "popd"}, cmd.words[0].String())
}

// followFolder records whether a command changes the folder.
func (s *script) followFolder(cmd *shellCommand) {
	switch {
	case changesFolder(cmd):
		s.leave()
		if folder, own := s.path(cmd.words[len(cmd.words)-1].String()); own && folder == "." {
			s.visit = 0
		}
	case slices.ContainsFunc(cmd.group, changesFolder):
		s.mayReturn()
	}
}

// isFolder reports whether the target of a copy is known to be a folder.
func (s *script) isFolder(target string) bool {
	name, own := s.path(target)
	if base := path.Base(name); base == "." || base == ".." || name == "$PWD" || name == "$(pwd)" {
		return true
	}
	if s.disk.all == nil || path.IsAbs(name) || s.visitOf(name, own) != 0 {
		return false
	}
	info, err := fs.Stat(s.disk.all, path.Join(s.disk.dir, name))
	return err == nil && info.IsDir()
}
