package hosttest

import (
	"context"
	"errors"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func TestALongWaitMakesFewTriesAndSeesALateSuccess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &side{Options: Options{Timeout: 30 * time.Second}}
		began, tries := time.Now(), 0
		err := s.eventually(t.Context(), func(context.Context) error {
			tries++
			if time.Since(began) < s.Timeout-100*time.Millisecond {
				return errors.New("not yet")
			}
			return nil
		})
		if err != nil || tries > 100 {
			t.Errorf("after %d tries, the result is %v", tries, err)
		}
	})
}

func TestDrawnNamesDifferAndAreValid(t *testing.T) {
	r, seen := rand.New(rand.NewPCG(1, 1)), map[string]bool{}
	for i := range 60 {
		name := drawName(r, "t", i, link.MaxTopicLength)
		if err := link.CheckTopic(name); err != nil || seen[name] {
			t.Errorf("name %d, %s, is invalid or not new: %v", i, name, err)
		}
		seen[name] = true

		if i%6 == 4 && strings.HasSuffix(name, ".4") || i%6 == 5 && len(name) != link.MaxTopicLength {
			t.Errorf("name %d, %s, is too short", i, name)
		}
	}
}

func TestSixNamesInARowAreAlike(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for i, want := range []string{"t1", "T1", "t1-0", "_t1..log", "t1.4", "t1.5", "t2"} {
		if name := drawName(r, "t", 6+i, link.MaxTopicLength); !strings.HasPrefix(name, want) {
			t.Errorf("name %d is %s, want it to begin with %s", 6+i, name, want)
		}
	}
}

// configured is a server whose links need these configs.
type configured struct {
	Server
	configs []string
}

func (s configured) LinkConfigs() []string { return s.configs }

func TestAPasswordInAnErrorIsFoundUnlessItCouldBeChance(t *testing.T) {
	for password, want := range map[string]bool{"password": false, "password9": true} {
		login := `org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="` + password + `";`
		isFound := false
		r := &recorder{
			side:  &side{other: &side{server: configured{configs: []string{"sasl.jaas.config", login}}}},
			abort: func(error) { isFound = true },
		}
		if err := r.inspect(errors.New("wrong " + password)); err == nil || isFound != want {
			t.Errorf("%v counts as a leak: %t", err, isFound)
		}
	}
}

func TestEveryVerbMeetsEveryConditionAndFollowsEveryVerb(t *testing.T) {
	type meeting struct {
		verb      link.Verb
		condition condition
	}
	meetings, sequences := map[meeting]bool{}, map[[2]link.Verb]bool{}
	for _, p := range drawPlans(rand.New(rand.NewPCG(1, 1))) {
		for i, r := range p.rounds {
			meetings[meeting{r.verb, r.condition}] = true
			if i > 0 {
				sequences[[2]link.Verb{p.rounds[i-1].verb, r.verb}] = true
			}
		}
	}
	if len(meetings) != len(endingVerbs)*int(unfetched+1) || len(sequences) != len(endingVerbs)*len(endingVerbs) {
		t.Errorf("the verbs meet the conditions %v, and follow each other as %v", meetings, sequences)
	}
}

func TestBothServersMustOfferAnInterface(t *testing.T) {
	type trimming struct{ Trimmer }
	with, without := &topic{side: &side{server: trimming{}}}, &topic{side: &side{server: struct{ Server }{}}}
	for _, c := range []struct {
		east, west *topic
		want       error
	}{{with, with, nil}, {with, without, errNotOffered}, {without, with, errNotOffered}} {
		if err := offers[Trimmer](&pair{east: c.east, west: c.west}, "Trimmer"); !errors.Is(err, c.want) {
			t.Errorf("the result is %v, want %v", err, c.want)
		}
	}
}

// A server that has failed a check may also fail to stop. That would only hide the cause.
func TestAFailedStopIsReportedOnlyIfNothingElseWas(t *testing.T) {
	stuck := errors.New("stuck")
	stop := func() error { return stuck }
	for s, want := range map[*session]error{
		{stop: stop}: stuck, {stop: stop, failed: true}: nil, {stop: stop, err: errors.New("no port")}: nil, {}: nil,
	} {
		if err := s.close(); !errors.Is(err, want) {
			t.Errorf("the result is %v, want %v", err, want)
		}
	}
}

