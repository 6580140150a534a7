package reader

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// The fields are those of the vendor's manifests: both halves name the other cluster as the source.
func TestCFKBidirectional(t *testing.T) {
	const rest = "  sourceKafkaCluster: {clusterID: west, bootstrapEndpoint: \"w:9092\", kafkaRestClassRef: {name: far}}\n  destinationKafkaCluster: {clusterID: east}\n" +
		"  mirrorTopics:\n  - {name: here, direction: toDestination}\n  - {name: there, direction: toSource}\n"
	for _, tt := range []struct {
		spec, conn string
		codes      []link.Code
	}{
		{"sourceInitiatedLink: {linkMode: Bidirectional}", "OUTBOUND", []link.Code{"not-read"}},
		{"sourceInitiatedLink: {linkMode: Bidirectional, connectionMode: Outbound}", "OUTBOUND", []link.Code{"not-read"}},
		{"sourceInitiatedLink: {linkMode: bidirectional, connectionMode: Inbound}", "INBOUND", []link.Code{"wrong-type", "not-read"}},
		{"bidirectionalLink: {connectionMode: Inbound}", "INBOUND", []link.Code{"unknown-field", "not-read"}},
	} {
		item := ReadFile("f.yaml", []byte("apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a}\nspec:\n  "+tt.spec+"\n"+rest), CFK).Links()[0]
		r := item.Request
		var found []link.Code
		for _, f := range item.Findings {
			found = append(found, f.Code)
		}
		if r.Mode() != link.ModeBidirectional || string(r.ConnectionMode()) != tt.conn || r.RemoteClusterID != "west" || item.LocalCluster != "east" ||
			len(item.MirrorTopics) != 1 || !slices.Equal(found, tt.codes) {
			t.Errorf("%s: %s %s to %q from %q, %v, %v", tt.spec, r.Mode(), r.ConnectionMode(), r.RemoteClusterID, item.LocalCluster, item.MirrorTopics, item.Findings)
		}
		text, losses, err := Write(&Item{Name: "a", NameGiven: true, Request: r, LocalCluster: "east"}, CFK)
		if err != nil || len(losses) > 0 || !strings.Contains(string(text), "linkMode: Bidirectional") || strings.Contains(string(text), "bidirectionalLink") {
			t.Errorf("written as\n%s%v, %v", text, losses, err)
		}
	}
}
