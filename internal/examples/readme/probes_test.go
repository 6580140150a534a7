package readme_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func Example_probes() {
	request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092",
		"availability.check.consecutive.failure.threshold", "2")
	dr := fsm.Half{Name: "dr", Config: fsm.HalfConfigOf(request.Configs)}
	fire := func(event fsm.LinkEvent, seen fsm.LinkObservation) {
		next, err := dr.FireLink(event, seen)
		fmt.Println(fsm.LinkTransition(event.Name, dr.State, next.State), err)
		dr = next // a server stores it
	}
	fire(fsm.LinkEvent{Name: fsm.EventCreateLink}, fsm.LinkObservation{Validated: true})

	failed := fsm.LinkEvent{Name: fsm.EventProbeFailed, Error: link.LinkBootstrapConnectionFailed}
	fire(failed, fsm.LinkObservation{})
	fire(failed, fsm.LinkObservation{})

	for _, paused := range []string{"true", "false"} {
		dr.Config = fsm.HalfConfigOf(append(request.Configs, link.NewConfig("cluster.link.paused", paused)))
		fire(fsm.LinkEvent{Name: fsm.EventConfigChange}, fsm.LinkObservation{})
	}

	fire(fsm.LinkEvent{Name: fsm.EventProbeOK}, fsm.LinkObservation{})
	// Output:
	// {create ABSENT ACTIVE} <nil>
	// {probe-failed ACTIVE ACTIVE} <nil>
	// {probe-failed ACTIVE UNAVAILABLE} <nil>
	// {pause UNAVAILABLE PAUSED} <nil>
	// {resume PAUSED UNAVAILABLE} <nil>
	// {probe-succeeded UNAVAILABLE ACTIVE} <nil>
}
