package cli

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// terraformLink returns a link with these fields, and the two blocks that name its clusters.
func terraformLink(label, fields, source, destination string) string {
	return fmt.Sprintf("resource \"confluent_cluster_link\" %q {\nlink_name = \"dr\"\n%s\n"+
		"source_kafka_cluster {\nid = \"lkc-east1\"\n%s\n}\ndestination_kafka_cluster {\nid = \"lkc-west1\"\n%s\n}\n}\n", label, fields, source, destination)
}

// A hint about a mode names the field of the resource, and no member of a request.
func TestHintsLeadToTheWantedResource(t *testing.T) {
	const (
		login      = "\ncredentials {\nkey = var.key\nsecret = var.secret\n}"
		api        = `rest_endpoint = "https://pkc-0example.us-east-1.aws.confluent.cloud:443"` + login
		brokers    = `bootstrap_endpoint = "SASL_SSL://pkc-1example.us-east-1.aws.confluent.cloud:9092"`
		afterFirst = "\ndepends_on = [confluent_cluster_link.west]"
	)
	otherHosts := strings.NewReplacer("pkc-0", "pkc-1", "pkc-1", "pkc-0")
	hintWithMember := regexp.MustCompile(`hint: .*_cluster_id`)
	west := func(fields string) string { return terraformLink("west", fields, brokers, api) }
	east := func(fields string) string {
		return otherHosts.Replace(terraformLink("east", fields+afterFirst, api, brokers+login))
	}
	inbound, source := west(`connection_mode = "INBOUND"`), east(`link_mode = "SOURCE"`)

	for _, c := range []struct{ name, wrong, hint string }{
		{"link.mode in config", inbound + east(`config = { "link.mode" = "SOURCE" }`), `Remove it here, and set link_mode = "SOURCE"`},
		{"connection.mode in config", west(`config = { "connection.mode" = "INBOUND" }`) + source, `Remove it here, and set connection_mode = "INBOUND"`},
		{"the same mode in both places", inbound + east("link_mode = \"SOURCE\"\nconfig = { \"link.mode\" = \"SOURCE\" }"), "Remove it: the provider derives it"},
		{"link_mode forgotten", inbound + east(""), `link_mode = "SOURCE" in Terraform`},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, stdout, _ := callWith(c.wrong, "check", "--input", "terraform", "-")
			if !strings.Contains(stdout, c.hint) || hintWithMember.MatchString(stdout) {
				t.Errorf("want the hint %q, and none with a member of a request:\n%s", c.hint, stdout)
			}
		})
	}

	if _, stdout, _ := callWith(inbound+source, "check", "--input", "terraform", "-"); !strings.Contains(stdout, "2 valid, 0 errors, 0 warnings") {
		t.Errorf("the corrected pair has problems:\n%s", stdout)
	}
}
