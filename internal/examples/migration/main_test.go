package main

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// expectCommand runs the command, whose output must match the patterns. It returns that output.
func expectCommand(t *testing.T, args []string, code int, patterns ...string) string {
	t.Helper()
	return expectCommandIn(t.Context(), t, args, code, patterns...)
}

func expectCommandIn(ctx context.Context, t *testing.T, args []string, code int, patterns ...string) string {
	t.Helper()
	var out strings.Builder
	got := command(ctx, args, &out, &out)
	if got != code {
		t.Errorf("the exit code is %d, want %d", got, code)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(out.String()) {
			t.Errorf("the output lacks %s", pattern)
		}
	}
	t.Log("\n" + out.String())
	return out.String()
}

// TestMigrationFromKafka runs the command of the README.
func TestMigrationFromKafka(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts Apache Kafka")
	}
	kafka.SkipIfMissing(t)
	t.Parallel()
	expectCommand(t, nil, 0,
		`orders +ACTIVE, lag 0`, `orders +STOPPED`,
		`customers +equal: 1001 records from the offsets \[0\] to \[2001\]`,
		`orders +equal: 87000 records from the offsets \[1000 1000 1000\] to \[30000 30000 30000\]`,
		`payments +equal: 600 records from the offsets \[0 0\] to \[459 459\]`,
		`All topics are promoted and equal.\n$`)
}

