package clustertest_test

import (
	"context"
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func plainLoginWith(password string) string {
	return `org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="` + password + `";`
}

// zeroKey is a keyring with one key.
type zeroKey struct{}

func (zeroKey) Current() string { return "1" }

func (zeroKey) Key(context.Context, string) ([]byte, error) { return make([]byte, 32), nil }

func TestLinkConfigsHaveTheSecrets(t *testing.T) {
	for name, keys := range map[string]store.Keyring{"unencrypted": nil, "sealed": zeroKey{}} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east")
			w.AddCluster("west", &clustertest.ClusterOptions{Store: store.Options{Keyring: keys}})
			w.Link("dr", "east", "west", "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", plainLoginWith("old"), "team", "billing")
			want := func(cluster, key, value string) {
				t.Helper()
				stored := link.CreateRequest{Configs: w.LinkConfigs(cluster, "dr")}
				if got, _ := stored.Value(key); got != value {
					t.Errorf("%s on %s is %q, want %q", key, cluster, got, value)
				}
				clear(stored.Configs) // they belong to the caller
			}
			want("west", "sasl.jaas.config", plainLoginWith("old"))
			want("west", "team", "billing")
			want("west", "acl.sync.ms", "")

			w.SetLinkConfig("west", "dr", "sasl.jaas.config", plainLoginWith("new"))
			want("west", "sasl.jaas.config", plainLoginWith("new"))
			want("east", "sasl.jaas.config", plainLoginWith("old"))
		})
	}
}

func TestLinkConfigsOfNoLink(t *testing.T) {
	w := oneWay(t)
	if _, err := w.World.LinkConfigs(t.Context(), "east", "dr"); !errors.Is(err, store.ErrLinkNotFound) {
		t.Errorf("on the cluster without a half: %v, want ErrLinkNotFound", err)
	}
	if _, err := w.World.LinkConfigs(t.Context(), "north", "dr"); err == nil {
		t.Error("LinkConfigs of a missing cluster returns nil, want an error")
	}
	w.Crash("west")
	if _, err := w.World.LinkConfigs(t.Context(), "west", "dr"); !errors.Is(err, kv.ErrClosed) {
		t.Errorf("on a crashed cluster: %v, want kv.ErrClosed", err)
	}
}

func TestLinkConfigsMeetNoFault(t *testing.T) {
	w := oneWay(t)
	fault := w.Fault(clustertest.Fault{On: clustertest.Match{Cluster: "west"}})
	if configs := w.LinkConfigs("west", "dr"); len(configs) == 0 || fault.Hits() != 0 {
		t.Errorf("got %d configs, and the fault has %d hits", len(configs), fault.Hits())
	}
}
