package host_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

func TestIsPeerError(t *testing.T) {
	for err, want := range map[error]bool{
		store.ErrPeerUnreachable:                         true,
		fmt.Errorf("read: %w", store.ErrPeerRefused):     true,
		errors.New("the disk is full"):                   false,
		shared.Stalled("X", store.ErrPeerUnreachable):    false,
		&shared.FailedError{Cause: store.ErrPeerRefused}: false,
	} {
		if got := shared.IsPeerError(err); got != want {
			t.Errorf("%v: %v", err, got)
		}
	}
}

func TestWorse(t *testing.T) {
	ascending := []error{
		nil, shared.Stalled(link.TaskConsumerGroupInUse, nil), shared.Stalled(link.TaskInvalidRequest, nil), shared.ErrOvertaken, errors.New("a failure"),
	}
	for i, a := range ascending {
		for k, b := range ascending {
			if got := shared.Worse(a, b); !errors.Is(got, ascending[max(i, k)]) {
				t.Errorf("of %v and %v, %v is worse", a, b, got)
			}
		}
	}

	first := errors.New("first")
	if got := shared.Worse(first, errors.New("second")); !errors.Is(got, first) {
		t.Errorf("of two failures, the %v is worse", got)
	}
}

func TestSameConfigs(t *testing.T) {
	one := link.Config{Name: "a", Value: link.NewSecret("")}
	for _, c := range []struct {
		other link.Config
		want  bool
	}{
		{one, true},
		{link.Config{Name: "b", Value: one.Value}, false},
		{link.Config{Name: "a", Value: link.NewSecret("1")}, false},
		{link.Config{Name: "a", Null: true}, false},
	} {
		if got := shared.SameConfigs(&store.Link{Configs: []link.Config{one}}, &store.Link{Configs: []link.Config{c.other}}); got != c.want {
			t.Errorf("%+v: %v", c.other, got)
		}
	}
}
