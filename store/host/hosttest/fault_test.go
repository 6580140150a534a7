package hosttest

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestFullServerPasses(t *testing.T) {
	t.Parallel()
	mustPass(t, openFull(""), Options{short: !testsize.Full()})
}

// A Fetch may go on until its context is done, or wait for its waker, and a Drain may need several calls.
func TestOtherStylesPass(t *testing.T) {
	t.Parallel()
	for _, style := range []string{"Fetch goes on", "Fetch has a waker", "Drain copies in batches"} {
		t.Run(style, func(t *testing.T) {
			t.Parallel()
			var names []string
			for _, c := range checks {
				if !strings.HasPrefix(c.name, "logs/") && c.name != "positions" && (testsize.Full() || !strings.HasPrefix(c.name, "tasks/")) {
					names = append(names, c.name)
				}
			}
			mustPass(t, openFull(style), Options{short: !testsize.Full()}, names...)
			if style == "Drain copies in batches" && !testsize.Full() { // only a large backlog needs several
				mustPass(t, openFull(style), Options{}, "sizes")
			}
		})
	}
}

func TestOtherSeedsPass(t *testing.T) {
	testsize.NeedsFull(t)
	t.Parallel()
	for seed := range uint64(10) {
		mustPass(t, openLogs(""), Options{Seed: seed + 1})
	}
}

// planted is a fault of a fullServer, with the check that finds it and a part of the message.
type planted struct{ fault, check, message string }

func (p planted) mustBeFound(t *testing.T, open func(string) Open, opts *Options) {
	t.Helper()
	err := checkNamed(p.check).runOn(t.Context(), open(p.fault), opts)
	if err == nil || !strings.Contains(err.Error(), p.message) {
		t.Errorf("the result is %v, want %q", err, p.message)
	}
}

func findInVirtualTime(t *testing.T, open func(string) Open, faults []planted) {
	t.Parallel()
	for i, p := range faults {
		if testing.Short() && i%8 != 0 || !testsize.Includes(i, 2) {
			continue
		}
		t.Run(p.fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { p.mustBeFound(t, open, &impatient) })
		})
	}
}

var impatient = Options{Timeout: 2 * time.Second, Quiet: 100 * time.Millisecond}

