//go:build !at1dc6ab9

package oldprograms

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// An operator sends the changes of Compare, without options. The password of its link comes from a config provider.
func TestALinkWithAProviderGetsItsNewAddress(t *testing.T) {
	linkAt := func(address string) *link.CreateRequest {
		return link.NewCreateRequest("bootstrap.servers", address, "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
			"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="${file:/etc/link:pw}";`,
			"config.providers", "file", "config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider")
	}
	east, _ := startPlainServers(t, linkAt("old.example.com:9092"))
	configs := func() []link.LinkConfigData {
		var list struct{ Data []link.LinkConfigData }
		if err := json.Unmarshal(east.links.Do(t.Context(), store.Call{Operation: link.OpListConfigs, Link: "dr"}).Body, &list); err != nil {
			t.Fatal(err)
		}
		return list.Data
	}

	const address = "new.example.com:9092"
	d := validate.Compare(configs(), linkAt(address), nil)
	if len(d.Changes()) == 0 {
		t.Fatalf("there is no change; unresolved: %v", d.Unresolved)
	}
	if _, err := east.links.AlterLinkConfigs(t.Context(), "dr", link.NewAlterConfigsRequest(d.Changes()...), nil); err != nil {
		t.Fatal(err)
	}

	isNewAddress := func(c link.LinkConfigData) bool { return c.Name == "bootstrap.servers" && *c.Value == address }
	if !slices.ContainsFunc(configs(), isNewAddress) {
		t.Error("the link has kept its old address")
	}
	if again := validate.Compare(configs(), linkAt(address), nil).Changes(); len(again) > 0 {
		t.Errorf("the next comparison has %d changes", len(again))
	}
}
