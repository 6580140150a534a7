package contract

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// TerraformLink returns the fields of the resource confluent_cluster_link, TerraformMirror those of
// confluent_kafka_mirror_topic, and TerraformConfigs the configs that the field config accepts: the
// provider rejects a plan with another one. All are from version 2.83 (TF). The results must not be
// changed.
func TerraformLink() *Field { return &terraformLink }

// TerraformMirror returns the fields of confluent_kafka_mirror_topic. See [TerraformLink].
func TerraformMirror() *Field { return &terraformMirror }

// TerraformConfigs returns the accepted configs of a link. See [TerraformLink].
func TerraformConfigs() *Field { return &terraformConfigs }

var terraformLink = Field{Type: "object", Fields: mustParseFields(`
link_name! =link fixed
link_mode [DESTINATION SOURCE BIDIRECTIONAL] > link.mode fixed
connection_mode [INBOUND OUTBOUND] > connection.mode fixed
config:map @1.17
source_kafka_cluster
` + terraformCluster + `
destination_kafka_cluster
` + terraformCluster + `
local_kafka_cluster @1.50
` + terraformCluster + `
remote_kafka_cluster @1.50
` + terraformCluster + "\n" + anyResource)}

// anyResource are the arguments of every resource, and the fields that the provider sets.
const anyResource = `id:any
cluster_link_id:any
count:any
for_each:any
provider:any
depends_on:any
lifecycle:any
timeouts:any
provisioner:any
connection:any
`

var terraformCluster = indent(`
id! =cluster fixed
rest_endpoint ~web =rest fixed
bootstrap_endpoint =brokers fixed
credentials
	key! ~text =key
	secret! ~text =secret
`, "\t")

var terraformConfigs = Field{Type: "map", Fields: mustParseFields(`
acl.filters
acl.sync.enable
acl.sync.ms
auto.create.mirror.topics.enable
auto.create.mirror.topics.filters
cluster.link.prefix
consumer.group.prefix.enable
consumer.offset.group.filters
consumer.offset.sync.enable
consumer.offset.sync.ms
mirror.start.offset.spec @1.65
topic.config.sync.include @2.32
topic.config.sync.ms
`)}

var terraformMirror = Field{Type: "object", Fields: mustParseFields(`
kafka_cluster!
	id! =cluster fixed
	rest_endpoint ~web =rest fixed
	credentials
		key! ~text =key
		secret! ~text =secret
cluster_link! fixed
	link_name! =link fixed
source_kafka_topic! fixed
	topic_name! =topic fixed
mirror_topic_name =topic fixed
status [ACTIVE PAUSED PROMOTED FAILED_OVER]
` + anyResource)}

// Meaning is a noun phrase for what a value stands for.
type Meaning string

// The meanings of the fields of links and mirror topics.
const (
	ClusterID   Meaning = "the id of a Kafka cluster"
	Brokers     Meaning = "the address of a cluster's brokers"
	RESTAddress Meaning = "the address of a cluster's REST API"
	APIKey      Meaning = "an API key"
	APISecret   Meaning = "the secret of an API key"
	LinkName    Meaning = "the name of a link"
	TopicName   Meaning = "the name of a topic"
)

// The meanings of other attributes.
const (
	EnvironmentID Meaning = "the id of an environment"
	otherID       Meaning = "the id of another kind of object"
	displayName   Meaning = "a name for display"
)

// meanings has the meanings by their names in the tables.
var meanings = map[string]Meaning{
	"cluster": ClusterID, "brokers": Brokers, "rest": RESTAddress, "key": APIKey, "secret": APISecret, "link": LinkName, "topic": TopicName,
	"environment": EnvironmentID, "other": otherID, "display": displayName,
	"path": "the id of a cluster with a slash and a name", "uuid": "the id of a link", "crn": "a resource name with slashes",
	"service": "the address of another service",
}

// Accepts reports whether a field with this meaning may get a value with another one. People name links and topics after
// clusters and other objects.
func (m Meaning) Accepts(value Meaning) bool {
	isName := m == LinkName || m == TopicName
	return m == value || isName && slices.Contains([]Meaning{ClusterID, EnvironmentID, otherID, displayName, LinkName, TopicName}, value)
}

