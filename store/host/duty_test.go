package host

import (
	"context"
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// refusingPlane fails in each method that is called without a check of its job.
type refusingPlane struct{ DataPlane }

func (refusingPlane) Fetch(context.Context, *Job) error           { return ErrOvertaken }
func (refusingPlane) Fence(context.Context, *Job) error           { return ErrOvertaken }
func (refusingPlane) Stop(context.Context, *Job) ([]int64, error) { return nil, ErrOvertaken }

func TestOnlyKnownDutiesAreDone(t *testing.T) {
	cluster, err := store.New("west", memstore.New(nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	h := &host{cluster: cluster, plane: refusingPlane{}}
	h.tasks = newScheduler(t.Context(), &h.opts)

	const unknown = "compact"
	for _, kind := range append(fsm.DutyKinds(), unknown) {
		d := &duty{Duty: store.Duty{Duty: fsm.Duty{Kind: kind}, Link: "dr", Topic: "t"}, host: h, link: &store.Link{}}
		_, err := d.doKind(t.Context(), &attempt{scheduler: h.tasks})
		if errors.Is(err, errUnknownDuty) != (kind == unknown) {
			t.Errorf("%s: the error is %v", kind, err)
		}
	}
}
