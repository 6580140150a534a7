package host_test

import (
	"bytes"
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func (s *copying) backUpStore() []byte {
	var backup bytes.Buffer
	s.must(s.host.Cluster().Export(asAdmin(s.t.Context()), &backup, nil))
	return backup.Bytes()
}

// restartWithStore restarts the server on a new backend, which has the backup, or is empty if that is nil.
func (s *copying) restartWithStore(backup []byte) {
	s.stop()
	s.backend = memstore.New(nil)
	if backup != nil {
		loaded, err := store.New(s.id, s.backend, nil)
		s.must(err)
		s.must(loaded.Import(s.t.Context(), bytes.NewReader(backup)))
	}
	s.start()
	settle()
}

// backUpLog returns a function that restarts the server with the log of t as it is now.
func (s *copying) backUpLog() (load func()) {
	var saved fakeplane.Topic
	s.must(s.edit("t", func(t *fakeplane.Topic) {
		saved = *t
		saved.Partitions = slices.Clone(t.Partitions)
		for n := range saved.Partitions {
			saved.Partitions[n].Records = slices.Clone(saved.Partitions[n].Records)
		}
	})())
	return func() {
		s.stop()
		s.must(s.edit("t", func(t *fakeplane.Topic) { *t = saved })())
		s.start()
	}
}

// complete requests a verb for t, and leaves it time to end.
func (s *copying) complete(verb link.Verb) {
	s.t.Helper()
	s.alter(verb, "t")
	time.Sleep(30 * time.Second)
}

func (s *copying) trimAll(partition int) {
	s.change("t", func(t *fakeplane.Topic) { t.Partitions[partition].Trim(t.Partitions[partition].End) })
}

func TestAnOldBackupOfTheStoreRemovesNoRecordOfAClient(t *testing.T) {
	// Each ends west's mirroring, and lets a client write w there.
	writes := map[string]func(east, west *copying){
		"a failover":  func(_, west *copying) { west.complete(link.Failover); west.produce("t", 0, "w") },
		"a promotion": func(_, west *copying) { west.complete(link.Promote); west.produce("t", 0, "w") },
		"a forced deletion of the link": func(_, west *copying) {
			west.must(west.host.Cluster().DeleteLink(asAdmin(west.t.Context()), "dr", &store.DeleteLinkOptions{Force: true}))
			west.produce("t", 0, "w")
		},
		"a new topic of that name": func(_, west *copying) {
			west.must(west.Delete(west.t.Context(), "t", west.edit("t", (*fakeplane.Topic).Delete)))
			west.produce("t", 0, "a", "w")
		},
	}
	// Each leaves east without a record at the offset of w, which is 1.
	removals := map[string]func(east *copying){
		"retention": func(east *copying) { east.trimAll(0) },
		"compaction": func(east *copying) {
			east.setTombstones("t", time.Hour)
			east.compact("t")
		},
		"a compaction that has ended": func(east *copying) {
			east.setTombstones("t", time.Hour)
			east.compact("t")
			east.setTombstones("t", 0)
		},
	}

	for how, write := range writes {
		for by, remove := range removals {
			bubbleRun(t, how+", and "+by+" at the source", func(t *testing.T) {
				east, west := newMirrored(t, nil)
				backup := west.backUpStore()
				write(east, west)
				east.produce("t", 0, "k=1", "k=2", "k=3")
				remove(east)

				west.restartWithStore(backup)
				time.Sleep(time.Minute)
				west.wantValues("t", "a", "w")
				if m := west.mirror("t"); m.Status != link.MirrorFailed || m.State.Error != link.MirrorUnexpectedTruncation {
					t.Errorf("the topic is %s with the error %s", m.Status, m.State.Error)
				}

				west.complete(link.Failover)
				west.produce("t", 0, "x")
				west.wantValues("t", "a", "w", "x")
			})
		}
	}
}

func TestNoPartitionOfAWrittenLogIsCopiedUntilAllAreCompared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		east.produce("t", 1, "p")
		east.produce("t", 0, "a")
		west.createMirrors("t")
		settle()
		backup := west.backUpStore()
		west.complete(link.Failover)
		west.produce("t", 1, "w")
		east.produce("t", 0, "b")
		east.produce("t", 1, "q", "r")
		east.trimAll(1)

		east.change("t", func(t *fakeplane.Topic) { t.Partitions[1].Leaderless = true })
		west.restartWithStore(backup)
		time.Sleep(time.Minute)
		west.wantReason("t", "partition 1")
		west.wantValues("t", "a")

		east.change("t", func(t *fakeplane.Topic) { t.Partitions[1].Leaderless = false })
		west.awaitStatus("t", link.MirrorFailed, time.Minute)
		if got := west.logs.Values("t", 1); !slices.Equal(got, []string{"p", "w"}) {
			t.Errorf("partition 1 has %q", got)
		}
	})
}

