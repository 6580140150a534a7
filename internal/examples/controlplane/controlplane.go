// Package controlplane is a whole control plane for cluster links on the packages link, validate and fsm, with a table of
// its own and without package store. internal/docs/USING.md explains it.
//
// Call FireLink with the result of each probe: the ways out of an outage depend on it.
//
// It leaves out HTTP, locks, timers, changes of configs, consumer groups, topic configs and retention, and so losses. It
// never deletes a topic, so a name identifies a topic; a server that does must compare topic ids. Likewise, links
// between different pairs of clusters need different names.
package controlplane

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Cluster is the control plane of one cluster. It remembers nothing outside its table, so a restart needs no code.
type Cluster struct {
	ID      string
	Table   Table
	Brokers Brokers
	Peer    Peer
}

// Table stands for your database, in which each method of Cluster is a transaction. The rows can be stored as JSON.
type Table struct {
	Links  map[string]LinkRow
	Topics map[string]TopicRow
}

type LinkRow struct {
	Body  []byte // the request with its secrets; encrypt it at rest
	State fsm.HalfState
}

type TopicRow struct {
	Link  string
	State fsm.MirrorState // all of it, not only the status
}

// Brokers are the data plane. They accept producers while the stored status of a topic is fsm.Writable, and a slow one
// goes on until it has confirmed a fence.
type Brokers interface {
	// Fetch copies some records, and reports whether the log then ends where the source's did at the call.
	Fetch(topic, source string) (caughtUp bool)
	// Fence stops the producers, and reports whether every broker has confirmed the fence with this number.
	Fence(topic string, number uint32) (confirmed bool)
	Truncate(topic string, offsets []int64) error
	Ends(topic string) []int64
}

// Peer is the transport to the other cluster. A message may be lost, repeated or late.
type Peer interface {
	// View returns the result of View there, or the zero value if there is no answer.
	View(linkName, topic string) fsm.PeerView
	// Send calls Fire there with an empty observation. It fails only if there is no answer: a rejection is an answer.
	Send(linkName, topic string, e fsm.MirrorEvent) error
}

// CreateLink validates a request and stores it. It does not check the other cluster, as with validate_link=false.
func (c *Cluster) CreateLink(name string, body []byte) error {
	request := link.DecodeCreateRequest(body)
	options := &validate.Options{Name: name, NameGiven: true, LocalCluster: c.ID, Literal: true}
	if err := validate.Create(request, options).Err(); err != nil {
		return err
	}

	e := fsm.LinkEvent{Name: fsm.EventCreateLink}
	e = fsm.DeriveLinkEvent(e, fsm.HalfConfigOf(request.Configs), fsm.LinkObservation{Validated: true})
	next, verdict := fsm.StepLink(c.Table.Links[name].State, e)
	if verdict.Verdict == fsm.Accept {
		c.Table.Links[name] = LinkRow{request.AppendJSON(nil), next} // json.Marshal(request) would lose the secrets
	}
	return verdict.Err(fsm.Link(), e.Name)
}

// FireLink applies any other event to a link: the result of a probe, a pause, a deletion.
func (c *Cluster) FireLink(name string, e fsm.LinkEvent) error { return c.fireLink(name, e, false) }

// ForceDeleteLink deletes a link that may be in use, and makes all its topics writable. Nothing else releases a fenced
// source whose peer is dead.
func (c *Cluster) ForceDeleteLink(name string) error {
	return c.fireLink(name, fsm.LinkEvent{Name: fsm.EventDeleteLink}, true)
}

func (c *Cluster) fireLink(name string, e fsm.LinkEvent, force bool) error {
	seen := fsm.LinkObservation{Unused: true, Force: force}
	for _, t := range c.Table.Topics {
		seen.Unused = seen.Unused && !(t.Link == name && t.State.NeedsLink())
	}
	l := c.Table.Links[name]
	next, verdict := fsm.StepLink(l.State, fsm.DeriveLinkEvent(e, c.config(name), seen))
	if verdict.Verdict != fsm.Accept {
		return verdict.Err(fsm.Link(), e.Name)
	}
	if next.Exists() {
		c.Table.Links[name] = LinkRow{l.Body, next}
		return nil
	}

	var err error
	for topic, t := range c.Table.Topics {
		if t.Link == name {
			for range 2 { // a mirror topic becomes STOPPED, and a STOPPED one ordinary
				err = errors.Join(err, c.Fire(name, topic, fsm.MirrorEvent{Name: fsm.EventLinkDeleted}, fsm.Observation{}))
			}
		}
	}
	delete(c.Table.Links, name)
	return err
}

