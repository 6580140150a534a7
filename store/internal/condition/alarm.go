package condition

import (
	"cmp"
	"errors"
	"fmt"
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
	// isCertain is set if the reason is stored only after it has lasted, so that it is an alarm at once.
	isCertain bool
	// isStall is set if the reason is a slow or stuck partition, which the delays judge.
	isStall bool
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
	case !v.c.hasVerb && IsHang(before.reason.Text):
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
	isCertain := IsHang(message) || message == silence.Text || IsLongFence(message)
	if m.Status == link.MirrorActive || isCertain && m.Status == m.State.Status {
		text = cmp.Or(text, message, string(code))
	}
	mayOverrun := copies && m.Copy.Losses != nil && m.Copy.Losses.Passed.Count > 0
	if text == "" && code == "" && !mayOverrun || m.Status == link.MirrorFailed {
		return nil
	}

	t := &storedTrouble{
		reason:       logcheck.Reason{Code: code, Text: message},
		isCertain:    isCertain,
		isStall:      logcheck.IsStall(text),
		mayBeRestart: m.Copy.Loss == "" && (code == link.TaskUnknownTopicOrPartition || code == link.TaskInternalError),
		mayOverrun:   mayOverrun,
	}
	if text != "" {
		t.Alarm = Alarm{Since: cmp.Or(cmp.Or(before, t).Since, now), Err: errors.New(text)}
	}
	return t
}

// IsTroubled reports whether a health check must ask for the topic's [View.Alarm].
func (v View) IsTroubled() bool { return v.f.stored != nil || v.Hangs() || v.isSilent() }

var errOverrun = fmt.Errorf("%s: the source keeps removing records before they are copied, and the mirror topic has not "+
	"caught up for five minutes; raise the retention of the source, or the speed of the link", link.LossPassed)

// Alarm returns the topic's alarm. linkHasWorked is set if this process has made a check for any topic of the link: a link
// that has never worked is more likely misconfigured than restarting.
func (v View) Alarm(linkHasWorked bool) (alarm Alarm) {
	t := cmp.Or(v.f.stored, &storedTrouble{})
	switch {
	case v.Hangs():
		return Alarm{Since: v.f.hang.Since, Err: v.f.hang.Reason()}
	case t.isCertain:
		alarm = t.Alarm
	case t.removedHang != nil && v.now.Sub(t.removedHang.at) < HangLasts:
		alarm = t.removedHang.Alarm
	case t.isStall:
		alarm = v.f.delays.alarm(v.now)
	case !t.mayBeRestart || !linkHasWorked || !v.IsInGrace(t.Since):
		alarm = t.Alarm
	}

	if since := v.f.progress.OverrunSince(v.now); alarm.Err == nil && t.mayOverrun && !since.IsZero() {
		return Alarm{Since: since, Err: errOverrun}
	}
	if alarm.Err == nil && v.isSilent() {
		return Alarm{Since: v.f.heard, Err: cmp.Or[error](t.Err, silence)}
	}
	return alarm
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
