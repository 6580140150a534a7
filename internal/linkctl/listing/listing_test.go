package listing_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// recorded are answers and prints as servers and tools gave them.
const recorded = "testdata/responses"

type recording struct {
	ID, Resource, Text string
	Body               json.RawMessage
}

func recordings(t testing.TB) []recording {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(recorded, "*.json"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	var all []recording
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var r recording
		if err := json.Unmarshal(data, &r); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		all = append(all, r)
	}
	return all
}

func (r *recording) document() []byte {
	if r.Text != "" {
		return []byte(r.Text)
	}
	var page struct{ Value string }
	if json.Unmarshal(r.Body, &page) == nil && strings.HasPrefix(page.Value, "<html>") {
		return []byte(page.Value)
	}
	return r.Body
}

// Every recorded print and answer is read, and what was read can be written and read
// again.
func TestRecorded(t *testing.T) {
	for _, r := range recordings(t) {
		t.Run(r.ID, func(t *testing.T) {
			var l, again listing.Listing
			if err := l.Add(r.document()); err != nil {
				t.Fatal(err)
			}
			n := len(l.Links) + len(l.Configs) + len(l.Mirrors) + len(l.Tasks) + len(l.Altered) + len(l.Errors)
			if n == 0 {
				t.Fatalf("nothing is read of %s", r.document())
			}
			t.Logf("%s: %d links, %d configs, %d mirrors, %d tasks, %d altered, %d errors; skipped %q", r.Resource, len(l.Links), len(l.Configs), len(l.Mirrors), len(l.Tasks), len(l.Altered), len(l.Errors), l.Skipped)
			body := (&link.List[link.LinkData]{Data: l.Links}).AppendJSON(nil)
			if err := again.Add(body); err != nil {
				t.Fatal(err)
			}
			if got := string((&link.List[link.LinkData]{Data: again.Links}).AppendJSON(nil)); got != string(body) {
				t.Errorf("links are\n%s\nand read again\n%s", body, got)
			}
		})
	}
}

func TestUnknown(t *testing.T) {
	for _, doc := range []string{"", " ", "{}", "[1]", "[{}]", `{"a":1}`, "hello", "a | b\n---+---\n 1 | 2", "key: value", "- a\n- b", "\xff", "[", `{"data":[{"x":1}]}`, strings.Repeat("- ", 3000)} {
		var l listing.Listing
		if err := l.Add([]byte(doc)); !errors.Is(err, listing.ErrUnknown) {
			t.Errorf("%.40q is read with error %v", doc, err)
		}
	}
}

// What tools print is read as the API would say it.
func TestTools(t *testing.T) {
	var l listing.Listing
	for _, doc := range []string{
		"Link name: 'dr', link ID: 'Ce2MZ4pxSESkGapcKy0nww', remote cluster ID: 'r', local cluster ID: 'here', remote cluster available: 'false'\n",
		"Topic: p.t\tLinkName: dr\tSourceTopic: t\tState: PausedMirror\tStateTime: 2024-05-14 13:26:38\n\tPartition: 0\tLag: 7\tLastFetchSourceHighWatermark: 3\n\tPartition: 1\tLag: 0\n",
		"- link_name: two\n  source_cluster: lkc-1\n  state: ACTIVE\n",
		`[{"link_name":"two","mirror_topic_name":"m","source_topic_name":"m","mirror_status":"ACTIVE","status_time_ms":5,"num_partition":2}]`,
		"  Link Name | Mirror Topic Name | Partition | Partition Mirror Lag | Last Source Fetch Offset  \n------------+-------------------+-----------+----------------------+----------------------------\n  two       | n                 | 0         | 4                    | 9 \n  two       | n                 | 1         | 5                    | 8 \n",
	} {
		if err := l.Add([]byte(doc)); err != nil {
			t.Fatalf("%s: %v", doc, err)
		}
	}
	if l.LocalCluster != "here" || len(l.Links) != 2 || l.Links[0].LinkState != link.LinkUnavailable || l.Links[1].SourceClusterID != "lkc-1" {
		t.Errorf("links %+v of cluster %q", l.Links, l.LocalCluster)
	}
	if len(l.Mirrors) != 3 {
		t.Fatalf("mirrors %+v", l.Mirrors)
	}
	p, m, n := l.Mirrors[0], l.Mirrors[1], l.Mirrors[2]
	if p.MirrorTopicName != "p.t" || p.MirrorStatus != link.MirrorPaused || p.NumPartitions != 2 || p.MirrorLags[0] != (link.MirrorLag{Lag: 7, LastSourceFetchOffset: 3}) || p.StateTimeMS != 1715693198000 {
		t.Errorf("mirror %+v", p)
	}
	if m.NumPartitions != 2 || m.StateTimeMS != 5 || m.MirrorStatus != link.MirrorActive {
		t.Errorf("mirror %+v", m)
	}
	if n.NumPartitions != 2 || n.MirrorLags[1] != (link.MirrorLag{Partition: 1, Lag: 5, LastSourceFetchOffset: 8}) {
		t.Errorf("mirror %+v", n)
	}
}

