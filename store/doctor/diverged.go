package doctor

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// A FAILED mirror topic may have other records than its source at the same offsets. After a failover, its stop offsets
// count those records as copied. So a restore of the former source would truncate too little, and that topic would fail
// too.

const (
	warnDiverged = "Save the records of a topic before you delete it: it may have the only copy. " +
		"After a failover of the FAILED topic, don't restore the source: the logs may differ, so delete the source and mirror it anew."
	cureFailed = "It does not continue by itself: a failover makes it writable, but loses the records that were not copied. " +
		"To mirror the source topic again, delete the topic and create the mirror topic again. " + warnDiverged
	cureDiverged = "Save the records of the topic that was to be restored, for example with a consumer: some exist only there, and no count includes them. " +
		"Then delete that topic, and create it again as a mirror topic."
)

// isDiverged reports whether a message says that a restore can't go on, because the two logs differ below the offsets
// at which it would truncate.
func isDiverged(message string) bool { return strings.Contains(message, text.Diverged) }
