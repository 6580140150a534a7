package store_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The store checks names, prefixes and ids by its indexes, and changes configs without validate.Cluster. So before each
// request, this property asks validate.Cluster about the links that the store has, and then compares the two answers.
// It has few names, prefixes and ids, so that they collide.
func TestTheStoreDecidesAsValidateCluster(t *testing.T) {
	testsize.Soak(t, 2000)
	met := map[validate.ConflictKind]int{}
	rapid.Check(t, func(t *rapid.T) {
		p := newPureCheck(t, met)
		t.Repeat(map[string]func(*rapid.T){"create": p.create, "create too": p.create, "change": p.change, "mirror": p.mirror, "delete": p.delete})
	})

	if testing.Short() {
		return
	}
	for _, kind := range []validate.ConflictKind{
		validate.NameTaken, validate.PrefixTaken, validate.IDTaken, validate.LinkMissing, validate.PrefixInUse,
		validate.RemoteUnreachable, validate.WrongCluster, validate.HalfMissing, validate.WrongHalf,
	} {
		if met[kind] == 0 {
			t.Errorf("no request has met the conflict %s: %v", kind, met)
		}
	}
}

type pureCheck struct {
	world   *clustertest.World
	edition link.Edition
	met     map[validate.ConflictKind]int
}

func newPureCheck(t *rapid.T, met map[validate.ConflictKind]int) *pureCheck {
	p := &pureCheck{world: clustertest.New(), met: met}
	p.edition.Product = uniform.Pick(t, "product", "", "", "", link.Platform)
	for _, id := range []string{"west", "east", "north"} {
		_, err := p.world.AddCluster(id, &clustertest.ClusterOptions{Address: id + ".example.com:9092", Store: store.Options{Edition: p.edition}})
		if err = cmp.Or(err, p.world.CreateTopic(id, "of-"+id, 1)); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func drawPlace(t *rapid.T) (cluster, other, name string) {
	pair := uniform.Pick(t, "cluster", [2]string{"west", "east"}, [2]string{"east", "west"})
	return pair[0], pair[1], uniform.Pick(t, "name", "dr", "audit", "logs")
}

func identityOf(l *store.Link) validate.Identity {
	return validate.Identity{Name: l.Name, ID: l.ID, Mode: l.Mode, ConnectionMode: l.ConnectionMode, RemoteClusterID: l.RemoteClusterID, Prefix: l.Prefix}
}

// links returns the identities of a cluster's links, and the link of a name, which is zero if there is none.
func (p *pureCheck) links(t *rapid.T, cluster, name string) (all []validate.Identity, named store.Link) {
	page, err := p.world.Cluster(cluster).ListLinks(t.Context(), store.PageQuery{})
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range page.Links {
		all = append(all, identityOf(&l))
		if l.Name == name {
			named = l
		}
	}
	return all, named
}

func (p *pureCheck) create(t *rapid.T) {
	cluster, other, name := drawPlace(t)
	modes := strings.Fields(uniform.Pick(t, "modes",
		"DESTINATION OUTBOUND", "DESTINATION INBOUND", "SOURCE OUTBOUND", "BIDIRECTIONAL OUTBOUND", "BIDIRECTIONAL INBOUND"))
	request := link.NewCreateRequest("link.mode", modes[0], "connection.mode", modes[1])
	reached := uniform.Pick(t, "address", other, other, other, other, other, cluster, "north", "nowhere")
	if modes[1] == "OUTBOUND" {
		request.Configs = append(request.Configs, link.NewConfig("bootstrap.servers", reached+".example.com:9092"))
	}
	if prefix := uniform.Pick(t, "prefix", "", "", "p.", "q."); prefix != "" {
		request.Configs = append(request.Configs, link.NewConfig("cluster.link.prefix", prefix))
	}
	request.SetRemote(request.Mode(), uniform.Pick(t, "remote", other, other, other, other, "", "", cluster, "north"))
	request.ClusterLinkID = uniform.Pick(t, "id", "", "", link.ID{1}.String())
	q := link.Query{LinkName: name, SkipRemote: uniform.Pick(t, "skip", false, false, false, true), ValidateOnly: uniform.Pick(t, "dry", false, false, false, true)}
	body := request.AppendJSON(nil)
	t.Logf("on %s: %+v %s", cluster, q, body)

	var seen validate.Observation
	if reached != "nowhere" {
		_, half := p.links(t, reached, name)
		seen = validate.Observation{RemoteClusterID: reached, RemoteHalf: identityOf(&half)}
	}
	draft, _ := validate.Cluster{ID: cluster, Edition: p.edition}.Create(link.DecodeCreateRequest(body), q, link.ID{}) // Admit repeats the error
	p.compare(t, &draft, seen, name, store.Call{Operation: link.OpCreateLink, Cluster: cluster, Body: body, Query: map[string][]string{
		link.ParamLinkName: {name}, link.ParamValidateLink: {strconv.FormatBool(!q.SkipRemote)}, link.ParamValidateOnly: {strconv.FormatBool(q.ValidateOnly)},
	}})
}

func (p *pureCheck) change(t *rapid.T) {
	cluster, other, name := drawPlace(t)
	change := uniform.Pick(t, "change",
		link.SetConfig("cluster.link.prefix", "p."), link.SetConfig("cluster.link.prefix", "q."), link.DeleteConfig("cluster.link.prefix"),
		link.SetConfig("cluster.link.prefix", " p. "), link.SetConfig("link.prefix", "r."), link.SetConfig("link.mode", "SOURCE"),
		link.SetConfig("bootstrap.servers", other+".example.com:9092"), link.DeleteConfig("bootstrap.servers"), link.SetConfig("acl.sync.ms", "5s"))
	request := link.NewAlterConfigsRequest(change)
	call := store.Call{Operation: link.OpAlterConfigs, Cluster: cluster, Link: name, Body: request.AppendJSON(nil)}
	if isAlone := rapid.Bool().Draw(t, "alone"); isAlone && change.Operation == link.OperationDelete {
		call.Operation, call.Config, call.Body = link.OpResetConfig, change.Name, nil
	} else if isAlone {
		call.Operation, call.Config, call.Body = link.OpAlterConfig, change.Name, fmt.Appendf(nil, `{"value":%q}`, change.Value.Reveal())
	}
	t.Logf("%s of %s on %s: %#v", call.Operation, name, cluster, request)

	deletion := p.world.Cluster(cluster).Do(t.Context(), store.Call{
		Operation: link.OpDeleteLink, Cluster: cluster, Link: name, Query: map[string][]string{link.ParamValidateOnly: {"true"}},
	})
	_, half := p.links(t, cluster, name)
	draft, _ := validate.Cluster{ID: cluster, Edition: p.edition}.Alter(identityOf(&half), half.Configs, request, link.Query{}) // Admit repeats the error
	p.compare(t, &draft, validate.Observation{Unused: deletion.Err == nil}, name, call)
}

// compare admits a draft, sends its request to the store, and compares the answers and the halves.
func (p *pureCheck) compare(t *rapid.T, draft *validate.Draft, seen validate.Observation, name string, call store.Call) {
	others, _ := p.links(t, call.Cluster, name)
	admitted, err := draft.Admit(slices.Values(others), seen)
	if conflict, ok := errors.AsType[*validate.Conflict](err); ok {
		p.met[conflict.Kind]++
		if conflict.Kind == validate.LinkMissing { // Alter does not know the name
			err = conflict.Kind.Err(name)
		}
	}

	reply := p.world.Cluster(call.Cluster).Do(t.Context(), call)
	if err != nil || reply.Err != nil {
		var body link.ErrorBody
		if unread := body.UnmarshalJSON(reply.Body); unread != nil || answerText(reply.Status, body) != answerText(link.AnswerTo(err)) {
			t.Fatalf("the store answers %d %s, and validate.Cluster %s", reply.Status, reply.Body, answerText(link.AnswerTo(err)))
		}
		return
	}
	if draft.ValidateOnly {
		return
	}

	_, stored := p.links(t, call.Cluster, name)
	admitted.ID = cmp.Or(admitted.ID, stored.ID) // the store has drawn it
	if identityOf(&stored) != admitted || fmt.Sprint(stored.Configs) != fmt.Sprint(draft.Configs) {
		t.Fatalf("the store has %+v with %v, and validate.Cluster %+v with %v", identityOf(&stored), stored.Configs, admitted, draft.Configs)
	}
}

// mirror puts each link in use that can have a mirror topic.
func (p *pureCheck) mirror(t *rapid.T) {
	cluster, other, _ := drawPlace(t)
	links, _ := p.links(t, cluster, "")
	for _, l := range links {
		body := fmt.Appendf(nil, `{"source_topic_name":"of-%s","mirror_topic_name":"%sof-%[1]s"}`, other, l.Prefix)
		t.Log(p.world.Cluster(cluster).Do(t.Context(), store.Call{Operation: link.OpCreateMirror, Cluster: cluster, Link: l.Name, Body: body}).Status)
	}
}

func (p *pureCheck) delete(t *rapid.T) {
	cluster, _, name := drawPlace(t)
	t.Log("deletion of", name, "on", cluster, p.world.Cluster(cluster).Do(t.Context(), store.Call{Operation: link.OpDeleteLink, Cluster: cluster, Link: name}).Status)
}

func TestACreationReadsNoOtherLink(t *testing.T) {
	backend := faultkv.New(memstore.New(nil))
	west, err := store.New("west", backend, nil)
	if err != nil {
		t.Fatal(err)
	}
	create := func(name string) {
		request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092", "cluster.link.prefix", name+".")
		if _, err := west.CreateLink(t.Context(), name, request, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
			t.Fatal(err)
		}
	}
	create("older")

	backend.Before(faultkv.Get|faultkv.Scan, func(_ context.Context, c faultkv.Call) error {
		if c.Method == faultkv.Scan || strings.Contains(c.Key, "older") {
			t.Errorf("the creation reads %q", c.Key)
		}
		return nil
	})
	create("dr")
}
