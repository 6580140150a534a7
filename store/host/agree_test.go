package host_test

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/servertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
	"github.com/clusterlink-go/clusterlink/validate"
)

// servers are two brokers on Run, as a [servertest.Admin]. They need virtual time.
type servers struct {
	t       *testing.T
	brokers map[string]*broker
	stops   []func() error
	changed bool
}

func (s *servers) Reset(context.Context) error {
	var errs []error
	for _, stop := range s.stops {
		errs = append(errs, stop())
	}

	east, west := newBrokers(s.t)
	s.brokers, s.stops = map[string]*broker{"east": east, "west": west}, []func() error{east.run(), west.run()}
	return errors.Join(errs...)
}

// Settle sleeps until the slowest link has failed its probes, and has had two rounds of each task.
func (s *servers) Settle(ctx context.Context) error {
	if !s.changed {
		return nil
	}
	s.changed = false

	var longest time.Duration
	for _, b := range s.brokers {
		page, err := b.cluster.ListLinks(asAdmin(ctx), store.PageQuery{})
		if err != nil {
			return err
		}
		for _, l := range page.Links {
			longest = max(longest, settleTime(&l))
		}
	}
	time.Sleep(longest + 15*time.Second) // for the pauses after failures, and the first last sync
	synctest.Wait()                      // for a probe that begins in this instant
	return nil
}

func settleTime(l *store.Link) time.Duration {
	longest := 6 * l.Duration("availability.check.ms")
	switch {
	case l.Displayed() == link.LinkPaused:
		return 0
	case l.Mode == link.ModeSource:
		return longest
	}

	longest = max(longest, l.Duration("cluster.link.retry.timeout.ms"))
	for i, period := range []string{"consumer.offset.sync.ms", "metadata.max.age.ms", "acl.sync.ms", "topic.config.sync.ms"} {
		if l.Tasks[i].State != link.TaskNotConfigured {
			longest = max(longest, 2*l.Duration(period))
		}
	}
	return longest
}

// change returns the broker of a call that may change something.
func (s *servers) change(cluster string) *broker {
	s.changed = true
	return s.brokers[cluster]
}

func (s *servers) Do(ctx context.Context, call store.Call) store.Reply {
	b := s.brokers[call.Cluster]
	if method, _ := trace.Request(&call); method != "GET" {
		s.changed = true
	}

	info, _ := b.Topic(ctx, call.Topic)
	var err error
	switch call.Operation {
	case trace.OpCreateTopic:
		err = b.createTopic(ctx, call.Body)
	case trace.OpDeleteTopic:
		err = errors.New("no such topic")
		if info.Exists {
			b.remove(call.Topic)
			err = seam.Of(b.cluster).TopicDeleted(ctx, call.Topic)
		}
	case trace.OpProduce:
		err = errors.New("no such topic, or it is read-only")
		if m, unknown := b.cluster.FindMirror(ctx, call.Topic); info.Exists && (unknown != nil || m.Writable()) {
			b.produce(call.Topic, append([]int64{info.EndOffsets[0] + 1}, info.EndOffsets[1:]...)...)
			err = nil
		}
	default:
		return b.cluster.Do(asAdmin(ctx), call)
	}

	if err != nil {
		return store.Reply{Status: 400, Err: err}
	}
	return store.Reply{Status: 200}
}

func (b *broker) createTopic(ctx context.Context, body []byte) error {
	var topic struct {
		Name       string `json:"topic_name"`
		Partitions int    `json:"partitions_count"`
	}
	if err := errors.Join(json.Unmarshal(body, &topic), link.CheckTopic(topic.Name)); err != nil {
		return err
	}
	if info, _ := b.Topic(ctx, topic.Name); info.Exists {
		return store.ErrTopicExists
	}
	b.produce(topic.Name, make([]int64, topic.Partitions)...)
	return nil
}

func (s *servers) CommitOffsets(_ context.Context, cluster, group, topic string, offsets []int64) error {
	s.change(cluster).commit(group, topic, offsets...)
	return nil
}

func (s *servers) SetGroupActive(_ context.Context, cluster, group string, active bool) error {
	s.change(cluster).setActive(group, active)
	return nil
}

func (s *servers) SetTopicConfig(_ context.Context, cluster, topic, key, value string) error {
	s.change(cluster).setConfig(topic, key, value)
	return nil
}

func (s *servers) SetACL(ctx context.Context, cluster string, acl validate.ACL, present bool) error {
	b := s.change(cluster)
	b.with(func() {
		b.acls = slices.DeleteFunc(b.acls, func(a validate.ACL) bool { return a == acl })
		if present {
			b.acls = append(b.acls, acl)
		}
	})
	return nil
}

