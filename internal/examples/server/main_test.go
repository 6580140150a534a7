package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// client uses both clusters of the server.
type client struct {
	*testing.T
	clusters map[string]*broker
	mux      *http.ServeMux
}

func newClient(t *testing.T) *client {
	t.Parallel()
	return startClient(t)
}

func startClient(t *testing.T) *client {
	clusters, err := start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c := &client{t, clusters, http.NewServeMux()}
	for _, b := range clusters {
		b.serve(c.mux)
	}
	return c
}

func (c *client) send(method, path, body string) *httptest.ResponseRecorder {
	answer := httptest.NewRecorder()
	c.mux.ServeHTTP(answer, httptest.NewRequest(method, path, strings.NewReader(body)))
	return answer
}

func (c *client) call(method, path, body string) {
	c.Helper()
	answer := c.send(method, "/kafka/v3/clusters/"+path, body)
	if answer.Code >= 300 || strings.Contains(answer.Body.String(), `"error_code":4`) {
		c.Fatalf("%s: %d %s", path, answer.Code, answer.Body)
	}
}

func (c *client) verb(cluster string, v link.Verb) {
	c.Helper()
	c.call("POST", cluster+"/links/dr/mirrors:"+string(v), `{"mirror_topic_names":["orders"]}`)
}

func (c *client) produce(cluster, record string) {
	c.Helper()
	if answer := c.send("POST", "/produce/"+cluster+"/orders/"+record, ""); answer.Code != http.StatusOK {
		c.Fatalf("%s rejects %s: %s", cluster, record, answer.Body)
	}
}

// until waits for as long as a busy machine may need.
func (c *client) until(what string, holds func() bool) {
	c.Helper()
	for begin := time.Now(); !holds(); time.Sleep(2 * time.Millisecond) {
		if time.Since(begin) > time.Minute {
			c.Fatal("it does not happen that " + what)
		}
	}
}

func (c *client) status(cluster string, want link.MirrorStatus) {
	c.Helper()
	c.until(fmt.Sprintf("orders of %s is %s", cluster, want), func() bool {
		m, err := c.clusters[cluster].links.FindMirror(c.Context(), "orders")
		return err == nil && m.Status == want
	})
}

func (c *client) has(cluster string, want ...string) {
	c.Helper()
	c.until(fmt.Sprintf("%s has %q", cluster, want), func() bool {
		info := c.describe(cluster, "orders")
		values, err := c.clusters[cluster].log.Values("orders", 0)
		return info.Partitions == 1 && err == nil && slices.Equal(values, want)
	})
}

func (c *client) describe(cluster, topic string) store.TopicInfo {
	c.Helper()
	info, err := c.clusters[cluster].log.Describe(c.Context(), topic)
	c.check(err)
	return info
}

