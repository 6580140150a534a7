package docgen

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// pageInText matches a page that code names. The groups are a section in quotation marks, the start of an address, the
// page, an anchor, and a line number. Only a page of another repository is cited with a line number.
var pageInText = regexp.MustCompile(`(?:"([^"]+)" (?:in|of) )?(\S*/blob/main/)?([\w/]*\b(?:[A-Z]+-)?[A-Z]{3,}\.md)(?:#([\w-]+))?(:\d)?`)

// A reader of a message or of go doc has no checkout, and so needs an address. Other comments may name a file.
const (
	mayNameFile  = false
	needsAddress = true
)

// brokenLinks returns what is wrong with the pages and the sections that a text names.
func brokenLinks(anchorsOf map[string][]string, text string, needsAddress bool) (faults []string) {
	if !strings.Contains(text, ".md") { // spares nearly all texts the slow expression
		return nil
	}

	for _, m := range pageInText.FindAllStringSubmatch(strings.Join(strings.Fields(text), " "), -1) {
		name, anchor := m[3], cmp.Or(m[4], anchorOf(m[1]))
		hasAddress, isForeign := m[2] != "", m[5] != ""
		if isForeign {
			continue
		}

		hasPage, hasAnchor := false, anchor == ""
		for page, anchors := range anchorsOf {
			if page == name || !hasAddress && strings.HasSuffix(page, "/"+name) {
				hasPage = true
				hasAnchor = hasAnchor || slices.Contains(anchors, anchor)
			}
		}

		switch {
		case !hasPage:
			faults = append(faults, "there is no page "+name)
		case !hasAnchor:
			faults = append(faults, fmt.Sprintf("%s has no section #%s", name, anchor))
		case needsAddress && !hasAddress:
			faults = append(faults, fmt.Sprintf("a user has no file %s; give its address", name))
		}
	}
	return faults
}

