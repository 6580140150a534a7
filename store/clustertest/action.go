package clustertest

import (
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Action is one thing that happened in a world, which a [Fault] can affect. It is a
// comparable value.
type Action struct {
	// At is the virtual time.
	At time.Time
	// Cluster is the cluster that got the request or acted by itself.
	Cluster string
	// From is the cluster that sent the request, or whose records were copied; it is empty
	// if the action concerns a single cluster, or if a client requested it.
	From string
	// Actor is the client that called, from [store.WithActor]. In a [Trace], a request without one has "client" or [TestActor].
	Actor string
	// Link and Topic are empty if the action has none.
	Link, Topic string
	// What is an operation of the API ([link.Operation]), a duty
	// ([fsm.DutyKind]), a task ([link.TaskName]), a request between clusters, or one of
	// this package's constants. For an action of the test it is a description.
	What string
	// Detail is a short description; it may be empty.
	Detail string
	// Status is the status that the API shows afterwards: the status of the mirror
	// topic, or the state of the link if there is no topic. After a request, it is ABSENT if there is no such link or
	// topic. The changes that an action causes come before it in a [Trace], as [Becomes].
	Status string
	// Error is the error, empty if there was none.
	Error string
}

// Request is the What of a [Match] for all requests of clients.
const Request = "request"

// Values of What in a [Match] for actions of a cluster by itself, in addition to duties and
// tasks.
const (
	// Probe checks whether the other cluster of a link can be reached.
	Probe = "probe"
	// Tick handles deadlines. No fault affects it.
	Tick = "tick"
	// MakeTopic creates the topic of a mirror that has lost it. No fault affects it.
	MakeTopic = "make-topic"
	// CleanLog is the retention or the compaction of a topic; see [World.UseKafkaLogs]. No fault affects it.
	CleanLog = "clean-log"
)

// actionNames are the valid values of [Match.What].
var actionNames = makeWhats()

func makeWhats() []string {
	list := []string{Request, Probe, Read, Commit, AskCluster, AskHalf, AskTopic, string(fsm.EventPeerReverse), string(fsm.EventPeerStopped), string(fsm.EventPeerAbort)}
	for _, r := range link.Routes() {
		if op := string(r.Operation); !slices.Contains(list, op) {
			list = append(list, op)
		}
	}
	for _, d := range fsm.DutyKinds() {
		list = append(list, string(d))
	}
	for _, t := range link.TaskNames() {
		list = append(list, string(t))
	}
	return list
}

// String returns the action in one line.
func (a Action) String() string {
	s := a.Cluster
	if a.Link != "" {
		s += " " + a.Link
	}
	if a.Topic != "" {
		s += "/" + a.Topic
	}
	s += ": " + a.What
	if a.Detail != "" {
		s += " (" + a.Detail + ")"
	}
	if a.Status != "" {
		s += " -> " + a.Status
	}
	if a.Error != "" {
		s += " !! " + a.Error
	}
	return s
}
