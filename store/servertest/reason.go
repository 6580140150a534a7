package servertest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
	"github.com/clusterlink-go/clusterlink/validate"
)

// memberReasons explains the members of answers that don't follow from the history of a link or topic.
var memberReasons = map[string]string{
	"mirror_lags": "each partition has a lag: the records of its source that it lacks, or the last known number once it has stopped; " +
		"Options.LastKnownLags is for a system that knows it only while it copies",
	"num_partitions":                  "a mirror topic has the partitions of its source",
	"source_topic_name":               "a mirror topic keeps the source of its creation, whose name has no prefix of the link",
	"topic_names":                     "a link lists all its mirror topics, also the stopped ones",
	"tasks":                           "tasks are listed if include_tasks is true; a task is on if its configs say so, is paused with its link, and shows the error of its last round",
	"mirror_state_transition_errors":  "the reasons why a topic stays in its status are listed if include_state_transition_errors is true",
	"messages_truncated":              "a restore removes the records that the topic has got since the other one stopped mirroring it",
	"partition_level_truncation_data": "the records that a restore removes are listed by partition if include_partition_level_truncation_data is true",
	"source_cluster_id":               remoteReason,
	"destination_cluster_id":          remoteReason,
	"remote_cluster_id":               remoteReason,
	"is_sensitive":                    "the table of keys says which are sensitive, and so is every unknown key",
	"is_read_only":                    "the table of keys says which are read-only",
}

const remoteReason = "every half shows the other cluster as remote_cluster_id, a DESTINATION half also as its source, and a SOURCE half as its destination"

// reason explains the model's answer to a call, in the part that differs. cause is why the call before it has changed
// nothing, if that is so.
func (m *model) reason(call *store.Call, want *store.Reply, diff *mismatch, cause string) string {
	if known := cmp.Or(diff.rule, cause); known != "" {
		return known
	}
	if want.Err != nil {
		return refusalReason(want.Err)
	}

	at := thing{call.Cluster, cmp.Or(diff.text("link_name"), call.Link), cmp.Or(diff.text("mirror_topic_name"), call.Topic)}
	verb, isVerb := call.Operation.Verb()
	status := call.Query[link.ParamStatus]
	listedTopic, _ := diff.element.(string)
	listedError, _ := diff.element.(object)
	switch {
	case call.Operation == opAdmin:
		return m.dataReason(decodeAdminCall(call.Body), diff.member)
	case diff.member == "topic_names" && listedTopic != "":
		return m.listReason(thing{at.cluster, at.link, listedTopic})
	case diff.lacks && listedError["error_code"] != nil && memberReasons[diff.member] != "":
		return fmt.Sprintf("%s; the model's message for this error is %s", memberReasons[diff.member], text(listedError["error_message"]))
	case diff.member == "tasks" && strings.Contains(diff.subject, string(link.TaskTopicConfigsSync)):
		return memberReasons[diff.member] + "; Options.NoConfigSync is for a system that lacks this task"
	case memberReasons[diff.member] != "":
		return memberReasons[diff.member]
	case diff.text("name") != "":
		return m.configReason(at, diff.text("name"))
	case isVerb && diff.member == "data":
		return "a verb has one result for each topic that it names, or for each mirror topic of the link whose whole name matches the pattern"
	case isVerb && diff.item != nil:
		return m.verbReason(at, verb, diff.text("error_message"))
	case diff.member == "data" && len(status) > 0:
		return fmt.Sprintf("%s=%s lists exactly the mirror topics that show this status", link.ParamStatus, status[0])
	case diff.member == "data" && call.Link != "" && call.Link != "-" && call.Link != at.link:
		return "the list of a link has only its own mirror topics"
	case diff.member == "data" && diff.item != nil:
		return m.listReason(at)
	case diff.member == "" && isVerb:
		return "no rule rejects the call as a whole; the rejection of a topic is a part of the answer"
	case diff.member == "" && call.Operation != trace.OpProduce:
		return "no rule rejects the call"
	}
	return m.history(at, diff.text("mirror_status"))
}

// noEffect returns why a call has changed nothing, or "" if it may have.
func noEffect(call *store.Call, reply *store.Reply) string {
	switch {
	case isSkip(reply):
		return "a skipped call changes nothing, and the system has skipped the call before"
	case reply.Err != nil:
		return "a rejected call changes nothing, and the call before was rejected: " + refusalReason(reply.Err)
	case isDryRun(call):
		return "the call before has validate_only=true, so it changes nothing"
	}
	return ""
}

// listReason explains why a list has a link or mirror topic, or does not.
func (m *model) listReason(at thing) string {
	_, isLink := m.links[at]
	_, isMirror := m.mirrors[at]
	switch {
	case isLink:
		return fmt.Sprintf("the list has every link of the cluster, and this one exists and is %s", m.state(at))
	case isMirror:
		return fmt.Sprintf("the list has every mirror topic, also a stopped one; this one exists and is %s", m.state(at))
	}
	return "the list has only what exists, and this does not: " + m.history(at, "")
}

