package planted

// fault is a mistake in the library. Its edits are made together.
type fault struct {
	name  string
	edits []edit
}

// edit adds code to the start of a function, or of a method such as "duty.stop". dir is below the directory store.
type edit struct{ dir, function, code string }

const (
	inStore     = "."
	inHost      = "host"
	inScheduler = "host/internal/scheduler"
	inTasks     = "host/internal/tasksync"
)

// skipsCopy reports a Drain or a Synchronize as done, if a condition holds.
func skipsCopy(condition string) edit {
	return edit{inHost, "duty.drain", "if " + condition + " { local, err := d.host.server.Topic(ctx, d.Topic); return local.EndOffsets, err }"}
}

var faults = []fault{
	// One writer.
	{"a fence is reported, but not made", []edit{{inHost, "duty.callPlane", `
		if d.Kind == fsm.Fence { return fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: d.Sequence}, nil }`}}},
	{"a paused topic is writable", []edit{{inHost, "checkWritable", `
		if m, err := cluster.FindMirror(ctx, topic); err == nil && m.State.Status == link.MirrorPaused { return false, nil }`}}},
	{"a Gate admits an outdated duty", []edit{{inHost, "Gate.AdmitDuty", `
		if duty.Kind == fsm.Fetch && g.admitted.IsZero() { *g = Gate{}; return nil }`}}},
	{"a Gate misses that producers have created the topic", []edit{{inHost, "Gate.checkNotCreatedByProducers", "return nil"}}},
	{"two hosts overlap", []edit{{inScheduler, "Scheduler.AwaitStopped", "return"}}},

	// Records and offsets. The last report of a reversal asks the source again whether it is fenced, and where it ends. The
	// first edit of the first two faults then loses no record, so their second edit removes this check.
	{"a fence is confirmed early", []edit{{inStore, "isFencing", "return false"}, {inStore, "PeerTopic.allowsEndOfReversal", "return true"}}},
	{"a reversal does not copy its last records", []edit{
		skipsCopy("d.mirror.State.Verb != fsm.Promoting"), {inStore, "PeerTopic.mayHaveMoreThan", "return false"},
	}},
	{"a promotion does not copy its last records", []edit{skipsCopy("d.mirror.State.Verb == fsm.Promoting")}},
	{"a promotion has no last sync", []edit{{inTasks, "Duty.SyncLast", "if d.origin.Mirror().State.Verb == fsm.Promoting { return nil }"}}},
	{"a reversal has no last sync", []edit{{inTasks, "Duty.SyncLast", "if d.origin.Mirror().State.Verb != fsm.Promoting { return nil }"}}},
	{"a failover commits an old offset", []edit{{inTasks, "failovers.writeAll", `
		for _, list := range [][]offsetChange{changes, renewals} { for i := range list { list[i].Offset = min(list[i].Offset, 1) } }`}}},
	{"a restore does not cut", []edit{{inHost, "duty.truncate", "return job.Mirror.TopicID, nil"}}},

	// Reasons.
	{"an outage is shown as a rejected login", []edit{{inHost, "duty.reasonOf", `
		if failures >= scheduler.FailuresBeforeReason && errors.Is(err, store.ErrPeerUnreachable) { return link.TaskAuthenticationError }`}}},
	{"a stranger is blamed on the source", []edit{{inHost, "duty.confirmBlame", "return blame"}}},
	{"topics that have their source hold the ACLs back", []edit{{inTasks, "aclRound.doMostHaveSources", "return false, nil"}}},
	{"a reason outlasts its cause", []edit{{inHost, "duty.showObstacle", "return nil"}}},

	// The end.
	{"a failover needs the other cluster", []edit{{inHost, "duty.stop", `
		if err := d.host.askSourceCluster(ctx, job.attempt, d.link, func(context.Context, store.Peer) error { return nil }); err != nil {
			return nil, err
		}`}}},
	{"deadlines never pass", []edit{{inStore, "tickRun.wait", "return time.Second"}}},
	// The store says if an answer leaves a duty to be done, which makes the first edit harmless. The second one removes that.
	{"a request is not repeated", []edit{
		{inHost, "duty.deliver", `
		return scheduler.Finished, a.Call(ctx, d.host.opts.storeTimeout(), func(ctx context.Context) error { return d.callDeliver(ctx, job) })`},
		{inStore, "Duty.remains", "return nil"},
	}},
	{"work that has failed is given up", []edit{{inHost, "duty.finish", "if a.FailingFor() > 0 { return scheduler.Finished, nil }"}}},

	// Statuses and speed.
	{"a failover first waits for the other cluster", []edit{{inHost, "duty.stop", `
		for range 2 {
			_ = d.host.askSourceCluster(ctx, job.attempt, d.link, func(context.Context, store.Peer) error { return nil })
		}`}}},
	{"overdue work is hidden", []edit{{inHost, "observations.alarmsAmong", `
		failures = slices.DeleteFunc(failures, func(f scheduler.Failure) bool { return f.Attempts == 0 })`}}},
	{"a call that hangs is hidden", []edit{{inHost, "observations.alarmsAmong", `
		failures = slices.DeleteFunc(failures, func(f scheduler.Failure) bool { return f.Attempts > 0 && scheduler.IsOfHost(f.Err) })`}}},
	{"a Fetch that fails is hidden", []edit{{inHost, "observations.alarmsAmong", `
		failures = slices.DeleteFunc(failures, func(f scheduler.Failure) bool { return f.What == "fetch" })`}}},
	{"a link that is down is hidden", []edit{{inHost, "errorOfLink", "return nil"}}},
	{"Options.Changed misses the end of a verb", []edit{{inStore, "Cluster.announce", `if a.event == "drained" { return }`}}},
	{"FAILED topics are hidden", []edit{{inHost, "failedTopics.count", "return 0"}}},
}

