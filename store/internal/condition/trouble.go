package condition

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// Kind is a kind of trouble.
type Kind uint8

// The kinds.
const (
	KindOther     Kind = iota
	KindStall          // a partition is slow or stuck
	KindHang           // a [Call] has not returned, on this cluster or on the source
	KindSilence        // the topic lacks recent evidence
	KindLongFence      // see [View.LongFence]
)

// KindOf returns the kind of a reason from its text, because the store and other clusters have no more than that. So the
// words that it looks for must not change.
func KindOf(text string) Kind {
	switch {
	case strings.HasPrefix(text, longFencePrefix):
		return KindLongFence
	case strings.Contains(text, hangMark):
		return KindHang
	case text == silence.Text:
		return KindSilence
	case logcheck.IsStall(text):
		return KindStall
	}
	return KindOther
}

// isCertain reports whether such a reason is stored only after it has lasted, so that it is an alarm at once.
func (k Kind) isCertain() bool { return k == KindHang || k == KindSilence || k == KindLongFence }

// Alarm is why a topic makes the health check fail, and since when. The zero value means green.
type Alarm struct {
	Since time.Time
	Err   error
}

// trouble is one thing that is wrong with a topic. It need not have a reason or an alarm.
type trouble struct {
	kind   Kind
	reason *logcheck.Reason // for an ACTIVE topic
	alarm  Alarm
	// isStored is set if it comes from the store, and isYoung while it may still pass by itself.
	isStored, isYoung bool
}

var errOverrun = fmt.Errorf("%s: the source keeps removing records before they are copied, and the mirror topic has not "+
	"caught up for five minutes; raise the retention of the source, or the speed of the link", link.LossPassed)

// troubles returns the topic's troubles by rank. The alarm and the reason are each that of the first which has one.
func (v View) troubles() (ranked []trouble) {
	stored := cmp.Or(v.f.stored, &storedTrouble{})
	if v.Hangs() {
		reason := v.f.hang.Reason()
		ranked = append(ranked, trouble{kind: KindHang, reason: reason, alarm: Alarm{Since: v.f.hang.Since, Err: reason}})
	}
	if v.f.stored != nil {
		ranked = append(ranked, v.judgeStored())
	}
	if o := v.f.obstacle; o != nil {
		ranked = append(ranked, trouble{kind: KindOther, reason: o.reason, isYoung: v.now.Sub(o.since) < ReasonAfter})
	}
	if since := v.f.progress.OverrunSince(v.now); stored.mayOverrun && !since.IsZero() {
		ranked = append(ranked, trouble{kind: KindOther, alarm: Alarm{Since: since, Err: errOverrun}})
	}
	if v.LongFence() != nil {
		ranked = append(ranked, trouble{kind: KindLongFence, isYoung: v.now.Sub(*v.f.fencedSince) < longFence+timeoutLead})
	}
	if v.isSilent() {
		ranked = append(ranked, trouble{kind: KindSilence, reason: silence, alarm: Alarm{Since: v.f.heard, Err: cmp.Or[error](stored.Err, silence)}})
	}
	return ranked
}

// IsTroubled reports whether a health check must ask for the topic's [View.Alarm].
func (v View) IsTroubled() bool { return v.f.stored != nil || v.Hangs() || v.isSilent() }

// Alarm returns the topic's alarm. linkHasWorked is set if this process has made a check for any topic of the link: a link
// that has never worked is more likely misconfigured than restarting.
func (v View) Alarm(linkHasWorked bool) Alarm {
	for _, t := range v.troubles() {
		if t.alarm.Err != nil && (!t.isYoung || !linkHasWorked) {
			return t.alarm
		}
	}
	return Alarm{}
}

