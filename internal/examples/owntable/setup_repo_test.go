package owntable

import (
	"flag"
	"os"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// A copy of the example can't import testsize, so the quick size of its tests is set for the whole package.
func init() {
	testutil.Setup()
	if testsize.Full() || os.Getenv("RAPID_CHECKS") != "" {
		return
	}
	if err := flag.Set("rapid.checks", "15"); err != nil {
		panic(err)
	}
}
