package host_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func sameRecords(context.Context, *host.Job) (bool, error) { return true, nil }

func TestWhenASecondMismatchIsFinal(t *testing.T) {
	withEpochs := logTo(4)
	withEpochs.Epochs = []store.EpochEnd{{End: 4}}
	for name, test := range map[string]struct {
		entry  entry // deprecatedRun for a server without PrefixOfSource
		source store.TopicInfo
		opts   host.Options
		after  time.Duration
		final  bool
	}{
		"another id, not yet":                 {source: logWithID("other"), after: 4 * time.Second},
		"another id, after 5 seconds":         {source: logWithID("other"), after: 5 * time.Second, final: true},
		"a shorter log, at once":              {entry: deprecatedRun, source: logTo(4), final: true},
		"not if epochs would show a cut":      {entry: deprecatedRun, source: withEpochs},
		"not if the records would show a cut": {source: logTo(4), opts: host.Options{PrefixOfSource: sameRecords}},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			c := newCopierOn(t, test.entry, test.opts)
			c.accept(logTo(5), logTo(5))
			if err := c.check(test.source, logTo(5)); !errors.Is(err, store.ErrNotYet) {
				t.Errorf("the first error is %v", err)
			}
			elapse(test.after)
			c.end(c.check(test.source, logTo(5)))
			if got := c.mirror("t").Status; (got == link.MirrorFailed) != test.final {
				t.Errorf("the topic is %s", got)
			}
		})
	}
}

func TestRunFailsATopicWhoseClusterItCannotDial(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCopierOn(t, deprecatedRun, host.Options{})
		c.unreachable.Store(true)
		c.end(host.Failed(link.MirrorUnexpectedTruncation, nil))
		c.wantStatus(link.MirrorFailed, "t")
	})
}

// A Host rejects a source whose id can't be stored.
func TestWhichIDOfASourceIsStored(t *testing.T) {
	longest := strings.Repeat("x", 64)
	for name, test := range map[string]struct{ id, want string }{
		"64 characters": {longest, longest}, "65 characters": {longest + "x", ""}, "a space": {"a b", ""},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			c := newCopierOn(t, deprecatedRun, host.Options{})
			c.accept(logWithID(test.id), logTo(5))
			if got := c.mirror("t").SourceID; got != test.want {
				t.Errorf("the id is %q, want %q", got, test.want)
			}
		})
	}
}

func TestWhenAMirrorTopicCountsAsDeleted(t *testing.T) {
	var missing store.TopicInfo
	for name, test := range map[string]struct {
		entry        entry // deprecatedRun for an incomplete description, or for a server without Tasks
		told, actual store.TopicInfo
		tasks        *host.Tasks
		after        time.Duration
		deleted      bool
	}{
		"missing for 4 seconds":        {hostNew, missing, missing, nil, 4 * time.Second, false},
		"missing for 5 seconds":        {hostNew, missing, missing, nil, 5 * time.Second, true},
		"Topics knows its id":          {deprecatedRun, missing, store.TopicInfo{Exists: true, ID: "first"}, nil, 5 * time.Second, false},
		"Topics knows its ends":        {deprecatedRun, missing, logWithID(""), &host.Tasks{}, 5 * time.Second, false},
		"only the caller has found it": {deprecatedRun, logWithID(""), missing, nil, 5 * time.Second, false},
		"another id, with Tasks":       {hostNew, logWithID("second"), logWithID("second"), &host.Tasks{}, 5 * time.Second, true},
		"another id, without Tasks":    {deprecatedRun, logWithID("second"), logWithID("second"), nil, 5 * time.Second, false},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			c := newCopierOn(t, test.entry, host.Options{Tasks: test.tasks})
			c.accept(logTo(5), logWithID("first"))
			c.local.Store(&test.actual)
			first := c.job.Load().CheckSource(t.Context(), logTo(5), test.told)
			elapse(test.after)
			second := c.job.Load().CheckSource(t.Context(), logTo(5), test.told)

			_, err := c.cluster.FindMirror(t.Context(), "t")
			if errors.Is(err, store.ErrMirrorNotFound) != test.deleted || errors.Is(second, host.ErrOvertaken) != test.deleted {
				t.Errorf("the checks have the errors %v and %v, and FindMirror %v", first, second, err)
			}
			if test.deleted {
				c.wantLogged("counts as a deletion", 1)
			}
		})
	}
}

