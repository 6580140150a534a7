package host_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// operator sends an administrator's requests to one cluster, and fails the test if one is rejected. Each rig embeds
// an operator. The rigs differ in what their topics are:
//
//   - a [site] has no records, and the test scripts each duty;
//   - a [broker] has log end offsets, consumer groups and ACLs, for the tasks;
//   - a [logServer] has one topic with logs like Kafka's, and a data plane of its own;
//   - a [copying] server has such logs on a Copier.
type operator struct {
	t  testing.TB
	id string // of the cluster
	// running returns the parts of the rig's present process, which a restart replaces.
	running func() (*store.Cluster, *host.Monitor)
	// prepareTopic is nil, or makes a topic ready for createMirrors.
	prepareTopic func(topic string)
}

func (o operator) api() *store.Cluster {
	cluster, _ := o.running()
	return cluster
}

// health returns the result of the health check.
func (o operator) health() error {
	_, monitor := o.running()
	return monitor.Status().Err()
}

func (o operator) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

// createLink creates a link from the cluster called remote. The configs are pairs of key and value.
func (o operator) createLink(name, remote string, configs ...string) {
	o.t.Helper()
	request := link.NewCreateRequest(append([]string{"bootstrap.servers", remote + ":9092"}, configs...)...)
	_, err := o.api().CreateLink(asAdmin(o.t.Context()), name, request, nil)
	o.must(err)
}

// createBidirectional creates this cluster's half of a bidirectional link.
func (o operator) createBidirectional(name, remote string, configs ...string) {
	o.t.Helper()
	o.createLink(name, remote, append([]string{"link.mode", "BIDIRECTIONAL"}, configs...)...)
}

// alterLink sets configs of the link dr, which are pairs of key and value.
func (o operator) alterLink(configs ...string) {
	o.t.Helper()
	var changes []link.ConfigChange
	for pair := range slices.Chunk(configs, 2) {
		changes = append(changes, link.SetConfig(pair[0], pair[1]))
	}
	_, err := o.api().AlterLinkConfigs(asAdmin(o.t.Context()), "dr", link.NewAlterConfigsRequest(changes...), nil)
	o.must(err)
}

// createMirrors creates mirror topics on the link dr.
func (o operator) createMirrors(topics ...string) {
	o.t.Helper()
	o.createMirrorsOn("dr", topics...)
}

func (o operator) createMirrorsOn(linkName string, topics ...string) {
	o.t.Helper()
	for _, topic := range topics {
		if o.prepareTopic != nil {
			o.prepareTopic(topic)
		}
		o.createMirror(linkName, &link.CreateMirrorRequest{SourceTopicName: topic})
	}
}

// createMirror sends a request as it is, without preparing its topic.
func (o operator) createMirror(linkName string, request *link.CreateMirrorRequest) {
	o.t.Helper()
	_, err := o.api().CreateMirror(asAdmin(o.t.Context()), linkName, request, nil)
	o.must(err)
}

// alter requests a verb for each topic, on the link that mirrors the topic, or else on the link dr.
func (o operator) alter(verb link.Verb, topics ...string) {
	o.t.Helper()
	for _, topic := range topics {
		linkName := "dr"
		if m, err := o.api().FindMirror(o.t.Context(), topic); err == nil {
			linkName = m.Link
		}
		_, err := o.api().AlterMirror(asAdmin(o.t.Context()), linkName, topic, verb, nil)
		o.must(err)
	}
}

// mirror returns a mirror topic as it is stored.
func (o operator) mirror(topic string) store.Mirror {
	o.t.Helper()
	m, err := o.api().FindMirror(o.t.Context(), topic)
	o.must(err)
	return m
}

func (o operator) wantStatus(want link.MirrorStatus, topics ...string) {
	o.t.Helper()
	for _, topic := range topics {
		if m := o.mirror(topic); m.Status != want {
			o.t.Fatalf("%s of %s is %s, want %s: %+v; %v", topic, o.id, m.Status, want, m.State, o.health())
		}
	}
}

// wantStatusAndReason also checks why a transition waits. An empty code means that none does.
func (o operator) wantStatusAndReason(topic string, status link.MirrorStatus, why link.TaskErrorCode) {
	o.t.Helper()
	if m := o.mirror(topic); m.Status != status || m.State.Transition != why {
		o.t.Fatalf("%s is %s %s; want %s %s", topic, m.Status, m.State.Transition, status, why)
	}
}

// wantTask checks a task of the link dr.
func (o operator) wantTask(name link.TaskName, state link.TaskState, code link.TaskErrorCode) {
	o.t.Helper()
	l, err := o.api().GetLink(asAdmin(o.t.Context()), "dr")
	o.must(err)
	if got := l.Tasks[slices.Index(link.TaskNames(), name)]; got.State != state || got.Error != code {
		o.t.Errorf("%s of %s is %+v, want %s %s", name, o.id, got, state, code)
	}
}
