package progress

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

const (
	writtenLogIsKept      = "an old backup meets records that only one cluster has"
	writtenLogIsShared    = "an old backup meets records that both clusters have"
	emptyStoreIsMended    = "the right store comes back"
	emptyStoreIsOpened    = "a link opens the topics of an empty store"
	missingLogReturns     = "a missing log comes back"
	missingLogIsGivenUp   = "a missing log is given up"
	pausedTopicLosesLog   = "a paused topic loses its log"
	pausedLinkLosesLog    = "a topic of a paused link loses its log"
	returnedLogIsRestored = "a restore is repeated when its log is back"
	returnedLogIsKept     = "a restore is withdrawn when its log is back"
	restoreEndsWithoutLog = "a restore is withdrawn without its log"
	searchIsMended        = "a search works again"
	searchIsGivenUp       = "a restore that waits for a search is withdrawn"
)

// TestDisasters changes the roles of a topic a few times, and then lets a disaster happen, while processes crash around the
// saves of the Copier's state. No record may be lost, no mirror topic may accept a producer, and the steps of the manual must
// lead to a writable topic, whether or not the cause is mended.
func TestDisasters(t *testing.T) {
	for i, c := range []struct {
		name     string
		happen   func(*disaster)
		outcomes []string
	}{
		{"old backup", (*disaster).loadOldBackup, []string{writtenLogIsKept, writtenLogIsShared}},
		{"empty store", (*disaster).loseStore, []string{emptyStoreIsMended, emptyStoreIsOpened}},
		{"missing log", (*disaster).loseLog, []string{missingLogReturns, missingLogIsGivenUp, pausedTopicLosesLog, pausedLinkLosesLog}},
		{"failing search", (*disaster).failSearch, []string{searchIsMended, searchIsGivenUp}},
		{"missing log in a restore", (*disaster).loseLogInRestore, []string{returnedLogIsRestored, returnedLogIsKept, restoreEndsWithoutLog}},
	} {
		t.Run(c.name, func(t *testing.T) {
			playHistories(t, 2, func(t *testing.T, seed uint64, events *eventCounts) {
				d := newDisaster(t, dice{rand.New(rand.NewPCG(seed, 47+uint64(i)))}, events)
				for range d.dice.IntN(3) {
					d.changeRoles()
				}
				c.happen(d)
			}, append(c.outcomes, crashBeforeSave, crashAfterSave)...)
		})
	}
}

const (
	disasterTopic     = "t"
	disasterRetention = 6 * time.Minute
)

// disaster is one history of [TestDisasters]. Its users act one after the other.
type disaster struct {
	*pair
	source, mirror *chainServer
	partitions     int
	produced       int
	disks          map[*chainServer]*crashingLog
	// backups has exports of each store from the times when it had the mirror topic.
	backups map[*chainServer][][]byte
}

func newDisaster(t *testing.T, dice dice, events *eventCounts) *disaster {
	p := newPair(t, dice, events, 0)
	d := &disaster{
		pair: p, source: p.a, mirror: p.b, partitions: dice.upTo(3),
		disks: map[*chainServer]*crashingLog{}, backups: map[*chainServer][][]byte{},
	}
	roundTrip := oneOf(dice, 2*time.Millisecond, 70*time.Millisecond, 300*time.Millisecond)
	for _, s := range d.servers() {
		d.disks[s] = newCrashingLog(s, events)
		s.log, s.roundTrip = d.disks[s], roundTrip
	}
	d.start("cluster.link.retry.timeout.ms", "60000")

	d.produce(d.source, 2*d.partitions)
	_, err := d.mirror.cluster().CreateMirror(d.ctx, pairLink, &link.CreateMirrorRequest{SourceTopicName: disasterTopic}, nil)
	d.must(err)
	d.mayCrash(d.mirror)
	d.awaitCopy()
	return d
}

func (d *disaster) must(err error) {
	d.check(nil, err)
	if d.ctx.Err() != nil {
		d.t.FailNow()
	}
}

// mayCrash lets some servers crash at one of their next saves or cuts.
func (d *disaster) mayCrash(servers ...*chainServer) {
	for _, s := range servers {
		if d.dice.oneIn(3) {
			d.disks[s].planCrash(d.dice.upTo(3), d.dice.oneIn(2))
		}
	}
}