// aimedFault is a fault that one rule must find. says is a part of that rule's verdict.
type aimedFault struct {
	fault
	says string
}

// olderValues are for the rule that no task writes an older value over a newer one. The next round repairs their harm, so the
// checks at the end can't find them. In each, a round writes what it has read before a newer sync.
var olderValues = []aimedFault{
	{fault{"old configs get a new ticket", []edit{{inTasks, "topicSync.syncConfigs", `
		if items := resetItems(nil, duties); len(items) > 0 {
			if old, err := s.readConfigs(ctx, a, s.link, items); err == nil {
				time.Sleep(3 * time.Second)
				defer func() { s.beginSourceRead(items, forConfigs); s.writeConfigs(ctx, a, items, old) }()
			}
		}`}}}, "older value over a newer one: max.message.bytes"},
	{fault{"old offsets get a new ticket", []edit{{inTasks, "topicSync.syncAll", `
		if items := resetItems(nil, s.duties()); len(items) > 0 && r.name == link.TaskConsumerOffsetSync {
			if old, err := s.readSourceOffsets(ctx, a, items, false); err == nil {
				old.read, old.readAt = s.now(), time.Now()
				time.Sleep(3 * time.Second)
				defer func() { s.beginSourceRead(items, forOffsets); s.commitOffsets(ctx, a, items, old) }()
			}
		}`}}}, "older value over a newer one: the offset"},
}

// races are the faults that the quick size of package sweep must find.
var races = []aimedFault{
	{fault{"a ticket is never void", []edit{{inTasks, "remembered.isVoid", "return false"}}}, "OLDER"},
	{fault{"the counter deletions is ignored", []edit{{inHost, "Copier.Delete", `
		uncounted := c.topics.use(topic)
		defer c.topics.release(uncounted)
		uncounted.deletions.Add(-1)
		defer uncounted.deletions.Add(1)`}}}, "DELETED"},
	{fault{"failureOf shows the reason of an item that is not current", []edit{{inTasks, "Engine.isReasonOutdated", "return false"}}}, "BLAME"},
}

// ofProgress returns the faults that TestProgress must find.
func ofProgress() (all []aimedFault) {
	for _, f := range faults {
		all = append(all, aimedFault{fault: f}) // any rule may find it
	}
	return append(all, olderValues...)
}
