package host

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

// Nothing touches the log of an idle mirror topic. So that log is described from time to time. Otherwise the health check
// would pass without it, up to the source's next record or the failover that needs it.

// idleLogPause is the pause between two looks at the logs of a link's idle topics.
const idleLogPause = 30 * time.Second

// mirrorLog is the name and the id of the log to which a [feed] belongs.
type mirrorLog struct{ name, id string }

func (f *feed) noteLog(log mirrorLog) {
	f.reader.mu.Lock()
	defer f.reader.mu.Unlock()
	f.idle.log = log
}

// watchIdleLogs describes the logs of idle topics, one at a time, until the reader ends.
func (r *linkReader) watchIdleLogs(c *Copier) {
	for sleep.For(r.ctx, idleLogPause) == nil {
		for f, log := range r.idleLogs() {
			if r.ctx.Err() != nil {
				return
			}
			f.wakeUnlessFound(c, log)
		}
	}
}

func (r *linkReader) idleLogs() map[*feed]mirrorLog {
	r.mu.Lock()
	defer r.mu.Unlock()

	logs := map[*feed]mirrorLog{}
	for f := range r.feeds {
		if f.wake != nil {
			logs[f] = f.idle.log
		}
	}
	return logs
}

// wakeUnlessFound wakes the topic if its log is missing or replaced, or if the description fails or hangs. Its Fetch
// then describes the log again, and reports the error.
func (f *feed) wakeUnlessFound(c *Copier, log mirrorLog) {
	ctx, cancel := context.WithTimeout(f.reader.ctx, condition.ServedHangAfter)
	defer cancel()
	stop := context.AfterFunc(ctx, f.notify) // the call may ignore ctx
	defer stop()

	info, err := catchPanic(ctx, c, func() (store.TopicInfo, error) { return c.awaitTopic(ctx, log.name) })
	if err != nil || info.ID != log.id {
		f.notify()
	}
}
