package store_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// inferred imports listings and tells what became of them: the links with their
// configs, the mirror topics, and the notes but those that every list without
// tasks gets.
func inferred(t *testing.T, l *store.Listings) string {
	t.Helper()
	ctx := t.Context()
	c, _ := standalone(t, store.Options{Rand: strings.NewReader(strings.Repeat("x", 64))})
	result, err := c.ImportListings(ctx, l)
	if errors.Is(err, store.ErrInvalidRequest) {
		return "refused"
	} else if err != nil {
		t.Fatal(err)
	}
	var out []string
	links, err := c.ListLinks(ctx, store.PageQuery{})
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range links.Links {
		text := fmt.Sprintf("%s %s %s %s of %s", l.Name, l.Mode, l.ConnectionMode, l.Displayed(), l.RemoteClusterID)
		for _, e := range l.Configs {
			value := e.Value.Reveal()
			if e.Null {
				value = "null"
			}
			text += " " + e.Name + "=" + value
		}
		for _, task := range l.Tasks {
			if task.Error != "" {
				text += fmt.Sprintf(" %s:%s", task.State, task.Error)
			}
		}
		out = append(out, text)
	}
	mirrors, err := c.ListMirrors(ctx, store.MirrorQuery{})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range mirrors.Mirrors {
		out = append(out, fmt.Sprintf("%s of %s %s %s %s", m.Topic, m.SourceTopic, m.State.Status, m.State.Error, m.State.Transition))
	}
	for _, n := range result.Notes {
		if n.Member != "tasks" || n.Value != "" {
			out = append(out, fmt.Sprintf("%s %s %s", n.Kind, n.Member, n.Value))
		}
	}
	for i := range out {
		out[i] = strings.Join(strings.Fields(out[i]), " ")
	}
	return strings.Join(out, "; ")
}

