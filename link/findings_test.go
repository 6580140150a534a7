package link_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// TestChangesCarryFindings: each change of a document has its findings, whichever
// of them are taken.
func TestChangesCarryFindings(t *testing.T) {
	r := link.DecodeAlterConfigsRequest([]byte(`{"data":[{"name":"a","value":"1"},{"name":"b","value":"2"}],"data":[{"name":"c","value":"3"}]} x`))
	findings := r.Findings()
	if len(r.Changes) != 3 || len(findings) != 2 {
		t.Fatalf("%d changes, findings %v", len(r.Changes), findings)
	}
	for i := range r.Changes {
		if got := r.Changes[i].Findings(); !slices.Equal(got, findings) {
			t.Errorf("change %d carries %v, want %v", i, got, findings)
		}
	}
	made := link.SetConfig("a", "1")
	if made.Findings() != nil {
		t.Errorf("a change that was not read carries %v", made.Findings())
	}
}

// TestFindingsAreTheRequests: a copy keeps them, and the next document does not change
// them.
func TestFindingsAreTheRequests(t *testing.T) {
	var d link.Decoder
	r := d.Decode([]byte(`{"source_cluster_id":7}`))
	clone, copied := r.Clone(), *r
	d.Decode([]byte(`{"odd":1,"odder":2}`))
	if got := clone.Findings(); len(got) != 1 || got[0].Code != codes.WrongType {
		t.Errorf("the clone carries %v", got)
	}
	if len(copied.Findings()) != 1 {
		t.Errorf("the copy carries %v", copied.Findings())
	}

	r = link.DecodeCreateRequest([]byte(`{"source_cluster_id":7}`))
	r.MapOffsets(func(at link.Offset) link.Offset { return at + 100 })
	if got := r.Findings()[0].Offset; got != 122 {
		t.Errorf("the finding is at %d, want 122", got)
	}
	mine := []link.Finding{{Code: codes.Elsewhere}}
	r.SetFindings(mine)
	mine[0].Code = "other"
	if got := r.Findings(); len(got) != 1 || got[0].Code != codes.Elsewhere {
		t.Errorf("carries %v", got)
	}
	if again := link.DecodeCreateRequest(r.AppendJSON(nil)); again.Findings() != nil {
		t.Errorf("what was written carries %v", again.Findings())
	}
}

// TestUnmarshal: encoding/json reads a request as its decoder does, and loses
// nothing of it, nor what is wrong with it.
func TestUnmarshal(t *testing.T) {
	for _, body := range []string{
		`{"source_cluster_id":"a","configs":[{"name":"b","value":"c"}]}`, `{"source_cluster_id":7}`, `{"a":1,"a":2}`, `{}`, `[]`, `7`,
		`{"data":[{"name":"b","value":"c"}],"validate_only":true}`, `{"data":7}`,
		`{"source_topic_name":"a","replication_factor":3}`, `{"mirror_topic_names":["a",7]}`, `{"mirror_topic_name_pattern":".*"}`,
	} {
		data := []byte(body)
		create := link.DecodeCreateRequest(data)
		alter := link.DecodeAlterConfigsRequest(data)
		mirror := link.DecodeCreateMirrorRequest(data)
		mirrors := link.DecodeAlterMirrorsRequest(data)
		var all struct {
			Create  link.CreateRequest
			Alter   link.AlterConfigsRequest
			Mirror  link.CreateMirrorRequest
			Mirrors *link.AlterMirrorsRequest
		}
		if err := json.Unmarshal([]byte(`{"create":`+body+`,"alter":`+body+`,"mirror":`+body+`,"mirrors":`+body+`}`), &all); err != nil {
			t.Fatalf("%s: %v", body, err)
		}
		for name, row := range map[string]struct {
			got, want           []byte
			gotFound, wantFound []link.Finding
		}{
			"create":  {all.Create.AppendJSON(nil), create.AppendJSON(nil), all.Create.Findings(), create.Findings()},
			"alter":   {all.Alter.AppendJSON(nil), alter.AppendJSON(nil), all.Alter.Findings(), alter.Findings()},
			"mirror":  {all.Mirror.AppendJSON(nil), mirror.AppendJSON(nil), all.Mirror.Findings(), mirror.Findings()},
			"mirrors": {all.Mirrors.AppendJSON(nil), mirrors.AppendJSON(nil), all.Mirrors.Findings(), mirrors.Findings()},
		} {
			if string(row.got) != string(row.want) || !slices.Equal(row.gotFound, row.wantFound) {
				t.Errorf("%s as %s: %s %v, want %s %v", body, name, row.got, row.gotFound, row.want, row.wantFound)
			}
		}
	}
}
