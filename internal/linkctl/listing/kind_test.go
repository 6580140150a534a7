package listing_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

// What an answer of the API lists it says in its kind, or else by its members.
func TestKinds(t *testing.T) {
	for _, tt := range []struct {
		in                                       string
		links, configs, mirrors, altered, errors int
	}{
		{`{"kind":"KafkaLinkData","link_name":"L"}`, 1, 0, 0, 0, 0},
		{`{"data":[{"link_name":"L"},{"link_name":"M"}]}`, 2, 0, 0, 0, 0},
		{` [{"name":"acl.sync.ms","value":"1","source":"DEFAULT_CONFIG"}]`, 0, 1, 0, 0, 0},
		{`{"name":"acl.sync.ms","value":null}`, 0, 1, 0, 0, 0},
		{`{"name":"acl.sync.ms","is_default":true}`, 0, 1, 0, 0, 0},
		{`{"name":"acl.sync.ms","source":"DEFAULT_CONFIG"}`, 0, 1, 0, 0, 0},
		{`{"kind":"KafkaLinkConfigDataList","data":[]}`, 0, 0, 0, 0, 0},
		{`{"kind":"KafkaMirrorData","mirror_topic_name":"T"}`, 0, 0, 1, 0, 0},
		{`{"data":[{"link_name":"L","mirror_topic_name":"T"}]}`, 0, 0, 1, 0, 0},
		{`{"kind":"KafkaAlterMirrorsDataList","data":[{"mirror_topic_name":"T"}]}`, 0, 0, 0, 1, 0},
		{`{"error_code":404,"message":"x"}`, 0, 0, 0, 0, 1},
		{`[]`, 0, 0, 0, 0, 0},
	} {
		var l listing.Listing
		err := l.Add([]byte(tt.in))
		if err != nil || len(l.Links) != tt.links || len(l.Configs) != tt.configs || len(l.Mirrors) != tt.mirrors || len(l.Altered) != tt.altered || len(l.Errors) != tt.errors {
			t.Errorf("%s gives %+v, %v", tt.in, l, err)
		}
	}
}
