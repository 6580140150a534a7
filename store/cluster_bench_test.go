package store_test

import (
	"strconv"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// BenchmarkCreateLink creates links as the documentation's first example does,
// on memstore, with everything that a request goes through but its decoding:
// validation, the question to the peer, the transaction.
func BenchmarkCreateLink(b *testing.B) {
	c, _ := standalone(b, store.Options{}, peerB(store.Half{}, store.PeerTopic{}))
	req := link.NewCreateRequest(
		"bootstrap.servers", "b.example.com:9092", "acl.sync.enable", "false", "consumer.offset.sync.ms", "30000",
		"sasl.mechanism", "PLAIN", "security.protocol", "SASL_SSL",
		"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="k" password="p";`)
	req.SourceClusterID = "b"
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if _, err := c.CreateLink(b.Context(), "link-"+strconv.Itoa(i), req, nil); err != nil {
			b.Fatal(err)
		}
	}
}

// readCost is what clients and hosts ask for again and again. most is how many allocations
// it may take.
type readCost struct {
	name string
	most float64
	do   func()
}

// reads are those of a link with 100 mirror topics.
func reads(t testing.TB) []readCost {
	c, _ := standalone(t, store.Options{}, peerB(store.Half{}, store.PeerTopic{Exists: true, Readable: true}))
	if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
		t.Fatal(err)
	}
	for i := range 100 {
		if _, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T" + strconv.Itoa(i)}, nil); err != nil {
			t.Fatal(err)
		}
	}
	call := func(operation link.Operation) func() {
		return func() {
			if r := c.Do(t.Context(), store.Call{Operation: operation, Link: "L"}); r.Err != nil {
				t.Fatal(r.Err)
			}
		}
	}
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	return []readCost{
		{"GetLink", 4, func() { _, err := c.GetLink(t.Context(), "L"); must(err) }},
		{"GetMirror", 8, func() { _, err := c.GetMirror(t.Context(), "L", "T7"); must(err) }},
		{"ListMirrors", 160, func() { _, err := c.ListMirrors(t.Context(), store.MirrorQuery{Link: "L"}); must(err) }},
		{"Duties", 170, func() { _, err := c.Duties(t.Context(), store.MirrorQuery{}); must(err) }},
		{"answer with a link", 170, call(link.OpGetLink)},
		{"answer with mirrors", 380, call(link.OpListMirrors)},
		{"answer with configs", 900, call(link.OpListConfigs)},
	}
}

func BenchmarkRead(b *testing.B) {
	for _, r := range reads(b) {
		b.Run(r.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				r.do()
			}
		})
	}
}

func TestAllocationsOfReads(t *testing.T) {
	for _, r := range reads(t) {
		if n := testing.AllocsPerRun(10, r.do); n > r.most {
			t.Errorf("%s takes %.0f allocations, want at most %.0f", r.name, n, r.most)
		}
	}
}
