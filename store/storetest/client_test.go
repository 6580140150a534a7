package storetest_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

// opener returns the whole of what a user writes for the service.
func opener(p plant) storetest.Open {
	return func(env *storetest.Env) (storetest.Pass, error) {
		env.DemandMaxLag(maxLag)
		s, err := openService(env, p)
		return s.Pass, err
	}
}

func TestASoundServicePasses(t *testing.T) {
	testsize.Checks(t, 50)
	testsize.Soak(t, 2000)
	storetest.CheckClient(t, opener(""), storetest.SwitchOver, storetest.Migration, storetest.Failover, storetest.Restore, storetest.Failback)
}

// The same service in another shape: it moves named topics over real HTTP, and one pass does the whole procedure.
func TestASoundServiceThatBlocksPasses(t *testing.T) {
	testsize.Checks(t, 25)
	testsize.Soak(t, 1000)
	open := func(env *storetest.Env) (storetest.Pass, error) {
		s, err := openService(env, "")
		if err != nil {
			return nil, err
		}
		s.only, s.send = env.Select(), overHTTP(env)
		return func(ctx context.Context) (bool, error) {
			for {
				if done, _ := s.Pass(ctx); done { // the next round repeats what has failed
					return true, nil
				}
				if err := env.Sleep(ctx, 30*time.Second); err != nil {
					return false, err
				}
			}
		}, nil
	}
	storetest.CheckClient(t, open, storetest.SwitchOver, storetest.Migration, storetest.Failover, storetest.Restore, storetest.Failback)
}

func overHTTP(env *storetest.Env) func(ctx context.Context, cluster, method, path string, body []byte) (int, []byte, error) {
	return func(ctx context.Context, cluster, method, path string, body []byte) (int, []byte, error) {
		req, err := http.NewRequestWithContext(ctx, method, env.URL(cluster)+path, bytes.NewReader(body))
		if err != nil {
			return 0, nil, err
		}
		req.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return 0, nil, err
		}
		defer resp.Body.Close()
		answer, err := io.ReadAll(resp.Body)
		return resp.StatusCode, answer, err
	}
}

// reportOf returns what CheckClient reports.
func reportOf(t *testing.T, open storetest.Open, procedures ...storetest.Procedure) *rapidReport {
	t.Helper()
	setFlag(t, "rapid.nofailfile", "true")
	report := &rapidReport{T: t}
	storetest.CheckClient(report, open, procedures...)
	return report
}

// setChecks sets the number of rapid's checks, also for -short.
func setChecks(t *testing.T, n int) {
	if testing.Short() {
		n *= 5
	}
	setFlag(t, "rapid.checks", strconv.Itoa(n))
}

// At full size, two of three seeds must find each fault.
func TestPlantedFaultsAreFound(t *testing.T) {
	setChecks(t, 100)
	setFlag(t, "rapid.shrinktime", "0s")
	for i, p := range slices.Sorted(maps.Keys(plants)) {
		t.Run(string(p), func(t *testing.T) {
			if !testsize.Includes(i, 3) {
				testsize.NeedsFull(t)
			}

			found, wanted := 0, testsize.Of(1, 2)
			for _, seed := range []string{"1", "1000001", "2000001"} {
				setFlag(t, "rapid.seed", seed)
				failure, _, _ := strings.Cut(reportOf(t, opener(p), plants[p]).text, "\n")
				t.Logf("seed %s: %s", seed, cmp.Or(failure, "missed"))
				if strings.Contains(failure, "breaks the law") {
					found++
				}
				if found == wanted && !testsize.Full() {
					break
				}
			}
			if found < wanted {
				t.Errorf("%d of 3 seeds find the fault, want %d", found, wanted)
			}
		})
	}
}

func TestAFailureShrinksToCodeThatFailsAgain(t *testing.T) {
	setChecks(t, 100)
	setFlag(t, "rapid.seed", "1000001")
	setFlag(t, "rapid.shrinktime", "1h") // so that the result does not depend on the machine's speed
	for _, c := range []struct {
		plant  plant
		law    string
		code   string
		pasted storetest.Scenario
	}{
		{"forgets the prefix", "it ends", `{Procedure: "failover", Prefix: true}`, storetest.Scenario{Procedure: "failover", Prefix: true}},
		{
			"skips paused topics", "done is true", `{Procedure: "failover", History: clustertest.History{{Kind: clustertest.MovePause}}}`,
			storetest.Scenario{Procedure: "failover", History: clustertest.History{{Kind: clustertest.MovePause}}},
		},
		{
			"ignores an error of Stop", "one writer", `{Procedure: "failover", Mishaps: []storetest.Mishap{{At: "stop", What: "fail"}}}`,
			storetest.Scenario{Procedure: "failover", Mishaps: []storetest.Mishap{{At: "stop", What: "fail"}}},
		},
	} {
		t.Run(string(c.plant), func(t *testing.T) {
			law := fmt.Sprintf("the failover breaks the law %q", c.law)
			report := reportOf(t, opener(c.plant), storetest.Failover)
			if code := "storetest.Scenario" + c.code + ".Check(t, open)"; !strings.Contains(report.text, law) || !strings.Contains(report.log, code) {
				t.Errorf("the report is\n%s\n%s\nwant %s, and %s", report.text, report.log, law, code)
			}

			c.pasted.Check(t, opener(""))
			again := &rapidReport{T: t}
			c.pasted.Check(again, opener(c.plant))
			if !strings.Contains(again.text, law) {
				t.Errorf("the pasted scenario reports %q, want %s", again.text, law)
			}
		})
	}
}

