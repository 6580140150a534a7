package host_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// logEnds gives all topics the same end offsets.
type logEnds struct {
	atomic.Pointer[[]int64]
	omitsIDAndStarts bool
}

func (l *logEnds) set(ends ...int64) { l.Store(&ends) }

func (l *logEnds) Topic(context.Context, string) (store.TopicInfo, error) {
	ends := *l.Load()
	if l.omitsIDAndStarts {
		return store.TopicInfo{Exists: true, Partitions: 2, EndOffsets: ends}, nil
	}
	return logTo(ends...), nil
}

func (s *site) withLogEnds(ends ...int64) *logEnds {
	l := &logEnds{omitsIDAndStarts: s.entry == deprecatedRun}
	l.set(ends...)
	s.topics = l
	s.reopen("host-1")
	return l
}

func (s *site) wantTruncation(want bool) {
	s.t.Helper()
	if got := slices.Contains(s.takeCalls(), "truncate t"); got != want {
		s.t.Errorf("the log is truncated: %v, want %v", got, want)
	}
	if want {
		s.wantStatus(link.MirrorActive, "t")
	} else if got := s.mirror("t").State; got.Status != link.MirrorFailed || got.Error != link.MirrorIllegalState {
		s.t.Errorf("the topic is %+v", got)
	}
}

// restoringSite returns a site that has been asked to truncate a log with the ends 9 and 6 to 3 and 4. A producer
// appends a record before the fence. Its data plane hangs in a duty.
// The site lacks ConfirmRestores, so it needs the function Run.
func restoringSite(t *testing.T, hangs fsm.DutyKind) (_ *site, _ *logEnds, stop func() error) {
	east, west := newSitesOn(t, deprecatedRun)
	log := east.withLogEnds(9, 6)
	west.createMirrors("dr", "t")
	west.alter(link.Failover, "t")
	west.run(host.Options{})
	settle()

	east.alter(link.TruncateAndRestore, "t")
	if hangs != fsm.Fence {
		log.set(10, 6)
	}
	east.on(hangs, untilDone)
	stop = east.run(host.Options{})
	settle()
	east.on(hangs, nil)
	east.takeCalls()
	return east, log, stop
}

func TestAResumedRestoreTruncatesOnlyTheLogThatWasFenced(t *testing.T) {
	move := func(s *site) {
		s.export()()
		s.export()() // a second move forgets nothing
	}
	for name, interrupt := range map[string]func(*site){"restart": func(*site) {}, "import": move} {
		for _, c := range []struct {
			name      string
			ends      []int64
			truncates bool
		}{
			{"the same log", []int64{10, 6}, true},
			{"it was truncated", []int64{3, 4}, true},
			{"it was truncated in part", []int64{3, 6}, true},
			{"a longer log", []int64{10, 7}, false},
			{"a shorter log", []int64{5, 4}, false},
		} {
			t.Run(name+"/"+c.name, func(t *testing.T) {
				bubble.Test(t, func(t *testing.T) {
					east, log, stop := restoringSite(t, fsm.Truncate)
					east.must(stop())
					interrupt(east)
					log.set(c.ends...)
					east.run(host.Options{})
					settle()
					east.wantTruncation(c.truncates)

					east.alter(link.Failover, "t")
					settle()
					east.wantStatus(link.MirrorStopped, "t")
				})
			})
		}
	}
}

// A Truncate may replace the topic. The record of the topic's last stop has the id topicID.
// Only the function Run resumes such a restore.
func TestAResumedRestoreRemovesNoRecordOfAnotherTopic(t *testing.T) {
	for _, c := range []struct {
		name, id  string
		end       int64
		truncates bool
	}{
		{"the topic of the request", "requested", 9, true},
		{"an unknown id", "", 9, true},
		{"a new topic without records", "new", 0, true},
		{"a new topic with the same end", "new", 9, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				east, _ := formerSourceOn(t, deprecatedRun)
				east.switchOverAndBack()
				east.confirmsRestores = false
				has := func(id string, end int64) {
					east.topics = fake.Topics{Exists: true, ID: id, Partitions: 2, EndOffsets: []int64{end, 0}}
					east.reopen("host-1")
				}

				has("requested", 9)
				east.must(east.requestRestore(fsm.Truncate)())
				has(c.id, c.end)
				east.run(host.Options{})
				settle()
				east.wantTruncation(c.truncates)
			})
		})
	}
}

func TestARestoreThatIsResumedBeforeItsFence(t *testing.T) {
	for _, c := range []struct {
		name                string
		imported, truncates bool
		end                 int64
	}{
		{"a late producer", false, true, 10},
		{"an import, and the log of the request", true, true, 9},
		{"an import, and another log", true, false, 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				east, log, stop := restoringSite(t, fsm.Fence)
				east.must(stop())
				if c.imported {
					east.export()()
				}
				log.set(c.end, 6)
				east.run(host.Options{})
				settle()
				east.wantTruncation(c.truncates)
			})
		})
	}
}

