package kafkasource_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

func describeAll(ctx context.Context, t *testing.T, c *kafkasource.Cluster, isFinal bool, names ...string) map[string]host.SourceTopic {
	t.Helper()
	request := host.DescribeRequest{Final: isFinal}
	for _, name := range names {
		request.Topics = append(request.Topics, host.TopicQuery{Name: name, Epochs: []int32{0}})
	}
	answer, err := c.Source(kafkasource.Everything).Describe(ctx, request)
	must(t, err)
	if answer.ClusterID != "east" {
		t.Errorf("the cluster is %q", answer.ClusterID)
	}
	return answer.Topics
}

func TestManyTopicsShareTheirRequests(t *testing.T) {
	t.Parallel()
	names := make([]string, 200)
	for i := range names {
		names[i] = fmt.Sprint("topic-", i)
	}
	fake := newFake(t, kfake.NumBrokers(2), kfake.SeedTopics(2, names...))
	c := connect(t, fake)
	var requests atomic.Int32
	fake.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		if request.Key() != kmsg.ApiVersions.Int16() {
			requests.Add(1)
		}
		return nil, nil, false
	})

	topics := describeAll(t.Context(), t, c, false, names...)
	for _, name := range names {
		if got := topics[name]; fmt.Sprint(got.StartOffsets, got.StableOffsets, got.EndOffsets, got.LeaderEnds, got.Epochs) != "[0 0] [0 0] [0 0] [0 0] [{0 0} {-1 -1}]" {
			t.Fatalf("%s is %+v", name, got)
		}
	}
	if requests.Load() > 2+2*4+1 { // the client may ask for the brokers by itself
		t.Errorf("%d requests", requests.Load())
	}
}

func TestQuestionsOfAPeerShareTheirRequests(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.SeedTopics(1, "orders"))
	c, pool := connect(t, fake), newPool(t)
	peer, err := pool.Dial(t.Context(), newLink("bootstrap.servers", fake.ListenAddrs()[0]))
	must(t, err)
	requests := fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Metadata}, Observe: true, Count: -1})

	const callers = 200
	var asking sync.WaitGroup
	for i := range callers {
		asking.Go(func() {
			r := &kgo.Record{Topic: "orders"}
			produced := c.Client.ProduceSync(t.Context(), r).FirstErr()
			name := []string{"orders", "missing"}[i%2]
			got, err := peer.PeerTopic(t.Context(), link.ID{}, name)
			if produced != nil || err != nil || got.Exists != (name == "orders") || got.Exists && got.EndOffsets[0] <= r.Offset {
				t.Errorf("after offset %d, %s is %+v; %v, %v", r.Offset, name, got, produced, err)
			}
		})
	}
	asking.Wait()
	if requests.Hits() > callers/2 {
		t.Errorf("%d requests for metadata", requests.Hits())
	}
}

func TestTroubleOfOneTopicStaysWithIt(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.SeedTopics(1, "orders", "denied", "changing"))
	c := connect(t, fake)
	fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeConfigs}, Resource: "denied", Err: kerr.TopicAuthorizationFailed, Count: -1})
	fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Metadata}, Topic: "changing", Err: kerr.LeaderNotAvailable, Count: -1})

	topics := describeAll(t.Context(), t, c, true, "orders", "denied", "changing", "missing")
	missing, hasMissing := topics["missing"]
	if !topics["orders"].Exists || topics["denied"].Reason.ErrorCode != "AUTHORIZATION_ERROR" || !hasMissing || missing.Exists || len(topics) != 3 {
		t.Errorf("the topics are %+v", topics)
	}
}

