package store

import (
	"context"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/roster"
)

// Tasks are the four tasks of a link half, in the order of [link.TaskNames]. It is a
// comparable value; the zero Tasks belongs to no half.
type Tasks [4]fsm.TaskStatus

// taskFacts returns the facts about a task. The mode is a field, because an import may have inferred it.
func (r *linkRecord) taskFacts(task link.TaskName) fsm.Facts {
	mode := link.NewConfig("link.mode", string(r.Mode))
	return fsm.DeriveTaskFacts(task, append(slices.Clip(r.Configs), mode))
}

// stepTask applies an event to a task. If its filters are missing, the message is the service's own text, if that is
// known (K4).
func stepTask(name link.TaskName, t fsm.TaskStatus, event fsm.Event, facts fsm.Facts) fsm.TaskStatus {
	enable, filters, _ := linkconfig.TaskKeys(name)
	next, _ := fsm.StepTask(t, event, facts, "", "")
	switch {
	case next == t || next.State != link.TaskInError:
	case filters == "acl.filters":
		next.Message = "ACL migration is enabled but acl.filters is not set. Please set acl.filters to proceed with ACL migration."
	default:
		next.Message = enable + " is true but " + filters + " is not set."
	}
	return next
}

// startTasks returns the tasks of a new half (fsm/SOURCES.md K1, K2, K4).
func startTasks(r *linkRecord) (tasks Tasks) {
	for i, name := range link.TaskNames() {
		tasks[i] = stepTask(name, fsm.TaskStatus{State: link.TaskNotConfigured}, fsm.EventTaskStart, r.taskFacts(name))
	}
	return tasks
}

// alterTasks keeps the state of each task whose own configs have not changed.
func alterTasks(before, after *linkRecord) Tasks {
	tasks := before.Tasks
	for i, name := range link.TaskNames() {
		enable, filters, _ := linkconfig.TaskKeys(name)
		if enable == "" || before.Value(enable) == after.Value(enable) &&
			before.Value(filters) == after.Value(filters) {
			continue
		}
		facts, event := after.taskFacts(name), fsm.EventTaskDisable
		if facts.Has(fsm.Enabled) {
			event = fsm.EventTaskEnable
		}
		tasks[i] = stepTask(name, tasks[i], event, facts)
	}
	return tasks
}

// TaskList returns the tasks that the API shows. The slice belongs to the caller.
func (l *Link) TaskList() []link.LinkTask {
	list := make([]link.LinkTask, len(l.Tasks))
	names := link.TaskNames()
	for i, t := range l.Tasks {
		list[i] = link.LinkTask{TaskName: names[i], State: fsm.DisplayTask(t.State, l.State)}
		if t.Error != "" {
			list[i].Errors = []link.LinkTaskError{{ErrorCode: t.Error, ErrorMessage: t.Message}}
		}
	}
	return list
}

// TaskReport reports that a task can't do its work, or can do it again.
type TaskReport struct {
	_ struct{}

	Task link.TaskName
	// Event is fsm.EventTaskError or fsm.EventTaskRecover.
	Event fsm.Event
	// Error and Message are for fsm.EventTaskError. All readers of the link can see the
	// message. The link's secrets are removed from it, and it is cut off after 1000 bytes.
	Error   link.TaskErrorCode
	Message string
}

// ReportTask reports an error, or its end, in one of a link's tasks. A consumer group in use leaves the task's
// state as it is. The error matches ErrLinkNotFound, ErrInvalidRequest or fsm.ErrRejected.
//
// With a host, list the task in host.Tasks.Own. Otherwise your error can hide the host's own until you report its end,
// the host may remove it, and REMOTE_LINK_NOT_FOUND_ERROR stops the host's work on the task.
func (c *Cluster) ReportTask(ctx context.Context, linkName string, report TaskReport, opts *WriteOptions) (Link, error) {
	at := slices.Index(link.TaskNames(), report.Task)
	if at < 0 || report.Event != fsm.EventTaskError && report.Event != fsm.EventTaskRecover {
		return Link{}, badRequest("There is no event %q of a task %q.", string(report.Event), string(report.Task))
	}
	var facts fsm.Facts
	if report.Error == link.TaskConsumerGroupInUse {
		facts = fsm.GroupActive
	}
	return c.changeLink(ctx, linkName, report.Event, opts, func(r *linkRecord) error {
		known, _ := c.knownSecrets(ctx, r) // the server has got no secret that this process can't open
		next, verdict := fsm.StepTask(r.Tasks[at], report.Event, facts, report.Error, cut(known.HideInText(report.Message)))
		r.Tasks[at], r.failing[at] = next, valueOrZero(opts).failing
		return verdict.Err(fsm.Task(), report.Event)
	})
}

func (s hostSeam) ReportRound(ctx context.Context, l *Link, task link.TaskName, round linktask.Round, prunes bool) error {
	r, err := s.c.readLink(ctx, l.Name)
	if err != nil {
		return err
	}
	if err := checkRevision(l.Revision, r.Revision); err != nil {
		return err
	}

	at := slices.Index(link.TaskNames(), task)
	stored, before := r.Tasks[at], r.failing[at].For(r.Tasks[at])
	isWorse := stored.State != link.TaskInError && before.With(round).InError != 0
	if round.Yields && stored.Error != "" && r.failing[at] == (linktask.Failing{}) && !isWorse {
		return nil
	}

	var idle uint64
	var unread error // must not hide the round's own error
	if others := (before.InError | before.InUse) &^ round.Shares; prunes && others != 0 {
		idle, unread = s.c.idleShares(ctx, &r, others)
	}

	failing := before.With(linktask.Round{Shares: idle}).With(round)
	code, message := failing.Shown(stored, round)
	events := linktask.Events(stored, code, cut(message))
	if events == nil && failing != before { // only the shares change
		events = []fsm.Event{fsm.EventTaskError}
	}
	for _, event := range events {
		report := TaskReport{Task: task, Event: event, Error: code, Message: message}
		if r.Link, err = s.c.ReportTask(ctx, l.Name, report, &WriteOptions{IfRevision: r.Revision, failing: failing}); err != nil {
			return err
		}
	}
	return unread
}

// idleShares returns those of the shares in which no mirror topic of a link is copied. ctx needs a deadline.
func (c *Cluster) idleShares(ctx context.Context, l *linkRecord, shares uint64) (uint64, error) {
	deadline, _ := ctx.Deadline()
	ctx, cancel := context.WithTimeout(ctx, deadline.Sub(realNow())/2) // the rest is for the report
	defer cancel()

	for m, err := range c.mirrors(ctx, l, MirrorQuery{Link: l.Name}) {
		if err != nil || shares == 0 {
			return 0, err
		}
		if slices.ContainsFunc(fsm.MirrorDuties(m.State, l.State), func(d fsm.Duty) bool { return d.Kind == fsm.Fetch }) {
			shares &^= 1 << roster.ShareOf(m.Topic)
		}
	}
	return shares, nil
}

// maxTaskMessage is the longest message of a task, in bytes.
const maxTaskMessage = 1000

func cut(message string) string {
	return strings.ToValidUTF8(message[:min(len(message), maxTaskMessage)], "")
}
