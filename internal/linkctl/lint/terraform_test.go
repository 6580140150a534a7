package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// The parts of a module without a problem.
const (
	linkResource = `resource "confluent_cluster_link" "dr" {
  link_name = "dr"
  source_kafka_cluster {
    id = confluent_kafka_cluster.east.id
    bootstrap_endpoint = confluent_kafka_cluster.east.bootstrap_endpoint
    credentials {
      key    = confluent_api_key.east.id
      secret = confluent_api_key.east.secret
    }
  }
  destination_kafka_cluster {
    id = confluent_kafka_cluster.west.id
    rest_endpoint = confluent_kafka_cluster.west.rest_endpoint
    credentials {
      key    = confluent_api_key.west.id
      secret = confluent_api_key.west.secret
    }
  }
}
`
	mirrorResource = `resource "confluent_kafka_mirror_topic" "m" {
  source_kafka_topic { topic_name = "orders" }
  cluster_link { link_name = confluent_cluster_link.dr.link_name }
  kafka_cluster {
    id = confluent_kafka_cluster.west.id
    rest_endpoint = "https://west.example.com"
    credentials {
      key    = var.key
      secret = var.secret
    }
  }
}
`
	declarations = `resource "confluent_kafka_cluster" "east" {}
resource "confluent_kafka_cluster" "west" {}
resource "confluent_api_key" "east" {}
resource "confluent_api_key" "west" {}
variable "key" {}
variable "secret" {}
`
	topicResource = `resource "confluent_kafka_topic" "t" {
  topic_name = "orders"
  kafka_cluster { id = confluent_kafka_cluster.east.id }
}
`
)

