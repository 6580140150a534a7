package validatetest_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The members and configs that the slips change most.
const (
	sourceID      = "source_cluster_id"
	destinationID = "destination_cluster_id"
	remoteID      = "remote_cluster_id"

	linkMode       = "link.mode"
	connectionMode = "connection.mode"
	remoteMode     = "remote.link.connection.mode"
	bootstrap      = "bootstrap.servers"
	jaasConfig     = "sasl.jaas.config"
	prefix         = "cluster.link.prefix"
	groupFilters   = "consumer.offset.group.filters"
	topicFilters   = "auto.create.mirror.topics.filters"
)

// cluster is a cluster that needs a login.
type cluster struct{ id, address, edition, apiKey string }

// login returns the configs that log in to the cluster, with a prefix before their names.
func (c *cluster) login(prefix string) map[string]string {
	return map[string]string{
		prefix + "security.protocol": "SASL_SSL",
		prefix + "sasl.mechanism":    "PLAIN",
		prefix + jaasConfig:          `org.apache.kafka.common.security.plain.PlainLoginModule required username="` + c.apiKey + `" password="of` + c.apiKey + `";`,
	}
}

// half is a request to create a link on a cluster. Its entries are the configs and the cluster ids of the body.
type half struct {
	on, other *cluster
	name      string
	entries   map[string]string
}

func newHalf(on, other *cluster, entries ...string) *half {
	h := &half{on: on, other: other, name: "dr", entries: map[string]string{}}
	h.set(entries...)
	return h
}

func (h *half) set(entries ...string) {
	for entry := range slices.Chunk(entries, 2) {
		h.entries[entry[0]] = entry[1]
	}
}

func (h *half) add(entries map[string]string) { maps.Copy(h.entries, entries) }

// remove removes and returns the entries whose names begin with one of the prefixes.
func (h *half) remove(prefixes ...string) map[string]string {
	removed := map[string]string{}
	for name, value := range h.entries {
		if slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) }) {
			removed[name] = value
			delete(h.entries, name)
		}
	}
	return removed
}

func (h *half) removeLogin() map[string]string { return h.remove("security.", "sasl.") }

// setID replaces the cluster ids of the body with one.
func (h *half) setID(member string, of *cluster) {
	h.remove(sourceID, destinationID, remoteID)
	h.set(member, of.id)
}

// connect adds the address of the other cluster, and the login for it.
func (h *half) connect() {
	h.set(bootstrap, h.other.address)
	h.add(h.other.login(""))
}

func (h *half) isInbound() bool { return h.entries[connectionMode] == "INBOUND" }

func (h *half) request() *link.CreateRequest {
	var configs []string
	for _, name := range slices.Sorted(maps.Keys(h.entries)) {
		if strings.Contains(name, ".") {
			configs = append(configs, name, h.entries[name])
		}
	}
	r := link.NewCreateRequest(configs...)
	r.SourceClusterID = h.entries[sourceID]
	r.DestinationClusterID = h.entries[destinationID]
	r.RemoteClusterID = h.entries[remoteID]
	return r
}

// pair is a link that should copy from east to west, and back if it is bidirectional. If only one cluster of two halves
// should connect, that is east.
type pair struct {
	east, west *cluster
	// a is written for west and b for east. A destination-initiated link has no b.
	a, b *half
}

// rightPair returns a link without a slip.
func rightPair(shape validate.Shape, east, west cluster) *pair {
	p := &pair{east: &east, west: &west}
	switch shape {
	case validate.DestinationInitiated:
		p.a = newHalf(p.west, p.east, sourceID, east.id)
	case validate.SourceInitiated:
		p.a = newHalf(p.west, p.east, sourceID, east.id, linkMode, "DESTINATION", connectionMode, "INBOUND")
		p.b = newHalf(p.east, p.west, destinationID, west.id, linkMode, "SOURCE", connectionMode, "OUTBOUND")
	case validate.BidirectionalOutbound:
		p.a = newHalf(p.west, p.east, remoteID, east.id, linkMode, "BIDIRECTIONAL")
		p.b = newHalf(p.east, p.west, remoteID, west.id, linkMode, "BIDIRECTIONAL")
	case validate.BidirectionalInbound:
		p.a = newHalf(p.west, p.east, remoteID, east.id, linkMode, "BIDIRECTIONAL", connectionMode, "INBOUND")
		p.b = newHalf(p.east, p.west, remoteID, west.id, linkMode, "BIDIRECTIONAL", connectionMode, "OUTBOUND")
	}

	for _, h := range p.halves() {
		if !h.isInbound() {
			h.connect()
		}
	}
	if p.a.isInbound() {
		p.b.add(east.login("local."))
	}
	return p
}

