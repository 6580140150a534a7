package contract_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
)

// TestMirrorMaker holds the table against rows written from the source, not generated: a setting, its
// default, and the config of a link that it becomes.
func TestMirrorMaker(t *testing.T) {
	for _, row := range [][3]string{
		{"topics", ".*", "auto.create.mirror.topics.filters"},
		{"topics.exclude", `mm2.*\.internal,.*\.replica,__.*`, "auto.create.mirror.topics.filters"},
		{"groups.exclude", "console-consumer-.*,connect-.*,__.*", "consumer.offset.group.filters"},
		{"sync.group.offsets.enabled", "false", "consumer.offset.sync.enable"},
		{"sync.topic.acls.enabled", "true", "acl.sync.enable"},
		{"sync.topic.configs.interval.seconds", "600", "topic.config.sync.ms"},
		{"emit.heartbeats.enabled", "true", ""},
		{"replication.factor", "2", ""},
		{"offset.lag.max", "100", ""},
		{"status.storage.replication.factor", "", ""},
	} {
		if s, ok := contract.MirrorMaker(row[0]); !ok || s.Default != row[1] || s.Config != row[2] {
			t.Errorf("%s: %+v", row[0], s)
		}
	}
	if s, ok := contract.MirrorMaker("retries"); ok {
		t.Errorf("%+v", s)
	}
	config, prefixes := contract.SourceClient("sasl.mechanism", "a", "b")
	if want := []string{"a->b.source.consumer.", "a.consumer.", "a.", "", "a->b.consumer.", "a->b.source.cluster."}; config != "sasl.mechanism" || !slices.Equal(prefixes, want) {
		t.Errorf("%s is looked for at %q", config, prefixes)
	}
	config, prefixes = contract.SourceClient("auto.offset.reset", "a", "b")
	if want := []string{"a->b.source.consumer.", "a.consumer.", "a->b.consumer."}; config != "mirror.start.offset.spec" || !slices.Equal(prefixes, want) {
		t.Errorf("%s is looked for at %q", config, prefixes)
	}
	if config, _ := contract.SourceClient("retries", "a", "b"); config != "" {
		t.Errorf("retries becomes %s", config)
	}
}
