package doctor_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

// A listing hides the value of a secret, but shows whether it is set.
func TestSecretThatIsNotSetDiffers(t *testing.T) {
	const (
		live   = `[{"link_name":"old","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`
		secret = `{"link_name":"old","name":"ssl.truststore.certificates","value":null,"is_sensitive":true,`
		absent = secret + `"is_default":true,"source":"DEFAULT_CONFIG"}`
		hidden = secret + `"is_default":false,"source":"DYNAMIC_CLUSTER_LINK_CONFIG"}`
	)
	for name, c := range map[string]struct {
		listed, wanted string
		sent           bool
	}{
		"absent":                     {absent, "${file:/etc/link:ca}", true},
		"absent, with an expression": {absent, "${var.ca}", true},
		"hidden":                     {hidden, "${file:/etc/link:ca}", false},
		"hidden, with an expression": {hidden, "${var.ca}", false},
		"hidden, with a wrong value": {hidden, "-----BEGIN CERTIFICATE-----", false},
	} {
		t.Run(name, func(t *testing.T) {
			findings, commands := findingsOf(t, wants("ssl.truststore.certificates", c.wanted), live, c.listed)
			sent, uncompared := strings.Contains(commands, "SSL_TRUSTSTORE_CERTIFICATES"), strings.Contains(findings, "is not compared")
			if sent != c.sent || uncompared == c.sent || strings.Contains(findings, "error") {
				t.Errorf("%s%s", findings, commands)
			}
		})
	}
}

// A definition may have only some configs. A plan resets none, and names those that stay.
func TestDefinitionWithoutAnAddressResetsNothing(t *testing.T) {
	const (
		live    = `[{"link_name":"old","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`
		address = `{"link_name":"old","name":"bootstrap.servers","value":"a.example.com:9092","source":"DYNAMIC_CLUSTER_LINK_CONFIG"}`
		login   = `{"link_name":"old","name":"sasl.jaas.config","value":null,"is_sensitive":true,"source":"DYNAMIC_CLUSTER_LINK_CONFIG"}`
		want    = "info old: configs of the link that are not in its definition stay as they are: bootstrap.servers, sasl.jaas.config\n"
	)
	for _, request := range []string{`{}`, `{"configs":null}`, `{"configs":[]}`} {
		findings, commands := findingsOf(t, `{"link_name":"old","request":`+request+`}`, live, address, login)
		if findings != want || commands != "" {
			t.Errorf("%s: %s%s", request, findings, commands)
		}
	}
}

func TestProviderIsSetWithItsClass(t *testing.T) {
	const (
		live   = `[{"link_name":"old","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`
		absent = `{"link_name":"old","name":"config.providers","value":null,"is_sensitive":true,"is_default":true,"source":"DEFAULT_CONFIG"}`
		wanted = `{"link_name":"old","request":{"configs":[{"name":"config.providers","value":"vault"},{"name":"config.providers.vault.class","value":"com.example.Vault"}]}}`
	)
	findings, commands := findingsOf(t, wanted, live, absent)
	if !strings.Contains(commands, "config.providers.vault.class") || strings.Contains(findings, "error") {
		t.Errorf("%s%s", findings, commands)
	}
}

// No mirror topic is created, by a step or by the link, while its name or its first record is not the wanted one.
func TestCreationWaitsForPrefixAndStart(t *testing.T) {
	const (
		live     = `[{"link_name":"old","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`
		address  = `{"link_name":"old","name":"bootstrap.servers","value":"a.example.com:9092","source":"DYNAMIC_CLUSTER_LINK_CONFIG"}`
		creation = `{"name":"auto.create.mirror.topics.enable","value":"true"},{"name":"auto.create.mirror.topics.filters",
			"value":"{\"topicFilters\":[{\"name\":\"*\",\"patternType\":\"LITERAL\",\"filterType\":\"INCLUDE\"}]}"}`
	)
	for name, c := range map[string]struct{ config, finding string }{
		"a known start":     {`{"name":"mirror.start.offset.spec","value":"latest"}`, ""},
		"an unknown start":  {`{"name":"mirror.start.offset.spec","value":"${START}"}`, "error old: auto.create.mirror.topics.enable is not set: it depends on mirror.start.offset.spec"},
		"an ignored prefix": {`{"name":"link.prefix","value":"e."}`, "error old: link.prefix is not set: the service ignores it"},
	} {
		t.Run(name, func(t *testing.T) {
			files := []*reader.File{
				reader.ReadFile("link.json", []byte(`{"link_name":"old","request":{"configs":[`+creation+`,`+c.config+`]}}`), reader.JSON),
				reader.ReadFile("topic.tf", []byte(mirrors("bills", "")), reader.Terraform),
			}
			steps, all := doctor.Plan(listed(t, live, address), files, "", nil)
			var findings, commands string
			for _, f := range all {
				findings += string(f.Severity) + " " + f.Link + ": " + f.Text + "\n"
			}
			for _, s := range steps {
				commands += s.Command + "\n"
			}

			creates := c.finding == ""
			if !strings.Contains(findings, c.finding) || strings.Contains(commands, "auto.create") != creates || strings.Contains(commands, "bills") != creates {
				t.Errorf("%s%s", findings, commands)
			}
			if strings.Index(commands, "mirror.start.offset.spec") > strings.Index(commands, "auto.create") {
				t.Errorf("the creation begins before the start is set:\n%s", commands)
			}
		})
	}
}