func TestSilentBrokerMakesOnlyItsPartitionsUnknown(t *testing.T) {
	inVirtualTime(t, []kfake.Opt{kfake.Ports(9092, 9093), kfake.SeedTopics(2, "orders")}, func(t *testing.T, fake *kfake.Cluster, c *kafkasource.Cluster) {
		for p := range int32(2) {
			must(t, fake.MoveTopicPartition("orders", p, p))
		}
		produce(t, c, 0, "a")
		fake.ControlKey(kmsg.ListOffsets.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			return nil, nil, fake.CurrentNode() == 1 // handled without an answer
		})

		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		if got := describeAll(ctx, t, c, true, "orders")["orders"]; fmt.Sprint(got.StartOffsets, got.EndOffsets, got.LeaderEnds) != "[0 -1] [1 -1] [1 -1]" {
			t.Errorf("the topic is %+v", got)
		}
	})
}

func TestSilentLeaderIsNotCalledMissing(t *testing.T) {
	inVirtualTime(t, []kfake.Opt{kfake.SeedTopics(1, "orders")}, func(t *testing.T, fake *kfake.Cluster, c *kafkasource.Cluster) {
		fake.ControlKey(kmsg.ListOffsets.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			return nil, nil, true // handled without an answer
		})

		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		if got := describeAll(ctx, t, c, false, "orders")["orders"]; !strings.Contains(got.Reason.ErrorMessage, "does not answer in time") {
			t.Errorf("the topic is %+v", got)
		}
	})
}

func TestOneReadHasManyTopics(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.SeedTopics(2, "orders", "replaced", "denied"))
	c := connect(t, fake)
	produce(t, c, 0, "a", "b")
	produce(t, c, 1, "c")
	orders := describe(t, c)
	replaced, err := c.Describe(t.Context(), "replaced", nil)
	must(t, err)
	denied, err := c.Describe(t.Context(), "denied", nil)
	must(t, err)
	_, err = c.Admin.DeleteTopic(t.Context(), "replaced")
	must(t, err)
	must(t, fake.CreateTopic("replaced", 2, nil))
	fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: "denied", Err: kerr.TopicAuthorizationFailed, Count: -1})

	for name, test := range map[string]struct {
		spans []host.Span
		want  string
	}{
		"each has its own answer": {
			[]host.Span{spanOf(orders, 1, 0), spanOf(&replaced, 0, 0), spanOf(&denied, 0, 0), spanOf(orders, 0, 1)},
			"0:1 1:outdated 2:AUTHORIZATION_ERROR 3:2",
		},
		"nothing new":    {[]host.Span{spanOf(orders, 0, 2), spanOf(orders, 1, 0)}, "1:1"},
		"beyond the end": {[]host.Span{spanOf(orders, 0, 3)}, "0:outdated"},
	} {
		if got := readOnce(t, connect(t, fake), test.spans...); got != test.want { // that client has not seen the brokers
			t.Errorf("%s: read %q, want %q", name, got, test.want)
		}
	}

	twice := host.ReadRequest{Spans: []host.Span{spanOf(orders, 0, 0), spanOf(orders, 0, 1)}}
	if answer, err := c.Source(kafkasource.Everything).Read(t.Context(), twice); err == nil {
		t.Errorf("two spans of a partition get %+v", answer)
	}
}

func TestWaitingReadDelaysNoOther(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.SeedTopics(2, "orders"))
	c := connect(t, fake)
	produce(t, c, 0, "a")
	orders := describe(t, c)

	fetches := fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Observe: true, Count: -1})
	var waiting sync.WaitGroup
	waiting.Go(func() {
		request := host.ReadRequest{Spans: []host.Span{spanOf(orders, 1, 0)}, MaxBytes: 1 << 20, MaxWait: 10 * time.Minute}
		if answer, err := c.Source(kafkasource.Committed).Read(t.Context(), request); len(answer.Chunks) != 1 || err != nil {
			t.Errorf("the waiting read has got %+v, %v", answer, err)
		}
	})
	must(t, fetches.Wait(t.Context(), 1))

	connections := fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ApiVersions}, Observe: true, Count: -1})
	for range 20 {
		if got := readOnce(t, c, spanOf(orders, 0, 0)); got != "0:1" {
			t.Fatalf("read %s", got)
		}
	}
	if connections.Hits() > 2 { // a handshake may need two requests
		t.Errorf("20 reads have made %d handshakes", connections.Hits())
	}
	produce(t, c, 1, "b")
	waiting.Wait()
}