// A status is that of the API, however a tool spells it.
func TestStatuses(t *testing.T) {
	for _, tt := range []struct {
		word string
		want link.MirrorStatus
	}{
		{"Mirror", link.MirrorActive},
		{"active", link.MirrorActive},
		{"StoppedMirror", link.MirrorStopped},
		{"PendingMirror", link.MirrorPendingMirror},
		{"PendingSetupForRestoreMirror", link.MirrorPendingSetupForRestore},
		{"PENDING_RESTORE_MIRROR", link.MirrorPendingRestore},
		{"PENDING_MIRROR", link.MirrorPendingMirror},
		{"HALF", "HALF"},
		{"", ""},
	} {
		var l listing.Listing
		if err := l.Add([]byte("Topic: t\tLinkName: dr\tState: " + tt.word + "\n")); err != nil || l.Mirrors[0].MirrorStatus != tt.want {
			t.Errorf("%q is %+v, %v, want %q", tt.word, l.Mirrors, err, tt.want)
		}
	}
}

// What a tool sums up is kept as what the API says in full.
func TestSums(t *testing.T) {
	var l listing.Listing
	for _, doc := range []string{
		"| Name                          | dr                      |\n| Remote Cluster                | lkc-1                   |\n| Mirror Partition States Count | ACTIVE: 10, IN_ERROR: 2 |\n",
		`[{"link_name":"dr","mirror_topic_name":"m","mirror_status":"ACTIVE","num_partition":2,"max_per_partition_mirror_lag":7}]`,
	} {
		if err := l.Add([]byte(doc)); err != nil {
			t.Fatalf("%s: %v", doc, err)
		}
	}
	counts := []link.LinkCategory{{StateCategory: link.CategoryActive, Count: 10}, {StateCategory: link.CategoryInError, Count: 2}}
	if got := l.Links[0].CategoryCounts; !reflect.DeepEqual(got, counts) {
		t.Errorf("categories %+v, want %+v", got, counts)
	}
	lags := []link.MirrorLag{{Partition: listing.UnknownPartition, Lag: 7, LastSourceFetchOffset: -1}}
	if got := l.Mirrors[0].MirrorLags; !slices.Equal(got, lags) {
		t.Errorf("lags %+v, want %+v", got, lags)
	}
	if len(l.Skipped) > 0 {
		t.Errorf("skipped %q", l.Skipped)
	}
}

func FuzzAdd(f *testing.F) {
	for _, r := range recordings(f) {
		f.Add(r.document())
	}
	f.Add([]byte("- link_name: two\n  state: ACTIVE\n"))
	f.Fuzz(func(t *testing.T, document []byte) {
		var l listing.Listing
		if err := l.Add(document); err != nil {
			if len(l.Links)+len(l.Configs)+len(l.Mirrors)+len(l.Tasks)+len(l.Altered)+len(l.Errors) > 0 || l.LocalCluster != "" {
				t.Fatalf("refused with %v, and taken over", err)
			}
			return
		}
		body := (&link.List[link.MirrorData]{Data: l.Mirrors}).AppendJSON(nil)
		var again link.List[link.MirrorData]
		if err := again.UnmarshalJSON(body); err != nil {
			t.Fatalf("what was read can't be read again: %v\n%s", err, body)
		}
	})
}
