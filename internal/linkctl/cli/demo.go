package cli

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

const demoHelp = `The demo checks a faulty request, and then takes a topic through an outage: a failover, a restore of the old
primary, and a failback. The clusters, the time and the records are simulated, but every status and count comes from
this library's state machines. With --story, it prints a detailed trace instead, with each request and status change.
The exit code is 1 if a step does not turn out as the demo describes it.
`

const demoIntroduction = `A cluster link replicates a Kafka topic to a read-only "mirror topic" on another cluster.
This demo validates a link, and then takes a topic through an outage on simulated clusters.

`

const demoNextStep = `NEXT STEP

Check a link of your own. FILE can be a JSON request, a properties file or Terraform:
   linkctl check FILE

To see each request and status change, play a detailed trace:
`

func runDemo(e *env, fs *flag.FlagSet) action {
	number := fs.Int("story", 0, "print the detailed trace of story `N`, counted from 1, instead of the demo")
	return func([]string) int {
		stories, err := readStories()
		if err != nil {
			return e.fail(err)
		}
		if *number < 0 || *number > len(stories) {
			return e.misuse("there are %d stories", len(stories))
		}

		ctx := context.Background()
		if *number == 0 {
			err = e.showDemo(ctx, stories)
		} else {
			err = stories[*number-1].play(ctx, e.out)
		}
		if err != nil {
			e.tell("%v", err)
		}
		return invalidIf(err != nil)
	}
}

// showDemo prints the demo. It ends at the first step that does not turn out as the demo describes it.
func (e *env) showDemo(ctx context.Context, stories []story) error {
	fmt.Fprint(e.out, demoIntroduction)
	if err := e.showFaultyRequest(); err != nil {
		return err
	}
	if err := playOutage(ctx, clustertest.New(), e.out); err != nil {
		return err
	}

	fmt.Fprint(e.out, demoNextStep)
	for _, s := range stories {
		fmt.Fprintf(e.out, "   linkctl demo --story %d   %s\n", s.number, s.title)
	}
	return nil
}

// faultyRequest has a misspelt value, a number with a unit, and a sync that lacks its filter.
const faultyRequest = `{"source_cluster_id": "east", "configs": [
  {"name": "bootstrap.servers", "value": "east.example.com:9092"},
  {"name": "mirror.start.offset.spec", "value": "lastest"},
  {"name": "consumer.offset.sync.enable", "value": "true"},
  {"name": "consumer.offset.sync.ms", "value": "5s"}
]}
`

// showFaultyRequest prints a request, and what check says about it.
func (e *env) showFaultyRequest() error {
	o := &options{Linter: &lint.Linter{Stdin: strings.NewReader(faultyRequest)}}
	list, _ := o.Read([]string{lint.StdinName})
	list = slices.DeleteFunc(list, func(d *lint.Definition) bool { return !d.Defines() })
	if len(list) != 1 {
		return fmt.Errorf("the demo's request has %d definitions, want 1", len(list))
	}
	request := list[0]
	request.Name, request.Settings = "request.json", lint.Settings{} // the output does not depend on the current directory
	o.Check(list)

	t := newText(e)
	t.printf("PART 1. VALIDATE A REQUEST. This request to create a link contains %s.\n\n", plural(len(request.Problems), "mistake"))
	t.printf("$ cat request.json\n%s$ linkctl check request.json\n", faultyRequest)
	t.list(o, list)
	t.summary(0)
	t.printf("\n")
	return nil
}