func (c *client) check(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// shapes has the requests that create each shape of link, as a cluster and a body.
var shapes = map[string][][2]string{
	"destination-initiated": {
		{"west", `{"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east:9092"}]}`},
	},
	"source-initiated": {
		{"west", `{"source_cluster_id":"east","configs":[{"name":"link.mode","value":"DESTINATION"},{"name":"connection.mode","value":"INBOUND"}]}`},
		{"east", `{"destination_cluster_id":"west","configs":[{"name":"link.mode","value":"SOURCE"},{"name":"bootstrap.servers","value":"west:9092"}]}`},
	},
	"bidirectional": {
		{"east", `{"configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"west:9092"}]}`},
		{"west", `{"configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"east:9092"}]}`},
	},
	"bidirectional with an INBOUND half": {
		{"west", `{"remote_cluster_id":"east","configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"connection.mode","value":"INBOUND"}]}`},
		{"east", `{"configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"west:9092"}]}`},
	},
}

// mirror lets west mirror the topic orders, which has one record.
func (c *client) mirror(shape string) {
	c.Helper()
	for _, request := range shapes[shape] {
		c.call("POST", request[0]+"/links?link_name=dr", request[1])
	}
	c.produce("east", "one")
	c.call("POST", "west/links/dr/mirrors", `{"source_topic_name":"orders"}`)
	c.has("west", "one")
}

func TestEachShapeMirrorsAndPromotes(t *testing.T) {
	for shape := range shapes {
		t.Run(shape, func(t *testing.T) {
			c := newClient(t)
			c.mirror(shape)
			if answer := c.send("POST", "/produce/west/orders/rejected", ""); answer.Code != http.StatusConflict {
				t.Errorf("a mirror topic answers a producer with %d", answer.Code)
			}

			c.produce("east", "two")
			c.verb("west", link.Promote)
			c.status("west", link.MirrorStopped)
			c.produce("west", "three")
			c.has("west", "one", "two", "three")
		})
	}
}

func TestInboundHalfNeedsTheOtherHalf(t *testing.T) {
	c := newClient(t)
	c.call("POST", "west/links?link_name=dr", shapes["source-initiated"][0][1])
	c.produce("east", "one")
	if answer := c.send("POST", "/kafka/v3/clusters/west/links/dr/mirrors", `{"source_topic_name":"orders"}`); answer.Code < 400 {
		t.Errorf("a mirror topic is created without a connection: %d", answer.Code)
	}
}

// The server mirrors a topic, reverses it, and restores it after a failover.
func TestServer(t *testing.T) {
	c := newClient(t)
	c.mirror("bidirectional")
	c.verb("west", link.ReverseAndStart)
	c.status("east", link.MirrorActive)
	c.status("west", link.MirrorStopped)
	c.produce("west", "two")
	c.has("east", "one", "two")

	c.verb("east", link.Failover)
	c.status("east", link.MirrorStopped)
	c.produce("west", "given-up")
	c.produce("east", "three")
	c.verb("west", link.TruncateAndRestore)
	c.status("west", link.MirrorActive)
	c.verb("west", link.Promote)
	c.status("west", link.MirrorStopped)
	c.has("west", "one", "two", "three")
	c.has("east", "one", "two", "three")
}

// After the import of an export from before a failover, a mirror topic may have records of producers.
func TestOtherRecordsFailTheMirrorTopic(t *testing.T) {
	c := newClient(t)
	c.mirror("bidirectional")
	west := c.clusters["west"]
	c.verb("west", link.Pause)
	c.until("nothing is fetched", func() bool { return west.monitor.Status().Mirrors == 0 })

	c.check(west.log.WithPartition("orders", 0, func(p *memlog.Partition) { p.Produce(nil, []byte("only-west"), time.Now()) }))
	c.produce("east", "only-east")
	c.produce("east", "more")
	c.verb("west", link.Resume)
	c.status("west", link.MirrorFailed)
	c.has("west", "one", "only-west")
	c.until("the status counts it", func() bool { return west.monitor.Status().Failed == 1 })

	// The stop offsets of another failover include the record that only west has.
	c.verb("west", link.Failover)
	c.status("west", link.MirrorStopped)
	c.verb("east", link.TruncateAndRestore)
	c.until("the restore shows that the logs differ", func() bool {
		m, err := c.clusters["east"].links.FindMirror(t.Context(), "orders")
		return err == nil && m.Reason.ErrorCode == link.TaskInvalidRequest
	})
	c.verb("east", link.Failover)
	c.status("east", link.MirrorStopped)
	c.has("east", "one", "only-east", "more")
}

func TestAFailoverOrASecondDeletionEndsATopicWhoseLogIsGone(t *testing.T) {
	t.Parallel()
	for _, verb := range []link.Verb{link.Failover, link.TruncateAndRestore} {
		t.Run(string(verb), func(t *testing.T) {
			c := newClient(t)
			c.mirror("bidirectional")
			west := c.clusters["west"]
			c.until("the topic has an id", func() bool {
				m, err := west.links.FindMirror(t.Context(), "orders")
				return err == nil && m.TopicID != ""
			})
			if verb == link.Failover {
				c.verb("west", link.Pause)
				c.until("nothing is fetched", func() bool { return west.monitor.Status().Mirrors == 0 })
			} else {
				c.verb("west", link.ReverseAndStart)
				c.status("east", link.MirrorActive)
				c.verb("east", link.Failover)
				c.status("east", link.MirrorStopped)
			}

			west.log.Delete("orders")
			c.verb("west", verb)
			if verb != link.Failover {
				c.until("the missing log is an alarm", func() bool { return errors.Is(west.monitor.Status().Err(), host.ErrLogMissing) })
				c.check(west.Delete(t.Context(), "orders", func() error { return nil }))
			}
			c.until("the mirror topic is gone", func() bool {
				_, err := west.links.FindMirror(t.Context(), "orders")
				return errors.Is(err, store.ErrMirrorNotFound)
			})
		})
	}
}

func TestChangedAddress(t *testing.T) {
	c := newClient(t)
	c.mirror("destination-initiated")
	c.call("PUT", "west/links/dr/configs/bootstrap.servers", `{"value":"east:9092,east2:9092"}`)
	c.produce("east", "two")
	c.has("west", "one", "two")

	// Run learns of a change a moment after its answer, so a Fetch with the old address must have ended first.
	monitor := c.clusters["west"].monitor
	c.verb("west", link.Pause)
	c.until("the topic is not fetched", func() bool { return monitor.Status().Mirrors == 0 })
	c.call("PUT", "west/links/dr/configs/bootstrap.servers", `{"value":"north:9092"}`)
	c.produce("east", "three")
	c.verb("west", link.Resume)
	c.until("Fetch fails", func() bool {
		return slices.ContainsFunc(monitor.Status().Failures, func(f host.Failure) bool { return f.Topic == "orders" })
	})

	c.call("PUT", "west/links/dr/configs/availability.check.ms", `{"value":"10"}`)
	c.status("west", link.MirrorSourceUnavailable)
	c.verb("west", link.Failover)
	c.status("west", link.MirrorStopped)
	c.has("west", "one", "two")
}

func TestUnknownCluster(t *testing.T) {
	c := newClient(t)
	for _, path := range []string{"/produce/north/orders/one", "/kafka/v3/clusters/north/links?link_name=dr"} {
		if answer := c.send("POST", path, "{}"); answer.Code != http.StatusNotFound {
			t.Errorf("%s: %d", path, answer.Code)
		}
	}
}

func TestAMalformedQueryLosesNoDryRun(t *testing.T) {
	c := newClient(t)
	const inbound = `{"source_cluster_id":"east","configs":[{"name":"connection.mode","value":"INBOUND"}]}`
	if answer := c.send("POST", "/kafka/v3/clusters/west/links?link_name=dr&amp;validate_only=true", inbound); answer.Code != http.StatusBadRequest {
		t.Errorf("status %d, want 400: %s", answer.Code, answer.Body)
	}
}

// A client and CreateMirror create the same topic at the same time. Only one of them succeeds.
func TestCreateRace(t *testing.T) {
	c := newClient(t)
	c.mirror("destination-initiated")
	ctx, east, west := t.Context(), c.clusters["east"], c.clusters["west"]
	rounds := 3000
	if testing.Short() {
		rounds = 300
	}

	for i := range rounds {
		topic := fmt.Sprint("t", i)
		if err := errors.Join(east.create(ctx, topic, 1, nil), east.produce(ctx, topic, 0, nil, []byte("east"))); err != nil {
			t.Fatal(err)
		}

		var produced, created error
		var both sync.WaitGroup
		both.Go(func() { produced = west.create(ctx, topic, 1, nil) })
		both.Go(func() {
			_, created = west.links.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
		})
		both.Wait()
		if (produced == nil) == (created == nil) {
			t.Fatalf("round %d: the client gets %v, CreateMirror %v", i, produced, created)
		}

		if created == nil { // so that it is not fetched any more
			if _, err := west.links.AlterMirror(ctx, "dr", topic, link.Pause, nil); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestThousandAppendsReadTheStoreOnce(t *testing.T) {
	backend := faultkv.New(memstore.New(nil))
	links, err := store.New("east", backend, nil)
	if err != nil {
		t.Fatal(err)
	}

	east, _ := newBrokers()
	east.use(links)
	before := backend.Count(faultkv.Get)
	if err := east.create(t.Context(), "orders", 1, nil); err != nil {
		t.Fatal(err)
	}
	for range 1000 {
		if err := east.produce(t.Context(), "orders", 0, nil, []byte("record")); err != nil {
			t.Fatal(err)
		}
	}
	if reads := backend.Count(faultkv.Get) - before; reads != 1 {
		t.Errorf("the store was read %d times", reads)
	}
}

func TestAMirrorTopicBeginsAtItsStartOffset(t *testing.T) {
	c := newClient(t)
	c.call("POST", "west/links?link_name=dr", string(link.NewCreateRequest("bootstrap.servers", "east:9092", "mirror.start.offset.spec", "latest").AppendJSON(nil)))
	c.produce("east", "skipped")
	c.call("POST", "west/links/dr/mirrors", `{"source_topic_name":"orders"}`)
	c.until("the mirror topic begins at 1", func() bool {
		return slices.Equal(c.describe("west", "orders").StartOffsets, []int64{1})
	})
}

// Both clusters run their cleaner. The mirror topic loses old records only when its source does.
func TestRetention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startClient(t)
		east, west := c.clusters["east"], c.clusters["west"]
		c.check(east.create(t.Context(), "orders", 1, map[string]string{"retention.ms": "60000"}))
		c.mirror("destination-initiated")
		go west.cleanEvery(t.Context(), time.Second)

		time.Sleep(2 * time.Minute)
		c.produce("east", "two")
		c.has("west", "one", "two")

		go east.cleanEvery(t.Context(), time.Second)
		c.has("east", "two")
		c.has("west", "two")
		if got := c.send("GET", "/topics/west/orders", "").Body.String(); got != `["two"]`+"\n" {
			t.Errorf("a consumer gets %s", got)
		}
	})
}

func TestAMirrorTopicIsCompactedOnlyWhenItNeedsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startClient(t)
		ctx, east, west := t.Context(), c.clusters["east"], c.clusters["west"]
		c.check(east.create(ctx, "orders", 1, map[string]string{"cleanup.policy": "compact"}))
		c.mirror("destination-initiated")
		c.check(east.produce(ctx, "orders", 0, []byte("k"), []byte("old")))
		c.has("west", "one", "old")
		c.check(west.log.WithTopic("orders", func(topic *memlog.Topic) {
			if topic.NeedsCompaction(time.Now()) {
				t.Error("a topic without a replaced record needs a compaction")
			}
		}))

		c.check(east.produce(ctx, "orders", 0, []byte("k"), []byte("new")))
		c.has("west", "one", "old", "new")
		c.check(west.clean(ctx, "orders", time.Now()))
		c.has("west", "one", "new")
	})
}

