package clustertest_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

func listedConfigs(t *testing.T, w *clustertest.T, cluster string) []link.LinkConfigData {
	t.Helper()
	reply := w.Cluster(cluster).Do(t.Context(), store.Call{Operation: link.OpListConfigs, Link: "dr"})
	var list link.List[link.LinkConfigData]
	if err := list.UnmarshalJSON(reply.Body); err != nil || reply.Err != nil {
		t.Fatal(reply.Err, err)
	}
	return list.Data
}

// An operator pauses the link to save the last copy of some records. A reconciler with an unchanged spec then runs.
func TestAReconcilerKeepsAPause(t *testing.T) {
	w, _ := linkedWith(t)
	wanted := &link.CreateRequest{Configs: w.LinkConfigs("west", "dr")}
	w.Mirror("west", "dr", "orders")
	w.Settle()
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "true")
	w.DeleteRecords("east", "orders", 0, 5)

	d := validate.Compare(listedConfigs(t, w, "west"), wanted, &validate.CompareOptions{Literal: true})
	if _, err := w.Cluster("west").AlterLinkConfigs(t.Context(), "dr", link.NewAlterConfigsRequest(d.Changes()...), nil); err != nil {
		t.Fatal(err)
	}
	w.Settle()
	if got := w.Logs("west", "orders")[0].Start; got != 0 {
		t.Errorf("after the changes %v, the mirror topic starts at %d, want 0", d.Changes(), got)
	}
}

func TestTheRemoteModeIsListedWhereConfluentPlatformAddsIt(t *testing.T) {
	for _, c := range []struct{ edition, mode, cluster, want string }{
		{"platform", "DESTINATION", "west", "INBOUND"},
		{"platform:8.3", "SOURCE", "west", "OUTBOUND"},
		{"platform", "SOURCE", "east", ""},
		{"platform", "BIDIRECTIONAL", "west", ""},
		{"platform:7.4", "DESTINATION", "west", ""},
		{"cloud", "DESTINATION", "west", ""},
	} {
		t.Run(c.edition+" "+c.mode+" "+c.cluster, func(t *testing.T) {
			edition, err := link.ParseEdition(c.edition)
			if err != nil {
				t.Fatal(err)
			}
			w := clustertest.NewT(t)
			for _, id := range []string{"east", "west"} {
				w.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{Edition: edition}})
			}
			w.Link("dr", "east", "west", "link.mode", c.mode)

			listed, got := listedConfigs(t, w, c.cluster), ""
			if i := slices.IndexFunc(listed, func(d link.LinkConfigData) bool { return d.Name == "remote.link.connection.mode" && !d.IsDefault }); i >= 0 {
				got = *listed[i].Value
			}
			if got != c.want {
				t.Errorf("the config is %q, want %q", got, c.want)
			}

			d := validate.Compare(listed, &link.CreateRequest{Configs: w.LinkConfigs(c.cluster, "dr")}, &validate.CompareOptions{Edition: edition, Literal: true})
			if len(d.Changes())+len(d.Fixed)+len(d.Unresolved)+len(d.Invalid) > 0 {
				t.Errorf("the half differs from its own request: %+v", d)
			}
		})
	}
}
