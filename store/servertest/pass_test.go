package servertest_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/store/servertest"
)

func TestExampleServerPasses(t *testing.T) { servertest.Run(t, &server{}, nil) }
