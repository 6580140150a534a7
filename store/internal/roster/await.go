package roster

import (
	"maps"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// maxWaits is how many waits a dead host gets. More than one are needed only if outages or restarts cut them short.
const maxWaits = 4

// waits is how long a dead host has been awaited. It is stored, because the hosts that wait may keep restarting.
type waits struct {
	Count int `json:"count"`
	// LastBegan is in milliseconds since 1970.
	LastBegan int64 `json:"lastBegan"`
}

// await is what a host that has just joined does about dead ones. An outage of the backend lets all leases expire,
// although the hosts still run. Only the memory of a topic's host has the consumer offsets that it last read on the
// source. If the first host to return took all topics while the source is down, a failover could not reset a group that
// has run in a drill, and the group would skip records. So dead hosts get [pacing.EvictAfter] to return to their topics.
//
// It returns the roster with the waits that begin now, and the hosts that have had all theirs. Clocks that differ can
// only shorten the waits.
func (t Table) await(dead []string, now time.Time) (next Table, overdue []string) {
	awaited := map[string]waits{}
	maps.Copy(awaited, t.Awaited)
	for _, name := range dead {
		switch w := awaited[name]; {
		case now.Sub(time.UnixMilli(w.LastBegan)).Abs() < pacing.EvictAfter:
		case w.Count < maxWaits:
			awaited[name] = waits{Count: w.Count + 1, LastBegan: now.UnixMilli()}
		default:
			overdue = append(overdue, name)
		}
	}
	t.Awaited = awaited
	return t, overdue
}
