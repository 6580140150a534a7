package clustertest_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// withKafkaLogs returns clusters of which west mirrors orders, an empty topic with one partition and these configs.
func withKafkaLogs(t *testing.T, configs ...string) *clustertest.T {
	w := clustertest.NewT(t, "east", "west")
	w.UseKafkaLogs()
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	for pair := range slices.Chunk(configs, 2) {
		w.SetTopicConfig("east", "orders", pair[0], pair[1])
	}
	w.Mirror("west", "dr", "orders")
	w.Settle()
	return w
}

// wantLog compares partition 0 of orders with a text such as "0-2 key, 2-3 gap".
func wantLog(t *testing.T, w *clustertest.T, cluster, want string) {
	t.Helper()
	log := w.Logs(cluster, "orders")[0]
	var spans []string
	for _, s := range log.Spans {
		spans = append(spans, strings.Join(strings.Fields(fmt.Sprintf("%d-%d %s %s %s", s.From, s.To, s.Kind, s.Key, s.Transaction)), " "))
	}
	if log.Spans == nil {
		spans = []string{fmt.Sprint("empty at ", log.Start)}
	}
	if got := strings.Join(spans, ", "); got != want {
		t.Errorf("%s has %s, want %s", cluster, got, want)
	}
}

// wantShown checks what the API shows for orders of west. reason is a part of its reasons, or empty for none.
func wantShown(t *testing.T, w *clustertest.T, status link.MirrorStatus, reason, lags string) {
	t.Helper()
	m, err := read[link.MirrorData](t.Context(), w.Cluster("west"), store.Call{
		Operation: link.OpGetMirror, Link: "dr", Topic: "orders", Query: map[string][]string{"include_state_transition_errors": {"true"}},
	})
	must(t, err)

	var reasons, known []string
	for _, e := range m.TransitionErrors {
		reasons = append(reasons, fmt.Sprint(e.ErrorCode, ": ", e.ErrorMessage))
	}
	for _, lag := range m.MirrorLags {
		known = append(known, fmt.Sprint(lag.Partition, ":", lag.Lag))
	}
	if all := strings.Join(reasons, " "); m.MirrorStatus != status || !strings.Contains(all, reason) || reason == "" && all != "" || strings.Join(known, " ") != lags {
		t.Errorf("it is %s with the reasons %q and the lags %q, want %s, %q and %q", m.MirrorStatus, reasons, known, status, reason, lags)
	}
}

func TestLogsArePlainByDefault(t *testing.T) {
	w := mirrored(t)
	w.SetTopicConfig("east", "orders", "retention.ms", "1")
	w.Advance(time.Hour)
	wantLog(t, w, "east", "0-5")

	for name, err := range map[string]error{
		"Append":            w.World.Append(t.Context(), "east", "orders", clustertest.Batch{}),
		"CommitTransaction": w.World.CommitTransaction(t.Context(), "east", "x"),
		"DeleteRecords":     w.World.DeleteRecords(t.Context(), "east", "orders", 0, 1),
		"ElectUnclean":      w.World.ElectUnclean("east", "orders", 0, 1),
		"SetLeader":         w.World.SetLeader("east", "orders", 0, false),
	} {
		if !errors.Is(err, clustertest.ErrPlainLogs) {
			t.Errorf("%s: %v", name, err)
		}
	}

	w.UseKafkaLogs()
	w.Settle()
	wantLog(t, w, "west", "empty at 5")
	wantShown(t, w, link.MirrorActive, "", "0:0 1:0")
}

func TestBothKindsOfLogsBeginAtATimestamp(t *testing.T) {
	for _, kafkaLogs := range []bool{false, true} {
		for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", "2006-01-02T15:04:05.000"} {
			w := clustertest.NewT(t, "east", "west")
			if kafkaLogs {
				w.UseKafkaLogs()
			}
			w.CreateTopic("east", "orders", 1)
			w.Produce("east", "orders", 3)
			w.Advance(time.Minute)
			w.Link("dr", "east", "west", "mirror.start.offset.spec", w.Now().UTC().Format(layout))
			w.Produce("east", "orders", 2)
			w.Mirror("west", "dr", "orders")
			w.Settle()
			wantLog(t, w, "west", "3-5")
		}
	}
}

