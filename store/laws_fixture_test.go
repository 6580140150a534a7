package store_test

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// secretMark is a part of every secret that the laws send.
const secretMark = "s3cr3tXq"

var (
	eitherCluster = rapid.SampledFrom([]string{"a", "b"})
	otherCluster  = map[string]string{"a": "b", "b": "a"}
	historyTopics = []string{"T", "U", "V"}
)

// history is the clusters a and b on one backend. At first b mirrors T and U over the link L, and has failed over V.
// No call fails at random, as it would in [clustertest.World.Walk], so equal requests get equal answers.
type history struct {
	*clustertest.World
	t       *rapid.T
	backend kv.Backend
	opts    store.Options
	logged  bytes.Buffer
}

// checkHistories checks a law for n new histories, and for more in the long jobs.
func checkHistories(t *testing.T, n int, law func(*rapid.T, *history)) {
	t.Helper()
	testsize.Checks(t, n)
	testsize.Soak(t, 2000)
	rapid.Check(t, func(t *rapid.T) { law(t, newHistory(t)) })
}

func newHistory(t *rapid.T) *history {
	h := &history{t: t, backend: memstore.New(nil)}
	h.World = clustertest.NewOn(h.backend)
	t.Cleanup(h.Close)
	if rapid.Bool().Draw(t, "Kafka's logs") {
		h.UseKafkaLogs()
	}
	h.opts = store.Options{
		Host:     rapid.SampledFrom([]string{"", "host"}).Draw(t, "host"),
		MaxBatch: rapid.SampledFrom([]int{0, 30}).Draw(t, "batch"),
		Keyring:  newRing("one"),
		Logger:   slog.New(slog.NewTextHandler(&h.logged, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}
	for _, id := range []string{"a", "b"} {
		h.must(second(h.AddCluster(id, &clustertest.ClusterOptions{Store: h.opts})))
	}

	configs := rapid.SampledFrom([][]string{
		nil, nil, plainLoginWith(secretMark), plainLoginWith(secretMark),
		{"link.mode", "DESTINATION"},
		{"link.mode", "SOURCE"},
		{"cluster.link.prefix", "p."},
	}).Draw(t, "link")
	h.must(h.Link(t.Context(), "L", "a", "b", configs...))
	var last store.MirrorResult
	for _, topic := range historyTopics {
		h.must(h.CreateTopic("a", topic, 2))
		h.must(h.Produce(t.Context(), "a", topic, 3))
		var err error
		last, err = h.Cluster("b").CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
		h.must(err)
	}
	h.settle(t)
	h.must(second(h.Cluster("b").AlterMirror(t.Context(), "L", last.Topic, link.Failover, nil)))
	h.settle(t)
	return h
}

func plainLoginWith(password string) []string {
	return []string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", loginWith(password)}
}

func (h *history) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *history) settle(t *rapid.T) { h.must(second(h.Settle(t.Context()))) }

func (h *history) step(t *rapid.T) { h.must(second(h.Step(t.Context()))) }

// play draws actions. It passes each request to send, and calls check before and after each action.
func (h *history) play(send func(*store.Cluster, store.Call), check func(*rapid.T)) {
	request := func(t *rapid.T) {
		id := eitherCluster.Draw(t, "cluster")
		send(h.Cluster(id), drawCall(t, id))
	}
	h.t.Repeat(map[string]func(*rapid.T){
		"": check, "request": request, "request 2": request, "request 3": request, "request 4": request,
		"step": h.step, "step 2": h.step, "settle": h.settle, "outside": h.actOutside,
	})
}

// send sends a request, which the cluster may reject.
func (h *history) send(c *store.Cluster, call store.Call) { c.Do(h.t.Context(), call) }

func checkNothing(*rapid.T) {}

// actOutside draws an action of a producer, a consumer, a broker or the network. Many of them are rejected, such as a
// record for a mirror topic, and that belongs to the history.
func (h *history) actOutside(t *rapid.T) {
	ctx, id, topic := t.Context(), eitherCluster.Draw(t, "cluster"), rapid.SampledFrom(historyTopics).Draw(t, "topic")
	var err error
	switch rapid.SampledFrom([]string{"produce", "produce", "heal", "heal", "cut", "consume", "delete", "trim", "leader"}).Draw(t, "what") {
	case "produce":
		err = h.Produce(ctx, id, topic, 2)
	case "heal":
		err = h.Heal("a", "b")
	case "cut":
		err = h.Cut("a", "b")
	case "consume":
		if err = h.CommitOffsets(id, "g", topic, 1, 1); err == nil {
			err = h.SetGroupActive(id, "g", rapid.Bool().Draw(t, "active"))
		}
	case "delete":
		err = h.DeleteTopic(ctx, id, topic)
	case "trim":
		if err = h.Produce(ctx, id, topic, 4); err == nil {
			err = h.DeleteRecords(ctx, id, topic, 0, h.EndOffsets(id, topic)[0])
		}
	case "leader":
		err = h.SetLeader(id, topic, 0, rapid.Bool().Draw(t, "present"))
	}
	t.Log("result:", err)
}

// drawCall draws a request that may change something on a cluster. Most are verbs.
func drawCall(t *rapid.T, id string) store.Call {
	call := store.Call{Link: "L", Query: map[string][]string{}}
	switch rapid.IntRange(0, 24).Draw(t, "kind") {
	case 11:
		request := link.CreateMirrorRequest{SourceTopicName: rapid.SampledFrom(historyTopics).Draw(t, "topic")}
		if rapid.Bool().Draw(t, "with a secret") {
			request.Configs = []link.Config{link.NewConfig(skip, secretMark)}
		}
		call.Operation, call.Body = link.OpCreateMirror, request.AppendJSON(nil)
	case 12:
		call.Operation = link.OpDeleteLink
		call.Query[link.ParamForce] = []string{strconv.FormatBool(rapid.IntRange(0, 3).Draw(t, "force") == 3)}
	case 13, 14:
		call.Operation, call.Body = link.OpCreateLink, bidirectional(otherCluster[id], plainLoginWith(secretMark)...).AppendJSON(nil)
		call.Query[link.ParamLinkName] = []string{rapid.SampledFrom([]string{"L", "M"}).Draw(t, "name")}
	case 15, 16, 17:
		change := rapid.SampledFrom([]link.ConfigChange{
			link.SetConfig("cluster.link.paused", "false"), link.SetConfig("cluster.link.paused", "true"), link.DeleteConfig("cluster.link.paused"),
			link.SetConfig("cluster.link.prefix", "q."), link.DeleteConfig("cluster.link.prefix"), link.SetConfig("acl.sync.ms", "0"),
			link.SetConfig("sasl.jaas.config", loginWith(secretMark+"2")), link.SetConfig("sasl.jaas.config", secretMark),
		}).Draw(t, "change")
		call.Operation, call.Body = link.OpAlterConfigs, link.NewAlterConfigsRequest(change).AppendJSON(nil)
	default:
		request := link.AlterMirrorsRequest{Pattern: ".*"}
		if rapid.IntRange(0, 5).Draw(t, "pattern") < 5 {
			names := rapid.SampledFrom([]string{"T", "U", "V", "p.T", "none"})
			request = link.AlterMirrorsRequest{Names: rapid.SliceOfNDistinct(names, 1, 4, rapid.ID).Draw(t, "topics")}
		}
		verb := rapid.SampledFrom(append([]link.Verb{link.TruncateAndRestore, link.ReverseAndStart}, link.Verbs()...)).Draw(t, "verb")
		call.Operation, call.Body = link.Operation(verb), request.AppendJSON(nil)
		call.Query[link.ParamPartitions] = []string{"true"}
	}
	return call
}

// records returns all records of a backend.
func (h *history) records(b kv.Backend) []kv.Record {
	page, err := b.Scan(h.t.Context(), kv.Range{Limit: 1 << 20})
	h.must(err)
	return page.Records
}

// revisions returns the revision of each record of the two clusters.
func (h *history) revisions() map[string]kv.Revision {
	all := map[string]kv.Revision{}
	for _, r := range h.records(h.backend) {
		all[r.Key] = r.Revision
	}
	return all
}

func (h *history) sealedExport(c *store.Cluster) string {
	var out bytes.Buffer
	h.must(c.Export(h.t.Context(), &out, &store.ExportOptions{Sealed: true}))
	return out.String()
}

// mirrors returns the mirror topics of all pages.
func (h *history) mirrors(c *store.Cluster, q store.MirrorQuery) (all []store.Mirror) {
	for {
		page, err := c.ListMirrors(h.t.Context(), q)
		h.must(err)
		all = append(all, page.Mirrors...)
		if page.Next == "" {
			return all
		}
		q.After = page.Next
	}
}

// describe returns the links, counts, mirror topics and duties of a cluster, without their revisions.
func (h *history) describe(c *store.Cluster) (lines []string) {
	ctx := h.t.Context()
	links, err := c.ListLinks(ctx, store.PageQuery{})
	h.must(err)
	for _, l := range links.Links {
		counts, err := c.CategoryCounts(ctx, l.Name)
		h.must(err)
		l.Revision = 0
		lines = append(lines, asJSON(h.t, l), asJSON(h.t, counts))
	}

	for _, m := range h.mirrors(c, store.MirrorQuery{}) {
		found, err := c.FindMirror(ctx, m.Topic)
		h.must(err)
		m.Revision, found.Revision = 0, 0
		lines = append(lines, asJSON(h.t, m), asJSON(h.t, found))
	}

	duties, err := c.Duties(ctx, store.MirrorQuery{})
	h.must(err)
	for _, d := range duties.Duties {
		d.Revision = 0
		lines = append(lines, asJSON(h.t, d))
	}
	return lines
}

// logins returns the login that each link of a cluster passes to its Dialer. It probes a copy of the backend.
func (h *history) logins(id string, backend kv.Backend) (list []string) {
	ctx, copied := h.t.Context(), memstore.New(nil)
	for _, r := range h.records(backend) {
		h.must(second(copied.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: r.Key, Value: r.Value}}})))
	}
	c, err := store.New(id, copied, &store.Options{Keyring: h.opts.Keyring, Dialer: dialFunc(func(l store.Link) (store.Peer, error) {
		list = append(list, revealed(l.Configs, "sasl.jaas.config"))
		return nil, store.ErrPeerUnreachable
	})})
	h.must(err)

	links, err := c.ListLinks(ctx, store.PageQuery{})
	h.must(err)
	for _, l := range links.Links {
		h.must(second(seam.Of(c).Probe(ctx, l.Name)))
	}
	return list
}

// listingsOf returns the lists of the API.
func listingsOf(t *rapid.T, c *store.Cluster) store.Listings {
	l := store.Listings{Links: listOf[link.LinkData](t, c, link.OpListLinks, "")}
	for _, d := range slices.DeleteFunc(slices.Clone(l.Links), func(d link.LinkData) bool { return d.LinkName == "" }) { // remnants have no name
		l.Configs = append(l.Configs, listOf[link.LinkConfigData](t, c, link.OpListConfigs, d.LinkName)...)
		l.Mirrors = append(l.Mirrors, listOf[link.MirrorData](t, c, link.OpListMirrors, d.LinkName)...)
	}
	return l
}

func listOf[Item any](t *rapid.T, c *store.Cluster, op link.Operation, linkName string) []Item {
	list, err := read[link.List[Item]](t.Context(), c, store.Call{Operation: op, Link: linkName})
	if err != nil {
		t.Fatal(err)
	}
	return list.Data
}

// asJSON returns a value with one member in each line.
func asJSON[T any](t *rapid.T, v T) string {
	encoded, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(encoded)
}
