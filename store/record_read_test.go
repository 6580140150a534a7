package store_test

import (
	"bytes"
	"context"
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// withMirrorT returns a cluster with the link L and its mirror topic T.
func withMirrorT(t *testing.T, b kv.Backend, keys store.Keyring, configs ...string) *store.Cluster {
	t.Helper()
	c := withAgreeable(t, b, keys)
	if _, err := c.CreateLink(t.Context(), "L", fromB(configs...), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); err != nil {
		t.Fatal(err)
	}
	return c
}

// useOfLink is a call that reads the link L. Its result is the link, if the call returns one.
type useOfLink func(context.Context, *store.Cluster) (store.Link, error)

func answerTo(operation link.Operation) useOfLink {
	return func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		return store.Link{}, c.Do(ctx, store.Call{Operation: operation, Link: "L", Topic: "T"}).Err
	}
}

func changeOfConfigs(opts *store.WriteOptions, changes ...link.ConfigChange) useOfLink {
	return func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		result, err := c.AlterLinkConfigs(ctx, "L", link.NewAlterConfigsRequest(changes...), opts)
		return result.Link, err
	}
}

var usesOfLink = map[string]useOfLink{
	"GetLink":              func(ctx context.Context, c *store.Cluster) (store.Link, error) { return c.GetLink(ctx, "L") },
	"answer with a link":   answerTo(link.OpGetLink),
	"answer with a mirror": answerTo(link.OpGetMirror),
	"answer with configs":  answerTo(link.OpListConfigs),
	"set a config":         changeOfConfigs(nil, link.SetConfig("acl.sync.ms", "7000")),
	"set the same value":   changeOfConfigs(nil, link.SetConfig("acl.sync.ms", "6000")),
	"remove a config":      changeOfConfigs(nil, link.DeleteConfig("acl.sync.ms")),
	"dry run of a change":  changeOfConfigs(&store.WriteOptions{ValidateOnly: true}, link.SetConfig("acl.sync.ms", "7000")),
	"report of a link": func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		return c.ReportLink(ctx, "L", fsm.LinkEvent{Name: fsm.EventProbeFailed}, nil)
	},
	"probe": func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		result, err := seam.Of(c).Probe(ctx, "L")
		return result.Link, err
	},
	"configs for the host": func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		configs, err := seam.Of(c).OpenConfigs(ctx, "L")
		return store.Link{Configs: configs}, err
	},
	"create a mirror": func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		return store.Link{}, second(c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "U"}, nil))
	},
	"verb": func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		return store.Link{}, second(c.AlterMirror(ctx, "L", "T", link.Promote, nil))
	},
	"report of a mirror": func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		return store.Link{}, second(seam.Of(c).Report(ctx, "L", "T", fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil))
	},
	"delete the link": func(ctx context.Context, c *store.Cluster) (store.Link, error) {
		return store.Link{}, c.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true})
	},
}

