package sweep

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// The verbs are for topic, which west mirrors from east in the beginning. bystander keeps the tasks of the link at work.
const topic, bystander, linkName = "t", "u", "dr"

// day is a situation whose calls are held. Only the calls in its window count.
type day struct {
	name        string
	isNew       bool     // the topic is not mirrored yet
	hasOneGroup bool     // it has no rewoundGroup
	configs     []string // of west's half
	// prepare is done before the window, and begin at its start. Both may be nil.
	prepare, begin action
	window         time.Duration // 0 means a second
	calls          string        // a regular expression for the names of the calls and their callers; empty for all
	// verbs are keys of [verbs]. Each runs during a short hold of each call, and the first also during a long hold.
	verbs string
}

func (d day) syncsACLs() bool { return slices.Contains(d.configs, "acl.filters") }

// round is a window that has a round of each task.
const round = 6 * time.Second

var days = []day{
	{
		name: "steady", window: round,
		verbs: "failover promote reverse pause delete recreate swap unlink restart configure replace-east there-and-back pause-link",
	},
	{ // The pending commit of another group would hide a wrong error.
		name: "one-group", hasOneGroup: true, window: round, calls: "Tasks",
		verbs: "failover promote",
	},
	{
		name: "new", isNew: true, begin: verbs["create"],
		verbs: "failover promote reverse pause delete recreate unlink restart replace-east",
	},
	{
		name: "new-deleted", isNew: true, prepare: verbs["create"], begin: verbs["delete"],
		verbs: "nothing unlink pause-only failover",
	},
	{
		name: "deleting-east", begin: verbs["delete-east"],
		verbs: "reverse swap reverse-pause promote",
	},
	{
		name: "deleting", begin: verbs["delete"],
		verbs: "nothing failover promote reverse recreate unlink pause-only reverse-pause",
	},
	{
		name: "promoting", begin: verbs["promote"],
		verbs: "nothing failover delete recreate restart configure replace-east pause-link",
	},
	{
		name: "waiting", prepare: (*world).promoteBesideAGroup, window: round,
		verbs: "nothing failover restart configure pause-link",
	},
	{
		name: "reversing", begin: verbs["reverse"],
		verbs: "nothing failover failover-east reverse-east delete delete-east restart restart-east configure pause-link unlink",
	},
	{
		name: "failing-over", begin: verbs["failover"],
		verbs: "nothing restore delete recreate restart configure unlink pause-link",
	},
	{
		name: "restoring", prepare: inTurn(verbs["failover"], nothing, nothing, nothing), begin: verbs["restore"],
		verbs: "nothing failover-east reverse-east delete-east restart unlink-east delete",
	},
	{
		name: "acls", window: round, calls: "ACLs|west.Peer.Topic|west.kv.Watch",
		configs: []string{
			"acl.sync.enable", "true", "acl.sync.ms", "5000",
			"acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`,
		},
		verbs: "failover promote reverse swap there-and-back unlink restart pause-link",
	},
	{
		name: "auto-create", isNew: true, window: round, calls: "(?i)create|west.kv.(Commit|Watch)",
		configs: []string{"auto.create.mirror.topics.enable", "true", autoFilters, topicFilters("none"), "metadata.max.age.ms", "5000"},
		prepare: configure(autoFilters, topicFilters(topic)),
		verbs:   "create-own exclude-delete create delete-east replace-east unlink restart pause-link",
	},
}

// action is what an operator does. A request may be rejected, which only the story shows.
type action func(*world)

// verbs are done on west, unless their name says otherwise.
var verbs = map[string]action{
	"nothing":        nothing,
	"promote":        (*world).promote,
	"failover":       onWest(link.Failover),
	"failover-east":  onEast(link.Failover),
	"reverse":        onWest(link.ReverseAndStart),
	"reverse-east":   inTurn(nothing, onEast(link.ReverseAndStart)),
	"reverse-pause":  onWest(link.ReverseAndPause),
	"there-and-back": inTurn(onWest(link.ReverseAndStart), onEast(link.ReverseAndStart)),
	"restore":        (*world).restore,
	"swap":           inTurn(onWest(link.Failover), (*world).restore),
	"pause":          inTurn(onWest(link.Pause), onWest(link.Resume)),
	"pause-only":     onWest(link.Pause),
	"pause-link":     inTurn(configure("cluster.link.paused", "true"), configure("cluster.link.paused", "false")),
	"configure":      configure("consumer.offset.sync.ms", "4000"),
	"create":         func(w *world) { w.west.create() },
	"create-own":     (*world).createOwn,
	"delete":         func(w *world) { w.west.delete() },
	"delete-east":    func(w *world) { w.east.delete() },
	"recreate":       (*world).recreate,
	"replace-east":   (*world).replaceSource,
	"exclude-delete": (*world).excludeAndDelete,
	"unlink":         func(w *world) { w.west.unlink() },
	"unlink-east":    func(w *world) { w.east.unlink() },
	"restart":        func(w *world) { w.west.restart() },
	"restart-east":   func(w *world) { w.east.restart() },
}