func TestAFailoverDoesNotCreateAMissingTopicAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCopier(t, host.Options{})
		c.accept(logTo(5), logWithID("first"))
		wantErrorText(t, c.check(logTo(5), store.TopicInfo{}), "the mirror topic is missing")
		c.takeCalls()
		c.request(link.Failover)
		elapse(10 * time.Second)
		c.wantCalls()
	})
}

func TestTheFirstCheckOfAMissingSourceIsAnError(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		wantErrorText(t, newCopier(t, host.Options{}).check(store.TopicInfo{}, logTo(5)), `the source topic "t" is missing`)
	})
}

func TestWhatCausesAnotherComparison(t *testing.T) {
	for name, test := range map[string]struct {
		then func(*copier)
		want int
	}{
		"no success":        {func(c *copier) { c.end(nil) }, 1},
		"no wait":           {func(c *copier) { c.end(store.ErrNotYet) }, 1},
		"no overtaken call": {func(c *copier) { c.end(host.ErrOvertaken) }, 1},
		"a failure":         {func(c *copier) { c.end(errBackendDown) }, 2},
		"two minutes":       {func(*copier) { elapse(2 * time.Minute) }, 2},
		"a waker":           {func(c *copier) { c.job.Load().Waker() }, 2},
		"a pause":           {func(c *copier) { c.request(link.Pause); c.request(link.Resume) }, 2},
		"a promotion":       {func(c *copier) { c.request(link.Promote) }, 2},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			got := 0
			c := newCopier(t, host.Options{PrefixOfSource: func(context.Context, *host.Job) (bool, error) { got++; return true, nil }})
			c.accept(logTo(5), logTo(5))
			test.then(c)
			c.accept(logTo(5), logTo(5))
			if got != test.want {
				t.Errorf("there were %d comparisons, want %d", got, test.want)
			}
		})
	}
}

// A Host puts no comparison off.
func TestAComparisonThatIsPutOffEndsTheSleepOfAFetch(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCopierOn(t, deprecatedRun, host.Options{PrefixOfSource: func(ctx context.Context, _ *host.Job) (bool, error) { return true, wait(ctx, time.Second) }})
		c.accept(logTo(5), logTo(5))
		c.job.Load().Waker()
		c.accept(logTo(6), logTo(5))
		c.takeCalls()
		c.end(nil)
		settle()
		c.wantCalls("fetch t")
	})
}

func TestACheckReturnsTheErrorOfItsReport(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCopier(t, host.Options{})
		setDown(c.backend, true)
		wantErrorText(t, c.check(logTo(5), logTo(5)), "the backend is down")
	})
}

func TestALeaderThatIsBackCausesAComparison(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		same := true
		c := newCopier(t, host.Options{PrefixOfSource: func(context.Context, *host.Job) (bool, error) { return same, nil }})
		c.accept(logTo(5), logTo(5))
		c.accept(logTo(5), logTo(store.UnknownOffset))
		same = false
		wantErrorText(t, c.check(logTo(5), logTo(5)), "other records than its source")
	})
}

// Only the function Run can lack Topics.
func TestAServerWithTopicsIsNotToldToSetThem(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCopierOn(t, deprecatedRun, host.Options{})
		c.accept(logTo(5), logTo(5))
		c.wantLogged("set store.Options.Topics", 0)
	})
}

func TestATopicThatStaysCompactedGetsItsConfigsEveryFiveSeconds(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var reads atomic.Int64
		var tasks host.Tasks
		tasks.SetConfigs(func(_ context.Context, remote *store.Link, _ []string) (map[string]host.TopicConfigs, error) {
			if remote != nil {
				reads.Add(1)
			}
			return map[string]host.TopicConfigs{"t": {}}, nil
		}, func(context.Context, map[string]map[string]*string) error { return nil })
		c := newCopier(t, host.Options{Tasks: &tasks}, "topic.config.sync.ms", "60000")

		for i, want := range []int64{1, 0, 1} {
			reads.Store(0)
			c.accept(logTo(5), compactedLogTo(5, time.Hour))
			if got := reads.Load(); got != want {
				t.Errorf("check %d has read the configs %d times, want %d", i, got, want)
			}
			elapse(2500 * time.Millisecond)
		}
	})
}