// vandal opens a cluster whose dialer and hooks erase the configs that they get.
func vandal(t *testing.T, b kv.Backend, keys store.Keyring) *store.Cluster {
	t.Helper()
	erase := func(_ context.Context, e store.WatchEvent) {
		for _, l := range []*store.Link{e.OldLink, e.NewLink} {
			if l != nil {
				clear(l.Configs)
			}
		}
	}
	c, err := store.New("a", b, &store.Options{
		Keyring: keys,
		Changed: erase,
		AdmitLink: func(ctx context.Context, e store.WatchEvent) error {
			erase(ctx, e)
			return nil
		},
		Dialer: dialFunc(func(l store.Link) (store.Peer, error) {
			clear(l.Configs)
			return agreeable(), nil
		}),
	})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestNobodyModifiesTheLinkThatReadersShare(t *testing.T) {
	configs := []string{
		"acl.sync.ms", "6000", "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
		"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="k" password="p";`,
	}
	check := func(t *testing.T, use useOfLink, keysBefore, keys store.Keyring) {
		b := newBackend()
		withMirrorT(t, b, keysBefore, configs...)
		c := vandal(t, b, keys)
		isIntact, err := c.DecodedLink(t.Context(), "L")
		wantErrorIs(t, err, nil)

		l, err := use(t.Context(), c)
		wantErrorIs(t, err, nil)
		clear(l.Configs)
		if !isIntact() {
			t.Error("the shared link has changed")
		}
	}

	for name, use := range usesOfLink {
		t.Run(name, func(t *testing.T) { check(t, use, nil, nil) })
		t.Run(name+", sealed", func(t *testing.T) { check(t, use, newRing("one"), newRing("one")) })
	}
	t.Run("Reseal", func(t *testing.T) {
		reseal := func(ctx context.Context, c *store.Cluster) (store.Link, error) {
			return store.Link{}, second(c.Reseal(ctx, nil))
		}
		check(t, reseal, newRing("one"), newRing("two", "one"))
	})
}

// editLink makes b answer with other bytes for the link L, at the same revision.
func editLink(b *faultkv.Backend, edit func([]byte) []byte) {
	b.ReplaceGet(func(ctx context.Context, key string) (kv.Record, error) {
		rec, err := b.Inner().Get(ctx, key)
		if key == "c/a/l/L" {
			rec.Value = edit(rec.Value)
		}
		return rec, err
	})
}

func TestDamageToALinkThatWasReadIsNoticed(t *testing.T) {
	cut := func(record []byte) []byte { return record[:len(record)-1] }
	for way, damage := range map[string]func(*testing.T, *faultkv.Backend){
		"by a write":           func(t *testing.T, b *faultkv.Backend) { tamper(t, b, cut) },
		"at the same revision": func(_ *testing.T, b *faultkv.Backend) { editLink(b, cut) },
	} {
		for name, use := range usesOfLink {
			t.Run(way+"/"+name, func(t *testing.T) {
				b := faultkv.New(newBackend())
				c := withMirrorT(t, b, nil)
				wantErrorIs(t, second(c.GetLink(t.Context(), "L")), nil)

				damage(t, b)
				if _, err := use(t.Context(), c); !errors.Is(err, store.ErrRecord) {
					t.Errorf("got %v, want %v", err, store.ErrRecord)
				}
			})
		}
	}
}

// After a backup is loaded, the same revision can stand for another write.
func TestOtherBytesAtTheSameRevisionAreDecoded(t *testing.T) {
	b := faultkv.New(newBackend())
	c := withMirrorT(t, b, nil, "acl.sync.ms", "6000")
	wantErrorIs(t, second(c.GetLink(t.Context(), "L")), nil)

	editLink(b, func(record []byte) []byte { return bytes.Replace(record, []byte("6000"), []byte("7000"), 1) })
	if l, err := c.GetLink(t.Context(), "L"); err != nil || l.Value("acl.sync.ms") != "7000" {
		t.Errorf("acl.sync.ms is %q, error %v; want 7000", l.Value("acl.sync.ms"), err)
	}
}

func TestAReadDoesNotPayForConfigsThatItDoesNotShow(t *testing.T) {
	eight := []string{
		"availability.check.ms", "30000", "cluster.link.retry.timeout.ms", "50000", "metadata.max.age.ms", "30000",
		"consumer.offset.sync.ms", "30000", "topic.config.sync.ms", "30000", "acl.sync.ms", "30000",
		"request.timeout.ms", "40000", "connections.max.idle.ms", "500000",
	}
	for _, name := range []string{"GetLink", "answer with a link", "answer with a mirror"} {
		t.Run(name, func(t *testing.T) {
			allocations := func(configs ...string) float64 {
				c := withMirrorT(t, newBackend(), nil, configs...)
				return testing.AllocsPerRun(50, func() { wantErrorIs(t, second(usesOfLink[name](t.Context(), c)), nil) })
			}
			if few, many := allocations(), allocations(eight...); many > few+4 {
				t.Errorf("%.0f allocations, and %.0f with eight more configs; want at most 4 more", few, many)
			}
		})
	}
}
