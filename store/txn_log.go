package store

import (
	"context"
	"log/slog"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file selects the changes that an operator looks for after an outage, which are logged at the level Info. The steps
// within a verb are not among them, because a verb may have thousands of topics.

// logLine is logged when its change has been committed.
type logLine struct {
	message string
	attrs   []slog.Attr
}

func (c *Cluster) logsInfo(ctx context.Context) bool {
	return c.opts.Logger.Enabled(ctx, slog.LevelInfo)
}

// logLines logs the lines of a committed change, with the names of its cluster, link, topic and actor.
func (c *Cluster) logLines(ctx context.Context, a *announcement) {
	for _, line := range a.lines {
		attrs := []slog.Attr{slog.String("cluster", c.id), slog.String("link", escapeInvisible(a.link))}
		if a.topic != "" {
			attrs = append(attrs, slog.String("topic", a.topic))
		}
		attrs = append(attrs, line.attrs...)
		if actor := actorOf(ctx); actor != "" {
			attrs = append(attrs, slog.String("actor", escapeInvisible(actor)))
		}
		c.opts.Logger.LogAttrs(ctx, slog.LevelInfo, line.message, attrs...)
	}
}

var verbsUnderway = map[fsm.Underway]link.Verb{
	fsm.Promoting: link.Promote, fsm.FailingOver: link.Failover, fsm.Restoring: link.TruncateAndRestore,
	fsm.ReversingToStart: link.ReverseAndStart, fsm.ReversingToPause: link.ReverseAndPause,
}

// linesOfMirror returns the lines for an event of a mirror topic. One event can end a verb and begin another.
func linesOfMirror(event fsm.Event, before, after *fsm.MirrorState) (lines []logLine) {
	add := func(message string, verb link.Verb, details ...slog.Attr) {
		var attrs []slog.Attr
		if verb != "" {
			attrs = append(attrs, slog.String("verb", string(verb)))
		}
		attrs = append(attrs, slog.String("status", string(after.Status)))
		lines = append(lines, logLine{message, append(attrs, details...)})
	}

	var ended, begun link.Verb
	if before.Verb != after.Verb {
		ended = verbsUnderway[before.Verb]
		begun = verbsUnderway[after.Verb]
	}

	switch {
	case after.Status == link.MirrorFailed && before.Status != link.MirrorFailed:
		cause := string(after.Error)
		if after.Interrupted() {
			cause += ": the restore was interrupted; request it again"
		}
		add("a mirror topic has become FAILED", ended, slog.String("error", cause))
	case ended == "":
	case event == fsm.EventDrained && after.Status == link.MirrorStopped:
		add("a verb has ended, and the topic is writable", ended, slog.Any("offsets", after.StopOffsets))
	case event == fsm.EventTruncated:
		add("a verb has ended, and the topic is a mirror topic", ended, slog.Any("offsets", before.StopOffsets))
	case event == fsm.EventPeerStopped && after.Status != fsm.Regular:
		add("a verb has ended, and the topic is a mirror topic", ended)
	default:
		add("a verb is given up", ended, slog.String("event", string(event)))
	}

	switch {
	case begun != "" && event == fsm.EventPeerReverse:
		add("a verb of the other cluster is accepted, and the topic becomes read-only", begun)
	case begun != "":
		add("a verb is accepted", begun)
	case event == fsm.EventPause:
		add("a verb is accepted, and has ended", link.Pause)
	case event == fsm.EventResume:
		add("a verb is accepted, and has ended", link.Resume)
	}
	return lines
}

// linesOfLink returns the lines for a change of a link. before is nil for a new link, and after for a deleted one.
func (c *Cluster) linesOfLink(ctx context.Context, before, after *linkRecord) (lines []logLine) {
	if after == nil { // that also ends the verbs of its topics
		return []logLine{{message: "a link is deleted"}}
	}

	var tasksBefore Tasks
	if before != nil {
		tasksBefore = before.Tasks
	}
	if before != nil && before.Displayed() != after.Displayed() {
		attrs := []slog.Attr{slog.String("from", string(before.Displayed())), slog.String("to", string(after.Displayed()))}
		if after.State.Error != "" {
			attrs = append(attrs, slog.String("error", string(after.State.Error)))
		}
		lines = append(lines, logLine{"a link has changed its state", attrs})
	}

	for i, name := range link.TaskNames() {
		was, is := tasksBefore[i], after.Tasks[i]
		task := slog.String("task", string(name))
		switch {
		case is.State == link.TaskInError && (was.State != link.TaskInError || was.Error != is.Error):
			cause := slog.String("error", c.causeOfTask(ctx, after, is))
			lines = append(lines, logLine{"a task is IN_ERROR", []slog.Attr{task, cause}})
		case is.State != link.TaskInError && was.State == link.TaskInError:
			state, cause := slog.String("state", string(is.State)), slog.String("ended_error", string(was.Error))
			lines = append(lines, logLine{"a task is no longer IN_ERROR", []slog.Attr{task, state, cause}})
		}
	}
	return lines
}

// causeOfTask returns the code and the message of a task's error, without the secrets of its link. It does not wait for
// the keyring, and returns only the code if it can't open those secrets.
func (c *Cluster) causeOfTask(ctx context.Context, l *linkRecord, t fsm.TaskStatus) string {
	known, err := c.knownSecrets(ctx, l)
	if err != nil || t.Message == "" {
		return string(t.Error)
	}
	return string(t.Error) + ": " + known.HideInText(t.Message)
}
