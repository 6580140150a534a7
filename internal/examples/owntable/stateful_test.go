package owntable

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/store/servertest"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

func TestTheServerDecidesAsTheStore(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { newDuel(t).play(t) })
}

// play sends drawn requests and reports to both sides, and compares their links after each step.
func (d *duel) play(t *rapid.T) {
	t.Repeat(map[string]func(*rapid.T){
		"": d.compareLinks,
		"pair": func(t *rapid.T) {
			p := linktest.Pair().Draw(t, "pair").Between(names.Draw(t, "name"), "west", "east")
			d.create(t, "east", p.Name, p.B, true) // B is INBOUND, if a half is
			d.create(t, "west", p.Name, p.A, true)
		},
		"nearly valid pair": func(t *rapid.T) {
			p := validatetest.NearlyValidPairBetween(names.Draw(t, "name"), "west", "east").Draw(t, "pair")
			d.create(t, "east", p.B.Name, p.B.Request, true)
			d.create(t, "west", p.A.Name, p.A.Request, true)
		},
		"change": func(t *rapid.T) {
			h := d.pick(t)
			d.alter(t, h, linktest.Changes(h.created).Draw(t, "change"))
		},
		"change the pause, threshold or address": func(t *rapid.T) {
			h := d.pick(t)
			d.alter(t, h, linktest.LifecycleChanges(h.created).Draw(t, "change"))
		},
		"nearly valid change": func(t *rapid.T) {
			h := d.pick(t)
			d.alter(t, h, validatetest.NearlyValidChange(h.created).Draw(t, "change").Request)
		},
		"reports": d.report, // draws fsmtest.LinkReportsIn(state)
		"half":    d.createHalf,
		"delete":  d.delete,
	})
}

var (
	clusters = rapid.SampledFrom([]string{"west", "east"})
	names    = rapid.SampledFrom([]string{"dr", "audit"})
	otherOf  = map[string]string{"east": "west", "west": "east"}
)

// duel has two clusters twice: as servers of this package, and as stores, which are the model. Every address leads to
// the other cluster.
type duel struct {
	servers system
	// api gets the requests for the servers.
	api    servertest.System
	models map[string]*store.Cluster
	// ids gives both sides the same link id for a request.
	ids   *rand.ChaCha8
	calls uint64
}

func newDuel(t *rapid.T) *duel {
	servers := system{}
	d := &duel{servers: servers, api: servers, models: map[string]*store.Cluster{}, ids: rand.NewChaCha8([32]byte{})}
	if err := servers.Reset(t.Context()); err != nil {
		t.Fatal(err)
	}
	for id, other := range otherOf {
		servers[id].Rand = d.ids
		servers[id].Ask = func(_ []link.Config, name string) validate.Observation { return servers[other].Describe(name) }

		model, err := store.New(id, memstore.New(nil), &store.Options{Dialer: d, Rand: d.ids})
		if err != nil {
			t.Fatal(err)
		}
		d.models[id] = model
	}
	return d
}

func (d *duel) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	return d.models[otherOf[l.ClusterID]], nil
}

// do sends a call to both sides, and compares the status, the error_code and the message.
func (d *duel) do(t *rapid.T, call store.Call) {
	d.calls++
	var seed [32]byte
	copy(seed[:], strconv.FormatUint(d.calls, 10))

	d.ids.Seed(seed)
	got := d.api.Do(t.Context(), call)
	d.ids.Seed(seed)
	want := d.models[call.Cluster].Do(t.Context(), call)

	gotStatus, gotBody := link.AnswerTo(got.Err)
	wantStatus, wantBody := link.AnswerTo(want.Err)
	if errors.Is(got.Err, &validate.Problem{Code: "change-undefined-in-request"}) { // the store has words of its own for it
		gotBody.Message = wantBody.Message
	}
	if gotStatus != wantStatus || gotBody.ErrorCode != wantBody.ErrorCode || gotBody.Message != wantBody.Message {
		t.Fatalf("%s on %s: got %d %s, want %d %s", call.Operation, call.Cluster, got.Status, got.Body, want.Status, want.Body)
	}
}

func (d *duel) create(t *rapid.T, cluster, name string, request *link.CreateRequest, asksRemote bool) {
	if request == nil { // the source cluster of a destination-initiated link has no half
		return
	}
	query := map[string][]string{link.ParamLinkName: {name}, link.ParamValidateLink: {strconv.FormatBool(asksRemote)}}
	d.do(t, store.Call{Operation: link.OpCreateLink, Cluster: cluster, Query: query, Body: request.AppendJSON(nil)})
}

