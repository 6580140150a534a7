package store_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// lags says the same of every mirror.
type lags struct{}

func (lags) Lags(_ context.Context, m store.Mirror) ([]link.MirrorLag, error) {
	var list []link.MirrorLag
	for p := range m.Partitions {
		list = append(list, link.MirrorLag{Partition: p, Lag: int64(p), LastSourceFetchOffset: 10})
	}
	return list, nil
}

// counting returns 1, 2, 3, … for random bytes.
type counting struct{ n byte }

func (c *counting) Read(p []byte) (int, error) {
	for i := range p {
		c.n++
		p[i] = c.n
	}
	return len(p), nil
}

// secretText must be in no answer.
const secretText = "s3cr3t-v4lue"

// transcript is what the operations answer, one JSON a line.
type transcript struct {
	*world
	bytes.Buffer
}

func newTranscript(t testing.TB) *transcript {
	w := newWorld(t, &clustertest.ClusterOptions{Store: store.Options{
		BaseURL: "https://kafka.example.com/kafka/v3/", Lags: lags{}, Rand: &counting{},
		Edition: link.Edition{Product: link.Cloud},
	}})
	return &transcript{world: w}
}

// write adds an answer, compact as it is.
func (tr *transcript) write(what string, reply store.Reply) {
	answer := reply.Body
	if reply.Err != nil {
		answer = fmt.Appendf(nil, "%d %s", reply.Status, answer)
	}
	fmt.Fprintf(tr, "## %s\n%s\n", what, answer)
}

// refused adds the answer to an error.
func (tr *transcript) refused(what string, err error) {
	a := store.APIError(err, link.Edition{Product: link.Cloud})
	tr.write(what, store.Reply{Status: a.Status, Body: a.Body.AppendJSON(nil), Err: err})
}

func (tr *transcript) links() {
	tr.write("list links", tr.a.Do(tr.t.Context(), store.Call{Operation: link.OpListLinks}))
}

func (tr *transcript) link(name string, tasks bool) {
	call := store.Call{Operation: link.OpGetLink, Link: name, Query: map[string][]string{link.ParamTasks: {fmt.Sprint(tasks)}}}
	tr.write(fmt.Sprintf("get link %s, tasks %v", name, tasks), tr.a.Do(tr.t.Context(), call))
}

func (tr *transcript) mirrors(q store.MirrorQuery) {
	call := store.Call{Operation: link.OpListMirrors, Link: q.Link, Query: map[string][]string{link.ParamStatus: {string(q.Status)}}}
	tr.write(fmt.Sprintf("list mirrors of %q, status %q", q.Link, q.Status), tr.a.Do(tr.t.Context(), call))
}

func (tr *transcript) mirrorData(linkName, topic string, include bool) {
	call := store.Call{Operation: link.OpGetMirror, Link: linkName, Topic: topic, Query: map[string][]string{link.ParamErrors: {fmt.Sprint(include)}}}
	tr.write(fmt.Sprintf("get mirror %s/%s, transition errors %v", linkName, topic, include), tr.a.Do(tr.t.Context(), call))
}

func (tr *transcript) alter(linkName string, verb link.Verb, req link.AlterMirrorsRequest, flags ...string) {
	call := store.Call{Operation: link.Operation(verb), Link: linkName, Query: set(flags), Body: req.AppendJSON(nil)}
	tr.write(fmt.Sprintf("%s %q %q of %s", verb, req.Names, req.Pattern, linkName), tr.a.Do(tr.t.Context(), call))
}