func TestATruncateThatIsRepeatedGoesOn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		east, log := formerSource(t)
		east.requestRestore(fsm.Truncate)
		log.set(5, 6) // when its time is up
		time.Sleep(time.Minute)
		east.wantTruncation(true)
	})
}

func TestABackupUnderARunningHostTruncatesNothingAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		east, log, _ := restoringSite(t, fsm.Truncate)
		backup, err := east.backend.Scan(t.Context(), kv.Range{From: "c/east/m/", To: kv.PrefixEnd("c/east/m/"), Limit: 1})
		east.must(err)
		time.Sleep(time.Minute)
		east.wantTruncation(true)
		east.alter(link.Failover, "t")
		settle()

		log.set(8, 4)
		_, err = east.backend.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: backup.Records[0].Key, Value: backup.Records[0].Value}}})
		east.must(err)
		settle()
		east.wantTruncation(false)
	})
}

// The file is the first export with the ends of a log. It is never written anew.
// Only the function Run resumes such a restore.
func TestTheFirstExportOfARestoreKeepsItsMeaning(t *testing.T) {
	export, err := os.ReadFile("testdata/restore-export.json")
	if err != nil {
		t.Fatal(err)
	}
	for end, truncates := range map[int64]bool{9: true, 10: false} {
		bubble.Test(t, func(t *testing.T) {
			east := newSiteOn(t, deprecatedRun, "east")
			east.other = newSiteOn(t, deprecatedRun, "west")
			east.withLogEnds(end, 4)
			east.must(east.cluster.Import(t.Context(), bytes.NewReader(export)))
			east.run(host.Options{})
			settle()
			east.wantTruncation(truncates)
		})
	}
}

func TestAnImportedMirrorCatchesUpWithTheSequenceOfItsSource(t *testing.T) {
	for name, paused := range map[string]bool{"active": false, "paused": true} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				east, west := newSites(t)
				west.createMirrors("dr", "t")
				if paused {
					west.alter(link.Pause, "t")
				}
				goBack := west.export()
				east.run(host.Options{})
				stop := west.run(host.Options{})
				west.alter(link.Resume, "t")
				for _, mirror := range []*site{west, east} {
					mirror.alter(link.ReverseAndStart, "t")
					settle()
				}
				west.must(stop())

				goBack()
				west.run(host.Options{})
				settle()
				west.alter(link.Failover, "t")
				time.Sleep(5 * time.Minute)
				east.must(east.monitor.Status().Err())
				west.must(west.monitor.Status().Err())

				if _, err := west.cluster.AlterMirror(asAdmin(t.Context()), "dr", "t", link.TruncateAndRestore, nil); err == nil {
					t.Fatal("the topic that stopped last can be truncated")
				}
				east.alter(link.TruncateAndRestore, "t")
				settle()
				east.wantStatus(link.MirrorActive, "t")
			})
		})
	}
}

func TestImportNamesTheRecordsOfADeletedLink(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		east, _ := formerSource(t)
		west := east.other
		var export bytes.Buffer
		west.must(west.cluster.Export(t.Context(), &export, nil))
		west.must(west.cluster.DeleteLink(asAdmin(t.Context()), "dr", nil))

		err := west.cluster.Import(t.Context(), &export)
		if !errors.Is(err, store.ErrLinkExists) || !strings.Contains(err.Error(), "records of deleted links") {
			t.Errorf("Import returns %v", err)
		}
	})
}

func TestARestoreCountsRecordsIfTheStopHasMorePartitions(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		east, _ := formerSource(t)
		east.topics = fake.Topics(logTo(9))

		got, err := east.open("api").cluster.AlterMirror(asAdmin(t.Context()), "dr", "t", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true})
		if want := []link.PartitionTruncation{{OffsetTruncatedTo: 3, MessagesTruncated: 6}}; err != nil || !slices.Equal(got.Truncated, want) {
			t.Errorf("%+v, %v; want %+v", got.Truncated, err, want)
		}
	})
}

func TestAReplacedTopicHasItsOwnNumberOfPartitions(t *testing.T) {
	for id, want := range map[string]int{topicID: 2, "other-id": 1} {
		bubble.Test(t, func(t *testing.T) {
			east, _ := formerSource(t)
			east.requestRestore(fsm.Drain)
			east.alter(link.Failover, "t")
			settle()
			east.topics = fake.Topics(withID(id, logTo(9)))

			got, err := east.open("api").cluster.PeerTopic(t.Context(), east.mirror("t").LinkID, "t")
			if err != nil || got.Partitions != want {
				t.Errorf("with the id %s: %d partitions, %v; want %d", id, got.Partitions, err, want)
			}
		})
	}
}
