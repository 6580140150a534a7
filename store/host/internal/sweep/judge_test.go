package sweep

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The consumer groups.
const (
	steadyGroup  = "steady"
	rewoundGroup = "rewound" // goes back to offset 0 when the hold begins
	idleGroup    = "idle"    // has committed once
)

// config is the topic config that the clients keep changing.
const config = "max.message.bytes"

// clients are the applications of the topic. They judge the host by what they find. The lock of the world guards the
// fields that are not atomic.
type clients struct {
	home   *site // where they run
	groups map[string]*group
	config string // the value that they have set last
	// changes counts what they have written, so a later value has a higher number.
	changes                  int
	noProducers, noConsumers bool

	// isBlocked is set while idleGroup runs on west, and hasJoined while steadyGroup does after a promotion or a failover.
	isBlocked, hasJoined atomic.Bool
	// isOver is set once the verb has returned and the hold has ended.
	isOver atomic.Bool

	// mayFail is set once a source or a link is deleted, and mayLose also once a restore is requested.
	mayFail, mayLose, isUnlinked bool
}

type group struct {
	offset int64
	last   host.GroupOffset // its last commit
}

// siteNotes are what the judge knows about the topic on one cluster.
type siteNotes struct {
	acked                  map[int]string // the records that producers have written, by offset
	wasReadOnly, isDeleted bool
	// created counts the requests for a mirror topic, and creating those that may still be stored.
	created, creating int
	// copied has the [versions] that tasks have written last.
	copied map[string]int
	// decided has for an ACL entry whether a client of this cluster has granted or revoked it.
	decided map[validate.ACL]bool
}

func newSiteNotes() siteNotes {
	return siteNotes{acked: map[int]string{}, copied: map[string]int{}, decided: map[validate.ACL]bool{}}
}

// The four excuses. Each is a documented limit.

// excusesRewind reports whether the case leaves rewoundGroup alone. After a restart, no sync can tell a group that was
// rewound on the source cluster from a group that has committed on the destination cluster.
func (h hold) excusesRewind() bool { return strings.HasPrefix(h.verb, "restart") }

// excusesLateWrite reports whether the clients may find another config or offset than their own. A forced deletion of the
// link does not wait for a task's write.
func (w *world) excusesLateWrite() bool {
	return w.isUnlinked && strings.Contains(w.calls.hold.call, "Tasks.Write")
}

// excusesInterruptedRestore reports whether the operator must repeat east's restore. A host loses its work while its watch
// is silent, and then can't know that the request is still the newest.
func (w *world) excusesInterruptedRestore() bool {
	h := w.calls.hold
	m, _ := w.east.mirror()
	return h.call == "east.kv.Watch" && h.lasts == long && m.State.Error == link.MirrorIllegalState
}

// excusesAlarm reports whether an error of the health check is right: the ACL sync changes nothing while a topic is STOPPED.
func (w *world) excusesAlarm(m *store.Mirror, alarm error) bool {
	return w.day.syncsACLs() && m.Status == link.MirrorStopped && strings.Contains(alarm.Error(), "no ACL is changed")
}

// The rules for the host's writes.

// checkCommit requires that the store blames no consumer group that has done nothing wrong.
func (s *site) checkCommit(t kv.Txn) {
	for _, op := range t.Ops {
		has := func(text string) bool { return bytes.Contains(op.Value, []byte(text)) }
		isInUseHere := has("'"+steadyGroup+"'") && !has("'"+steadyGroup+"' is in use on the other cluster")
		if has("further here") || isInUseHere && !s.w.isBlocked.Load() {
			s.w.fault("BLAME %s shows that a group is further here, or in use here", s.id)
		}
	}
}

// versions returns a number for each value that tasks copy. It grows with each change by a client.
func versions(t *fakeplane.Topic) map[string]int {
	all := map[string]int{}
	add := func(key, value string) {
		if version, err := strconv.Atoi(value); err == nil { // otherwise no client has set it
			all[key] = version
		}
	}
	add("config", t.Configs[config])
	for at, o := range t.Offsets {
		add("offset of "+at.Group, o.Metadata)
	}
	return all
}

// checkTaskWrite makes the edit of a task. It requires that the topic is read-only, and that no value is older than the copy
// that it replaces.
func (s *site) checkTaskWrite(what string, edit func(*fakeplane.Topic)) {
	if m, found := s.mirror(); found && m.Writable() {
		s.w.fault("WRITABLE a task has written %s on %s, which is %s", what, s.id, m.Status)
	}

	s.edit(func(t *fakeplane.Topic) {
		old := versions(t)
		edit(t)
		for key, version := range versions(t) {
			if version == old[key] {
				continue
			}
			s.w.note("%s: a task sets the %s to version %d", s.id, key, version)
			if version < s.copied[key] {
				s.w.fault("OLDER on %s, a task has replaced a newer %s", s.id, key)
			}
			s.copied[key] = version
		}
	})
}

