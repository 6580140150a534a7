package doctor

import (
	"cmp"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Step is one step of a plan: an action, or a wait. It contains no secret.
type Step struct {
	// Cluster is the id of the step's cluster, if it is known; Peer is set if that is the other
	// cluster.
	Cluster string `json:"cluster,omitempty"`
	Peer    bool   `json:"peer,omitempty"`
	// Link and Topic name the link and the mirror topic.
	Link  string `json:"link,omitempty"`
	Topic string `json:"topic,omitempty"`
	// Text describes the step.
	Text string `json:"text"`
	// Needs has a clause for each condition that must be true.
	Needs []string `json:"needs,omitempty"`
	// Command is a shell command for the step, empty if there is none. Unlike [PlanScript], it does not check the
	// state first.
	Command string `json:"command,omitempty"`
	// Wait is set if the step happens by itself, Irreversible if it can't be undone.
	Wait         bool `json:"wait,omitempty"`
	Irreversible bool `json:"irreversible,omitempty"`
	// Event is the event of the state machine, and To the status that follows; both are
	// empty for a step that concerns no status.
	Event fsm.Event         `json:"event,omitempty"`
	To    link.MirrorStatus `json:"to,omitempty"`
	// Loses names the records that the step loses, empty if there are none. Lag is
	// their largest possible number when the topic was listed, or counted by a dry run.
	Loses string `json:"loses,omitempty"`
	Lag   int64  `json:"lag,omitempty"`
	// MaxLag and AnyLag are those of [Options], for a step that requests a reversal.
	MaxLag *int64 `json:"max_lag,omitempty"`
	AnyLag bool   `json:"any_lag,omitempty"`

	// A plan has several steps for each topic. To save memory, the pointers below are shared between steps, and are nil
	// if the kind of step does not need them.
	kind kind
	// at is the cluster that gets the command.
	at site
	// guard and linkChecks are shared, and must not be changed.
	guard *guard
	*linkChecks
	// stamp is the listed status of the topic with its time, for a step that loses records. See [stampOf].
	stamp string
	// urgent is set for a failover that needs no other step, and for the wait after it. A script runs these first.
	urgent bool
	// settings is set for the kinds createLink, setConfigs and createMirror, and goalTopics for checkGoal.
	*settings
	*goalTopics
}

// linkChecks are the checks before a step.
type linkChecks struct {
	// checkHere verifies that a script talks to the listed cluster, and checkThere that it talks to the link's other
	// cluster.
	checkHere, checkThere linkCheck
	// checkExisting is for a link that is to be created, but exists. It verifies that an earlier run has created that
	// link.
	checkExisting linkCheck
}

// settings are what a step sends.
type settings struct {
	// configs are those to set, or those of a new link or mirror topic.
	configs []config
	// aclSync is set if the configs turn the ACL sync of an existing link on.
	aclSync *aclSyncCheck
	// remote is the other cluster of a new link.
	remote remote
	// source and replicationFactor belong to a new mirror topic; 0 is the tool's default.
	source            string
	replicationFactor int
}

// goalTopics are the topics of a script's last check. Those in atGoal must exist and have reached the goal. Any other
// topic that one of the patterns matches must have reached it too, unless the listing lacked it and its status is none of
// listedStatuses: then a filter of the listing may have left it out.
type goalTopics struct{ atGoal, patterns, listedStatuses []string }

// shared deduplicates values: its method of returns the same pointer for equal values.
type shared[T comparable] map[T]*T

func (s shared[T]) of(value T) *T {
	if s[value] == nil {
		s[value] = new(value)
	}
	return s[value]
}

// kind says which command a step has.
type kind int

const (
	// byHand is a step without a command, which a person must do.
	byHand kind = iota
	createLink
	setConfigs
	awaitLink
	createMirror
	requestVerb
	countLoss
	deleteTopic
	awaitTopic
	// checkGoal is the last check of a script. A plan does not list it.
	checkGoal
)

// site is a cluster as the target of commands: which tool to use, and how its flags name the cluster.
type site struct {
	// platform is set for Kafka's own tools: the confluent command has no commands for the mirror topics of
	// Confluent Platform.
	platform bool
	// cluster and environment are ids. The script reads those that are empty from variables.
	cluster, environment string
	// otherOf is empty for the listed cluster. For the other cluster of a link, it is the suffix of the shell variables
	// for that cluster, and environment is only a default.
	otherOf string
}

// inMessage returns the listed cluster as a message names it.
func (s site) inMessage() string { return cmp.Or(hideInName(s.cluster), "the listed cluster") }

// config is a config with its value, or with the variable that has it.
type config struct {
	name, value string
	variable    *variable
}

// remote is the other cluster of a new link: its id, or the variable that has it.
type remote struct {
	mode     link.Mode
	id       string
	variable *variable
}

// variable is a value that the person who runs a script must set.
type variable struct {
	name string
	// fallback is the variable whose value it gets if it is not set, empty if there is none.
	fallback string
	// meaning says what to set it to.
	meaning string
}

// variables lists the variables of a step's configs and of a new link's other cluster.
func (s *Step) variables() (list []*variable) {
	if s.settings == nil {
		return nil
	}
	if s.remote.variable != nil {
		list = append(list, s.remote.variable)
	}
	for _, c := range s.configs {
		if c.variable != nil {
			list = append(list, c.variable)
		}
	}
	return list
}
