package link_test

import (
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// cleanDocuments have no findings. In the others, something is wrong with the JSON or with its types.
var (
	cleanDocuments = []string{
		`{}`, "\r\n\t {} ", `{"configs":[]}`, `{"configs" : [ ] , "source_cluster_id" : "a"}`,
		`{"source_cluster_id":"a","destination_cluster_id":"b","remote_cluster_id":"c","cluster_link_id":"d"}`,
		`{"configs":[{"name":"link.mode","value":"SOURCE"},{"name":"","value":""} , {"name":"unknown" , "value" : "v"} ] } `,
		`{"configs":[{"name":"acl.filters","value":"{\"a\": \"\\\\ \/ \b\f\n\r\t\"}"}]}`,
		`{"configs":[{"name":"é","value":"日本語 and more of it \\\"ü"}]}`, `{"configs":[{"name":"a\\b","value":"\\"}]}`, `{"source_cluster_id":"\u0061"}`, `{"remote_cluster_id":"` + strings.Repeat(`1234567\"`, 20) + `"}`,
		`{"source\u005fcluster_id":"a"}`, `{"configs":[{"value":"a","name":"b"}]}`, "{\"source_cluster_id\":\"~\x7f!#[]\"}",
	}
	otherDocuments = []string{
		``, ` `, `[]`, `null`, `{`, `{}x`, `{} {}`, "\ufeff{}", `{"configs":[}`, `{"configs":[]`, `{"configs":[],}`, `{,}`, `{"configs":[,]}`, `{"configs":[]]`,
		`{"configs":[{"name":"a","value":"b",}]}`, `{"configs":[{"name":"a","value":"b"},]}`, `{"configs":[{"name":"a","value":"b"}`,
		`{"configs":[{"name":"a","value":null}]}`, `{"configs":[{"name":"a","value":1}]}`, `{"source_cluster_id":null}`, `{"configs":["a" "b"]}`,
		`{"source_cluster_id":"\ud800"}`, `{"source_cluster_id":"\x"}`,
		`{"source_cluster_id":"a`, `{"source_cluster_id":"\`, `{"source_cluster_id":"\"`, `{"source_cluster_id" "a"}`,
		`{"source_cluster_id":"a" "remote_cluster_id":"b"}`, `{"source_cluster_id":}`, `{"source_cluster_id"}`, `{"source_cluster_id"`, `{:"a"}`,
		"{\"source_cluster_id\":\"1234567890\n\"}", "{\"source_cluster_id\":\"\x00\"}", "{\"source_cluster_id\":\"\x1f\"}", "{\"source_cluster_id\":\"\xff\"}", `{'source_cluster_id':"a"}`,
		"{\"source_cluster_id\":\"\xed\xa0\x80\"}", "{\"source_cluster_id\":\"123456789 \xe2\x82\"}", "{\v}", "\x00{}", `{"replication_factor":3}`,
		`{"data":[],"validate_only":true}`, `{"colour":[]}`, `"a"`, `{"value":"a"}`, `{"colour":"red","colour":"red"}`,
		`{"configs":[{}]}`, `{"configs":[{"name":"a","name":"a","value":"b"}]}`, `{"configs":[{"value":"a"}]}`,
		`{"configs":[],"configs":[]}`, `{"source_cluster_id":"","source_cluster_id":"a"}`, `{"source_topic_name":"a","configs":[]}`,
	}
)

func TestCleanDocuments(t *testing.T) {
	for _, doc := range cleanDocuments {
		if findings := link.DecodeCreateRequest([]byte(doc)).Findings(); len(findings) > 0 {
			t.Errorf("%s: %v", doc, findings)
		}
	}
	for _, doc := range otherDocuments {
		if len(link.DecodeCreateRequest([]byte(doc)).Findings()) == 0 {
			t.Errorf("%s: nothing is found", doc)
		}
	}
}

// FuzzJSON compares the decoder with a JSON library: it accepts the same documents, and
// reads the same texts from them.
func FuzzJSON(f *testing.F) {
	for _, doc := range slices.Concat(cleanDocuments, otherDocuments) {
		f.Add([]byte(doc))
	}
	var d link.Decoder
	f.Fuzz(func(t *testing.T, data []byte) {
		r := d.Decode(data)
		findings := r.Findings()
		if n := len(findings); n > 0 && (findings[n-1].Code == codes.MalformedTooMany || findings[n-1].Code == codes.MalformedTooLong) {
			return
		}
		if valid := jsontext.Value(data).IsValid(jsontext.AllowDuplicateNames(true)); valid == malformed(findings) {
			t.Fatalf("valid JSON: %t, but the findings are %v", valid, findings)
		}
		if len(findings) > 0 {
			return
		}
		var want struct {
			Source      string `json:"source_cluster_id"`
			Destination string `json:"destination_cluster_id"`
			Remote      string `json:"remote_cluster_id"`
			LinkID      string `json:"cluster_link_id"`
			Configs     []struct {
				Name  string `json:"name"`
				Value string `json:"value"`
			} `json:"configs"`
		}
		if err := jsonv2.Unmarshal(data, &want); err != nil {
			t.Fatal(err)
		}
		if r.SourceClusterID != want.Source || r.DestinationClusterID != want.Destination || r.RemoteClusterID != want.Remote || r.ClusterLinkID != want.LinkID || len(r.Configs) != len(want.Configs) {
			t.Fatalf("read %+v, want %+v", r, want)
		}
		for i, c := range r.Configs {
			if c.Name != want.Configs[i].Name || c.Value.Reveal() != want.Configs[i].Value || c.Null {
				t.Errorf("config %d is %q with %q, want %q", i, c.Name, c.Value.Reveal(), want.Configs[i])
			}
		}
	})
}
