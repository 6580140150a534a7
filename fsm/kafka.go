package fsm

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
)

// States of Apache Kafka's cluster mirrors. A partition can have all of them but NONE; a topic has only NONE and the
// last three.
const (
	kafkaNone         State = "NONE"
	kafkaUnknown      State = "UNKNOWN"
	kafkaLogAlignment State = "LOG_ALIGNMENT"
	kafkaEpochFencing State = "EPOCH_FENCING"
	kafkaULERecovery  State = "ULE_RECOVERY"
	kafkaPausing      State = "PAUSING"
	kafkaStopping     State = "STOPPING"
	kafkaFailed       State = "FAILED"
	kafkaMirroring    State = "MIRRORING"
	kafkaPaused       State = "PAUSED"
	kafkaStopped      State = "STOPPED"
)

// Sources of the rows: the check of state changes in Apache's repository, and the code of the prototype.
var (
	partitionCheck = cited{"M8", doc, "KTRUNK MirrorPartitionMetadata.java"}
	partitionGuess = cited{"M8", inf, "KTRUNK MirrorPartitionMetadata.java; KPROTO MirrorMetadataManager.java"}
	topicControl   = cited{"M9", inf, "KPROTO ConfigurationControlManager.java"}
	topicBroker    = cited{"M9", inf, "KPROTO KafkaApis.scala; KPROTO ConfigurationControlManager.java"}
	topicManager   = cited{"M9", inf, "KPROTO MirrorMetadataManager.java; KPROTO ClusterMirroringIntegrationTest.java"}
	topicGuess     = cited{"M9", inf, "KPROTO KafkaApis.scala"}
	topicOpen      = cited{"M1", inf, "own rule: what the sources leave open is refused"}
)

// when returns the row with a description of its condition.
func (r Row) when(text string) Row {
	r.When = text
	return r
}

// KafkaPartition returns the machine of one partition of a mirror topic as planned for Apache Kafka 4.5, which is
// EARLY ACCESS. Each event writes a state: a broker replaces the current one. The table is immutable and
// shared.
func KafkaPartition() *Table { return partitionTable }

var partitionStates = []State{
	kafkaUnknown, kafkaLogAlignment, kafkaEpochFencing, kafkaULERecovery, kafkaMirroring,
	kafkaPausing, kafkaPaused, kafkaStopping, kafkaStopped, kafkaFailed,
}

var partitionTable = newPartitionTable()

// writeOf returns the event that writes a state.
func writeOf(s State) Event {
	return Event("write-" + strings.ReplaceAll(strings.ToLower(string(s)), "_", "-"))
}

// newPartitionTable builds the table from the accepted changes of state. All other changes are rejected, except that
// any error leads to FAILED.
func newPartitionTable() *Table {
	type step struct{ from, to State }
	const retry = "an automatic retry or recover; in practice it leads to the state before the failure"
	const unseen = "the check accepts it, and nothing is known to write it"
	accepted := map[step]string{
		{kafkaUnknown, kafkaLogAlignment}:   "the topic is to be mirrored: loop check, then a cut to the last common offset",
		{kafkaStopped, kafkaLogAlignment}:   "start in the same mirror; records that only this cluster has are cut off",
		{kafkaLogAlignment, kafkaMirroring}: "the log is cut and all replicas are in sync",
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
		{kafkaFailed, kafkaPausing}:         unseen,
		{kafkaFailed, kafkaPaused}:          unseen,
		{kafkaFailed, kafkaStopping}:        unseen,
		{kafkaFailed, kafkaStopped}:         unseen,
	}
	var rows []Row
	var events []Event
	for _, from := range append(partitionStates, kafkaNone) {
		for _, to := range partitionStates {
			text, ok := accepted[step{from, to}]
			switch s := at(from); {
			case from == to:
				rows = append(rows, s.goes(writeOf(to), always, to, partitionCheck).when("the state is written again, after a change of leader"))
			case ok && from == kafkaFailed:
				rows = append(rows, s.goes(writeOf(to), always, to, partitionGuess).when(text))
			case ok:
				rows = append(rows, s.goes(writeOf(to), always, to, partitionCheck).when(text))
			case to == kafkaFailed && from != kafkaNone:
				rows = append(rows, s.goes(writeOf(to), always, to, partitionCheck).when("any error"))
			default:
				rows = append(rows, s.no(writeOf(to), always, codes.OutOfPlace, partitionCheck))
			}
		}
		if from != kafkaNone {
			events = append(events, writeOf(from))
		}
	}
	return NewTable("partition", append(partitionStates[:len(partitionStates):len(partitionStates)], kafkaNone), events, rows)
}

// Events of the topics of a mirror.
const (
	kafkaStart         Event = "start"
	kafkaDiscover      Event = "discover"
	kafkaStop          Event = "stop"
	kafkaStopFailed    Event = "stop-with-failed-partition"
	kafkaPause         Event = "pause"
	kafkaResume        Event = "resume"
	kafkaRecover       Event = "recover"
	kafkaExclude       Event = "exclude"
	kafkaSourceDeleted Event = "source-deleted"
	kafkaDeleteMirror  Event = "delete-mirror"
)