// checkACLChange requires that the sync undoes nothing that was decided on the cluster of the writable topic.
func (s *site) checkACLChange(acl validate.ACL, grants bool) {
	m, found := s.mirror()
	isInCharge := s == s.w.home && (!found || m.Writable())
	if granted, isDecided := s.decided[acl]; isInCharge && isDecided && granted != grants {
		s.w.fault("ACL on %s, the sync has undone what was decided for %s; granted: %t", s.id, acl.Principal, granted)
	}
}

// The clients, and the rules for what they find.

func (c *clients) runsOnWest(group string) bool {
	return group == idleGroup && c.isBlocked.Load() || group == steadyGroup && c.hasJoined.Load()
}

// produce keeps trying to write on a cluster, whatever its role is. A topic that mirrors must reject that.
func (s *site) produce() {
	w := s.w
	write := func() error {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.noProducers {
			return nil
		}
		if m, found := s.mirror(); found && (m.State.Status == link.MirrorActive || m.State.Status == link.MirrorPaused) {
			w.fault("PRODUCER %s admits a producer while it is %s", s.id, m.Status)
		}
		s.edit(s.appendRecord)
		return nil
	}

	for sleep.For(w.ctx, 1100*time.Millisecond) == nil {
		s.writing <- struct{}{}
		_ = s.process.Load().WriteShared(w.ctx, topic, write) // a rejected record is not acknowledged
		<-s.writing
	}
}

func (s *site) appendRecord(t *fakeplane.Topic) {
	s.w.changes++
	p, value := &t.Partitions[0], fmt.Sprint(s.id, s.w.changes)
	s.acked[int(p.End)] = value
	s.logs.Append(p, fakeplane.Record{Value: value})
}

// checkRecords returns an error unless the log has these records.
func (s *site) checkRecords(acked map[int]string) error {
	values := s.logs.Values(topic, 0)
	for offset, value := range acked {
		if offset >= len(values) || values[offset] != value {
			return fmt.Errorf("LOST %s lacks an acknowledged record", s.id)
		}
	}
	return nil
}

// consume is one step of the clients: they follow a verb that has ended, check what they find, and change it.
func (w *world) consume() {
	w.mu.Lock()
	defer w.mu.Unlock()

	isExact := w.followVerbs()
	if w.home.wasReadOnly || w.home.isDeleted {
		return
	}
	w.home.edit(func(t *fakeplane.Topic) {
		if !t.Exists() {
			return
		}
		w.changes++
		if !w.noProducers {
			w.home.rotateACLs()
		}
		for name, g := range w.groups {
			w.commitNext(t, name, g, isExact)
		}
		w.changeConfig(t, isExact)
	})
}

// followVerbs moves the clients to a topic that has become writable. It reports whether they must find exactly what they
// have written last.
func (w *world) followVerbs() (isExact bool) {
	isExact = !w.excusesLateWrite()
	for _, s := range []*site{w.home.other, w.home} {
		m, found := s.mirror()
		isReadOnly := found && !m.Writable()
		if isReadOnly == s.wasReadOnly {
			continue
		}
		s.wasReadOnly = isReadOnly

		hasStopped := (found || w.isUnlinked) && !s.isDeleted
		switch {
		case isReadOnly:
			clear(s.copied)
		case s != w.home && hasStopped:
			isExact = isExact && m.State.Cause != fsm.FailedOver && !w.mayLose
			w.moveTo(s, &m, isExact)
		case w.mayLose:
			isExact = false
		}
	}
	return isExact
}

func (w *world) moveTo(s *site, m *store.Mirror, isExact bool) {
	w.note("the clients move to %s, which is %s", s.id, m.State.Cause)
	w.hasJoined.Store(s == w.west && m.State.Cause != fsm.Reversed && !w.isOver.Load())
	w.home = s
	w.noConsumers, w.noProducers = false, false
	if err := s.checkRecords(s.other.acked); isExact && err != nil {
		w.fault("%v after it was %s", err, m.State.Cause)
	}
}

// nextVersion returns a value for [versions].
func (c *clients) nextVersion() string { return strconv.Itoa(1e6 + c.changes) }

