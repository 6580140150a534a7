package host_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// night is two servers with a trouble. West mirrors the topics of east, with their configs and consumer offsets.
type night struct {
	t          *testing.T
	east, west *logging
	topics     []string
	// lineFault is nil, or precedes each request between the servers.
	lineFault atomic.Pointer[callFault]
	endHang   func()
}

// callFault delays or fails a call. topic is empty unless the call has one.
type callFault func(ctx context.Context, topic string) error

const nightPassword = "correct-horse"

func newNight(t *testing.T, topics int) *night {
	n := &night{t: t, east: &logging{}, west: &logging{}, topics: numberedTopics("t", topics), endHang: func() {}}
	login := []string{
		"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config",
		`org.apache.kafka.common.security.plain.PlainLoginModule required ` +
			`username="u" password="` + nightPassword + `";`,
	}
	newCopying(t, func(east, west *copying) {
		n.prepare(n.east, east)
		n.prepare(n.west, west)
	}, slices.Concat(login, syncAllGroups)...)

	n.produce()
	n.west.createMirrors(n.topics...)
	time.Sleep(37 * time.Second)
	n.west.must(n.west.health())
	n.east.take()
	n.west.take()
	return n
}

func (n *night) prepare(s *logging, c *copying) {
	s.prepare(c)
	tasks := newSlowTasks(c, nil)
	readLogs := tasks.ReadLogs
	tasks.ReadLogs = func(ctx context.Context, remote *store.Link, read func(*fakeplane.Logs)) error {
		if remote != nil {
			if err := n.cross(ctx); err != nil {
				return err
			}
		}
		return readLogs(ctx, remote, read)
	}
	c.line.before(n.cross)
	c.onDial = func(_ context.Context, peer store.Peer) (store.Peer, error) {
		return host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
			if err := n.cross(ctx); err != nil {
				return nil, err
			}
			return host.ServePeer(ctx, peer, request)
		}), nil
	}
}

func (n *night) cross(ctx context.Context) error {
	if fault := n.lineFault.Load(); fault != nil {
		return (*fault)(ctx, "")
	}
	return nil
}

// produce gives each topic a record, and lets a group commit the offset before it.
func (n *night) produce() {
	for _, topic := range n.topics {
		offset := host.GroupOffset{Group: "g", Topic: topic, Offset: n.east.end(topic, 0)}
		n.east.produce(topic, 0, "a")
		n.east.change(topic, func(t *fakeplane.Topic) {
			t.Offsets = map[fakeplane.GroupPartition]host.GroupOffset{{Group: "g"}: offset}
		})
	}
}

// The kinds of faults.

func (*night) refuses() callFault {
	return func(context.Context, string) error {
		return fmt.Errorf("%w: connection refused", store.ErrPeerUnreachable)
	}
}

// fails gives each call another text, with the link's secret if the call has a topic.
func (*night) fails() callFault {
	var calls atomic.Int64
	return func(_ context.Context, topic string) error {
		if topic == "" {
			return fmt.Errorf("port %d: I/O error", calls.Add(1))
		}
		return fmt.Errorf("/%s/%s/0%x.log: I/O error", nightPassword, topic, calls.Add(1))
	}
}

func (n *night) hangs() callFault     { return n.holdBy(newHang(n.t, false)) }
func (n *night) hangsDeaf() callFault { return n.holdBy(newHang(n.t, true)) }

func (n *night) holdBy(h *hang) callFault {
	n.endHang = h.end
	return func(ctx context.Context, _ string) error { return h.wait(ctx) }
}

// begin puts a fault at a place: "line", or a server with "store" or a method of its log. Each topic gets a record.
func (n *night) begin(place string, fault callFault) {
	id, part, _ := strings.Cut(place, " ")
	s := map[string]*logging{"east": n.east, "west": n.west}[id]
	switch {
	case place == "line":
		n.lineFault.Store(&fault)
	case part == "store":
		n.produce() // a write needs the store
		s.faults.Around(faultkv.Requests, func(ctx context.Context, _ faultkv.Call, send func() error) error {
			if err := fault(ctx, ""); err != nil {
				return err
			}
			return send()
		})
		return
	default:
		s.setHook(func(ctx context.Context, method, topic string) error {
			if method != part {
				return nil
			}
			return fault(ctx, topic)
		})
	}
	n.produce()
}

func (n *night) repair() {
	n.lineFault.Store(nil)
	for _, s := range []*logging{n.east, n.west} {
		s.setHook(nil)
		s.faults.Around(faultkv.Requests, nil)
	}
	n.endHang()
}

// wantAlarmFor waits, and wants west's health check to fail without a gap once it has begun to. It fails exactly if
// the sum in the alert ClusterLinkWorkFails is above 0.
func (n *night) wantAlarmFor(d time.Duration) {
	var last error
	for began := time.Now(); time.Since(began) < d; time.Sleep(time.Second) {
		err := n.west.health()
		if err == nil && last != nil {
			n.t.Errorf("the health check passes %v into the trouble; before, it said: %v", time.Since(began), last)
		}
		last = err
	}
	if last == nil {
		n.t.Error("the health check passes")
	}
}

