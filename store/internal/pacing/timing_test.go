package pacing_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

func TestOrder(t *testing.T) {
	for reason, rule := range map[string]struct{ shorter, longer time.Duration }{
		"a host survives one lost confirmation": {2 * pacing.ConfirmInterval, pacing.LeaseTimeout},
		"a host stops before it is evicted, even if its clock is slower by a tenth": {
			(pacing.LeaseTimeout + pacing.BackendPatience) * 10 / 9, pacing.EvictAfter,
		},
		"work that hangs does not make its host stop too late":          {pacing.Stop, pacing.BackendPatience},
		"work that waits to log its report stops in time":               {pacing.LogPatience + pacing.CommitGrace, pacing.Stop},
		"work that waits for its batch stops in time":                   {pacing.CommitGrace, pacing.Stop},
		"a call that waits for the backend does not count as hanging":   {pacing.BackendPatience, pacing.HangsAfter},
		"a commit that waits for its outcome does not count as hanging": {pacing.OutcomePatience, pacing.HangsAfter},
		"a call shows as hanging before its process counts as broken":   {pacing.HangsAfter, pacing.StuckAfter},
		"a request for a fence leaves half of the peer's time for the answer": {
			pacing.TurnPatience + pacing.FencePatience, pacing.DefaultPeerTimeout / 2,
		},
		"a wait for the report of a fence does not look like a slow store": {pacing.FencePatience, pacing.QuickAnswer},
		"a request that gets no turn looks like a slow store":              {pacing.QuickAnswer, pacing.TurnPatience},
		"the ticks of a host need no confirmation":                         {pacing.BusyTick, pacing.TickInTime},
	} {
		t.Run(reason, func(t *testing.T) {
			if rule.shorter >= rule.longer {
				t.Errorf("%v is not shorter than %v", rule.shorter, rule.longer)
			}
		})
	}
}

// A host also relies on TaskWrite of the topic's last host, which may be of another version.
func TestDurationsThatOtherVersionsRelyOn(t *testing.T) {
	got := [...]time.Duration{pacing.ConfirmInterval, pacing.LeaseTimeout, pacing.BackendPatience, pacing.EvictAfter, pacing.TaskWrite}
	want := [...]time.Duration{time.Second, 3 * time.Second, 2 * time.Second, 6 * time.Second, 5 * time.Second}
	if got != want {
		t.Errorf("%v, want %v", got, want)
	}
}
