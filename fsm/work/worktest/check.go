package worktest

type check struct {
	name string
	run  func(*env)
}

// checks returns all checks. The later ones build on what the earlier ones check, so the first failure is usually the
// cause of the others.
func checks() []check {
	return []check{
		{"missing-rows", checkMissingRows},
		{"whole-rows", checkWholeRows},
		{"large-rows", checkLargeRows},
		{"fresh-reads", checkFreshReads},
		{"changed-links", checkChangedLinks},
		{"next-revision", checkNextRevision},
		{"links", checkLinks},
		{"topics-of-a-link", checkTopicsOfALink},
		{"link-names", checkLinkNames},
		{"cancelled-database-calls", checkCancelledDatabaseCalls},
		{"concurrent-writes", checkConcurrentWrites},
		{"durable-rows", checkDurableRows},
		{"topic-without-row", checkTopicWithoutRow},

		{"copy", checkCopy},
		{"backlog", checkBacklog},
		{"added-partitions", checkAddedPartitions},
		{"prefix", checkPrefix},
		{"creation", checkCreation},
		{"producers", checkProducers},
		{"stop", checkStop},
		{"describe", checkDescribe},
		{"fence", checkFence},
		{"truncate", checkTruncate},

		{"view", checkView},
		{"concurrent-views", checkConcurrentViews},
		{"related-logs", checkRelatedLogs},
		{"early-stop", checkEarlyStop},
		{"third-logs", checkThirdLogs},
		{"readable", checkReadable},
		{"send", checkSend},
		{"deletion", checkDeletion},

		{"revisions", checkRevisions},
		{"revisions-after-restart", checkRevisionsAfterRestart},
		{"revisions-of-deleted-logs", checkRevisionsOfDeletedLogs},
		{"revisions-of-added-partitions", checkRevisionsOfAddedPartitions},
		{"late-fetch", checkLateFetch},
		{"late-sync", checkLateSync},
		{"late-writes", checkLateWrites},
		{"late-commits", checkLateCommits},
		{"concurrent-fetches", checkConcurrentFetches},

		{"replaced-source", checkReplacedSource},
		{"replaced-during-fetch", checkReplacedDuringFetch},
		{"old-source-id", checkOldSourceID},
		{"shorter-source", checkShorterSource},
		{"rewritten-source", checkRewrittenSource},
		{"restored-source", checkRestoredSource},
		{"missing-source", checkMissingSource},
		{"interrupted-fetch", checkInterruptedFetch},

		{"gap", checkGap},
		{"gap-after-reversal", checkGapAfterReversal},
		{"gap-during-fetch", checkGapDuringFetch},
		{"retention-without-loss", checkRetentionWithoutLoss},
		{"first-copy", checkFirstCopy},
		{"compaction-gap", checkCompactionGap},
		{"compaction-without-loss", checkCompactionWithoutLoss},
		{"proved-and-suspected-gaps", checkProvedAndSuspectedGaps},
		{"truncate-after-retention", checkTruncateAfterRetention},
		{"truncate-after-compaction", checkTruncateAfterCompaction},

		{"synced-offsets", checkSyncedOffsets},
		{"synced-configs", checkSyncedConfigs},
		{"interrupted-sync", checkInterruptedSync},
		{"lowered-offsets", checkLoweredOffsets},
		{"cut-offsets", checkCutOffsets},
		{"active-groups", checkActiveGroups},

		{"interrupted-deletion", checkInterruptedDeletion},
		{"other-topics", checkOtherTopics},
		{"durable-logs", checkDurableLogs},
		{"lagging-replicas", checkLaggingReplicas},
		{"offline-partitions", checkOfflinePartitions},
		{"life", checkLife},
		{"many-partitions", checkManyPartitions},
	}
}
