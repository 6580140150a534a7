package store_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

var spellingsOfTopics = map[string]struct {
	existing, wanted string
	collides         bool
}{
	"dot and underscore": {"orders_eu", "orders.eu", true},
	"underscore and dot": {"orders.eu", "orders_eu", true},
	"one of three":       {"a.b_c.d", "a.b.c.d", true},
	"many":               {"a_b.c_d.e.f_g.h_i_j.k_l", "a.b.c.d_e.f.g.h.i_j.k.l", true},
	"hyphen":             {"orders-eu", "orders.eu", false},
	"longer":             {"orders_eu_1", "orders.eu", false},
	"many, other end":    {"a_b.c_d.e.f_g.h_i_j.k_m", "a.b.c.d_e.f.g.h.i_j.k.l", false},
}

func wantCollision(t *testing.T, err error, collides bool) {
	t.Helper()
	if collides != errors.Is(err, store.ErrTopicExists) || !collides && err != nil {
		t.Errorf("error %v, want a collision: %t", err, collides)
	}
}

func TestCollisionWithOrdinaryTopic(t *testing.T) {
	for name, c := range spellingsOfTopics {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.CreateTopic("east", c.wanted, 1)
			w.CreateTopic("west", c.existing, 1)
			w.Link("dr", "east", "west")

			_, err := w.Cluster("west").CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: c.wanted}, nil)
			wantCollision(t, err, c.collides)
			if err := w.World.CreateTopic("east", c.existing, 1); (err != nil) != c.collides {
				t.Errorf("the simulator creates both topics: %v", err)
			}
		})
	}
}

// oneTopic is a host without CollisionFinder that has one topic.
type oneTopic string

func (o oneTopic) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	return store.TopicInfo{Exists: name == string(o)}, nil
}

// twoLinks returns a scene whose other cluster has every topic, with the links L and M.
func twoLinks(t *testing.T, opts store.Options) *scene {
	s := newScene(t, opts)
	source, err := store.New("b", memstore.New(nil), &store.Options{Topics: fake.Topics{Exists: true, Partitions: 1}})
	s.must(err)
	opts.Dialer = dialer{source}
	s.somebody, err = store.New("a", s.disk, &opts)
	s.must(err)
	s.victim, err = store.New("a", s.intruder, &opts)
	s.must(err)
	s.must(errors.Join(s.createLink(s.victim, "L", fromB()), s.createLink(s.victim, "M", fromB())))
	return s
}

func TestCollisionWithMirrorTopic(t *testing.T) {
	for name, c := range spellingsOfTopics {
		t.Run(name, func(t *testing.T) {
			s := twoLinks(t, store.Options{})
			s.must(s.createMirror(s.victim, "M", c.existing))
			wantCollision(t, s.createMirror(s.victim, "L", c.wanted), c.collides)

			s.must(s.victim.DeleteLink(t.Context(), "M", &store.DeleteLinkOptions{Force: true}))
			if c.collides {
				s.must(s.createMirror(s.victim, "L", c.wanted))
			}
		})
	}
}

func TestCollisionDuringCommit(t *testing.T) {
	for first, second := range map[string]string{"orders_eu": "orders.eu", "a_b_c_d_e_f_g_h": "a.b.c.d.e.f.g.h"} {
		s := twoLinks(t, store.Options{})
		s.just(func() error { return s.createMirror(s.somebody, "M", first) })
		wantCollision(t, s.createMirror(s.victim, "L", second), true)
	}
}

func TestCollisionWithoutFinder(t *testing.T) {
	for existing, wanted := range map[string]string{"a.b_c.d_e": "a_b_c.d.e", "a_b_c_d_e_f_g_h": "a.b.c.d.e.f.g.h", "dr_a.b_c.d.e_f": "dr.a.b_c.d.e_f"} {
		s := twoLinks(t, store.Options{Topics: oneTopic(existing)})
		wantCollision(t, s.createMirror(s.victim, "L", wanted), true)
		wantCollision(t, s.createMirror(s.victim, "L", wanted+"x"), false)
	}
}

// Earlier versions accepted these links and mirror topics, which Kafka doesn't.
func TestStoredFaultsAreInNobodysWay(t *testing.T) {
	const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="blue-horse";`
	for name, c := range map[string]struct {
		// The export of a link with these configs becomes an old one by the replacements.
		configs, replacements []string
		change                link.ConfigChange
	}{
		"empty store": {
			[]string{"security.protocol", "SSL", "ssl.provider", "SunJSSE"},
			[]string{`"ssl.provider"`, `"ssl.keystore.location"`, `"SunJSSE"`, `""`},
			link.SetConfig("ssl.truststore.location", "/etc/kafka/new.jks"),
		},
		"no mechanism": {
			[]string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", login},
			[]string{`"sasl.mechanism"`, `"client.id"`},
			link.SetConfig("sasl.jaas.config", strings.Replace(login, "blue", "red", 1)),
		},
		"provider and no login": {
			[]string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", login},
			[]string{`"sasl.jaas.config"`, `"config.providers"`},
			link.SetConfig("bootstrap.servers", "east-2.example.com:9092"),
		},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			w, west := mirroredOrders(t, "orders.eu", c.configs...)
			w.CreateTopic("east", "bills", 1)
			_, err := west.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "bills", Configs: []link.Config{link.NewConfig("segment.ms", "7777")}}, nil)
			must := func(step string) {
				t.Helper()
				if err != nil {
					t.Fatalf("%s: %v", step, err)
				}
			}
			must("mirror")

			old := strings.NewReplacer(append(c.replacements, `"bills"`, `"orders_eu"`, `"7777"`, `"0"`)...).Replace(export(t, west, nil))
			today, err := store.New("west", memstore.New(nil), &store.Options{Dialer: dialer{w.Cluster("east")}})
			must("new")
			err = today.Import(ctx, strings.NewReader(old))
			must("import")

			_, err = today.AlterLinkConfigs(ctx, "dr", link.NewAlterConfigsRequest(c.change, link.SetConfig("acl.sync.ms", "9000")), nil)
			must("change")
			for _, topic := range []string{"orders.eu", "orders_eu"} {
				if m, err := today.AlterMirror(ctx, "dr", topic, link.Failover, nil); err != nil || m.Status != link.MirrorPendingStopped {
					t.Errorf("failover of %s: %s, %v", topic, m.Status, err)
				}
			}
			err = today.DeleteLink(ctx, "dr", &store.DeleteLinkOptions{Force: true})
			must("delete")
		})
	}
}