// createHalf creates one half, which need not fit the other cluster's half of its name, and may have a mistake.
func (d *duel) createHalf(t *rapid.T) {
	cluster, name := clusters.Draw(t, "cluster"), names.Draw(t, "name")
	if rapid.IntRange(0, 3).Draw(t, "kind") == 3 {
		d.create(t, cluster, name, validatetest.NearlyValid().Draw(t, "request").Request, false)
		return
	}

	request := linktest.CreateRequest().Draw(t, "request")
	request.SetRemote(request.Mode(), otherOf[cluster])
	d.create(t, cluster, name, request, !rapid.Bool().Draw(t, "skip the other cluster"))
}

// half is a half that exists.
type half struct {
	cluster, name string
	// created is a request that would create the half as it is now.
	created *link.CreateRequest
}

func (h half) GoString() string { return fmt.Sprintf("%s on %s", h.name, h.cluster) }

// pick draws a half, or skips the step if there is none. It draws a name in place of an index, so that rapid can remove an
// earlier step while this step keeps its half.
func (d *duel) pick(t *rapid.T) half {
	var halves []half
	for _, cluster := range []string{"west", "east"} {
		for _, row := range d.servers[cluster].Table.Rows() {
			halves = append(halves, half{cluster, row.Identity.Name, &link.CreateRequest{Configs: row.Configs}})
		}
	}
	if len(halves) == 0 {
		t.Skip()
	}

	cluster, name := clusters.Draw(t, "cluster"), names.Draw(t, "name")
	i := slices.IndexFunc(halves, func(h half) bool { return h.cluster == cluster && h.name == name })
	if i < 0 {
		t.Logf("that half does not exist, so the step takes %#v", halves[0])
		return halves[0]
	}
	return halves[i]
}

func (d *duel) alter(t *rapid.T, h half, request *link.AlterConfigsRequest) {
	d.do(t, store.Call{Operation: link.OpAlterConfigs, Cluster: h.cluster, Link: h.name, Body: request.AppendJSON(nil)})
}

func (d *duel) delete(t *rapid.T) {
	h := d.pick(t)
	d.do(t, store.Call{Operation: link.OpDeleteLink, Cluster: h.cluster, Link: h.name})
}

// report sends a row of reports about one half, because a threshold needs several.
func (d *duel) report(t *rapid.T) {
	h := d.pick(t)
	model := d.models[h.cluster]
	for range rapid.IntRange(1, 6).Draw(t, "count") {
		before, err := model.GetLink(t.Context(), h.name)
		if err != nil {
			t.Fatal(err)
		}

		e := fsmtest.LinkReportsIn(before.State).Draw(t, "report")
		_, want := model.ReportLink(t.Context(), h.name, e, nil)
		if got := d.servers[h.cluster].Report(d.servers[h.cluster].Table.Row(h.name), e); (got == nil) != (want == nil) {
			t.Fatalf("the report has the error %v, want %v", got, want)
		}
		d.compareLinks(t)
	}
}

func (d *duel) compareLinks(t *rapid.T) {
	for _, cluster := range []string{"west", "east"} {
		page, err := d.models[cluster].ListLinks(t.Context(), store.PageQuery{})
		rows := d.servers[cluster].Table.Rows()
		if err != nil || len(rows) != len(page.Links) {
			t.Fatalf("%s has %d links, want %d (%v)", cluster, len(rows), len(page.Links), err)
		}
		for i, row := range rows {
			compareLink(t, row, page.Links[i])
		}
	}
}

func compareLink(t *rapid.T, got Row, want store.Link) {
	identity := validate.Identity{
		Name: want.Name, ID: want.ID, Mode: want.Mode, ConnectionMode: want.ConnectionMode,
		RemoteClusterID: want.RemoteClusterID, Prefix: want.Prefix,
	}
	if got.Identity != identity {
		t.Fatalf("%s on %s is %+v, want %+v", want.Name, want.ClusterID, got.Identity, identity)
	}

	got.Half.State.Since, want.State.Since = time.Time{}, time.Time{} // only the store has a clock
	if got.Half.State != want.State {
		t.Fatalf("%s on %s has the state %+v, want %+v", want.Name, want.ClusterID, got.Half.State, want.State)
	}

	isSame := func(got, want link.Config) bool {
		return got.Name == want.Name && (want.Null || got.Value.Equal(want.Value)) // the store hides secrets
	}
	if !slices.EqualFunc(got.Configs, want.Configs, isSame) {
		t.Fatalf("%s on %s has the configs %v, want %v", want.Name, want.ClusterID, got.Configs, want.Configs)
	}
}