func TestThrottleIsReported(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.SeedTopics(1, "orders"))
	c := connect(t, fake)
	produce(t, c, 0, "a")
	fake.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		answer := request.ResponseKind().(*kmsg.FetchResponse)
		answer.ThrottleMillis = 600_000
		return answer, nil, true
	})

	span := spanOf(describe(t, c), 0, 0)
	answer, err := c.Source(kafkasource.Everything).Read(t.Context(), host.ReadRequest{Spans: []host.Span{span}, MaxBytes: 1})
	if answer.Throttle != 10*time.Minute || len(answer.Chunks) != 0 || err != nil {
		t.Errorf("the answer is %+v, %v", answer, err)
	}
	if got := readOnce(t, c, span); got != "0:1" { // the throttled connection is not used
		t.Errorf("read %s", got)
	}
}

func TestAQuotaOnRequestsIsNamed(t *testing.T) {
	inVirtualTime(t, []kfake.Opt{kfake.SeedTopics(1, "orders")}, func(t *testing.T, fake *kfake.Cluster, c *kafkasource.Cluster) {
		fake.ControlKey(kmsg.ListOffsets.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
			answer := request.ResponseKind().(*kmsg.ListOffsetsResponse)
			answer.ThrottleMillis = 600_000
			answer.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: "orders", Partitions: []kmsg.ListOffsetsResponseTopicPartition{{}}}}
			return answer, nil, true
		})

		ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
		defer cancel()
		if got := describeAll(ctx, t, c, false, "orders")["orders"]; !strings.Contains(got.Reason.ErrorMessage, "a quota on requests") {
			t.Errorf("the topic is %+v", got)
		}
	})
}

func TestIdlePartitionsAreNotSentAgain(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.SeedTopics(40, "orders"))
	c := connect(t, fake, kgo.ProducerBatchCompression(kgo.NoCompression()))
	orders := describe(t, c)
	var spans []host.Span
	for p := range orders.Partitions {
		spans = append(spans, spanOf(orders, p, 0))
	}

	var sent atomic.Int32
	var evicts atomic.Bool
	fake.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		for _, t := range request.(*kmsg.FetchRequest).Topics {
			sent.Add(int32(len(t.Partitions)))
		}
		answer := request.ResponseKind().(*kmsg.FetchResponse)
		answer.ErrorCode = kerr.FetchSessionIDNotFound.Code
		return answer, nil, evicts.Swap(false)
	})
	expect := func(step string, spans []host.Span, chunks string, partitions int32) {
		t.Helper()
		if got := readOnce(t, c, spans...); got != chunks || sent.Load() != partitions {
			t.Errorf("%s: read %q by sending %d partitions, want %q and %d", step, got, sent.Load(), chunks, partitions)
		}
		sent.Store(0)
	}

	expect("first", spans, "", 40)
	expect("idle", spans, "", 0)
	produce(t, c, 5, "a")
	expect("a record", spans, "5:1", 0)
	expect("the answer was not used", spans, "5:1", 0)
	spans[5].From = 1
	expect("advanced", spans, "", 1)

	produce(t, c, 39, "b")
	expect("without a partition", spans[:39], "", 0)
	expect("with it again", spans, "39:1", 1)
	evicts.Store(true)
	expect("evicted", spans, "39:1", 40)

	produce(t, c, 39, strings.Repeat("x", 200_000))
	expect("a large answer", spans, "39:2", 0)
	expect("after it", spans, "39:2", 40)
}

func TestSourceWithoutTopicIDsIsNamed(t *testing.T) {
	t.Parallel()
	c := connect(t, newFake(t, kfake.SeedTopics(1, "orders")), kgo.MaxVersions(kversion.V2_7_0()))
	if got := describeAll(t.Context(), t, c, false, "orders")["orders"]; !strings.Contains(got.Reason.ErrorMessage, "inter.broker.protocol.version") {
		t.Errorf("the topic is %+v", got)
	}
}