// What a listing leaves open follows from the others, or a note says that it is
// not known.
func TestImportFindsOut(t *testing.T) {
	task := func(name link.TaskName, state link.TaskState, errors ...link.TaskErrorCode) link.LinkTask {
		task := link.LinkTask{TaskName: name, State: state}
		for _, code := range errors {
			task.Errors = append(task.Errors, link.LinkTaskError{ErrorCode: code, ErrorMessage: "why"})
		}
		return task
	}
	const link1 = "L DESTINATION OUTBOUND ACTIVE of b acl.sync.ms=1"
	cases := map[string]struct {
		change func(*store.Listings)
		want   string
	}{
		"nothing": {func(*store.Listings) {}, link1 + "; T of T ACTIVE"},

		"tasks of the list before": {func(l *store.Listings) {
			later := l.Links[0]
			l.Links[0].Tasks = []link.LinkTask{task(link.TaskACLSync, link.TaskInError, link.TaskInternalError)}
			l.Links = append(l.Links, later)
		}, link1 + " IN_ERROR:INTERNAL_ERROR; T of T ACTIVE"},
		"tasks of the later list": {func(l *store.Listings) {
			later := l.Links[0]
			l.Links[0].Tasks = []link.LinkTask{task(link.TaskACLSync, link.TaskInError, link.TaskInternalError)}
			later.Tasks = []link.LinkTask{task(link.TaskACLSync, link.TaskInError, link.TaskAuthorizationError)}
			l.Links = append(l.Links, later)
		}, link1 + " IN_ERROR:AUTHORIZATION_ERROR; T of T ACTIVE"},
		"errors of the list before": {func(l *store.Listings) {
			later := l.Mirrors[0]
			l.Mirrors[0].TransitionErrors = []link.LinkTaskError{{ErrorCode: link.TaskInternalError}}
			l.Mirrors = append(l.Mirrors, later)
		}, link1 + "; T of T ACTIVE INTERNAL_ERROR"},
		"errors of the later list": {func(l *store.Listings) {
			later := l.Mirrors[0]
			l.Mirrors[0].TransitionErrors = []link.LinkTaskError{{ErrorCode: link.TaskInternalError}}
			later.TransitionErrors = []link.LinkTaskError{}
			l.Mirrors = append(l.Mirrors, later)
		}, link1 + "; T of T ACTIVE"},

		"a config without its link": {func(l *store.Listings) { l.Configs[0].LinkName = "" }, link1 + "; T of T ACTIVE"},
		"and two links": {func(l *store.Listings) {
			l.Configs[0].LinkName = ""
			l.Links = append(l.Links, link.LinkData{LinkName: "M", SourceClusterID: "b"})
		}, "refused"},

		"a config that is null": {func(l *store.Listings) {
			l.Configs = append(l.Configs, link.LinkConfigData{Name: "acl.filters", Source: link.SourceDynamicClusterLink, LinkName: "L"})
		}, "L DESTINATION OUTBOUND ACTIVE of b acl.filters=null acl.sync.ms=1; T of T ACTIVE; unknown acl.filters"},

		"an id in its old form": {func(l *store.Listings) {
			l.Links[0].LinkID, l.Links[0].ClusterLinkID = "00010203-0405-0607-0809-0a0b0c0d0e0f", ""
		}, link1 + "; T of T ACTIVE"},
		"both forms": {func(l *store.Listings) {
			l.Links[0].LinkID = "00010203-0405-0607-0809-0A0B0C0D0E0F"
		}, link1 + "; T of T ACTIVE"},
		"two ids": {func(l *store.Listings) {
			l.Links[0].LinkID = "10010203-0405-0607-0809-0a0b0c0d0e0f"
		}, link1 + "; T of T ACTIVE; dropped link_id 10010203-0405-0607-0809-0a0b0c0d0e0f"},
		"half an id": {func(l *store.Listings) {
			l.Links[0].LinkID, l.Links[0].ClusterLinkID = "00010203", ""
		}, link1 + "; T of T ACTIVE; inferred cluster_link_id eHh4eHh4eHh4eHh4eHh4eA; dropped link_id 00010203"},
		"no id": {func(l *store.Listings) {
			l.Links[0].ClusterLinkID = ""
		}, link1 + "; T of T ACTIVE; inferred cluster_link_id eHh4eHh4eHh4eHh4eHh4eA"},

		"its own cluster": {func(l *store.Listings) {
			l.Links[0].SourceClusterID, l.Links[0].DestinationClusterID = "b", "a"
		}, link1 + "; T of T ACTIVE"},
		"no cluster": {func(l *store.Listings) {
			l.Links[0].SourceClusterID = ""
		}, "L DESTINATION OUTBOUND ACTIVE of acl.sync.ms=1; T of T ACTIVE; unknown remote_cluster_id"},
		"a mode": {func(l *store.Listings) {
			l.Configs = append(l.Configs, link.LinkConfigData{Name: "link.mode", Value: new("BIDIRECTIONAL"), LinkName: "L"},
				link.LinkConfigData{Name: "connection.mode", Value: new("INBOUND"), LinkName: "L"})
		}, "L BIDIRECTIONAL INBOUND ACTIVE of b acl.sync.ms=1 connection.mode=INBOUND link.mode=BIDIRECTIONAL; T of T ACTIVE"},
		"a mode by the ids": {func(l *store.Listings) {
			l.Links[0].SourceClusterID, l.Links[0].RemoteClusterID = "", "b"
		}, "L BIDIRECTIONAL OUTBOUND ACTIVE of b acl.sync.ms=1 link.mode=BIDIRECTIONAL; T of T ACTIVE; inferred link.mode BIDIRECTIONAL"},
		"a mode and no configs": {func(l *store.Listings) {
			l.Configs = nil
		}, "L DESTINATION OUTBOUND ACTIVE of b; T of T ACTIVE; unknown configs; inferred link.mode DESTINATION; inferred connection.mode OUTBOUND"},

		"a prefix that is only shown": {func(l *store.Listings) {
			l.Configs = append(l.Configs, link.LinkConfigData{Name: "link.prefix", Value: new("p."), LinkName: "L"})
			l.Mirrors[0].MirrorTopicName = "p.T"
		}, "L DESTINATION OUTBOUND ACTIVE of b acl.sync.ms=1 cluster.link.prefix=p.; p.T of T ACTIVE; inferred cluster.link.prefix p."},
		"no prefix is shown": {func(l *store.Listings) {
			l.Configs = append(l.Configs, link.LinkConfigData{Name: "link.prefix", Value: new(""), LinkName: "L"})
		}, link1 + "; T of T ACTIVE"},
		"a prefix of null": {func(l *store.Listings) {
			l.Configs = append(l.Configs, link.LinkConfigData{Name: "link.prefix", LinkName: "L"})
		}, link1 + "; T of T ACTIVE"},
		"a prefix by the names": {func(l *store.Listings) {
			l.Configs = nil
			l.Mirrors = []link.MirrorData{
				{LinkName: "L", MirrorTopicName: "p.T", SourceTopicName: "T", MirrorStatus: link.MirrorActive},
				{LinkName: "L", MirrorTopicName: "p.U", SourceTopicName: "U", MirrorStatus: link.MirrorActive},
			}
		}, "L DESTINATION OUTBOUND ACTIVE of b cluster.link.prefix=p.; p.T of T ACTIVE; p.U of U ACTIVE; unknown configs; " +
			"inferred link.mode DESTINATION; inferred connection.mode OUTBOUND; inferred cluster.link.prefix p."},
		"names that differ": {func(l *store.Listings) {
			l.Configs = nil
			l.Mirrors = []link.MirrorData{
				{LinkName: "L", MirrorTopicName: "p.T", SourceTopicName: "T", MirrorStatus: link.MirrorStopped},
				{LinkName: "L", MirrorTopicName: "q.U", SourceTopicName: "U", MirrorStatus: link.MirrorStopped},
			}
		}, "L DESTINATION OUTBOUND ACTIVE of b; p.T of T STOPPED; q.U of U STOPPED; unknown configs; " +
			"inferred link.mode DESTINATION; inferred connection.mode OUTBOUND; unknown stop; unknown stop"},

		"a failed link": {func(l *store.Listings) {
			l.Links[0].LinkState, l.Links[0].LinkError = link.LinkFailed, link.LinkTimeout
		}, "L DESTINATION OUTBOUND FAILED of b acl.sync.ms=1; T of T ACTIVE"},
		"paused by its config": {func(l *store.Listings) {
			l.Configs = append(l.Configs, link.LinkConfigData{Name: "cluster.link.paused", Value: new("true"), LinkName: "L"})
		}, "L DESTINATION OUTBOUND PAUSED of b acl.sync.ms=1 cluster.link.paused=true; T of T ACTIVE; inferred link_state PAUSED"},
		"paused, and by its config": {func(l *store.Listings) {
			l.Links[0].LinkState = link.LinkPaused
			l.Configs = append(l.Configs, link.LinkConfigData{Name: "cluster.link.paused", Value: new("true"), LinkName: "L"})
		}, "L DESTINATION OUTBOUND PAUSED of b acl.sync.ms=1 cluster.link.paused=true; T of T ACTIVE"},
		"paused by its mirrors": {func(l *store.Listings) {
			l.Mirrors[0].MirrorStatus = link.MirrorLinkPaused
		}, "L DESTINATION OUTBOUND PAUSED of b acl.sync.ms=1 cluster.link.paused=true; T of T ACTIVE; " +
			"inferred link_state PAUSED; inferred cluster.link.paused true; inferred mirror_status ACTIVE"},
		"failed by its mirrors": {func(l *store.Listings) {
			l.Mirrors[0].MirrorStatus = link.MirrorLinkFailed
		}, "L DESTINATION OUTBOUND FAILED of b acl.sync.ms=1; T of T ACTIVE; inferred link_state FAILED; inferred mirror_status ACTIVE"},
		"unavailable by its mirrors": {func(l *store.Listings) {
			l.Mirrors[0].MirrorStatus = link.MirrorSourceUnavailable
		}, "L DESTINATION OUTBOUND UNAVAILABLE of b acl.sync.ms=1; T of T ACTIVE; inferred link_state UNAVAILABLE; inferred mirror_status ACTIVE"},
		"failed, and unavailable by its mirrors": {func(l *store.Listings) {
			l.Links[0].LinkState = link.LinkFailed
			l.Mirrors[0].MirrorStatus = link.MirrorSourceUnavailable
		}, "L DESTINATION OUTBOUND FAILED of b acl.sync.ms=1; T of T ACTIVE; inferred mirror_status ACTIVE"},

		"tasks that show the link's state": {func(l *store.Listings) {
			l.Links[0].LinkState = link.LinkFailed
			for _, name := range link.TaskNames() {
				l.Links[0].Tasks = append(l.Links[0].Tasks, task(name, link.TaskLinkFailed))
			}
			l.Links[0].Tasks = append(l.Links[0].Tasks, task("Sweep", link.TaskLinkFailed))
		}, "L DESTINATION OUTBOUND FAILED of b acl.sync.ms=1; T of T ACTIVE; inferred tasks NOT_CONFIGURED; inferred tasks NOT_CONFIGURED; " +
			"inferred tasks NOT_CONFIGURED; inferred tasks ACTIVE"},

		"a mirror without a source": {func(l *store.Listings) {
			l.Mirrors[0].SourceTopicName = ""
		}, link1 + "; T of T ACTIVE; inferred source_topic_name T"},
		"a mirror without a status": {func(l *store.Listings) {
			l.Mirrors[0].MirrorStatus = ""
		}, link1 + "; T of T UNKNOWN; unknown mirror_status"},
		"failed, and why": {func(l *store.Listings) {
			l.Mirrors[0].MirrorStatus, l.Mirrors[0].MirrorTopicError = link.MirrorFailed, link.MirrorIllegalState
		}, link1 + "; T of T FAILED ILLEGAL_STATE"},
		"failed without a word": {func(l *store.Listings) {
			l.Mirrors[0].MirrorStatus = link.MirrorFailed
		}, link1 + "; T of T FAILED UNKNOWN; unknown mirror_topic_error"},
		"failed without an error": {func(l *store.Listings) {
			l.Mirrors[0].MirrorStatus, l.Mirrors[0].MirrorTopicError = link.MirrorFailed, link.MirrorNoError
		}, link1 + "; T of T FAILED UNKNOWN; unknown mirror_topic_error"},
		"failed with none set": {func(l *store.Listings) {
			l.Mirrors[0].MirrorStatus, l.Mirrors[0].MirrorTopicError = link.MirrorFailed, link.MirrorErrorNotSet
		}, link1 + "; T of T FAILED UNKNOWN; unknown mirror_topic_error"},
	}
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		l := &store.Listings{
			Links:   []link.LinkData{{LinkName: "L", SourceClusterID: "b", ClusterLinkID: "AAECAwQFBgcICQoLDA0ODw", LinkState: link.LinkActive}},
			Configs: []link.LinkConfigData{{Name: "acl.sync.ms", Value: new("1"), LinkName: "L", ClusterID: "a"}},
			Mirrors: []link.MirrorData{{LinkName: "L", MirrorTopicName: "T", SourceTopicName: "T", MirrorStatus: link.MirrorActive}},
		}
		cases[name].change(l)
		if got := inferred(t, l); got != cases[name].want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, cases[name].want)
		}
	}
}