// world is one play of a day.
type world struct {
	t          *testing.T
	ctx        context.Context
	day        day
	calls      *calls
	east, west *site
	running    sync.WaitGroup // has the goroutines that end with ctx

	mu sync.Mutex // no virtual time passes under it
	clients
}

// play plays a day with one hold, and returns its calls.
func play(t *testing.T, d day, h hold) (c *calls) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		c = newCalls(h)
		w := &world{t: t, ctx: ctx, day: d, calls: c}
		defer w.running.Wait()
		defer cancel()

		w.startClusters()
		w.startClients()
		w.startMirroring()
		if d.prepare != nil {
			d.prepare(w)
		}
		w.playWindow()
		w.checkEnd()
	})
	return c
}

func (w *world) startClusters() {
	w.east, w.west = w.newSite("east"), w.newSite("west")
	w.east.other, w.west.other = w.west, w.east
	for _, s := range []*site{w.east, w.west} {
		s.process.Load().run()
		configs := []string{
			"link.mode", "BIDIRECTIONAL", "bootstrap.servers", s.other.id + ":9092", "consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", "5000",
			"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`,
		}
		if s == w.west {
			configs = append(configs, w.day.configs...)
		}
		_, err := s.api().CreateLink(w.ctx, linkName, link.NewCreateRequest(configs...), nil)
		w.must(err)
	}
}

func (w *world) startClients() {
	w.locked(func() { w.home = w.east })
	w.fill(60)
	if w.day.hasOneGroup {
		delete(w.groups, rewoundGroup)
	}
	w.east.edit(func(*fakeplane.Topic) { w.east.logs.Create(bystander, 1) })

	w.running.Go(w.east.produce)
	w.running.Go(w.west.produce)
	w.running.Go(func() {
		for sleep.For(w.ctx, 700*time.Millisecond) == nil {
			w.consume()
		}
	})
}

func (w *world) startMirroring() {
	w.pass(time.Second)
	_, err := w.west.api().CreateMirror(w.ctx, linkName, &link.CreateMirrorRequest{SourceTopicName: bystander}, nil)
	w.must(err)
	w.pass(500 * time.Millisecond)
	if !w.day.isNew {
		w.west.create()
		w.pass(8 * time.Second)
	}
}

// playWindow waits for the call to hold, and then does the verb.
func (w *world) playWindow() {
	var operators sync.WaitGroup
	defer operators.Wait()

	w.calls.isOpen.Store(true)
	if w.day.begin != nil {
		operators.Go(func() { w.day.begin(w) })
	}
	select {
	case <-w.calls.reached:
		w.rewind()
		operators.Go(func() { verbs[w.calls.hold.verb](w) })
		w.pass(w.calls.hold.lasts + 3*time.Second)
	case <-time.After(max(w.day.window, time.Second)):
		w.calls.isOpen.Store(false)
	}
}

