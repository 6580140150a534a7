package validate

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// TestCarriedFindings: the problems of a request have what is wrong with its document.
func TestCarriedFindings(t *testing.T) {
	for _, tc := range []struct {
		name, body string
		check      func(data []byte) Problems
	}{
		{
			"Create", `{"source_cluster_id":"a","configs":[{"name":"bootstrap.servers","value":"b:9092"}]`,
			func(data []byte) Problems { return Create(link.DecodeCreateRequest(data), nil) },
		},
		{
			"Alter", `{"data":[{"name":"acl.sync.ms","value":"6000"}]`,
			func(data []byte) Problems { return Alter(nil, link.DecodeAlterConfigsRequest(data), nil) },
		},
		{
			"Update", `{"value":"6000"`,
			func(data []byte) Problems {
				return Update(nil, link.DecodeUpdateConfigRequest("acl.sync.ms", data), nil)
			},
		},
		{
			"CreateMirror", `{"source_topic_name":"orders"`,
			func(data []byte) Problems { return CreateMirror(nil, link.DecodeCreateMirrorRequest(data), nil) },
		},
		{
			"AlterMirrors", `{"mirror_topic_names":["orders"]`,
			func(data []byte) Problems {
				return AlterMirrors(nil, link.Pause, link.DecodeAlterMirrorsRequest(data))
			},
		},
	} {
		if p := tc.check([]byte(tc.body + "}")); !p.Valid() {
			t.Errorf("%s: the whole document: %v", tc.name, p)
		}
		for fault, end := range map[string]string{
			"truncated":   ``,
			"trailing":    `} x`,
			"odd member":  `,"odd":1}`,
			"twice":       `,"odd":1,"odd":1}`,
			"two objects": `}{}`,
		} {
			data := []byte(tc.body + end)
			got := tc.check(data)
			if len(got) == 0 || fault != "odd member" && got.Valid() {
				t.Errorf("%s, %s: valid, %v", tc.name, fault, got)
			}
		}
	}
}

// TestCarriedPartial: a request of which a part was not read is partial, also
// beside another half.
func TestCarriedPartial(t *testing.T) {
	r := link.NewCreateRequest("link.mode", "BIDIRECTIONAL")
	r.SetFindings([]link.Finding{{Code: codes.Elsewhere, Pointer: link.ConfigsPointer}})
	for _, p := range Create(r, nil) {
		if p.Code != codes.Elsewhere {
			t.Errorf("missed: %v", &p)
		}
	}
	if shape, problems := pairOf(r, nil); shape != NoShape || len(problems) > 0 {
		t.Errorf("%s %v: connection.mode stands elsewhere", shape, problems)
	}
}
