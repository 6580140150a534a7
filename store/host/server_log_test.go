package host_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// logging is a server whose log a test reads.
type logging struct {
	*copying
	text     lockedLog
	read     int // bytes of text
	faults   faultkv.Leaser
	isCutOff atomic.Bool
}

// newLogging returns two servers whose logs have been read. West mirrors the topic t, which has one record.
func newLogging(t *testing.T, configs ...string) (east, west *logging) {
	east, west = &logging{}, &logging{}
	newCopying(t, func(e, w *copying) {
		withHookedTasks(e, w)
		east.prepare(e)
		west.prepare(w)
	}, configs...)
	east.produce("t", 0, "a")
	west.createMirrors("t")
	time.Sleep(time.Minute)
	east.take()
	west.take()
	return east, west
}

func (s *logging) prepare(c *copying) {
	s.copying = c
	s.faults = faultkv.NewLeaser(c.backend)
	c.backend = s.faults
	c.keys = oneKey{}
	c.logger = slog.New(slog.NewTextHandler(&s.text, nil))

	c.onDial = func(_ context.Context, peer store.Peer) (store.Peer, error) { return peer, s.reach() }
	c.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
		answer, err := next()
		return answer, errors.Join(err, s.reach())
	}
	c.line.onRead = func(_ context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
		answer, err := next()
		return answer, errors.Join(err, s.reach())
	}
}

func (s *logging) reach() error {
	if s.isCutOff.Load() {
		return store.ErrPeerUnreachable
	}
	return nil
}

// take returns the log since its last call.
func (s *logging) take() string {
	text := s.text.String()[s.read:]
	s.read += len(text)
	return text
}

// wantInfo waits for two minutes, and returns the new lines. It wants one at the level Info for each part, and no other.
func (s *logging) wantInfo(parts ...string) (text string) {
	s.t.Helper()
	time.Sleep(2 * time.Minute)
	text = s.take()
	matches := strings.Count(text, "level=INFO") == len(parts)
	for _, part := range parts {
		matches = matches && strings.Contains(text, `level=INFO msg="`+part)
	}
	if !matches {
		s.t.Errorf("%s logs\n%swant at the level Info\n%s", s.id, text, strings.Join(parts, "\n"))
	}
	return text
}

func (s *logging) failCalls(method string, err error) {
	s.setHook(func(_ context.Context, called, _ string) error {
		if called == method {
			return err
		}
		return nil
	})
}

func TestOrdinaryCopyingLogsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogging(t)
		for i := range 6 {
			east.produce("t", i, "b")
			east.produce(fmt.Sprint("new", i), 0, "a")
			west.createMirrors(fmt.Sprint("new", i))
			time.Sleep(2 * time.Minute)
		}
		if text := east.take() + west.take(); text != "" {
			t.Errorf("the log is\n%s", text)
		}
	})
}

func TestTheLogHasEachVerbAndItsEnd(t *testing.T) {
	const (
		accepted = `a verb is accepted" cluster=west link=dr topic=t verb=`
		atOnce   = `a verb is accepted, and has ended" cluster=west link=dr topic=t verb=`
		writable = `a verb has ended, and the topic is writable" cluster=west link=dr topic=t verb=`
	)
	for name, delay := range map[string]time.Duration{"a quick store": 0, "the watch is ahead of a commit's answer": 50 * time.Millisecond} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newLogging(t)
			west.faults.Around(faultkv.Commit, func(ctx context.Context, _ faultkv.Call, send func() error) error {
				return errors.Join(send(), wait(ctx, delay))
			})

			_, err := west.host.Cluster().AlterMirror(store.WithActor(t.Context(), "ann"), "dr", "t", link.Pause, nil)
			west.must(err)
			west.alter(link.Pause, "t")
			west.wantInfo(atOnce + "pause status=PAUSED actor=ann")
			west.alter(link.Resume, "t")
			west.wantInfo(atOnce + "resume status=ACTIVE")

			west.alter(link.ReverseAndStart, "t")
			west.wantInfo(accepted+"reverse-and-start-mirror", writable+"reverse-and-start-mirror status=STOPPED offsets=[1]")
			east.wantInfo("a verb of the other cluster is accepted", "a verb has ended, and the topic is a mirror topic")

			east.alter(link.Failover, "t")
			east.wantInfo(`a verb is accepted" cluster=east link=dr topic=t verb=failover`, "a verb has ended, and the topic is writable")
			west.fill("t", 0, 1000, 100)
			west.alter(link.TruncateAndRestore, "t")
			west.wantInfo(accepted+"truncate-and-restore",
				`a topic is cut for its restore, and loses its records from these offsets on" cluster=west offsets=[1] old_ends=[1001] what=truncate link=dr topic=t`,
				"a verb has ended, and the topic is a mirror topic")

			west.alter(link.Promote, "t")
			west.wantInfo(accepted+"promote", writable+"promote")
			east.alter(link.TruncateAndRestore, "t") // with nothing to cut
			east.wantInfo("a verb is accepted", "a verb has ended, and the topic is a mirror topic")
		})
	}
}

func TestTheLogHasARepeatedCutOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogging(t)
		west.alter(link.Failover, "t")
		settle()
		east.produce("t", 0, "b", "c")
		east.failCalls("LowerOffsets", errDisk)
		east.alter(link.TruncateAndRestore, "t")
		east.wantInfo("a verb is accepted", `a topic is cut for its restore, and loses its records from these offsets on" cluster=east offsets=[1] old_ends=[3]`)
		east.setHook(nil)
		east.wantInfo("a verb has ended")
	})
}

func TestTheLogHasAVerbThatIsGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogging(t)
		west.failCalls("Append", errDisk)
		east.produce("t", 0, "b")
		west.alter(link.ReverseAndStart, "t")
		west.wantInfo("a verb is accepted")
		west.alter(link.Pause, "t")
		west.wantInfo(`a verb is given up" cluster=west link=dr topic=t verb=reverse-and-start-mirror status=PAUSED event=pause`, "a verb is accepted, and has ended")
		east.wantInfo("a verb of the other cluster is accepted", "a verb is given up")

		west.alter(link.Promote, "t")
		west.wantInfo("a verb is accepted")
		west.alter(link.Failover, "t")
		west.wantInfo(`a verb is given up" cluster=west link=dr topic=t verb=promote`, "a verb is accepted", "a verb has ended")
		west.must(west.host.Cluster().DeleteLink(asAdmin(t.Context()), "dr", nil))
		west.wantInfo("a link is deleted")
	})
}

func TestTheLogHasAFailedTopicWithItsCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogging(t)
		east.change("t", func(topic *fakeplane.Topic) { topic.ID = "replaced" })
		text := west.wantInfo(`a mirror topic has become FAILED" cluster=west link=dr topic=t status=FAILED error=SOURCE_TOPIC_ID_CHANGED`)
		if !strings.Contains(text, `can never succeed" cluster=west error="SOURCE_TOPIC_ID_CHANGED: `) || strings.Contains(text, "is repeated") {
			t.Errorf("the log is\n%s", text)
		}
	})
}

func TestTheLogHasTheErrorOfATaskWithoutSecrets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newLogging(t, "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
			"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="link" password="hunter2";`)
		const inError = `a task is IN_ERROR" cluster=west link=dr task=TopicConfigsSync error="`
		denied := errors.New("no right for the login with hunter2")

		west.failCalls("SourceConfigs", host.Stalled(link.TaskAuthorizationError, denied))
		west.wantInfo(inError + "AUTHORIZATION_ERROR: no right for the login with")
		west.failCalls("SourceConfigs", denied)
		west.wantInfo(inError + "INTERNAL_ERROR")
		west.setHook(nil)
		west.wantInfo(`a task is no longer IN_ERROR" cluster=west link=dr task=TopicConfigsSync state=ACTIVE`)

		west.failCalls("Describe", denied)
		west.other.produce("t", 0, "b")
		time.Sleep(time.Minute)
		if text := west.text.String(); strings.Contains(text, "hunter2") || !strings.Contains(text, "what=fetch") {
			t.Errorf("the log is\n%s", text)
		}
	})
}

func TestTheLogHasTheEndOfAnOutage(t *testing.T) {
	const answers, copies = "the other cluster of a link answers again", `work of the host succeeds again" cluster=west what=fetch link=dr topic=t`
	cutOff := func(s *logging) { s.isCutOff.Store(true) }
	for name, c := range map[string]struct {
		begin         func(west *logging)
		longer        time.Duration // than two minutes
		during, after []string
	}{
		"of the source": {begin: cutOff, after: []string{answers, copies}},
		"of the source, for long": {
			begin: cutOff, longer: 10 * time.Minute,
			during: []string{`a link has changed its state" cluster=west link=dr from=ACTIVE to=UNAVAILABLE error=BOOTSTRAP_TCP_CONNECTION_FAILED_ERROR`},
			after:  []string{answers, `a link has changed its state" cluster=west link=dr from=UNAVAILABLE to=ACTIVE`},
		},
		"of the disk":  {begin: func(s *logging) { s.failCalls("Describe", errDisk) }, after: []string{copies}},
		"of appends":   {begin: func(s *logging) { s.failCalls("Append", errDisk) }, after: []string{"records are appended again"}},
		"of the store": {begin: func(s *logging) { setDown(s.faults.Backend, true) }, after: []string{"the host works again"}},
		"of the store's commits": {
			begin: func(s *logging) {
				s.faults.Fail(faultkv.Commit, errBackendDown)
				if _, err := s.host.Cluster().AlterMirror(asAdmin(s.t.Context()), "dr", "t", link.Failover, nil); err == nil {
					s.t.Error("a failover is accepted")
				}
			},
			after: []string{"the host can write to the store again"},
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newLogging(t)
			c.begin(west)
			east.produce("t", 0, "b")
			time.Sleep(c.longer)
			if text := west.wantInfo(c.during...); !strings.Contains(text, "level=WARN") {
				t.Error("the outage has no warning")
			}

			west.isCutOff.Store(false)
			west.setHook(nil)
			setDown(west.faults.Backend, false)
			west.wantInfo(c.after...)
		})
	}
}

func TestTheLogHasAKeyThatIsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newLogging(t)
		keys := &keyService{}
		keys.down.Store(true)
		west.restartWith(keys)
		west.wantInfo()
		keys.down.Store(false)
		west.wantInfo("a missing key is back")
	})
}

func TestTheLogHasThePanicOfASourceWithoutSecrets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const secret = "correct-horse-battery"
		var logged strings.Builder
		east, west := newCopying(t, func(_, west *copying) {
			west.logger = slog.New(slog.NewTextHandler(&logged, nil))
			west.line.before(func(context.Context) error { panic(errors.New("no login with " + secret)) })
		}, "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
			"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="`+secret+`";`)
		east.produce("t", 0, "a")
		west.createMirrors("t")
		settle()
		west.stop()

		if text := logged.String(); !strings.Contains(text, "has panicked") || strings.Contains(text, secret) {
			t.Errorf("the log lacks the panic, or has the secret:\n%s", text)
		}
	})
}