// pass lets a time pass, and starts the servers again that crash meanwhile.
func (d *disaster) pass(length time.Duration) {
	for end := time.Now().Add(length); time.Now().Before(end); {
		d.tick()
		for _, s := range d.servers() {
			if d.disks[s].hasCrashed() {
				d.note(nil, "%s has crashed", s.id)
				d.restart(s, func() {})
			}
		}
	}
}

func (d *disaster) restart(s *chainServer, meanwhile func()) {
	s.crash()
	d.disks[s].recover()
	meanwhile()
	s.start()
}

func (d *disaster) await(what string, holds func() bool) {
	for began := time.Now(); !holds(); d.pass(time.Second) {
		if time.Since(began) > 3*time.Minute {
			d.must(fmt.Errorf("it does not happen that %s: %s; the health is %v and %v", what, d.describe(&pairTopic{name: disasterTopic}), d.a.health(), d.b.health()))
		}
	}
}

// stored returns the mirror topic of a server, which is zero if it has none.
func (d *disaster) stored(s *chainServer) store.Mirror {
	m, err := s.cluster().FindMirror(d.ctx, disasterTopic)
	if !errors.Is(err, store.ErrMirrorNotFound) {
		d.must(err)
	}
	return m
}

func (d *disaster) awaitStatus(s *chainServer, status link.MirrorStatus) {
	d.await(fmt.Sprintf("the topic of %s is %s", s.id, status), func() bool { return d.stored(s).Status == status })
}

func (d *disaster) partitionsOf(s *chainServer) []fakeplane.Partition {
	return s.logs.Snapshot(disasterTopic).Partitions
}

// recordsOnlyOn returns the records of a server that the other one lacks. other may be nil.
func (d *disaster) recordsOnlyOn(s, other *chainServer) (records []fakeplane.Record) {
	for _, p := range d.partitionsOf(s) {
		records = append(records, p.Records...)
	}
	if other == nil {
		return records
	}
	theirs := d.recordsOnlyOn(other, nil)
	return slices.DeleteFunc(records, func(r fakeplane.Record) bool { return slices.Contains(theirs, r) })
}

func (d *disaster) mustKeep(s *chainServer, records []fakeplane.Record) {
	kept := d.recordsOnlyOn(s, nil)
	if i := slices.IndexFunc(records, func(r fakeplane.Record) bool { return !slices.Contains(kept, r) }); i >= 0 {
		d.must(fmt.Errorf("%s has lost the record %s at offset %d", s.id, records[i].Value, records[i].Offset))
	}
}

// awaitCopy waits until the mirror topic is healthy and has all records, and backs its store up.
func (d *disaster) awaitCopy() {
	d.await(d.mirror.id+" has caught up", func() bool {
		m := d.stored(d.mirror)
		return m.Status == link.MirrorActive && m.TopicID != "" && len(d.recordsOnlyOn(d.source, d.mirror)) == 0 && d.mirror.health() == nil
	})
	d.pass(5 * time.Second)
	d.backUp(d.mirror)
}

func (d *disaster) backUp(s *chainServer) {
	var backup bytes.Buffer
	d.must(s.cluster().Export(d.ctx, &backup, nil))
	d.backups[s] = append(d.backups[s], backup.Bytes())
}

// offer is a producer, which creates a missing topic, and tries again after a crash. All records have one key.
func (d *disaster) offer(s *chainServer) error {
	d.produced++
	for {
		err := s.process.Load().Write(d.ctx, disasterTopic, s.edit(disasterTopic, func(t *fakeplane.Topic) {
			s.logs.Create(disasterTopic, d.partitions)
			s.logs.Append(&t.Partitions[d.produced%d.partitions], fakeplane.Record{Key: "k", Value: fmt.Sprint(s.id, "/", d.produced)})
		}))
		if !d.disks[s].hasCrashed() {
			return err
		}
		d.pass(time.Second)
		if err == nil {
			return nil
		}
	}
}

func (d *disaster) produce(s *chainServer, records int) {
	d.note(nil, "%s gets %d records", s.id, records)
	for range records {
		d.must(d.offer(s))
	}
}

func (d *disaster) mustReject(s *chainServer) {
	if err := d.offer(s); !errors.Is(err, host.ErrReadOnly) {
		d.must(fmt.Errorf("a producer of the mirror topic of %s gets %v", s.id, err))
	}
}

