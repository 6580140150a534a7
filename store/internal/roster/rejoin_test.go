package roster

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
)

// A host that stays out reads the roster each second.
func TestAHostStaysOutAfterLosses(t *testing.T) {
	const short = 59 * time.Second
	for name, want := range map[string]struct {
		stays        []time.Duration
		reads, waits int
	}{
		"no loss":                  {nil, 1, 0},
		"one loss":                 {[]time.Duration{short}, 1, 0},
		"two losses":               {[]time.Duration{short, short}, 3, 1},
		"three losses":             {[]time.Duration{short, short, short}, 5, 1},
		"many losses":              {make([]time.Duration, 20), 33, 1},
		"a long stay ends the row": {[]time.Duration{short, short, time.Minute}, 1, 0},
	} {
		runCase(t, name, func(t *testing.T, c *cluster) {
			go c.host("b").join().KeepAlive(neverBlocked)
			a, waits := c.host("a"), 0
			for _, stay := range want.stays {
				a.id.NoteLoss(stay)
			}

			wantError(t, a.roster.AwaitFitness(t.Context(), a.id, func(error) { waits++ }), nil)
			wantEqual(t, "reads", a.backend.Count(faultkv.Scan), want.reads)
			wantEqual(t, "calls of waits", waits, want.waits)
			wantEqual(t, "warnings", int(a.warnings.Load()), want.waits)
		})
	}
}

func TestASlowHostStaysOut(t *testing.T) {
	for name, want := range map[string]struct {
		other string
		read  time.Duration
		err   error
		waits bool
	}{
		"just quick enough":      {"b", 1499 * time.Millisecond, nil, false},
		"too slow":               {"b", 1500 * time.Millisecond, nil, true},
		"not for its own record": {"a", 1500 * time.Millisecond, nil, false},
		"a failure is returned":  {"b", 0, errDown, false},
	} {
		runCase(t, name, func(t *testing.T, c *cluster) {
			c.host(want.other).join()
			a, waits := c.host("a"), false
			a.backend.Delay(faultkv.Scan, want.read)
			a.backend.Fail(faultkv.Scan, want.err)

			wantError(t, a.roster.AwaitFitness(t.Context(), a.id, func(error) { waits = true }), want.err)
			wantEqual(t, "waits", waits, want.waits)
		})
	}
}
