package released

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// progress is what a mirror topic stores about its switch-overs and its copy. Only an export shows all of it.
type progress struct {
	Link     string  `json:"link"`
	Topic    string  `json:"topic"`
	Sequence uint32  `json:"sequence"`
	Attempt  uint32  `json:"attempt"`
	LogEnds  []int64 `json:"log_ends"`
	Reason   struct {
		Error   string `json:"error"`
		Message string `json:"message"`
	} `json:"reason"`
	Copy copyState `json:"copy"`
}

// copyState has the released members of "copy" in an export. Later versions may add others.
type copyState struct {
	FirstOffsets       []int64 `json:"first_offsets"`
	HadRecords         bool    `json:"had_records"`
	Loss               string  `json:"loss"`
	CaughtUp           int64   `json:"caught_up_ms"`
	Compacted          bool    `json:"compacted"`
	TombstoneRetention int64   `json:"tombstone_retention_ns"`
	Losses             any     `json:"losses"`
}

// progressIn returns the progress of each mirror topic in an export, by link and topic.
func progressIn(t *testing.T, export []byte) map[string]progress {
	t.Helper()
	var doc struct {
		Mirrors []progress `json:"mirrors"`
	}
	must(t, json.Unmarshal(export, &doc))

	all := map[string]progress{}
	for _, m := range doc.Mirrors {
		all[m.Link+" "+m.Topic] = m
	}
	return all
}

// checkProgress compares the progress of each mirror topic with the released exports.
func checkProgress(t *testing.T, want *expected, hs *hosts) {
	t.Helper()
	for id, c := range hs.clusters {
		released, err := os.ReadFile(filepath.Join(want.dir, id, "export.json"))
		must(t, err)
		stored := progressIn(t, released)
		if len(stored) != len(want.Clusters[id].Mirrors) {
			t.Fatalf("%s: the released export has %d mirror topics, want %d", id, len(stored), len(want.Clusters[id].Mirrors))
		}

		var export bytes.Buffer
		must(t, c.Export(t.Context(), &export, nil))
		if diff := cmp.Diff(stored, progressIn(t, export.Bytes())); diff != "" {
			t.Errorf("%s: progress (-want +got):\n%s", id, diff)
		}
	}
}

// restoreFixtures have interrupted restores in west's link bidi.
var restoreFixtures = append([]string{"850c33f-restores", "3942545-logs"}, lossFixtures...)

// repeatRestores requests each interrupted restore again, and lets it end.
func repeatRestores(t *testing.T, want *expected, hs *hosts) {
	t.Helper()
	if !slices.Contains(restoreFixtures, want.dir) {
		return
	}
	topics := []string{"bidi-confirmed-setup-interrupted", "bidi-confirmed-truncation-interrupted"}

	for _, topic := range topics {
		if _, err := hs.clusters["west"].AlterMirror(t.Context(), "bidi", topic, link.TruncateAndRestore, nil); err != nil {
			t.Errorf("%s: %v", topic, err)
		}
	}
	got, err := hs.finished(t.Context())
	must(t, err)
	for _, topic := range topics {
		if status := got["west"]["bidi "+topic]; status != link.MirrorActive {
			t.Errorf("%s is %s after its restore was requested again", topic, status)
		}
	}
}

// The fixture has what the checks above compare, and its interrupted restores can be repeated.
func TestConfirmedRestores(t *testing.T) {
	const version = "850c33f-restores"
	want := readExpected(t, version)
	export, err := os.ReadFile(filepath.Join(version, "west", "export.json"))
	must(t, err)
	agreed := progress{Link: "bidi", Topic: "bidi-confirmed-agreed", Sequence: 1, Attempt: 1, LogEnds: []int64{100, 200}}
	if diff := cmp.Diff(agreed, progressIn(t, export)["bidi bidi-confirmed-agreed"]); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}

	hs, err := open(openFile(t, filepath.Join(version, "clear.db")), want.Now, store.Options{})
	must(t, err)
	repeatRestores(t, want, hs)
}

// The fixture has the reasons and the states of copies that checkProgress compares.
func TestReasonsAndCopiesAreInTheFixture(t *testing.T) {
	export, err := os.ReadFile("3942545-logs/east/export.json")
	must(t, err)
	stored := progressIn(t, export)

	for topic, want := range map[string]copyState{
		"bidi bidi-logs-had-records": {FirstOffsets: []int64{5, 6}, HadRecords: true},
		"dest dest-logs-missed-tombstone": {
			FirstOffsets: []int64{0, 0}, Loss: "made up: it may have deleted keys",
			CaughtUp: 1795863868000, Compacted: true, TombstoneRetention: 60e9,
		},
	} {
		if diff := cmp.Diff(want, stored[topic].Copy); diff != "" {
			t.Errorf("%s (-want +got):\n%s", topic, diff)
		}
	}
	if got := stored["dest dest-logs-unreadable"].Reason; got.Error != "AUTHORIZATION_ERROR" || got.Message != "made up: no right to read" {
		t.Errorf("the reason is %+v", got)
	}
}
