package host

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// policySyncLasts is how long [Job.checkCompaction] does not copy a topic's configs again after it has copied them. The
// server may need a moment to apply the new cleanup.policy, and still describes the topic as compacted meanwhile.
const policySyncLasts = 5 * time.Second

// checkCompaction copies the topic's configs at once if the source is no longer compacted, but the mirror topic still
// is. Otherwise the mirror topic's cleaner could remove new records that the source keeps.
func (j *Job) checkCompaction(ctx context.Context, logs *logcheck.Logs) error {
	d := j.duty
	if !logs.CompactsTooMuch(d.link) || !d.sync.HasTask(link.TaskTopicConfigsSync) {
		return nil
	}
	if d.observed.hasJustSyncedPolicy() {
		return nil
	}

	if err := d.sync.SyncConfigs(ctx, j.attempt); err != nil {
		return err
	}
	d.observed.notePolicySync()
	return nil
}

func (o *observation) hasJustSyncedPolicy() bool {
	o.lock()
	defer o.mu.Unlock()
	return o.policySynced != nil && time.Since(*o.policySynced) < policySyncLasts
}

func (o *observation) notePolicySync() {
	o.lock()
	defer o.mu.Unlock()
	o.policySynced = new(time.Now())
}
