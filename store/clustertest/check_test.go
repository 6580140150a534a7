package clustertest_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// Nobody sees all of three clusters, so a circle may begin; it ends with the next step.
func TestCircleOfThree(t *testing.T) {
	w := clustertest.NewT(t, "a", "b", "c")
	for _, ends := range []string{"ab", "bc", "ca"} {
		w.Link(ends, ends[:1], ends[1:], "link.mode", "DESTINATION")
	}
	w.CreateTopic("a", "T", 1)
	w.Mirror("b", "ab", "T")
	w.Step()
	w.Mirror("c", "bc", "T")
	w.Step()
	w.DeleteTopic("a", "T")
	w.Mirror("a", "ca", "T")
	w.Check()
	w.Step()
	w.Check()
	w.Eventually("b", "T", "FAILED")
}

// A world begins as the API's own listings of a real cluster show it.
func TestBeginWithListings(t *testing.T) {
	w := clustertest.NewT(t, "lkc-east", "lkc-west")
	var read listing.Listing
	for _, list := range []string{
		`{"kind":"KafkaLinkDataList","metadata":{},"data":[{"kind":"KafkaLinkData","metadata":{},"source_cluster_id":"lkc-east",
			"link_name":"dr","link_id":"aafe3d2c-5a7c-4f8e-8c9a-9a1f0c6f7d3e","topic_names":["orders","bills"],"link_state":"ACTIVE","link_error":"NO_ERROR"}]}`,
		`{"kind":"KafkaLinkConfigDataList","metadata":{},"data":[{"kind":"KafkaLinkConfigData","metadata":{},"cluster_id":"lkc-west","name":"bootstrap.servers",
			"value":"lkc-east.example.com:9092","is_default":false,"is_read_only":false,"is_sensitive":false,"source":"DYNAMIC_CLUSTER_LINK_CONFIG","synonyms":[],"link_name":"dr"}]}`,
		`{"kind":"KafkaMirrorDataList","metadata":{},"data":[
			{"kind":"KafkaMirrorData","metadata":{},"link_name":"dr","mirror_topic_name":"orders","source_topic_name":"orders","num_partitions":3,"mirror_lags":[],"mirror_status":"FAILED","state_time_ms":1},
			{"kind":"KafkaMirrorData","metadata":{},"link_name":"dr","mirror_topic_name":"bills","source_topic_name":"bills","num_partitions":2,"mirror_lags":[],"mirror_status":"PENDING_STOPPED","state_time_ms":1}]}`,
	} {
		if err := read.Add([]byte(list)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := w.Cluster("lkc-west").ImportListings(t.Context(), &store.Listings{Links: read.Links, Configs: read.Configs, Mirrors: read.Mirrors}); err != nil {
		t.Fatal(err)
	}
	w.Eventually("lkc-west", "orders", "FAILED")
	w.Settle()
	w.Eventually("lkc-west", "bills", "STOPPED")
	if got := w.Topics("lkc-west"); len(got) != 2 || !w.Writable("lkc-west", "bills") || w.Writable("lkc-west", "orders") {
		t.Errorf("west has %q", got)
	}
}