func TestCommand(t *testing.T) {
	t.Parallel()
	source := func(t *testing.T) (*fakeSource, []string) {
		t.Parallel()
		f := newFakeSource(t, 1, nil)
		f.produce(0, "a", "b")
		return f, []string{"-bootstrap", f.ListenAddrs()[0], "-quiet", "0s"}
	}

	t.Run("configs from a file", func(t *testing.T) {
		f, _ := source(t)
		file := filepath.Join(t.TempDir(), "link.properties")
		must(t, os.WriteFile(file, []byte("bootstrap.servers="+f.ListenAddrs()[0]+"\ncluster.link.prefix=old.\n"), 0o600))
		if out := expectCommand(t, []string{"-config", file, "-quiet", "0s"}, 0, `orders +equal: 2 records`); strings.Contains(out, "Passed") {
			t.Error("a loss is reported")
		}
	})
	t.Run("open transaction", func(t *testing.T) {
		f, args := source(t)
		f.begin("open")
		expectCommand(t, append(args, "-patience", "6s"), 1, `PENDING_STOPPED: a transaction is open`, `not promoted: orders`)
	})
	t.Run("source grows afterwards", func(t *testing.T) {
		f, args := source(t)
		var out strings.Builder
		code := command(t.Context(), args, writerFunc(func(text []byte) (int, error) {
			if strings.HasPrefix(string(text), "Comparing") {
				f.produce(0, "late")
			}
			return out.Write(text)
		}), &out)
		if code != 1 || !strings.Contains(out.String(), "NOT EQUAL: partition 0 ends at 2, but at the source at 3") {
			t.Errorf("exit code %d after\n%s", code, &out)
		}
	})
	t.Run("removed records", func(t *testing.T) {
		f, args := source(t)
		f.produce(0, "c")
		f.ControlKey(kmsg.Fetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			f.DropControl()
			f.SleepControl(func() { must(t, f.DeleteRecords("orders", 0, 2)) })
			return nil, nil, false
		})
		expectCommand(t, args, 0, `orders +Passed: the source removed records before they were copied\n`, `orders +equal: 1 records`)
	})
	t.Run("no permission", func(t *testing.T) {
		f, args := source(t)
		f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Err: kerr.TopicAuthorizationFailed, Count: -1})
		expectCommand(t, append(args, "-patience", "4s"), 1, `TOPIC_AUTHORIZATION_FAILED`)
	})
	t.Run("missing topic", func(t *testing.T) {
		_, args := source(t)
		expectCommand(t, append(args, "-topics", "orders,typo"), 1, `topic typo: the source has no such topic\n$`)
	})
	t.Run("unreadable topic", func(t *testing.T) {
		t.Parallel()
		allow := func(topic string, right kmsg.ACLOperation) kfake.ACL {
			return kfake.ACL{Resource: kmsg.ACLResourceTypeTopic, Name: topic, Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: right, Allow: true}
		}
		// A client without a login is the user ANONYMOUS. It sees secret in the list of topics, but not hidden.
		rights := kfake.User("PLAIN", "ANONYMOUS", "", allow("orders", kmsg.ACLOperationAll), allow("secret", kmsg.ACLOperationDescribe))
		f := newFakeSource(t, 1, nil, kfake.EnableACLs(), rights, kfake.SeedTopics(1, "secret", "hidden"))
		f.produce(0, "a", "b")

		args := []string{"-bootstrap", f.ListenAddrs()[0], "-quiet", "0s"}
		expectCommand(t, args, 0, `orders +equal`, `All readable topics are promoted and equal; skipped: secret.\n$`)
		expectCommand(t, append(args, "-topics", "orders,secret"), 1, `topic secret: the link's user lacks the right READ`)
		expectCommand(t, append(args, "-topics", "orders,hidden"), 1, `topic hidden: the link's user lacks the right READ`)
	})
	t.Run("no right to configs", func(t *testing.T) {
		f, args := source(t)
		f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeConfigs}, Err: kerr.TopicAuthorizationFailed, Count: -1})
		expectCommand(t, append(args, "-patience", "4s"), 1, `needs the right DESCRIBE_CONFIGS`)
	})
	t.Run("many partitions", func(t *testing.T) {
		t.Parallel()
		f := newFakeSource(t, 200, nil)
		f.produce(199, "a")
		expectCommand(t, []string{"-bootstrap", f.ListenAddrs()[0], "-quiet", "0s"}, 0, `orders +equal: 1 records in 200 partitions\n`)
	})
	t.Run("forgotten producer", func(t *testing.T) {
		f, args := source(t)
		defer (&limitedSource{t: t, client: f.client}).keepProducing("orders", 1, 300*time.Millisecond)()
		out := expectCommand(t, append(args, "-quiet", "4s", "-patience", "1s"), 1, `not promoted: orders\norders: its source is still growing; stop its producers`)
		if strings.Contains(out, "STOPPED") {
			t.Error("the promotion was requested")
		}
	})
	t.Run("progress", func(t *testing.T) {
		t.Parallel()
		n := newNetwork(t, 0)
		f := newFakeSource(t, 1, nil, n.toFake())
		newLimitedSource(t, n, false).put("orders", 0, 200, 1, 10_000)
		n.bytesPerSecond.Store(200_000) // longer than the patience, which each record renews
		time.AfterFunc(reportEvery+time.Second, func() { n.bytesPerSecond.Store(0) })
		file := filepath.Join(t.TempDir(), "link.properties")
		must(t, os.WriteFile(file, []byte("replica.fetch.max.bytes=50000\n"), 0o600))
		expectCommand(t, []string{"-bootstrap", f.ListenAddrs()[0], "-config", file, "-quiet", "0s", "-patience", "4s"}, 0,
			`0 of 1 topics promoted; \d+ records copied, [\d.]+ [kM]B at [\d.]+ kB/s; \d+ left, about \d+s\n`)
	})

	// Only the comparison reads committed records.
	onComparison := func(f *fakeSource, do func()) {
		f.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
			f.KeepControl()
			isComparison := request.(*kmsg.FetchRequest).IsolationLevel == int8(kafkasource.Committed)
			if isComparison {
				do()
			}
			return nil, nil, isComparison // it gets no answer
		})
	}
	t.Run("interrupted comparison", func(t *testing.T) {
		f, args := source(t)
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		onComparison(f, interrupt)
		if out := expectCommandIn(ctx, t, args, 1, `orders +interrupted; not compared`); strings.Contains(strings.ToLower(out), "not equal") {
			t.Error("an equal topic is called unequal")
		}
	})
	t.Run("unanswered comparison", func(t *testing.T) {
		f, args := source(t)
		onComparison(f, func() {})
		if out := expectCommand(t, append(args, "-patience", "4s"), 1, `orders +not compared: the source has not answered`); strings.Contains(strings.ToLower(out), "not equal") {
			t.Error("an equal topic is called unequal")
		}
	})
	t.Run("wrong arguments", func(t *testing.T) {
		expectCommand(t, []string{"orders"}, 2, `Usage`)
		expectCommand(t, []string{"-config", filepath.Join(t.TempDir(), "missing")}, 2, `no such file`)
	})
}

