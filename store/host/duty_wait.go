package host

import (
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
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

// explainLongWait returns err, the result of the attempt that started at began. It adds a reason for the API if a duty
// of the data plane has only returned [store.ErrNotYet], and copied nothing, for [Options].Timeout or a minute,
// whichever is longer. Otherwise a server that waits for ever would show no reason.
func (d *duty) explainLongWait(err error, began time.Time) error {
	text, isOfPlane := waitsOfDuties[d.Kind]
	if !isOfPlane || errors.Is(err, ErrOvertaken) {
		return err
	}

	if !errors.Is(err, store.ErrNotYet) || shared.HasReason(err) {
		d.observed.step(condition.WaitEnded{})
		return err
	}

	d.observed.step(condition.Waited{Kind: d.Kind, StateTime: d.mirror.StateTime, Began: began, Timeout: d.host.opts.Timeout})
	if !view(d.observed, condition.View.HasWaitedLong) {
		return err
	}
	text += "; the server's log has the cause"
	if errors.Is(err, errMoreToCompare) {
		text = "the last records are being compared with the source's, which is slow; wait for that to end"
	}
	return fmt.Errorf("%w: %w", Stalled(link.TaskErrorUnknown, errors.New(text)), err)
}
