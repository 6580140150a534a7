package host

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// describer is a Source that can only describe.
type describer struct {
	Source
	describe func(DescribeRequest) (DescribeAnswer, error)
}

func (d describer) Describe(_ context.Context, request DescribeRequest) (DescribeAnswer, error) {
	return d.describe(request)
}

func (r *linkReader) describeBy(describe func(DescribeRequest) (DescribeAnswer, error)) {
	r.connect = func(context.Context, *store.Link) (Source, error) { return describer{describe: describe}, nil }
}

// slowDescriptions returns a running reader whose descriptions take a time, for a test in virtual time. calls waits for
// all of them, and returns when each began and how many topics it had.
func slowDescriptions(t *testing.T, lasts time.Duration) (r *linkReader, calls func() []string) {
	var mu sync.Mutex
	var all []string
	began := time.Now()

	r = stillReader(t)
	r.all.ctx = t.Context()
	r.describeBy(func(request DescribeRequest) (DescribeAnswer, error) {
		mu.Lock()
		all = append(all, fmt.Sprint(time.Since(began), " ", len(request.Topics)))
		mu.Unlock()
		time.Sleep(lasts)
		return DescribeAnswer{ClusterID: "east"}, nil
	})
	return r, func() []string {
		time.Sleep(time.Minute)
		mu.Lock()
		defer mu.Unlock()
		return all
	}
}

func TestFewDescriptionsRunBesideASlowOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, calls := slowDescriptions(t, 4*time.Second)
		for n := range 10 {
			(&feed{reader: r}).ask(t.Context(), TopicQuery{Name: fmt.Sprint(n)}, true)
			time.Sleep(210 * time.Millisecond)
		}
		// The fifth call waits until all others have ended, because the source has proved to be slow.
		wantSlice(t, "the calls", calls(), "0s 1", "500ms 2", "1s 2", "1.5s 3", "5.5s 2")
	})
}

func TestOnlyRoutineDescriptionsWaitForMoreTopics(t *testing.T) {
	for name, c := range map[string]struct {
		lasts   time.Duration
		isFinal bool
		topics  int
		want    []string
	}{
		"a quick source": {160 * time.Millisecond, false, 2, []string{"0s 1", "170ms 2"}},
		"a slow source":  {400 * time.Millisecond, false, 2, []string{"0s 1", "425ms 2"}},
		"for a verb":     {160 * time.Millisecond, true, 2, []string{"0s 1", "160ms 2"}},
		"a full call":    {160 * time.Millisecond, false, maxDescribed, []string{"0s 1", "160ms 1000"}},
		"more than that": {160 * time.Millisecond, true, maxDescribed + 1, []string{"0s 1", "160ms 1000", "320ms 1"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, calls := slowDescriptions(t, c.lasts)
			(&feed{reader: r}).ask(t.Context(), TopicQuery{Name: "first"}, c.isFinal)
			synctest.Wait()
			for n := range c.topics {
				(&feed{reader: r}).ask(t.Context(), TopicQuery{Name: fmt.Sprint(n)}, c.isFinal)
			}
			wantSlice(t, name, calls(), c.want...)
		})
	}
}

func TestACallHasATopicOnceAndNoneThatNobodyWaitsFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, calls := slowDescriptions(t, 100*time.Millisecond)
		gone, cancel := context.WithCancel(t.Context())
		cancel()

		(&feed{reader: r}).ask(t.Context(), TopicQuery{Name: "t"}, true)
		synctest.Wait()
		(&feed{reader: r}).ask(t.Context(), TopicQuery{Name: "t"}, true)
		(&feed{reader: r}).ask(t.Context(), TopicQuery{Name: "t"}, true)
		(&feed{reader: r}).ask(gone, TopicQuery{Name: "other"}, true)
		time.Sleep(time.Second)
		(&feed{reader: r}).ask(gone, TopicQuery{Name: "other"}, true)
		wantSlice(t, "the calls", calls(), "0s 1", "100ms 1", "200ms 1")
	})
}

