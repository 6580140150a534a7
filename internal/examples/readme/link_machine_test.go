package readme_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
)

func Example_linkMachine() {
	var caller string
	dr, err := fsm.NewLinkMachine(fsm.HalfState{Health: fsm.Healthy}, fsm.Hooks{
		Before: func(_ context.Context, t fsm.Transition) error {
			if t.Event == fsm.EventDeleteLink && caller != "oncall" {
				return errors.New("ask the on-call engineer")
			}
			return nil
		},
		Enter: func(_ context.Context, t fsm.Transition) { fmt.Println(t.Event, t.From, "->", t.To) },
	})
	if err != nil {
		log.Fatal(err)
	}

	config := fsm.HalfConfigOf(nil) // nil: the default configs
	fire := func(who string, name fsm.Event, seen fsm.LinkObservation) {
		caller = who
		event := fsm.DeriveLinkEvent(fsm.LinkEvent{Name: name}, config, seen)
		if _, err := dr.FireLink(context.Background(), event); err != nil {
			fmt.Println(err)
		}
	}

	config.Paused = true
	fire("alice", fsm.EventConfigChange, fsm.LinkObservation{})
	fire("alice", fsm.EventDeleteLink, fsm.LinkObservation{Force: true})
	fire("oncall", fsm.EventDeleteLink, fsm.LinkObservation{}) // not Unused: a topic still needs the link
	fire("oncall", fsm.EventDeleteLink, fsm.LinkObservation{Force: true})
	// Output:
	// pause ACTIVE -> PAUSED
	// fsm: hook: before delete in PAUSED refused: ask the on-call engineer
	// fsm: link: delete in PAUSED: live-mirrors (not force, live-mirrors)
	// delete PAUSED -> ABSENT
}

// The guide of fsm warns of this.
func TestMachineDeletesALinkWithoutDeriveLinkEvent(t *testing.T) {
	dr, err := fsm.NewLinkMachine(fsm.HalfState{Health: fsm.Healthy}, fsm.Hooks{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := dr.FireLink(t.Context(), fsm.LinkEvent{Name: fsm.EventDeleteLink}); err != nil || dr.HalfState().Exists() {
		t.Errorf("the bare event gets %v and leaves the link %s, want it deleted", err, dr.State())
	}
}