func (s *servers) Offsets(_ context.Context, cluster, group, topic string) ([]int64, error) {
	return s.brokers[cluster].committed(group, topic), nil
}

func (s *servers) TopicConfigs(_ context.Context, cluster, topic string) (configs map[string]string, _ error) {
	b := s.brokers[cluster]
	b.with(func() { configs = maps.Clone(b.Named(topic).Configs) })
	return configs, nil
}

func (s *servers) ACLs(ctx context.Context, cluster string) ([]validate.ACL, error) {
	return s.brokers[cluster].ACLs(ctx, nil)
}

// shortPeriods let the servers settle in half a minute.
var shortPeriods = []string{
	"availability.check.ms", "1500", "cluster.link.retry.timeout.ms", "5000", "metadata.max.age.ms", "5000", "consumer.offset.sync.ms", "5000",
}

func TestMain(m *testing.M) {
	if os.Getenv("RAPID_CHECKS") == "" {
		if err := errors.Join(flag.Set("rapid.seed", "1"), flag.Set("rapid.checks", "10")); err != nil {
			panic(err)
		}
	}
	os.Exit(m.Run())
}

func TestRunAgreesWithTheSimulator(t *testing.T) {
	testsize.Checks(t, 1)
	testsize.Soak(t, 30)
	synctest.Test(t, func(t *testing.T) {
		system := &servers{t: t}
		servertest.Run(t, system, &servertest.Options{Configs: shortPeriods, LastKnownLags: true})
	})
}

// The tasks of a paused half do not learn that the other half is missing.
func TestPausedHalfAgreesWithTheSimulator(t *testing.T) {
	const calls = `{"method":"POST","path":"/clusters/east/links?link_name=L","body":{"remote_cluster_id":"west","configs":[` +
		`{"name":"cluster.link.paused","value":"true"},{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"west.example.com:9092"}]}}
{"method":"GET","path":"/clusters/east/links/L?include_tasks=true"}
`
	synctest.Test(t, func(t *testing.T) {
		if err := servertest.Replay(t.Context(), &servers{t: t}, strings.NewReader(calls), nil); err != nil {
			t.Error(err)
		}
	})
}

// A stopped mirror topic prevents a second one of its source topic, also under another prefix. Its name stays taken.
func TestAutoCreateAfterAChangedPrefixAgreesWithTheSimulator(t *testing.T) {
	const calls = `{"method":"POST","path":"/clusters/east/topics","body":{"partitions_count":2,"topic_name":"T"}}
{"method":"POST","path":"/clusters/west/links?link_name=L","body":{"source_cluster_id":"east","configs":[` +
		`{"name":"bootstrap.servers","value":"east.example.com:9092"},{"name":"cluster.link.prefix","value":"q-"},` +
		`{"name":"auto.create.mirror.topics.enable","value":"true"},{"name":"auto.create.mirror.topics.filters","value":` +
		`"{\"topicFilters\":[{\"name\":\"*\",\"patternType\":\"LITERAL\",\"filterType\":\"INCLUDE\"}]}"}]}}
{"method":"POST","path":"/clusters/west/links/L/mirrors:failover","body":{"mirror_topic_names":["q-T"]}}
{"method":"DELETE","path":"/clusters/west/links/L/configs/cluster.link.prefix"}
{"method":"GET","path":"/clusters/west/links"}
{"method":"POST","path":"/clusters/east/topics","body":{"partitions_count":2,"topic_name":"q-T"}}
{"method":"GET","path":"/clusters/west/links/L?include_tasks=true"}
`
	synctest.Test(t, func(t *testing.T) {
		if err := servertest.Replay(t.Context(), &servers{t: t}, strings.NewReader(calls), &servertest.Options{LastKnownLags: true}); err != nil {
			t.Error(err)
		}
	})
}

// Run creates the log of a mirror topic only when its link is resumed.
func TestMirrorTopicOfAPausedLinkAgreesWithTheSimulator(t *testing.T) {
	const calls = `{"method":"POST","path":"/clusters/east/topics","body":{"partitions_count":2,"topic_name":"T"}}
{"method":"POST","path":"/clusters/west/links?link_name=L","body":{"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}]}}
{"method":"PUT","path":"/clusters/west/links/L/configs/cluster.link.paused","body":{"value":"true"}}
{"method":"POST","path":"/clusters/west/links/L/mirrors","body":{"configs":[{"name":"segment.ms","value":"3600000"}],"source_topic_name":"T"}}
{"method":"PUT","path":"/clusters/west/links/L/configs/cluster.link.paused","body":{"value":"false"}}
`
	synctest.Test(t, func(t *testing.T) {
		if err := servertest.Replay(t.Context(), &servers{t: t}, strings.NewReader(calls), &servertest.Options{LastKnownLags: true}); err != nil {
			t.Error(err)
		}
	})
}
