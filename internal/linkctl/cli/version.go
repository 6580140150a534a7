package cli

import (
	"cmp"
	"flag"
	"runtime"

	"github.com/clusterlink-go/clusterlink/internal/lib/release"
)

func runVersion(e *env, _ *flag.FlagSet) action {
	return func([]string) int {
		return e.print("linkctl " + cmp.Or(release.Version(), "(devel)") + " " + runtime.Version())
	}
}
