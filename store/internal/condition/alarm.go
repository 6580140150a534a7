package condition

import (
	"cmp"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// Alarm is why a topic makes the health check fail, and since when. The zero value means green.
type Alarm struct {
	Since time.Time
	Err   error
}

// storedTrouble is the loss or the reason that the store has for a topic.
type storedTrouble struct {
	Alarm
	reason logcheck.Reason
	kind   Kind
	// mayBeRestart is set if a restart of a source broker can cause the reason.
	mayBeRestart bool
	// mayOverrun is set if the topic is being copied, and has skipped records that the source had removed. If that keeps
	// happening, it is an alarm even if Err is nil.
	mayOverrun  bool
	removedHang *removedHang
}

// removedHang is the alarm of a hang whose stored reason the request of a verb has removed. It counts for [HangLasts], in
// which the verb's duty meets the same call.
type removedHang struct {
	Alarm
	at time.Time
}

// removedHangOf returns the removedHang of a version that the condition has not taken yet, or nil.
func (v View) removedHangOf(e Stored) *removedHang {
	before := v.f.stored
	switch {
	case before == nil, !e.Copies, e.Mirror.State.Verb == fsm.Idle:
		return nil
	case !v.c.hasVerb && before.kind == KindHang:
		return &removedHang{Alarm: before.Alarm, at: v.now}
	}
	return before.removedHang
}

// troubleOf returns the trouble of a new version of a mirror topic, or nil. before is that of the last version.
func troubleOf(m *store.Mirror, copies bool, before *storedTrouble, now time.Time) *storedTrouble {
	var text string
	if m.Copy.Loss != "" {
		text = string(m.Copy.LossKind()) + ": " + m.Copy.Loss
	}
	code, message := cmp.Or(m.Reason.ErrorCode, m.State.Transition), m.Reason.ErrorMessage
	kind := KindOf(message)
	if m.Status == link.MirrorActive || kind.isCertain() && m.Status == m.State.Status {
		text = cmp.Or(text, message, string(code))
	}
	if kind == KindStall && text != message { // a loss or a verb is not judged by the delays
		kind = KindOther
	}
	mayOverrun := copies && m.Copy.Losses != nil && m.Copy.Losses.Passed.Count > 0
	if text == "" && code == "" && !mayOverrun || m.Status == link.MirrorFailed {
		return nil
	}

	t := &storedTrouble{
		reason:       logcheck.Reason{Code: code, Text: message},
		kind:         kind,
		mayBeRestart: m.Copy.Loss == "" && (code == link.TaskUnknownTopicOrPartition || code == link.TaskInternalError),
		mayOverrun:   mayOverrun,
	}
	if text != "" {
		t.Alarm = Alarm{Since: cmp.Or(cmp.Or(before, t).Since, now), Err: errors.New(text)}
	}
	return t
}

// judgeStored returns the stored reason or loss as a trouble.
func (v View) judgeStored() trouble {
	stored := v.f.stored
	t := trouble{kind: stored.kind, isStored: true, alarm: stored.Alarm}
	switch {
	case stored.kind.isCertain():
		if !v.c.hasChecked { // only a check shows that a hang is over
			t.reason = &stored.reason
		}
	case stored.removedHang != nil && v.now.Sub(stored.removedHang.at) < HangLasts:
		t.alarm = stored.removedHang.Alarm
	case stored.kind == KindStall:
		t.alarm = v.f.delays.alarm(v.now)
	default:
		t.isYoung = stored.mayBeRestart && v.IsInGrace(stored.Since)
	}
	return t
}

// IsInGrace reports whether a failure is young enough to come from a restart of a source broker. Its age counts from the
// topic's last progress if that is later.
func (v View) IsInGrace(since time.Time) bool {
	return v.now.Sub(latest(since, v.f.copied)) < restartGrace
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
