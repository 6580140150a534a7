package docgen

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/check/tree"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkafsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

var (
	// sourceRow begins a row of a table of fsm/SOURCES.md: a document or a fact.
	sourceRow = regexp.MustCompile(`^\| ([A-Z][A-Z0-9]*(?:-[A-Z]+|-\*)?) \|`)
	// factID is the id of a fact, or a range of them ("P1 to P4").
	factID = regexp.MustCompile(`\b([MLKTPXSV])([1-9][0-9]?)(?:(?: to |-)([MLKTPXSV])([1-9][0-9]?))?\b`)
	// documentKey is what may be the key of a document.
	documentKey = regexp.MustCompile(`\b[A-Z][A-Z0-9]+(?:-[A-Z]+)?\b`)
)

// sources reads fsm/SOURCES.md: the text of each row by its key or id.
func sources(t *testing.T, root string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "fsm", "SOURCES.md"))
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]string{}
	for line := range strings.Lines(string(text)) {
		m := sourceRow.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		if rows[m[1]] != "" {
			t.Errorf("fsm/SOURCES.md: %s stands there twice", m[1])
		}
		rows[m[1]] = line[len(m[0]):]
	}
	return rows
}

// facts lists the ids in a text, and of a range those between its ends that there are.
func facts(text string, rows map[string]string) (ids []string) {
	for _, m := range factID.FindAllStringSubmatch(text, -1) {
		first, _ := strconv.Atoi(m[2])
		last := first
		if m[3] == m[1] {
			last, _ = strconv.Atoi(m[4])
		}
		for n := first; n <= last; n++ {
			if id := m[1] + strconv.Itoa(n); n == first || n == last || rows[id] != "" {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// prose is what a Go file says: its comments and, outside tests, its strings.
func prose(name string, src []byte) string {
	var s scanner.Scanner
	var b strings.Builder
	files := token.NewFileSet()
	s.Init(files.AddFile(name, -1, len(src)), src, nil, scanner.ScanComments)
	for {
		_, tok, lit := s.Scan()
		switch {
		case tok == token.EOF:
			return b.String()
		case tok == token.COMMENT, tok == token.STRING && !strings.HasSuffix(name, "_test.go"):
			b.WriteString(lit + "\n")
		}
	}
}

// TestSources: a fact that is cited stands in fsm/SOURCES.md, and what stands there is
// cited, by code, by a reference or by another row.
func TestSources(t *testing.T) {
	root, err := tree.Root()
	if err != nil {
		t.Fatal(err)
	}
	rows := sources(t, root)
	cited := map[string]bool{}
	cite := func(file, text string) {
		for _, id := range facts(text, rows) {
			cited[id] = true
			if rows[id] == "" && file != "fsm/SOURCES.md" {
				t.Errorf("%s: cites %s, which fsm/SOURCES.md doesn't have", file, id)
			}
		}
		for _, key := range documentKey.FindAllString(text, -1) {
			cited[key] = true
		}
	}
	err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == "testdata" || d.Name() == ".git") {
			return filepath.SkipDir
		}
		name, _ := filepath.Rel(root, path)
		isGo := strings.HasSuffix(name, ".go")
		if !isGo && name != filepath.FromSlash("validate/RULES.md") && name != filepath.FromSlash("fsm/STATES.md") {
			return nil
		}
		src, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if isGo {
			cite(name, prose(name, src))
		} else {
			cite(name, string(src))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range rows {
		cite("fsm/SOURCES.md", text)
	}
	for id := range rows {
		if !cited[strings.TrimSuffix(id, "-*")] && !cited[id] {
			t.Errorf("fsm/SOURCES.md: nothing cites %s", id)
		}
	}
}

// TestRowsCiteSources: each part of the source of a key or a rule begins with a
// document or a fact; so does that of an outcome, unless it is inferred.
func TestRowsCiteSources(t *testing.T) {
	root, err := tree.Root()
	if err != nil {
		t.Fatal(err)
	}
	rows := sources(t, root)
	check := func(what string, s link.Source, c link.Confidence, may bool) {
		if s == "" || !c.Known() {
			t.Errorf("%s: source %q, confidence %q", what, s, c)
		}
		for part := range strings.SplitSeq(string(s), ";") {
			word := strings.TrimSpace(part)
			if end := strings.IndexAny(word, " ,:"); end >= 0 {
				word = word[:end]
			}
			kind, _, _ := strings.Cut(word, "-")
			if rows[word] == "" && rows[kind] == "" && rows[kind+"-*"] == "" && !may {
				t.Errorf("%s: %q begins with nothing that fsm/SOURCES.md has", what, part)
			}
		}
	}
	for _, k := range append(link.Keys(), kafkamirror.Keys()...) {
		check(k.Name, k.Source, k.Confidence, false)
	}
	for _, r := range validate.Rules() {
		check(string(r.Code), r.Source, r.Confidence, false)
	}
	for _, table := range []*fsm.Table{fsm.Link(), fsm.Task(), fsm.Mirror(), kafkafsm.Partition(), kafkafsm.Topic()} {
		for _, r := range table.Rows() {
			check(table.Name()+": "+string(r.From)+", "+string(r.On), r.Source, r.Confidence, r.Confidence == link.Inferred)
			if rows[r.Row] == "" {
				t.Errorf("%s: %s, %s rests on %q, which fsm/SOURCES.md doesn't have", table.Name(), r.From, r.On, r.Row)
			}
		}
	}
}
