package contract_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/link"
)

// TestFlags holds the table against rows that were written from the sources, not generated: the
// command, a flag, whether it has a value, and its versions.
func TestFlags(t *testing.T) {
	for _, row := range []struct {
		tool, words, flag string
		value             bool
		first, last       string
	}{
		{"confluent", "kafka link create", "--source-cluster", true, "2.38", ""},
		{"confluent", "kafka link create", "--source-cluster-id", true, "1.28", "2.37"},
		{"confluent", "kafka link create", "--remote-bootstrap-server", true, "3.22", ""},
		{"confluent", "kafka link create", "--no-validate", false, "1.19", ""},
		{"confluent", "kafka link create", "--dry-run", false, "", ""},
		{"confluent", "kafka link list", "--include-topics", false, "", ""},
		{"confluent", "kafka link list", "-o", true, "", ""},
		{"confluent", "kafka link describe", "--kafka-endpoint", true, "4.33", ""},
		{"confluent", "kafka link delete", "--force", false, "2.38", ""},
		{"confluent", "kafka link configuration update", "--config-file", true, "", ""},
		{"confluent", "kafka mirror create", "--source-topic", true, "2.18", ""},
		{"confluent", "kafka mirror create", "--link-name", true, "", "1.34"},
		{"confluent", "kafka mirror list", "--mirror-status", true, "", ""},
		{"confluent", "kafka mirror truncate-and-restore", "--include-partitions", false, "", ""},
		{"confluent", "kafka mirror reverse-and-start", "--dry-run", false, "", ""},
		{"kafka-cluster-links", "--create", "--consumer-group-filters-json-file", true, "", ""},
		{"kafka-cluster-links", "--list", "--include-topics", false, "", ""},
		{"kafka-mirrors", "--describe", "--links", true, "", ""},
		{"kafka-mirrors", "--describe", "--pending-stopped-only", false, "", ""},
		{"kafka-mirrors", "--truncate-and-restore", "--include-partition-data", false, "", ""},
		{"kafka-mirrors", "--failover", "--topics", true, "", ""},
		{"kafka-configs", "--alter", "--delete-config", true, "", ""},
	} {
		c := command(t, row.tool, row.words)
		f, ok := c.Flag(row.flag)
		if !ok || f.Value != row.value || f.First != row.first || f.Last != row.last {
			t.Errorf("%s %s %s: %+v, %v", row.tool, row.words, row.flag, f, ok)
		}
	}
	for _, row := range [][3]string{ // flags of one command only
		{"confluent", "kafka mirror create", "--dry-run"},
		{"confluent", "kafka mirror promote", "--include-partitions"},
		{"confluent", "kafka link create", "--output"},
		{"confluent", "kafka mirror promote", "--url"},
		{"kafka-mirrors", "--promote", "--replication-factor"},
	} {
		c := command(t, row[0], row[1])
		if f, ok := c.Flag(row[2]); ok {
			t.Errorf("%s %s has %+v", row[0], row[1], f)
		}
	}
}

// TestVerbCommands holds the commands of each verb, and the first version that has them.
func TestVerbCommands(t *testing.T) {
	for _, row := range []struct {
		verb                                link.Verb
		confluent, since, mirrors, platform string
	}{
		{link.Promote, "kafka mirror promote", "1.28", "--promote", ""},
		{link.Failover, "kafka mirror failover", "1.28", "--failover", ""},
		{link.Pause, "kafka mirror pause", "1.28", "--pause", ""},
		{link.Resume, "kafka mirror resume", "1.28", "--unpause", ""},
		{link.ReverseAndStart, "kafka mirror reverse-and-start", "3.46", "--reverse-and-start", "7.7"},
		{link.ReverseAndPause, "kafka mirror reverse-and-pause", "3.46", "--reverse-and-pause", "7.7"},
		{link.TruncateAndRestore, "kafka mirror truncate-and-restore", "4.7", "--truncate-and-restore", ""},
	} {
		cloud, _ := contract.Find("confluent", link.Operation(row.verb))
		if cloud.Words != row.confluent || cloud.First != row.since || !cloud.CloudOnly || !cloud.Several {
			t.Errorf("%s of confluent: %q since %q", row.verb, cloud.Words, cloud.First)
		}
		platform, _ := contract.Find("kafka-mirrors", link.Operation(row.verb))
		if platform.Words != row.mirrors || platform.First != row.platform {
			t.Errorf("%s of kafka-mirrors: %q since %q", row.verb, platform.Words, platform.First)
		}
	}
	if c, ok := contract.Find("confluent", link.OpAlterConfigs); !ok || c.Words != "kafka link configuration update" {
		t.Errorf("configs are changed by %q", c.Words)
	}
}

func command(t *testing.T, tool, words string) contract.Command {
	t.Helper()
	for _, c := range contract.Commands(tool) {
		if c.Words == words {
			return c
		}
	}
	t.Fatalf("%s has no command %s", tool, words)
	return contract.Command{}
}

func TestVersions(t *testing.T) {
	for _, row := range []struct {
		first, last, version string
		has                  bool
	}{
		{"2.38", "3.27", "2.38", true},
		{"2.38", "3.27", "3.27.1", true},
		{"2.38", "3.27", "3.28", false},
		{"2.38", "", "10.0", true},
		{"7.9.0", "7.9.2", "7.9", true},
		{"7.9.0", "7.9.2", "7.9.3", false},
		{"7.9.0", "7.9.2", "7.8.9", false},
		{"", "", "1", true},
	} {
		if got := (contract.Versions{First: row.first, Last: row.last}).Has(row.version); got != row.has {
			t.Errorf("%s..%s has %s: %v", row.first, row.last, row.version, got)
		}
	}
}

func TestAllows(t *testing.T) {
	for _, row := range []struct {
		constraint, version string
		want                bool
	}{
		{"2.30.0", "2.32", false},
		{"= 2.32.1", "2.32", true},
		{"~> 2.30.0", "2.32", false},
		{"~> 2.30", "2.32", true},
		{"~> 1.50", "2.32", false},
		{"~> 2", "2.32", true},
		{">= 1.0, < 2.32", "2.32", false},
		{">= 1.0, < 2.32.5", "2.32", true},
		{"<= 2.31", "2.32", false},
		{"<= 2.32", "2.32", true},
		{"", "2.32", true},
		{">= 2.0", "2.32", true},
		{"${var.v}", "2.32", true},
		{"< 3", "2.32", true},
		{"< 2", "2.32", false},
		{"~> 2.32.0", "2.32", true},
	} {
		if got := contract.Allows(row.constraint, row.version); got != row.want {
			t.Errorf("%q allows %s: %v", row.constraint, row.version, got)
		}
	}
}

func TestNamed(t *testing.T) {
	for word, want := range map[string]bool{
		"confluent": true, "promote": true, "--mirror-topic": true, "bootstrapEndpoint": true, "rest_endpoint": true,
		"": false, "mirror-topic": false, "orders": false,
	} {
		if known, _ := contract.Named(word); known != want {
			t.Errorf("%q: %v", word, !want)
		}
	}
}
