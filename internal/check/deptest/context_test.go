package deptest

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// A value in a context changes what a call does, and its reader can't see that. Add a parameter instead, or a method to
// internal/lib/seam.
func TestValuesInContexts(t *testing.T) {
	want := []string{
		// Copier.WriteTask must tell a task's call that is in time from a late one. Only the context passes through the
		// server's code between them. Without the value, it reads the store.
		"store/host/internal/tasksync: isDueKey{}",
		"store/internal/answerfault: key{}",  // only for the simulator
		"store/internal/hostcall: hostKey{}", // only for tracing
		// Only for hosttest, which must tell two calls of Fetch with one job apart. A Gate gets no job, only the context.
		"store/internal/hostcall: probeKey{}",
		// Only to record calls that hang; a call does the same without it. The host reaches a Peer through exported
		// methods of the store, which can get no new parameter.
		"store/internal/hostcall: workKey{}",
		// store.New must know a memstore behind the user's wrapper, which passes on nothing but the arguments of its calls.
		"store/internal/kvutil: inMemoryKey{}",
		"store: actorKey{}",
		// FindMirror promises that Topics may call it. Only the context passes through the server's code between them.
		"store: withinTopics{}",
	}

	var got []string
	for _, p := range load(t).Packages {
		isLibrary := p.Path == "store" || strings.HasPrefix(p.Path, "store/host") || strings.HasPrefix(p.Path, "store/internal/")
		if !isLibrary || p.Kind() == tree.Kit {
			continue
		}
		for _, f := range p.Files {
			for node := range ast.Preorder(f.AST) {
				if call, ok := node.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "context.WithValue" {
					got = append(got, p.Path+": "+types.ExprString(call.Args[1]))
				}
			}
		}
	}

	slices.Sort(got)
	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("contexts carry %q, want %q", got, want)
	}
}
