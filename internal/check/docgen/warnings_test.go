package docgen

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

const recoveryPage = "internal/docs/RECOVERY.md"

// firstCell matches the first cell of a row.
var firstCell = regexp.MustCompile(`(?m)^\|[^|\n]*`)

// An operator finds each warning of a server on the page of messages, and the page lists none that is gone.
func TestRecoveryHasEachWarning(t *testing.T) {
	_, pages := readPages(t)
	_, section, _ := strings.Cut(pages[recoveryPage], "### Warnings in the log\n")
	section, _, _ = strings.Cut(section, "\n#")

	var listed []string
	for _, cell := range firstCell.FindAllString(section, -1) {
		for _, words := range quoted.FindAllString(cell, -1) {
			if words != `"pgstore:"` { // the backend puts it before each of its warnings
				listed = append(listed, strings.Trim(words, `"`))
			}
		}
	}

	var logged []string
	for _, p := range repository(t) {
		isServer := strings.HasPrefix(p.Path, "store") && p.Kind() != tree.Command && p.Kind() != tree.Kit
		if !isServer {
			continue
		}
		for _, f := range p.Files {
			logged = append(logged, warnings(f.AST)...)
		}
	}
	if len(logged) == 0 {
		t.Fatal("no warning was found in the code")
	}

	for _, message := range logged {
		if !slices.ContainsFunc(listed, func(start string) bool { return strings.HasPrefix(message, start) }) {
			t.Errorf(`%s lacks the warning %q; add its first words to "Warnings in the log"`, recoveryPage, message)
		}
	}
	for _, start := range listed {
		if !slices.ContainsFunc(logged, func(message string) bool { return strings.HasPrefix(message, start) }) {
			t.Errorf("%s lists the warning %q, which nothing logs", recoveryPage, start)
		}
	}
}

// A search of the page's file finds a message only if no line break is within its words.
func TestRecoveryKeepsEachQuotationOnOneLine(t *testing.T) {
	_, pages := readPages(t)
	for i, line := range strings.Split(pages[recoveryPage], "\n") {
		if strings.Count(line, `"`)%2 != 0 {
			t.Errorf("%s:%d: a quotation begins or ends on another line", recoveryPage, i+1)
		}
	}
}

// warnings returns the messages that a file logs as warnings or errors. Such a call has one of these levels among its
// arguments, or a name that begins with "warn".
func warnings(file *ast.File) (messages []string) {
	for node := range ast.Preorder(file) {
		call, ok := node.(*ast.CallExpr)
		if !ok {
			continue
		}
		isWarning := strings.HasPrefix(strings.ToLower(selectedName(call.Fun)), "warn") ||
			slices.ContainsFunc(call.Args, func(arg ast.Expr) bool {
				return selectedName(arg) == "LevelWarn" || selectedName(arg) == "LevelError"
			})
		if !isWarning {
			continue
		}

		for _, arg := range call.Args {
			if text, ok := constantText(arg); ok {
				messages = append(messages, text)
				break
			}
		}
	}
	return messages
}

// selectedName returns the b of an expression a.b, and otherwise "".
func selectedName(e ast.Expr) string {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		return selector.Sel.Name
	}
	return ""
}

// constantText returns the value of a string literal, or of a sum of such literals.
func constantText(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil && e.Kind == token.STRING
	case *ast.BinaryExpr:
		left, isLeftConstant := constantText(e.X)
		right, isRightConstant := constantText(e.Y)
		return left + right, isLeftConstant && isRightConstant
	}
	return "", false
}
