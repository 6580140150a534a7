package timing_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/timing"
)

func TestOrder(t *testing.T) {
	for reason, rule := range map[string]struct{ shorter, longer time.Duration }{
		"a host survives one lost confirmation": {2 * timing.ConfirmInterval, timing.LeaseTimeout},
		"a host stops before it is evicted, even if its clock is slower by a tenth": {
			(timing.LeaseTimeout + timing.BackendPatience) * 10 / 9, timing.EvictAfter,
		},
		"work that hangs does not make its host stop too late":          {timing.Stop, timing.BackendPatience},
		"work that waits for its batch stops in time":                   {timing.CommitGrace, timing.Stop},
		"a call that waits for the backend does not count as hanging":   {timing.BackendPatience, timing.HangsAfter},
		"a commit that waits for its outcome does not count as hanging": {timing.OutcomePatience, timing.HangsAfter},
		"a call shows as hanging before its process counts as broken":   {timing.HangsAfter, timing.StuckAfter},
		"a request for a fence leaves half of the peer's time for the answer": {
			timing.TurnPatience + timing.FencePatience, timing.DefaultPeerTimeout / 2,
		},
		"a wait for the report of a fence does not look like a slow store": {timing.FencePatience, timing.QuickAnswer},
		"a request that gets no turn looks like a slow store":              {timing.QuickAnswer, timing.TurnPatience},
		"the ticks of a host need no confirmation":                         {timing.BusyTick, timing.TickInTime},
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
	got := [...]time.Duration{timing.ConfirmInterval, timing.LeaseTimeout, timing.BackendPatience, timing.EvictAfter, timing.TaskWrite}
	want := [...]time.Duration{time.Second, 3 * time.Second, 2 * time.Second, 6 * time.Second, 5 * time.Second}
	if got != want {
		t.Errorf("%v, want %v", got, want)
	}
}
