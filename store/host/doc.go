// Package host runs the cluster links of a server. A [Copier] copies records into the server's [Log], and decides who may
// write to that log. A [Host] calls it when a duty is due, talks to the other cluster, creates mirror topics, copies
// offsets, configs and ACLs by the server's [Tasks], and repeats what fails.
//
//	server.Copier = host.NewCopier(log, connect)
//	h, err := host.New("west", "broker-1", backend, server, &store.Options{Edition: edition})
//	…
//	server.Bind(h.Cluster()) // the cluster also answers the API
//	err = h.Run(ctx, nil)    // meanwhile, h.Monitor() has the health
//
// Read [Copier], [Log] and [Server] first. If the other cluster is in another process, the server's transport carries the
// calls of a [Source], and the bytes of [NewPeer] and [ServePeer]. Package store/host/hosttest checks a log and its tasks,
// package store/servertest the API of a whole server.
//
// A cluster in which several processes store topics implements [DataPlane] itself, with a [Gate] for producers and
// [Job.CheckSource] for copying. A server with its own scheduler uses [store.Cluster.Work] and [store.Cluster.Done].
//
// In the repository, internal/docs/SERVER.md builds a server step by step, internal/docs/KAFKA.md adds Apache Kafka as a source, and
// internal/docs/PLANE.md is for the authors of a data plane.
//
// # The first copy
//
// The copying begins when the source's configs can be read and, unless mirror.start.offset.spec is earliest, every
// partition has a leader. Until then the topic shows the reason. The spec latest means the last stable offsets of that
// moment. A timestamp is in UTC by default, and causes MISCONFIGURATION_ERROR without [Options].OffsetsAt. A restart
// does not move the chosen offsets, and partitions that are added later are copied from the start.
//
// The host copies a default of the source's brokers if topic.config.sync.include names the config, and the local
// default would delete, reject or change more records. A lower default of max.compaction.lag.ms stays, because the
// cleaner then only removes sooner what the source may remove too. Whether Confluent's service copies defaults is
// undocumented.
//
// # Missed tombstones
//
// [Job.CheckGap] uses the shortest delete.retention.ms that the host has seen since the last complete copy, or the
// present value if the host has seen no compaction since. Old gaps, such as those of a first copy, are no loss. The
// time of the last complete copy is stored every quarter of delete.retention.ms, at most once a minute, and when Run
// ends. So after a crash, a shorter outage can count as a suspected loss too.
//
// The host logs a warning when a copy meets a gap after a restart, or after more than 10 seconds without a description
// of the source. Without [Options].ChecksGaps, that applies only to a compacted source.
//
// # Rounds of tasks
//
// The process that has a link creates mirror topics and copies ACLs. Each process copies the offsets and configs of its
// own topics, and clears only its own error, or any error after a takeover. A round removes nothing after a failed
// read. No round runs while the other half of a bidirectional link is missing, but a new mirror topic still gets its
// first configs. A failing round fails [Status.Err], unless the error is [Stalled] with a reason, which only the task
// shows. After [store.ErrPeerUnreachable], the task's state waits up to two minutes for the link's state to show the
// outage.
//
// An offset points at other records if the source was cut and has grown again. So a new offset is committed only after
// a later [Job.CheckSource], for which the server must describe the source anew:
//
//   - A round wakes Fetch and waits about 10 seconds; a running Fetch needs two checks. Offsets that miss the round go
//     into a later round. After a minute without a check or a failure of Fetch, the task shows INTERNAL_ERROR.
//   - A last sync calls Drain again, for up to [Options].Concurrency topics beside the other calls.
//   - A failover commits the offsets that were checked last. It skips a group that is active on this cluster, whose
//     offset has changed here, or whose prefix was switched on or off since. If the commit fails for 10 seconds, the
//     failover ends and logs an error.
//
// A round renews the unchanged offsets of 100 groups, or more if needed. A last sync renews offsets too, and always
// checks that the source was not replaced. A last sync waits 5 seconds after a takeover, to outlast the writes of the
// former host. It waits 30 seconds for a group that has just disappeared, and then logs a warning. Soon after a
// restart, it also asks for unlisted groups that have a copy.
//
// A round of ACLs creates DENY entries, creates ALLOW entries, removes ALLOW entries, and then removes DENY entries.
// The task's error names an ACL that fails. That ACL holds back only new ALLOW entries and removals of DENY entries
// that may apply to the same user and resource.
//
// # The pace of reversals and audits
//
// Several links divide the topics that [Options].Concurrency lets a process fence. Their total grows to at most 8 times
// Concurrency while fences are confirmed within a second. Up to twice Concurrency more topics of a link can be in the
// last check of the fence. A topic that shows a reason, or still fails after [Options].Timeout, makes room for the
// next. A cluster whose store is too busy for another fence answers "not yet". A fenced source asks whether the
// reversal has ended after 2 seconds, and then at intervals of up to 15 seconds.
//
// The audit looks for topics about whose roles the clusters disagree. A full audit asks about 32 topics at a time, or
// Concurrency if that is lower. Every 10 seconds, the audit asks again about the topics that disagree or are becoming
// mirror topics. Every minute, the audit reads up to 128 further STOPPED topics, and asks about those that were
// reversed. A disagreement there starts a full audit.
package host
