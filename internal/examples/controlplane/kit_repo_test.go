package controlplane_test

import (
	"os"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

func TestAcceptsOnlyValidRequestsOfManyDraws(t *testing.T) {
	testsize.NeedsFull(t)
	validatetest.CheckAccepts(t, accepts, &validatetest.Options{Draws: 3000})
}

func TestWaysOutAreThoseOfTheManual(t *testing.T) {
	manual := readWays(t)
	if len(ways) != len(manual) {
		t.Errorf("the tests have %d ways out, and the manual has %d", len(ways), len(manual))
	}
	for situation, want := range manual {
		if got := ways[situation]; got != want {
			t.Errorf("%s: the tests have %+v, and the manual has %+v", situation, got, want)
		}
	}
}

// readWays reads the table from the manual, by status and fault.
func readWays(t *testing.T) map[string]way {
	page, err := os.ReadFile("../../../fsm/STATES.md")
	if err != nil {
		t.Fatal(err)
	}

	ways := map[string]way{}
	for line := range strings.Lines(string(page)) {
		if cells := strings.Split(strings.Trim(line, "| \n"), " | "); len(cells) == 4 && strings.HasPrefix(cells[0], "PENDING_") {
			ways[cells[0]+", "+cells[1]] = way{cells[2], strings.Contains(cells[3], "records left behind")}
		}
	}
	for _, fault := range faultNames { // the text above the table
		ways["ACTIVE, "+fault] = way{"failover", true}
		ways["PAUSED, "+fault] = way{"failover", true}
	}
	return ways
}
