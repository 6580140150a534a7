package readme_test

import (
	"context"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm"
)

func Example_hook() {
	dr, err := fsm.NewLinkMachine(fsm.HalfState{}, fsm.Hooks{
		Enter: func(_ context.Context, t fsm.Transition) { fmt.Println(t.Event, t.From, "->", t.To) },
	})
	if err != nil {
		log.Fatal(err)
	}

	config, seen := fsm.HalfConfig{Threshold: 2}, fsm.LinkObservation{Validated: true}
	for _, name := range []fsm.Event{fsm.EventCreateLink, fsm.EventProbeFailed, fsm.EventProbeFailed, fsm.EventProbeOK} {
		event := fsm.DeriveLinkEvent(fsm.LinkEvent{Name: name}, config, seen)
		if _, err := dr.FireLink(context.Background(), event); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// create ABSENT -> ACTIVE
	// probe-failed ACTIVE -> UNAVAILABLE
	// probe-succeeded UNAVAILABLE -> ACTIVE
}
