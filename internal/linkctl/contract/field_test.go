package contract_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
)

// TestClusterLinkFields holds the table against rows that were written from the resource's
// definition, not generated: the path, its type, and what the field sets or accepts.
func TestClusterLinkFields(t *testing.T) {
	const cluster = "spec.sourceKafkaCluster."
	held(t, contract.ClusterLink(), [][4]string{
		{"spec.name", "", "", ""},
		{"spec.sourceInitiatedLink", "object", "", ""},
		{"spec.sourceInitiatedLink.linkMode", "", "", "Source Destination Bidirectional"},
		{"spec.sourceInitiatedLink.connectionMode", "", "", "Outbound Inbound"},
		{cluster + "authentication.type", "", "", "plain oauthbearer digest mtls oauth none"},
		{cluster + "authentication.oauthSettings.tokenEndpointUri", "", "sasl.oauthbearer.token.endpoint.url", ""},
		{cluster + "authentication.oauthSettings.clientAssertion.jwtTokenFile", "object", "sasl.oauthbearer.assertion.file", ""},
		{cluster + "tls.enabled", "boolean", "", ""},
		{"spec.destinationKafkaCluster.tls.keyPassword.secretRef", "", "", ""},
		{"spec.destinationKafkaCluster.kafkaRestClassRef.namespace", "", "", ""},
		{"spec.mirrorTopics", "list", "", ""},
		{"spec.mirrorTopics.state", "", "", "ACTIVE PAUSE PROMOTE FAILOVER"},
		{"spec.mirrorTopics.direction", "", "", "toDestination toSource"},
		{"spec.mirrorTopics.replicationFactor", "integer", "", ""},
		{"spec.mirrorTopicOptions.deleteRemovedMirrorTopics", "boolean", "", ""},
		{"spec.aclFilters", "filters", "acl.filters", ""},
		{"spec.configs", "map", "", ""},
	})
	for _, none := range []string{"spec.bidirectionalLink", "spec.sourceKafkaCluster.kafkaClusterRef", "spec.mirrorTopics.status", "configs"} {
		if f := contract.ClusterLink().Field(split(none)...); f != nil {
			t.Errorf("%s is no field of the resource: %+v", none, f)
		}
	}
	for name, want := range map[string]string{"linkMode": "spec.sourceInitiatedLink.linkMode", "configs": "spec.configs", "secretRef": "", "none": ""} {
		if at := contract.ClusterLink().Find(name); at != want {
			t.Errorf("%s belongs to %q, want %q", name, at, want)
		}
	}
}

func held(t *testing.T, root *contract.Field, rows [][4]string) {
	t.Helper()
	for _, row := range rows {
		f := root.Field(split(row[0])...)
		if f == nil || f.Type != row[1] || f.Config != row[2] || !slices.Equal(f.Values, split(row[3])) {
			t.Errorf("%s: %+v", row[0], f)
		}
	}
}

func split(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r == '.' || r == ' ' })
}

// TestTerraformFields holds the tables of the provider against rows that are not generated from them.
func TestTerraformFields(t *testing.T) {
	held(t, contract.TerraformLink(), [][4]string{
		{"link_name", "", "", ""},
		{"link_mode", "", "link.mode", "DESTINATION SOURCE BIDIRECTIONAL"},
		{"connection_mode", "", "connection.mode", "INBOUND OUTBOUND"},
		{"config", "map", "", ""},
		{"remote_kafka_cluster.bootstrap_endpoint", "", "", ""},
		{"source_kafka_cluster.credentials.secret", "", "", ""},
	})
	held(t, contract.TerraformMirror(), [][4]string{
		{"source_kafka_topic.topic_name", "", "", ""},
		{"status", "", "", "ACTIVE PAUSED PROMOTED FAILED_OVER"},
	})
	fixed, since := map[string]bool{}, map[string]string{}
	for _, f := range contract.TerraformLink().Fields {
		fixed[f.Name], since[f.Name] = f.Fixed, f.Since
	}
	if !fixed["link_name"] || !fixed["link_mode"] || !fixed["connection_mode"] || fixed["config"] || since["local_kafka_cluster"] != "1.50" {
		t.Errorf("fixed %v, since %v", fixed, since)
	}
	want := "acl.filters acl.sync.enable acl.sync.ms auto.create.mirror.topics.enable auto.create.mirror.topics.filters cluster.link.prefix " +
		"consumer.group.prefix.enable consumer.offset.group.filters consumer.offset.sync.enable consumer.offset.sync.ms mirror.start.offset.spec topic.config.sync.include topic.config.sync.ms"
	if got := strings.Join(contract.TerraformConfigs().Names(), " "); got != want {
		t.Errorf("the provider accepts %s", got)
	}
	if f := contract.TerraformConfigs().Field("topic.config.sync.include"); f == nil || f.Since != "2.32" {
		t.Errorf("topic.config.sync.include: %+v", f)
	}
	if contract.TerraformMirror().Field("replication_factor") != nil {
		t.Error("a mirror topic has no replication_factor")
	}
}

// TestTerraformAttributes holds the meanings of attributes against rows from the provider's documentation.
func TestTerraformAttributes(t *testing.T) {
	for _, row := range []struct {
		resource, attribute string
		field               *contract.Field
		fits                bool
	}{
		{"confluent_kafka_cluster", "id", contract.TerraformLink().Field("local_kafka_cluster", "id"), true},
		{"confluent_environment", "id", contract.TerraformLink().Field("local_kafka_cluster", "id"), false},
		{"confluent_kafka_cluster", "bootstrap_endpoint", contract.TerraformLink().Field("remote_kafka_cluster", "bootstrap_endpoint"), true},
		{"confluent_kafka_cluster", "bootstrap_endpoint", contract.TerraformMirror().Field("kafka_cluster", "rest_endpoint"), false},
		{"confluent_kafka_topic", "rest_endpoint", contract.TerraformMirror().Field("kafka_cluster", "rest_endpoint"), true},
		{"confluent_api_key", "id", contract.TerraformMirror().Field("kafka_cluster", "credentials", "key"), true},
		{"confluent_api_key", "id", contract.TerraformMirror().Field("kafka_cluster", "credentials", "secret"), false},
		{"confluent_cluster_link", "link_name", contract.TerraformMirror().Field("cluster_link", "link_name"), true},
		{"confluent_cluster_link", "id", contract.TerraformMirror().Field("cluster_link", "link_name"), false},
		{"confluent_kafka_cluster", "display_name", contract.TerraformLink().Field("link_name"), true},
		{"confluent_kafka_mirror_topic", "mirror_topic_name", contract.TerraformMirror().Field("source_kafka_topic", "topic_name"), true},
		{"confluent_kafka_topic", "id", contract.TerraformMirror().Field("mirror_topic_name"), false},
	} {
		meaning := contract.TerraformAttributes(row.resource).Field(row.attribute).Meaning
		if meaning == "" || row.field.Meaning.Accepts(meaning) != row.fits {
			t.Errorf("%s.%s is %q, and %s needs %q", row.resource, row.attribute, meaning, row.field.Name, row.field.Meaning)
		}
	}
}
