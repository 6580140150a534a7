package host

import (
	"strings"
	"testing"
)

func TestAMessageOfTheGreatestSizeIsCarried(t *testing.T) {
	if testing.Short() {
		t.Skip("it encodes 8 MiB")
	}
	id := strings.Repeat("x", MaxPeerBytes-len(`{"version":1,"cluster_id":""}`))
	data, err := encodeMessage(peerResponse{Version: wireVersion, ClusterID: &id})
	if err != nil || len(data) != MaxPeerBytes {
		t.Fatalf("the message has %d bytes: %v", len(data), err)
	}

	var got peerResponse
	if err := decodeMessage(data, &got, &got.Version); err != nil || *got.ClusterID != id {
		t.Errorf("the message does not come back: %v", err)
	}
}
