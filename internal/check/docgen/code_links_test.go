package docgen

import (
	"cmp"
	"fmt"
	"go/ast"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// pageInText matches a page that code names. The groups are a section in quotation marks, the start of an address, the
// page, an anchor, and a line number. Only a page of another repository is cited with a line number.
var pageInText = regexp.MustCompile(`(?:"([^"]+)" (?:in|of) )?(\S*/blob/main/)?([\w/]*\b[A-Z]{3,}\.md)(?:#([\w-]+))?(:\d)?`)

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

// Each page and section that a comment, a message or a help text names is there.
func TestLinksOfCode(t *testing.T) {
	_, pages := readPages(t)
	anchorsOf := anchorsByPage(pages)
	check := func(file, text string, needsAddress bool) {
		for _, fault := range brokenLinks(anchorsOf, text, needsAddress) {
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
			for node := range ast.Preorder(f.AST) {
				if literal, ok := node.(*ast.BasicLit); ok {
					text, _ := constantText(literal)
					check(file, pageLink.ReplaceAllString(text, ""), needsAddress) // TestLinks checks a link of a generated table
				}
			}
		}
	}
}

// reachesUsers reports whether a package can be a part of a user's program or of linkctl.
func reachesUsers(p repoPackage) bool {
	return !strings.HasPrefix(p.Path, "internal/") || strings.HasPrefix(p.Path, "internal/lib") || strings.HasPrefix(p.Path, "internal/linkctl")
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
		for _, fault := range brokenLinks(anchorsOf, string(text), needsAddress) {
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
