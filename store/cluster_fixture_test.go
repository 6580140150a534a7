package store_test

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// world is two clusters, a and b, for one test.
type world struct {
	sim  *clustertest.World
	t    testing.TB
	a, b *store.Cluster
}

func newWorld(t testing.TB, opts *clustertest.ClusterOptions) *world {
	t.Helper()
	w := &world{sim: clustertest.New(), t: t}
	var err error
	if w.a, err = w.sim.AddCluster("a", opts); err != nil {
		t.Fatal(err)
	}
	if w.b, err = w.sim.AddCluster("b", nil); err != nil {
		t.Fatal(err)
	}
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// fromB is the request of a destination-initiated link on a, whose source is b.
func fromB(configs ...string) *link.CreateRequest {
	req := link.NewCreateRequest(append([]string{"bootstrap.servers", "b.example.com:9092"}, configs...)...)
	req.SourceClusterID = "b"
	return req
}

// bidirectional is the request of a half that dials the cluster remote.
func bidirectional(remote string, configs ...string) *link.CreateRequest {
	req := link.NewCreateRequest(append([]string{
		"bootstrap.servers", remote + ".example.com:9092", "link.mode", "BIDIRECTIONAL",
	}, configs...)...)
	req.RemoteClusterID = remote
	return req
}

func (w *world) link(c *store.Cluster, name string, req *link.CreateRequest) store.Link {
	w.t.Helper()
	result, err := c.CreateLink(context.Background(), name, req, nil)
	w.must(err)
	return result.Link
}

// mirror creates source on the other cluster, where it is not there, and a
// mirror of it.
func (w *world) mirror(c *store.Cluster, linkName, source string) store.Mirror {
	w.t.Helper()
	other := "b"
	if c == w.b {
		other = "a"
	}
	if w.sim.EndOffsets(other, source) == nil {
		w.must(w.sim.CreateTopic(other, source, 1))
	}
	result, err := c.CreateMirror(context.Background(), linkName, &link.CreateMirrorRequest{SourceTopicName: source}, nil)
	w.must(err)
	return result.Mirror
}

func (w *world) settle() {
	w.t.Helper()
	_, err := w.sim.Settle(context.Background())
	w.must(err)
}

// dump returns all records of a backend, to compare before and after.
func dump(t testing.TB, b kv.Backend) map[string]kv.Revision {
	t.Helper()
	all := map[string]kv.Revision{}
	r := kv.Range{Limit: 1 << 20}
	page, err := b.Scan(context.Background(), r)
	if err != nil || page.More {
		t.Fatalf("dump: %v", err)
	}
	for _, rec := range page.Records {
		all[rec.Key] = rec.Revision
	}
	return all
}

// standalone is one cluster on a backend of its own; its dialer knows peers by
// their ids.
func standalone(t testing.TB, opts store.Options, peers ...store.Peer) (*store.Cluster, *memstore.Store) {
	t.Helper()
	b := memstore.New(nil)
	opts.Dialer = dialer(peers)
	c, err := store.New("a", b, &opts)
	if err != nil {
		t.Fatal(err)
	}
	return c, b
}

// dialer returns the peer that has the id which the link expects.
type dialer []store.Peer

func (d dialer) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	for _, p := range d {
		if id, err := p.ClusterID(ctx); err == nil && id == l.RemoteClusterID {
			return p, nil
		}
	}
	return nil, store.ErrPeerUnreachable
}

// refusal returns the refusal in err.
func refusal(t testing.TB, err error) *store.Refusal {
	t.Helper()
	r := (*store.Refusal)(nil)
	if !errors.As(err, &r) {
		t.Fatalf("got %v, want a refusal", err)
	}
	return r
}

// dialFunc is a dialer of one function.
type dialFunc func(store.Link) (store.Peer, error)

func (f dialFunc) Dial(_ context.Context, l store.Link) (store.Peer, error) { return f(l) }

func newBackend() *memstore.Store { return memstore.New(nil) }

// read does a call and reads its answer.
func read[T any](ctx context.Context, c *store.Cluster, call store.Call) (v T, err error) {
	reply := c.Do(ctx, call)
	if reply.Err != nil {
		return v, reply.Err
	}
	return v, json.Unmarshal(reply.Body, &v)
}

// linkData is a link as the API shows it.
func linkData(ctx context.Context, c *store.Cluster, name string, flags ...string) (link.LinkData, error) {
	return read[link.LinkData](ctx, c, store.Call{Operation: link.OpGetLink, Link: name, Query: set(flags)})
}

// set is a query in which flags are true.
func set(flags []string) map[string][]string {
	query := map[string][]string{}
	for _, name := range flags {
		query[name] = []string{"true"}
	}
	return query
}

// alterMirrors asks for a verb on several topics, as the API does.
func alterMirrors(ctx context.Context, c *store.Cluster, linkName string, verb link.Verb, req link.AlterMirrorsRequest, flags ...string) ([]link.AlterMirrorData, error) {
	list, err := read[link.List[link.AlterMirrorData]](ctx, c, store.Call{
		Operation: link.Operation(verb), Link: linkName, Query: set(flags), Body: req.AppendJSON(nil),
	})
	return list.Data, err
}

// pausing pauses a link, or resumes it.
func pausing(yes bool) *link.AlterConfigsRequest {
	return link.NewAlterConfigsRequest(link.SetConfig("cluster.link.paused", strconv.FormatBool(yes)))
}
