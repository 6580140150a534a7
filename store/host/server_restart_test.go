package host_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// keyService is a keyring that fails, or is silent, while it is down.
type keyService struct {
	isSilent bool
	down     atomic.Bool
}

func (*keyService) Current() string { return "key-1" }

func (k *keyService) Key(ctx context.Context, _ string) ([]byte, error) {
	if !k.down.Load() {
		return bytes.Repeat([]byte{7}, 32), nil
	}
	if k.isSilent {
		<-ctx.Done()
	}
	return nil, errors.New("the key service is down")
}

// restartWith replaces the process by one with a keyring, which may be down.
func (s *copying) restartWith(keys store.Keyring) {
	s.keys = keys
	s.restart()
}

func TestAFailoverNeedsNoKeyAfterARestart(t *testing.T) {
	login := []string{
		"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
		"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="hunter2";`,
	}
	for name, keys := range map[string]*keyService{"errors": {}, "silence": {isSilent: true}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				east, west := newCopying(t, nil)
				west.restartWith(keys)
				west.must(west.host.Cluster().DeleteLink(asAdmin(t.Context()), "dr", nil))
				west.createBidirectional("dr", "east", login...)
				west.createBidirectional("open", "east")
				east.createBidirectional("open", "west")
				wantLink := func(name, phrase string) {
					t.Helper()
					if reply := west.host.Cluster().Do(asAdmin(t.Context()), store.Call{Operation: link.OpGetLink, Link: name}); !bytes.Contains(reply.Body, []byte(phrase)) {
						t.Errorf("%s lacks %q", reply.Body, phrase)
					}
				}
				for _, topic := range []string{"orders", "kept"} {
					east.produce(topic, 0, "a")
					request := &link.CreateMirrorRequest{SourceTopicName: topic, Configs: []link.Config{link.NewConfig("vendor.token", "sealed")}}
					west.createMirror("dr", request)
					west.awaitEnd(topic, 0, 1, 5*time.Second)
				}

				keys.down.Store(true)
				for range 2 { // the second process finds the link UNAVAILABLE
					west.restartWith(keys)
					time.Sleep(time.Minute)
					if status := west.host.Monitor().Status(); !errors.Is(status.Err(), store.ErrSealed) || status.Liveness() != nil {
						t.Errorf("the health is %v, and the liveness %v", status.Err(), status.Liveness())
					}
				}
				wantLink("dr", "keyring does not return")
				wantLink("dr", `"link_state":"UNAVAILABLE"`)
				wantLink("open", `"link_error":"NO_ERROR"`)
				another := link.NewCreateRequest(append([]string{"bootstrap.servers", "east:9092"}, login...)...)
				if _, err := west.host.Cluster().CreateLink(asAdmin(t.Context()), "another", another, nil); !errors.Is(err, store.ErrSealed) {
					t.Errorf("a new secret gets the error %v", err)
				}

				began := time.Now()
				west.alter(link.Failover, "orders")
				west.awaitStatus("orders", link.MirrorStopped, time.Second)
				west.produce("orders", 0, "b")
				if took := time.Since(began); took > time.Second {
					t.Errorf("the failover and the producer have waited for %v", took)
				}

				east.produce("kept", 0, "b")
				keys.down.Store(false)
				west.awaitEnd("kept", 0, 2, 15*time.Second)
				west.await("health is green", 5*time.Second, func() bool { return west.health() == nil })
				wantLink("dr", `"link_error":"NO_ERROR"`)
			})
		})
	}
}

func TestADivergenceOutlastsARestartAndATakeover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		east.produce("t", 0, "a", "b")
		west.createMirrors("t")
		west.awaitEnd("t", 0, 2, 5*time.Second)
		west.alter(link.Failover, "t")
		west.awaitStatus("t", link.MirrorStopped, 5*time.Second)
		east.produce("t", 0, "c")
		setSecond := func(s *copying, value string) {
			s.must(s.edit("t", func(t *fakeplane.Topic) { t.Partitions[0].Records[1].Value = value })())
		}
		setSecond(west, "other")

		east.alter(link.TruncateAndRestore, "t")
		hasDiverged := func() bool { return strings.HasPrefix(east.mirror("t").Reason.ErrorMessage, "the logs have diverged") }
		east.await("the restore waits", 5*time.Second, hasDiverged)
		setSecond(west, "b") // the evidence is gone

		for _, name := range []string{"h", "another"} {
			east.stop()
			east.name = name
			east.start()
			time.Sleep(time.Minute)
			if !hasDiverged() || east.health() == nil {
				t.Fatalf("with the process %s, the topic is %+v, and the health %v", name, east.mirror("t"), east.health())
			}
		}

		east.alter(link.Failover, "t")
		east.awaitStatus("t", link.MirrorStopped, 5*time.Second)
		east.wantValues("t", "a", "b", "c")
	})
}
