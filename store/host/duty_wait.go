package host

import (
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// waitsOfDuties has, for each duty of the data plane, the text that the API shows if the duty keeps returning
// [store.ErrNotYet]. The API does not show that error itself, because it may have details of the server.
var waitsOfDuties = map[fsm.DutyKind]string{
	fsm.Fetch:       "the server copies no records",
	fsm.Synchronize: "the server does not copy the last records",
	fsm.Drain:       "the server does not copy the last records, configs or consumer offsets",
	fsm.StopLocally: "the server has not stopped the copying",
	fsm.Fence:       "the server has not made the topic read-only; it may wait for replicas or an open transaction",
	fsm.Truncate:    "the server has not truncated the log",
}

// wait is a series of attempts of one duty that have all returned [store.ErrNotYet], and have copied nothing.
// [duty.explainLongWait] measures by it when the API must show a reason.
type wait struct {
	kind fsm.DutyKind
	// stateTime is the StateTime of the mirror topic, which is when it got its present status. It distinguishes this
	// duty from a later one of the same kind.
	stateTime   time.Time
	since, last time.Time
}

// explainLongWait returns err, the result of the attempt that started at began. It adds a reason for the API if a duty
// of the data plane has only returned [store.ErrNotYet], and copied nothing, for [Options].Timeout or a minute,
// whichever is longer. Otherwise a server that waits for ever would show no reason.
func (d *duty) explainLongWait(err error, began time.Time) error {
	text, isOfPlane := waitsOfDuties[d.Kind]
	if !isOfPlane || errors.Is(err, ErrOvertaken) {
		return err
	}

	if !errors.Is(err, store.ErrNotYet) || shared.HasReason(err) {
		d.observed.endWait()
		return err
	}

	o, now, limit := d.observed, time.Now(), max(d.host.opts.Timeout, time.Minute)
	o.lock()
	defer o.mu.Unlock()

	if w := o.wait; w == nil || w.kind != d.Kind || !w.stateTime.Equal(d.mirror.StateTime) || began.Sub(w.last) > limit {
		o.wait = &wait{kind: d.Kind, stateTime: d.mirror.StateTime, since: now}
	}
	o.wait.last = now
	if now.Sub(o.wait.since) < limit {
		return err
	}
	return fmt.Errorf("%w: %w", Stalled(link.TaskErrorUnknown, errors.New(text+"; the server's log has the cause")), err)
}

func (o *observation) endWait() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.findings != nil {
		o.wait = nil
	}
}