// KafkaTopic returns the machine of a topic in a mirror as planned for Apache Kafka 4.5, which is EARLY ACCESS. Its
// state is the one that the operator requested; it does not follow from the states of the partitions. The table
// is immutable and shared.
func KafkaTopic() *Table { return topicTable }

var topicTable = NewTable("topic", []State{kafkaNone, kafkaMirroring, kafkaPaused, kafkaStopped}, []Event{
	kafkaStart, kafkaDiscover, kafkaStop, kafkaStopFailed, kafkaPause, kafkaResume, kafkaRecover, kafkaExclude, kafkaSourceDeleted, kafkaDeleteMirror,
}, topicRows())

func topicRows() []Row {
	const refused = "INVALID_CLUSTER_MIRROR_STATE: "
	none, mirroring, paused, stopped := at(kafkaNone), at(kafkaMirroring), at(kafkaPaused), at(kafkaStopped)
	stays := func(s at, on Event, c cited) Row { return s.goes(on, always, State(s), c) }
	outside := func(on Event) Row {
		return none.says(on, always, codes.NotAMirror, "UNKNOWN_CLUSTER_MIRROR", topicControl).
			when("TOPIC_NOT_IN_CLUSTER_MIRROR in another mirror, UNKNOWN_TOPIC_OR_PARTITION if there is no such topic")
	}
	open := func(s at, on Event) Row { return s.no(on, always, codes.OutOfPlace, topicOpen) }
	return []Row{
		none.goes(kafkaStart, always, kafkaMirroring, topicBroker).when("the topic exists on the source"),
		none.goes(kafkaDiscover, always, kafkaMirroring, topicBroker).when("topics.include has the topic"),
		outside(kafkaStop), open(none, kafkaStopFailed), outside(kafkaPause), outside(kafkaResume), outside(kafkaRecover),
		open(none, kafkaExclude), open(none, kafkaSourceDeleted), open(none, kafkaDeleteMirror),

		mirroring.says(kafkaStart, always, codes.AlreadyAMirror, refused+"must be stopped before starting", topicBroker).when("TOPIC_ALREADY_IN_CLUSTER_MIRROR in another mirror"),
		open(mirroring, kafkaDiscover),
		mirroring.goes(kafkaStop, always, kafkaStopped, topicBroker).when("every partition is MIRRORING or PAUSED"),
		mirroring.says(kafkaStopFailed, always, codes.MirrorFailed, refused+"a partition is FAILED", topicGuess).when("recover has to come first"),
		mirroring.goes(kafkaPause, always, kafkaPaused, topicBroker).when("every partition is MIRRORING"),
		mirroring.no(kafkaResume, always, codes.OutOfPlace, topicGuess).when("the broker rejects it: not every partition is PAUSED"),
		stays(mirroring, kafkaRecover, topicBroker).when("only FAILED partitions move"),
		mirroring.goes(kafkaExclude, always, kafkaStopped, topicManager).when("topics.exclude now has the topic; it becomes writable"),
		stays(mirroring, kafkaSourceDeleted, topicManager).when("its partitions are FAILED after two refreshes"),
		mirroring.says(kafkaDeleteMirror, always, codes.LiveMirrors, refused+"still active or paused", topicControl),

		paused.says(kafkaStart, always, codes.MirrorPaused, refused+"must be stopped before starting", topicControl),
		open(paused, kafkaDiscover),
		paused.goes(kafkaStop, always, kafkaStopped, topicBroker).when("every partition is MIRRORING or PAUSED"),
		open(paused, kafkaStopFailed),
		paused.no(kafkaPause, always, codes.MirrorPaused, topicGuess).when("the broker rejects it: not every partition is MIRRORING"),
		paused.goes(kafkaResume, always, kafkaMirroring, topicBroker).when("every partition is PAUSED"),
		stays(paused, kafkaRecover, topicBroker).when("only FAILED partitions move"),
		open(paused, kafkaExclude), open(paused, kafkaSourceDeleted),
		paused.says(kafkaDeleteMirror, always, codes.LiveMirrors, refused+"still active or paused", topicControl),

		stopped.goes(kafkaStart, always, kafkaMirroring, topicControl).when("every partition is STOPPED or UNKNOWN"),
		stopped.no(kafkaDiscover, always, codes.AlreadyStopped, topicManager).when("a stopped topic is not started again by topics.include"),
		stays(stopped, kafkaStop, topicGuess).when("the controller accepts it; the broker's check before it refuses it in the prototype"),
		open(stopped, kafkaStopFailed),
		stopped.says(kafkaPause, always, codes.AlreadyStopped, refused+"already stopped", topicControl),
		stopped.says(kafkaResume, always, codes.AlreadyStopped, refused+"must be paused before resuming", topicControl).when("start is meant"),
		open(stopped, kafkaRecover), open(stopped, kafkaExclude), open(stopped, kafkaSourceDeleted),
		stopped.goes(kafkaDeleteMirror, always, kafkaNone, topicControl).when("the topic stays as an ordinary one"),
	}
}