// onLogs runs a test in virtual time, with a source that has two records, and its mirror topic.
func onLogs(t *testing.T, test func(ctx context.Context, source, mirror log) error) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		run := func(ctx context.Context, p *pair) error {
			source, mirror := p.logsOf(mainRoute, "parts")
			err := inOrder(ctx, source.create("a", "b"), mirror.createMirror, mirror.becomes(link.MirrorActive))
			if err != nil {
				return err
			}
			return test(ctx, source, mirror)
		}
		if err := (check{run: run}).runOn(t.Context(), openLogs(""), &impatient); err != nil {
			t.Error(err)
		}
	})
}

func TestAStopAtAnotherOffsetIsFound(t *testing.T) {
	onLogs(t, func(ctx context.Context, _, mirror log) error {
		if err := mirror.stops(link.Promote, 1)(ctx); err == nil || !strings.Contains(err.Error(), "has stopped the topic at the offsets") {
			t.Errorf("the result is %v", err)
		}
		return nil
	})
}

// Only a committed offset of the group in the same partition can be too low.
func TestWhichOffsetsAreTooLow(t *testing.T) {
	onLogs(t, func(ctx context.Context, source, _ log) error {
		least := host.GroupOffset{Group: "g", Topic: source.name, Partition: source.index, Offset: 2}
		for name, c := range map[string]struct {
			change func(*host.GroupOffset)
			isLow  bool
		}{
			"a lower one":       {func(*host.GroupOffset) {}, true},
			"the same":          {func(o *host.GroupOffset) { o.Offset = 2 }, false},
			"none":              {func(o *host.GroupOffset) { o.Offset = -1 }, false},
			"a pending one":     {func(o *host.GroupOffset) { o.Pending = true }, false},
			"another topic":     {func(o *host.GroupOffset) { o.Topic = "other" }, false},
			"another partition": {func(o *host.GroupOffset) { o.Partition++ }, false},
		} {
			got := least
			got.Offset = 1
			c.change(&got)

			read := func(context.Context) ([]host.GroupOffset, error) { return []host.GroupOffset{got}, nil }
			if err := source.hasNoOffsetBelow([]host.GroupOffset{least}, read)(ctx); (err != nil) != c.isLow {
				t.Errorf("%s: %v", name, err)
			}
		}
		return nil
	})
}

func TestARoundIsGivenTimeToReachAnOffset(t *testing.T) {
	onLogs(t, func(ctx context.Context, source, _ log) error {
		before := source.firstEnd(ctx)
		produced := make(chan error, 1)
		time.AfterFunc(source.Quiet, func() { produced <- source.produceTo(0, "late")(ctx) })

		if !source.reaches(ctx, &copyRound{}, before+1) {
			t.Error("the round was given up")
		}
		return <-produced
	})
}

func TestAMissingPartitionHasNoEndAndNoElection(t *testing.T) {
	onLogs(t, func(ctx context.Context, source, _ log) error {
		info, err := source.describe(ctx)
		if err != nil {
			return err
		}

		source.index = info.Partitions
		if end := source.endOrUnknown(ctx); end != store.UnknownOffset {
			t.Errorf("the partition ends at %d", end)
		}
		if err := source.electCleanly(ctx); err == nil || !strings.Contains(err.Error(), "lacks the partition") {
			t.Errorf("the result of the election is %v", err)
		}
		return nil
	})
}

func TestATopicThatStaysActiveHasNotFailed(t *testing.T) {
	onLogs(t, func(ctx context.Context, _, mirror log) error {
		if err := mirror.failsWith("no failure", from(0, "a", "b"))(ctx); err == nil || !strings.Contains(err.Error(), "stays ACTIVE") {
			t.Errorf("the result is %v", err)
		}
		return nil
	})
}