func TestWrongDescriptionsAreRejected(t *testing.T) {
	fewLeaders, noLeaders := sourceWith(1, 1), sourceWith(1, 1)
	fewLeaders.Leaders, noLeaders.Leaders = fewLeaders.Leaders[:1], nil
	topics := map[string]SourceTopic{
		"whole": *sourceWith(1, 1), "few leaders": *fewLeaders, "no leaders": *noLeaders, "missing": {Leaders: make([]Leader, 1)},
		"denied": {Reason: link.LinkTaskError{ErrorCode: link.TaskAuthorizationError, ErrorMessage: "no right"}},
	}

	for _, c := range []struct{ topic, cluster, expected, want string }{
		{topic: "whole", cluster: "east", expected: "east"},
		{topic: "whole", cluster: "east"},
		{topic: "no leaders", cluster: "east"},
		{topic: "missing", cluster: "east"},
		{topic: "whole", want: "set DescribeAnswer.ClusterID"},
		{topic: "whole", cluster: "north", expected: "east", want: errOtherCluster.Error()},
		{topic: "few leaders", cluster: "east", want: "set SourceTopic.Leaders"},
		{topic: "denied", cluster: "east", want: "no right"},
		{topic: "omitted", cluster: "east", want: "has not described"},
		{topic: "panics", want: "panic: no buffer"},
	} {
		r := stillReader(t)
		r.all.ctx, r.link.RemoteClusterID = t.Context(), c.expected
		r.describeBy(func(DescribeRequest) (DescribeAnswer, error) {
			if c.topic == "panics" {
				panic("no buffer") // the reader must turn a panic of the source into an error
			}
			return DescribeAnswer{ClusterID: c.cluster, Topics: topics}, nil
		})
		_, err := (&feed{reader: r}).describe(t.Context(), TopicQuery{Name: c.topic}, true)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: the error is %v", c, err)
		}
	}
}

func TestWhatWakesAnIdleTopic(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*SourceTopic)
		err     error
		noTerms bool
		idleFor time.Duration
		want    bool
	}{
		"nothing":                     {idleFor: time.Hour},
		"the answer for another call": {change: func(s *SourceTopic) { s.OffsetsSince = []int64{0} }},
		"without terms, at first":     {noTerms: true, idleFor: 2*maxIdlePause - 2},
		"without terms, later":        {noTerms: true, idleFor: 2 * maxIdlePause, want: true},
		"a failed call":               {err: errors.New("reset"), want: true},
		"a reason":                    {change: func(s *SourceTopic) { s.Reason.ErrorCode = link.TaskAuthorizationError }, want: true},
		"a wrong description":         {change: func(s *SourceTopic) { s.Partitions++ }, want: true},
		"a deletion":                  {change: func(s *SourceTopic) { *s = SourceTopic{} }, want: true},
		"a new partition":             {change: func(s *SourceTopic) { *s = *sourceWith(0, 0) }, want: true},
		"compaction":                  {change: func(s *SourceTopic) { s.Compacted, s.TombstoneRetention = true, time.Hour }, want: true},
		"another term":                {change: func(s *SourceTopic) { s.Leaders[0].Term++ }, want: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			source, r := sourceWith(0), stillReader(t)
			if c.noTerms {
				source.Leaders = nil
			}
			f, isWoken := feedOf(r, "t", source), false
			f.sleep(func() { isWoken = true })
			time.Sleep(c.idleFor)
			f.idle.describedAt = r.now()

			if c.change != nil {
				c.change(source)
			}
			r.describeBy(func(DescribeRequest) (DescribeAnswer, error) {
				return DescribeAnswer{ClusterID: "east", Topics: map[string]SourceTopic{"t": *source}}, c.err
			})
			r.describeIdle([]*feed{f})
			if isWoken != c.want {
				t.Errorf("%s: the topic is woken: %v", name, isWoken)
			}
			r.describeIdle([]*feed{f}) // a topic that is awake has no function to call
		})
	}
}

func TestIdleTopicsJoinTheFirstThatIsDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := stillReader(t)
		wantDue := func(what string, topics int, tick time.Duration) {
			t.Helper()
			if due, next := r.dueIdleFeeds(); len(due) != topics || next != tick {
				t.Errorf("%s: %d topics are due, and the tick is %v; want %d and %v", what, len(due), next, topics, tick)
			}
		}

		feedOf(r, "awake", sourceWith(0))
		for _, then := range []time.Duration{minIdlePause / 2, 1, minIdlePause/2 - 2} {
			feedOf(r, "idle", sourceWith(0)).sleep(func() {})
			time.Sleep(then)
		}
		wantDue("just before the first", 0, minIdlePause)
		time.Sleep(time.Nanosecond)
		wantDue("with the first", 2, minIdlePause)

		for len(r.feeds) < 200 {
			r.feeds[&feed{}] = struct{}{}
		}
		wantDue("in a large link", 2, time.Second)
	})
}
