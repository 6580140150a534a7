package main

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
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

func TestGroupInUseHoldsBackNoOtherGroupOfItsTopic(t *testing.T) {
	t.Parallel()
	d := newFakeSource(t, 1, nil).mirrored()
	d.awaitOffsets("orders", "[0] [0]")
	defer d.join("billing")()

	err := d.CommitOffsets(t.Context(), []host.GroupOffset{
		{Group: "audit", Topic: "orders", Offset: 1}, {Group: "billing", Topic: "orders", Offset: 2}, {Group: "search", Topic: "orders", Offset: 3},
	})
	if err == nil || !strings.Contains(err.Error(), "'billing' is in use") {
		t.Errorf("the commit has returned %v, want the group in use", err)
	}
	d.wantOffsets("orders", map[string]int64{"audit": 1, "search": 3})
}
