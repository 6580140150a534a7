package store_test

import (
	"context"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// The peer's half is deleted while a reverse asks for it: tasks that work say so,
// those that are off stay off, and all are well when the half is there again (K5).
func TestTasksTellOfAMissingRemoteHalf(t *testing.T) {
	ctx := t.Context()
	w := newWorld(t, nil)
	w.link(w.a, "L", bidirectional("b"))
	w.link(w.b, "L", bidirectional("a"))
	w.mirror(w.a, "L", "T")
	w.settle()
	w.must(w.b.DeleteLink(ctx, "L", nil))
	before, err := w.a.GetLink(ctx, "L")
	w.must(err)
	ask := store.Duty{Duty: fsm.Duty{Kind: fsm.AskPeerToReverse}, Link: "L", Topic: "T"}
	w.link(w.b, "L", bidirectional("a")) // for the verb, which looks at the half
	m, err := w.a.AlterMirror(ctx, "L", "T", link.ReverseAndStart, nil)
	w.must(err)
	ask.Sequence = m.State.Attempt
	w.must(w.b.DeleteLink(ctx, "L", nil))

	w.must(seam.Of(w.a).Deliver(ctx, ask, nil))
	l, err := w.a.GetLink(ctx, "L")
	w.must(err)
	for i, task := range l.TaskList() {
		was := before.TaskList()[i]
		if was.State != link.TaskActive {
			if task.State != was.State {
				t.Errorf("%s is %s, want %s as before", task.TaskName, task.State, was.State)
			}
			continue
		}
		if task.State != link.TaskInError || len(task.Errors) != 1 || task.Errors[0].ErrorCode != link.TaskRemoteLinkNotFound {
			t.Errorf("%s is %s %v, want IN_ERROR because of %s", task.TaskName, task.State, task.Errors, link.TaskRemoteLinkNotFound)
		}
	}
	if m, err := w.a.GetMirror(ctx, "L", "T"); err != nil || m.State.Transition != link.TaskRemoteLinkNotFound {
		t.Errorf("T waits because of %q, %v; want %s", m.State.Transition, err, link.TaskRemoteLinkNotFound)
	}
	rev := l.Revision
	w.must(seam.Of(w.a).Deliver(ctx, ask, nil))
	if l, err = w.a.GetLink(ctx, "L"); err != nil || l.Revision != rev {
		t.Errorf("asking again wrote the link anew: revision %d, %v; want %d", l.Revision, err, rev)
	}

	w.link(w.b, "L", bidirectional("a"))
	w.must(seam.Of(w.a).Deliver(ctx, ask, nil))
	l, err = w.a.GetLink(ctx, "L")
	w.must(err)
	if l.Tasks != before.Tasks {
		t.Errorf("tasks are %+v with the half there again, want %+v", l.Tasks, before.Tasks)
	}
}

// A look at the other cluster finds that the other half is missing or has another
// name, and that it is there again. The link itself stays ACTIVE: data flows.
func TestProbeTellsOfTheRemoteHalf(t *testing.T) {
	ctx := t.Context()
	w := newWorld(t, nil)
	filters := `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	w.link(w.a, "L", bidirectional("b", "consumer.offset.sync.enable", "true", "consumer.offset.group.filters", filters))
	fresh, err := w.a.GetLink(ctx, "L")
	w.must(err)
	in := func(c *store.Cluster, name string, want link.TaskErrorCode) {
		t.Helper()
		_, err := w.sim.Step(ctx)
		w.must(err)
		l, err := c.GetLink(ctx, name)
		w.must(err)
		working := 0
		for i, task := range l.TaskList() {
			if fresh.TaskList()[i].State != link.TaskActive {
				continue
			}
			working++
			var got link.TaskErrorCode
			if len(task.Errors) > 0 {
				got = task.Errors[0].ErrorCode
			}
			if got != want || (want == "") != (task.State == link.TaskActive) {
				t.Errorf("%s of %s is %s because of %q, want %q", task.TaskName, name, task.State, got, want)
			}
		}
		if working != 2 || l.Displayed() != link.LinkActive {
			t.Errorf("%s is %s with %d tasks that work", name, l.Displayed(), working)
		}
	}
	w.link(w.b, "L", bidirectional("a"))
	in(w.a, "L", "")
	w.must(w.b.DeleteLink(ctx, "L", nil))
	in(w.a, "L", link.TaskRemoteLinkNotFound)
	w.link(w.b, "M", bidirectional("a", "consumer.offset.sync.enable", "true", "consumer.offset.group.filters", filters))
	in(w.a, "L", link.TaskRemoteLinkNotFound)
	in(w.b, "M", link.TaskRemoteLinkNotFound)
	w.must(w.b.DeleteLink(ctx, "M", nil))
	w.link(w.b, "L", bidirectional("a"))
	in(w.a, "L", "")
}

// A task that is in error for another reason keeps it when the other half is missing.
func TestProbeKeepsOtherErrors(t *testing.T) {
	ctx := t.Context()
	w := newWorld(t, nil)
	w.link(w.a, "L", bidirectional("b"))
	_, err := w.a.ReportTask(ctx, "L", store.TaskReport{Task: link.TaskTopicConfigsSync, Event: fsm.EventTaskError, Error: link.TaskInternalError}, nil)
	w.must(err)
	for _, there := range []bool{false, true} {
		if there {
			w.link(w.b, "L", bidirectional("a"))
		}
		_, err = seam.Of(w.a).Probe(ctx, "L")
		w.must(err)
		l, err := w.a.GetLink(ctx, "L")
		w.must(err)
		if task := l.TaskList()[3]; task.State != link.TaskInError || task.Errors[0].ErrorCode != link.TaskInternalError {
			t.Errorf("with the other half %v, the task is %s, %v", there, task.State, task.Errors)
		}
	}
}

// What a look finds is reported to the link, and is not an error of the look. The tasks
// stay as they are: a one-way link has no other half to miss, and whether that of a
// bidirectional one is there can't be told of a cluster that does not answer.
func TestProbe(t *testing.T) {
	ctx := t.Context()
	for _, request := range []*link.CreateRequest{fromB(), bidirectional("b")} {
		w := newWorld(t, nil)
		made := w.link(w.a, "L", request)
		if made.Mode == link.ModeBidirectional {
			w.link(w.b, "L", bidirectional("a"))
		}
		look := func(event fsm.Event, state link.LinkState, why link.LinkError) {
			t.Helper()
			got, err := seam.Of(w.a).Probe(ctx, "L")
			if err != nil || got.Event != event || got.Link.Displayed() != state || got.Link.State.Error != why || got.Link.Tasks != made.Tasks {
				t.Errorf("%s %s: %s %q %v, %v; want %s: %s %q", made.Mode, got.Event, got.Link.Displayed(), got.Link.State.Error, got.Link.Tasks, err, event, state, why)
			}
		}
		look(fsm.EventProbeOK, link.LinkActive, "")
		w.sim.SetRefused("a", "b", true)
		look(fsm.EventRemoteError, link.LinkUnavailable, link.LinkAuthenticationError)
		w.sim.SetRefused("a", "b", false)
		look(fsm.EventProbeOK, link.LinkActive, "")
		w.sim.Cut("a", "b")
		for range 4 {
			look(fsm.EventProbeFailed, link.LinkActive, link.LinkBootstrapConnectionFailed)
		}
		look(fsm.EventProbeFailed, link.LinkUnavailable, link.LinkBootstrapConnectionFailed)
		_, err := seam.Of(w.a).Probe(ctx, "none")
		matches(t, err, store.ErrLinkNotFound)
		done, cancel := context.WithCancel(ctx)
		cancel()
		_, err = seam.Of(w.a).Probe(done, "L")
		matches(t, err, context.Canceled)
	}
}
