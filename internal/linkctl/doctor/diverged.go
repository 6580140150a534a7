package doctor

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
)

// Either of two writable topics may have the records that matter, and the direction in which a restore is accepted
// does not tell which. So every hint begins with a comparison, like "Both clusters accept writes" in RECOVERY.md.

const (
	compareTopics = "Compare both topics, and decide which to keep. Save the records that only the other one has. "
	mirrorAnew    = "delete it, and create it again as a mirror topic."

	// cureTwoWriters is also in shell/confluent/accepted.sh.
	cureTwoWriters = compareTopics + "Then restore the topic that you do not keep, after a dry run. If the dry run is rejected, mirror it anew: " + mirrorAnew
	// cureNoRestore is for two topics of which neither can be restored.
	cureNoRestore = compareTopics + "Then mirror the topic that you do not keep anew: " + mirrorAnew

	warnOnlyCopy = "Save the records of a topic before you delete it: it may have the only copy."
	// warnStopped is for advice about all mirror topics of a half, whose list also has those that were reversed or promoted.
	warnStopped = "A topic that is STOPPED already may be the one that production writes to: find that out before you delete it."
	cureFailed  = "It does not continue by itself: a failover makes it writable, but loses the records that were not copied. " +
		"To mirror the source topic again, delete the topic and create the mirror topic again. " + warnOnlyCopy
)

// isDiverged reports whether a message says that a restore can't go on, because the two logs differ below the offsets
// at which it would truncate.
func isDiverged(message string) bool { return strings.Contains(message, phrase.Diverged) }