func TestATopicThatHangsDoesNotStopTheCleaner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startClient(t)
		ctx, east := t.Context(), c.clusters["east"]
		c.check(errors.Join(east.create(ctx, "hangs", 1, nil), east.create(ctx, "orders", 1, map[string]string{"retention.ms": "5000"})))
		go east.Write(ctx, "hangs", func() error {
			<-ctx.Done()
			return nil
		})
		c.produce("east", "one")

		go east.cleanEvery(ctx, time.Second)
		c.has("east")
	})
}

func TestCleaningFollowsTheConfigs(t *testing.T) {
	const hour = "3600000"
	for _, tt := range []struct {
		name    string
		configs map[string]string
		after   time.Duration
		want    []string
	}{
		{"no configs", nil, 1000 * time.Hour, []string{"old", "new", "deleted", "", "no key"}},
		{"within the retention", map[string]string{"retention.ms": hour}, time.Minute, []string{"old", "new", "deleted", "", "no key"}},
		{"beyond the retention", map[string]string{"retention.ms": hour}, 2 * time.Hour, nil},
		{"no limit", map[string]string{"retention.ms": "-1"}, time.Hour, []string{"old", "new", "deleted", "", "no key"}},
		{"the greatest limit", map[string]string{"retention.ms": "9223372036854775807"}, time.Hour, []string{"old", "new", "deleted", "", "no key"}},
		{"only compacted", map[string]string{"cleanup.policy": "compact", "retention.ms": hour}, 2 * time.Hour, []string{"new", "", "no key"}},
		{"an old tombstone", map[string]string{"cleanup.policy": "compact"}, 25 * time.Hour, []string{"new", "no key"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := startClient(t)
			ctx, east := t.Context(), c.clusters["east"]
			c.check(errors.Join(
				east.create(ctx, "orders", 1, tt.configs),
				east.produce(ctx, "orders", 0, []byte("a"), []byte("old")),
				east.produce(ctx, "orders", 0, []byte("a"), []byte("new")),
				east.produce(ctx, "orders", 0, []byte("b"), []byte("deleted")),
				east.produce(ctx, "orders", 0, []byte("b"), nil),
				east.produce(ctx, "orders", 0, nil, []byte("no key")),
				east.clean(ctx, "orders", time.Now().Add(tt.after)),
			))
			if got, err := east.log.Values("orders", 0); err != nil || !slices.Equal(got, tt.want) {
				t.Errorf("the topic has %q, %v; want %q", got, err, tt.want)
			}
		})
	}
}
