package store_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// Without its id, a mirror topic that was deleted would look like one that must be created.
func TestExportKeepsTopicID(t *testing.T) {
	const id = "AAAAAAAAAAAAAAAAAAAABw"
	s := newBatchScene(t, 2, store.Options{})
	_, err := seam.Of(s.cluster).Report(t.Context(), "L", "t0000", fsm.MirrorEvent{Name: fsm.EventPartitionsAdded, TopicID: id}, nil)
	s.must(err)
	var doc bytes.Buffer
	s.must(s.cluster.Export(t.Context(), &doc, nil))

	to := s.open(memstore.New(nil), store.Options{})
	matches(t, to.Import(t.Context(), strings.NewReader(strings.Replace(doc.String(), id, "no/id", 1))), store.ErrInvalidRequest)
	s.must(to.Import(t.Context(), &doc))
	for topic, want := range map[string]string{"t0000": id, "t0001": ""} {
		if m, err := to.GetMirror(t.Context(), "L", topic); err != nil || m.TopicID != want {
			t.Errorf("%s has the id %q, want %q; %v", topic, m.TopicID, want, err)
		}
	}
}
