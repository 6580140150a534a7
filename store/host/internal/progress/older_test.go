package progress

import (
	"context"
	"strconv"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// This file has the rule that no task writes an older value over a newer one. A smaller value need not be older, because a
// source can be truncated. So a value is as old as the last read in which its writer has seen it at the source.

// moment orders the reads and writes of tasks in a run. The clock gives many of them the same time. 0 means never.
type moment int64

func (r *run) nextMoment() moment { return moment(r.moments.Add(1)) }

// valueKind is what a task copies for a topic: the key of a config, or ofOffset.
type valueKind string

const (
	ofRetention valueKind = "retention.ms"
	// ofMessageSize changes with each record, like the offset. Its values limit no record.
	ofMessageSize valueKind = "max.message.bytes"
	ofOffset      valueKind = "the offset"
)

// kindsOf has the kinds by the name that [fakeplane.Admin] gives to a write.
var kindsOf = map[string][]valueKind{"configs": {ofRetention, ofMessageSize}, "offsets": {ofOffset}}

// of returns the value of a topic, or 0 if it has none.
func (k valueKind) of(t *fakeplane.Topic) int64 {
	if k == ofOffset {
		return t.Committed(group, 0)
	}
	text, isSet := t.Configs[string(k)]
	if !isSet {
		return 0
	}
	value, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		panic(err) // no client writes such a value
	}
	return value
}

// sourceReads has when a process has last read each value at a source. The zero value is ready.
type sourceReads struct {
	mu   sync.Mutex
	last map[sourceKey]map[int64]moment
}

type sourceKey struct {
	topic string
	kind  valueKind
}

// noteRead notes that the process reads a value of a source. It needs the lock of the source's logs.
func (p *process) noteRead(kind valueKind, source *fakeplane.Topic) {
	r, key := &p.sourceReads, sourceKey{source.Name, kind}
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.last == nil {
		r.last = map[sourceKey]map[int64]moment{}
	}
	if r.last[key] == nil {
		r.last[key] = map[int64]moment{}
	}
	r.last[key][kind.of(source)] = p.nextMoment()
}

// lastRead returns the last read of a value, or with orMore also of a higher value.
func (r *sourceReads) lastRead(key sourceKey, value int64, orMore bool) (last moment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for read, at := range r.last[key] {
		if read == value || orMore && read > value {
			last = max(last, at)
		}
	}
	return last
}

// taskWrite is a value that a task has written.
type taskWrite struct {
	value int64
	by    *process
	// read is when the process has last seen the value at the source, called when it has called the server for the write.
	read, called, written moment
}

// undoes reports whether w breaks the rule by replacing an earlier write. unlinked is when the topic's link was last deleted by force.
//
// The library can't take back a call of the server. So a call is excused if it was under way during the other write, and a former
// process or a forced deletion has left it behind.
func (w taskWrite) undoes(earlier taskWrite, unlinked moment) bool {
	isOlder := w.read < earlier.read
	wasUnderWay := w.called < earlier.written
	isOfFormerProcess := w.by != earlier.by
	isOfDeletedLink := w.read < unlinked && unlinked < earlier.written
	isLeftBehind := wasUnderWay && (isOfFormerProcess || isOfDeletedLink)
	return isOlder && !isLeftBehind
}

// replacement is the event of a write that was compared with an earlier one.
func (k valueKind) replacement() string { return "a task replaces " + string(k) }

// checkTaskWrite makes the edit of a task, and requires that it undoes no earlier write. It needs the lock.
func (p *process) checkTaskWrite(ctx context.Context, what string, l *slot, edit func(*fakeplane.Topic)) {
	var before []int64
	for _, kind := range kindsOf[what] {
		before = append(before, kind.of(l.Topic))
	}
	edit(l.Topic)
	for i, kind := range kindsOf[what] {
		if kind.of(l.Topic) != before[i] {
			p.checkChange(l, kind, before[i], ctx.Value(calledKey{}).(moment))
		}
	}
}

// checkChange judges and notes that a task has changed a value.
func (p *process) checkChange(l *slot, kind valueKind, before int64, called moment) {
	w := taskWrite{value: kind.of(l.Topic), by: p, called: called, written: p.nextMoment()}

	// An offset is limited to the end of the mirror topic. That explains no step back, unless the end has gone back.
	mayBeLimited := kind == ofOffset && w.value >= min(before, l.Partitions[0].End)
	w.read = p.sourceReads.lastRead(sourceKey{l.Name, kind}, w.value, mayBeLimited)

	earlier, hasEarlier := l.taskWrites[kind]
	if hasEarlier && earlier.value == before { // otherwise a client or a truncation has changed the value since
		p.events.count(kind.replacement())
		if w.undoes(earlier, l.unlinked) {
			p.fail("a task writes an older value over a newer one: %s of %s on %s goes from %d, which %s has read at moment %d, to %d, which %s has last read at moment %d",
				kind, l.Name, p.id, before, earlier.by.name, earlier.read, w.value, p.name, w.read)
		}
	}
	if l.taskWrites == nil {
		l.taskWrites = map[valueKind]taskWrite{}
	}
	l.taskWrites[kind] = w
}

// noteUnlinked follows the forced deletion of the link of these mirror topics.
func (s *site) noteUnlinked(mirrors []*store.Mirror) {
	for _, m := range mirrors {
		s.logs.with(m.Topic, func(l *slot) { l.unlinked = s.nextMoment() })
	}
}

// calledKey is the key of taskWrite.called in the context of a write.
type calledKey struct{}

func (p *process) AlterTopicConfigs(ctx context.Context, changes map[string]map[string]*string) error {
	return p.Admin.AlterTopicConfigs(context.WithValue(ctx, calledKey{}, p.nextMoment()), changes)
}

func (p *process) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) error {
	return p.Admin.CommitOffsets(context.WithValue(ctx, calledKey{}, p.nextMoment()), offsets)
}

func TestOnlyAWriteThatWasLeftBehindMayBeOlder(t *testing.T) {
	present, former := &process{}, &process{}
	earlier := taskWrite{by: present, read: 30, called: 40, written: 50}
	for name, c := range map[string]struct {
		by                     *process
		read, called, unlinked moment
		undoes                 bool
	}{
		"a newer value":                                {by: present, read: 35, called: 55},
		"an older value":                               {by: present, read: 10, called: 55, undoes: true},
		"a value that was never read":                  {by: present, called: 55, undoes: true},
		"a slow call of the same process":              {by: present, read: 10, called: 15, undoes: true},
		"a slow call of a former process":              {by: former, read: 10, called: 15},
		"a new call of a former process":               {by: former, read: 10, called: 55, undoes: true},
		"a slow call across a forced deletion":         {by: present, read: 10, called: 15, unlinked: 20},
		"a new call after a forced deletion":           {by: present, read: 10, called: 55, unlinked: 20, undoes: true},
		"a forced deletion before both reads":          {by: present, read: 10, called: 15, unlinked: 5, undoes: true},
		"a forced deletion after the newer value came": {by: present, read: 10, called: 15, unlinked: 55, undoes: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := taskWrite{by: c.by, read: c.read, called: c.called, written: 60}
			if got := w.undoes(earlier, c.unlinked); got != c.undoes {
				t.Errorf("the write breaks the rule: %t, want %t", got, c.undoes)
			}
		})
	}
}
