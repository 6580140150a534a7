package host

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// policySyncLasts is how long a server may still describe a topic as compacted after it has got its source's configs.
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
