package servertest_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/servertest"
)

func TestExampleServerPasses(t *testing.T) {
	testsize.Checks(t, 5)
	testsize.Soak(t, 200)
	servertest.Run(t, &server{}, nil)
}