func TestAnswers(t *testing.T) {
	tr := newTranscript(t)
	ctx := t.Context()
	tr.links()
	tr.must(tr.sim.CreateTopic("b", "orders", 2))
	tr.must(tr.sim.CreateTopic("b", "payments", 1))
	req := fromB(
		"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
		"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="k" password="`+secretText+`";`,
		"acl.sync.enable", "true", "consumer.offset.sync.enable", "true",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
	_, err := tr.a.CreateLink(ctx, "east", req, nil)
	tr.must(err)
	_, err = tr.a.CreateLink(ctx, "east", req, nil)
	tr.refused("create link east again", err)
	tr.link("east", true)
	tr.link("none", false)
	_, err = tr.a.CreateMirror(ctx, "east", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	tr.must(err)
	_, err = tr.a.CreateMirror(ctx, "east", &link.CreateMirrorRequest{SourceTopicName: "payments"}, nil)
	tr.must(err)
	_, err = tr.a.CreateMirror(ctx, "east", &link.CreateMirrorRequest{SourceTopicName: "payments", MirrorTopicName: "other"}, nil)
	tr.refused("create mirror under another name", err)
	tr.mirrorData("east", "orders", false)
	tr.mirrorData("east", "orders", true)
	tr.mirrorData("east", "none", false)
	tr.alter("east", link.Promote, link.AlterMirrorsRequest{Names: []string{"payments", "none"}})
	tr.settle()
	tr.alter("east", link.Promote, link.AlterMirrorsRequest{Names: []string{"payments"}})
	tr.alter("east", link.Pause, link.AlterMirrorsRequest{Pattern: "ord.*"}, link.ParamValidateOnly)
	tr.alter("east", link.Pause, link.AlterMirrorsRequest{})
	tr.mirrors(store.MirrorQuery{Link: "east"})
	tr.mirrors(store.MirrorQuery{Status: link.MirrorStopped})
	tr.mirrors(store.MirrorQuery{Link: "east", Status: link.MirrorFailed})
	tr.write("list configs", tr.a.Do(ctx, store.Call{Operation: link.OpListConfigs, Link: "east"}))
	for _, name := range []string{"acl.sync.ms", "sasl.jaas.config", "cluster.link.paused", "no.such.key"} {
		tr.write("get config "+name, tr.a.Do(ctx, store.Call{Operation: link.OpGetConfig, Link: "east", Config: name}))
	}
	tr.write("change the mode", tr.a.Do(ctx, store.Call{Operation: link.OpAlterConfig, Link: "east", Config: "link.mode", Body: []byte(`{"value":"SOURCE"}`)}))
	_, err = tr.a.AlterLinkConfigs(ctx, "east", link.NewAlterConfigsRequest(link.SetConfig("consumer.offset.sync.enable", "false"), link.SetConfig("acl.sync.ms", "6000")), nil)
	tr.must(err)
	tr.link("east", true)
	_, err = tr.a.AlterLinkConfigs(ctx, "east", pausing(true), nil)
	tr.must(err)
	tr.links()
	if strings.Contains(tr.String(), secretText) {
		t.Error("an answer holds the secret")
	}
	golden.File(t, "store/testdata/api/one-way.golden", tr.String())
}

func TestAnswersOfTwoWays(t *testing.T) {
	tr := newTranscript(t)
	ctx := t.Context()
	tr.must(tr.sim.CreateTopic("b", "orders", 1))
	tr.world.link(tr.a, "both", bidirectional("b"))
	tr.world.link(tr.b, "both", bidirectional("a"))
	tr.mirror(tr.a, "both", "orders")
	tr.link("both", true)
	tr.must(tr.sim.Produce(ctx, "b", "orders", 10))
	tr.settle()
	orders := link.AlterMirrorsRequest{Names: []string{"orders"}}
	tr.alter("both", link.Failover, orders)
	tr.settle()
	tr.must(tr.sim.Produce(ctx, "a", "orders", 5))
	_, err := tr.b.AlterMirror(ctx, "both", "orders", link.TruncateAndRestore, nil)
	tr.must(err)
	call := store.Call{Operation: link.Operation(link.TruncateAndRestore), Link: "both", Body: orders.AppendJSON(nil)}
	tr.write("truncate-and-restore again", tr.b.Do(ctx, call))
	tr.settle()
	tr.must(tr.b.DeleteLink(ctx, "both", &store.DeleteLinkOptions{Force: true}))
	tr.link("both", false)
	golden.File(t, "store/testdata/api/two-way.golden", tr.String())
}

func TestAnswersOfRestore(t *testing.T) {
	tr := newTranscript(t)
	ctx := t.Context()
	tr.must(tr.sim.CreateTopic("b", "orders", 2))
	tr.world.link(tr.a, "both", bidirectional("b"))
	tr.world.link(tr.b, "both", bidirectional("a"))
	m, err := tr.b.CreateMirror(ctx, "both", &link.CreateMirrorRequest{SourceTopicName: "none"}, nil)
	if err == nil {
		t.Fatalf("a mirror of nothing: %+v", m)
	}
	tr.must(tr.sim.CreateTopic("a", "local", 2))
	tr.mirror(tr.b, "both", "local")
	tr.must(tr.sim.Produce(ctx, "a", "local", 10))
	tr.settle()
	local := link.AlterMirrorsRequest{Names: []string{"local"}}
	_, err = tr.b.AlterMirror(ctx, "both", "local", link.Failover, nil)
	tr.must(err)
	tr.settle()
	tr.must(tr.sim.Produce(ctx, "a", "local", 6)) // beyond what b has
	tr.alter("both", link.TruncateAndRestore, local, link.ParamValidateOnly, link.ParamPartitions)
	tr.alter("both", link.TruncateAndRestore, local, link.ParamValidateOnly)
	tr.alter("both", link.TruncateAndRestore, local, link.ParamPartitions)
	tr.mirrors(store.MirrorQuery{})
	golden.File(t, "store/testdata/api/restore.golden", tr.String())
}

func TestRemnants(t *testing.T) {
	tr := newTranscript(t)
	ctx := t.Context()
	inbound := link.NewCreateRequest("link.mode", "DESTINATION", "connection.mode", "INBOUND")
	inbound.SourceClusterID = "a"
	dest := tr.world.link(tr.b, "south", inbound)
	source := link.NewCreateRequest("link.mode", "SOURCE", "bootstrap.servers", "b.example.com:9092")
	source.DestinationClusterID = "b"
	tr.world.link(tr.a, "south", source)
	tr.link("south", true)
	tr.must(tr.a.DeleteLink(ctx, "south", nil))
	tr.links()
	ids, err := tr.a.Remnants(ctx)
	if err != nil || len(ids) != 1 || ids[0] != dest.ID {
		t.Errorf("remnants %v, %v; want %v", ids, err, dest.ID)
	}
	tr.world.link(tr.a, "south", source) // takes the same id
	tr.links()
	tr.must(tr.a.DeleteLink(ctx, "south", nil))
	tr.must(tr.a.DropRemnant(ctx, dest.ID))
	tr.links()
	golden.File(t, "store/testdata/api/remnant.golden", tr.String())
}
