package lint

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// ignores are the suppressions of a file. The zero value has none.
type ignores struct {
	list []reader.Suppression
	// lines has, for each code, the lines on which it is suppressed.
	lines map[link.Code][]lines
}

// lines are the ranges of lines on which a code is suppressed, sorted by their first line. The
// end of a range is the greatest end so far, so that one search finds out whether a line is in
// any of them. all is set if the code is suppressed in the whole file.
type lines struct {
	from, to int
	all      bool
}

func newIgnores(list []reader.Suppression) ignores {
	s := ignores{list, map[link.Code][]lines{}}
	for i := range list {
		next := lines{list[i].From, list[i].To, list[i].File()}
		for _, code := range list[i].Codes {
			of := s.lines[code]
			if len(of) > 0 {
				last := of[len(of)-1]
				next.to, next.all = max(next.to, last.to), next.all || last.all
				next.from = max(next.from, last.from)
			}
			s.lines[code] = append(of, next)
		}
	}
	return s
}

// covers reports whether a problem with that code is suppressed on that line.
func (s *ignores) covers(code link.Code, line int) bool {
	of := s.lines[code]
	if len(of) == 0 {
		return false
	}
	n, _ := slices.BinarySearchFunc(of, line+1, func(l lines, line int) int { return l.from - line })
	return of[len(of)-1].all || n > 0 && of[n-1].to >= line
}

// Suppress removes the problems that the flags exclude. It also removes, and counts, those
// that comments or the configuration file suppress, and those in the baseline. The others get
// the severity that the configuration file sets.
func (l *Linter) Suppress(d *Definition) {
	l.applySettings(d)
	l.Baseline.drop(d, l.Identify)
}

// applySettings is [Linter.Suppress] without the baseline.
func (l *Linter) applySettings(d *Definition) {
	for i := range d.Problems {
		p := &d.Problems[i]
		p.Severity = cmp.Or(d.Settings.Rules[p.Code], p.Severity)
	}
	d.Problems = slices.DeleteFunc(d.Problems, func(p validate.Problem) bool {
		if p.Severity == severityOff {
			d.Suppressed++
			return true
		}
		if slices.Contains(l.Ignored, p.Code) || l.Quiet && !l.Counts(&p) {
			return true
		}
		covered := d.isIgnored(&p)
		if covered {
			d.Suppressed++
		}
		return covered
	})
}

// Notice is a remark about a file, not a problem of its definitions.
type Notice struct {
	Line int
	Text string
}

// Notices reports a format that is probably wrong, and comments with unknown codes, once for
// each file and code. They don't change the exit code, because the file may have been written
// for another version of this command.
func (d *Definition) Notices() []Notice {
	if d.Err != nil || d.Item.Index > 0 {
		return nil
	}
	var list []Notice
	if text := bytes.TrimSpace(d.Data); d.Name == StdinName && d.Format == reader.JSON && len(text) > 0 && !strings.ContainsRune("{[", rune(text[0])) {
		list = append(list, Notice{1, "standard input is read as JSON; name another format with --input"})
	}
	told := map[link.Code]bool{}
	for _, s := range d.ignores.list {
		for _, code := range s.Codes {
			if told[code] {
				continue
			}
			told[code] = true
			if err := KnownCode(code); err != nil {
				list = append(list, Notice{s.Line, "linkctl:ignore: " + err.Error()})
			}
			if len(list) == maxNotices {
				return append(list, Notice{s.Line, "linkctl:ignore: more codes may be unknown; only the first are reported"})
			}
		}
	}
	return list
}

const maxNotices = 100