func TestBrokenLinks(t *testing.T) {
	const address = "https://example.com/blob/main/"
	anchorsOf := map[string][]string{"docs/BACKUP.md": {"load-a-backup"}}
	for name, c := range map[string]struct {
		text         string
		needsAddress bool
		want         string
	}{
		"address":            {"see " + address + "docs/BACKUP.md#load-a-backup.", needsAddress, ""},
		"another folder":     {address + "BACKUP.md", needsAddress, "there is no page BACKUP.md"},
		"another anchor":     {address + "docs/BACKUP.md#back-up", needsAddress, "docs/BACKUP.md has no section #back-up"},
		"file for a user":    {"BACKUP.md has the steps", needsAddress, "a user has no file BACKUP.md; give its address"},
		"file in a comment":  {"the steps of \"Load a\nbackup\" in BACKUP.md", mayNameFile, ""},
		"another heading":    {`"Back up" of docs/BACKUP.md`, mayNameFile, "docs/BACKUP.md has no section #back-up"},
		"another page":       {"see RECOVERY.md", mayNameFile, "there is no page RECOVERY.md"},
		"another repository": {"LAB4 README.md:205", needsAddress, ""},
	} {
		t.Run(name, func(t *testing.T) {
			if got := strings.Join(brokenLinks(anchorsOf, c.text, c.needsAddress), "; "); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// ownAddress matches an address within this repository, with its path and its anchor. A help text of linkctl adds the
// beginning of the address at run time.
var ownAddress = regexp.MustCompile(`(?:^|github\.com/clusterlink-go/clusterlink)/(?:blob|tree)/main/([\w./-]*\w)/?(?:#([\w-]+))?`)

// brokenAddresses returns what is wrong with the addresses of any file or folder of the repository in a text.
func brokenAddresses(root string, anchorsOf map[string][]string, text string) (faults []string) {
	if !strings.Contains(text, "/main/") { // spares nearly all texts the slow expression
		return nil
	}

	for _, m := range ownAddress.FindAllStringSubmatch(text, -1) {
		name, anchor := m[1], m[2]
		if _, err := os.Stat(filepath.Join(root, name)); err != nil {
			faults = append(faults, "there is no file "+name)
		} else if anchor != "" && !slices.Contains(anchorsOf[name], anchor) {
			faults = append(faults, fmt.Sprintf("%s has no section #%s", name, anchor))
		}
	}
	return faults
}

func TestBrokenAddresses(t *testing.T) {
	const home = "https://github.com/clusterlink-go/clusterlink"
	root, pages := readPages(t)
	anchorsOf := anchorsByPage(pages)
	for name, c := range map[string]struct{ text, want string }{
		"file":               {"see " + home + "/blob/main/go.mod.", ""},
		"missing file":       {home + "/blob/main/store/gone.go", "there is no file store/gone.go"},
		"missing folder":     {home + "/tree/main/gone/", "there is no file gone"},
		"section":            {home + "/tree/main/internal/docs/dev#compatibility", ""},
		"missing section":    {home + "/tree/main/internal/docs/dev#gone", "internal/docs/dev has no section #gone"},
		"end of a help text": {"/blob/main/gone.md\n", "there is no file gone.md"},
		"another repository": {"https://github.com/apache/kafka/blob/main/gone.go", ""},
	} {
		t.Run(name, func(t *testing.T) {
			if got := strings.Join(brokenAddresses(root, anchorsOf, c.text), "; "); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// constantTexts returns the string literals below a node. Literals that are added to each other are one text, because an
// address may be split between them.
func constantTexts(root ast.Node) (texts []string) {
	ast.Inspect(root, func(node ast.Node) bool {
		expr, ok := node.(ast.Expr)
		if !ok {
			return true
		}
		text, isConstant := constantText(expr)
		if isConstant {
			texts = append(texts, text)
			return false
		}
		sum, isSum := expr.(*ast.BinaryExpr)
		if !isSum {
			return true
		}

		texts = append(texts, constantTexts(sum.X)...)
		right, isRightConstant := constantText(sum.Y)
		if isRightConstant && endsInLiteral(sum.X) {
			texts[len(texts)-1] += right
		} else {
			texts = append(texts, constantTexts(sum.Y)...)
		}
		return false
	})
	return texts
}

// endsInLiteral reports whether an expression, or the last term of a sum, is a string literal.
func endsInLiteral(e ast.Expr) bool {
	if sum, ok := e.(*ast.BinaryExpr); ok {
		e = sum.Y
	}
	_, isConstant := constantText(e)
	return isConstant
}

func TestConstantTexts(t *testing.T) {
	expr, err := parser.ParseExpr(`f("a"+"b", home+"/page"+"#section"+name+"c", 1+2)`)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := constantTexts(expr), []string{"ab", "/page#section", "c"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Each page and section that a comment, a message or a help text names is there.
func TestLinksOfCode(t *testing.T) {
	root, pages := readPages(t)
	anchorsOf := anchorsByPage(pages)
	check := func(file, text string, needsAddress bool) {
		for _, fault := range slices.Concat(brokenLinks(anchorsOf, text, needsAddress), brokenAddresses(root, anchorsOf, text)) {
			t.Errorf("%s: %s", file, fault)
		}
	}

	for _, p := range repository(t) {
		for _, f := range slices.Concat(p.Files, p.Tests) {
			for _, comment := range f.AST.Comments {
				check(path.Join(p.Path, path.Base(f.Name)), comment.Text(), mayNameFile)
			}
		}

		for _, f := range p.Files {
			file := path.Join(p.Path, path.Base(f.Name))
			for _, text := range docComments(t, p, f) {
				check(file, text, needsAddress)
			}
			if !reachesUsers(p) {
				continue
			}
			for _, text := range constantTexts(f.AST) {
				check(file, pageLink.ReplaceAllString(text, ""), needsAddress) // TestLinks checks a link of a generated table
			}
		}
	}
}

// A page gives an address instead of a relative link where it shows the output of a program.
func TestAddressesInPages(t *testing.T) {
	root, pages := readPages(t)
	anchorsOf := anchorsByPage(pages)
	for page, text := range pages {
		for _, fault := range brokenAddresses(root, anchorsOf, text) {
			t.Errorf("%s: %s", page, fault)
		}
	}
}

// reachesUsers reports whether a package can be a part of a user's program or of linkctl. Users copy the examples.
func reachesUsers(p repoPackage) bool {
	inner, isInternal := strings.CutPrefix(p.Path, "internal/")
	folder, _, _ := strings.Cut(inner, "/")
	return !isInternal || slices.Contains([]string{"examples", "lib", "linkctl"}, folder)
}

// linkctl prints these scripts.
func TestLinksOfScripts(t *testing.T) {
	root, pages := readPages(t)
	anchorsOf := anchorsByPage(pages)
	files := os.DirFS(root)

	scripts := 0
	err := fs.WalkDir(files, "internal/linkctl/doctor/internal/shellparts", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".sh" {
			return err
		}
		scripts++
		text, err := fs.ReadFile(files, name)
		for _, fault := range slices.Concat(brokenLinks(anchorsOf, string(text), needsAddress), brokenAddresses(root, anchorsOf, string(text))) {
			t.Errorf("%s: %s", name, fault)
		}
		return err
	})
	if err != nil || scripts == 0 {
		t.Fatalf("%d scripts were read: %v", scripts, err)
	}
}

// linkctl's reports link each problem to the section with its code.
func TestEachRuleHasASection(t *testing.T) {
	_, pages := readPages(t)
	sections := anchors(pages["validate/RULES.md"])
	for _, rule := range validate.Rules() {
		if !slices.Contains(sections, string(rule.Code)) {
			t.Errorf("validate/RULES.md has no section #%s", rule.Code)
		}
	}
}
