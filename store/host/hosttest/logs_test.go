package hosttest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store"
)

// The waits of a default run must leave time for its work within 10 seconds. The checks in real time wait about 1.5 more.
func TestLogServerPasses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		err := runAll(t.Context(), openLogs(""), &Options{short: testing.Short() || !testsize.Full()}, slices.DeleteFunc(slices.Clone(checks), needsRealTime), func(name string, run func() error) {
			if err := run(); err != nil && name != "tasks/acls" && name != "positions" {
				t.Errorf("%s: %v", name, err)
			}
		})
		if waited := time.Since(began); err != nil || waited > 7500*time.Millisecond {
			t.Errorf("the checks wait for %v, and end with %v", waited, err)
		}
	})
}

// onePartition hides all optional interfaces but Compactor.
type onePartition struct{ Compactor }

func TestOtherLogServersPass(t *testing.T) {
	open := func(ctx context.Context, eastCluster, westCluster *store.Cluster) (Server, Server, error) {
		east, west, err := openLogs("no gap is checked, and Run knows that")(ctx, eastCluster, westCluster)
		return onePartition{east.(Compactor)}, onePartition{west.(Compactor)}, err
	}
	for name, offered := range map[string]bool{
		"logs/start": true, "logs/guards": true, "logs/compaction": true, "logs/epochs": false, "logs/timestamp": false, "logs/transactions": false,
	} {
		synctest.Test(t, func(t *testing.T) {
			if err := checkNamed(name).runOn(t.Context(), open, nil); offered && err != nil || !offered && !isSkipped(err) {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestFetchMayCheckAgainInTheSameCall(t *testing.T) {
	mustPass(t, openLogs("Fetch goes on"), Options{}, "logs/compaction")
}

func TestFaultsOfLogs(t *testing.T) {
	findInVirtualTime(t, openLogs, []planted{
		{"logs have no StartOffsets", "logs/start", "returns the StartOffsets []"},
		{"the start is not followed", "logs/start", "at offset 0 instead of"},
		{"the start is followed whatever the Positions", "logs/start", "removes records although its Positions keep them"},
		{"the spec is ignored", "logs/start", "is from 0 to 2 instead of from 2 to 2"},
		{"removed records are skipped", "logs/start", "Fetch skips records by itself"},
		{"logs are cut by position", "logs/start", "after its truncation"},
		{"no log is cut below its start", "logs/start", "ends at 3 after its truncation to 0"},
		{"records are compared by position", "logs/start", "PrefixOfSource has returned false"},

		{"records get new offsets", "logs/compaction", "at offset 0 instead of"},
		{"the copying stops before a gap at the end", "logs/compaction", "gap"},
		{"a tombstone becomes an empty record", "logs/compaction", "instead of a tombstone"},
		{"Fetch copies to the present end", "logs/compaction", "Fetch copies beyond the ends"},
		{"Drain copies to the present end", "logs/compaction", "Drain copies beyond the ends"},
		{"no topic is Compacted", "logs/compaction", "returns Compacted false"},
		{"no log WasCompacted", "logs/compaction", "must set WasCompacted once compaction has removed a record"},
		{"only compacted topics have a TombstoneRetention", "logs/compaction", "must set TombstoneRetention also for a topic that is not compacted"},
		{"CheckGap is not called", "logs/compaction", "no loss is shown"},
		{"a gap is overlooked before records", "logs/compaction", "before new records"},
		{"a gap is overlooked between records", "logs/compaction", "between new records"},
		{"a gap is overlooked after records", "logs/compaction", "after new records"},
		{"a gap is overlooked without records", "logs/compaction", "without new records"},

		{"only epochs are compared", "compare", "the other record is not noticed"},
		{"logs have no Epochs", "logs/epochs", "an election"},
		{"the next epoch follows those that are left", "logs/epochs", "a leader epoch is used twice"},
		{"records are read without the epoch", "logs/epochs", "a record of another epoch without a check"},
		{"a time after all records gives the start", "logs/timestamp", "must return the end of a partition without a record since the time: it gives 0 instead of 1"},

		{"logs have no StableOffsets", "logs/transactions", "does not get the StableOffsets"},
		{"markers are dropped", "logs/transactions", `"b\x00`},
		{"Stop aborts one transaction", "logs/transactions", "Stop must abort each"},
		{"Fence ignores transactions", "logs/transactions", "returns before the transaction has ended"},
		{"Stop aborts no transaction", "logs/transactions", "Stop must abort"},
		{"a repeated Stop counts its markers", "logs/transactions", "return the end from before the markers"},

		{"Fence keeps an epoch that the next source does not have", "logs/roles", "reverse-and-start"},
		{"Truncate keeps the index of aborted records", "logs/roles", "a topic with transactions: after ["},
		{"a restored log goes on in its epoch", "logs/epochs", "Truncate does not begin a new leader epoch"},
		{"a marker is a gap", "logs/compaction", "CheckGap is called without a gap"},
		{"copies have the limits of producers", "logs/guards", "Fetch applies the limits for producers"},
		{"transactions begin without the gate", "logs/guards", "BeginTransaction of west succeeds"},
		{"records are deleted without the gate while PAUSED", "histories", "succeeds for a topic that is PAUSED"},
		{"partitions are added without the gate while FAILED", "statuses", "SetPartitions of west succeeds for a topic that is FAILED"},

		{"EndOffsets follows the last record", "logs/start", "EndOffsets of west returns the end offset 0"},
		{"EndOffsets follows the last record", "logs/compaction", "EndOffsets of west returns the end offset 1"},
		{"EndOffsets follows the last record", "logs/transactions", "EndOffsets of west returns the end offset 2"},

		{"topics have no ids", "logs/guards", "must set TopicInfo.ID"},
		{"topics are created without the gate", "logs/guards", "CreateTopic of west succeeds"},
		{"partitions are added without the gate", "logs/guards", "SetPartitions of west succeeds"},
		{"records are deleted without the gate", "logs/guards", "DeleteRecords of west succeeds"},
		{"a missing log is created again", "logs/guards", "must return host.ErrLogMissing"},
		{"Stop waits for a missing log", "logs/guards", "a failover must end without the log"},
		{"configs are written late", "logs/guards", "AlterTopicConfigs has changed"},
		{"offsets are written late", "logs/guards", "CommitOffsets has committed"},
		{"network errors are not marked", "outage", "does not match store.ErrPeerUnreachable"},

		{"the gate is kept after a deletion", "deletions", "an ordinary topic is deleted"},
		{"records are read without the id of the source", "replacements", "without the id of the source topic"},
		{"the id of the source is cached", "replacements", "the source topic is replaced"},
		{"records are copied as text", "histories", "instead of"},
	})
}

func TestDifferenceBeginsWhereLogsPart(t *testing.T) {
	long := strings.Repeat("x", 100)
	for _, tt := range []struct {
		got, want []string
		text      string
	}{
		{[]string{"a"}, []string{"a", "b", "c"}, `has 1 records instead of 3; the first that it lacks is "b"`},
		{[]string{"a", "a"}, []string{"a"}, `has 2 records instead of 1; the first too many is "a"`},
		{[]string{"a", "c"}, []string{"a", "b", "c"}, `has 2 records instead of 3, and "c" instead of "b" as record 1`},
		{[]string{long + "?"}, []string{long + "\xff"}, `has …"xxxxxxxxxxxxxxxxxxxx?" instead of …"xxxxxxxxxxxxxxxxxxxx\xff" as record 0`},
	} {
		if got := difference(tt.got, tt.want); got != tt.text {
			t.Errorf("the difference is %s, want %s", got, tt.text)
		}
	}
}
