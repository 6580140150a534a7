package main

import (
	"bytes"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strconv"
	"strings"
)

// movedPackages has today's directory of each internal package that external tests of released commits import under
// another path. A package that was merged into another one has kept its exported names.
var movedPackages = map[string]string{
	"internal/apitest":   "internal/check/apitest",
	"internal/bubble":    "internal/testutil/bubble",
	"internal/codes":     "internal/lib/codes",
	"internal/contract":  "internal/linkctl/contract",
	"internal/cost":      "internal/testutil",
	"internal/document":  "internal/linkctl/document",
	"internal/faultkv":   "internal/testutil/faultkv",
	"internal/golden":    "internal/testutil/golden",
	"internal/loopback":  "internal/testutil",
	"internal/plain":     "internal/lib/plain",
	"internal/postgres":  "internal/testutil/postgres",
	"internal/quote":     "internal/lib/quote",
	"internal/rapidseed": "internal/testutil",
	"internal/redact":    "internal/linkctl/redact",
	"internal/testgc":    "internal/testutil",
	"internal/testsize":  "internal/testutil/testsize",
	"internal/text":      "internal/lib/text",
}

// withTodaysImports returns an old test file in which [movedPackages] have today's paths and their old names. It returns
// other files as they are.
func withTodaysImports(name string, content []byte) []byte {
	if !strings.HasSuffix(name, "_test.go") || hasElement(name, "testdata") {
		return content
	}
	if path.Dir(name) == "store/kv/kvtest" { // its export_test.go is now a part of the external tests
		content = []byte(strings.NewReplacer("kvtest.FirstFailure(", "firstFailure(", "kvtest.Failed", "failed").Replace(string(content)))
	}
	if path.Dir(name) == "store/etcdstore" { // its export_test.go had a store whose commits wait as they do after Open today
		content = bytes.ReplaceAll(content, []byte("etcdstore.OpenPatient("), []byte("etcdstore.Open("))
	}

	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, content, parser.ImportsOnly)
	if err != nil {
		return content // the compiler reports the error
	}

	for _, spec := range slices.Backward(file.Imports) {
		old, isOurs := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), modulePath("")+"/")
		today, hasMoved := movedPackages[old]
		if !isOurs || !hasMoved {
			continue
		}

		text := strconv.Quote(modulePath(today))
		if spec.Name == nil && path.Base(old) != path.Base(today) {
			text = path.Base(old) + " " + text
		}
		from, to := fset.Position(spec.Path.Pos()).Offset, fset.Position(spec.Path.End()).Offset
		content = slices.Concat(content[:from], []byte(text), content[to:])
	}
	return content
}
