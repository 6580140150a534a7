package kvtest

// contract lists the clauses with their cases. A test compares the texts with the documentation
// of package kv.
var contract = []struct {
	Clause
	cases []check
}{
	{
		Clause{"C1", "keys", "Keys are byte strings, ordered byte by byte. Every key of 1 to MaxKeyBytes bytes is stored " +
			"unchanged, and two different keys are two records."},
		[]check{
			{name: "keys-bytes", run: keysBytes},
			{name: "keys-prefix-end", run: keysPrefixEnd},
			{name: "keys-any", run: on(anyKeys, readEachStage)},
		},
	},
	{
		Clause{"C2", "get", "Get returns the newest state of a record. For an absent key it returns the key with revision 0, a " +
			"nil value and no error. A record with an empty value is not absent."},
		[]check{
			{name: "get-newest", run: getNewest},
			{name: "get-absent", run: getAbsent},
			{name: "get-empty-value", run: getEmptyValue},
			{name: "get-all", run: getAll},
			{name: "get-any-value", run: on(anyValues, readEachStage)},
			{name: "get-all-any-key", run: on(anyKeys, getAllOf)},
			{name: "get-all-any-value", run: on(anyValues, getAllOf)},
			{name: "get-all-many", run: on(onePage, getAllOf)},
			{name: "get-all-large", run: on(manyBytes, getAllOf)},
		},
	},
	{
		Clause{"C3", "revision", "A Commit that changes something returns the revision after the newest, 1 in a new store, and each " +
			"record that it wrote has that revision."},
		[]check{
			{name: "revision-next", run: revisionNext},
			{name: "revision-one-a-txn", run: revisionOneATxn},
		},
	},
	{
		Clause{"C4", "no change", "A Commit that changes nothing, because it has no operations or deletes only absent keys, still " +
			"checks its conditions. It creates no revision and returns the newest."},
		[]check{
			{name: "no-change-no-revision", run: noChange},
			{name: "no-change-conditions", run: noChangeConditions},
			{name: "no-change-any-key", run: on(anyKeys, noChangeOf)},
		},
	},
	{
		Clause{"C5", "atomic", "Every reader sees either all operations of a transaction or none of them."},
		[]check{
			{name: "atomic-all", run: atomicAll},
			{name: "atomic-large", run: concurrentLarge},
		},
	},
	{
		Clause{"C6", "condition", "A transaction is applied if and only if all its conditions are met: the key was last written at " +
			"exactly that revision or, for revision 0, is absent."},
		[]check{
			{name: "condition-revision", run: conditionRevision},
			{name: "condition-absent", run: conditionAbsent},
			{name: "condition-each", run: conditionEach},
			{name: "condition-other-key", run: conditionOtherKey},
			{name: "condition-each-state", run: conditionEachState},
			{name: "condition-each-place", run: conditionEachPlace},
			{name: "condition-any-key", run: on(anyKeys, conditionsOf)},
			{name: "condition-any-value", run: on(anyValues, conditionsOf)},
		},
	},
	{
		Clause{"C7", "conflict", "A Commit with a condition that is not met returns ErrConflict. It changes neither the records nor " +
			"the newest revision, and watches don't show it."},
		[]check{
			{name: "conflict-unchanged", run: conflictUnchanged},
			{name: "conflict-large", run: conflictLarge},
		},
	},
	{
		Clause{"C8", "delete", "A deleted key is absent from Get and Scan until it is written again, at a revision that it never had" +
			" before."},
		[]check{
			{name: "delete-absent", run: deleteAbsent},
			{name: "delete-anew", run: deleteAnew},
			{name: "delete-any-key", run: on(anyKeys, deleteMost)},
			{name: "delete-many", run: on(onePage, deleteMost)},
		},
	},
	{
		Clause{"C9", "misuse", "An empty key, two operations on one key, and a Limit that is not positive return ErrMisuse, and " +
			"nothing is applied."},
		[]check{
			{name: "misuse-one-key-twice", run: misuseTwice},
			{name: "misuse-empty-key", run: misuseEmptyKey},
			{name: "misuse-scan-limit", run: misuseScanLimit},
			{name: "misuse-each-place", run: misuseEachPlace},
		},
	},
	{
		Clause{"C10", "limits", "MaxOps is at least 64. A transaction is accepted if its conditions and operations are together at " +
			"most MaxOps, and its keys and values at most MaxKeyBytes and MaxTxnBytes. A larger one returns " +
			"ErrTooLarge, and nothing is applied."},
		[]check{
			{name: "limits-ops", run: limitsOps},
			{name: "limits-key", run: limitsKey},
			{name: "limits-txn-bytes", run: limitsTxnBytes},
			{name: "limits-each-kind", run: limitsEachKind},
		},
	},
	{
		Clause{"C11", "scan", "Scan returns the records with From <= key < To in key order, at most Limit of them; an empty To " +
			"means to the end. More tells whether the range has more records, and At is the newest revision."},
		[]check{
			{name: "scan-bounds", run: scanBounds},
			{name: "scan-limit-more", run: scanLimit},
			{name: "scan-order", run: scanOrder},
			{name: "scan-at", run: scanAt},
			{name: "scan-any-bound", run: on(anyKeys, scanEachBound)},
			{name: "scan-many", run: on(severalPages, scanEachLimit)},
			{name: "scan-large", run: on(manyBytes, scanEachLimit)},
		},
	},
	{
		Clause{"C12", "snapshot", "Pages that are read at the At of a page with More show the records and revisions of that revision, " +
			"whatever is committed in between."},
		[]check{
			{name: "snapshot-pages", need: snapshots, run: snapshotPages},
			{name: "snapshot-two", need: snapshots, run: snapshotTwo},
			{name: "snapshot-any-key", need: snapshots, run: on(anyKeys, snapshotEachStage)},
			{name: "snapshot-any-value", need: snapshots, run: on(anyValues, snapshotEachStage)},
			{name: "snapshot-many", need: snapshots, run: on(onePage, snapshotEachStage)},
		},
	},
	{
		Clause{"C13", "compacted", "A Scan at, or a Watch from, a revision that is no longer kept or does not exist yet returns " +
			"ErrCompacted and nothing else. A Watch never skips a change. If a restore or a failover of the engine loses a " +
			"change that a running Watch has yielded, the Watch ends with ErrCompacted, even if other changes have the " +
			"same revisions by then."},
		[]check{
			{name: "compacted-scan-ahead", run: compactedScanAhead},
			{name: "compacted-watch-ahead", need: watch, run: compactedWatchAhead},
			{name: "compacted-watch", need: compaction | watch, run: compactedWatch},
			{name: "compacted-watch-running", need: compaction | watch, run: compactedWatchRunning},
			{name: "compacted-scan", need: compaction, run: compactedScan},
			{name: "compacted-any-key", need: compaction, run: on(anyKeys, compactEachStage)},
			{name: "compacted-any-value", need: compaction, run: on(anyValues, compactEachStage)},
			{name: "compacted-many", need: compaction, run: on(onePage, compactEachStage)},
			{name: "other-history-behind", need: forking | watch, run: otherHistory(1, lostWrite)},
			{name: "other-history-level", need: forking | watch, run: otherHistory(lostCommits, lostWrite)},
			{name: "other-history-ahead", need: forking | watch, run: otherHistory(2*lostCommits, lostWrite)},
			{name: "deletes-in-other-history", need: forking | watch, run: otherHistory(lostCommits, del)},
		},
	},
	{
		Clause{"C14", "watch", "Watch yields each change under its prefix after revision from exactly once, with the value of its " +
			"revision. Changes are ordered by revision, and within a revision like the operations. An operation " +
			"that changed nothing yields nothing."},
		[]check{
			{name: "watch-all", need: watch, run: watchAll},
			{name: "watch-resume", need: watch, run: watchResume},
			{name: "watch-prefix", need: watch, run: watchPrefix},
			{name: "watch-many", need: watch, run: watchMany},
			{name: "watch-again", need: watch, run: watchAgain},
			{name: "watch-any-prefix", need: watch, run: watchEachPrefix},
			{name: "watch-any-key", need: watch, run: on(anyKeys, watchEachStage)},
			{name: "watch-any-value", need: watch, run: on(anyValues, watchEachStage)},
			{name: "watch-many-changes", need: watch, run: on(severalPages, watchBacklogOf)},
			{name: "watch-many-revisions", need: watch, run: watchRevisions},
			{name: "watch-large", need: watch, run: on(manyBytes, watchBacklogOf)},
		},
	},
	{
		Clause{"C15", "watch end", "A Watch also yields changes that are committed while it runs. It ends, without an error, when its " +
			"context is done or its consumer stops. A slow consumer delays neither writers nor other watches."},
		[]check{
			{name: "watch-live", need: watch, run: watchLive},
			{name: "watch-cancel", need: watch, run: watchCancel},
			{name: "watch-cancel-idle", need: watch, run: watchCancelIdle},
			{name: "watch-slow", need: watch, run: watchSlow},
			{name: "watch-slow-crowd", need: watch, run: watchCrowd},
			{name: "watch-quiet", need: watch, run: watchQuiet},
			{name: "watch-deadline", need: watch, run: watchDeadline},
		},
	},
	{
		Clause{"C16", "context", "A call whose context is done before it has an effect returns the context's error, and nothing is " +
			"applied."},
		[]check{
			{name: "context-done", run: contextDone},
			{name: "context-ending", run: contextEnding},
		},
	},
	{
		Clause{"C17", "isolation", "A caller may modify a value after Commit without changing the record. A value that a call returned " +
			"never changes, whatever is committed later."},
		[]check{
			{name: "isolation-from-writer", run: isolationWriter},
			{name: "isolation-of-readers", run: isolationReader},
			{name: "isolation-any-value", run: on(anyValues, isolationOf)},
		},
	},
	{
		Clause{"C18", "close", "After Close, every other call and every running Watch returns ErrClosed, and closing again returns " +
			"nil."},
		[]check{
			{name: "close-calls", run: closeCalls},
			{name: "close-watch", need: watch, run: closeWatch},
			{name: "close-busy", run: closeBusy},
		},
	},
	{
		Clause{"C19", "concurrent", "Calls from any number of goroutines have the same results as if they took effect one after the " +
			"other, each between its begin and its end. This includes the calls and watches of all handles, if several " +
			"processes can open one store. A Commit whose connection is cut is applied at most once, and returns its " +
			"true result or ErrUnknownOutcome. A connection that has become silent is given up, and calls and watches " +
			"continue on another."},
		[]check{
			{name: "concurrent-counter", run: longCounter},
			{name: "concurrent-create", run: concurrentCreate},
			{name: "concurrent-atomic", run: concurrentAtomic},
			{name: "concurrent-get-all", run: concurrentGetAll},
			{name: "concurrent-get-all-many", run: concurrentGetAllMany},
			{name: "concurrent-history", run: concurrentHistory},
			{name: "concurrent-skew", run: concurrentSkew},
			{name: "concurrent-delete", run: concurrentDelete},
			{name: "concurrent-crowd", run: concurrentCrowd},
			{name: "concurrent-order", need: watch, run: concurrentOrder},
			{name: "concurrent-watch-begin", need: watch, run: concurrentWatchBegin},
			{name: "model", run: modelRun},
			{name: "handles-newest", handles: true, run: onThreeHandles(getNewest)},
			{name: "handles-conditions", handles: true, run: onThreeHandles(conditionRevision)},
			{name: "handles-no-change", handles: true, run: handlesNoChange},
			{name: "handles-snapshot", handles: true, need: snapshots, run: onThreeHandles(snapshotTwo)},
			{name: "handles-counter", handles: true, run: onThreeHandles(concurrentCounter)},
			{name: "handles-create", handles: true, run: onThreeHandles(concurrentCreate)},
			{name: "handles-atomic", handles: true, run: onThreeHandles(concurrentAtomic)},
			{name: "handles-history", handles: true, run: onThreeHandles(concurrentHistory)},
			{name: "handles-skew", handles: true, run: onThreeHandles(concurrentSkew)},
			{name: "handles-delete", handles: true, run: onThreeHandles(concurrentDelete)},
			{name: "handles-any-key", handles: true, run: onThreeHandles(on(anyKeys, getAllOf))},
			{name: "handles-order", handles: true, need: watch, run: onThreeHandles(concurrentOrder)},
			{name: "handles-watch", handles: true, need: watch, run: handlesWatch},
			{name: "handles-close", handles: true, run: handlesClose},
			{name: "handles-lease", handles: true, run: handlesLease},
			{name: "cut-commit", handles: true, need: watch, run: cutCommit},
			{name: "cut-read", handles: true, run: cutRead},
			{name: "cut-watch", handles: true, need: watch, run: cutWatch},
			{name: "cut-watch-before-change", handles: true, need: watch, run: cutWatchBeforeChange},
			{name: "silent-connections", need: silence, run: silentConnections},
		},
	},
	{
		Clause{"C20", "durable", "A durable backend that is opened again has everything that it acknowledged, and its revisions " +
			"continue from there."},
		[]check{
			{name: "durable-reopen", need: reopening, run: durableReopen},
			{name: "durable-any-data", need: reopening, run: durableSamples},
		},
	},
	{
		Clause{"C21", "leases", "If the backend is a Leaser, a lease is alive for at least its ttl after the begin of its Grant or " +
			"of its last successful Renew, and expires soon after. Then Alive returns false and Renew returns ErrExpired, " +
			"for good. Leases create no revisions. A backend for one process may end its leases at a restart."},
		[]check{
			{name: "leases-alive", run: leasesAlive},
			{name: "leases-expire", run: leasesExpire},
			{name: "leases-expire-reopen", need: reopening, run: leasesExpireReopen},
		},
	},
}
