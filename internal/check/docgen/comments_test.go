package docgen

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

var (
	// commitID matches the short id of a commit, which has digits and letters.
	commitID = regexp.MustCompile(`\b(?:[0-9]+[a-f]|[a-f]+[0-9])[0-9a-f]*\b`)
	// quoted matches an example in quotation marks.
	quoted = regexp.MustCompile(`"[^"]*"`)
	// peerClause matches a clause of work.Peer, which go doc prints, but which looks like the id of a fact.
	peerClause = regexp.MustCompile(`\bP[1-7]\b`)
)

// citedDocument matches the key of a document in fsm/SOURCES.md, except those that are also plain words, such as CLI,
// unless a line number or a file follows.
var citedDocument = regexp.MustCompile(`\b(?:(?:CP)?OAS|CPSDK|KR|RU|KRUN|KBROKER|KTRUNK|KPROTO|TF|TFDATA|KCP|CFKX|CRD33|CPCAP|PSCFK|DRTOOL|SEED|WALK|APACHE|DOC-[A-Z]+|PAT\d|LAB\d+|ISS-\w+)\b|\b(?:CLI|SDK|CRD|AWS) (?:\d+|\S+\.\w+:\d+)`)

// unexplained returns the first id of a fact, a document or a commit in a comment, except those in examples.
func unexplained(comment string) string {
	comment = quoted.ReplaceAllString(comment, "")
	for _, id := range commitID.FindAllString(comment, -1) {
		if len(id) == 7 || len(id) == 8 {
			return id
		}
	}
	return cmp.Or(factID.FindString(comment), citedDocument.FindString(comment))
}

func TestUnexplained(t *testing.T) {
	for comment, want := range map[string]string{
		"One half on the destination (" + "P" + "1).": "P" + "1",
		"Secrets that f8e6865 sealed.":                "f8e6865",
		"The modes (OAS 16870).":                      "OAS",
		"The CLI prints it (CLI list.go:31).":         "CLI list.go:31",
		`A row, such as "T20", of 1048576 bytes.`:     "",
	} {
		if got := unexplained(comment); got != want {
			t.Errorf("%s: %q, want %q", comment, got, want)
		}
	}
}

// What go doc prints can be read without fsm/SOURCES.md and without the history.
func TestDocCommentsStandAlone(t *testing.T) {
	for _, p := range repository(t) {
		for _, f := range p.Files {
			for _, text := range docComments(t, p, f) {
				if strings.HasPrefix(p.Path, "fsm/work") {
					text = peerClause.ReplaceAllString(text, "")
				}
				if id := unexplained(text); id != "" {
					t.Errorf("%s, %s: a doc comment cites %s; say it in words", p.Path, f.Name, id)
				}
			}
		}
	}
}

// docComments returns the comments of a file that go doc prints for a user of the library.
func docComments(t *testing.T, p repoPackage, f *tree.File) (texts []string) {
	t.Helper()
	if p.Kind() == tree.Internal || p.Kind() == tree.Command {
		return nil
	}

	exported, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Src, parser.ParseComments|parser.SkipObjectResolution) // a copy, to be filtered
	if err != nil {
		t.Fatal(err)
	}
	ast.FileExports(exported)
	for node := range ast.Preorder(exported) {
		if comment, ok := node.(*ast.CommentGroup); ok {
			texts = append(texts, comment.Text())
		}
	}
	return texts
}