func TestATimestampCutsNoTransaction(t *testing.T) {
	for name, commits := range map[string]bool{"open": false, "ended": true} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.UseKafkaLogs()
			w.CreateTopic("east", "orders", 1)
			w.Produce("east", "orders", 1)
			w.Append("east", "orders", clustertest.Batch{Records: 3, Transaction: "tx"})
			w.Advance(time.Minute)
			w.Link("dr", "east", "west", "mirror.start.offset.spec", w.Now().UTC().Format(time.RFC3339))
			want := "1-4 tx"
			if commits {
				w.CommitTransaction("east", "tx")
				want += ", 4-5 commit tx"
			}
			w.Mirror("west", "dr", "orders")
			w.Settle()
			wantLog(t, w, "west", want)
		})
	}
}

func TestRejectedChangesOfLogs(t *testing.T) {
	w := withKafkaLogs(t, "cleanup.policy", "compact")
	ctx := t.Context()
	w.Append("east", "orders", clustertest.Batch{Records: 2, Transaction: "x"})
	w.Settle()
	w.CreateTopic("east", "led", 2)
	w.Append("east", "led", clustertest.Batch{Partition: 1, Transaction: "x"})
	w.SetLeader("east", "led", 1, false)

	for want, err := range map[string]error{
		"add delete to its cleanup.policy": w.World.DeleteRecords(ctx, "east", "orders", 0, 1),
		"read-only mirror topic":           w.World.DeleteRecords(ctx, "west", "orders", 0, 1),
		"offset -2 is out of range":        w.World.DeleteRecords(ctx, "east", "led", 0, -2),
		"offset 3 is out of range":         w.World.ElectUnclean("east", "orders", 0, 3),
		"-1 records":                       w.World.Append(ctx, "east", "orders", clustertest.Batch{Records: -1}),
		"0 to 0, not -1":                   w.World.Append(ctx, "east", "orders", clustertest.Batch{Partition: -1}),
		"no leader for partition 1":        w.World.Produce(ctx, "east", "led", 2),
		`partition 1 of topic "led"`:       w.World.CommitTransaction(ctx, "east", "x"),
		`no open transaction "x"`:          w.World.AbortTransaction(ctx, "west", "x"),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
	wantLog(t, w, "east", "0-2 x")
	if got := w.EndOffsets("east", "led"); !slices.Equal(got, []int64{0, 1}) {
		t.Errorf("led ends at %v", got)
	}
}

func TestRetention(t *testing.T) {
	w := withKafkaLogs(t, "retention.ms", "150000")
	for range 5 {
		w.Produce("east", "orders", 10)
		w.Step()
	}
	wantLog(t, w, "east", "30-50")
	wantLog(t, w, "west", "20-50") // it follows in the next step

	w.Settle()
	w.Advance(5 * time.Minute)
	w.Alter("west", "dr", "orders", link.Promote)
	w.Eventually("west", "orders", link.MirrorStopped)
	wantLog(t, w, "west", "empty at 50")
}

func TestCompaction(t *testing.T) {
	w := withKafkaLogs(t, "cleanup.policy", "compact", "delete.retention.ms", "600000")
	w.Append("east", "orders", clustertest.Batch{Records: 3, Key: "a"})
	w.Append("east", "orders", clustertest.Batch{Key: "b"})
	w.Append("east", "orders", clustertest.Batch{Key: "a", Transaction: "x"})
	w.Append("east", "orders", clustertest.Batch{Key: "b", Tombstone: true})
	w.Step()
	wantLog(t, w, "east", "0-2 gap, 2-3 a, 3-4 b, 4-5 a x, 5-6 tombstone b")

	w.AbortTransaction("east", "x")
	w.Step()
	wantLog(t, w, "east", "0-2 gap, 2-3 a, 3-5 gap, 5-6 tombstone b, 6-7 abort x")

	w.Advance(10 * time.Minute)
	w.Alter("west", "dr", "orders", link.Promote)
	w.Eventually("west", "orders", link.MirrorStopped)
	wantLog(t, w, "west", "0-2 gap, 2-3 a, 3-7 gap")
}

func TestCompactionEndsWithThatOfTheSource(t *testing.T) {
	w := withKafkaLogs(t, "cleanup.policy", "compact")
	_, err := w.Cluster("west").AlterLinkConfigs(t.Context(), "dr", link.NewAlterConfigsRequest(link.SetConfig("topic.config.sync.ms", "600000")), nil)
	must(t, err)
	w.Advance(time.Minute)
	w.SetTopicConfig("east", "orders", "cleanup.policy", "delete")
	w.Append("east", "orders", clustertest.Batch{Records: 3, Key: "a"})
	w.Advance(20 * time.Minute)
	wantLog(t, w, "west", "0-3 a")
}

// afterAPause returns clusters whose paused mirror topic has missed a tombstone for an hour.
func afterAPause(t *testing.T, ownRetention bool, configs ...string) *clustertest.T {
	w := withKafkaLogs(t, configs...)
	if ownRetention {
		w.SetLinkConfig("west", "dr", "topic.config.sync.include", "cleanup.policy,max.message.bytes,message.timestamp.type,message.timestamp.difference.max.ms")
		w.SetTopicConfig("east", "orders", "retention.ms", "600000")
	}
	w.Append("east", "orders", clustertest.Batch{Key: "a"})
	w.Step()
	w.Alter("west", "dr", "orders", link.Pause)
	w.Append("east", "orders", clustertest.Batch{Key: "a", Tombstone: true})
	w.Advance(time.Hour)
	wantShown(t, w, link.MirrorPaused, "", "")
	w.Restore(w.Snapshot())
	return w
}

func TestIncompleteTopicIsNotPromoted(t *testing.T) {
	for _, tt := range []struct {
		name, reason string
		ownRetention bool
		configs      []string
	}{
		{"a hole", "Lost: The mirror topic is incomplete: the source topic has removed the offsets 1 to 1 of partition 0", true, nil},
		{"a missed tombstone", "Suspected: The mirror topic is incomplete: it may have keys", false, []string{"cleanup.policy", "compact", "delete.retention.ms", "600000"}},
	} {
		t.Run(tt.name+" is known", func(t *testing.T) {
			w := afterAPause(t, tt.ownRetention, tt.configs...)
			w.Alter("west", "dr", "orders", link.Resume)
			w.Settle()
			w.Restore(w.Snapshot())
			wantShown(t, w, link.MirrorActive, tt.reason, "0:0")
			if _, err := w.Cluster("west").AlterMirror(t.Context(), "dr", "orders", link.Promote, nil); !errors.Is(err, fsm.ErrRejected) {
				t.Errorf("the promotion returns %v", err)
			}

			w.Alter("west", "dr", "orders", link.Failover)
			w.Eventually("west", "orders", link.MirrorStopped)
			wantLog(t, w, "west", "0-1 a, 1-2 gap")
		})
		t.Run(tt.name+" is found by the promotion", func(t *testing.T) {
			w := afterAPause(t, tt.ownRetention, tt.configs...)
			w.Alter("west", "dr", "orders", link.Promote)
			w.Settle()
			wantShown(t, w, link.MirrorPendingStopped, tt.reason, "0:0")

			w.AcceptLoss("west", "orders")
			w.Eventually("west", "orders", link.MirrorStopped)
		})
	}
}

func TestAPassedLossHoldsUpNothing(t *testing.T) {
	for name, ownRetention := range map[string]bool{"at once": false, "by its own retention": true} {
		t.Run(name, func(t *testing.T) {
			w := afterAPause(t, ownRetention, map[bool][]string{false: {"retention.ms", "600000"}}[ownRetention]...)
			w.Alter("west", "dr", "orders", link.Resume)
			w.Step()
			if ownRetention {
				w.Advance(8 * 24 * time.Hour)
				w.Settle()
			}
			wantShown(t, w, link.MirrorActive, "Passed: Consumers of the mirror topic have missed 1 offsets", "0:0")
			w.Alter("west", "dr", "orders", link.ReverseAndStart)
			w.Eventually("west", "orders", link.MirrorStopped)
			wantLog(t, w, "west", "empty at 2")
		})
	}
}

func TestALossGivesAReversalUp(t *testing.T) {
	w := withKafkaLogs(t)
	w.SetLinkConfig("west", "dr", "topic.config.sync.include", "cleanup.policy,max.message.bytes,message.timestamp.type,message.timestamp.difference.max.ms")
	w.Produce("east", "orders", 1)
	w.Step()
	w.Produce("east", "orders", 3)
	w.DeleteRecords("east", "orders", 0, -1)
	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	w.Settle()
	wantShown(t, w, link.MirrorActive, "has removed the offsets 1 to 3", "0:0")
	w.Produce("east", "orders", 1)
}

func TestOpenTransaction(t *testing.T) {
	for _, tt := range []struct {
		name, log string
		end       func(*clustertest.T)
	}{
		{"committed", "0-2 x, 2-3 commit x", func(w *clustertest.T) { w.CommitTransaction("east", "x") }},
		{"failed over", "0-2 x, 2-3 abort x", func(w *clustertest.T) { w.Alter("west", "dr", "orders", link.Failover) }},
		{"the link is deleted", "0-2 x, 2-3 abort x", func(w *clustertest.T) {
			must(t, w.Cluster("west").DeleteLink(t.Context(), "dr", &store.DeleteLinkOptions{Force: true}))
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := withKafkaLogs(t)
			w.Append("east", "orders", clustertest.Batch{Records: 2, Transaction: "x"})
			w.Alter("west", "dr", "orders", link.Promote)
			w.Settle()
			wantShown(t, w, link.MirrorPendingStopped, "a transaction is open in partition 0 of the source topic, from offset 0", "0:0")

			tt.end(w)
			w.Settle()
			wantLog(t, w, "west", tt.log)
			w.Produce("west", "orders", 1)
		})
	}
}

// Without a host, the source topic is fenced at once. Its transaction still ends.
func TestReversalWaitsForATransaction(t *testing.T) {
	w := withKafkaLogs(t)
	w.Append("east", "orders", clustertest.Batch{Transaction: "x"})
	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	w.Settle()
	wantShown(t, w, link.MirrorPendingSynchronize, "a transaction is open", "0:0")

	w.CommitTransaction("east", "x")
	w.Eventually("east", "orders", link.MirrorActive)
	wantLog(t, w, "west", "0-1 x, 1-2 commit x")
}

func TestUncleanElection(t *testing.T) {
	for end, status := range map[int64]link.MirrorStatus{4: link.MirrorFailed, 5: link.MirrorActive} {
		w := withKafkaLogs(t)
		w.Produce("east", "orders", 5)
		w.Settle()
		w.Produce("east", "orders", 5)
		w.ElectUnclean("east", "orders", 0, end)
		w.Produce("east", "orders", 20)
		w.Settle()
		w.Eventually("west", "orders", status)
		if got := w.Prefix("west", "orders", "east", "orders"); got != (status == link.MirrorActive) {
			t.Errorf("after an election at %d, Prefix is %t", end, got)
		}
	}
}

func TestPartitionWithoutALeader(t *testing.T) {
	w := withKafkaLogs(t)
	w.SetPartitions("east", "orders", 2)
	w.Produce("east", "orders", 4)
	w.SetLeader("east", "orders", 0, false)
	w.Settle()
	wantShown(t, w, link.MirrorActive, "the offsets of partition 0 are unknown", "1:0")
	if got := w.Partitions("west", "orders"); got[0].Lag != -1 || got[0].End != 0 || got[1].Lag != 0 || got[1].End != 2 {
		t.Errorf("west has %+v", got)
	}

	w.SetLeader("east", "orders", 0, true)
	w.Settle()
	wantShown(t, w, link.MirrorActive, "", "0:0 1:0")
}

func TestUnreadableSourceShowsItsReason(t *testing.T) {
	for _, kafkaLogs := range []bool{false, true} {
		w := mirrored(t)
		if kafkaLogs {
			w.UseKafkaLogs()
		}
		w.SetReadable("east", "orders", false)
		w.Produce("east", "orders", 1000)
		w.Settle()
		wantShown(t, w, link.MirrorActive, `AUTHORIZATION_ERROR: The mirror topic is not up to date: the link may not read the source topic "orders"`, "")

		w.SetReadable("east", "orders", true)
		w.Settle()
		wantShown(t, w, link.MirrorActive, "", "0:0 1:0")
	}
}

func TestRestoreCopiesACompactedTopicAgain(t *testing.T) {
	for name, policy := range map[string]string{"still compacted": "compact", "no longer compacted": "delete"} {
		t.Run(name, func(t *testing.T) {
			w := withKafkaLogs(t, "cleanup.policy", "compact")
			w.Append("east", "orders", clustertest.Batch{Key: "a"})
			w.Settle()
			w.Alter("west", "dr", "orders", link.Failover)
			w.Append("east", "orders", clustertest.Batch{Key: "a"})
			w.Settle()
			wantLog(t, w, "east", "0-1 gap, 1-2 a")

			w.SetTopicConfig("east", "orders", "cleanup.policy", policy)
			w.SetTopicConfig("west", "orders", "cleanup.policy", policy)
			w.Alter("east", "dr", "orders", link.TruncateAndRestore)
			w.Settle()
			wantLog(t, w, "east", "0-1 a")
		})
	}
}

// The fixture has a paused mirror topic that is about to miss a tombstone, an open transaction, and a partition
// without a leader.
func TestSnapshotWithKafkaLogs(t *testing.T) {
	saved, err := os.ReadFile("testdata/snapshot-2.json")
	must(t, err)
	w := clustertest.NewT(t, "east", "west")
	w.Restore(saved)
	wantLog(t, w, "east", "1-2 gap, 2-3 b x, 3-4 commit x, 4-5 tombstone a, 5-6 c y")

	w.Advance(time.Hour)
	w.Alter("west", "dr", "orders", link.Resume)
	w.Settle()
	wantShown(t, w, link.MirrorActive, "it may have keys", "0:0")
	wantLog(t, w, "west", "1-2 a, 2-3 b x, 3-4 commit x, 4-5 gap, 5-6 c y")

	for _, wrong := range [][2]string{{`"Format":2`, `"Format":1`}, {`"Kind":"gap"`, `"Kind":"hole"`}} {
		if err := w.World.Restore(t.Context(), []byte(strings.Replace(string(saved), wrong[0], wrong[1], 1))); err == nil || !strings.Contains(err.Error(), "malformed") {
			t.Errorf("with %s: %v", wrong[1], err)
		}
	}
}

// Random verbs, faults and overtaken hosts violate no property with Kafka's logs either.
func TestWalkWithKafkaLogs(t *testing.T) {
	for seed := range uint64(4) {
		w := hostedFleet(t, seed, []string{"", "h"}[seed%2], nil)
		w.UseKafkaLogs()
		must(t, w.Walk(t.Context(), 400, nil))
		must(t, w.Mend(t.Context()))
		_, err := w.Settle(t.Context())
		must(t, err)
		must(t, w.Check(t.Context()))
	}
}

func TestCompactionDuringAPauseIsNoticed(t *testing.T) {
	w := withKafkaLogs(t, "delete.retention.ms", "600000")
	w.Append("east", "orders", clustertest.Batch{Key: "a"})
	w.Step()
	w.Alter("west", "dr", "orders", link.Pause)
	w.SetTopicConfig("east", "orders", "cleanup.policy", "compact")
	w.Append("east", "orders", clustertest.Batch{Key: "a", Tombstone: true})
	w.Advance(time.Hour)
	w.SetTopicConfig("east", "orders", "cleanup.policy", "delete")

	w.Restore(w.Snapshot())
	w.Alter("west", "dr", "orders", link.Resume)
	w.Settle()
	wantShown(t, w, link.MirrorActive, "it may have keys", "0:0")
}

// The fixture is the snapshot of TestCompactionDuringAPauseIsNoticed. Only UncompactedFrom shows that its gap is new.
func TestSnapshotWithUncompactedFrom(t *testing.T) {
	saved, err := os.ReadFile("testdata/snapshot-2-uncompacted.json")
	must(t, err)

	for name, c := range map[string]struct{ snapshot, reason string }{
		"with the member":    {string(saved), "it may have keys"},
		"without the member": {strings.ReplaceAll(string(saved), `"UncompactedFrom"`, `"Unknown"`), ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.Restore([]byte(c.snapshot))
			w.Alter("west", "dr", "orders", link.Resume)
			w.Settle()
			wantShown(t, w, link.MirrorActive, c.reason, "0:0")
		})
	}
}
