package clustertest_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// countRestore returns how many records of orders a restore of east would delete.
func countRestore(t *testing.T, w *clustertest.T) (sum int64) {
	t.Helper()
	result, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true})
	must(t, err)
	for _, cut := range result.Truncated {
		sum += cut.MessagesTruncated
	}
	return sum
}

// East has 100 records before the cut, and 3 after it.
func TestCountOfARestoreByRetention(t *testing.T) {
	const hour = "retention.ms=3600000"
	for name, c := range map[string]struct {
		east, west, syncedByEast string
		westStart, want          int64
	}{
		"a shorter time":             {"", hour, "", 10, 103},
		"a later start adds nothing": {"", hour, "", 90, 103},
		"no time at all":             {"", "retention.ms=0", "", 10, 103},
		"the default against none":   {"retention.ms=-1", "", "", 10, 103},
		"a smaller size":             {"retention.bytes=2000", "retention.bytes=1000", "", 10, 103},
		"longer, but with a size":    {hour, "retention.bytes=1000", "", 10, 103},
		"east only compacts":         {"cleanup.policy=compact", "", "", 10, 103},
		"only the time is synced":    {"", hour, "cleanup.policy, retention.ms", 10, 103},
		"only the size is synced":    {"", hour, "retention.bytes,delete.retention.ms", 10, 3},
		"the same start":             {"", hour, "", 0, 3},
		"the same retention":         {hour, hour, "", 10, 3},
		"west keeps more":            {hour, "retention.ms=-1", "", 10, 3},
	} {
		t.Run(name, func(t *testing.T) {
			w := failedOverAt100(t)
			w.Append("east", "orders", clustertest.Batch{Partition: 1, Records: 3})
			w.DeleteRecords("west", "orders", 1, c.westStart)
			for cluster, config := range map[string]string{"east": c.east, "west": c.west} {
				if key, value, ok := strings.Cut(config, "="); ok {
					w.SetTopicConfig(cluster, "orders", key, value)
				}
			}
			if c.syncedByEast != "" {
				w.SetLinkConfig("east", "dr", "topic.config.sync.include", c.syncedByEast)
			}

			if got := countRestore(t, w); got != c.want {
				t.Errorf("the dry run counts %d records, want %d", got, c.want)
			}
		})
	}
}

// East keeps its records for ever, and west for an hour.
func TestRestoreFromShorterRetention(t *testing.T) {
	for name, c := range map[string]struct {
		unsynced []string
		want     int64
	}{
		"one half syncs the retention": {[]string{"west"}, 1_000_900},
		"no half syncs it":             {[]string{"west", "east"}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			live := func(cluster string, minutes int) {
				for range minutes {
					w.Produce(cluster, "orders", 10)
					w.Step()
				}
			}
			w.UseKafkaLogs()
			w.Link("dr", "east", "west")
			for _, cluster := range c.unsynced {
				w.SetLinkConfig(cluster, "dr", "topic.config.sync.include", "cleanup.policy")
			}
			w.CreateTopic("east", "orders", 1)
			w.SetTopicConfig("east", "orders", "retention.ms", "-1")
			request := &link.CreateMirrorRequest{SourceTopicName: "orders", Configs: []link.Config{link.NewConfig("retention.ms", "3600000")}}
			_, err := w.Cluster("west").CreateMirror(t.Context(), "dr", request, nil)
			must(t, err)
			w.Produce("east", "orders", 1_000_000)
			live("east", 90)
			w.Alter("west", "dr", "orders", link.Failover)
			w.Eventually("west", "orders", link.MirrorStopped)
			live("west", 5)

			counted := countRestore(t, w)
			w.Alter("east", "dr", "orders", link.TruncateAndRestore)
			w.Eventually("east", "orders", link.MirrorActive)
			live("west", 5)

			if gone := w.Logs("east", "orders")[0].Start; counted != c.want || gone > counted || (gone == 0) != (counted == 0) {
				t.Errorf("the dry run counts %d records, want %d; east has then lost %d", counted, c.want, gone)
			}
		})
	}
}