// The source's retention would delete the clients' records after the next failover.
func TestAWrittenLogGetsNoConfigOfTheSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, withHookedTasks)
		east.produce("t", 0, "a")
		west.createMirrors("t")
		time.Sleep(10 * time.Second)
		backup := west.backUpStore()
		west.complete(link.Failover)
		west.produce("t", 0, "w")
		east.change("t", func(t *fakeplane.Topic) { t.Configs["retention.ms"], t.Partitions[0].Leaderless = "1000", true })

		west.restartWithStore(backup)
		time.Sleep(time.Minute)
		west.must(west.edit("t", func(topic *fakeplane.Topic) {
			if got, ok := topic.Configs["retention.ms"]; ok {
				t.Errorf("the topic has got retention.ms=%s", got)
			}
		})())
	})
}

// The store is right, and the log is the old one.
func TestALogFromBeforeAReversalCatchesUp(t *testing.T) {
	for name, tombstones := range map[string]time.Duration{"uncompacted": 0, "compacted": time.Hour} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, nil)
			east.setTombstones("t", tombstones)
			load := east.backUpLog()
			west.complete(link.ReverseAndStart)
			west.produce("t", 0, "b")
			settle()

			load()
			time.Sleep(time.Minute)
			east.awaitStatus("t", link.MirrorActive, 0)
			east.wantValues("t", "a", "b")
			east.must(east.health())
		})
	}
}

// The new source has removed the former one's last record, so no comparison could clear the mark.
func TestAFormerSourceIsCopiedIntoAlthoughClientsHaveWrittenIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		west.complete(link.ReverseAndPause)
		east.restart()

		west.trimAll(0)
		west.produce("t", 0, "b")
		east.complete(link.Resume)
		east.awaitStatus("t", link.MirrorActive, 0)
		east.wantValues("t", "b")
	})
}

func TestOnlyTheTruncationOfARestoreEndsTheProtectionOfAWrittenLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newMirrored(t, nil)
		west.complete(link.Failover)
		east.produce("t", 0, "late")
		isWritten := func() bool {
			state, err := east.log.State(t.Context(), "t")
			east.must(err)
			return bytes.Contains(state, []byte(`"written":true`))
		}

		east.setHook(failingIn("Cut"))
		east.complete(link.TruncateAndRestore)
		if m := east.mirror("t"); m.Status != link.MirrorPendingRestore || !isWritten() {
			t.Errorf("before the cut, the topic is %s, and its mark is %t", m.Status, isWritten())
		}

		// Nothing is left to compare.
		east.setHook(func(_ context.Context, method, _ string) error {
			if method == "LowerOffsets" {
				west.trimAll(0)
			}
			return nil
		})
		east.awaitStatus("t", link.MirrorActive, time.Minute)
		west.produce("t", 0, "b")
		settle()
		east.wantValues("t", "a", "b")
	})
}

func TestACreationIsMarkedByTheNextWriteIfItsSaveFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, _ := newCopying(t, nil)
		east.setHook(failingIn("SaveState"))
		east.produce("t", 0, "a")
		if err := east.tryProduce("t", 0, "b"); err == nil {
			t.Error("a record is accepted although the state can't be saved")
		}
		east.setHook(nil)
		east.produce("t", 0, "b")
	})
}

// Users have such bytes, so never change them.
func TestTheMemberWrittenKeepsItsBytes(t *testing.T) {
	const written = `{"version":1,"topic_id":"east-1","written":true}`
	for name, state := range map[string]string{
		"alone":                    written,
		"with a zero source epoch": `{"version":1,"topic_id":"east-1","written":true,"source_epochs":[{"epoch":0,"min_end":0}]}`,
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, nil)
			if saved, err := east.log.State(t.Context(), "t"); err != nil || string(saved) != written {
				t.Errorf("a client's topic has the state %s, with the error %v", saved, err)
			}

			west.stop()
			east.trimAll(0)
			west.must(west.log.SaveState(t.Context(), "t", bytes.Replace([]byte(state), []byte("east"), []byte("west"), 1)))
			west.start()
			west.awaitStatus("t", link.MirrorFailed, time.Minute)
		})
	}
}
