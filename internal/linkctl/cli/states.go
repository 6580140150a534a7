package cli

import (
	"flag"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkafsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
)

const statesHelp = `There are state machines for link (one half of a cluster link), mirror (a mirror topic) and task (a
task that a link runs). Every event has a verdict in every state: accept, noop or reject. The formats markdown and json
show each verdict with its guards, confidence and source; quint is a specification in the language Quint, for its tools.

partition and topic belong to cluster mirrors, planned for Apache Kafka 4.5 (early access). Brokers set the state of a
partition; an operator sets that of a topic.
`

func runStates(e *env, fs *flag.FlagSet) action {
	format := oneOf(fs, "format", "print as", "mermaid", "dot", "markdown", "json", "quint")
	return func(names []string) int {
		if len(names) != 1 {
			return e.misuse("name one machine: link, mirror, task, partition or topic")
		}
		for _, t := range machines() {
			if t.Name() == names[0] {
				if t == kafkafsm.Partition() || t == kafkafsm.Topic() {
					e.printEarlyAccess(*format)
				}
				return e.print(map[string]func() string{
					"mermaid": t.Mermaid, "dot": t.DOT, "markdown": t.Markdown, "quint": t.Quint, "json": func() string { return string(t.JSON()) },
				}[*format]())
			}
		}
		return e.misuse("there is no machine %q: want link, mirror, task, partition or topic", names[0])
	}
}

func machines() []*fsm.Table {
	return []*fsm.Table{fsm.Link(), fsm.Mirror(), fsm.Task(), kafkafsm.Partition(), kafkafsm.Topic()}
}

// printEarlyAccess prints that the output is about an early access feature: as a comment, or on stderr if the format has no comments.
func (e *env) printEarlyAccess(format string) {
	switch comment, ok := map[string]string{"mermaid": "%% ", "dot": "// ", "quint": "// ", "markdown": "", "text": ""}[format]; {
	case ok && comment == "":
		fmt.Fprintf(e.out, "%s\n\n", kafkamirror.EarlyAccess)
	case ok:
		fmt.Fprintln(e.out, comment+kafkamirror.EarlyAccess)
	default:
		e.tell("%s", kafkamirror.EarlyAccess)
	}
}