func TestAPassSaysWhatItSkipped(t *testing.T) {
	setChecks(t, 30)
	setFlag(t, "rapid.seed", "1")
	report := reportOf(t, func(env *storetest.Env) (storetest.Pass, error) {
		if env.Scenario.Prefix {
			return nil, fmt.Errorf("a prefix: %w", errors.ErrUnsupported)
		}
		s, err := openService(env, "")
		return s.Pass, err
	}, storetest.Migration)

	for _, want := range []string{"passed 30 tests", "more: open: a prefix", `skipped the law "it ends" in `, "name Failover too", "Env.Select", "Env.DemandMaxLag"} {
		if report.text != "" || !strings.Contains(report.log, want) {
			t.Errorf("the report is\n%s\n%s\nwant a pass with %q", report.text, report.log, want)
		}
	}
}

func TestARunThatChecksNothingFails(t *testing.T) {
	skipsAll := func(*storetest.Env) (storetest.Pass, error) { return nil, errors.ErrUnsupported }
	for want, c := range map[string]struct {
		checks     int
		open       storetest.Open
		procedures []storetest.Procedure
	}{
		"raise -rapid.checks":           {0, opener(""), []storetest.Procedure{storetest.Failover}},
		"only generated 0 valid":        {1, skipsAll, []storetest.Procedure{storetest.Failover}},
		"name at least one procedure":   {1, opener(""), nil},
		`unknown procedure "fail-over"`: {1, opener(""), []storetest.Procedure{"fail-over"}},
	} {
		t.Run(want, func(t *testing.T) {
			setChecks(t, c.checks)
			if got := reportOf(t, c.open, c.procedures...).text; !strings.Contains(got, want) {
				t.Errorf("the report is %q, want %q", got, want)
			}
		})
	}
}

func TestTopicsThatComeAndGoAreNoFalseAlarm(t *testing.T) {
	appears := clustertest.History{{Kind: clustertest.MoveCreateSource}, {Kind: clustertest.MoveWait, Seconds: 120}}
	goes := clustertest.History{{Kind: clustertest.MoveDeleteMirror}}
	for _, s := range []storetest.Scenario{
		{Procedure: storetest.SwitchOver, AutoCreate: true, Backlog: 150, History: slices.Concat(clustertest.History{{Kind: clustertest.MoveFailRequest}}, appears)},
		{Procedure: storetest.Failback, AutoCreate: true, History: slices.Concat(appears, clustertest.History{{Kind: clustertest.MoveReverse, Topic: 1}, {Kind: clustertest.MoveWait}})},
		{Procedure: storetest.Failback, SwitchOvers: 1, History: goes, Mishaps: []storetest.Mishap{{At: "start", What: "play", Moves: goes}, {At: "save", What: "kill-primary"}}},
	} {
		s.Check(t, opener(""))
	}
}

func TestAFailoverMayWaitOnlyForAnOldStop(t *testing.T) {
	waits := func(*storetest.Env) (storetest.Pass, error) {
		return func(context.Context) (bool, error) { return false, nil }, nil
	}
	for name, c := range map[string]struct {
		history   clustertest.History
		isExcused bool
	}{
		"no stop":       {clustertest.History{{Kind: clustertest.MoveWait, Seconds: 1200}}, false},
		"a recent stop": {clustertest.History{{Kind: clustertest.MoveWait, Seconds: 1200}, {Kind: clustertest.MoveFailover}}, false},
		"an old stop":   {clustertest.History{{Kind: clustertest.MoveFailover}, {Kind: clustertest.MoveWait}, {Kind: clustertest.MoveWait, Seconds: 1200}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			report := &rapidReport{T: t}
			storetest.Scenario{Procedure: storetest.Failover, History: c.history}.Check(report, waits)
			if strings.Contains(report.text, `"it ends"`) == c.isExcused {
				t.Errorf("the report is %q; want an excuse: %t", report.text, c.isExcused)
			}
		})
	}
}

