package cli

import (
	"context"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

func TestDemo(t *testing.T) {
	code, stdout, stderr := call("demo")
	if code != exitOK {
		t.Errorf("exit %d: %s", code, stderr)
	}
	golden.File(t, "internal/linkctl/cli/testdata/demo.golden", stdout)

	for _, want := range []string{
		"contains 3 mistakes", "1 definition: 0 valid, 1 error, 2 warnings",
		"west   360 records   writable    STOPPED", "The dry run reports 15 records",
		"the same 400 records", "The producers wrote 415 records", "linkctl demo --story 4",
	} {
		if !strings.Contains(stdout, want) {
			t.Errorf("the demo does not print %q", want)
		}
	}
	if strings.Contains(stdout, "[redacted]") {
		t.Errorf("the demo hides a value that it has just printed: %s", stdout)
	}
}

// A step that turns out otherwise ends the demo, and its description is not printed.
func TestTheOutageTellsOnlyWhatHappens(t *testing.T) {
	always := func(what string) func(*clustertest.World) clustertest.Fault {
		return func(*clustertest.World) clustertest.Fault {
			return clustertest.Fault{On: clustertest.Match{What: what}, Count: -1}
		}
	}
	strayRecordBefore := func(verb link.Verb, cluster string) func(*clustertest.World) clustertest.Fault {
		return func(w *clustertest.World) clustertest.Fault {
			produce := func(ctx context.Context) error { return w.Produce(ctx, cluster, "orders", 1) }
			return clustertest.Fault{On: clustertest.Match{What: string(verb)}, Do: produce}
		}
	}
	healAtEachProbe := func(w *clustertest.World) clustertest.Fault {
		heal := func(context.Context) error { return w.Heal("east", "west") }
		return clustertest.Fault{On: clustertest.Match{What: clustertest.Probe}, Count: -1, Do: heal}
	}

	for name, c := range map[string]struct {
		fault        func(*clustertest.World) clustertest.Fault
		want, untold string
	}{
		"no record is replicated":       {always("fetch"), `in step 1: west has "0 records`, "1. Producers"},
		"the outage ends too early":     {healAtEachProbe, `in step 2: west has "315 records`, "2. The network"},
		"the failover is rejected":      {always(string(link.Failover)), "in step 3: POST", "3. We fail over"},
		"the dry run counts more":       {strayRecordBefore(link.TruncateAndRestore, "east"), "in step 4: the dry run reports 16 records", "4. The network"},
		"the restore does not end":      {always("truncate"), "in step 4: east has", "4. The network"},
		"the failback has other counts": {strayRecordBefore(link.ReverseAndStart, "west"), `in step 5: east has "401 records`, "5. We fail back"},
	} {
		t.Run(name, func(t *testing.T) {
			world := clustertest.New()
			if _, err := world.Fault(c.fault(world)); err != nil {
				t.Fatal(err)
			}

			var out strings.Builder
			err := playOutage(t.Context(), world, &out)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("the error is %v, want one with %q", err, c.want)
			}
			if strings.Contains(out.String(), c.untold) || strings.Contains(out.String(), "SUMMARY") {
				t.Errorf("the demo tells what has not happened:\n%s", &out)
			}
		})
	}
}
