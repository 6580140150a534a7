package host

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
)

func TestEachKindOfDutyHasAMethod(t *testing.T) {
	for _, kind := range fsm.DutyKinds() {
		if methodFor(kind) == nil {
			t.Errorf("Run does not know %s", kind)
		}
	}
}

func TestUnknownKindOfDutyIsAnError(t *testing.T) {
	d := &duty{Duty: store.Duty{Duty: fsm.Duty{Kind: "compact"}}, host: &host{}, link: &store.Link{}}
	if _, err := d.doKind(t.Context(), &scheduler.Attempt{}); !errors.Is(err, errUnknownDuty) {
		t.Errorf("the error is %v", err)
	}
}