func TestPeriodOfTheConfigSync(t *testing.T) {
	t.Parallel()
	for want, configs := range map[time.Duration][]string{time.Minute: nil, 5 * time.Second: {"topic.config.sync.ms", "5000"}} {
		s, err := newServer("west", slog.New(slog.DiscardHandler))
		must(t, err)
		defer s.sources.Close()
		m := &migration{server: s, request: link.NewCreateRequest(append(configs, "bootstrap.servers", newFakeSource(t, 1, nil).ListenAddrs()[0])...)}
		must(t, m.createLink(t.Context()))

		l, err := s.links.GetLink(t.Context(), linkName)
		must(t, err)
		if got := l.Duration("topic.config.sync.ms"); got != want {
			t.Errorf("with the configs %q, the period is %v, want %v", configs, got, want)
		}
	}
}

// After Kafka has moved a partition to another log directory, it knows only the epochs that have records (KAFKA-15608).
// For an empty partition it answers OffsetForLeaderEpoch with -1 and no error. Consumers are not affected.
func TestEmptyPartitionOnAnotherDisk(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 2, nil)
	f.produce(0, "a", "b", "c")
	f.ControlKey(kmsg.OffsetForLeaderEpoch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		request := r.(*kmsg.OffsetForLeaderEpochRequest)
		answer := request.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
		for _, topic := range request.Topics {
			found := kmsg.OffsetForLeaderEpochResponseTopic{Topic: topic.Topic}
			for _, p := range topic.Partitions {
				end := kmsg.OffsetForLeaderEpochResponseTopicPartition{Partition: p.Partition, LeaderEpoch: -1, EndOffset: -1}
				if p.Partition == 0 {
					end.LeaderEpoch, end.EndOffset = p.LeaderEpoch, 3
				}
				found.Partitions = append(found.Partitions, end)
			}
			answer.Topics = append(answer.Topics, found)
		}
		return answer, nil, true
	})

	expectCommand(t, []string{"-bootstrap", f.ListenAddrs()[0], "-quiet", "0s", "-patience", "15s"}, 0, `orders +equal: 3 records`)
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestConfigFileIsReadLikeJavaDoes(t *testing.T) {
	file := filepath.Join(t.TempDir(), "link.properties")
	text := "# Z\xfcrich\nsasl.jaas.config = a \\\n  b\\u00fc\xfc\nssl.key.password: ${file:/etc/keys:password}\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	request, err := readRequest(file)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"sasl.jaas.config": "a büü", "ssl.key.password": "${file:/etc/keys:password}"} {
		if got, _ := request.Value(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}

func TestALineIsContinuedWhateverEndsIt(t *testing.T) {
	const text = "sasl.jaas.config=PlainLoginModule required \\\n  username=\"alice\" \\\n  password=\"not-a-secret\";\n"
	for name, end := range map[string]string{"LF": "\n", "CR LF": "\r\n", "CR": "\r"} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "link.properties")
			if err := os.WriteFile(file, []byte(strings.ReplaceAll(text, "\n", end)), 0o600); err != nil {
				t.Fatal(err)
			}

			request, err := readRequest(file)
			if err != nil {
				t.Fatal(err)
			}
			const want = `PlainLoginModule required username="alice" password="not-a-secret";`
			if got, _ := request.Value("sasl.jaas.config"); got != want || len(request.Configs) != 1 {
				t.Errorf("the file has %d configs, and sasl.jaas.config is %q; want only that, with %q", len(request.Configs), got, want)
			}
		})
	}
}
