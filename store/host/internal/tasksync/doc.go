// Package tasksync does the four tasks of links for package store/host: it creates mirror topics, and copies configs,
// consumer offsets and ACLs. Package linktask decides what to copy. This package decides when, calls the [Server], and
// stores the states of the tasks.
//
// The host tells an [Engine] which links and topics this process has. The engine then does a round of each task once in
// its period. The process that has a link creates its mirror topics and copies its ACLs. Configs and offsets are copied
// by the process that has the topic, because those writes must end before producers may write. The syncs of one topic can
// overlap, and a [ticket] orders them.
//
// The duties of a topic meet the engine at a [Duty]:
//
//	before Fetch and Drain        NoteCall, PrepareConfigs
//	in Job.CheckSource            NoteCheck, SyncConfigs, CheckConfigs
//	after Fetch and Drain         NoteResult
//	before each method but Fetch  AwaitWrites
//	after the last Drain          SyncLast
//	after Stop                    CommitLastRead
//	after Truncate                NoteTruncation
package tasksync