// Otherwise each planted fault would seem to be found. The Timeout is shorter than the time that Run needs to fail a topic.
func TestRightServersPassWithTheOptionsOfFaults(t *testing.T) {
	for name, open := range map[string]Open{"histories": openFull(""), "replacements": openFull(""), "logs/epochs": openLogs("")} {
		synctest.Test(t, func(t *testing.T) {
			opts := impatient
			opts.short = true
			if err := checkNamed(name).runOn(t.Context(), open, &opts); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestFaultsOfBasicServers(t *testing.T) {
	faults := []planted{
		{"one batch of 5000", "sizes", "Drain has returned before it had copied all records: west has 500"},
		{"one MiB", "sizes", "the first that it lacks"},
		{"one batch, and a waker", "sizes", "Fetch does not copy the source topic: west has 100"},
		{"equal records are merged", "histories", "instead of"},
		{"empty records are dropped", "histories", "instead of"},
		{"the prefix is ignored", "histories", "from-east."},
		{"the position is remembered", "histories", "instead of"},
		{"a fence is never lifted", "histories", "rejects a record for a writable topic"},
		{"offset 0 is not set", "histories", "Truncate does not cut the log at the offsets [0]"},
		{"one record too many is removed", "histories", "Truncate does not cut the log"},
		{"all is removed", "histories", "Truncate does not cut the log"},
		{"Truncate returns the source's id", "histories", "Truncate has returned the id"},
		{"Stop drains", "histories", "must not use the other cluster"},
		{"Topic returns the last offset", "histories", "Topic of"},
		{"the first Drain of a reversal copies nothing", "histories", "Drain has returned before it had copied all records"},
		{"a failing store admits producers", "statuses", "while the store fails"},
		{"a missing topic is not guarded", "statuses", "was not fetched yet"},
		{"a topic is truncated only once", "histories", "Truncate does not cut the log"},
		{"a failing store admits duties", "drain", "although its check has failed"},
	}
	for check, statuses := range map[string][]string{
		"histories": {"PAUSED", "PENDING_STOPPED", "PENDING_SYNCHRONIZE", "PENDING_RESTORE"},
		"statuses":  {"LINK_PAUSED", "LINK_FAILED", "SOURCE_UNAVAILABLE", "FAILED"},
	} {
		for _, status := range statuses {
			faults = append(faults, planted{"writable while " + status, check, "accepts a record of a producer for a topic that is " + status})
		}
	}
	for _, status := range []string{"PENDING_MIRROR", "PENDING_SETUP_FOR_RESTORE"} {
		faults = append(faults, planted{"writable while " + status, "histories", ""})
	}
	findInVirtualTime(t, openBasic, faults)
}

func TestFaultsOfOptionalInterfaces(t *testing.T) {
	findInVirtualTime(t, openFull, []planted{
		{"only partition 0 is guarded", "histories", "accepts a record"},
		{"only partition 0 is truncated", "histories", "Truncate does not cut the log"},
		{"no partition is added", "histories", "partitions"},
		{"Drain adds no partition", "histories", "after Drain, the topic"},
		{"Stop creates one partition", "histories", "after Stop, the topic"},

		{"a deletion is not reported", "deletions", "does not report the deletion"},
		{"Fetch creates the topic first", "deletions", "Fetch creates it again"},
		{"CheckSource is not called", "replacements", ""},
		{"Drain does not call CheckSource", "replacements", "Drain succeeds although"},
		{"ids are not compared", "replacements", ""},

		{"an outage is the end of the log", "outage", "Drain succeeds although"},
		{"an outage is a missing source", "outage", "for a missing source topic"},
		{"an outage is final", "outage", "is FAILED"},
		{"an error has the login", "outage", "contains the secret in sasl.jaas.config"},
		{"Stop asks the other cluster", "outage", "a failover needs the other cluster"},
		{"ACLs hangs", "outage", "a call of ACLs does not return"},
		{"GroupOffsets hangs", "outage", "a call of GroupOffsets does not return"},
		{"PrefixOfSource hangs", "outage", "a call of PrefixOfSource does not return"},
		{"ACLs hides errors", "outage", "ACLs returns [] and no error"},
		{"GroupOffsets hides errors", "outage", "GroupOffsets returns [] and no error"},

		{"all records are equal", "compare", "the other record is not noticed"},
		{"a log of the same length is equal", "compare", "the other record is not noticed"},
		{"only partition 0 is compared", "compare", "only the last partition differs"},
		{"the source is looked for under the mirror's name", "compare", "the link has a prefix"},
		{"a shorter log differs", "fetch", "has failed with UNEXPECTED_TRUNCATION"},

		{"SourceTopics ignores remote", "tasks", "SourceTopics does not list"},
		{"TopicConfigs ignores remote", "tasks", "TopicConfigs does not read the cluster of remote"},
		{"GroupOffsets ignores remote", "tasks", "of the cluster of remote"},
		{"ACLs ignores remote", "tasks", "ACLs does not read the cluster of remote"},
		{"a missing topic is an error", "tasks", "the read fails: no such topic"},
		{"a missing topic ends the changes", "tasks", "does not go on after a missing topic"},
		{"configs are replaced", "tasks", "exactly the named configs"},
		{"no config is removed", "tasks", "exactly the named configs"},
		{"all groups are read", "tasks", "only the selected groups"},
		{"EndOffsets reads the source", "tasks", "EndOffsets does not return"},
		{"an active group is overwritten", "tasks", "commits to a group with running consumers"},
		{"an active group ends the commits", "tasks", "does not go on after a group"},
		{"an active group is skipped silently", "tasks", "instead of Stalled"},
		{"no group is active", "tasks", "which groups are Active"},
		{"offsets only grow", "tasks", "does not lower an offset to 0"},
		{"Stop keeps offsets", "tasks", "Stop does not lower"},
		{"offsets are set to the end", "tasks", "Stop does not lower"},
		{"Truncate lowers offsets to the first cut", "tasks", ": 0) is below"},
		{"Stop spares active groups", "tasks", "Stop does not lower the offset of a group with running"},
		{"Truncate spares active groups", "tasks", "Truncate does not lower the offset of a group with running"},
		{"Truncate keeps offsets", "tasks", "Truncate does not lower"},
		{"ACLs are removed by their resource", "tasks", "does not remove exactly"},
	})
}

// These checks let goroutines wait for a lock, so they need real time.
func TestFaultsAtLocks(t *testing.T) {
	t.Parallel()
	for p, opts := range map[planted]*Options{
		{"a refusal keeps the lock", "fetch", "a method of the server does not return"}:         {Timeout: time.Second, Quiet: time.Millisecond},
		{"the check is before the lock", "late", "between the check of a Fetch and its append"}: {Quiet: time.Second},
		{"Stop asks the other cluster", "stop/alone", "a failover needs the other cluster"}:     {Timeout: 2 * time.Second},
	} {
		t.Run(p.fault, func(t *testing.T) {
			t.Parallel()
			p.mustBeFound(t, openBasic, opts)
		})
	}
}

// On a busy machine, Run may call Drain only after the quiet time.
func TestWrongDrainIsFoundIfItIsCalledLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		p, err := openPair(ctx, openFull("an outage is the end of the log"), Options{Timeout: time.Minute, Quiet: time.Millisecond})
		if err != nil {
			t.Fatal(err)
		}
		if err := inOrder(ctx, p.east.createTopic, p.west.createMirror, p.west.request(link.Promote)); err != nil {
			t.Fatal(err)
		}
		p.west.server.(Outages).SetCut(true)

		found := make(chan error)
		go func() { found <- p.west.neverStops(ctx) }()
		time.Sleep(time.Second)
		stop := p.start(ctx, func(err error) { t.Error(err) })

		if err := <-found; err == nil || !strings.Contains(err.Error(), "Drain succeeds although") {
			t.Errorf("the result is %v, want that Drain succeeds", err)
		}
		if err := stop(); err != nil {
			t.Error(err)
		}
	})
}

func TestResumeWaitsForALateFetch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		p, err := openPair(ctx, openFull(""), Options{Timeout: time.Minute, Quiet: time.Millisecond})
		if err != nil {
			t.Fatal(err)
		}
		if err := inOrder(ctx, p.east.createTopic, p.west.createMirror, p.west.pause); err != nil {
			t.Fatal(err)
		}

		resumed := make(chan error, 1)
		go func() { resumed <- p.west.resume(ctx) }()
		time.Sleep(time.Second)
		if len(resumed) > 0 {
			t.Error("resume returns before Fetch is called")
		}

		stop := p.start(ctx, func(err error) { t.Error(err) })
		if err := errors.Join(<-resumed, stop()); err != nil {
			t.Error(err)
		}
	})
}

func TestLateReturnInAnOutagePasses(t *testing.T) {
	mustPass(t, openFull("ACLs returns late"), Options{}, "outage")
}

func TestLoweringMayWaitForConsumers(t *testing.T) {
	mustPass(t, openFull("duties wait for active groups"), Options{}, "tasks")
}