func (d *disaster) request(s *chainServer, verb link.Verb) {
	d.pass(time.Second)
	for {
		_, err := s.cluster().AlterMirror(d.ctx, pairLink, disasterTopic, verb, nil)
		d.note(nil, "%s on %s: %v", verb, s.id, err)
		if err == nil || !d.disks[d.a].hasCrashed() && !d.disks[d.b].hasCrashed() {
			d.must(err)
			return
		}
		d.pass(time.Second)
	}
}

// failOver makes a topic writable, and shows that by a record.
func (d *disaster) failOver(s *chainServer) {
	if m := d.stored(s); m.Status != "" && !m.Writable() {
		d.request(s, link.Failover)
	}
	d.await(s.id+" accepts a producer", func() bool { return d.offer(s) == nil })
}

// awaitRestore lets the former source become the mirror topic. It repeats a restore that a crash has interrupted.
func (d *disaster) awaitRestore() {
	d.source, d.mirror = d.mirror, d.source
	d.await("the restore ends", func() bool {
		m := d.stored(d.mirror)
		if m.Status == link.MirrorFailed && m.State.Error == link.MirrorIllegalState {
			d.request(d.mirror, link.TruncateAndRestore)
		}
		return m.Status == link.MirrorActive
	})
}

// changeRoles makes a reversal, or a failover and a restore.
func (d *disaster) changeRoles() {
	d.mayCrash(d.servers()...)
	if d.dice.oneIn(2) {
		d.request(d.mirror, link.Failover)
		d.awaitStatus(d.mirror, link.MirrorStopped)
		d.produce(d.mirror, d.dice.IntN(4))
		d.produce(d.source, d.dice.IntN(4))
		d.request(d.source, link.TruncateAndRestore)
		d.awaitRestore()
		d.awaitCopy()
		return
	}

	d.request(d.mirror, link.ReverseAndStart)
	d.source, d.mirror = d.mirror, d.source
	d.awaitStatus(d.source, link.MirrorStopped)
	d.produce(d.source, d.dice.IntN(4))
	d.awaitCopy()
}

// loadOldBackup gives a writable topic a store in which it is still a mirror topic.
func (d *disaster) loadOldBackup() {
	s, other := d.source, d.mirror
	if len(d.backups[s]) == 0 || d.dice.oneIn(2) {
		s, other = other, s
		d.request(s, oneOf(d.dice, link.Failover, link.Promote))
		if d.dice.oneIn(4) {
			d.backUp(s)
		}
		d.awaitStatus(s, link.MirrorStopped)
		d.produce(other, d.partitions*oneOf(d.dice, 0, 5, 5, 5))
		d.removeOldRecords(other)
	}
	d.mayCrash(s)
	d.produce(s, d.dice.upTo(4))
	d.pass(5 * time.Second)

	own := d.recordsOnlyOn(s, other)
	d.note(nil, "%s loads an old backup, and %d records are only there", s.id, len(own))
	d.restart(s, func() {
		s.backend = faultkv.New(memstore.New(nil))
		loaded, err := store.New(s.id, s.backend, &store.Options{Unencrypted: true})
		d.must(err)
		d.must(loaded.Import(d.ctx, bytes.NewReader(oneOf(d.dice, d.backups[s]...))))
	})
	d.mayCrash(s)
	before := d.recordsOnlyOn(s, nil)
	d.pass(time.Minute)

	d.mustKeep(s, own)
	if len(own) == 0 {
		d.events.count(writtenLogIsShared)
	} else {
		d.events.count(writtenLogIsKept)
		if now := d.recordsOnlyOn(s, nil); !slices.Equal(now, before) {
			d.must(fmt.Errorf("records were copied into the log that the clients of %s have written", s.id))
		}
	}
	d.failOver(s)
	d.mustKeep(s, own)
}

// removeOldRecords runs the retention or the cleaner of a writable topic, so that a comparison finds little.
func (d *disaster) removeOldRecords(s *chainServer) {
	if d.dice.oneIn(2) {
		d.note(nil, "the records of %s expire", s.id)
		s.expire(disasterTopic, func(_ int, p *fakeplane.Partition) int64 { return p.End })
		return
	}

	d.note(nil, "%s is compacted", s.id)
	d.disks[s].planCrash(0, false)
	d.must(s.edit(disasterTopic, func(t *fakeplane.Topic) { t.Configs["cleanup.policy"] = "compact" })())
	s.compact(disasterTopic)
}

