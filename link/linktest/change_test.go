package linktest_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestHistoriesOfChangesAreValid(t *testing.T) {
	testsize.Soak(t, 5000)
	rapid.Check(t, func(t *rapid.T) {
		edition, err := link.ParseEdition(rapid.SampledFrom([]string{"", "cloud", "platform:7.0", "platform:7.4", "platform:8.1"}).Draw(t, "edition"))
		if err != nil {
			t.Fatal(err)
		}
		created := linktest.CreateRequestFor(edition).Draw(t, "request")

		for range 3 {
			request := link.DecodeAlterConfigsRequest(linktest.ChangesFor(edition, created).Draw(t, "changes").AppendJSON(nil))
			current := &validate.Current{Configs: created.Configs, RemoteClusterID: created.Remote("")}
			for _, p := range validate.Alter(current, request, &validate.Options{Edition: edition, Literal: true}) {
				if p.Severity != validate.SeverityInfo || p.Code == "change-nothing" {
					t.Fatalf("%v of %v: %v", request.Changes, created.Configs, &p)
				}
			}
			created.Configs = validate.ApplyChanges(created.Configs, request.Changes)
		}
	})
}

func TestChangesHaveEveryKind(t *testing.T) {
	changes := linktest.Changes(link.NewCreateRequest(
		"bootstrap.servers", "east.example.com:9092", "cluster.link.paused", "true", "topic.config.sync.ms", "6000",
		"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", linktest.JAAS("PLAIN").Example(0),
		"consumer.offset.sync.enable", "true",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
	))
	var drawn strings.Builder
	for seed := range 500 {
		for _, c := range changes.Example(seed).Changes {
			drawn.WriteString("\n" + string(c.Operation) + " " + c.Name + "=" + c.Value.Reveal())
		}
	}

	for _, want := range []string{
		"SET cluster.link.paused=true", "SET cluster.link.paused=false", "DELETE cluster.link.paused", "\n cluster.link.paused",
		"SET topic.config.sync.ms", "DELETE topic.config.sync.ms", "SET sasl.jaas.config",
		"SET consumer.offset.sync.enable=false", "DELETE consumer.offset.sync.enable", "SET consumer.offset.group.filters",
		"SET acl.sync.enable=true", "SET auto.create.mirror.topics.enable=true",
	} {
		if !strings.Contains(drawn.String(), want) {
			t.Errorf("no change has %q", want)
		}
	}
}
