package main

import (
	"os"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
)

func init() { testutil.Setup() }

// asService is the variable that lets the program of the tests run as the service.
const asService = "SERVICE_TEST_RUNS_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(asService) != "" {
		main()
		return
	}
	m.Run()
}
