package clustertest

import (
	"cmp"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// row is a line of the trace as text or page: an action, with the statuses that it changed.
type row struct {
	at time.Time
	// action is the zero Action if the cause of the changes is unknown.
	action  Action
	changes []*Action
	// times is how often the action was repeated without a change in between.
	times int
}

// rows combines actions that belong together, and drops actions without new information.
func (t *Trace) rows() []row {
	var rows []row
	var changes []*Action
	flush := func() {
		if len(changes) > 0 {
			rows = append(rows, row{at: changes[0].At, changes: changes, times: 1})
			changes = nil
		}
	}
	same := map[Action]int{} // the rows since the last change, to find repeated actions
	for i := range t.Actions {
		a := &t.Actions[i]
		if len(changes) > 0 && !changes[0].At.Equal(a.At) {
			flush()
		}
		if a.What == Becomes {
			changes = append(changes, a)
			continue
		}
		if len(changes) == 0 && a.sentLastMessage(rows) {
			continue
		}
		key := *a
		key.At, key.Detail = time.Time{}, ""
		if at, again := same[key]; again && len(changes) == 0 {
			rows[at].times++
			rows[at].action = *a
			continue
		}
		if len(changes) > 0 || a.kind() == ofTest {
			clear(same)
		}
		same[key] = len(rows)
		rows = append(rows, row{at: a.At, action: *a, changes: changes, times: 1})
		changes = nil
	}
	flush()
	return rows
}

// sentLastMessage reports whether a is the action of a cluster that sent the message in the last row.
func (a *Action) sentLastMessage(rows []row) bool {
	if len(rows) == 0 || a.kind() != ofHost || a.From != "" {
		return false
	}
	last := rows[len(rows)-1]
	return last.action.kind() == ofPeers && last.action.From == a.Cluster && last.at.Equal(a.At)
}

// kind is the kind of an action.
type kind int

const (
	ofTest   kind = iota // an action of a test
	ofClient             // a request of a client
	ofPeers              // a message of one cluster to another
	ofHost               // work that a cluster does without a request, such as a duty
)

func (a *Action) kind() kind {
	switch fsm.Event(a.What) {
	case fsm.EventPeerReverse, fsm.EventPeerStopped, fsm.EventPeerAbort:
		return ofPeers
	}
	switch {
	case a.Actor != "":
		return ofClient
	case a.Status != "" || a.What == Tick:
		return ofHost
	}
	return ofTest
}

// title returns the text of an action.
func (a *Action) title() string {
	if a.Topic != "" {
		return a.verb() + " " + a.Topic
	}
	return strings.TrimSpace(a.verb() + " " + a.Link)
}

// readableNames has better names for actions whose own names are hard to read.
var readableNames = map[string]string{
	string(link.OpCreateLink): "create link", string(link.OpGetLink): "read link", string(link.OpListLinks): "list links",
	string(link.OpDeleteLink): "delete link", string(link.OpListConfigs): "read configs of", string(link.OpGetConfig): "read config of",
	string(link.OpAlterConfig): "configure link", string(link.OpResetConfig): "reset config of", string(link.OpAlterConfigs): "configure link",
	string(link.OpCreateMirror): "mirror", string(link.OpGetMirror): "read", string(link.OpListMirrors): "list mirrors of",
	string(link.TaskConsumerOffsetSync): "sync offsets", string(link.TaskACLSync): "sync ACLs",
	string(link.TaskTopicConfigsSync): "sync configs", string(link.TaskAutoCreateMirror): "create mirrors",
}

func (a *Action) verb() string {
	return cmp.Or(readableNames[a.What], a.What)
}
