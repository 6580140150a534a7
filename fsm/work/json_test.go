package work_test

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// Users store and send these bytes. Never change them.
func TestTheJSONOfUsersKeepsItsMeaning(t *testing.T) {
	const stateJSON = `{"Status":"PENDING_RESTORE","Error":"UNKNOWN","Transition":"INTERNAL_ERROR",` +
		`"StopOffsets":[7,9],"Sequence":3,"Attempt":4,"Unfenced":true,"PeerFenced":true,"PeerWaits":true,` +
		`"Verb":5,"Cause":3}`
	const configJSON = `{"Mode":"BIDIRECTIONAL","Prefix":"p.","Paused":true,"Threshold":2}`
	state := fsm.MirrorState{
		Status: link.MirrorPendingRestore, Error: link.MirrorErrorUnknown, Transition: link.TaskInternalError,
		StopOffsets: []int64{7, 9}, Sequence: 3, Attempt: 4, Unfenced: true, PeerFenced: true, PeerWaits: true,
		Verb: fsm.Restoring, Cause: fsm.Reversed,
	}
	config := fsm.HalfConfig{Mode: link.ModeBidirectional, Prefix: "p.", Paused: true, Threshold: 2}
	health := fsm.HalfState{
		Health: fsm.Unavailable, Paused: true, Failures: 2, Error: link.LinkAuthenticationError,
		Since: time.Unix(0, 0).UTC(),
	}

	for text, want := range map[string]any{
		`{"Name":"p.t","Link":"dr","Source":"t","State":` + stateJSON + `,"Loss":"Lost","Revision":8}`: &fsm.Topic{
			Name: "p.t", Link: dr, Source: "t", State: state, Loss: link.LossProved, Revision: 8,
		},
		`{"Name":"dr","Config":` + configJSON + `,"State":{"Health":"UNAVAILABLE","Paused":true,"Failures":2,` +
			`"Error":"AUTHENTICATION_ERROR","Since":"1970-01-01T00:00:00Z"}}`: &fsm.Half{
			Name: dr, Config: config, State: health,
		},
		`{"Link":"dr","Topic":"t","Event":"peer-reverse","Sequence":4,"Pause":true}`: &work.Message{
			Link: dr, Topic: "t", Event: fsm.EventPeerReverse, Sequence: 4, Pause: true,
		},
		`{"Answered":true,"Half":` + configJSON + `,"Topic":` + stateJSON +
			`,"Readable":true,"MirrorsAnother":true,"MirroredThis":true}`: &fsm.PeerView{
			Answered: true, Half: config, Topic: state, Readable: true, MirrorsAnother: true, MirroredThis: true,
		},
	} {
		got := reflect.New(reflect.TypeOf(want).Elem()).Interface()
		if err := json.Unmarshal([]byte(text), got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is read as %+v (%v), want %+v", text, got, err, want)
		}
		if written, err := json.Marshal(want); err != nil || string(written) != text {
			t.Errorf("got %s (%v), want %s", written, err, text)
		}
	}
}