// dataReason explains the result of a read of an [Admin]. key is the member of the result that differs.
func (m *model) dataReason(a adminCall, key string) string {
	if a.Method == "ACLs" {
		return m.aclReason(a.Cluster)
	}

	var mirror *store.Mirror
	isSource := false
	for at, other := range m.mirrors {
		if at.cluster == a.Cluster && at.topic == a.Topic {
			mirror = &other
		}
		isSource = isSource || at.cluster != a.Cluster && other.SourceTopic == a.Topic
	}
	requested := mirror != nil && slices.ContainsFunc(mirror.Configs, func(c link.Config) bool { return c.Name == key })
	wasMirror := slices.ContainsFunc(sorted(m.past), func(at thing) bool { return at.cluster == a.Cluster && at.topic == a.Topic })
	switch {
	case a.Method == "Offsets" && (wasMirror || isSource):
		return "the offsets of selected groups are copied while a topic is mirrored and before its promotion ends, unless the group is active; " +
			"they are lowered to the end of the log, and with consumer.group.prefix.enable the group gets the prefix of the link"
	case a.Method == "Offsets":
		return "no link copies offsets to this topic, so it has those of the last CommitOffsets since its creation"
	case requested:
		return fmt.Sprintf("a mirror topic gets the configs of the request that creates it, which sets %s", key)
	case wasMirror:
		return "the configs in topic.config.sync.include follow the source while a topic is mirrored, and no others"
	}
	return "no link copies configs to this topic, so it has those of SetTopicConfig since its creation"
}

func (m *model) aclReason(cluster string) string {
	for _, at := range sorted(m.links) {
		if l := m.links[at]; at.cluster == cluster && l.Value(aclSync.enable) == "true" {
			return fmt.Sprintf("while link %q is active, the ACLs that its acl.filters selects become equal to those of the other cluster, and no others change", at.link)
		}
	}
	return "no link copies ACLs to this cluster now, so it has those of SetACL and those that were copied before"
}

func (m *model) configReason(at thing, name string) string {
	if slices.ContainsFunc(m.links[at].Configs, func(c link.Config) bool { return c.Name == name }) {
		if key, known := link.LookupKey(name); !known || key.Sensitive {
			return fmt.Sprintf("%s is set on this half, and is sensitive, so its value is shown as null", name)
		}
		return fmt.Sprintf("the last accepted change of %s on this half has set it", name)
	}
	return fmt.Sprintf("%s is not set on this half, so it has its default: no accepted call has set it, the last one has removed it, or it is a filter whose task was switched off", name)
}

func (m *model) verbReason(at thing, verb link.Verb, message string) string {
	if message == "" {
		return fmt.Sprintf("%s is accepted for this topic: %s", verb, m.history(at, ""))
	}

	state := m.state(at)
	row := fsmrow.Cite(fsm.Mirror().Cell(state, fsm.Event(verb)), func(o *fsm.Outcome) bool {
		return o.Verdict == fsm.Reject && fsm.Verdict{Outcome: *o}.Message(at.topic, at.link) == message
	})
	if row == "" {
		return message
	}
	return fmt.Sprintf("in the state %s, %s is rejected by %s", state, verb, row)
}

// history returns the last changes of a link or topic. shown is the status that the API shows for a mirror topic.
func (m *model) history(at thing, shown string) string {
	if at.link == "" { // a produced record names only a topic
		for _, known := range slices.Concat(sorted(m.past), sorted(m.mirrors)) {
			if known.cluster == at.cluster && known.topic == at.topic {
				at.link = known.link
			}
		}
	}

	list := slices.Clone(m.past[at])
	if mirror, ok := m.mirrors[at]; ok && shown != "" && shown != string(mirror.State.Status) {
		list = append(list, fmt.Sprintf("the status is %s, but the state of its link makes it appear as %s (M3)", mirror.State.Status, shown))
	}
	switch {
	case len(list) > 0:
		return strings.Join(list[max(0, len(list)-4):], "; ")
	case at.topic != "":
		return "no accepted call and no task has made it a mirror topic of that link"
	}
	return "no accepted call has created it"
}

// refusalReason returns the rule that caused an error.
func refusalReason(err error) string {
	if t := (*fsm.TransitionError)(nil); errors.As(err, &t) {
		for _, table := range []*fsm.Table{fsm.Mirror(), fsm.Link()} {
			if table.Name() == t.Machine {
				return t.Error() + " by " + fsmrow.Cite(table.Cell(t.State, t.Event), func(o *fsm.Outcome) bool { return o.Code == t.Code })
			}
		}
	}
	if invalid := (*validate.Error)(nil); errors.As(err, &invalid) {
		p := invalid.Problems()[0]
		rule, _ := validate.LookupRule(p.Code)
		return fmt.Sprintf("%v; the rule: %s (%s: %s)", &p, rule.Title, rule.Confidence, rule.Source)
	}
	for _, r := range [...]struct {
		kind  error
		in    fsm.State
		event fsm.Event
	}{
		{store.ErrLinkExists, fsm.State(link.LinkActive), fsm.EventCreateLink},
		{store.ErrLinkInUse, fsm.State(link.LinkActive), fsm.EventDeleteLink},
		{store.ErrLinkNotFound, fsm.State(fsm.Absent), fsm.EventDeleteLink},
	} {
		if errors.Is(err, r.kind) {
			refuses := func(o *fsm.Outcome) bool { return o.Verdict == fsm.Reject }
			return err.Error() + "; the row: " + fsmrow.Cite(fsm.Link().Cell(r.in, r.event), refuses)
		}
	}
	if errors.Is(err, clustertest.ErrReadOnly) {
		return err.Error() + " (T10)"
	}
	return err.Error()
}
