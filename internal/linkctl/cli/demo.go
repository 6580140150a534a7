package cli

import (
	"context"
	"flag"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
)

const demoHelp = `It begins with a faulty request and its problems. Then it plays the stories, in which clusters, time
and data are simulated; the links, mirror topics and answers are those of this module. Most links are created with the
example requests of the API. It prints each request and its effects. The exit code is 1 if a request fails that must
succeed.
`

func runDemo(e *env, fs *flag.FlagSet) action {
	story := fs.Int("story", 0, "play only story `N`, counted from 1; default: all")
	return func([]string) int {
		if *story < 0 || *story > countStories() {
			return e.misuse("there are %d stories", countStories())
		}
		if *story == 0 {
			e.showFaultyRequest()
		}
		told, err := playStories(context.Background(), *story)
		if e.print(told); err != nil {
			e.tell("%v", err)
		}
		return invalidIf(err != nil)
	}
}

// faultyRequest has a misspelt value, a number with a unit, and a sync that lacks its filter.
const faultyRequest = `{"source_cluster_id": "cluster-1", "configs": [
  {"name": "bootstrap.servers", "value": "broker-1.example.com:9092"},
  {"name": "mirror.start.offset.spec", "value": "lastest"},
  {"name": "consumer.offset.sync.enable", "value": "true"},
  {"name": "consumer.offset.sync.ms", "value": "5s"}
]}
`

// showFaultyRequest prints a request, and what check says about it.
func (e *env) showFaultyRequest() {
	o := &options{Linter: &lint.Linter{Stdin: strings.NewReader(faultyRequest)}}
	list, _ := o.Read([]string{lint.StdinName})
	list = slices.DeleteFunc(list, func(d *lint.Definition) bool { return !d.Defines() })
	for _, d := range list {
		d.Name, d.Settings = "request.json", lint.Settings{} // the output does not depend on the current directory
	}
	o.Check(list)

	t := newText(e)
	t.printf("A faulty request\n\n$ cat request.json\n%s$ linkctl check request.json\n", faultyRequest)
	t.list(o, list)
	t.summary(0)
	t.printf("\n")
}
