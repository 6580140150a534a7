package store_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Import rejects unknown members, so log_ends and before must stay known when nothing acts on them any more.
func TestAnExportWithObsoleteMembersOpens(t *testing.T) {
	const export = `{
"head": {"format":"clusterlink-export","version":1,"cluster_id":"east"},
"links": [
{"name":"dr","id":"It2qnA4YO0dvaBNmhFzv4w","remote_cluster_id":"west","mode":"BIDIRECTIONAL","connection_mode":"OUTBOUND","configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"west:9092"}],"tasks":[{"state":"NOT_CONFIGURED"},{"state":"NOT_CONFIGURED"},{"state":"NOT_CONFIGURED"},{"state":"ACTIVE"}],"created_ms":946684800000,"health":"HEALTHY","since_ms":946684800000}
],
"mirrors": [
{"link":"dr","topic":"failed","source":"failed","status":"FAILED","error":"UNEXPECTED_TRUNCATION","before":1,"partitions":1,"state_time_ms":946684803000},
{"link":"dr","topic":"restored","source":"restored","status":"PENDING_RESTORE","stop_offsets":[3,4],"sequence":1,"attempt":1,"verb":5,"partitions":2,"state_time_ms":946684803000,"log_ends":[9,4]}
]
}`
	c, err := store.New("east", newBackend(), nil)
	if err == nil {
		err = c.Import(t.Context(), strings.NewReader(export))
	}
	if err != nil {
		t.Fatal(err)
	}
	for topic, want := range map[string]link.MirrorStatus{"failed": link.MirrorFailed, "restored": link.MirrorPendingRestore} {
		if m, err := c.FindMirror(t.Context(), topic); err != nil || m.Status != want {
			t.Errorf("%s is %s (%v), want %s", topic, m.Status, err, want)
		}
	}
}
