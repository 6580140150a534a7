package host

import (
	"context"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// checkCompaction copies the topic's configs at once if the source is no longer compacted, but the mirror topic still
// is. Otherwise the mirror topic's cleaner could remove new records that the source keeps.
func (j *Job) checkCompaction(ctx context.Context, logs *logcheck.Logs) error {
	d := j.duty
	if !logs.CompactsTooMuch(d.link) || !d.sync.HasTask(link.TaskTopicConfigsSync) {
		return nil
	}
	if view(d.observed, condition.View.HasJustSyncedPolicy) {
		return nil
	}

	if err := d.sync.SyncConfigs(ctx, j.attempt); err != nil {
		return err
	}
	j.note(condition.PolicySynced{})
	return nil
}