// Each case changes the module in a few places.
func TestSlipsInTerraform(t *testing.T) {
	const (
		eastID, eastKey, eastSecret = "confluent_kafka_cluster.east.id\n", "confluent_api_key.east.id", "confluent_api_key.east.secret"
		westRest, linkName          = "confluent_kafka_cluster.west.rest_endpoint", "confluent_cluster_link.dr.link_name"
		linkHead, mirrorHead        = `"confluent_cluster_link" "dr" {`, `"confluent_kafka_mirror_topic" "m" {`
		topicHead, onEast, onWest   = `"confluent_kafka_topic" "t" {`, "{ id = confluent_kafka_cluster.east.id }", "{ id = confluent_kafka_cluster.west.id }"
		on, off                     = "\ncount = var.dr ? 1 : 0", "\ncount = var.dr ? 0 : 1"
		wrong, missing, mixed       = "wrong-reference", "missing-field", "clusters-mixed"
		connection                  = "bootstrap_endpoint = confluent_kafka_cluster.east.bootstrap_endpoint\n    credentials {\n      key    = " + eastKey + "\n      secret = " + eastSecret + "\n    }"
	)
	linkCopy := func(more string) string {
		return strings.Replace(linkResource, linkHead, `"confluent_cluster_link" "copy" {`+more, 1)
	}
	apiKey := func(more string) string {
		return "resource \"confluent_api_key\" \"east\" {\nowner { id = \"sa-1\" }\n" + more + "}\n"
	}
	byVariables := []string{eastID, "var.source_cluster_id\n", "confluent_kafka_cluster.west.id", "var.destination_cluster_id", "confluent_kafka_cluster.east.bootstrap_endpoint", "var.source_bootstrap"}

	for name, tc := range map[string]struct {
		// changes are pairs of an old and a new text, and more is another file.
		changes    []string
		more, want string
	}{
		"none": {},

		"key and secret swapped":       {changes: []string{eastKey, eastSecret, eastSecret, eastKey}, want: wrong + " " + wrong},
		"the brokers as REST address":  {changes: []string{westRest, "confluent_kafka_cluster.west.bootstrap_endpoint"}, want: wrong},
		"a literal as REST address":    {changes: []string{westRest, `"SASL_SSL://west.example.com:9092"`}, want: wrong},
		"the address of a registry":    {changes: []string{westRest, "data.confluent_schema_registry_cluster.west.rest_endpoint"}, want: wrong},
		"the id of a link as its name": {changes: []string{linkName, "confluent_cluster_link.dr.id"}, want: wrong},
		"its other id":                 {changes: []string{linkName, "confluent_cluster_link.dr.cluster_link_id"}, want: wrong},
		"an environment as cluster":    {changes: []string{eastID, "confluent_environment.east.id\n"}, want: wrong},
		"the name of a cluster":        {changes: []string{eastID, "data.confluent_kafka_cluster.east.display_name\n"}, want: wrong},
		"a whole cluster":              {changes: []string{eastID, "confluent_kafka_cluster.east\n"}, want: wrong},
		"an account as key":            {changes: []string{eastKey, "confluent_service_account.east.id"}, want: wrong},
		"no such attribute":            {changes: []string{eastKey, "confluent_api_key.east.key"}, want: wrong},
		"through a local value":        {changes: []string{eastKey, "local.key"}, more: "locals {\nkey = " + eastSecret + "\n}", want: wrong},
		"the id of a topic":            {changes: []string{`{ topic_name = "orders" }`, "{ topic_name = confluent_kafka_topic.t.id }"}, want: wrong},
		"the secret of another key":    {changes: []string{eastSecret, "confluent_api_key.other.secret"}, want: wrong},
		"a key for the Cloud API":      {more: apiKey(""), want: wrong},
		"a key for a registry":         {more: apiKey("managed_resource { id = data.confluent_schema_registry_cluster.east.id }\n"), want: wrong},
		"a global key":                 {more: apiKey("managed_resource { id = \"global\" }\n")},
		"an undeclared resource":       {changes: []string{"confluent_api_key.east", "confluent_api_key.eats"}, more: declarations, want: wrong},
		"a data source without data":   {more: strings.Replace(declarations, "resource", "data", 1), want: wrong},
		"an undeclared variable":       {changes: []string{"var.key", "var.kye"}, more: declarations, want: wrong},
		"all is declared":              {more: declarations},
		"resources in a missing file":  {changes: []string{"east.", "north."}, more: declarations},
		"a reference in quotes":        {changes: []string{eastSecret, `"` + eastSecret + `"`}, want: wrong},
		"the environment of a cluster": {changes: []string{eastID, "confluent_kafka_cluster.east.environment[0].id\n"}, want: wrong},
		"the id of an environment":     {changes: []string{"confluent_kafka_cluster.west.id", `"env-abc123"`}, want: "cluster-id-foreign"},
		"a link named after a cluster": {changes: []string{`link_name = "dr"`, "link_name = confluent_kafka_cluster.east.id"}},

		"variables":                   {changes: append(byVariables, westRest, "var.dest_rest_endpoint")},
		"the other endpoint variable": {changes: append(byVariables, westRest, "var.source_rest_endpoint"), want: mixed},
		"the other key of a mirror":   {changes: append(byVariables, westRest, "var.rest", "var.key", "var.src_api_key"), want: mixed},
		"a variable of another kind":  {changes: []string{westRest, "var.west_bootstrap_endpoint"}, want: wrong},

		"no link_name":               {changes: []string{`link_name = "dr"`, ""}, want: missing},
		"a misspelt link_name":       {changes: []string{`link_name = "dr"`, `name = "dr"`}, want: "unknown-field"},
		"no id":                      {changes: []string{"id = " + eastID, ""}, want: missing},
		"no secret":                  {changes: []string{"secret = var.secret", ""}, want: missing},
		"an empty key":               {changes: []string{"var.key", `""`}, want: missing},
		"only the credentials":       {changes: []string{`rest_endpoint = "https://west.example.com"`, ""}, want: missing},
		"no link of a mirror":        {changes: []string{"cluster_link { link_name = " + linkName + " }", ""}, want: missing},
		"a block as argument":        {changes: []string{"source_kafka_topic {", "source_kafka_topic = {"}, want: "unknown-field"},
		"INBOUND without an address": {changes: []string{linkHead, linkHead + "\nconnection_mode = \"INBOUND\"", connection, ""}, want: missing},

		"a link twice with one count": {changes: []string{linkHead, linkHead + on}, more: linkCopy(on), want: "link-created-twice"},
		"a link twice in two files":   {more: linkCopy(""), want: "link-created-twice"},
		"a link and a counted copy":   {more: linkCopy(on), want: "link-created-twice"},
		"one name for two instances":  {changes: []string{linkHead, linkHead + "\ncount = 2"}, want: "link-created-twice"},
		"two alternative links":       {changes: []string{linkHead, linkHead + on}, more: linkCopy(off)},
		"a copy that is switched off": {more: linkCopy("\ncount = 0")},

		"a topic of the same name":    {changes: []string{onEast, onWest}, want: "mirror-over-topic"},
		"a reference to that topic":   {changes: []string{onEast, onWest, `{ topic_name = "orders" }`, "{ topic_name = confluent_kafka_topic.t.topic_name }"}, want: "mirror-over-topic"},
		"both for each of one list":   {changes: []string{onEast, onWest, `"orders"`, "each.key", topicHead, topicHead + "\nfor_each = toset(var.all)", mirrorHead, mirrorHead + "\nfor_each = toset(var.all)"}, want: "mirror-over-topic"},
		"one member of a list":        {changes: []string{onEast, onWest, `{ topic_name = "orders" }`, "{ topic_name = each.key }", mirrorHead, mirrorHead + "\nfor_each = toset([\"users\", \"orders\"])"}, want: "mirror-over-topic"},
		"a mirror topic twice":        {more: strings.Replace(mirrorResource, `"m"`, `"copy"`, 1), want: "mirror-over-topic"},
		"one topic for each member":   {changes: []string{mirrorHead, mirrorHead + "\nfor_each = toset([\"a\", \"b\"])"}, want: "mirror-over-topic"},
		"a topic after the promotion": {changes: []string{onEast, onWest, mirrorHead, mirrorHead + "\nstatus = \"PROMOTED\""}},
		"a topic as the alternative":  {changes: []string{onEast, onWest, mirrorHead, mirrorHead + on, topicHead, topicHead + off}},
	} {
		t.Run(name, func(t *testing.T) {
			module := strings.NewReplacer(tc.changes...).Replace(linkResource + mirrorResource + topicResource)
			inFolder(t, map[string]string{"main.tf": module, "more.tf": tc.more})

			var got []string
			for _, line := range findings(check(&Linter{}, ".")) {
				_, code, _ := strings.Cut(line, " ")
				got = append(got, strings.TrimPrefix(code, "warning "))
			}
			if !slices.Equal(got, strings.Fields(tc.want)) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

// The provider requires the address of an INBOUND half, so no hint may say to remove it.
func TestInboundHalfInGuide(t *testing.T) {
	inFolder(t, map[string]string{"guide.md": "```hcl\n" + strings.Replace(linkResource, "{", "{\nconnection_mode = \"INBOUND\"", 1) + "```\n"})
	list := check(&Linter{}, ".")
	if !list[0].Defines() || slices.ContainsFunc(list[0].Problems, func(p validate.Problem) bool { return p.Code == "bootstrap-on-inbound" }) {
		t.Errorf("got %v", list[0].Problems)
	}
}