func (w *world) commitNext(t *fakeplane.Topic, name string, g *group, isExact bool) {
	found, end := t.Offsets[fakeplane.GroupPartition{Group: name}], t.Partitions[0].End
	switch {
	case isExact && found.Offset != g.last.Offset:
		w.fault("GROUP %s has committed %d, and finds %d on %s", name, g.last.Offset, found.Offset, w.home.id)
	case found.Offset > end:
		w.fault("GROUP %s is beyond the end on %s", name, w.home.id)
	}

	if !isExact {
		g.offset, g.last = end, found // it catches up
	}
	if !w.noConsumers {
		g.offset = min(g.offset+1, end)
		g.last = host.GroupOffset{Group: name, Topic: topic, Offset: g.offset, Metadata: w.nextVersion()}
		t.Commit(g.last)
	}
}

func (w *world) changeConfig(t *fakeplane.Topic, isExact bool) {
	if isExact && t.Configs[config] != w.config {
		w.fault("CONFIG the clients have set %q, and find %q on %s", w.config, t.Configs[config], w.home.id)
	}
	if !w.noConsumers {
		t.Configs[config] = w.nextVersion()
	}
	w.config = t.Configs[config]
}

// rotateACLs revokes all ACL entries of the cluster, and grants a new entry.
func (s *site) rotateACLs() {
	for acl := range s.acls {
		s.decided[acl] = false
	}
	acl := validate.ACL{
		ResourceType: "TOPIC", PatternType: "LITERAL", Name: topic,
		Principal: fmt.Sprint("User:", s.w.changes), Host: "*", Operation: "READ", Permission: "ALLOW",
	}
	s.acls = map[validate.ACL]bool{acl: true}
	s.decided[acl] = true
}

// rewind sends rewoundGroup back.
func (w *world) rewind() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if g := w.groups[rewoundGroup]; g != nil && !w.calls.hold.excusesRewind() {
		g.offset = 0
	}
}

// The rules for the end.

// settleLimit is the time within which everything must be in order after the hold.
const settleLimit = 2 * time.Minute

// checkEnd removes what holds a verb up, and requires that the clusters then settle.
func (w *world) checkEnd() {
	w.isOver.Store(true)
	w.hasJoined.Store(false)
	if w.excusesInterruptedRestore() {
		w.restore()
	}
	if w.isBlocked.Load() {
		w.locked(func() { w.noConsumers = true })
		w.isBlocked.Store(false)
	}

	for began := time.Now(); ; w.pass(time.Second) {
		w.locked(func() { w.noProducers = true }) // they start again when the clients move
		err := w.checkSettled()
		if err == nil {
			break
		}
		if time.Since(began) >= settleLimit {
			w.fault("%v", err)
			break
		}
	}
	w.consume()
}

func (w *world) checkSettled() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, s := range []*site{w.west, w.east} {
		if err := s.checkSettled(); err != nil {
			return err
		}
	}
	if w.mayFail {
		return nil
	}

	west, isWestMirror := w.west.mirror()
	east, isEastMirror := w.east.mirror()
	copiesACLs := w.day.syncsACLs() && west.Status == link.MirrorActive && w.home == w.east
	if copiesACLs && !maps.Equal(w.west.acls, w.east.acls) {
		return errors.New("ACL the clusters have different entries")
	}
	areMirrors := isWestMirror && isEastMirror
	if areMirrors && !west.Writable() && !east.Writable() {
		return errors.New("NOWRITER both topics are read-only")
	}
	return nil
}

func (s *site) checkSettled() error {
	w := s.w
	m, found := s.mirror()
	isCopying := found && m.Status == link.MirrorActive && !w.isUnlinked
	isAtRest := !found || slices.Contains([]link.MirrorStatus{link.MirrorActive, link.MirrorPaused, link.MirrorStopped}, m.Status)
	switch {
	case s.isDeleted && (found || s.hasLog()):
		return fmt.Errorf("DELETED on %s the mirror topic is %q, and its log exists: %t", s.id, m.Status, s.hasLog())
	case isCopying && s.other.hasLog() && !slices.Equal(s.logs.Values(topic, 0), s.other.logs.Values(topic, 0)):
		return fmt.Errorf("DIFFERS %s is ACTIVE with other records than its source", s.id)
	case !isAtRest && !w.mayFail:
		return fmt.Errorf("STUCK %s is %s %s %s", s.id, m.Status, m.State.Error, m.Reason.ErrorMessage)
	}

	if err := s.checkRecords(s.acked); err != nil && (s == w.west || !w.mayLose) {
		return err
	}
	alarm := s.process.Load().host.Monitor().Status().Err()
	if alarm != nil && !w.mayFail && !w.excusesAlarm(&m, alarm) {
		return fmt.Errorf("HEALTH of %s: %w", s.id, alarm)
	}
	return nil
}
