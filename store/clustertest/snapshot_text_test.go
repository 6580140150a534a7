package clustertest_test

import (
	"bytes"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// worldWithTexts uses each text wherever a world accepts any bytes.
func worldWithTexts(t *testing.T, kafkaLogs bool, texts ...string) *clustertest.T {
	w := clustertest.NewT(t, "east")
	if kafkaLogs {
		w.UseKafkaLogs()
	}
	w.CreateTopic("east", "orders", 1)
	for i, text := range texts {
		must(t, w.World.SetTopicConfig("east", "orders", text, text))
		must(t, w.World.CommitOffsets("east", text, "orders", int64(i)))
		must(t, w.World.SetACL("east", clustertest.ACL{Name: text, Principal: text}, true))
		if kafkaLogs {
			must(t, w.World.Append(t.Context(), "east", "orders", clustertest.Batch{Records: 1, Key: text, Transaction: text}))
		}
	}
	return w
}

func TestSnapshotKeepsTexts(t *testing.T) {
	valid := []string{"\ufffd", "%FF", `\ufffd`, "é +<\u2028\x00\b"}
	mixed := append([]string{"\xff", "\xfe"}, valid...)
	contents := func(w *clustertest.T) []any {
		return []any{w.Logs("east", "orders"), w.TopicConfigs("east", "orders"), w.Groups("east"), w.ACLs("east")}
	}
	for _, row := range []struct {
		fixture   string
		kafkaLogs bool
		texts     []string
	}{
		{"snapshot-2-texts.json", true, valid},
		{"snapshot-3.json", false, mixed},
		{"snapshot-4.json", true, mixed},
	} {
		t.Run(row.fixture, func(t *testing.T) {
			original := worldWithTexts(t, row.kafkaLogs, row.texts...)
			fixture, err := os.ReadFile("testdata/" + row.fixture)
			must(t, err)

			for _, saved := range [][]byte{original.Snapshot(), fixture} {
				w := clustertest.NewT(t, "east")
				w.Restore(saved)
				if got, want := contents(w), contents(original); !reflect.DeepEqual(got, want) {
					t.Fatalf("restored %#v, want %#v", got, want)
				}
				if got := w.Snapshot(); !bytes.Equal(got, fixture) {
					t.Errorf("the snapshot differs from the fixture: %s", got)
				}
			}
		})
	}
}

func TestRestoreRejectsAMalformedEscape(t *testing.T) {
	w := worldWithTexts(t, true, "\xff")
	bad := bytes.Replace(w.Snapshot(), []byte("%FF"), []byte("%F"), 1)
	if err := w.World.Restore(t.Context(), bad); err == nil || !strings.Contains(err.Error(), "malformed") {
		t.Errorf("got %v", err)
	}
}
