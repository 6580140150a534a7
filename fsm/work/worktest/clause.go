package worktest

// clause is the number and the name of a clause, as package work has them.
type clause string

const (
	durableRows      clause = "D1 durable"
	freshReads       clause = "D2 fresh"
	missingLink      clause = "D3 missing link"
	missingTopic     clause = "D4 missing topic"
	allTopics        clause = "D5 all topics"
	wholeRow         clause = "D6 whole row"
	deletedRow       clause = "D7 deleted topic"
	nextRevision     clause = "D8 next revision"
	linkExists       clause = "D9 link exists"
	linkUnused       clause = "D10 link unused"
	repeats          clause = "B1 repeats"
	revision         clause = "B2 revision"
	lastingRevision  clause = "B3 lasting revision"
	producers        clause = "B4 producers"
	commits          clause = "B5 commits"
	creation         clause = "B6 creation"
	deletion         clause = "B7 deletion"
	sameOffsets      clause = "B8 same offsets"
	allPartitions    clause = "B9 partitions"
	caughtUp         clause = "B10 caught up"
	replacedSource   clause = "B11 replaced source"
	sourceID         clause = "B12 source id"
	shorterSource    clause = "B13 shorter source"
	rewrittenSource  clause = "B14 rewritten source"
	missingSource    clause = "B15 missing source"
	gap              clause = "B16 gap"
	firstCopy        clause = "B17 first copy"
	compaction       clause = "B18 compaction"
	passedLoss       clause = "B19 passed loss"
	completeSync     clause = "B20 complete sync"
	syncedOffsets    clause = "B21 synced offsets"
	knownEnds        clause = "B22 ends"
	idleGroups       clause = "B23 idle groups"
	localStop        clause = "B24 local stop"
	finalEnds        clause = "B25 final ends"
	earlyStop        clause = "B26 early stop"
	fence            clause = "B27 fence"
	cut              clause = "B28 cut"
	copyAnew         clause = "B29 copy anew"
	cutOffsets       clause = "B30 cut offsets"
	oneName          clause = "P2 one name"
	freshView        clause = "P3 fresh view"
	related          clause = "P4 related"
	readable         clause = "P5 readable"
	received         clause = "P6 received"
	unchangedMessage clause = "P7 unchanged"

	// These stand in where the kit can't name one clause.
	linkInOneStep        = linkExists + ", or " + linkUnused
	adapter       clause = "worktest.Cluster"
	anyClause     clause = "some clause"
)

// harms says what follows if a clause is broken.
var harms = map[clause]string{
	durableRows:      "after a crash, the worker repeats a finished step, such as a truncation",
	freshReads:       "the worker and the other cluster act on an old state, and can end a fence too early",
	missingLink:      "requests fail, or a link is taken for a deleted one or for another one",
	missingTopic:     "a mirror topic can take over an existing topic, or a free name can't be used",
	allTopics:        "the deletion of a link never ends, or stops the wrong topics",
	wholeRow:         "the worker forgets a loss, a fence or where to truncate, or can't store the end of a failover",
	deletedRow:       "the next topic of that name reuses old revisions, or begins in the old log",
	nextRevision:     "a slow worker overwrites a newer state, so both clusters can become writable",
	linkExists:       "a topic joins a deleted link, and stays read-only for ever",
	linkUnused:       "a topic loses its link and stays read-only, or a link can't be deleted",
	repeats:          "a retry or a second worker damages the log or the row, or never succeeds",
	revision:         "a late call removes acknowledged records, or changes a topic that has moved on",
	lastingRevision:  "after a restart or a deletion, a late call can change the log again",
	producers:        "an acknowledged record is lost in a reversal, or a mirror topic differs from its source",
	commits:          "a late write overwrites a consumer's position, so it skips or repeats records",
	creation:         "a topic loses its records, or is taken for another one",
	deletion:         "the next topic of that name has old records, ids or offsets, or another topic loses its own",
	sameOffsets:      "the mirror topic differs from its source, and copied offsets point to other records",
	allPartitions:    "a promotion or a reversal leaves whole partitions behind",
	caughtUp:         "a promotion or a reversal ends with other records than the source has acknowledged, or never",
	replacedSource:   "an ACTIVE mirror topic mixes two unrelated logs, or a healthy one fails for good",
	sourceID:         "after a crash, a healthy mirror topic fails for good",
	shorterSource:    "an ACTIVE mirror topic has records that its source lacks, or a healthy one fails",
	rewrittenSource:  "an ACTIVE mirror topic has other records than its source, or a healthy one fails",
	missingSource:    "a short outage makes a mirror topic fail for good, or look complete",
	gap:              "a mirror topic with missing records can be promoted, or a complete one can't",
	firstCopy:        "a mirror topic that has all of its source can't be promoted or reversed",
	compaction:       "a deleted key lives on in the mirror topic, and the operator is not told so",
	passedLoss:       "a mirror topic that still has a gap can be promoted and reversed",
	completeSync:     "the topic becomes writable with old configs or consumer offsets",
	syncedOffsets:    "after a promotion, a consumer skips or repeats records",
	knownEnds:        "wrong stop offsets are stored, so a restore cuts at the wrong place",
	idleGroups:       "the offsets of a running consumer are overwritten, or a verb waits for ever",
	localStop:        "a failover waits for the dead cluster that it is meant to replace",
	finalEnds:        "after a failover, a consumer skips or repeats records, or a restore cuts at the wrong place",
	earlyStop:        "a failover before the first copy never ends, or a restore then deletes the whole source",
	fence:            "a reversal loses acknowledged records, or a topic stays read-only",
	cut:              "a restore removes the wrong records, so the two logs differ",
	copyAnew:         "a restored topic lacks records that its source has",
	cutOffsets:       "after a restore, a consumer skips or repeats records",
	oneName:          "the other cluster answers for the wrong link, so reversals and restores are rejected",
	freshView:        "a reversal or a restore acts on a wrong state, so both clusters can become writable",
	related:          "a restore deletes the records of an unrelated topic, or a right restore is rejected",
	readable:         "a link mirrors a topic that it may not read, or can't mirror one that it may",
	received:         "a lost message is not repeated, so the other topic can stay read-only",
	unchangedMessage: "a reversal never ends, or ends in the wrong status",
	linkInOneStep:    "a topic joins a link during its deletion, and stays read-only for ever",
	adapter:          "the kit can't make this check",
	anyClause:        "a request is rejected, or never ends",
}
