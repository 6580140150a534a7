package condition

import (
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// Under a host.Copier, green needs recent evidence: a check, or an answer of the source. Other data planes step none of
// the events of this file, and get none of its alarms.

// Answered has the time of the source's last answer about the topic, or of the begin of the copying.
type Answered struct{ At time.Time }

func (e Answered) apply(c *Condition, _ time.Time) {
	if f := c.edit(); c.copies() {
		f.heard = latest(f.heard, e.At)
	}
}

// isSilent reports whether a topic that should be copied lacks recent evidence.
func (v View) isSilent() bool {
	return !v.f.heard.IsZero() && v.now.Sub(v.f.heard) >= silentAfter
}

var silence = &logcheck.Reason{
	Code: link.TaskInternalError,
	Text: "the topic was neither read nor compared with its source for almost a minute; check the disk, the store and the network",
}

// Call is a call of a server's code that has not returned. The zero value means none.
type Call struct {
	// Name is such as "Log.Append", and Cluster the id of the cluster that does not answer, if it is known.
	Name, Cluster string
	// Limit names the config that limits the call, if there is one.
	Limit string
	Since time.Time
}

const hangMark = " has not returned; check "

// Reason returns the reason for a call that hangs. Its text does not change while the call lasts.
func (c Call) Reason() *logcheck.Reason {
	cluster := "the other cluster"
	if c.Cluster != "" {
		cluster = fmt.Sprintf("cluster %q", c.Cluster)
	}
	text := cluster + " does not answer: " + c.Name + hangMark + "that cluster's disk and network"
	if c.Limit != "" {
		text += ", or raise " + c.Limit
	}
	return &logcheck.Reason{Code: link.TaskInternalError, Text: text}
}

// hang is a call that has lasted hangAfter, and was last seen at seenAt.
type hang struct {
	Call
	seenAt time.Time
	// yields is set for a shared call that may still end in time.
	yields bool
}

// Awaited has the oldest calls for which the topic's duty may wait: one of this cluster, one of the source, and one that
// topics share, such as a request of the tasks.
type Awaited struct {
	Local, Source, Shared Call
	// Timeout is the limit of Shared.
	Timeout time.Duration
}

func (e Awaited) mayEndInTime(now time.Time) bool {
	return e.Shared.Name != "" && now.Sub(e.Shared.Since) <= e.Timeout
}

// yields reports whether Shared leaves another stored reason in place, because it may still end in time. Each new reason
// makes a last sync begin again, and one with several slow calls would never end.
func (e Awaited) yields(shown *storedTrouble, now time.Time) bool {
	return e.mayEndInTime(now) && shown.reason.Text != "" && shown.kind != KindLongFence && shown.reason != *e.Shared.Reason()
}

func (e Awaited) apply(c *Condition, now time.Time) {
	f := c.edit()
	f.hang = nil
	if s := f.stored; s != nil && s.removedHang != nil && now.Sub(s.removedHang.at) < HangLasts && !f.lags.at.After(s.removedHang.at) {
		s.removedHang.at = now // the verb's duty runs, and has made no check yet
	}
	if f.stored != nil && e.yields(f.stored, now) {
		e.Shared = Call{}
	}
	for _, call := range [...]Call{e.Shared, e.Source, e.Local} { // the last one counts, because it may hold up the others
		if call.Name != "" && now.Sub(call.Since) >= hangAfter && (c.copies() || c.hasVerb) {
			f.hang = &hang{Call: call, seenAt: now, yields: call == e.Shared && e.mayEndInTime(now)}
		}
	}
	if f.hang == nil {
		return
	}

	c.endSleep(latest(f.hang.Since, f.watched))
	if now.Sub(f.lags.at) > lagsLastAfterFailure && c.state != Stopped {
		f.lags = lagReading{}
	}
}

// Hangs reports whether records or a verb wait for a call that hangs.
func (v View) Hangs() bool { return v.f.hang != nil && v.now.Sub(v.f.hang.seenAt) < HangLasts }

// HangComesFirst reports whether a hang comes before the reason of a duty's error. hasReason is set if that error has a
// reason of its own, such as the limit that an earlier call has missed.
func (v View) HangComesFirst(hasReason bool) bool {
	return v.Hangs() && !(hasReason && v.f.hang.yields)
}
