package kafkasource_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// seeds returns the addresses that a client would connect to. It connects to none.
func seeds(t *testing.T, value string) ([]string, error) {
	opts, err := kafkasource.ClientOptions(new(newLink("bootstrap.servers", value)))
	if err != nil {
		return nil, err
	}
	client, err := kgo.NewClient(append(opts, kgo.DisableClientMetrics())...)
	must(t, err)
	defer client.Close()
	return client.OptValue(kgo.SeedBrokers).([]string), nil
}

func TestAddresses(t *testing.T) {
	t.Parallel()
	for value, want := range map[string][]string{
		"a:1":                                {"a:1"},
		" a:1 , b:2,":                        {"a:1", "b:2"},
		"a:1;b:2 c:3\nd:4":                   {"a:1", "b:2", "c:3", "d:4"},
		"PLAINTEXT://a:1,sasl_ssl://b_c:092": {"a:1", "b_c:92"},
		"[::1]:1,::1:2,SSL://[::1]:3":        {"[::1]:1", "[::1]:2", "[::1]:3"},
		"a":                                  {"a:9092"},
		"":                                   nil,
		":1":                                 nil,
		"a:65536":                            nil,
		"a:1/path":                           nil,
		"alice:secret@a:1":                   nil,
	} {
		got, err := seeds(t, value)
		if !slices.Equal(got, want) || errors.Is(err, kafkasource.ErrSettings) != (want == nil) || err != nil && strings.Contains(err.Error(), "secret") {
			t.Errorf("%q gives %q, %v; want %q", value, got, err, want)
		}
	}
}

func FuzzClientOptions(f *testing.F) {
	f.Add("SSL://[::1]:1, b", "-----BEGIN CERTIFICATE----- AAAA -----END CERTIFICATE-----")
	f.Fuzz(func(t *testing.T, addresses, text string) {
		l := newLink("bootstrap.servers", addresses, "security.protocol", "SSL", "ssl.truststore.certificates", text, "ssl.keystore.key", text)
		if _, err := kafkasource.ClientOptions(&l); err != nil && !errors.Is(err, kafkasource.ErrSettings) {
			t.Error(err)
		}
	})
}

func TestLogins(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.EnableSASL(),
		kfake.Superuser("PLAIN", "p", "wonder"), kfake.Superuser("SCRAM-SHA-256", "s", "wonder"), kfake.Superuser("SCRAM-SHA-512", "l", "wonder"))
	pool := newPool(t)
	for _, c := range []struct {
		name, protocol, mechanism, login string
		want                             error
	}{
		{"PLAIN", "SASL_PLAINTEXT", "PLAIN", jaas("plain.PlainLoginModule", "p", "wonder"), nil},
		{"small letters", " sasl_plaintext ", "PLAIN", jaas("plain.PlainLoginModule", "p", "wonder"), nil},
		{"SCRAM-SHA-256", "SASL_PLAINTEXT", "SCRAM-SHA-256", jaas("scram.ScramLoginModule", "s", "wonder"), nil},
		{"SCRAM-SHA-512", "SASL_PLAINTEXT", "SCRAM-SHA-512", jaas("scram.ScramLoginModule", "l", "wonder"), nil},
		{"Kerberos by default", "SASL_PLAINTEXT", "", jaas("plain.PlainLoginModule", "p", "wonder"), kafkasource.ErrSettings},
		{"OAuth", "SASL_PLAINTEXT", "OAUTHBEARER", jaas("plain.PlainLoginModule", "p", "wonder"), kafkasource.ErrSettings},
		{"malformed login", "SASL_PLAINTEXT", "PLAIN", `password="wonder`, kafkasource.ErrSettings},
		{"no password", "SASL_PLAINTEXT", "PLAIN", jaas("plain.PlainLoginModule", "p", ""), kafkasource.ErrSettings},
		{"misspelt protocol", "SASL-SSL", "PLAIN", jaas("plain.PlainLoginModule", "p", "wonder"), kafkasource.ErrSettings},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := pool.Dial(t.Context(), newLink("bootstrap.servers", fake.ListenAddrs()[0], "security.protocol", c.protocol, "sasl.mechanism", c.mechanism, "sasl.jaas.config", c.login))
			if !errors.Is(err, c.want) || err != nil && strings.Contains(err.Error(), "wonder") {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}

func TestARejectedMechanismIsNamed(t *testing.T) {
	t.Parallel()
	for want, configs := range map[string][]string{
		"is GSSAPI (the default),": nil,
		"is GSSAPI,":               {"sasl.mechanism", "GSSAPI"},
		"is OAUTHBEARER,":          {"sasl.mechanism", "OAUTHBEARER"},
		"is an unknown name,":      {"sasl.mechanism", "PLAIN password=wonder"},
		"an unknown name, which":   {"sasl.mechanism", "hunter2"},
	} {
		l := newLink(append(configs, "bootstrap.servers", "a:1", "security.protocol", "SASL_PLAINTEXT")...)
		if _, err := kafkasource.ClientOptions(&l); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %v, want %q", configs, err, want)
		}
	}
}

// The broker has no TLS, and the pool already has a connection with the same address and login.
func TestNoLoginWithoutTheDemandedTLS(t *testing.T) {
	t.Parallel()
	fake, pool := newFake(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "p", "wonder")), newPool(t)
	dial := func(ctx context.Context, protocol string) error {
		_, err := pool.Dial(ctx, newLink("bootstrap.servers", fake.ListenAddrs()[0], "security.protocol", protocol,
			"sasl.mechanism", "PLAIN", "sasl.jaas.config", jaas("plain.PlainLoginModule", "p", "wonder")))
		return err
	}
	must(t, dial(t.Context(), "SASL_PLAINTEXT"))

	logins := fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.SASLHandshake, kmsg.SASLAuthenticate}, Observe: true, Count: -1})
	for _, protocol := range []string{"SASL_SSL", "sasl_ssl"} {
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		if err := dial(ctx, protocol); !errors.Is(err, store.ErrPeerUnreachable) {
			t.Errorf("%s: %v", protocol, err)
		}
		cancel()
	}
	if logins.Hits() != 0 {
		t.Error("a login has arrived without TLS")
	}
}

func TestPoolSharesOnlyEqualSettings(t *testing.T) {
	t.Parallel()
	pool := newPool(t)
	get := func(configs ...string) *kafkasource.Cluster {
		c, err := pool.Cluster(new(newLink(append(configs, "bootstrap.servers", "127.0.0.1:1")...)))
		must(t, err)
		return c
	}

	if get() != get("acl.sync.ms", "1000") {
		t.Error("a config of a task has caused a new client")
	}
	for _, other := range [][]string{{"security.protocol", "SSL"}, {"sasl.mechanism", "PLAIN"}, {"ssl.endpoint.identification.algorithm", ""}, {"client.id", "x"}} {
		if get() == get(other...) {
			t.Errorf("a link with %q has got the client of one without", other)
		}
	}
}

func TestEachDialAsksABroker(t *testing.T) {
	t.Parallel()
	fake, pool := newFake(t), newPool(t)
	l := newLink("bootstrap.servers", "PLAINTEXT://"+fake.ListenAddrs()[0])
	peer, err := pool.Dial(t.Context(), l)
	must(t, err)
	if id, err := peer.ClusterID(t.Context()); id != "east" || err != nil {
		t.Errorf("the cluster is %q, %v", id, err)
	}

	fake.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := pool.Dial(ctx, l); !errors.Is(err, store.ErrPeerUnreachable) {
		t.Errorf("Dial of a dead cluster: %v", err)
	}
}
