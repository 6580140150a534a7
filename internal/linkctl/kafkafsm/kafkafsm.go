// Package kafkafsm has the state machines of cluster mirrors as planned for Apache Kafka 4.5, for linkctl and the reference.
package kafkafsm

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// States of Apache Kafka's cluster mirrors. A partition can have all of them but NONE; a topic has only NONE and the
// last three.
const (
	kafkaNone         fsm.State = "NONE"
	kafkaUnknown      fsm.State = "UNKNOWN"
	kafkaLogAlignment fsm.State = "LOG_ALIGNMENT"
	kafkaEpochFencing fsm.State = "EPOCH_FENCING"
	kafkaULERecovery  fsm.State = "ULE_RECOVERY"
	kafkaPausing      fsm.State = "PAUSING"
	kafkaStopping     fsm.State = "STOPPING"
	kafkaFailed       fsm.State = "FAILED"
	kafkaMirroring    fsm.State = "MIRRORING"
	kafkaPaused       fsm.State = "PAUSED"
	kafkaStopped      fsm.State = "STOPPED"
)

// Sources of the rows: the check of state changes in Apache's repository, and the code of the prototype.
var (
	partitionCheck = cited{"M8", link.Documented, "KSTATES"}
	topicControl   = cited{"M9", link.Inferred, "KPROTO ConfigurationControlManager.java"}
	topicBroker    = cited{"M9", link.Inferred, "KPROTO KafkaApis.scala; KPROTO ConfigurationControlManager.java"}
	topicManager   = cited{"M9", link.Inferred, "KPROTO MirrorMetadataManager.java; KPROTO ClusterMirroringIntegrationTest.java"}
	topicGuess     = cited{"M9", link.Inferred, "KPROTO KafkaApis.scala"}
	topicOpen      = cited{"M1", link.Inferred, "own rule: what the sources leave open is refused"}
)

// Partition returns the machine of one partition of a mirror topic as planned for Apache Kafka 4.5, which is
// EARLY ACCESS. Each event writes a state: a broker replaces the current one. The table is immutable and
// shared.
func Partition() *fsm.Table { return partitionTable }

var partitionStates = []fsm.State{
	kafkaUnknown, kafkaLogAlignment, kafkaEpochFencing, kafkaULERecovery, kafkaMirroring,
	kafkaPausing, kafkaPaused, kafkaStopping, kafkaStopped, kafkaFailed,
}

var partitionTable = newPartitionTable()

// writeOf returns the event that writes a state.
func writeOf(s fsm.State) fsm.Event {
	return fsm.Event("write-" + strings.ReplaceAll(strings.ToLower(string(s)), "_", "-"))
}

