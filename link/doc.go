// Package link is the vocabulary of Kafka cluster links: names, ids and config keys of
// links, and the requests and answers of the API.
//
//   - Names: [ID] is the id of a link; [CheckName], [CheckTopic] and [CheckClusterID]
//     say why a string is not a name.
//   - States and roles are string types, spelled as in the API: [Mode],
//     [ConnectionMode], [LinkState], [LinkError], [MirrorStatus], [MirrorError],
//     [TaskName], [TaskState], [TaskErrorCode], [StateCategory], [ConfigSource] and
//     [Verb]. Unknown values survive reading and writing; the method Known reports
//     whether this package knows a value.
//   - Config keys: [Keys], [LookupKey] and [SuggestKey] use one table.
//   - Requests: [DecodeCreateRequest] and similar functions read a body. Each syntax or type error
//     in it is a [Finding] with a [Pointer] and an offset. [CreateRequest.AppendJSON] writes a body.
//   - A [Secret] is never printed.
//   - Each row of a table has a [Source], the evidence for it, and a [Confidence]. fsm/SOURCES.md lists the
//     documents that a source cites.
//
// The package has no rules (see package validate) and no state machines (see package
// fsm), and does no input or output: the same arguments give the same result. Unless a
// type says otherwise, everything here is safe for concurrent use.
package link