// After a move to another disk, a leader knows only the epochs that have records. Its present epoch is 2 here, and its high
// watermark 3.
func TestLeaderThatHasForgottenEpochs(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		start, copied int32
		known         map[int32]int64
		want          string // the end, the leader's end, and the end of the copied epoch
	}{
		"nothing is copied":                 {0, -1, map[int32]int64{1: 3}, "[3] [3] [{-1 -1}]"},
		"an earlier epoch is copied":        {0, 1, map[int32]int64{1: 3}, "[3] [3] [{1 3}]"},
		"its last records lack replicas":    {0, 1, map[int32]int64{1: 5}, "[3] [5] [{1 5}]"},
		"an earlier epoch has expired":      {3, 1, nil, "[3] [3] [{1 3}]"},
		"the present epoch has expired":     {3, 2, nil, "[3] [3] [{2 3}]"},
		"the copied epoch was cut off":      {0, 1, map[int32]int64{0: 3}, "[3] [3] [{-1 -1}]"},
		"the copy is newer than the leader": {3, 3, nil, "[-1] [-1] [{-1 -1}]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fake := newFake(t, kfake.SeedTopics(1, "orders"))
			produce(t, connect(t, fake), 0, "a", "b", "c")
			must(t, fake.DeleteRecords("orders", 0, int64(c.start)))
			for range 2 {
				must(t, fake.MoveTopicPartition("orders", 0, 0))
			}
			fake.ControlKey(kmsg.OffsetForLeaderEpoch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
				fake.KeepControl()
				found := kmsg.OffsetForLeaderEpochResponseTopicPartition{LeaderEpoch: -1, EndOffset: -1}
				asked := request.(*kmsg.OffsetForLeaderEpochRequest).Topics[0].Partitions[0].LeaderEpoch
				if end, ok := c.known[asked]; ok {
					found.LeaderEpoch, found.EndOffset = asked, end
				}
				answer := request.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
				answer.Topics = []kmsg.OffsetForLeaderEpochResponseTopic{{Topic: "orders", Partitions: []kmsg.OffsetForLeaderEpochResponseTopicPartition{found}}}
				return answer, nil, true
			})

			got := describe(t, connect(t, fake), c.copied)
			if fmt.Sprint(got.EndOffsets, got.LeaderEnds, got.Epochs) != c.want || got.Leaders[0].Term != 2 || got.LeaderErr != nil {
				t.Errorf("the topic is %+v, want %s", got, c.want)
			}
		})
	}
}

func TestOnlyIncludedConfigsAreRead(t *testing.T) {
	t.Parallel()
	fake := newFake(t)
	must(t, fake.CreateTopic("orders", 1, map[string]string{"retention.ms": "5000", "segment.ms": "60000"}))
	var asked atomic.Pointer[kmsg.DescribeConfigsRequest]
	fake.ControlKey(kmsg.DescribeConfigs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		asked.Store(request.(*kmsg.DescribeConfigsRequest))
		return nil, nil, false
	})

	for name, c := range map[string]struct {
		configs []string
		want    string
	}{
		"the default": {nil, "min.compaction.lag.ms max.compaction.lag.ms max.message.bytes retention.bytes retention.ms delete.retention.ms cleanup.policy message.timestamp.type"},
		"a list":      {[]string{"topic.config.sync.include", "retention.ms, cleanup.policy"}, "retention.ms cleanup.policy"},
	} {
		l := newLink(append(c.configs, "bootstrap.servers", fake.ListenAddrs()[0])...)
		all, err := newPool(t).TopicConfigs(t.Context(), &l, []string{"orders"})
		must(t, err)
		if got := all["orders"]; fmt.Sprint(got.Set) != "map[retention.ms:5000]" || got.Defaults["cleanup.policy"] != "delete" {
			t.Errorf("%s: the configs are %v", name, got)
		}
		if r := asked.Load(); strings.Join(r.Resources[0].ConfigNames, " ") != c.want || r.IncludeSynonyms {
			t.Errorf("%s: the request is %+v, want %s without synonyms", name, r, c.want)
		}
	}
}