// newPartitionTable builds the table from the accepted changes of state. All other changes are rejected, except that
// an error leads to FAILED from each state but UNKNOWN.
func newPartitionTable() *fsm.Table {
	type step struct{ from, to fsm.State }
	const retry = "an automatic retry or recover, if that was the state before the failure"
	accepted := map[step]string{
		{kafkaUnknown, kafkaLogAlignment}:   "the topic is to be mirrored: loop check, then a cut to the last common offset",
		{kafkaStopped, kafkaLogAlignment}:   "start in the same mirror; records that only this cluster has are cut off",
		{kafkaLogAlignment, kafkaMirroring}: "the log is cut and all replicas are in sync",
		{kafkaLogAlignment, kafkaStopped}:   "stop; nothing was copied since the last stop, so the source need not answer",
		{kafkaEpochFencing, kafkaMirroring}: "the leader epoch was raised",
		{kafkaULERecovery, kafkaMirroring}:  "the replicas agree again",
		{kafkaMirroring, kafkaEpochFencing}: "the source's leader epoch is close to the local one, or above it",
		{kafkaMirroring, kafkaULERecovery}:  "the source elected an unclean leader",
		{kafkaMirroring, kafkaPausing}:      "pause",
		{kafkaPausing, kafkaPaused}:         "the fetcher is removed",
		{kafkaPaused, kafkaMirroring}:       "resume",
		{kafkaMirroring, kafkaStopping}:     "stop, or topics.exclude now has the topic",
		{kafkaPaused, kafkaStopping}:        "stop",
		{kafkaStopping, kafkaStopped}:       "the last mirror epoch and offset are stored",
		{kafkaFailed, kafkaLogAlignment}:    retry,
		{kafkaFailed, kafkaEpochFencing}:    retry,
		{kafkaFailed, kafkaULERecovery}:     retry,
		{kafkaFailed, kafkaMirroring}:       retry,
		{kafkaFailed, kafkaPausing}:         retry,
		{kafkaFailed, kafkaPaused}:          retry,
		{kafkaFailed, kafkaStopping}:        retry + "; stop, if it was MIRRORING, EPOCH_FENCING, PAUSING or PAUSED",
		{kafkaFailed, kafkaStopped}:         retry + "; stop, if it was LOG_ALIGNMENT",
	}
	var rows []row
	var events []fsm.Event
	for _, from := range append(partitionStates, kafkaNone) {
		for _, to := range partitionStates {
			text, ok := accepted[step{from, to}]
			switch s := at(from); {
			case from == to:
				rows = append(rows, s.goes(writeOf(to), to, partitionCheck).when("the state is written again, after a change of leader"))
			case ok:
				rows = append(rows, s.goes(writeOf(to), to, partitionCheck).when(text))
			case to == kafkaFailed && from != kafkaNone && from != kafkaUnknown:
				rows = append(rows, s.goes(writeOf(to), to, partitionCheck).when("any error"))
			default:
				rows = append(rows, s.no(writeOf(to), codes.OutOfPlace, partitionCheck))
			}
		}
		if from != kafkaNone {
			events = append(events, writeOf(from))
		}
	}
	return fsm.NewTable("partition", append(partitionStates[:len(partitionStates):len(partitionStates)], kafkaNone), events, tableRows(rows))
}

// Events of the topics of a mirror.
const (
	kafkaStart         fsm.Event = "start"
	kafkaDiscover      fsm.Event = "discover"
	kafkaStop          fsm.Event = "stop"
	kafkaStopFailed    fsm.Event = "stop-with-failed-partition"
	kafkaPause         fsm.Event = "pause"
	kafkaResume        fsm.Event = "resume"
	kafkaRecover       fsm.Event = "recover"
	kafkaExclude       fsm.Event = "exclude"
	kafkaSourceDeleted fsm.Event = "source-deleted"
	kafkaDeleteMirror  fsm.Event = "delete-mirror"
)

// Topic returns the machine of a topic in a mirror as planned for Apache Kafka 4.5, which is EARLY ACCESS. Its
// state is the one that the operator requested; it does not follow from the states of the partitions. The table
// is immutable and shared.
func Topic() *fsm.Table { return topicTable }

var topicTable = fsm.NewTable("topic", []fsm.State{kafkaNone, kafkaMirroring, kafkaPaused, kafkaStopped}, []fsm.Event{
	kafkaStart, kafkaDiscover, kafkaStop, kafkaStopFailed, kafkaPause, kafkaResume, kafkaRecover, kafkaExclude, kafkaSourceDeleted, kafkaDeleteMirror,
}, tableRows(topicRows()))

