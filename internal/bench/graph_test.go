package bench

import (
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// teamFilters select a team's topics except those for tests, and one more topic.
const teamFilters = `{"topicFilters":[
	{"name":"team-%[1]d.","patternType":"PREFIXED","filterType":"INCLUDE"},
	{"name":"orders.%[1]d","patternType":"LITERAL","filterType":"INCLUDE"},
	{"name":"team-%[1]d.test","patternType":"PREFIXED","filterType":"EXCLUDE"}]}`

// linksIntoOneCluster returns links that have no prefix and copy different topics. That is the worst case for
// validate.Graph, which must compare each with each.
func linksIntoOneCluster(n int) []validate.GraphLink {
	definitions := make([]validate.Definition, n)
	for i := range definitions {
		d := &definitions[i]
		d.Name, d.LocalCluster = fmt.Sprint("link-", i), "hub"
		d.Request = link.NewCreateRequest(
			"bootstrap.servers", "source.example.com:9092",
			"auto.create.mirror.topics.enable", "true",
			"auto.create.mirror.topics.filters", fmt.Sprintf(teamFilters, i),
		)
		d.Request.SourceClusterID = fmt.Sprint("source-", i)
	}
	return validate.GraphOf(definitions)
}

// BenchmarkGraph checks all links into one cluster together. With 2000, the check reaches its limit of work.
func BenchmarkGraph(b *testing.B) {
	const atLimit = 2000
	for _, n := range []int{20, 200, atLimit} {
		links := linksIntoOneCluster(n)
		measure(b, fmt.Sprint(n), func(int) error {
			problems := validate.Graph(links)
			if n == atLimit && len(problems) == 1 && problems[0].Code == "graph-too-large" {
				return nil
			}
			return problems.Err()
		})
	}
}
