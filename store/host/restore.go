package host

import "context"

// CutComparer is a [DataPlane] that compares records before a restore. A source that has lost its last records in a
// crash, and has got others at their offsets, differs from the topic that it is restored from. The count of a restore
// omits those records, and the restored topic would fail.
//
// If a comparison finds other records, the restore cuts nothing: it waits in PENDING_SETUP_FOR_RESTORE with the reason,
// until a failover withdraws it. Without a CutComparer, or if the logs share no record, it goes on with a warning.
type CutComparer interface {
	// CompareBelow compares the fenced topic of a job with job.Mirror.SourceTopic of the other cluster, and changes
	// neither. cuts and the result have an element for each partition of the fenced topic. Records from a cut on must
	// not be compared, because the restore removes them.
	//
	// Compare by offset, where both logs have a record. The last of those records will do, if they have timestamps or
	// leader epochs. Return an error if a log can't be read: the call is repeated, and [Stalled] shows the reason.
	CompareBelow(ctx context.Context, job *Job, cuts []int64) ([]CutComparison, error)
}

// CutComparison is the result of a [CutComparer] for one partition. The zero value means that the logs share no record
// below the cut.
type CutComparison struct {
	// Shared is set if a record was compared, and Differs if the logs have different records at Offset.
	Shared, Differs bool
	// Offset is the lowest offset at which a difference was found. Earlier records may differ too.
	Offset int64
}
