package host

import (
	"context"
	"log/slog"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/linktask"
	"github.com/clusterlink-go/clusterlink/validate"
)

// tasksOfLink returns the tasks for the process that has the work of a link itself.
func (f *follower) tasksOfLink(l *store.Link) (tasks []*task) {
	if l.Displayed() != link.LinkActive {
		return nil
	}
	if f.opts.Tasks == nil {
		f.warnOfTasks(l)
		return nil
	}

	rules := linktask.New(l, l.Prefix)
	for _, name := range link.TaskNames() {
		r := &rounds{host: f.host, link: l, rules: rules, name: name}
		switch {
		case !isOn(l, name):
		case !f.opts.Tasks.does(name):
			tasks = append(tasks, &task{action: notDone{f.host, l, name}})
		case name == link.TaskAutoCreateMirror:
			r.work = (&autoCreate{rounds: r}).createMirrors
			tasks = append(tasks, r.task())
		case name == link.TaskACLSync:
			r.work = r.syncACLs
			tasks = append(tasks, r.task())
		}
	}
	return tasks
}

// warnOfTasks logs once that a link has switched a task on. The sync of configs is on without being asked for.
func (f *follower) warnOfTasks(l *store.Link) {
	on := slices.DeleteFunc(link.TaskNames(), func(name link.TaskName) bool {
		return name == link.TaskTopicConfigsSync || !isOn(l, name)
	})
	if len(on) > 0 && !f.warnedOfTasks {
		f.warnedOfTasks = true
		f.opts.Logger.Warn("a link has switched tasks on that Run does not do; set Options.Tasks", slog.String("link", l.Name), slog.Any("tasks", on))
	}
}

// notDone is the action for a task that Run does not do: it shows whether the server does.
type notDone struct {
	*host
	link *store.Link
	name link.TaskName
}

const notDoneMessage = "This server does not do this task."

func (n notDone) describe() description { return description{what: string(n.name), link: n.link.Name} }

func (n notDone) do(ctx context.Context, _ *attempt) (pause, error) {
	if slices.Contains(n.opts.Tasks.Own, n.name) { // perhaps only since this start
		return finished, n.changeTask(ctx, n.link, n.name, func(stored fsm.TaskStatus) (link.TaskErrorCode, string) {
			if stored.Message == notDoneMessage {
				return "", ""
			}
			return stored.Error, stored.Message
		})
	}

	// It is repeated, because the probe sets the task ACTIVE when the other half appears.
	return pause(maxBackoff), n.changeTask(ctx, n.link, n.name, func(fsm.TaskStatus) (link.TaskErrorCode, string) {
		return link.TaskMisconfigurationError, notDoneMessage
	})
}

// syncACLs makes the selected ACLs equal to those of the other cluster.
func (r *rounds) syncACLs(ctx context.Context) error {
	admin := r.opts.Tasks.ACLs
	read := func(remote *store.Link) ([]validate.ACL, error) {
		return limited(ctx, r.host, func(ctx context.Context) ([]validate.ACL, error) { return admin.ACLs(ctx, remote) })
	}
	local, err := read(nil) // first, so that an ACL which is added to both meanwhile is not removed
	if err != nil {
		return err
	}
	source, err := read(r.link)
	if err != nil {
		return err
	}

	create, remove := r.rules.ACLs(source, local)
	if len(create) == 0 && len(remove) == 0 {
		return nil
	}
	if err := r.confirmCluster(ctx); err != nil {
		return err
	}

	for some := range slices.Chunk(create, maxTopics) {
		if err := r.alterACLs(ctx, some, nil); err != nil {
			return err
		}
	}
	for some := range slices.Chunk(remove, maxTopics) {
		if err := r.alterACLs(ctx, nil, some); err != nil {
			return err
		}
	}
	return nil
}

func (r *rounds) alterACLs(ctx context.Context, create, remove []validate.ACL) error {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()

	if _, _, err := r.readTask(ctx, r.link, r.name); err != nil {
		return err
	}
	return watchCall(ctx, func() error { return r.opts.Tasks.ACLs.AlterACLs(ctx, create, remove) })
}
