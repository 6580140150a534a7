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

func TestARetentionKeepsItsBytes(t *testing.T) {
	var got peerResponse
	err := decodeMessage([]byte(`{"version":1,"topic":{"retention":{"ms":3600000,"bytes":-1}}}`), &got, &got.Version)
	if err != nil {
		t.Fatal(err)
	}
	if r := got.Topic.Retention; r == nil || r.Millis != 3600000 || r.Bytes != -1 {
		t.Errorf("the retention is %+v", r)
	}
}