// config returns the configs on which the state machines depend, and zero if there is no such link.
func (c *Cluster) config(linkName string) fsm.HalfConfig {
	if l, ok := c.Table.Links[linkName]; ok {
		return fsm.HalfConfigOf(link.DecodeCreateRequest(l.Body).Configs)
	}
	return fsm.HalfConfig{}
}

// Current returns a link for validate.Alter and validate.CreateMirror. They take a null config for a hidden secret, but
// in a stored request it is not set.
func (c *Cluster) Current(linkName string) *validate.Current {
	configs := link.DecodeCreateRequest(c.Table.Links[linkName].Body).Configs
	return &validate.Current{Configs: slices.DeleteFunc(configs, func(e link.Config) bool { return e.Null })}
}

// State returns the state of a topic under a link. One of another link has no status, in which every event is rejected.
func (c *Cluster) State(linkName, topic string) fsm.MirrorState {
	t, ok := c.Table.Topics[topic]
	switch {
	case !ok:
		return fsm.MirrorState{Status: fsm.Absent}
	case t.Link != linkName && t.State.Status != fsm.Regular && t.State.Status != fsm.Absent:
		return fsm.MirrorState{}
	}
	return t.State
}

// Fire applies an event to a topic. Every change of a mirror topic goes through it.
func (c *Cluster) Fire(linkName, topic string, e fsm.MirrorEvent, seen fsm.Observation) error {
	state, half := c.State(linkName, topic), c.Table.Links[linkName].State
	if !half.Exists() { // package fsm does not check this
		return &fsm.TransitionError{Machine: "link", State: "ABSENT", Event: e.Name, Code: "no-such-link", Text: "There is no link '{link}'."}
	}

	e = fsm.DeriveMirrorEvent(e, state, half, c.config(linkName), seen)
	next, verdict := fsm.StepMirror(state, e, fsm.SafePolicy())
	if verdict.Verdict == fsm.Accept {
		c.Table.Topics[topic] = TopicRow{linkName, next}
	}
	return verdict.Err(fsm.Mirror(), e.Name) // nil for a no-op too
}

// CreateTopic creates an ordinary topic, unless the name is taken.
func (c *Cluster) CreateTopic(topic string) (created bool) {
	_, taken := c.Table.Topics[topic]
	if !taken {
		c.Table.Topics[topic] = TopicRow{State: fsm.MirrorState{Status: fsm.Regular}}
	}
	return !taken
}

// CreateMirror validates a request, and creates the mirror topic. Its log begins with the first fetch.
func (c *Cluster) CreateMirror(linkName string, body []byte) error {
	request := link.DecodeCreateMirrorRequest(body)
	if err := validate.CreateMirror(c.Current(linkName), request, &validate.Options{Literal: true}).Err(); err != nil {
		return err
	}

	source := request.SourceTopicName
	topic := cmp.Or(request.MirrorTopicName, c.config(linkName).Prefix+source)
	seen := fsm.Observation{Topic: topic, SourceTopic: source, Peer: c.Peer.View(linkName, source)}
	return c.Fire(linkName, topic, fsm.MirrorEvent{Name: fsm.EventCreate}, seen)
}

// Request applies one of the API's seven verbs. Only a link without a prefix can be reversed or restored, so the topic
// has the same name on the other cluster where its answer matters.
func (c *Cluster) Request(linkName, topic string, verb link.Verb) error {
	if !verb.Known() {
		return errors.New("there is no verb " + string(verb))
	}

	var seen fsm.Observation
	switch verb {
	case link.ReverseAndStart, link.ReverseAndPause, link.TruncateAndRestore: // no other verb may wait for a dead cluster
		seen.Peer = c.Peer.View(linkName, topic)
		seen.EndOffsets = c.Brokers.Ends(topic)
	}
	return c.Fire(linkName, topic, fsm.MirrorEvent{Name: fsm.Event(verb)}, seen)
}

// View answers the other cluster. A server with ACLs checks Readable, and one that deletes topics MirroredThis and
// MirrorsAnother.
func (c *Cluster) View(linkName, topic string) fsm.PeerView {
	half := c.config(linkName)
	return fsm.PeerView{
		Answered: true, Half: half, Topic: c.State(linkName, topic), Readable: true, MirroredThis: true,
		MirrorsAnother: c.Table.Topics[topic].Link != linkName || half.Prefix != "", // a chain, and no cycle
	}
}