func (w *world) locked(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

// pass waits for a time, or until the play ends.
func (w *world) pass(d time.Duration) { _ = sleep.For(w.ctx, d) }

const clock = "04:05.000 "

// note adds a line to the story.
func (w *world) note(format string, args ...any) { w.t.Logf(time.Now().Format(clock)+format, args...) }

// fault fails the case. Only the first fault is shown, because it may cause the others.
func (w *world) fault(format string, args ...any) {
	if w.ctx.Err() == nil && !w.t.Failed() {
		w.t.Errorf(time.Now().Format(clock)+"FAULT "+format, args...)
	}
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func nothing(*world) {}

// inTurn returns an action that does others, with a second between them.
func inTurn(actions ...action) action {
	return func(w *world) {
		for i, do := range actions {
			if i > 0 {
				w.pass(time.Second)
			}
			do(w)
		}
	}
}

func onWest(verb link.Verb) action { return func(w *world) { w.west.alter(verb) } }

func onEast(verb link.Verb) action { return func(w *world) { w.east.alter(verb) } }

func (s *site) alter(verb link.Verb) {
	_, err := s.api().AlterMirror(s.w.ctx, linkName, topic, verb, nil)
	s.w.note("%s on %s: %v", verb, s.id, err)
}

func configure(key, value string) action { return func(w *world) { w.west.configure(key, value) } }

func (s *site) configure(key, value string) (isAccepted bool) {
	_, err := s.api().AlterLinkConfigs(s.w.ctx, linkName, link.NewAlterConfigsRequest(link.SetConfig(key, value)), nil)
	s.w.note("%s=%s on %s: %v", key, value, s.id, err)
	return err == nil
}

func (w *world) promote() {
	w.locked(func() { w.noProducers, w.noConsumers = true, true })
	w.west.alter(link.Promote)
}

// promoteBesideAGroup begins a promotion that must wait, so that its last sync fails again and again.
func (w *world) promoteBesideAGroup() {
	w.isBlocked.Store(true)
	w.locked(func() { w.noProducers = true })
	w.west.alter(link.Promote)
	w.pass(2 * time.Second)
}

// restore makes east a mirror of west.
func (w *world) restore() {
	w.locked(func() { w.mayLose = true })
	w.east.alter(link.TruncateAndRestore)
}

// unlink deletes the cluster's half by force.
func (s *site) unlink() {
	w := s.w
	w.locked(func() { w.mayFail, w.mayLose, w.isUnlinked = true, true, true })
	err := s.api().DeleteLink(w.ctx, linkName, &store.DeleteLinkOptions{Force: true})
	w.note("delete the link on %s: %v", s.id, err)
}

// create requests the mirror topic.
func (s *site) create() {
	s.w.locked(func() {
		s.created++
		s.creating++
	})
	_, err := s.api().CreateMirror(s.w.ctx, linkName, &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
	s.w.note("create on %s: %v", s.id, err)
	s.w.locked(func() {
		s.isDeleted = false
		if err == nil { // otherwise it may still be stored
			s.creating--
		}
	})
}

// delete deletes the topic. It must stay deleted unless the request fails, or overlaps a creation.
func (s *site) delete() {
	w := s.w
	var created, creating int
	w.locked(func() { created, creating = s.created, s.creating })

	err := s.process.Load().Delete(w.ctx, topic, func() error {
		w.locked(s.removeLog)
		return nil
	})
	w.note("delete on %s: %v", s.id, err)

	w.locked(func() {
		overlaps := creating > 0 || created != s.created
		if err != nil || overlaps {
			s.isDeleted, w.mayLose = false, true
		}
	})
}

func (s *site) removeLog() {
	m, found := s.mirror()
	_, isMirrored := s.other.mirror()
	isWritten := s == s.w.home || found && m.Writable()
	if isMirrored || isWritten {
		s.w.mayFail, s.w.mayLose = true, true
	}

	s.isDeleted = true
	clear(s.acked)
	clear(s.copied)
	s.edit((*fakeplane.Topic).Delete)
}

func (w *world) recreate() {
	w.west.delete()
	w.west.create()
}

func (w *world) replaceSource() {
	w.east.delete()
	w.fill(120)
}

// fill lets a client create the topic on east.
func (w *world) fill(records int) {
	err := w.east.process.Load().Write(w.ctx, topic, func() error {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.east.isDeleted = false
		w.east.edit(func(t *fakeplane.Topic) {
			w.east.logs.Create(topic, 1)
			for range records {
				w.east.appendRecord(t)
			}
			t.Commit(host.GroupOffset{Group: idleGroup, Topic: topic, Offset: 1})
		})
		if w.home == w.east {
			w.groups = map[string]*group{steadyGroup: {offset: int64(records / 2)}, rewoundGroup: {offset: 20}}
			w.config = ""
		}
		return nil
	})
	w.note("a client creates the topic on east: %v", err)
}

// createOwn lets a client create the topic on west, which then must keep its records.
func (w *world) createOwn() {
	err := w.west.process.Load().Write(w.ctx, topic, func() error {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.mayFail = true // auto-create shows that the topic exists
		w.west.edit(func(t *fakeplane.Topic) {
			w.west.logs.Create(topic, 1)
			w.west.appendRecord(t)
		})
		return nil
	})
	w.note("a client creates the topic on west: %v", err)
}

const autoFilters = "auto.create.mirror.topics.filters"

func topicFilters(name string) string {
	return `{"topicFilters":[{"name":"` + name + `","patternType":"LITERAL","filterType":"INCLUDE"}]}`
}

// excludeAndDelete removes a topic that auto-create must not bring back.
func (w *world) excludeAndDelete() {
	if isAccepted := w.west.configure(autoFilters, topicFilters(bystander)); isAccepted {
		w.west.delete()
	}
}