const (
	fetches = `work of the host succeeds again" cluster=west what=fetch`
	goesOn  = "mirror topics are no longer held up"
)

var (
	warningLine  = regexp.MustCompile(`level=WARN.*`)
	endOfTrouble = regexp.MustCompile(`level=INFO msg="[^"]*(again|no longer).*`)
	lineOfLink   = regexp.MustCompile(`(?m)^.* link=dr\b`)
)

func TestTheLogOfAnHourOfTrouble(t *testing.T) {
	const linkIsBack = "from=UNAVAILABLE to=ACTIVE"
	everyNth := testsize.OfThree(13, 1, 1)
	sizes := []int{1}
	if testsize.Full() && !testing.Short() { // under the race detector, 100 topics would exceed the package's time limit
		sizes = append(sizes, 100)
	}

	refuses, fails, hangs := (*night).refuses, (*night).fails, (*night).hangs
	for i, c := range []struct {
		place, does string
		fault       func(*night) callFault
		// first is a pattern for west's first warning, and last for its last line.
		first, last string
	}{
		{"line", "refuses", refuses, "connection refused", linkIsBack},
		{"line", "is silent", hangs, "has not answered within|no answer within", linkIsBack + "|" + goesOn},
		{"east store", "fails", fails, "I/O error", linkIsBack},
		{"east store", "hangs", hangs, "no answer within", linkIsBack},
		{"west store", "fails", fails, "I/O error", "the host works again"},
		{"west store", "hangs", hangs, "could not tell the others in time", "the host works again"},
		{"east Describe", "fails", fails, "the source cluster reports: .*I/O error", fetches},
		{"east Describe", "hangs", hangs, "east.* Log.Describe has not returned", fetches},
		{"east Read", "fails", fails, "the source cluster reports: .*I/O error", goesOn},
		{"east Read", "hangs", hangs, "east.* Log.Read has not returned", goesOn},
		{"west Describe", "fails", fails, "I/O error", fetches},
		{"west Describe", "hangs", hangs, "west.* Log.Describe has not returned", goesOn},
		{"west Append", "fails", fails, "I/O error", "records are appended again"},
		{"west Append", "hangs", hangs, "west.* Log.Append has not returned", goesOn},
	} {
		if i%everyNth != 0 || testsize.OmitsIfShort(i, 13) {
			continue
		}
		for _, topics := range sizes {
			bubbleRun(t, fmt.Sprintf("%s %s/%d", c.place, c.does, topics), func(t *testing.T) {
				n := newNight(t, topics)
				n.begin(c.place, c.fault(n))
				n.wantAlarmFor(time.Hour)
				east, west := n.east.take(), n.west.take()
				if line := endOfTrouble.FindString(east + west); line != "" {
					t.Errorf("while the trouble lasts, the log says %s", line)
				}

				n.repair()
				time.Sleep(3 * time.Minute)
				east += n.east.take()
				west += n.west.take()
				n.west.must(n.west.health())
				n.wantFirstAndLast(west, c.first, c.last)
				n.wantFewLines("west", west)
				n.wantFewLines("east", east)
			})
		}
	}
}

// wantFirstAndLast matches patterns with the first warning of a log, and with its last line. The recovery of a task
// and of its requests may follow that line, because it waits for the task's next run.
func (n *night) wantFirstAndLast(log, first, last string) {
	if line := warningLine.FindString(log); !regexp.MustCompile(first).MatchString(line) {
		n.t.Errorf("the first warning is %q, want %q in it", line, first)
	}
	if line := warningLine.FindString(log); strings.Count(line, "I/O error") > 1 {
		n.t.Errorf("the first warning repeats its cause: %s", line)
	}
	const ofTasks = `(.*(a task is no longer IN_ERROR|about a topic succeeds again).*\n)*`
	if !regexp.MustCompile(`level=INFO.*(` + last + `).*\n` + ofTasks + `$`).MatchString(log) {
		n.t.Errorf("the log does not end with %q:\n%s", last, log)
	}
}

// wantFewLines checks what holds for the log of any trouble that has ended.
func (n *night) wantFewLines(id, log string) {
	ofLink := len(lineOfLink.FindAllString(log, -1))
	ofStore := strings.Count(log, "\n") - ofLink
	n.t.Logf("%s has %d lines for the link and %d for the store", id, ofLink, ofStore)
	if ofLink > 120 || ofStore > 120 {
		n.t.Errorf("%s has more than 120 lines", id)
	}

	outages := min(strings.Count(log, "can't be reached"), 1)
	if ends := strings.Count(log, "answers again"); ends != outages {
		n.t.Errorf("%s logs %d times that the other cluster answers again, want %d", id, ends, outages)
	}
	if strings.Contains(log, nightPassword) {
		n.t.Errorf("%s logs the password of the link", id)
	}
}

