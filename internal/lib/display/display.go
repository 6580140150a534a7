// Package display finds the stored statuses behind one that the API shows.
package display

import (
	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// StoredFor lists the stored statuses that the API shows as displayed while the
// link is in state l; the list may be empty. A filter by mirror_status needs it. For
// a status that this package does not know, it returns that status.
func StoredFor(displayed link.MirrorStatus, l fsm.HalfState) []link.MirrorStatus {
	var stored []link.MirrorStatus
	for _, s := range link.StoredMirrorStatuses() {
		if fsm.DisplayMirror(s, l) == displayed {
			stored = append(stored, s)
		}
	}
	if displayed != "" && !displayed.Stored() && !displayed.Overlay() {
		stored = append(stored, displayed)
	}
	return stored
}
