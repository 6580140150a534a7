package etcdstore

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/apitest"
)

func TestAPI(t *testing.T) { apitest.Check(t, "testdata/api") }