func topicRows() []row {
	const refused = "INVALID_CLUSTER_MIRROR_STATE: "
	none, mirroring, paused, stopped := at(kafkaNone), at(kafkaMirroring), at(kafkaPaused), at(kafkaStopped)
	stays := func(s at, on fsm.Event, c cited) row { return s.goes(on, fsm.State(s), c) }
	outside := func(on fsm.Event) row {
		return none.says(on, codes.NotAMirror, "UNKNOWN_CLUSTER_MIRROR", topicControl).
			when("TOPIC_NOT_IN_CLUSTER_MIRROR in another mirror, UNKNOWN_TOPIC_OR_PARTITION if there is no such topic")
	}
	open := func(s at, on fsm.Event) row { return s.no(on, codes.OutOfPlace, topicOpen) }
	return []row{
		none.goes(kafkaStart, kafkaMirroring, topicBroker).when("the topic exists on the source"),
		none.goes(kafkaDiscover, kafkaMirroring, topicBroker).when("topics.include has the topic"),
		outside(kafkaStop), open(none, kafkaStopFailed), outside(kafkaPause), outside(kafkaResume), outside(kafkaRecover),
		open(none, kafkaExclude), open(none, kafkaSourceDeleted), open(none, kafkaDeleteMirror),

		mirroring.says(kafkaStart, codes.AlreadyAMirror, refused+"must be stopped before starting", topicBroker).when("TOPIC_ALREADY_IN_CLUSTER_MIRROR in another mirror"),
		open(mirroring, kafkaDiscover),
		mirroring.goes(kafkaStop, kafkaStopped, topicBroker).when("every partition is MIRRORING or PAUSED"),
		mirroring.says(kafkaStopFailed, codes.MirrorFailed, refused+"a partition is FAILED", topicGuess).when("in the prototype, recover has to come first; Apache's table of partitions lets most FAILED ones stop"),
		mirroring.goes(kafkaPause, kafkaPaused, topicBroker).when("every partition is MIRRORING"),
		mirroring.no(kafkaResume, codes.OutOfPlace, topicGuess).when("the broker rejects it: not every partition is PAUSED"),
		stays(mirroring, kafkaRecover, topicBroker).when("only FAILED partitions move"),
		mirroring.goes(kafkaExclude, kafkaStopped, topicManager).when("topics.exclude now has the topic; it becomes writable"),
		stays(mirroring, kafkaSourceDeleted, topicManager).when("its partitions are FAILED after two refreshes"),
		mirroring.says(kafkaDeleteMirror, codes.LiveMirrors, refused+"still active or paused", topicControl),

		paused.says(kafkaStart, codes.MirrorPaused, refused+"must be stopped before starting", topicControl),
		open(paused, kafkaDiscover),
		paused.goes(kafkaStop, kafkaStopped, topicBroker).when("every partition is MIRRORING or PAUSED"),
		open(paused, kafkaStopFailed),
		paused.no(kafkaPause, codes.MirrorPaused, topicGuess).when("the broker rejects it: not every partition is MIRRORING"),
		paused.goes(kafkaResume, kafkaMirroring, topicBroker).when("every partition is PAUSED"),
		stays(paused, kafkaRecover, topicBroker).when("only FAILED partitions move"),
		open(paused, kafkaExclude), open(paused, kafkaSourceDeleted),
		paused.says(kafkaDeleteMirror, codes.LiveMirrors, refused+"still active or paused", topicControl),

		stopped.goes(kafkaStart, kafkaMirroring, topicControl).when("every partition is STOPPED or UNKNOWN"),
		stopped.no(kafkaDiscover, codes.AlreadyStopped, topicManager).when("a stopped topic is not started again by topics.include"),
		stays(stopped, kafkaStop, topicGuess).when("the controller accepts it; the broker's check before it refuses it in the prototype"),
		open(stopped, kafkaStopFailed),
		stopped.says(kafkaPause, codes.AlreadyStopped, refused+"already stopped", topicControl),
		stopped.says(kafkaResume, codes.AlreadyStopped, refused+"must be paused before resuming", topicControl).when("start is meant"),
		open(stopped, kafkaRecover), open(stopped, kafkaExclude), open(stopped, kafkaSourceDeleted),
		stopped.goes(kafkaDeleteMirror, kafkaNone, topicControl).when("the topic stays as an ordinary one"),
	}
}

// cited is a line of fsm/SOURCES.md, with its id, confidence and source.
type cited struct {
	row  string
	conf link.Confidence
	src  link.Source
}

// row is a row without a guard: neither machine has facts.
type row fsm.Row

func tableRows(rows []row) []fsm.Row {
	list := make([]fsm.Row, len(rows))
	for i, r := range rows {
		list[i] = fsm.Row(r)
	}
	return list
}

// when returns the row with a description of its condition.
func (r row) when(text string) row {
	r.When = text
	return r
}

// at is a state; its methods build the rows of the table for it.
type at fsm.State

func (s at) goes(on fsm.Event, to fsm.State, c cited) row {
	return row{From: fsm.State(s), On: on, Outcome: fsm.Outcome{Verdict: fsm.Accept, To: to, Row: c.row, Confidence: c.conf, Source: c.src}}
}

// says returns a row that rejects an event with the known answer of the broker.
func (s at) says(on fsm.Event, code link.Code, text string, c cited) row {
	r := s.goes(on, fsm.State(s), c)
	r.Verdict, r.Code, r.Text = fsm.Reject, code, text
	return r
}

func (s at) no(on fsm.Event, code link.Code, c cited) row { return s.says(on, code, "", c) }
