package hosttest_test

import (
	"flag"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
)

func init() { testutil.Relax() }

func TestMain(m *testing.M) {
	if err := flag.Set("test.parallel", "8"); err != nil { // unless the command line says otherwise; many checks wait in real time
		panic(err)
	}
	m.Run()
}
