package reader

import (
	"bytes"
	"iter"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// A file is open if it may have more lines than are known. Its known lines are checked, but nothing is missing from it, and
// a definition that uses it is not wholly read.

// linesOf is like [script.file], but also returns the known lines of a file that another target of make changes, and
// reports whether the file is open.
func (s *script) linesOf(w *document.Fragment) (name string, lines *document.Fragment, isOpen bool) {
	name, lines = s.file(w)
	if lines == nil && s.files[name] != nil && s.dependsOnTargets(w, name) {
		return name, s.linesOfFirstTarget(w, name), true
	}
	return name, lines, s.open[name]
}

// knownLines returns the known lines of an open file, nil if there are none or the file is not open.
func (s *script) knownLines(w *document.Fragment) *document.Fragment {
	if len(s.open) == 0 {
		return nil
	}
	name, lines, isOpen := s.linesOf(w)
	if !isOpen || lines == nil {
		return nil
	}

	of := slot{name, true}
	if lines.File != "" || s.hiddenBy[of] == nil { // otherwise a file of that name on the disk has lines that were not read
		s.settings[name] = true
	}
	s.use(of)
	s.recordRead(name, lines)
	if s.isSetByCaller(of) {
		s.usersOfLines[of] = append(s.usersOfLines[of], s.cmd)
	}
	return s.budget.take(lines)
}

// linesThatStay returns the lines that a file has whether or not a branch has run, from its states before and after the
// branch. If only this branch writes the file, they are the lines that it writes.
func (s *script) linesThatStay(name string, before, after slotState) *document.Fragment {
	if len(before.copies) > 1 || len(after.copies) > 1 || s.isOutdated[name] {
		return nil
	}
	if !after.isRewritten {
		return s.keep(before.text)
	}

	if !before.isSet {
		before.text = s.disk.read(name)
	}
	if before.text == nil && before.rewrites == 0 {
		return s.keep(after.text)
	}
	return commonLines(s.budget.take(s.keep(after.text)), s.budget.take(s.keep(before.text)))
}

// keep returns the complete lines of a text, to which something unknown may be appended. Each later use of them counts
// against the budget, so it returns nil long before that is spent: a log with many optional lines must not end the reading.
func (s *script) keep(t *document.Fragment) *document.Fragment {
	if t == nil || s.budget.used+len(t.Text) > maxUsed/4 {
		return nil
	}
	end := bytes.LastIndexByte(t.Text, '\n') + 1
	for isContinued(t.Text[:end]) {
		end = bytes.LastIndexByte(t.Text[:end-1], '\n') + 1
	}
	if end == 0 {
		return nil
	}
	return t.Sub(0, end)
}

// commonLines returns the lines of a that b has too.
func commonLines(a, b *document.Fragment) *document.Fragment {
	if a == nil || b == nil {
		return nil
	}
	inB := map[string]bool{}
	for _, line := range wholeLines(b.Text) {
		inB[string(line)] = true
	}
	return selectLines(a, func(line *document.Fragment) bool { return inB[line.String()] })
}

// selectLines returns the wanted lines of a text, nil if there are none.
func selectLines(t *document.Fragment, isWanted func(line *document.Fragment) bool) *document.Fragment {
	var unwanted [][]int
	for from, line := range wholeLines(t.Text) {
		if to := from + len(line); !isWanted(t.Sub(from, to)) {
			unwanted = append(unwanted, []int{from, to})
		}
	}
	selected := t.Without(unwanted)
	if len(selected.Text) == 0 {
		return nil
	}
	return selected
}

// wholeLines yields the lines of a text with their indexes. Lines that a backslash joins are one line.
func wholeLines(text []byte) iter.Seq2[int, []byte] {
	return func(yield func(int, []byte) bool) {
		from, to := 0, 0
		for line := range bytes.Lines(text) {
			to += len(line)
			if isContinued(line) && to < len(text) {
				continue
			}
			if !yield(from, text[from:to]) {
				return
			}
			from = to
		}
	}
}

// isContinued reports whether a text ends with a backslash and a line end.
func isContinued(text []byte) bool {
	return bytes.HasSuffix(text, []byte("\\\n")) || bytes.HasSuffix(text, []byte("\\\r\n"))
}