func (p *pair) halves() []*half {
	if p.b == nil {
		return []*half{p.a}
	}
	return []*half{p.a, p.b}
}

// sendToOtherClusters exchanges the clusters on which the halves are created.
func (p *pair) sendToOtherClusters() {
	for _, h := range p.halves() {
		h.on, h.other = h.other, h.on
	}
}

func editionOf(t *testing.T, c *cluster) link.Edition {
	t.Helper()
	edition, err := link.ParseEdition(c.edition)
	if err != nil {
		t.Fatal(err)
	}
	return edition
}

func (p *pair) check(t *testing.T) (validate.Shape, validate.Problems) {
	t.Helper()
	var definitions [2]*validate.Definition
	for i, h := range p.halves() {
		opts := validate.Options{Name: h.name, LocalCluster: h.on.id, Edition: editionOf(t, h.on)}
		definitions[i] = &validate.Definition{Request: h.request(), Options: opts}
	}
	return validate.CheckPair(definitions[0], definitions[1])
}

// wantLink fails unless the pair is valid, has the shape, logs in to both clusters, and copies in the wanted direction.
func (p *pair) wantLink(t *testing.T, want validate.Shape) {
	t.Helper()
	shape, problems := p.check(t)
	for _, problem := range problems {
		if problem.Severity != validate.SeverityInfo {
			t.Errorf("the corrected pair has %v", &problem)
		}
	}
	if shape != want {
		t.Fatalf("the corrected pair is %s, want %s", shape, want)
	}
	if p.a.on != p.west || p.b != nil && p.b.isInbound() {
		t.Fatal("the clusters of the corrected pair have exchanged their roles")
	}

	p.wantLogins(t)
	p.wantCopies(t)
}

// wantLogins compares the logins, which the simulator does not check.
func (p *pair) wantLogins(t *testing.T) {
	t.Helper()
	for _, h := range p.halves() {
		want := map[string]string{}
		if !h.isInbound() {
			maps.Copy(want, h.other.login(""))
		}
		if h == p.b && p.a.isInbound() {
			maps.Copy(want, h.on.login("local."))
		}

		got := (&half{entries: maps.Clone(h.entries)}).remove("security.", "sasl.", "local.")
		if !maps.Equal(got, want) {
			t.Errorf("the half on %s has the logins %q, want %q", h.on.address, got, want)
		}
	}
}

// wantCopies creates the halves on simulated clusters, and copies a record to west, and to east if the link is bidirectional.
func (p *pair) wantCopies(t *testing.T) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, w := t.Context(), clustertest.New()
	defer w.Close()
	for _, c := range []*cluster{p.east, p.west} {
		_, err := w.AddCluster(c.id, &clustertest.ClusterOptions{Address: c.address, Store: store.Options{Edition: editionOf(t, c)}})
		must(err)
	}
	for _, h := range p.halves() {
		_, err := w.Cluster(h.on.id).CreateLink(ctx, h.name, h.request(), nil)
		must(err)
	}

	for _, h := range p.halves() {
		if h == p.b && h.entries[linkMode] != "BIDIRECTIONAL" {
			continue
		}
		topic := "to-" + h.on.id
		must(w.CreateTopic(h.other.id, topic, 1))
		must(w.Produce(ctx, h.other.id, topic, 1))
		if h.entries[topicFilters] == "" {
			_, err := w.Cluster(h.on.id).CreateMirror(ctx, h.name, &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
			must(err)
		}
		_, err := w.Advance(ctx, 10*time.Minute) // long enough for auto-create
		must(err)
		if got := w.EndOffsets(h.on.id, h.entries[prefix]+topic); !slices.Equal(got, []int64{1}) {
			t.Errorf("the mirror topic on %s ends at %v, want [1]", h.on.address, got)
		}
	}
}