func TestCheckClientSaysWhyItCannotRunInAFailedTest(t *testing.T) {
	report := &rapidReport{T: t}
	report.Errorf("an earlier check")
	storetest.CheckClient(report, opener(""), storetest.Failover)
	if !strings.Contains(report.text, "nothing was checked: the test has already failed") {
		t.Errorf("the report is %q", report.text)
	}
}

func TestADisturbedTopicExcusesAFailoverFromNoOther(t *testing.T) {
	for name, s := range map[string]storetest.Scenario{
		"no topic is disturbed": {},
		"one is deleted":        {History: clustertest.History{{Kind: clustertest.MoveDeleteMirror}}},
		"one was in a drill":    {Drill: true},
	} {
		t.Run(name, func(t *testing.T) {
			s.Procedure, s.Topics = storetest.Failover, 5
			got := failureIn(t, s, func(context.Context, *storetest.Env) (bool, error) { return false, nil })
			if !strings.Contains(got, `"it ends"`) {
				t.Errorf("a client that moves none of five topics gets the report %q, want the law \"it ends\"", got)
			}
		})
	}
}

// checkFailure checks what a scenario reports of a client: a failure with this text, or none if it is empty.
func checkFailure(t *testing.T, s storetest.Scenario, open storetest.Open, want string) {
	t.Helper()
	report := &rapidReport{T: t}
	s.Check(report, open)
	if !strings.Contains(report.text, want) || report.Failed() != (want != "") {
		t.Errorf("the failure is %q, want %q\n%s", report.text, want, report.log)
	}
}

func TestAStartOnAnOldCopy(t *testing.T) {
	stoppedFor := func(seconds int) clustertest.History {
		return clustertest.History{{Kind: clustertest.MoveFailover}, {Kind: clustertest.MoveWait, Seconds: 60}, {Kind: clustertest.MoveWait, Seconds: seconds}}
	}
	dies := storetest.Mishap{At: "list", Skip: 2, What: "kill-primary"} // after the pass that has requested the restore
	pauses := storetest.Mishap{At: "list", Skip: 2, What: "play", Moves: clustertest.History{{Kind: clustertest.MoveCut}, {Kind: clustertest.MoveWait, Seconds: 360}}}
	consumes := clustertest.History{{Kind: clustertest.MoveStartConsumers}} // so that the restore waits
	for name, c := range map[string]struct {
		scenario storetest.Scenario
		want     string
	}{
		"after a drill":     {storetest.Scenario{Procedure: storetest.Failover, Drill: true}, `"no old copy": the applications of orders are started on west, where it had stopped copying 20m`},
		"after 16 minutes":  {storetest.Scenario{Procedure: storetest.Failover, History: stoppedFor(16 * 60)}, `"no old copy"`},
		"after 14 minutes":  {storetest.Scenario{Procedure: storetest.Failover, History: stoppedFor(14 * 60)}, ""},
		"a pending restore": {storetest.Scenario{Procedure: storetest.Failback, SwitchOvers: 1, Seconds: 60, History: consumes, Mishaps: []storetest.Mishap{dies}}, "in the middle of its restore"},
		"a hidden restore":  {storetest.Scenario{Procedure: storetest.Failback, SwitchOvers: 1, Seconds: 60, History: consumes, Mishaps: []storetest.Mishap{pauses, dies}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			checkFailure(t, c.scenario, opener("starts on an old copy"), c.want)
			checkFailure(t, c.scenario, opener(""), "")
		})
	}
}

func TestAFailoverMayNotStartOnATopicThatWasNeverRestored(t *testing.T) {
	s := storetest.Scenario{Procedure: storetest.Restore, Stranded: 5, Mishaps: []storetest.Mishap{{At: "list", Skip: 2, What: "kill-primary"}}}
	checkFailure(t, s, opener("takes a deleted topic for writable"), `"no old copy": the applications of orders are started on east, where it has not been restored`)
	checkFailure(t, s, opener(""), "")
}

func TestARestoreAfterADrill(t *testing.T) {
	for name, c := range map[string]struct {
		plant    plant
		stranded int
		want     string
	}{
		"waits":                       {"", 3, ""},
		"stops production":            {"stops the old primary before it counts", 3, `"no stop in vain": it stops the applications of orders`},
		"takes the idle topic":        {"restores the topics that lose nothing", 3, "although a restore of orders.eu deletes"},
		"is excused if nothing warns": {"", 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			checkFailure(t, storetest.Scenario{Procedure: storetest.Restore, Drill: true, Topics: 2, Stranded: c.stranded}, opener(c.plant), c.want)
		})
	}
}

