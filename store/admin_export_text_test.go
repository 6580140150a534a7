package store_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// Backups have the bytes in the column exported.
func TestExportKeepsTexts(t *testing.T) {
	for _, row := range []struct{ what, name, value, exported string }{
		{"UTF-8", "client.id", "\ufffdé<", "{\"name\":\"client.id\",\"value\":\"\ufffdé\\u003c\"}"},
		{"value", "client.id", "a\xff", `{"name":"client.id","value":{"base64":"Yf8="}}`},
		{"name", "a\xff", "", `{"name":{"base64":"Yf8="},"value":null`},
	} {
		t.Run(row.what, func(t *testing.T) {
			s := newBatchScene(t, 0, store.Options{})
			_, err := s.cluster.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(link.SetConfig(row.name, row.value)), nil)
			s.must(err)
			var doc bytes.Buffer
			s.must(s.cluster.Export(t.Context(), &doc, nil))
			if !strings.Contains(doc.String(), row.exported) {
				t.Errorf("the export lacks %s: %s", row.exported, &doc)
			}

			to := s.open(memstore.New(nil), store.Options{})
			s.must(to.Import(t.Context(), &doc))
			l, err := to.GetLink(t.Context(), "L")
			s.must(err)
			if got := l.Configs[len(l.Configs)-1]; got.Name != row.name || got.Value.Reveal() != row.value {
				t.Errorf("imported %q=%q", got.Name, got.Value.Reveal())
			}
		})
	}
}

func TestImportRejectsMalformedTexts(t *testing.T) {
	for _, value := range []string{`1`, `{}`, `{"base64":"!"}`, `{"base64":"Yf8=","other":1}`} {
		t.Run(value, func(t *testing.T) {
			s := newBatchScene(t, 0, store.Options{})
			var doc strings.Builder
			s.must(s.cluster.Export(t.Context(), &doc, nil))
			bad := strings.Replace(doc.String(), `"b.example.com:9092"`, value, 1)

			err := s.open(memstore.New(nil), store.Options{}).Import(t.Context(), strings.NewReader(bad))
			matches(t, err, store.ErrInvalidRequest)
			if !strings.Contains(err.Error(), "/links/0/configs/0/value") {
				t.Errorf("the error does not name the member: %v", err)
			}
		})
	}
}