// loseStore starts the server of a mirror topic with an empty store.
func (d *disaster) loseStore() {
	isPaused := d.dice.oneIn(2)
	if isPaused {
		d.mayCrash(d.servers()...)
		d.request(d.mirror, link.ReverseAndPause)
		d.source, d.mirror = d.mirror, d.source
		d.awaitStatus(d.mirror, link.MirrorPaused)
	}

	s, right := d.mirror, d.mirror.backend
	d.note(nil, "%s starts with an empty store", s.id)
	d.restart(s, func() { s.backend = faultkv.New(memstore.New(nil)) })
	d.pass(time.Second + d.dice.duration(60))
	if d.dice.oneIn(2) {
		d.mustReject(s)
	} else { // the alarm needs neither a client nor the other cluster
		d.pass(2 * time.Second)
	}
	if err := s.health(); err == nil || !strings.Contains(err.Error(), "never had a link") {
		d.must(fmt.Errorf("the health of %s is %v", s.id, err))
	}
	d.mustReject(s)

	records := d.recordsOnlyOn(s, nil)
	d.mayCrash(s)
	if d.dice.oneIn(2) {
		d.events.count(emptyStoreIsMended)
		d.restart(s, func() { s.backend = right })
		if isPaused {
			d.request(s, link.Resume)
		}
		d.produce(d.source, 1)
		d.awaitCopy()
	} else {
		d.events.count(emptyStoreIsOpened)
		d.source.isCutOff.Store(true)
		_, err := s.cluster().CreateLink(d.ctx, "any", link.NewCreateRequest("bootstrap.servers", d.source.id+":9092"), &store.CreateLinkOptions{SkipRemote: true})
		d.must(err)
		d.must(s.cluster().DeleteLink(d.ctx, "any", nil))
	}
	d.failOver(s)
	d.mustKeep(s, records)
	d.await("the alarm ends", func() bool { return s.health() == nil })
}

// unmount takes a volume away, under the running server or before a start. It returns the function that brings it back.
func (d *disaster) unmount(s *chainServer) (mount func()) {
	var volume fakeplane.Topic
	unmount := func() {
		d.must(s.edit(disasterTopic, func(t *fakeplane.Topic) {
			volume = *t
			t.Delete()
		})())
	}
	d.disks[s].planCrash(0, false)
	if d.dice.oneIn(4) {
		d.note(nil, "%s starts without its log", s.id)
		d.restart(s, unmount)
	} else {
		d.note(nil, "%s loses its log", s.id)
		unmount()
	}
	return func() { d.must(s.edit(disasterTopic, func(t *fakeplane.Topic) { *t = volume })()) }
}

// mustMissLog checks that a topic without a log is read-only and an alarm, and gets no new log.
func (d *disaster) mustMissLog(s *chainServer) {
	d.mustReject(s)
	if err := s.health(); !errors.Is(err, host.ErrLogMissing) || len(d.partitionsOf(s)) > 0 {
		d.must(fmt.Errorf("the health of %s is %v, and its log has %d partitions", s.id, err, len(d.partitionsOf(s))))
	}
}

// mayPause pauses some mirror topics or their links. The result resumes them, or is nil.
func (d *disaster) mayPause(s *chainServer) (resume func()) {
	pauseLink := func(value string) {
		d.note(nil, "the link of %s is paused: %s", s.id, value)
		_, err := s.cluster().AlterLinkConfigs(d.ctx, pairLink, link.NewAlterConfigsRequest(link.SetConfig("cluster.link.paused", value)), nil)
		d.must(err)
	}

	switch d.dice.IntN(4) {
	case 0:
		d.events.count(pausedTopicLosesLog)
		d.request(s, link.Pause)
		return func() { d.request(s, link.Resume) }
	case 1:
		d.events.count(pausedLinkLosesLog)
		pauseLink("true")
		return func() { pauseLink("false") }
	}
	return nil
}