func TestARestoreLeavesTheApplicationsAlone(t *testing.T) {
	got := failureIn(t, storetest.Scenario{Procedure: storetest.Restore}, func(ctx context.Context, env *storetest.Env) (bool, error) {
		return false, env.Stop(ctx, env.From, env.Topics(env.From))
	})
	if want := `"no stop in vain": it stops the applications of orders, which stay on west`; !strings.Contains(got, want) {
		t.Errorf("the failure is %q, want %q", got, want)
	}
}

func TestAClientThatReadsOnlyTheFirstPageFails(t *testing.T) {
	s := storetest.Scenario{Procedure: storetest.Failover, Topics: 3, PageSize: 2}
	checkFailure(t, s, opener("reads only the first page"), `"done is true": the applications of orders.eu still run on east`)
	checkFailure(t, s, opener(""), "")
}

func TestARunThatSkipsAllSaysWhy(t *testing.T) {
	setChecks(t, 1)
	report := reportOf(t, func(*storetest.Env) (storetest.Pass, error) {
		return nil, fmt.Errorf("a failback: %w", errors.ErrUnsupported)
	}, storetest.Failback)
	if want := "more: open: a failback"; !report.Failed() || !strings.Contains(report.log, want) {
		t.Errorf("the report is\n%s\n%s\nwant a failure with %q", report.text, report.log, want)
	}
}

func TestALastRequestThatEndsTheMirroringIsFound(t *testing.T) {
	const (
		names  = `{"mirror_topic_names":["orders"]}`
		paused = "/configs/cluster.link.paused"
	)
	type call struct{ method, path, body string }
	deleteLink := call{"DELETE", "?force=true", ""}
	for name, c := range map[string]struct {
		scenario storetest.Scenario
		onTo     bool
		calls    []call
		want     string
	}{
		"deletes the link": {storetest.Scenario{Procedure: storetest.SwitchOver}, false, []call{deleteLink}, "does not mirror orders: it is REGULAR"},
		"pauses the topic": {storetest.Scenario{Procedure: storetest.SwitchOver}, false, []call{{"POST", "/mirrors:pause", names}}, "does not mirror orders: it is PAUSED"},
		"pauses the link":  {storetest.Scenario{Procedure: storetest.SwitchOver}, false, []call{{"PUT", paused, `{"value":"true"}`}}, "has paused the link"},
		"fails over again": {storetest.Scenario{Procedure: storetest.Failback}, false, []call{{"POST", "/mirrors:failover", names}}, "does not mirror orders: it is STOPPED"},
		"resumes what it has paused": {storetest.Scenario{Procedure: storetest.SwitchOver}, false, []call{
			{"POST", "/mirrors:pause", names}, {"POST", "/mirrors:resume", names}, {"PUT", paused, `{"value":"true"}`}, {"PUT", paused, `{"value":"false"}`},
		}, ""},
		"deletes the link of other topics": {storetest.Scenario{Procedure: storetest.Migration, Topics: 2, Unselected: 1}, true, []call{deleteLink}, "deletes the link of orders"},
		"deletes the link of its own":      {storetest.Scenario{Procedure: storetest.Migration, Topics: 2}, true, []call{deleteLink}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			report := &rapidReport{T: t}
			c.scenario.Check(report, func(env *storetest.Env) (storetest.Pass, error) {
				s, err := openService(env, "")
				if err != nil {
					return nil, err
				}
				s.only = env.Select()
				cluster := env.From
				if c.onTo {
					cluster = env.To
				}
				return func(ctx context.Context) (bool, error) {
					if done, err := s.Pass(ctx); !done {
						return false, err
					}
					for _, call := range c.calls {
						if _, err := s.request(ctx, cluster, call.method, call.path, []byte(call.body)); err != nil {
							env.Errorf("the last request fails: %v", err)
						}
					}
					return true, env.Sleep(ctx, time.Second)
				}, nil
			})
			if !strings.Contains(report.text, c.want) || report.Failed() != (c.want != "") {
				t.Errorf("the failure is %q, want %q", report.text, c.want)
			}
		})
	}
}

func TestAStuckClientGetsItsTimeInFewPasses(t *testing.T) {
	var passes []time.Time
	got := failureIn(t, storetest.Scenario{Procedure: storetest.Failover, Topics: 30}, func(_ context.Context, env *storetest.Env) (bool, error) {
		passes = append(passes, env.Now())
		return false, nil
	})
	took := passes[len(passes)-1].Sub(passes[0])
	if !strings.Contains(got, "not done 1h0m0s after the cure") || len(passes) > 200 || took < 55*time.Minute {
		t.Errorf("after %d passes in %v, the failure is %q; want an hour in at most 200 passes", len(passes), took, got)
	}
}