// HoldUp returns the error of the alarm that says why the topic is not copied, or nil. Unlike [View.Alarm], it skips
// losses and long fences, which don't stop the copying.
func (v View) HoldUp() error {
	for _, t := range v.troubles() {
		err := t.alarm.Err
		switch {
		case t.isYoung, t.kind == KindLongFence, err == errOverrun:
			continue
		case t.kind == KindSilence:
			err = silence
		case t.isStored && v.f.stored.hasLoss && t.kind == KindHang:
			err = errors.New(v.f.stored.reason.Text)
		case t.isStored && v.f.stored.hasLoss:
			err = v.f.delays.alarm(v.now).Err
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// IsPastHoldUp reports whether a topic that had a [View.HoldUp] is copied again, or need not be. It is false while a
// stored reason may still become an alarm again.
func (v View) IsPastHoldUp() bool {
	if v.c.isLinkDown || v.HoldUp() != nil {
		return false
	}
	if stall := v.f.delays.worst(v.now); stall != nil {
		return stall.Kind < logcheck.Stuck
	}
	return !v.c.copies() || v.f.stored == nil || v.f.stored.reason.Code == ""
}

// Reason returns what the API shows for an ACTIVE topic whose Fetch does not fail, or nil. An obstacle must have lasted
// ReasonAfter, unless atOnce is set, as for a topic that already shows a reason.
func (v View) Reason(atOnce bool) *logcheck.Reason {
	for _, t := range v.troubles() {
		if t.reason != nil && (!t.isYoung || atOnce) {
			return t.reason
		}
	}
	return nil
}

// Attempt describes the attempt of a duty that asks for [View.NewReason].
type Attempt struct {
	// Timeout is the limit of a verb's attempt.
	Timeout time.Duration
	// Runs is set until it has returned, and Waits if it has then answered "not yet" without a reason.
	Runs, Waits bool
}

// NewReason returns a reason to store that no error of a duty tells: a hang, a silence or a long fence. A zero reason
// removes the stored one, and nil leaves it.
func (v View) NewReason(a Attempt) *logcheck.Reason {
	shown := cmp.Or(v.f.stored, &storedTrouble{})
	verbShowsHang := v.c.hasVerb && shown.kind == KindHang
	for _, t := range v.troubles() {
		switch {
		case t.isStored && verbShowsHang && a.Waits:
			return cmp.Or(v.LongFence(), &logcheck.Reason{})
		case t.isStored && shown.reason.Code != "":
			return nil
		case t.isStored:
		case t.kind == KindHang:
			// Each new text makes a verb's attempt begin again, so two slow calls must not take turns.
			if *t.reason == shown.reason || verbShowsHang && v.now.Sub(t.alarm.Since) < a.Timeout-WatchPeriod {
				return nil
			}
			return t.reason
		case t.kind == KindLongFence && (a.Waits || a.Runs && !t.isYoung):
			return v.LongFence()
		case t.kind == KindSilence && a.Runs && !v.c.hasVerb:
			return t.reason
		}
	}
	return nil
}

// storedTrouble is the loss or the reason that the store has for a topic.
type storedTrouble struct {
	Alarm
	reason logcheck.Reason
	kind   Kind
	// hasLoss is set if the alarm is that of a loss, whatever the reason is.
	hasLoss bool
	// mayBeRestart is set if a restart of a source broker can cause the reason.
	mayBeRestart bool
	// mayOverrun is set if the topic is being copied, and has skipped records that the source had removed. If that keeps
	// happening, it is an alarm even if Err is nil.
	mayOverrun  bool
	removedHang *removedHang
}

// removedHang is the alarm of a hang whose stored reason the request of a verb has removed. It counts for [HangLasts], in
// which the verb's duty meets the same call. A promotion's first check reads older records by a new call, so [Awaited] renews it.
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
		hasLoss:      m.Copy.Loss != "",
		mayBeRestart: m.Copy.Loss == "" && (code == link.TaskUnknownTopicOrPartition || code == link.TaskInternalError),
		mayOverrun:   mayOverrun,
	}
	if text != "" {
		t.Alarm = Alarm{Since: now, Err: errors.New(text)}
		if before != nil && !before.Since.IsZero() {
			t.Since = before.Since
		}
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