// Work does each duty of a topic once. Call it again and again: a duty stays until its report is accepted, so an error,
// such as the rejection of an early report, only says why the topic waits.
func (c *Cluster) Work(linkName, topic string) (waits error) {
	var reason link.TaskErrorCode
	for _, d := range fsm.MirrorDuties(c.State(linkName, topic), c.Table.Links[linkName].State) {
		report, seen, err := c.do(linkName, topic, d)
		if err == nil && report.Name != "" {
			err = c.Fire(linkName, topic, report, seen)
		}
		if err != nil {
			waits, reason = errors.Join(waits, err), reasonOf(d, seen.Peer)
		}
	}

	// Without a stored reason, an operator can neither give a reversal up nor withdraw a restore.
	if s := c.State(linkName, topic); s.Verb != fsm.Idle && s.Transition != reason {
		stall := fsm.MirrorEvent{Name: fsm.EventStalled, Transition: reason}
		waits = errors.Join(waits, c.Fire(linkName, topic, stall, fsm.Observation{}))
	}
	return waits
}

// reasonOf returns why a duty has not ended. Only an answer proves that the other cluster lacks something.
func reasonOf(d fsm.Duty, peer fsm.PeerView) link.TaskErrorCode {
	switch {
	case peer.Answered && peer.Half == fsm.HalfConfig{}:
		return link.TaskRemoteLinkNotFound
	case peer.Answered && d.Kind == fsm.FindTruncationOffsets && (peer.Topic.Status != link.MirrorStopped || !peer.MirroredThis):
		return link.TaskRemoteMirrorNotFound
	}
	return link.TaskErrorUnknown
}

// do does a duty, and returns the event to report, if any, with what it has observed.
func (c *Cluster) do(linkName, topic string, d fsm.Duty) (report fsm.MirrorEvent, seen fsm.Observation, err error) {
	source := strings.TrimPrefix(topic, c.config(linkName).Prefix)
	send := func(name fsm.Event) error {
		return c.Peer.Send(linkName, source, fsm.MirrorEvent{Name: name, Sequence: d.Sequence, Pause: d.Pause, Offsets: d.Offsets})
	}
	report.Sequence = d.Sequence
	seen.Synced, seen.GroupsIdle = true, true // this server has no topic configs and no consumer groups

	switch d.Kind {
	case fsm.Fetch:
		c.Brokers.Fetch(topic, source)
	case fsm.Synchronize:
		report.Name, seen.CaughtUp = fsm.EventSynchronized, c.Brokers.Fetch(topic, source)
	case fsm.Drain, fsm.StopLocally:
		seen.CaughtUp = d.Kind == fsm.Drain && c.Brokers.Fetch(topic, source)
		report.Name, report.Offsets = fsm.EventDrained, c.Brokers.Ends(topic)
		if s := c.State(linkName, topic); s.Verb == fsm.ReversingToStart || s.Verb == fsm.ReversingToPause {
			switch peer := c.Peer.View(linkName, source); {
			case !peer.Answered:
				err = errors.New("it is unknown whether the source is still fenced")
			case fsm.Writable(peer.Topic.Status): // as after a forced deletion of its half; the reversal must fence it again
				report = fsm.MirrorEvent{Name: fsm.EventPeerAbort, Sequence: s.Attempt}
			}
		}
	case fsm.Fence:
		if c.Brokers.Fence(topic, d.Sequence) {
			report.Name = fsm.EventFenced
		} else if d.Sequence != 0 {
			err = errors.New("a broker has not confirmed the fence")
		}
	case fsm.AskPeerToReverse: // the report is rejected until the answer shows the finished fence
		err = send(fsm.EventPeerReverse)
		report.Name, seen.Peer = fsm.EventPeerFenced, c.Peer.View(linkName, source)
	case fsm.WaitForPeer: // without an answer there is no status, and so no news
		peer := c.Peer.View(linkName, source).Topic
		report, _ = fsm.PeerNews(c.State(linkName, topic), peer.Status, peer.Sequence, peer.StopOffsets)
	case fsm.TellPeerStopped:
		report.Name, err = fsm.EventPeerTold, send(fsm.EventPeerStopped)
	case fsm.TellPeerAborted:
		report.Name, err = fsm.EventPeerTold, send(fsm.EventPeerAbort)
	case fsm.FindTruncationOffsets:
		report.Name, seen.Peer = fsm.EventOffsetsAgreed, c.Peer.View(linkName, source)
	case fsm.Truncate:
		report.Name, err = fsm.EventTruncated, c.Brokers.Truncate(topic, d.Offsets)
	}
	return report, seen, err
}
