package clustertest

import (
	"fmt"
	"strings"
	"time"
)

// Trace is the list of actions in a world, in order. It is a value; its slices belong
// to the caller.
type Trace struct {
	_ struct{}

	// Clusters are the ids of the world's clusters.
	Clusters []string
	Actions  []Action
}

// Select returns the actions that match m, such as all promotions by a client. A trace has only the latest
// actions: 100 000 under [NewT], or the number of [World.Record].
func (t *Trace) Select(m Match) []Action {
	var list []Action
	for i := range t.Actions {
		if m.matches(&t.Actions[i]) {
			list = append(list, t.Actions[i])
		}
	}
	return list
}

// Text returns the trace in lines: the virtual time since its beginning, the actor and
// the action, and after => the statuses that changed. Repeated actions have one line.
func (t *Trace) Text() string {
	var b strings.Builder
	rows := t.rows()
	for i := range rows {
		r := &rows[i]
		fmt.Fprintf(&b, "%s  %s\n", clock(r.at.Sub(rows[0].at)), strings.TrimSpace(r.who()+r.words()+r.statusText()))
	}
	return b.String()
}

// clock returns the time since the beginning, in hours, minutes and seconds.
func clock(d time.Duration) string {
	s := int64(d / time.Second)
	text := fmt.Sprintf("%02d:%02d:%02d", s/3600, s/60%60, s%60)
	if ms := d % time.Second / time.Millisecond; ms != 0 {
		text += fmt.Sprintf(".%03d", ms)
	}
	return text
}

// who returns the clusters and clients of a row.
func (r *row) who() string {
	a := &r.action
	switch {
	case a.kind() == ofClient:
		return a.Actor + " -> " + a.Cluster + ": "
	case a.kind() == ofTest && a.From != "":
		return a.Cluster + " - " + a.From + ": "
	case a.From != "":
		return a.From + " -> " + a.Cluster + ": "
	case a.Cluster == "":
		return ""
	}
	return a.Cluster + ": "
}

// words describes the action.
func (r *row) words() string {
	s := r.actionText()
	if r.action.Error != "" {
		s += ": refused: " + r.action.Error
	}
	return s + " "
}

// actionText returns the action with its topics and the number of repetitions.
func (r *row) actionText() string {
	s := r.action.title()
	if r.action.Detail != "" {
		s += " (" + r.action.Detail + ")"
	}
	return r.again(s)
}

// statusText returns the statuses that changed.
func (r *row) statusText() string {
	var list []string
	for _, c := range r.changes {
		text := c.key() + " " + c.Status
		if c.Cluster != r.action.Cluster {
			text = c.Cluster + " " + text
		}
		list = append(list, text)
	}
	if len(list) == 0 {
		return ""
	}
	return "=> " + strings.Join(list, ", ")
}
