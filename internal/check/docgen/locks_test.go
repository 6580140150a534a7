package docgen

import (
	"go/ast"
	"go/types"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

func TestEachMutexOfTheHostHasAPlaceInTheOrder(t *testing.T) {
	const page = "internal/docs/dev/COPIER.md"
	root, pages := readPages(t)
	tr, err := loadModule(root)
	if err != nil {
		t.Fatal(err)
	}

	mutexes := mutexesOf(tr.Lookup("store/host"))
	if len(mutexes) == 0 {
		t.Fatal("no mutex was found")
	}
	for _, name := range mutexes {
		if !strings.Contains(pages[page], "\n| `"+name+"` |") {
			t.Errorf("%s lacks %s; add it to the order of the locks", page, name)
		}
	}
}

// mutexesOf returns the fields of a package's structs that are mutexes, as "type.field".
func mutexesOf(p *tree.Package) (names []string) {
	for _, f := range p.Files {
		var typeName string
		for node := range ast.Preorder(f.AST) {
			switch n := node.(type) {
			case *ast.TypeSpec:
				typeName = n.Name.Name
			case *ast.Field:
				if strings.HasSuffix(types.ExprString(n.Type), "Mutex") {
					for _, field := range n.Names {
						names = append(names, typeName+"."+field.Name)
					}
				}
			}
		}
	}
	return names
}