func TestTopicsShareTheLinesOfATroubleEachTime(t *testing.T) {
	for i, c := range []struct {
		place       string
		fault       func(*night) callFault
		first, last string
	}{
		{"west Describe", (*night).fails, "I/O error", fetches},
		{"east Read", (*night).fails, "I/O error", goesOn},
		{"west Append", (*night).hangsDeaf, "Log.Append has not returned", goesOn},
	} {
		if testsize.OmitsIfShort(i, 2) {
			continue
		}
		bubbleRun(t, c.place, func(t *testing.T) {
			n := newNight(t, 5)
			for range 2 {
				n.begin(c.place, c.fault(n))
				n.wantAlarmFor(90 * time.Second)
				n.repair()
				time.Sleep(time.Minute)

				log := n.west.take()
				n.wantFirstAndLast(log, c.first, c.last)
				if lines := strings.Count(log, " topic=t"); lines != 2 {
					t.Errorf("%d lines name a topic, want 2:\n%s", lines, log)
				}
			}
		})
	}
}

func TestAHoldUpIsLoggedIfNoTwoErrorsHaveTheSameWords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNight(t, 1)
		var calls atomic.Int64
		n.begin("east Read", func(context.Context, string) error {
			return fmt.Errorf("request %s: I/O error", strings.Repeat("x", int(calls.Add(1)%97)))
		})
		n.wantAlarmFor(2 * time.Minute)
		n.repair()
		time.Sleep(time.Minute)

		log := n.west.take()
		n.wantFirstAndLast(log, "I/O error", goesOn)
		if warnings := strings.Count(log, "are held up"); warnings != 1 {
			t.Errorf("the log has %d warnings, want 1:\n%s", warnings, log)
		}
	})
}

func TestAnotherTopicIsNamedWhenTheFirstIsPaused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNight(t, 2)
		n.begin("east Describe", n.fails())
		time.Sleep(time.Minute)
		named, other := "t0", "t1"
		if strings.Contains(n.west.take(), "what=fetch link=dr topic=t1") {
			named, other = other, named
		}

		n.west.alter(link.Pause, named)
		time.Sleep(time.Minute)
		if log := n.west.take(); !strings.Contains(log, "what=fetch link=dr topic="+other) {
			t.Errorf("no warning names %s:\n%s", other, log)
		}
	})
}

func TestOneTopicsDiskIsNoOutageOfItsCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNight(t, 2)
		hangs := n.hangs()
		n.west.failCalls("Append", errDisk) // so that the reversal can't end before the hang
		n.produce()
		n.west.alter(link.ReverseAndStart, "t0")
		time.Sleep(time.Second)
		n.west.setHook(func(ctx context.Context, method, topic string) error {
			if method != "Describe" || topic != "t0" {
				return nil
			}
			return hangs(ctx, topic)
		})
		time.Sleep(20 * time.Minute)
		n.repair()
		n.west.awaitStatus("t0", link.MirrorStopped, time.Minute)
		time.Sleep(2 * time.Minute)

		east, west := n.east.take(), n.west.take()
		n.wantFewLines("east", east)
		n.wantFewLines("west", west)
		if log := east + west; strings.Contains(log, "can't be reached") {
			t.Errorf("the logs tell of an outage:\n%s", log)
		}
		if !strings.Contains(east, `about a topic has failed" cluster=east link=dr topic=t0`) {
			t.Errorf("east does not log its failed request:\n%s", east)
		}
		if !strings.Contains(west, "Log.Describe has not returned") {
			t.Errorf("west does not log the call that hangs:\n%s", west)
		}
	})
}

func TestAnOutageDoesNotEndAHoldUp(t *testing.T) {
	for _, place := range []string{"line", "west store"} {
		bubbleRun(t, place, func(t *testing.T) {
			n := newNight(t, 1)
			n.begin("east Read", n.fails())
			time.Sleep(2 * time.Minute)
			n.begin(place, n.refuses())
			time.Sleep(7 * time.Minute)
			if line := endOfTrouble.FindString(n.west.take()); line != "" {
				t.Errorf("while both troubles last, the log says %s", line)
			}

			n.repair()
			time.Sleep(2 * time.Minute)
			if log := n.west.take(); !strings.Contains(log, goesOn) {
				t.Errorf("the log lacks the end of the hold-up:\n%s", log)
			}
		})
	}
}

func TestAReasonWithoutAnAlarmLogsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogging(t)
		east.failCalls("Read", errDisk)
		east.produce("t", 0, "b")
		time.Sleep(40 * time.Second)

		if reason, log := west.mirror("t").Reason.ErrorMessage, west.take(); reason == "" || log != "" {
			t.Errorf("the reason is %q and the log %q; want only a reason", reason, log)
		}
	})
}
