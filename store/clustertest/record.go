package clustertest

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
)

// Becomes is the What of actions in a [Trace] that stand for a change of a displayed status, from
// Detail to Status.
const Becomes = "becomes"

// Record starts to record actions for [World.Trace] and keeps the latest n; 0 stops it.
func (w *World) Record(latest int) { w.recordAndLog(latest, latest) }

// recordAndLog is Record with another number of actions for the log of a failed test.
func (w *World) recordAndLog(latest, logged int) {
	w.catchUp()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.logged = max(logged, 0)
	w.startRecording(latest)
}

// startRecording is Record for a caller that holds the lock.
func (w *World) startRecording(latest int) {
	w.kept = max(latest, 0)
	w.actions, w.stood = nil, map[Action]string{}
	for _, n := range w.order {
		for _, h := range n.halves {
			h.shown = ""
			for _, m := range h.mirrors {
				m.shown = ""
			}
			n.show(h)
		}
	}
}

// Trace returns the recorded actions. The state before the first one comes first.
func (w *World) Trace() *Trace {
	w.catchUp()
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.traceOfLatest(w.kept)
}

// traceToLog returns the end of the trace for a test that has failed and ended.
func (w *World) traceToLog() *Trace {
	w.catchUp()
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.traceOfLatest(w.logged)
}

// traceOfLatest drops all but the latest actions, and returns their trace. The caller must hold the lock.
func (w *World) traceOfLatest(latest int) *Trace {
	w.forgetActions(latest)
	t := &Trace{Actions: make([]Action, 0, len(w.stood)+len(w.actions))}
	for a := range w.stood {
		a.Status = w.stood[a]
		if a.At = w.now; len(w.actions) > 0 {
			a.At = w.actions[0].At
		}
		if a.Status != string(fsm.Absent) {
			t.Actions = append(t.Actions, a)
		}
	}
	slices.SortFunc(t.Actions, func(a, b Action) int { return strings.Compare(a.String(), b.String()) })
	if len(t.Actions) > 0 {
		t.Actions = append(t.Actions, Action{At: t.Actions[0].At, What: "so far"})
	}
	t.Actions = append(t.Actions, w.actions...)
	for _, n := range w.order {
		t.Clusters = append(t.Clusters, n.id)
	}
	return t
}

// note records an action. The caller must hold the lock.
func (w *World) note(a *Action) {
	if w.kept == 0 {
		return
	}
	if len(w.actions) >= 2*w.kept {
		w.forgetActions(w.kept)
	}
	w.actions = append(w.actions, *a)
}

// forgetActions drops all but the latest actions, and keeps the statuses of that time.
// The caller must hold the lock.
func (w *World) forgetActions(latest int) {
	old := max(0, len(w.actions)-latest)
	for _, a := range w.actions[:old] {
		if a.What == Becomes {
			w.stood[Action{Cluster: a.Cluster, Link: a.Link, Topic: a.Topic, What: Becomes}] = a.Status
		}
	}
	w.actions = append(w.actions[:0], w.actions[old:]...)
}

// noteIncident records an action of the test. The caller must hold the lock.
func (w *World) noteIncident(what, cluster, from, topic string) {
	w.note(&Action{At: w.now, Cluster: cluster, From: from, Topic: topic, What: what})
}

// noteFault records that a fault affects an action. The caller must hold the lock.
func (w *World) noteFault(a *Action) {
	met := *a
	met.What, met.Actor, met.Status = "fault: "+a.verb(), "", w.nodes[a.Cluster].status(a.Link, a.Topic)
	w.note(&met)
}

// noteCall records a request of a client. The caller must hold the lock.
func (w *World) noteCall(ctx context.Context, c *call, err error) {
	if w.kept == 0 {
		return
	}
	a := c.action
	if ctx.Value(ownCallKey{}) != nil {
		a.Actor = cmp.Or(a.Actor, TestActor)
	}
	a.Actor = cmp.Or(a.Actor, "client")
	a.Status = c.n.statusAfter(&a)
	if a.At = w.now; err != nil {
		a.Error = store.APIError(err, link.Edition{}).Body.Message
	}
	w.note(&a)
}

// statusAfter returns the status of what a request is about. The caller must hold the lock.
func (n *node) statusAfter(a *Action) string {
	at, hasLink := n.half(a.Link)
	topic := a.Topic
	if hasLink && topic != "" && a.What == string(link.OpCreateMirror) { // the request names the source topic
		topic = n.halves[at].Prefix + topic
	}

	switch {
	case a.Link == "":
		return ""
	case !hasLink, topic != "" && n.topics[topic] == nil:
		return string(fsm.Absent)
	}
	return n.status(a.Link, topic)
}

// noteMessage records a message of one cluster to another.
func (w *World) noteMessage(a *Action, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.kept == 0 {
		return
	}
	if a.At = w.now; err != nil {
		a.Error = err.Error()
	}
	w.note(a)
}

// show records the statuses of a link half and its mirror topics that changed. The
// caller must hold the lock.
func (n *node) show(h *half) {
	if n.w.kept == 0 {
		return
	}
	n.becomes(h, "", &h.shown, string(h.Displayed()))
	for _, m := range h.mirrors {
		n.showMirror(h, m)
	}
}

// showMirror is show for one mirror topic.
func (n *node) showMirror(h *half, m *mirror) {
	n.becomes(h, m.Topic, &m.shown, string(fsm.DisplayMirror(m.State.Status, h.State)))
}

// showGone records that a link, or a mirror topic of it, no longer exists.
func (n *node) showGone(h *half, m *mirror) {
	if m == nil {
		for _, m := range h.mirrors {
			n.showGone(h, m)
		}
		n.becomes(h, "", &h.shown, string(fsm.Absent))
		return
	}
	status := fsm.Absent
	if n.topics[m.Topic] != nil {
		status = fsm.Regular
	}
	n.becomes(h, m.Topic, &m.shown, string(status))
}

func (n *node) becomes(h *half, topic string, shown *string, status string) {
	if n.w.kept == 0 || *shown == status {
		return
	}
	n.w.note(&Action{At: n.w.now, Cluster: n.id, Link: h.name, Topic: topic, What: Becomes, Detail: *shown, Status: status})
	*shown = status
}

// status returns the displayed status of a mirror topic or, if topic is empty, of a
// link. The caller must hold the lock.
func (n *node) status(link, topic string) string {
	if link == "" {
		return ""
	}
	at, ok := n.half(link)
	if ok && topic == "" {
		return string(n.halves[at].Displayed())
	}
	if ok {
		if i, ok := n.halves[at].mirror(topic); ok {
			return string(fsm.DisplayMirror(n.halves[at].mirrors[i].State.Status, n.halves[at].State))
		}
	}
	return string(fsm.Regular)
}
