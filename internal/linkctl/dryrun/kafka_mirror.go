package dryrun

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkafsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Codes of problems of commands on cluster mirrors.
const (
	mirrorCommand = "kafka-mirror-command"
	mirrorRefused = "kafka-mirror-refused-in-state"
	mirrorNeeds   = "kafka-mirror-needs-state"
)

// mirrorTopic is a topic of a cluster mirror of Apache Kafka, as a command names it.
type mirrorTopic struct {
	mirror identity.Half
	topic  string
}

// mirrorWorld has the states of topics that follow from the commands of the file.
type mirrorWorld struct {
	*world
	states map[mirrorTopic]fsm.State
	// last has the command that led to each state.
	last map[mirrorTopic]request
	// fresh are the mirrors and topics that were started, and whose state was not read since then.
	fresh map[mirrorTopic]bool
}

// mirrors follows the commands of kafka-cluster-mirrors in the order of the file.
func (w *world) mirrors(list []reader.MirrorCommand) {
	m := &mirrorWorld{w, map[mirrorTopic]fsm.State{}, map[mirrorTopic]request{}, map[mirrorTopic]bool{}}
	for i := range list {
		c := &list[i]
		if !c.Creates() { // otherwise the findings belong to its definition
			w.problems = append(w.problems, validate.ProblemsOf(c.Findings)...)
			if c.Flag("--create") != nil && c.NameGiven {
				w.problems = append(w.problems, validate.ProblemsOf(kafkamirror.CheckName(c.Name, c.NameOffset))...)
			}
		}
		if does := w.mirrorAction(c); does != "" {
			m.follow(c, does)
		} else if c.Context().Excerpt { // it may get what it lacks
			clear(m.states)
			clear(m.fresh)
		}
	}
}

// mirrorAction returns the action of a command, such as --stop; it is empty if the tool rejects the command.
func (w *world) mirrorAction(c *reader.MirrorCommand) string {
	refuse := func(at link.Offset, message, hint string) string {
		w.add(mirrorCommand, at, "", message, hint)
		return ""
	}
	var actions []contract.Command
	var names []string
	for _, a := range contract.Commands("kafka-cluster-mirrors") {
		if names = append(names, a.Words); c.Flag(a.Words) != nil {
			actions = append(actions, a)
		}
	}
	switch {
	case len(actions) == 0 && (c.Context().Excerpt || c.Flag("--help") != nil || c.Flag("--version") != nil):
		return ""
	case len(actions) == 0:
		return refuse(c.Start, "the command has no action", "Add one of "+strings.Join(names, ", ")+".")
	case len(actions) > 1:
		return refuse(c.Flag(actions[1].Words).Offset, "the command has two actions, "+actions[0].Words+" and "+actions[1].Words, "Use a separate command for each.")
	}
	does := &actions[0]
	for _, f := range c.Flags {
		if _, ok := does.Flag(f.Name); !ok && (f.Name == "--json" || f.Name == "--failed") {
			return refuse(f.Offset, f.Name+" is only supported with --describe", "Remove "+f.Name+".")
		}
	}
	for _, name := range []string{"--bootstrap-server", "--mirror", "--mirror-config", "--topics"} {
		_, takes := does.Flag(name)
		if takes && c.Flag(name) == nil && (name != "--mirror" || does.Words != "--describe") {
			if c.Context().Excerpt {
				return ""
			}
			return refuse(c.Start, does.Words+" needs "+name, "Add "+name+".")
		}
	}
	return does.Words
}

// follow applies a command to the known states, and reports it if they don't allow it.
func (m *mirrorWorld) follow(c *reader.MirrorCommand, does string) {
	r := newRequest(c.Context(), c.LocalCluster, c.Start)
	whole := mirrorTopic{r.cluster.Half(c.Name), ""}
	switch does {
	case "--describe", "--list":
		clear(m.fresh)
		return
	case "--create":
		m.fresh[whole] = true
		return
	case "--delete":
		m.remove(r, whole)
		return
	}
	event := fsm.Event(strings.TrimPrefix(does, "--"))
	topics := c.Flag("--topics")
	for topic := range strings.SplitSeq(topics.Value, ",") {
		t := mirrorTopic{whole.mirror, strings.TrimSpace(topic)}
		state := m.states[t]
		if hasPlaceholder(c.Name) || hasPlaceholder(t.topic) || !m.certain(r, m.last[t]) {
			state = ""
		}
		m.forgetOthers(r, t)
		v := kafkafsm.Topic().Next(state, event, 0)
		switch {
		case state != "" && !v.Accepted():
			m.add(mirrorRefused, topics.Offset, "", does+" is rejected, because the topic is then "+string(state)+" ("+v.Message(t.topic, c.Name)+")", needed[does])
			continue
		case state == "" && does == "--resume":
			m.add(mirrorNeeds, topics.Offset, "", "--resume works only for a paused topic", needed[does])
		case (does == "--stop" || does == "--pause") && (m.fresh[whole] || m.fresh[t]):
			m.add(mirrorNeeds, topics.Offset, "", does+" is rejected until the earlier --start has finished", "Wait until --describe shows all partitions as MIRRORING.")
		}
		if to := map[string]fsm.State{"--start": "MIRRORING", "--resume": "MIRRORING", "--stop": "STOPPED", "--pause": "PAUSED"}[does]; to != "" {
			m.states[t] = to
			m.last[t] = r
			m.fresh[t] = does == "--start"
		}
	}
	delete(m.fresh, whole)
}

// forgetOthers makes the states unknown that a command may change under another name: by a pattern, a placeholder, or
// another address of the cluster.
func (m *mirrorWorld) forgetOthers(r request, named mirrorTopic) {
	if len(m.states) > maxCompared {
		m.addLimit(r.at)
		clear(m.states)
	}

	meant := selects(named.topic)
	for t := range m.states {
		sameMirror := t.mirror.Link == named.mirror.Link || hasPlaceholder(named.mirror.Link)
		if t != named && sameMirror && meant(t.topic) && m.mayShare(r, m.last[t]) {
			delete(m.states, t)
		}
	}
}

// needed has the step that must come before a rejected action.
var needed = map[string]string{
	"--start": "Stop the topic first.", "--pause": "Start the topic first.", "--resume": "Use --start for a stopped topic, and --pause before --resume.",
}

// remove deletes a mirror. All its topics must be stopped before.
func (m *mirrorWorld) remove(r request, whole mirrorTopic) {
	stopped, live := false, []string{}
	for t, state := range m.states {
		if t.mirror.Link != whole.mirror.Link || !m.certain(r, m.last[t]) {
			continue
		}
		if stopped = stopped || state == "STOPPED"; state != "STOPPED" {
			live = append(live, t.topic+" "+string(state))
		}
		delete(m.states, t)
	}
	slices.Sort(live)
	const hint = "Stop all topics first: --stop --topics '.*'."
	switch {
	case len(live) > 0:
		m.add(mirrorRefused, r.at, "", "--delete is rejected until all topics of the mirror are stopped; not stopped: "+strings.Join(live, ", "), hint)
	case !stopped:
		m.add(mirrorNeeds, r.at, "", "--delete is rejected until all topics of the mirror are stopped, and no earlier command stops them", hint)
	}
}
