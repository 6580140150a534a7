package host_test

import (
	"reflect"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestPeerEpochsKeepTheirBytes(t *testing.T) {
	const answer = `{"version":1,"topic":{"stop_epochs":[{"Epoch":2,"End":50}],"start_epochs":[{"Epoch":3,"End":101}]}}`
	want := store.PeerTopic{StopEpochs: []store.EpochEnd{{Epoch: 2, End: 50}}, StartEpochs: []store.EpochEnd{{Epoch: 3, End: 101}}}
	got, err := answering(answer, nil).PeerTopic(t.Context(), link.ID{}, "t")
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the topic is %+v, %v", got, err)
	}
}