// TerraformAttributes returns the attributes of a type of resource or data source, nil if the table lacks it. If the
// result has the type "some", it has only some of them. The result must not be changed.
func TerraformAttributes(resourceType string) *Field { return terraformAttributes.Field(resourceType) }

// terraformAttributes is from the schemas of version 2.83 (TF resource_*.go and data_source_*.go), and the meanings are from
// its documentation. http_endpoint is the earlier name of rest_endpoint.
var terraformAttributes = Field{Type: "object", Fields: mustParseFields(`
confluent_kafka_cluster
	id =cluster
	bootstrap_endpoint =brokers
	rest_endpoint =rest
	http_endpoint =rest
	display_name =display
	rbac_crn =crn
	environment =environment
	network =other
` + plainAttributes("api_version kind availability cloud region byok_key endpoints deletion_protection basic standard dedicated enterprise freight") + `
confluent_api_key
	id =key
	secret =secret
	display_name =display
` + plainAttributes("description owner managed_resource disable_wait_for_ready") + `
confluent_cluster_link
	id =path
	link_name =link
	cluster_link_id =uuid
	rest_endpoint =rest
` + plainAttributes("link_mode connection_mode config link_state kafka_cluster credentials source_kafka_cluster destination_kafka_cluster local_kafka_cluster remote_kafka_cluster") + `
confluent_kafka_topic
	id =path
	topic_name =topic
	rest_endpoint =rest
	http_endpoint =rest
` + plainAttributes("kafka_cluster partitions_count config credentials") + `
confluent_kafka_mirror_topic
	id =path
	mirror_topic_name =topic
` + plainAttributes("kafka_cluster cluster_link source_kafka_topic status") + `
confluent_environment:some
	id =environment
	display_name =display
	resource_name =crn
confluent_schema_registry_cluster:some
	id =other
	rest_endpoint =service
confluent_ksql_cluster:some
	id =other
	rest_endpoint =service
confluent_service_account:some
	id =other
	display_name =display
confluent_user:some
	id =other
confluent_identity_pool:some
	id =other
confluent_role_binding:some
	id =other
confluent_network:some
	id =other
confluent_organization:some
	id =other
`)}

// plainAttributes returns the lines of attributes without a meaning.
func plainAttributes(names string) string { return indent(strings.ReplaceAll(names, " ", "\n"), "\t") }

// TerraformVerbs are the verbs that lead to the statuses that the provider accepts (TF resource_kafka_mirror_topic.go:33-42).
var TerraformVerbs = map[string]link.Verb{"ACTIVE": link.Resume, "PAUSED": link.Pause, "PROMOTED": link.Promote, "FAILED_OVER": link.Failover}

// TerraformStopped has the statuses of the provider that mean STOPPED.
var TerraformStopped = map[string]link.MirrorStatus{"PROMOTED": link.MirrorStopped, "FAILED_OVER": link.MirrorStopped}

// TerraformSlips are wrong names of fields that people write, with the correct ones.
var TerraformSlips = map[string]string{
	"name": "link_name", "mode": "link_mode", "bootstrap_servers": "bootstrap_endpoint", "bootstrap_server": "bootstrap_endpoint",
	"cluster_id": "id", "api_key": "key", "api_secret": "secret", "username": "key", "password": "secret",
}

// The texts that the provider writes (TF:556-691).
const (
	PlainModule  = "org.apache.kafka.common.security.plain.PlainLoginModule"
	BearerModule = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"
	BearerLogin  = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"
)

// PlainLogin returns the JAAS text of an API key as the provider and the Confluent CLI write it.
func PlainLogin(key, secret string) string {
	return PlainModule + ` required username="` + key + `" password="` + secret + `";`
}

// SecretOfPlainLogin returns the secret of a login that has the form of [PlainLogin].
func SecretOfPlainLogin(login string) (secret string, ok bool) {
	rest, hasModule := strings.CutPrefix(login, PlainModule+` required username="`)
	rest, hasEnd := strings.CutSuffix(rest, `";`)
	_, secret, hasPassword := strings.Cut(rest, `" password="`)
	return secret, hasModule && hasEnd && hasPassword
}

// SameMeaning ends the description of a difference by which a tool only spells a definition in its own way.
const SameMeaning = "; the meaning stays the same"