// loseLog takes the volume of a mirror topic away, perhaps during a pause or before a promotion.
func (d *disaster) loseLog() {
	s := d.mirror
	d.disks[s].planCrash(0, false)
	resume := d.mayPause(s)
	mount := d.unmount(s)

	d.produce(d.source, 1)
	promotes := resume == nil && d.dice.oneIn(2)
	if promotes {
		d.request(s, link.Promote)
	}
	d.pass(time.Minute)
	d.mustMissLog(s)

	d.mayCrash(s)
	switch d.dice.IntN(4) {
	case 0:
		d.events.count(missingLogIsGivenUp)
		d.must(s.process.Load().Delete(d.ctx, disasterTopic, func() error { return nil }))
	case 1:
		d.events.count(missingLogIsGivenUp)
	default:
		d.events.count(missingLogReturns)
		mount()
		if resume != nil {
			d.await("the alarm ends during the pause", func() bool { return s.health() == nil })
			resume()
		}
		d.await("the log catches up", func() bool { return len(d.recordsOnlyOn(d.source, s)) == 0 })
		if promotes {
			d.awaitStatus(s, link.MirrorStopped)
		}
	}
	d.failOver(s)
	d.await("the alarm ends", func() bool { return s.health() == nil })
}

// loseLogInRestore takes the volume away in PENDING_RESTORE, when none, some or all of the partitions are cut.
func (d *disaster) loseLogInRestore() {
	s, other := d.source, d.mirror
	shared := d.recordsOnlyOn(s, nil)
	d.request(other, link.Failover)
	d.awaitStatus(other, link.MirrorStopped)
	d.produce(other, d.dice.IntN(4))
	d.produce(s, d.partitions*d.dice.IntN(3))
	theirs := d.recordsOnlyOn(other, nil)

	for _, server := range d.servers() { // a restart would interrupt the restore by itself
		d.disks[server].planCrash(0, false)
	}
	d.disks[s].uncutFrom.Store(new(d.dice.IntN(d.partitions + 1)))
	d.request(s, link.TruncateAndRestore)
	d.awaitStatus(s, link.MirrorPendingRestore)
	d.pass(time.Second + d.dice.duration(20))

	left := d.recordsOnlyOn(s, nil)
	mount := d.unmount(s)
	d.disks[s].uncutFrom.Store(nil)
	d.pass(time.Minute)
	d.mustMissLog(s)

	d.mayCrash(s)
	switch d.dice.IntN(3) {
	case 0:
		d.events.count(returnedLogIsRestored)
		mount()
		d.awaitRestore()
		d.awaitCopy()
		d.failOver(s)
		d.mustKeep(s, theirs)
	case 1:
		d.events.count(returnedLogIsKept)
		mount()
		d.failOver(s)
		d.mustKeep(s, left)
		d.mustKeep(s, shared)
	default:
		d.events.count(restoreEndsWithoutLog)
		d.failOver(s)
	}
	d.await("the alarm ends", func() bool { return s.health() == nil })
	d.mustKeep(other, theirs)
}

// failSearch restores a topic that has removed expired records, while the other cluster can't say which records those are.
func (d *disaster) failSearch() {
	s, other := d.source, d.mirror
	d.pass(disasterRetention + time.Second)
	expired := d.partitionsOf(s)
	d.produce(s, d.partitions*d.dice.upTo(3))
	d.awaitCopy()
	d.request(other, link.Failover)
	d.awaitStatus(other, link.MirrorStopped)

	s.expire(disasterTopic, func(n int, _ *fakeplane.Partition) int64 { return expired[n].End })
	shared := d.recordsOnlyOn(s, nil)
	d.produce(s, d.dice.IntN(3))
	all := d.recordsOnlyOn(s, nil)

	for _, server := range d.servers() { // a restart would interrupt the restore before its search
		d.disks[server].planCrash(0, false)
	}
	d.note(nil, "the searches of %s fail", other.id)
	d.disks[other].failsSearches.Store(true)
	d.request(s, link.TruncateAndRestore)
	d.pass(90 * time.Second) // longer than the link's retry timeout
	d.mustKeep(s, all)
	if m := d.stored(s); m.Status != link.MirrorPendingSetupForRestore || s.health() == nil {
		d.must(fmt.Errorf("the topic of %s is %s, with the health %v", s.id, m.Status, s.health()))
	}

	d.mayCrash(s)
	if d.dice.oneIn(2) {
		d.events.count(searchIsGivenUp)
		d.failOver(s)
		d.mustKeep(s, all)
		return
	}
	d.events.count(searchIsMended)
	d.disks[other].failsSearches.Store(false)
	d.awaitRestore()
	d.mustKeep(s, shared)
	d.failOver(s)
}
