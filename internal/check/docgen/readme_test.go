package docgen

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/check/tree"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// rejectedCreation is the request of the README's first screen, with the response of a store.
func rejectedCreation(t *testing.T, _ *tree.Tree) string {
	t.Helper()
	const request = `{"source_cluster_id": "east", "configs": [
  {"name": "bootstrap.servers", "value": "east.example.com:9092"},
  {"name": "acl.sync.ms", "value": "5s"}]}`

	west, err := store.New("west", memstore.New(nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	query := url.Values{"link_name": {"dr"}}
	reply := west.Do(t.Context(), store.Call{Operation: link.OpCreateLink, Cluster: "west", Query: query, Body: []byte(request)})

	response := strings.Replace(strings.TrimSpace(string(reply.Body)), `"message"`, "\n \"message\"", 1)
	return fmt.Sprintf("```\nPOST /kafka/v3/clusters/west/links?%s\n%s\n\nHTTP %d\n%s\n```\n", query.Encode(), request, reply.Status, response)
}

const packageList = "- [`link`](link/CONFIG.md) has the API's request and response types, and describes %d config keys.\n" +
	"- [`validate`](validate/README.md) checks destination-initiated, source-initiated and bidirectional links, " +
	"including whether the configs on the two clusters fit together. The library and its command, `linkctl`, have [%d " +
	"rules](validate/RULES.md). Its errors convert to those of " +
	"[go-multierror](https://github.com/hashicorp/go-multierror).\n" +
	"- [`fsm`](fsm/README.md) has the state machines of links, of mirror topics and of a link's periodic tasks. " +
	"[looplab/fsm](https://github.com/looplab/fsm) calls your hooks on their transitions.\n" +
	"- [`store`](store/README.md) implements all %d operations of the API, including promote, failover and " +
	"truncate-and-restore. It keeps its state in memory, a file, etcd or PostgreSQL.\n" +
	"- [The test kits](internal/docs/TESTING.md) provide simulated clusters, and generators for property tests with " +
	"[rapid](https://pkg.go.dev/pgregory.net/rapid), which also tests the library itself.\n"

// countedPackages is the README's list of the packages, with the sizes of their tables.
func countedPackages(*testing.T, *tree.Tree) string {
	return wrapProse(fmt.Sprintf(packageList, len(link.Keys()), len(validate.Rules()), len(link.Routes())))
}

// ordinaryLifeOfALink is the diagram of the link's table, with only the events of requests and probes.
func ordinaryLifeOfALink(*testing.T, *tree.Tree) string {
	table := fsm.Link()
	events := []fsm.Event{
		fsm.EventCreateLink, fsm.EventDeleteLink, fsm.EventPauseLink, fsm.EventResumeLink, fsm.EventProbeFailed, fsm.EventProbeOK,
	}

	var arrows []string
	reached := []fsm.State{table.Initial()}
	for i := 0; i < len(reached); i++ {
		from := reached[i]
		for _, event := range events {
			for _, outcome := range table.Cell(from, event) {
				arrow := fmt.Sprintf("    %s --> %s: %s\n", from, outcome.To, event)
				if outcome.Verdict != fsm.Accept || outcome.To == from || slices.Contains(arrows, arrow) {
					continue
				}

				arrows = append(arrows, arrow)
				if !slices.Contains(reached, outcome.To) {
					reached = append(reached, outcome.To)
				}
			}
		}
	}

	drawing := strings.ReplaceAll(strings.Join(arrows, ""), string(table.Initial()), "[*]")
	return codeBlock("mermaid", "stateDiagram-v2\n    direction LR\n"+drawing)
}
