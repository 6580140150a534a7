package main

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/twmb/franz-go/pkg/kadm"
)

func TestPromotionWaitsForConsumersHere(t *testing.T) {
	t.Parallel()
	source := newFakeSource(t, 1, nil)
	source.produce(0, "a", "b", "c")
	offsets := kadm.Offsets{}
	offsets.AddOffset("orders", 0, 2, -1)
	must(t, kadm.NewClient(source.client).CommitAllOffsets(t.Context(), "billing", offsets))

	d := source.mirrored(syncsGroups("*", "1000")...)
	leave := d.join("billing")
	d.request(link.Promote, "orders")
	d.awaitReason("orders", "'billing' is in use")

	leave()
	d.awaitStatus("orders", link.MirrorStopped)
	d.wantOffsets("orders", map[string]int64{"billing": 2})
}
